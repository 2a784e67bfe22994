//! What a frame does while visitors come.

use std::rc::Rc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_table::Table;
use replicarium_table::monitor::Monitor;
use replicarium_table::visitors::{Page, Summary};

use super::S2;
use super::judge::check_page;
use super::verdicts::with_many_visitors;
use super::visitor::{LOADED, Visitor};
use crate::free_play::saved::Record;
use crate::options::Options;
use crate::player::Player;
use crate::player::effect::Effect;
use crate::player::message::{Message, RunMessage};
use crate::source::Source;

const FRAME_MS: f64 = 16.7;
const FRAMES: usize = 300;

fn table(player: &Player) -> &Table {
    player.mode().table().expect("a table is shown")
}

fn monitor(player: &Player) -> &Monitor {
    table(player).monitor.as_ref().expect("a service is shown")
}

fn texts(player: &Player) -> (Page, Summary, usize) {
    let visitors = &monitor(player).visitors;
    (visitors.page.clone(), visitors.summary, visitors.old_texts())
}

fn tried_at(player: &Player) -> Option<Time> {
    monitor(player).verdicts.tried_at()
}

/// Its verdicts are now confirmed only rarely.
fn settled(instances: u8) -> Visitor {
    let mut visitor = with_many_visitors(instances);
    let until = visitor.session().now() + Span::from_millis(9_000);
    while visitor.session().now() < until {
        visitor.send(RunMessage::Play(true));
        visitor.frame(1_000.0);
    }
    visitor
}

#[test]
fn calls_build_no_picture_and_only_a_new_text_is_drawn() {
    for (instances, most_draws) in [(3, FRAMES / 10), (1, FRAMES / 2)] {
        let mut visitor = settled(instances);
        // Each new picture has new rows.
        let row = Rc::clone(&visitor.grid().rows[0]);
        let mut draws = 0;
        let mut moves = 0;
        for _ in 0..FRAMES {
            let texts_before = texts(&visitor.player);
            let bars_before = visitor.visitors().bars.clone();
            let is_drawn = visitor.frame(FRAME_MS);
            assert_eq!(is_drawn, texts(&visitor.player) != texts_before);
            assert!(Rc::ptr_eq(&row, &visitor.grid().rows[0]), "the picture was built again");
            draws += usize::from(is_drawn);
            moves += usize::from(visitor.visitors().bars != bars_before);

            let shown = monitor(&visitor.player);
            let now = Monitor::new(visitor.session(), visitor.grid(), &shown.verdicts).unwrap();
            assert_eq!((&shown.visitors, &shown.queues, &shown.dots), (&now.visitors, &now.queues, &now.dots));
        }
        assert!(draws <= most_draws && moves > FRAMES / 2, "{instances} instances: {draws} draws, {moves} moves");
    }
}

#[test]
fn trials_run_between_frames_and_the_world_waits_for_them() {
    let mut visitor = with_many_visitors(2);
    visitor.give(Command::Kill { server: S2 });
    let mut slices = 0;
    while !visitor.free_play().is_over() {
        let before = tried_at(&visitor.player);
        let effects = visitor.player.update(RunMessage::Frame(FRAME_MS).into());
        assert_eq!(tried_at(&visitor.player), before, "a frame has run a trial");
        if !effects.iter().any(|effect| matches!(effect, Effect::NextSlice)) {
            continue;
        }
        // The new cluster is not drawn with the old verdict, and a frame that comes early changes nothing.
        assert!(matches!(effects[..], [Effect::NextSlice]), "{effects:?}");
        let now = visitor.session().now();
        assert!(!visitor.frame(FRAME_MS));
        assert_eq!(visitor.session().now(), now);

        assert!(visitor.send(Message::Slice));
        assert_eq!(tried_at(&visitor.player), Some(now));
        assert!(!visitor.free_play().is_picture_behind());
        check_page(&visitor).unwrap();
        slices += 1;
    }
    assert!((2..20).contains(&slices), "{slices}");
}

#[test]
fn a_figure_of_the_website_has_its_visitors_and_marks_and_draws_no_call() {
    let mut visitor = with_many_visitors(2);
    visitor.frame(5_000.0);
    let source = Source::Link(visitor.session().to_link());
    let options = Options { table: true, ..Options::in_page(source, Vec::new()) };
    let mut figure = Player::new(options, Record::default(), LOADED);
    figure.update(Message::Slice);
    figure.update(RunMessage::Seek(1.0).into());
    let marks = |player: &Player| -> Vec<&str> {
        let columns = table(player).grid.columns.iter();
        columns.filter_map(|column| Some(monitor(player).mark(column.id)?.title())).collect()
    };
    assert_eq!(marks(&figure), ["no spare capacity"; 2]);
    assert_eq!(marks(&figure), marks(&visitor.player));
    assert_eq!(table(&figure).grid.services, visitor.grid().services);
    assert_eq!(monitor(&figure).visitors.page, visitor.visitors().page);

    figure.update(RunMessage::Seek(0.8).into());
    figure.update(RunMessage::Play(true).into());
    let mut draws = 0;
    let mut moves = 0;
    for _ in 0..FRAMES {
        let bars = monitor(&figure).visitors.bars.clone();
        let effects = figure.update(RunMessage::Frame(FRAME_MS).into());
        draws += usize::from(effects.iter().any(|effect| matches!(effect, Effect::Draw)));
        moves += usize::from(monitor(&figure).visitors.bars != bars);
        if !figure.is_moving() {
            break;
        }
    }
    assert!(draws * 4 < moves, "{draws} draws, {moves} moves");
}

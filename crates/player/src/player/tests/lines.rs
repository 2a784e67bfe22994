//! The caption's two lines: what comes first, what is left out, and that they fit.

use std::sync::Arc;

use rand_core::{Rng as _, SeedableRng as _};
use rand_pcg::Pcg64;
use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, CopyCount, Direction, ServiceOption};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_stage::scene::short_text;
use replicarium_table::Overview;
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::website::MANY;

use super::judge::{check_lines, check_page};
use super::visitor::{FRAME_MS, Visitor};
use super::website::without_guide;
use super::{S1, S2, S3};
use crate::action::Action;
use crate::free_play::guide::Topic;
use crate::free_play::step::{Step, TableStep};
use crate::overview::Narrated as _;
use crate::player::message::{FreePlayMessage, Message, RunMessage, SearchMessage};

impl Visitor {
    fn lines(&self) -> [String; 2] {
        let caption = self.free_play().picture().caption();
        [caption.headline().text(), format!("{} {}", caption.rest().text(), self.advice().text).trim().to_owned()]
    }

    /// Checks some frames, and then the end.
    #[track_caller]
    fn check_until_rest(&mut self) {
        for _ in 0..6 {
            check_page(self).unwrap();
            self.frame(10.0 * FRAME_MS);
        }
        self.send(RunMessage::Seek(1.0));
        check_page(self).unwrap();
    }
}

#[test]
fn the_first_screen_asks_and_the_first_loss_has_one_reason() {
    assert_eq!(Visitor::guided().lines(), ["Kill S1. Which files survive?", "3 servers hold 2 files."]);
    for mut visitor in [Visitor::guided(), Visitor::after_opening()] {
        visitor.give(Command::Kill { server: S1 });
        assert_eq!(visitor.lines(), ["draft.txt is lost.", "S1 had its only copy: a single point of failure."]);
    }
}

#[test]
fn the_reason_for_two_lost_files_is_about_both() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::SetCopies { file: "notes.txt".to_owned(), copies: CopyCount::Exactly(1), server: None });
    visitor.wait();
    visitor.give(Command::Kill { server: S1 });
    assert_eq!(
        visitor.lines(),
        ["notes.txt and draft.txt are lost.", "S1 had the only copy of each: a single point of failure."]
    );
}

#[test]
fn a_kill_is_not_blamed_for_an_earlier_loss() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Kill { server: S1 });
    visitor.send(SearchMessage::Begin);
    visitor.wait();
    visitor.accept("Fix it and try again");
    visitor.send(FreePlayMessage::EndAttack);
    visitor.give(Command::Kill { server: S2 });
    let captions = visitor.wait().join(" ");
    assert!(captions.contains("S2 is gone") && !captions.contains("lost"), "{captions}");
    for server in [S3, ServerId(4)] {
        visitor.give(Command::Kill { server });
    }
    assert_eq!(visitor.lines()[0], "notes.txt is lost.");
}

#[test]
fn a_file_that_the_backup_has_would_need_a_restore_unless_it_has_changed_since() {
    let mut visitor = Visitor::at(Topic::Challenge);
    let restorable = |visitor: &Visitor| {
        check_page(visitor).unwrap();
        visitor.free_play().picture().table.trials.current.clone().unwrap().restorable
    };
    visitor.accept("Try every pair");
    assert_eq!(visitor.lines()[0], "Without S2 and S3, draft.txt would need a restore.");
    assert_eq!(restorable(&visitor), ["draft.txt"]);
    visitor.write("draft.txt");
    visitor.wait();
    visitor.accept("Try every pair");
    assert_eq!(visitor.lines()[0], "Killing S2 and S3 would lose draft.txt.");
    assert_eq!(restorable(&visitor), Vec::<String>::new());
}

#[test]
fn an_attack_writes_a_new_version_of_a_photo() {
    let mut visitor = Visitor::after_opening();
    for file in ["notes.txt", "draft.txt"] {
        visitor.give(Command::Delete { file: file.to_owned() });
    }
    let photo = Content::new(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR");
    visitor.send(RunMessage::Act(Action::Store("photo.png".to_owned(), photo)));
    visitor.wait();
    visitor.send(Message::BackUp);
    visitor.send(SearchMessage::Begin);
    visitor.wait();
    assert_eq!(visitor.lines()[0], "You would lose the latest write to photo.png.");
    let steps = &visitor.free_play().shown_attack().unwrap().steps;
    let contents = steps.iter().flat_map(|step| &step.rows).flat_map(|row| row.contents());
    let texts: Vec<String> = contents.filter_map(short_text).collect();
    assert!(!texts.is_empty() && texts.iter().all(|text| text == "new version"), "{texts:?}");
}

#[test]
fn the_captions_of_eight_busy_instances_fit() {
    let mut visitor = without_guide();
    while visitor.grid().limit(&ADD_SERVER).is_none() {
        visitor.give(ADD_SERVER);
    }
    visitor.give(visitor.service().with_instances(8, None));
    visitor.check_until_rest();
    visitor.give(visitor.service().with_option(ServiceOption::active_active()));
    visitor.give(visitor.service().with_traffic(MANY));
    for server in (1..=8).rev().map(ServerId) {
        visitor.check_until_rest();
        visitor.give(if server.0 % 2 == 0 { Command::Crash { server } } else { Command::Kill { server } });
    }
    visitor.check_until_rest();
}

#[test]
fn the_captions_of_eight_servers_with_long_names_fit() {
    let name = |number: u32| format!("Minutes of the meeting on {number}. March, part {number}.txt");
    let mut start = Visitor::after_opening();
    while start.grid().limit(&ADD_SERVER).is_none() {
        start.give(ADD_SERVER);
    }
    for copies in 1..=3 {
        let file = name(copies.into());
        start.send(RunMessage::Act(Action::Store(file.clone(), Content::new(b"A text that is too long to quote"))));
        start.check_until_rest();
        start.give(Command::SetCopies { file, copies: CopyCount::Exactly(copies), server: None });
        start.check_until_rest();
    }
    for seed in 0..4 {
        let mut random = Pcg64::seed_from_u64(seed);
        let mut visitor = start.fork();
        for _ in 0..12 {
            let server = visitor.grid().columns[random.next_u32() as usize % 4].id;
            let file = name(1 + random.next_u32() % 3);
            let give = |command| Message::Run(RunMessage::Act(Action::Give(command)));
            visitor.send(match random.next_u32() % 9 {
                0 | 1 => give(Command::Kill { server }),
                2 => give(Command::Crash { server }),
                3 => give(Command::Partition { side: vec![server.into()], direction: Direction::Both }),
                4 => Message::Run(RunMessage::Act(Action::ReadFile(file))),
                5 => Message::Run(RunMessage::Act(Action::WriteFile(file, Content::new(b"Changed")))),
                6 => SearchMessage::Begin.into(),
                _ => {
                    let step =
                        visitor.advice().offer.clone().map_or(Step::Table(TableStep::BackUp), |offer| offer.step);
                    FreePlayMessage::Follow(step).into()
                }
            });
            visitor.check_until_rest();
        }
    }
}

#[test]
fn the_caption_of_every_built_in_run_fits_and_names_its_losses() {
    let mut failures = Vec::new();
    for scenario in Scenario::all() {
        let mut session = Session::new(&Arc::clone(scenario), scenario.seed);
        for quarter in 1..=4 {
            session.advance(session.start() + Span::from_micros(scenario.until.as_micros() * quarter / 4));
            let Overview { caption, table, .. } = Overview::from_session(&session);
            let has_loss = table.grid.warnings().to_lowercase().contains("lost:");
            assert!(!has_loss || caption.text().contains("lost"), "{}: {}", scenario.slug, caption.text());
            failures.extend(check_lines(&caption, &table.advice.text).err());
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

//! What the table shows without its caption, and how few words the guide needs beside it.

use std::collections::BTreeSet;
use std::fmt::Debug;

use replicarium_engine::sim::Content;
use replicarium_engine::world::{Command, Placement};
use replicarium_table::acks::Update;
use replicarium_table::grid::failover::FailoverPhase;
use replicarium_table::grid::row::{CellState, Flaw};
use replicarium_table::payload::Payload;
use replicarium_table::transfer::{Place, Transfer};
use replicarium_table::{Overview, Table};

use super::judge::check_page;
use super::visitor::{FRAME_MS, Visitor};
use super::{S1, S2, S3, S4};
use crate::action::Action;
use crate::free_play::Picture;
use crate::free_play::guide::Topic;
use crate::overview::Narrated as _;
use crate::player::message::{FreePlayMessage, RunMessage};

/// Plays to the end, and returns each different thing that `look` has seen, in order.
fn watch<T: PartialEq + Debug>(visitor: &mut Visitor, look: impl Fn(&Visitor) -> Vec<T>) -> Vec<T> {
    let mut seen = Vec::new();
    loop {
        for thing in look(visitor) {
            if !seen.contains(&thing) {
                seen.push(thing);
            }
        }
        if !visitor.player.is_moving() {
            return seen;
        }
        if visitor.frame(FRAME_MS) {
            check_page(visitor).unwrap();
        }
    }
}

fn table(visitor: &Visitor) -> &Table {
    &visitor.free_play().picture().table
}

fn text(payload: &Payload) -> String {
    match payload {
        Payload::Content(content) => String::from_utf8_lossy(content.bytes()).trim().to_owned(),
        other => format!("{other:?}"),
    }
}

fn journeys(visitor: &Visitor) -> Vec<String> {
    let name = |place| if let Place::Server(server) = place { server.to_string() } else { format!("{place:?}") };
    let data = table(visitor).transfers.iter().filter(|one| one.payload.is_data());
    data.map(|one| format!("{}: {} to {}", text(&one.payload), name(one.from), name(one.to))).collect()
}

#[test]
fn contents_travel_for_a_copy_a_write_a_backup_a_deletion_and_a_restore() {
    let mut visitor = Visitor::at(Topic::Repair);
    for (offer, expected) in [
        ("Add a server", &["Meet at 7: S2 to S4"][..]),
        ("Write twice", &["Meet at 8: Client to S2", "Meet at 9: Client to S2", "Meet at 8: S2 to S4"]),
        ("Back up", &["Meet at 9: S2 to Backup", "Dear Ann,: S2 to Backup"]),
        ("Delete notes.txt", &["Deletion: Client to S2", "Deletion: S2 to S3"]),
        ("Restore notes.txt", &["Meet at 9: Backup to S2", "Meet at 9: S2 to S3"]),
    ] {
        visitor.press_offer(offer);
        let seen = watch(&mut visitor, journeys);
        assert!(expected.iter().all(|journey| seen.iter().any(|one| one == journey)), "{offer}: {seen:?}");
    }
}

#[test]
fn the_next_update_waits_until_each_slot_is_filled() {
    let mut visitor = Visitor::at(Topic::Acks);
    visitor.press_offer("Write twice");
    visitor.wait_until(|visitor| table(visitor).acks.iter().any(|panel| panel.next.is_some()));
    let behind = CellState::Copy { content: Content::new(b"Meet at 7\n"), flaw: Some(Flaw::Behind) };
    assert_eq!(visitor.row("notes.txt").cells[3].state, behind);
    let line = |update: &Update| {
        assert!(update.slots.is_empty() || update.slots.iter().map(|slot| slot.server).eq([S3, S4].map(Some)));
        let filled = update.slots.iter().filter(|slot| slot.is_filled).count();
        format!("{} {filled}/{}", text(&update.payload), update.slots.len())
    };
    let seen = watch(&mut visitor, |visitor| {
        let updates = table(visitor).acks.iter().flat_map(|panel| [&panel.answered, &panel.current, &panel.next]);
        updates.flatten().map(line).collect()
    });
    assert_eq!(
        seen,
        ["8 0/2", "9 0/0", "8 1/2", "8 2/2", "9 0/2", "9 1/2", "9 2/2"].map(|end| format!("Meet at {end}"))
    );
}

#[test]
fn the_badge_moves_only_after_the_silence_is_noticed_and_any_table_of_that_moment_agrees() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Kill { server: S1 });
    let seen = watch(&mut visitor, |visitor| {
        let Table { grid, transfers, .. } = table(visitor);
        if !visitor.free_play().is_picture_behind() {
            assert_eq!(Overview::from_session(visitor.session()).table.grid.failovers, grid.failovers);
        }
        let state = match (grid.failovers[0].phase, transfers.iter().any(Transfer::is_badge)) {
            (FailoverPhase::Silent, false) => "silent",
            (FailoverPhase::Noticed, false) => "noticed",
            (FailoverPhase::TakenOver { by: S2, .. }, true) => "moving",
            (FailoverPhase::TakenOver { by: S2, .. }, false) => "arrived",
            other => panic!("{other:?}"),
        };
        vec![state]
    });
    assert_eq!(seen, ["silent", "noticed", "moving", "arrived"]);
}

/// Obeys the guide, with one failed try in its last step. Returns what `look` has seen after each action.
fn obey<T: PartialEq + Debug>(look: fn(&Visitor) -> Vec<T>) -> Vec<T> {
    let mut visitor = Visitor::guided();
    assert!(!visitor.player.is_moving(), "the page opens on a still picture");
    let mut seen = look(&visitor);
    while visitor.topic() != Topic::Finished {
        match visitor.advice().offer.clone() {
            None => visitor.give(Command::Kill { server: S1 }),
            Some(offer) if offer.label == "Try again" => visitor.give(visitor.row("draft.txt").copy_to(S4)),
            Some(offer) => drop(visitor.send(FreePlayMessage::Follow(offer.step))),
        }
        seen.extend(watch(&mut visitor, look));
    }
    seen
}

#[test]
fn the_guide_names_each_idea_in_few_words() {
    let shown = obey(|visitor| {
        let picture @ Picture { shown_topic, table, .. } = visitor.free_play().picture();
        [picture.caption().text(), table.advice.text.clone()].map(|text| (*shown_topic, text)).into()
    });
    let text = BTreeSet::from_iter(shown).into_iter().map(|(_, text)| text).collect::<Vec<_>>().join("\n");
    for term in ["single point of failure", "redundancy", "failover", "replication", "backup"] {
        assert!(text.contains(term), "{term} is missing from {text}");
    }
    let words = text.split_whitespace().count();
    // The recap has 24 more.
    assert!(words <= 250 - 24, "{words} words: {text}");
}

#[test]
fn a_screen_reader_hears_each_result_once_and_then_what_to_do() {
    let mut visitor = Visitor::guided();
    visitor.give(Command::Kill { server: S1 });
    let before = visitor.free_play().announcer().count();
    visitor.wait();
    let announcer = visitor.free_play().announcer();
    assert_eq!(announcer.count(), before);
    assert_eq!(
        announcer.text(),
        "draft.txt is lost. notes.txt survives. S1 had the only copy of draft.txt: a single point of failure. Next: Undo, and save it (Alt+N)."
    );
    let undo = visitor.advice().offer.clone().expect("it is offered").step;
    visitor.send(FreePlayMessage::Follow(undo));
    assert_eq!(
        visitor.free_play().announcer().text(),
        "draft.txt is only on S1. Step 2 of 6: Failover. Give draft.txt a second copy. Next: Copy it to S2 (Alt+N)."
    );
}

#[test]
fn a_killed_server_becomes_narrow_only_when_another_is_added() {
    let narrow = |visitor: &Visitor| -> Vec<_> {
        visitor.grid().columns.iter().filter(|column| column.is_narrow).map(|column| column.id).collect()
    };
    let mut visitor = Visitor::at(Topic::Repair);
    assert_eq!(narrow(&visitor), []);
    visitor.give(Command::AddServer { zone: None });
    visitor.give(Command::Kill { server: S2 });
    assert_eq!(narrow(&visitor), [S1]);
}

#[test]
fn ack_slots_are_shown_while_several_files_change() {
    let mut visitor = Visitor::at(Topic::Acks);
    for file in ["notes.txt", "draft.txt"] {
        visitor.give(Command::Write {
            file: file.to_owned(),
            content: Content::new(b"new"),
            placement: Placement::EveryServer,
        });
    }
    let open_requests = watch(&mut visitor, |visitor| {
        let operations = visitor.free_play().session().view().operations;
        let open = operations.iter().filter(|operation| operation.ended.is_none()).count();
        table(visitor).acks.iter().filter(|panel| panel.current.is_some()).map(|_| open).collect()
    });
    assert!(open_requests.contains(&2), "{open_requests:?}");
}

#[test]
fn a_write_during_a_restore_waits_for_it() {
    let mut visitor = Visitor::at(Topic::Challenge);
    visitor.give(Command::Restore { backup: None, to: None });
    assert!(visitor.session().world().is_restoring());
    visitor.send(RunMessage::Act(Action::Store("todo.txt".to_owned(), Content::new(b"mine"))));
    visitor.wait();
    assert_eq!(visitor.row("todo.txt").verdict(), "3 copies");
}

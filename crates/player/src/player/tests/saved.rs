//! Undo, reloads, and a tab without room.

use std::collections::BTreeMap;

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_table::grid::column::ServerState;

use super::browser::Tab;
use super::visitor::{LOADED, Visitor};
use super::{S1, S3};
use crate::free_play::guide::Topic;
use crate::free_play::saved::Saved;
use crate::player::message::{FreePlayMessage, Message, RunMessage, Upload};

/// The guide's step after each undo, until there is none.
fn undo_all(visitor: &mut Visitor) -> Vec<Option<usize>> {
    let mut steps = Vec::new();
    while visitor.free_play().can_undo() {
        visitor.try_send(RunMessage::Undo).unwrap();
        steps.push(visitor.topic().number());
    }
    steps
}

#[test]
fn undo_takes_the_step_back_also_after_a_reload() {
    let visitor = Visitor::at(Topic::Challenge);
    for mut visitor in [visitor.reloaded(), visitor] {
        assert_eq!(undo_all(&mut visitor), [5, 5, 5, 4, 3, 2, 2].map(Some));
        assert_eq!(visitor.session().backups(), []);
        visitor.accept("Copy it to S2");
    }
}

#[test]
fn the_draft_can_be_saved_with_a_reload_after_each_click() {
    let mut visitor = Visitor::guided();
    visitor.give(Command::Kill { server: S1 });
    assert_eq!(undo_all(&mut visitor.fork()), [Some(1)]);
    for label in ["Undo, and save it", "Copy it to S2", "Kill S1 again"] {
        visitor = visitor.reloaded();
        visitor.accept(label);
    }
    assert_eq!(visitor.topic(), Topic::Repair);
}

#[test]
fn undo_does_not_bring_a_skipped_guide_back() {
    let mut visitor = Visitor::at(Topic::Repair);
    visitor.send(FreePlayMessage::SkipGuide);
    assert_eq!(undo_all(&mut visitor), [None, None]);
}

#[test]
fn starting_over_and_acting_in_a_replay_can_be_undone_after_a_reload() {
    let mut visitor = Visitor::at(Topic::Acks);
    let commands = visitor.session().commands().to_vec();
    visitor.send(RunMessage::Seek(0.0));
    visitor.send(RunMessage::Undo);
    assert_eq!(visitor.session().given(), commands.len(), "an undo in a replay only ends it");
    visitor.send(RunMessage::Seek(0.0));
    visitor.give(Command::Kill { server: S3 });
    assert_eq!(visitor.topic(), Topic::Failover, "the later steps are discarded with their actions");
    visitor.send(RunMessage::Replay);
    assert_eq!(visitor.topic(), Topic::FirstLoss);

    let mut visitor = visitor.reloaded();
    visitor.send(RunMessage::Undo);
    assert_eq!(visitor.grid().columns[2].state, ServerState::Killed);
    visitor.send(RunMessage::Undo);
    assert_eq!(visitor.session().commands()[..visitor.session().given()], commands);
    assert_eq!(visitor.topic(), Topic::Acks);
}

/// Stored, it takes 200,000 characters.
fn upload(visitor: &mut Visitor, name: &str) {
    let content = Content::new(&name.as_bytes().repeat(150_000));
    visitor.send(RunMessage::Uploaded(Upload { name: name.to_owned(), content, notice: None }));
    visitor.wait();
}

#[test]
fn the_page_says_what_is_not_saved_for_as_long_as_that_is_true() {
    let mut visitor = Visitor::open(Tab { quota: 300_000, ..Tab::default() }, LOADED);
    visitor.disk.is_full.set(true);
    upload(&mut visitor, "a");
    visitor.send(Message::BackUp);
    assert_eq!(visitor.player.saved(), Saved::OnlyInTab, "Undo stores no second copy of a file");
    upload(&mut visitor, "b");
    visitor.send(Message::NoticeRead);
    assert_eq!(visitor.player.saved(), Saved::EarlierRun);

    let mut reloaded = visitor.reloaded();
    assert!(reloaded.player.notice().unwrap().contains("could not save your latest actions"));
    assert!(reloaded.grid().row("a").is_some() && reloaded.grid().row("b").is_none());
    assert_eq!(reloaded.reloaded().player.notice(), None);
    assert_eq!(undo_all(&mut reloaded).len(), 2);

    visitor.send(RunMessage::Replay);
    assert_eq!(visitor.player.saved(), Saved::WithoutUndo);
    visitor.send(RunMessage::Undo);
    visitor.send(RunMessage::Undo);
    assert_eq!(visitor.player.saved(), Saved::WithoutUndo, "Redo has the second file");
    visitor.write("small.txt");
    assert_eq!(visitor.player.saved(), Saved::OnlyInTab);
    visitor.disk.is_full.set(false);
    upload(&mut visitor, "b");
    assert_eq!(visitor.player.saved(), Saved::Everything);
}

#[test]
fn what_the_tab_has_no_room_for_comes_back_from_the_database() {
    let mut visitor = Visitor::open(Tab { quota: 100_000, ..Tab::default() }, LOADED);
    upload(&mut visitor, "a");
    for (message, has_file) in [
        (RunMessage::CatchUp, true),
        (RunMessage::Undo, false),
        (RunMessage::Redo, true),
        (RunMessage::Replay, false),
        (RunMessage::Undo, true),
    ] {
        visitor.send(message);
        visitor = visitor.reloaded().reloaded();
        assert_eq!(visitor.player.notice(), None);
        assert_eq!(visitor.grid().row("a").is_some(), has_file);
        assert_eq!(visitor.disk.records.borrow().len(), if has_file { 1 } else { 2 });
    }
    visitor.disk.records.borrow_mut().values_mut().for_each(|bytes| bytes.truncate(9));
    let mut visitor = visitor.reloaded();
    assert!(visitor.player.notice().unwrap().contains("as it was last saved"));
    assert!(visitor.open_offered(0).unwrap_err().contains("can't be read"), "the damaged record is kept");
}

#[test]
fn a_run_opens_although_its_undo_steps_are_damaged() {
    let mut visitor = Visitor::at(Topic::Repair);
    visitor.tab.texts.insert("-undo".to_owned(), "damaged".to_owned());
    let visitor = visitor.reloaded();
    assert_eq!(visitor.topic(), Topic::Repair);
    assert!(visitor.player.notice().unwrap().contains("can't be read"));
}

/// A visitor whose browser has this session storage.
fn with_storage(json: &str) -> Visitor {
    let stored: BTreeMap<String, String> = serde_json::from_str(json).unwrap();
    let texts = stored.into_iter().map(|(key, text)| (key.replace("replicarium-free-play", ""), text)).collect();
    Visitor::open(Tab { texts, ..Tab::default() }, LOADED)
}

#[test]
fn a_tab_of_410fba06_continues_its_run_and_its_guide() {
    let mut visitor = with_storage(include_str!("../../../../../tests/fixtures/released/410fba06/free-play.json"));
    visitor.accept("Delete notes.txt");
    visitor.accept("Restore notes.txt");
    assert_eq!(visitor.topic(), Topic::Challenge);
}

/// Its visitor started over once, and acted in a replay at the end.
#[test]
fn undo_steps_of_version_1_lead_back_to_the_start() {
    let mut visitor =
        with_storage(include_str!("../../../../../tests/fixtures/released/formats/free-play-undo-1.json"));
    assert_eq!(undo_all(&mut visitor), [5, 5, 5, 4, 3, 2, 2, 1, 1].map(Some));
    assert_eq!(visitor.session().commands(), []);
}

/// Its visitor wrote a file, made a backup and killed S1.
#[test]
fn a_tab_of_869d3d05_continues_and_is_offered_at_the_next_visit() {
    let visitor = with_storage(include_str!("../../../../../tests/fixtures/released/869d3d05/free-play.json"));
    assert!(visitor.player.notice().unwrap().starts_with("Another engine (0.1.0+e9330ab3) recorded this run"));
    let mut next = visitor.new_tab();
    next.open_offered(0).unwrap();
    for mut visitor in [visitor, next] {
        assert!(visitor.row("mine.txt").backup.is_some());
        assert_eq!(visitor.grid().columns[0].state, ServerState::Killed);
        assert_eq!(undo_all(&mut visitor).len(), 3);
    }
}

/// Its visitor wrote a file, killed S1, and took the kill back.
#[test]
fn a_record_of_version_1_has_its_run_and_its_steps_of_undo_and_redo() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/released/formats/free-play-record-1.bin");
    let mut visitor = Visitor::guided();
    visitor.disk.records.borrow_mut().insert("fixture".to_owned(), std::fs::read(path).unwrap());
    visitor.open_offered(0).unwrap();
    assert!(visitor.row("mine.txt").exists() && visitor.grid().columns[0].is_running());
    visitor.try_send(RunMessage::Redo).unwrap();
    assert_eq!(visitor.grid().columns[0].state, ServerState::Killed);
    assert_eq!(undo_all(&mut visitor), [Some(1), Some(1)]);
}

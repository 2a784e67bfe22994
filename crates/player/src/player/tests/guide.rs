//! The six steps, for a visitor who obeys and for one who strays.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, Direction};
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::trial::Trial;

use super::judge::check_page;
use super::visitor::Visitor;
use super::{S1, S2, S3, S4};
use crate::free_play::guide::{Topic, pairs};
use crate::player::message::Message;

impl Visitor {
    /// A visitor who has obeyed the guide up to a later step.
    pub(super) fn at(topic: Topic) -> Self {
        let mut visitor = Self::guided();
        visitor.give(Command::Kill { server: S1 });
        for _ in 0..10 {
            if visitor.topic() < topic {
                visitor.accept(&visitor.advice().offer.clone().unwrap().label);
            }
        }
        assert_eq!(visitor.topic(), topic);
        visitor
    }
}

#[test]
fn each_step_ends_when_the_run_shows_its_result() {
    let mut visitor = Visitor::guided();
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    assert_eq!(visitor.topic(), Topic::Failover);
    for label in ["Undo, and save it", "Copy it to S2", "Kill S1 again"] {
        visitor.accept(label);
    }
    assert_eq!(visitor.advice().text, "The second copy saved draft.txt. Now replace S1.");
    visitor.give(Command::AddServer { zone: None });
    visitor.wait_until(|visitor| visitor.topic() == Topic::Acks);
    assert_eq!(visitor.row("notes.txt").holders, [S2, S3, S4]);

    visitor.press_offer("Write twice");
    let captions = visitor.wait_until(|visitor| visitor.topic() == Topic::Backups).join(" ");
    assert!(
        ["That is replication", "waits for each", "The acks have arrived"].iter().all(|part| captions.contains(part)),
        "{captions}"
    );
    visitor.accept("Back up");
    visitor.accept("Delete notes.txt");
    assert_eq!(visitor.row("notes.txt").contents().count(), 0);
    visitor.accept("Restore notes.txt");
    assert_eq!(visitor.row("notes.txt").verdict(), "3 copies");
    assert!(visitor.row("notes.txt").contents().all(|content| content.bytes() == b"Meet at 9\n"));

    assert_eq!(visitor.topic(), Topic::Challenge);
    visitor.accept("Try every pair");
    let trials = &visitor.free_play().picture().table.trials;
    assert_eq!(trials.passed.len(), 2);
    let [lost, surviving] = ["draft.txt", "notes.txt"].map(|name| vec![name.to_owned()]);
    let restorable = lost.clone();
    assert_eq!(trials.current, Some(Trial { killed: vec![S2, S3], lost, restorable, surviving, ..Trial::default() }));
    visitor.give(visitor.row("draft.txt").more().unwrap());
    visitor.press_offer("Try every pair");
    assert_eq!(visitor.row("draft.txt").holders.len(), 3, "a copy that is only wanted is made before the trials");
    visitor.wait();
    assert_eq!(visitor.topic(), Topic::Finished);
}

#[test]
fn the_last_test_leaves_out_a_server_that_only_the_picture_still_has() {
    let mut visitor = Visitor::at(Topic::Challenge);
    visitor.give(Command::Restart { server: S1 });
    visitor.give(ADD_SERVER);
    visitor.wait();
    visitor.give(Command::RemoveServer { server: ServerId(5) });
    visitor.wait_until(|visitor| visitor.session().world().servers().count() == 4);
    assert_eq!(visitor.grid().columns.len(), 5);
    visitor.press_offer("Try every pair");
    assert_eq!(visitor.grid().columns.len(), 4);
    assert_eq!(visitor.free_play().picture().table.trials.current.as_ref().unwrap().killed, [S3, S4]);
}

#[test]
fn a_lost_file_fails_the_last_test_and_is_offered_from_the_backup() {
    let mut visitor = Visitor::at(Topic::Challenge);
    for command in [Command::Kill { server: S2 }, Command::Kill { server: S3 }, ADD_SERVER, ADD_SERVER] {
        visitor.give(command);
        check_page(&visitor).unwrap();
    }
    visitor.wait();
    assert_eq!(pairs::try_all(visitor.session())[0].lost, ["draft.txt"]);
    visitor.accept("Restore draft.txt");
    assert_eq!(visitor.row("draft.txt").verdict(), "2 copies");
}

#[test]
fn a_copy_that_is_about_to_be_dropped_fails_the_last_test() {
    let mut visitor = Visitor::at(Topic::Challenge);
    visitor.give(visitor.row("draft.txt").more().unwrap());
    visitor.wait();
    visitor.give(visitor.row("draft.txt").fewer().unwrap());
    visitor.accept("Try every pair");
    assert_eq!(visitor.topic(), Topic::Challenge);
}

#[test]
fn the_guide_writes_and_deletes_only_a_sample_of_its_own() {
    let mut visitor = Visitor::at(Topic::Acks);
    visitor.write("notes.txt");
    visitor.write("sample.txt");
    visitor.wait();
    for label in ["Write sample-2.txt", "Write twice", "Back up", "Delete sample-2.txt", "Restore sample-2.txt"] {
        visitor.accept(label);
    }
    for name in ["notes.txt", "sample.txt"] {
        assert_eq!(visitor.row(name).content_on(S2).unwrap().bytes(), b"Mine");
    }
}

#[test]
fn a_first_backup_skips_a_file_that_is_already_lost() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    visitor.try_send(Message::BackUp).unwrap();
    assert_eq!(visitor.row("notes.txt").backup.as_ref().unwrap().bytes(), b"Meet at 7\n");
    assert_eq!(visitor.row("draft.txt").backup, None);
}

#[test]
fn a_later_backup_skips_the_files_that_it_cannot_reach_and_gets_advice_if_that_is_all() {
    let mut visitor = Visitor::after_opening();
    visitor.send(Message::BackUp);
    visitor.give(Command::Partition { side: vec![S1.into()], direction: Direction::Both });
    visitor.try_send(Message::BackUp).unwrap();
    visitor.wait();
    assert_eq!(visitor.session().backups()[0].missing, [visitor.row("draft.txt").file]);
    for server in [S2, S3] {
        visitor.give(Command::Partition { side: vec![server.into()], direction: Direction::Both });
    }
    assert!(visitor.try_send(Message::BackUp).unwrap_err().ends_with("Restore the links, and then back up."));
    visitor.wait();
    visitor.accept("Restore the links");
    visitor.try_send(Message::BackUp).unwrap();
}

#[test]
fn a_lost_file_is_offered_from_the_backup_before_the_step_continues() {
    let mut visitor = Visitor::at(Topic::Acks);
    visitor.send(Message::BackUp);
    for server in [S2, S3, S4] {
        visitor.give(Command::Kill { server });
    }
    for label in ["Add a server", "Restore notes.txt", "Restore draft.txt"] {
        visitor.accept(label);
    }
    assert_eq!(visitor.row("draft.txt").holders, [ServerId(5)]);
}

#[test]
fn a_visitor_who_protects_the_draft_first_continues_with_the_failover() {
    let mut visitor = Visitor::guided();
    visitor.give(visitor.row("draft.txt").more().unwrap());
    visitor.wait();
    visitor.accept("Kill S1");
    assert_eq!(visitor.topic(), Topic::Repair);
}

//! Free play as a visitor meets it.

mod guide;
mod random;

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::advice::{Advice, Step};
use crate::action::{Action, new_file};
use crate::board::backup::RESTORE;
use crate::board::row::{CellState, Flaw, Row, Status};
use crate::board::{Board, FILES_LIMIT};
use crate::run::Run;

const FRAME_MS: f64 = 50.0;
const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);
const S4: ServerId = ServerId(4);

struct Visitor(Run);

impl Visitor {
    fn new() -> Self {
        Self::of(Session::new(&Arc::new(Scenario::free_play()), 61))
    }

    fn of(session: Session) -> Self {
        assert!(crate::board::origin::suits(&session));
        Self(Run::new(session).into_free_play())
    }

    fn after_opening() -> Self {
        let mut visitor = Self::new();
        visitor.wait();
        visitor
    }

    fn board(&self) -> &Board {
        &self.0.table().unwrap().board
    }

    fn advice(&self) -> &Advice {
        &self.0.table().unwrap().advice
    }

    fn row(&self, name: &str) -> &Row {
        self.board().row(name).unwrap()
    }

    fn caption(&self) -> String {
        self.0.caption().text()
    }

    fn give(&mut self, command: Command) {
        self.0.take_over(Action::Give(command)).unwrap();
    }

    fn write(&mut self, name: &str) {
        self.0.take_over(Action::WriteFile(name.to_owned(), Content::new(b"Mine"))).unwrap();
    }

    /// Plays until a condition holds, and returns the captions on the way.
    fn wait_until(&mut self, is_done: impl Fn(&Self) -> bool) -> Vec<String> {
        let mut captions = vec![self.caption()];
        for _ in 0..2_000 {
            if is_done(self) {
                captions.dedup();
                return captions;
            }
            self.0.tick(FRAME_MS);
            captions.push(self.caption());
        }
        panic!("it still says: {} {}", self.caption(), self.advice().text);
    }

    fn wait(&mut self) -> Vec<String> {
        self.wait_until(|visitor| visitor.0.is_over())
    }

    /// Presses the button beside the advice, and waits.
    #[track_caller]
    fn accept(&mut self, label: &str) {
        let offer = self.advice().offer.clone().unwrap_or_else(|| panic!("no offer: {}", self.advice().text));
        assert_eq!(offer.label, label, "{}", self.advice().text);
        self.follow(offer.step).unwrap();
        self.wait();
    }

    fn follow(&mut self, step: Step) -> Result<(), String> {
        let result = match step {
            Step::Give(command) => self.0.take_over(Action::Give(command)),
            Step::Restore => self.0.take_over(Action::Give(RESTORE)),
            Step::WriteTwice(file) => self.0.write_twice(&file),
            Step::BackUp | Step::ReplaceBackup => return self.0.back_up(),
            Step::Rescue(rescue) => {
                self.0.begin_rescue(rescue);
                Ok(())
            }
            Step::BackToNow | Step::TryPairs => return Err(format!("{step:?} is no action")),
        };
        result.map_err(|error| error.to_string())
    }
}

#[test]
fn the_opening_shows_an_update_its_acks_and_the_next_update_in_a_queue() {
    let captions = Visitor::new().wait();
    let expected = [
        "A client writes",
        "S1 sends the first update",
        "Each replica stores",
        "The acks have arrived",
        "notes.txt is on S1, S2 and S3.",
    ];
    assert_eq!(captions.len(), expected.len(), "{captions:#?}");
    assert!(captions.iter().zip(expected).all(|(caption, start)| caption.starts_with(start)), "{captions:#?}");

    let mut visitor = Visitor::new();
    visitor.wait_until(|visitor| visitor.caption().contains("queue"));
    assert_eq!(visitor.board().columns[0].queue.as_ref().map(|queue| queue.updates), Some(1));
}

#[test]
fn the_first_loss_leads_to_a_second_copy_and_to_the_same_kill_survived() {
    for mut visitor in [Visitor::new(), Visitor::after_opening()] {
        visitor.give(Command::Kill { server: S1 });
        assert_eq!(
            visitor.caption(),
            "S1 is gone, and so is its disk. A new primary is being chosen. notes.txt survives on S2 and S3. draft.txt is lost."
        );
        visitor.wait();
        visitor.accept("Undo, and save it");
        visitor.accept("Copy it to S2");
        assert_eq!(visitor.caption(), "draft.txt is on S1 and S2.");
        visitor.accept("Kill S1 again");
        assert!(visitor.advice().text.starts_with("The second copy saved draft.txt"), "{:?}", visitor.advice());
        assert_eq!(visitor.row("draft.txt").holders, [S2, S3]);
    }
}

#[test]
fn a_kill_during_the_copying_still_loses_the_file() {
    let mut visitor = Visitor::after_opening();
    visitor.give(visitor.row("draft.txt").copy_to(S3));
    assert_eq!(visitor.caption(), "S1 is copying draft.txt to S3.");
    assert_eq!(visitor.row("draft.txt").cells[2].state, CellState::Coming);
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    assert_eq!(visitor.row("draft.txt").status, Status::Lost);
}

#[test]
fn a_copy_that_is_not_confirmed_is_marked_and_can_be_promoted() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Kill { server: S2 });
    visitor.give(Command::Kill { server: S3 });
    visitor.wait();
    visitor.give(Command::AddServer { zone: None });
    visitor.wait_until(|visitor| visitor.row("notes.txt").has_copy_on(S4));
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    assert!(matches!(visitor.row("notes.txt").cells[3].state, CellState::Copy { flaw: Some(Flaw::NotInSync), .. }));
    assert!(visitor.advice().text.contains("can't confirm"), "{:?}", visitor.advice());
    visitor.accept("Promote S4");
    assert_eq!(visitor.row("notes.txt").status, Status::AtRisk);
}

#[test]
fn a_crashed_copy_still_counts_and_the_last_one_is_never_surplus() {
    let mut visitor = Visitor::after_opening();
    visitor.give(visitor.row("draft.txt").more().unwrap());
    visitor.wait();
    visitor.give(Command::Crash { server: S1 });
    assert_eq!(visitor.row("draft.txt").verdict(), "failing over");
    visitor.wait();
    assert_eq!(visitor.row("draft.txt").verdict(), "2 copies, 1 offline");
    visitor.give(visitor.row("draft.txt").fewer().unwrap());
    visitor.wait();
    visitor.give(Command::Kill { server: S2 });
    visitor.wait();
    visitor.accept("Restart S1");
    assert!(matches!(visitor.row("draft.txt").cells[0].state, CellState::Copy { flaw: Some(Flaw::NotInSync), .. }));
    visitor.accept("Promote S1");
    assert_eq!(visitor.row("draft.txt").primary, Some(S1));
}

#[test]
fn another_server_can_be_promoted_if_the_named_one_dies_first() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Promote { server: S3 });
    visitor.give(Command::Kill { server: S3 });
    visitor.wait();
    visitor.accept("Promote S1");
    assert_eq!(visitor.row("notes.txt").primary, Some(S1));
}

#[test]
fn a_lost_file_is_written_again_on_a_running_server() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    visitor.write("draft.txt");
    visitor.wait();
    assert!(visitor.caption().contains("The write is acknowledged. draft.txt is only on S2."), "{}", visitor.caption());
}

#[test]
fn a_write_to_a_crashed_server_says_why_it_fails_and_succeeds_after_the_advice() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Crash { server: S1 });
    visitor.wait();
    visitor.write("draft.txt");
    visitor.wait();
    visitor.accept("Restart S1");
    visitor.accept("Retry the request");
    assert_eq!(visitor.caption(), "The write is acknowledged. draft.txt is only on S1.");
}

#[test]
fn a_file_that_survives_unacknowledged_is_told_so() {
    let mut visitor = Visitor::after_opening();
    visitor.write("mine.txt");
    visitor.wait_until(|visitor| visitor.row("mine.txt").holders.len() == 3);
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    assert!(
        visitor.caption().contains("mine.txt survives on S2 and S3, but the client was never told."),
        "{}",
        visitor.caption()
    );
}

#[test]
fn a_new_server_of_a_dead_cluster_is_empty_and_takes_new_files() {
    let mut visitor = Visitor::after_opening();
    for server in [S1, S2, S3] {
        visitor.give(Command::Kill { server });
    }
    visitor.give(Command::AddServer { zone: None });
    visitor.wait();
    assert!(visitor.board().files().all(|row| row.cells[3].state == CellState::Empty));
    visitor.write("mine.txt");
    visitor.wait();
    assert_eq!(visitor.caption(), "The write is acknowledged. mine.txt is only on S4.");
}

#[test]
fn limits_are_explained_and_a_dead_server_makes_room() {
    let mut visitor = Visitor::after_opening();
    let add = Command::AddServer { zone: None };
    visitor.give(Command::Kill { server: S3 });
    while visitor.board().limit(&add).is_none() {
        visitor.give(add.clone());
    }
    assert_eq!(visitor.board().columns.len(), 8);
    visitor.give(Command::RemoveServer { server: S3 });
    assert_eq!(visitor.board().limit(&add), None);

    for _ in 2..FILES_LIMIT {
        visitor.write(&new_file(visitor.0.view()));
    }
    let limit = |name: &str| {
        let write = Action::WriteFile(name.to_owned(), Content::new(b""));
        visitor.board().limit(&write.command(visitor.0.session(), visitor.0.view()))
    };
    assert!(limit("one more").is_some_and(|text| text.contains("20 files")));
    assert_eq!(limit("notes.txt"), None);
}

//! The table of free play, its caption and its advice.

use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::Command;
use replicarium_table::backup::RestorePreview;
use replicarium_table::claim::{FileFact, TableClaim};
use replicarium_table::grid::ADDED_FILES_LIMIT;
use replicarium_table::grid::request::Request;
use replicarium_table::grid::row::{CellState, Flaw, Status};

use super::visitor::{FRAME_MS, Visitor};
use super::{S1, S2, S3, S4};
use crate::action::{Action, new_file};
use crate::free_play::step::{Step, TableStep};
use crate::player::dialog::Sheet;
use crate::player::free_play::OUTDATED;
use crate::player::message::{Message, RunMessage};

#[test]
fn the_opening_shows_an_update_its_acks_and_the_next_update_in_a_queue() {
    let captions = Visitor::in_opening().wait();
    let expected = [
        "Both writes",
        "S1 updates its replicas",
        "The next update waits",
        "The acks have arrived",
        "notes.txt is on S1, S2 and S3.",
    ];
    assert_eq!(captions.len(), expected.len(), "{captions:#?}");
    assert!(captions.iter().zip(expected).all(|(caption, start)| caption.starts_with(start)), "{captions:#?}");
}

#[test]
fn the_first_loss_leads_to_a_second_copy_and_to_the_same_kill_survived() {
    for mut visitor in [Visitor::in_opening(), Visitor::after_opening()] {
        visitor.give(Command::Kill { server: S1 });
        assert_eq!(visitor.caption(), "draft.txt is lost.");
        assert_eq!(visitor.row("notes.txt").verdict(), "2 copies survive");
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
    let survival = TableClaim::File("mine.txt".to_owned(), FileFact::SurvivesUnacknowledged(vec![S2, S3]));
    assert!(visitor.free_play().picture().claims.contains(&survival));
    assert_eq!(visitor.caption(), "draft.txt is lost. mine.txt survives, but got no ack.");
}

#[test]
fn a_new_server_of_a_dead_cluster_is_empty_and_takes_new_files() {
    let mut visitor = Visitor::after_opening();
    for server in [S1, S2, S3] {
        visitor.give(Command::Kill { server });
    }
    visitor.give(Command::AddServer { zone: None });
    visitor.wait();
    assert!(visitor.grid().files().all(|row| row.cells[3].state == CellState::Empty));
    visitor.write("mine.txt");
    visitor.wait();
    assert_eq!(visitor.caption(), "The write is acknowledged. mine.txt is only on S4.");
}

#[test]
fn limits_are_explained_and_a_dead_server_makes_room() {
    let mut visitor = Visitor::after_opening();
    let add = Command::AddServer { zone: None };
    visitor.give(Command::Kill { server: S3 });
    while visitor.grid().limit(&add).is_none() {
        visitor.give(add.clone());
    }
    assert_eq!(visitor.grid().columns.len(), 8);
    visitor.give(Command::RemoveServer { server: S3 });
    assert_eq!(visitor.grid().limit(&add), None);

    for _ in 2..ADDED_FILES_LIMIT {
        visitor.write(&new_file(&visitor.session().view()));
    }
    let limit = |name: &str| {
        let write = Action::WriteFile(name.to_owned(), Content::new(b""));
        visitor.grid().limit(&write.command(visitor.session(), &visitor.session().view()))
    };
    assert!(limit("one more").is_some_and(|text| text.contains("20 files")));
    assert_eq!(limit("notes.txt"), None);
}

#[test]
fn a_write_shows_on_a_server_within_a_second_and_a_half_even_during_the_opening() {
    for mut visitor in [Visitor::in_opening(), Visitor::after_opening()] {
        for name in ["notes.txt", "mine.txt"] {
            visitor.write(name);
            for _ in 0..30 {
                visitor.frame(FRAME_MS);
            }
            assert!(visitor.row(name).contents().any(|content| content.bytes() == b"Mine"), "{name}");
        }
    }
}

#[test]
fn a_replay_names_the_files_that_an_action_would_discard() {
    let mut visitor = Visitor::after_opening();
    visitor.write("mine.txt");
    visitor.wait();
    visitor.send(RunMessage::Play(true));
    let claims = |visitor: &Visitor| visitor.free_play().picture().claims.clone();
    assert_eq!(claims(&visitor), claims(&Visitor::after_opening()), "it begins with the first picture");
    assert!(visitor.advice().text.ends_with("including your writes of mine.txt."));
    assert_eq!(visitor.advice().offer.as_ref().map(|offer| &offer.step), Some(&Step::Table(TableStep::BackToNow)));
}

#[test]
fn a_restore_changes_the_files_that_its_preview_names() {
    let mut visitor = Visitor::after_opening();
    visitor.send(Message::BackUp);
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    // This backup keeps the earlier copy of the lost draft.
    visitor.send(Message::BackUp);
    visitor.write("notes.txt");
    visitor.write("mine.txt");
    visitor.wait();
    visitor.send(Message::PreviewRestore(Some(visitor.row("notes.txt").file)));
    visitor.send(Message::PreviewRestore(None));
    let Some(Sheet::Restore(RestorePreview { recovered, reverted, removed, .. })) = visitor.sheet().cloned() else {
        panic!("it doesn't ask");
    };
    assert_eq!([recovered, reverted, removed], [["draft.txt"], ["notes.txt"], ["mine.txt"]]);
    visitor.send(Message::Confirm);
    visitor.wait();
    visitor.send(Message::PreviewRestore(None));
    assert!(matches!(visitor.sheet(), Some(Sheet::Restore(preview)) if *preview == RestorePreview::default()));
}

#[test]
fn a_second_backup_first_names_the_files_that_only_the_first_has() {
    let mut visitor = Visitor::after_opening();
    visitor.send(Message::BackUp);
    visitor.give(Command::Delete { file: "notes.txt".to_owned() });
    visitor.wait();
    visitor.send(Message::BackUp);
    assert!(matches!(visitor.sheet(), Some(Sheet::Replace(files)) if *files == ["notes.txt"]));
    assert!(visitor.row("notes.txt").backup.is_some());
    visitor.send(Message::Confirm);
    assert_eq!(visitor.row("notes.txt").backup, None);
}

#[test]
fn a_control_that_only_the_delayed_picture_has_is_answered_with_a_sentence() {
    for request in [Request::Give(Command::Kill { server: S3 }), Request::OpenMenu(S3)] {
        let mut visitor = Visitor::after_opening();
        visitor.give(Command::RemoveServer { server: S3 });
        visitor.wait_until(|visitor| visitor.session().world().servers().count() == 2);
        assert!(visitor.grid().requests().contains(&request));
        assert_eq!(visitor.try_send(Message::Request(request)).unwrap_err(), OUTDATED);
        assert_eq!(visitor.grid().columns.len(), 2);
    }
}

#[test]
fn a_file_is_shown_as_lost_only_on_the_servers_that_had_it() {
    let mut visitor = Visitor::after_opening();
    for killed in [&[S1, S2, S3, S4][..], &[ServerId(5)]] {
        visitor.give(Command::AddServer { zone: None });
        visitor.wait();
        for server in killed.iter().copied() {
            visitor.give(Command::Kill { server });
        }
    }
    let cells = visitor.row("notes.txt").cells.iter();
    assert!(cells.filter(|cell| cell.state == CellState::Gone).map(|cell| cell.server).eq([S1, S2, S3, S4]));
}

#[test]
fn the_offer_to_restore_stays_while_another_file_is_copied() {
    let mut visitor = Visitor::after_opening();
    visitor.send(Message::BackUp);
    visitor.give(Command::Delete { file: "notes.txt".to_owned() });
    visitor.wait();
    visitor.give(visitor.row("draft.txt").more().unwrap());
    visitor.wait_until(|visitor| {
        assert_eq!(
            visitor.advice().offer.as_ref().map(|offer| &offer.step),
            Some(&Step::Table(TableStep::Restore(visitor.row("notes.txt").file)))
        );
        visitor.row("draft.txt").holders.len() == 2
    });
}

#[test]
fn a_failed_read_of_a_lost_file_does_not_hide_the_remedy_for_another() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Crash { server: S2 });
    visitor.wait();
    visitor.give(Command::Kill { server: S3 });
    visitor.give(Command::Kill { server: S1 });
    visitor.send(RunMessage::Act(Action::ReadFile("draft.txt".to_owned())));
    visitor.wait();
    visitor.accept("Restart S2");
    visitor.accept("Promote S2");
    assert_eq!(visitor.row("notes.txt").primary, Some(S2));
}

#[test]
fn no_rescue_is_offered_for_a_file_whose_latest_version_was_already_lost() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Crash { server: S2 });
    visitor.wait();
    visitor.write("notes.txt");
    visitor.wait();
    let [first, second, last] = [S3, S1, S2].map(|server| Command::Kill { server });
    for command in [first, second, Command::Restart { server: S2 }, Command::Promote { server: S2 }, last] {
        visitor.give(command);
        visitor.wait();
    }
    assert_eq!(visitor.row("notes.txt").status, Status::Lost);
    assert!(matches!(visitor.advice().offer.as_ref().unwrap().step, Step::Table(TableStep::Give(_))));
}

#[test]
fn a_lost_file_is_restored_without_undoing_newer_work() {
    let mut visitor = Visitor::after_opening();
    visitor.send(Message::BackUp);
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    visitor.write("notes.txt");
    visitor.write("mine.txt");
    visitor.wait();
    visitor.press_offer("Restore draft.txt");
    visitor.wait();
    assert!(visitor.row("draft.txt").exists() && visitor.row("mine.txt").exists());
    let notes = visitor.row("notes.txt");
    assert_ne!(notes.content_on(S2), notes.backup.as_ref());
}

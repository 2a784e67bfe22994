//! *Try to break it* in free play.

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_table::grid::request::Request;
use replicarium_table::trial::Trial;

use super::visitor::Visitor;
use super::{S1, S2, S3};
use crate::action::Action;
use crate::player::dialog::Dialog;
use crate::player::message::{FreePlayMessage, Message, RunMessage, SearchMessage};

fn attack(visitor: &mut Visitor) -> Vec<String> {
    visitor.send(SearchMessage::Begin);
    visitor.wait()
}

fn trial(visitor: &Visitor) -> &Trial {
    visitor.free_play().picture().table.trials.current.as_ref().expect("a trial is shown")
}

#[test]
fn an_attack_names_the_lost_contents_changes_nothing_and_fails_after_its_fix() {
    let mut visitor = Visitor::after_opening();
    let before = visitor.session().trace_hash();
    let captions = attack(&mut visitor);
    assert_eq!(
        captions,
        [
            "First: kill S1. The attack runs on a copy of your cluster.",
            "You would lose draft.txt, which says “Dear Ann,”."
        ]
    );
    assert_eq!(
        (&trial(&visitor).lost[..], &trial(&visitor).surviving[..]),
        (&["draft.txt".to_owned()][..], &["notes.txt".to_owned()][..])
    );
    assert_eq!(visitor.session().trace_hash(), before);
    visitor.send(FreePlayMessage::ShowReport);
    let Some(Dialog::Report(report)) = visitor.player.dialog() else { panic!("there is no report") };
    let confirmation = report.confirmation.as_ref().unwrap();
    assert!(confirmation.ends_with("It costs 2 more copies. Writes fail with 2 servers down."), "{confirmation}");
    visitor.send(Message::Close);

    assert_eq!(
        visitor.advice().text,
        "A tested fix: keep 3 copies of draft.txt and refuse a write that fewer than 2 servers can store."
    );
    assert_eq!(
        visitor.free_play().cost_beside_offer(),
        Some("It costs 2 more copies. Writes fail with 2 servers down.")
    );
    visitor.accept("Fix it and try again");
    assert_eq!(visitor.free_play().cost_beside_offer(), None);
    assert_eq!(
        (visitor.caption().as_str(), &trial(&visitor).killed[..]),
        ("The same attack now loses nothing.", &[S1][..])
    );
    visitor.accept("Search for another");
    assert!(visitor.caption().starts_with("No write was lost to any one kill, or in 3 runs"), "{}", visitor.caption());
    visitor.accept("Allow 2 kills");
    assert_eq!(trial(&visitor).killed.len(), 2);
    visitor.send(RunMessage::Undo);
    assert_eq!(visitor.row("draft.txt").holders, [S1]);
}

#[test]
fn an_attack_spares_the_dead_and_its_fix_replaces_them() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    visitor.give(Command::Kill { server: S2 });
    visitor.wait();
    attack(&mut visitor);
    assert_eq!(trial(&visitor).killed, [S3]);
    assert_eq!(visitor.caption(), "You would lose notes.txt, which says “Meet at 7”.");
    assert!(visitor.advice().text.starts_with("A tested fix: add"), "{}", visitor.advice().text);
    visitor.accept("Fix it and try again");
    assert_eq!(trial(&visitor).surviving, ["notes.txt"]);
}

#[test]
fn a_write_without_an_ack_is_not_said_to_fail_if_a_server_keeps_it() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Kill { server: S1 });
    visitor.wait();
    attack(&mut visitor);
    visitor.accept("Fix it and try again");
    assert!(visitor.caption().ends_with("Its write gets no ack, but S4 keeps it."), "{}", visitor.caption());
    visitor.give(Command::Kill { server: S2 });
    visitor.wait();
    assert_eq!(
        visitor.row("draft.txt").cells[1].state,
        replicarium_table::grid::row::CellState::Empty,
        "S2 never had it"
    );
}

#[test]
fn two_copies_lose_a_write_that_only_one_has_got() {
    let mut visitor = Visitor::after_opening();
    visitor.give(visitor.row("draft.txt").copy_to(S2));
    let captions = attack(&mut visitor);
    assert_eq!(trial(&visitor).outdated, ["draft.txt"], "{captions:?}");
    assert_eq!(visitor.caption(), "You would lose “Buy coffee”, the latest write to draft.txt.");
    let mut fixed = visitor.fork();
    fixed.accept("Fix it and try again");
    assert!(fixed.caption().starts_with("The same attack now loses nothing"), "{}", fixed.caption());
    // The table's buttons are those of the real cluster.
    visitor.send(Message::Request(Request::OpenMenu(S1)));
    assert_eq!(visitor.row("draft.txt").content_on(S1), Some(&Content::new(b"Dear Ann,\n")));
}

#[test]
fn the_only_copy_is_attacked_even_on_a_crashed_server() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Crash { server: S1 });
    attack(&mut visitor);
    assert_eq!(visitor.caption(), "You would lose draft.txt, which says “Dear Ann,”.");
}

#[test]
fn a_fix_that_refuses_the_write_says_so_and_a_cluster_that_refuses_all_is_not_praised() {
    let mut visitor = Visitor::after_opening();
    visitor.give(Command::Delete { file: "draft.txt".to_owned() });
    attack(&mut visitor);
    visitor.accept("Fix it and try again");
    assert_eq!(visitor.caption(), "The same attack now loses nothing. Its write is never acknowledged.");
    for server in [S2, S3] {
        visitor.give(Command::Crash { server });
    }
    attack(&mut visitor);
    assert!(visitor.caption().starts_with("notes.txt takes no writes now."), "{}", visitor.caption());
}

#[test]
fn a_cluster_without_files_is_not_called_safe() {
    let mut visitor = Visitor::after_opening();
    for file in ["notes.txt", "draft.txt"] {
        visitor.send(RunMessage::Act(Action::Give(Command::Delete { file: file.to_owned() })));
    }
    attack(&mut visitor);
    assert_eq!(visitor.caption(), "There is nothing to attack. Write a new file first.");
}

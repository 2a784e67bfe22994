use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::{Command, Placement, ServerStatus};

use super::*;
use crate::session::{Branches, Turn};

/// The numbers of steps per slice.
const BUDGETS: [usize; 4] = [1, 2, 7, 300];

fn budget(pieces: usize) -> impl FnMut() -> bool {
    let mut left = pieces;
    move || {
        left -= 1;
        left > 0
    }
}

/// Opens a run incrementally. Returns it and the number of slices.
fn sliced(mut opening: Opening, pieces: usize) -> (Opened, usize) {
    for slices in 1.. {
        let before = opening.doing().expect("the run is not open yet");
        match opening.go_on(budget(pieces)).expect("the run opens") {
            Some(opened) => {
                assert!(
                    opening.doing().is_none() && matches!(opening.go_on(|| true), Ok(None)),
                    "the opening has ended"
                );
                return (opened, slices);
            }
            None => assert_progress(before, opening.doing().expect("the run is not open yet")),
        }
    }
    unreachable!("each slice makes progress")
}

/// Reported progress never decreases.
fn assert_progress(before: Doing, after: Doing) {
    match (before, after) {
        (Doing::Files { done: before, .. }, Doing::Files { done, total }) => assert!(before <= done && done <= total),
        (Doing::Replay { done: before, .. }, Doing::Replay { done, total }) => assert!(before <= done && done <= total),
        (Doing::Files { .. }, Doing::Replay { .. }) => {}
        (Doing::Replay { .. }, Doing::Files { .. }) => panic!("the files come first"),
    }
}

fn assert_same(one: &Session, other: &Session, what: &str) {
    assert_eq!((one.start(), one.now(), one.end()), (other.start(), other.now(), other.end()), "{what}");
    assert_eq!((one.given(), one.commands()), (other.given(), other.commands()), "{what}");
    assert_eq!(one.trace_hash(), other.trace_hash(), "{what}");
    assert_eq!(one.view(), other.view(), "{what}");
    assert_eq!(one.metrics(), other.metrics(), "{what}");
}

fn busy() -> Arc<Scenario> {
    let scenario = Scenario::by_slug("three-copies").expect("the scenario is built in");
    Arc::new(scenario.set("clients[1].workload", "{ rate = 300, read_percent = 20 }").expect("the input is valid"))
}

/// A run with two commands, one of which takes a while to complete.
fn run_with_commands(scenario: &Arc<Scenario>) -> Session {
    let mut session = Session::new(scenario, 5);
    session.advance(session.now() + Span::from_millis(300));
    session.apply(Command::Kill { server: ServerId(1) }).expect("the server is running");
    session.advance(session.now() + Span::from_millis(1_234));
    let content = Content::new(&vec![7; 20_000]);
    let write = Command::Write { file: "big.bin".to_owned(), content, placement: Placement::EveryServer };
    session.apply(write).expect("the write is valid");
    session.advance(session.now() + Span::from_millis(900));
    session
}

#[test]
fn opening_a_new_run_in_slices_gives_the_same_session() {
    for scenario in Scenario::all() {
        let whole = Session::new(scenario, 61);
        for pieces in BUDGETS {
            let (opened, slices) = sliced(Opening::new(scenario, 61), pieces);
            assert_same(&opened.session, &whole, &scenario.slug);
            assert!(slices * pieces >= 20, "{slices} slices of {pieces} for {}", scenario.slug);
        }
    }
}

#[test]
fn opening_a_link_in_slices_gives_the_same_session() {
    for scenario in [busy(), Arc::clone(Scenario::by_slug("split-brain").expect("the scenario is built in"))] {
        let session = run_with_commands(&scenario);
        let link = session.to_link();
        let whole = Session::from_link(&link).expect("the link is valid");
        assert_eq!((whole.now(), whole.given()), (session.now(), 2));
        for pieces in BUDGETS {
            let opening = Opening::from_link(&link).expect("the link is valid");
            let (opened, slices) = sliced(opening, pieces);
            assert_same(&opened.session, &whole, &scenario.slug);
            assert_eq!(opened.given, 2);
            assert!(slices * pieces > 100, "{slices} slices of {pieces}");
        }
    }
}

#[test]
fn advancing_in_slices_gives_the_same_session_for_any_duration() {
    let scenario = busy();
    for milliseconds in [1, 999, 1_000, 1_001, 2_500] {
        let mut whole = Session::new(&scenario, 3);
        whole.advance(whole.start() + Span::from_millis(milliseconds));
        let opening = Opening::like_until(&scenario, 3, Vec::new(), Span::from_millis(milliseconds));
        assert_same(&sliced(opening, 5).0.session, &whole, "run on");
    }
}

#[test]
fn a_recorded_run_opened_in_slices_resumes_where_it_was_left() {
    let session = run_with_commands(&busy());
    let mut branches = Branches::new(session, "as it was");
    let end = branches.session().end();
    branches.session_mut().seek(end - Span::from_millis(500));
    let bytes = branches.to_bytes();
    let whole = Branches::from_bytes(&bytes).expect("the stored bytes are valid");
    assert_same(whole.session(), branches.session(), "in one piece");
    for pieces in BUDGETS {
        let stored = crate::session::StoredBranches::read(&bytes).expect("the stored bytes are valid");
        let (opened, _) = sliced(stored.opening(), pieces);
        let restored = stored.with(opened.session);
        assert_same(restored.session(), branches.session(), "stored");
        let run = branches.run(branches.current()).expect("the branch exists");
        assert_same(&sliced(Opening::from_run(&run, Some(run.now)), pieces).0.session, branches.session(), "known");
        assert_same(
            &sliced(Opening::from_run(&run, None), pieces).0.session,
            &run.open().expect("the input is valid"),
            "begun",
        );
    }
}

#[test]
fn a_sliced_switch_matches_a_direct_one_and_a_stale_one_changes_nothing() {
    let mut branches = Branches::new(run_with_commands(&busy()), "as it was");
    let first = branches.current();
    let start = branches.session().start();
    branches.session_mut().seek(start + Span::from_millis(100));
    let begun = branches.apply(Command::Crash { server: ServerId(2) }).expect("the server is running");
    let second = begun.branch.expect("the command forks a branch");
    branches.session_mut().advance(start + Span::from_millis(1_700));
    // The first branch was left at the fork point, so switching to it is cheap.
    assert!(branches.opening_for(Turn::To(first)).expect("the branch exists").is_none());
    branches.switch(first).expect("the branch exists");
    let end = branches.session().end();
    branches.session_mut().seek(end);

    let mut whole = branches.clone();
    whole.switch(second).expect("the branch exists");
    for turn in [Turn::To(second), Turn::Undo] {
        let opening = branches.opening_for(turn).expect("the branch exists").expect("the switch needs an opening");
        let (opened, slices) = sliced(opening, 3);
        assert!(slices > 10, "{slices} slices");
        let mut overtaken = branches.clone();
        overtaken.apply(Command::Kill { server: ServerId(3) }).expect("the server is running");
        overtaken.rename(first, "another name").expect("the branch exists");
        if turn == Turn::Undo {
            let before = overtaken.session().trace_hash();
            let undone = overtaken.turn(turn, Some(opened.session.clone()));
            assert_eq!(undone, Err(crate::session::BranchError::Meanwhile));
            assert_eq!(overtaken.session().trace_hash(), before);
        }
        let mut turned = branches.clone();
        turned.turn(turn, Some(opened.session)).expect("the session matches the target");
        assert_same(turned.session(), whole.session(), "turned");
        assert_eq!(turned.current(), second);
    }
}

#[test]
fn an_opening_can_be_dropped_after_any_slice_and_restarted() {
    let scenario = busy();
    let link = run_with_commands(&scenario).to_link();
    let (whole, slices) = sliced(Opening::from_link(&link).expect("the input is valid"), 40);
    for dropped_after in 0..slices.min(40) {
        let mut opening = Opening::from_link(&link).expect("the input is valid");
        for _ in 0..dropped_after {
            assert!(opening.go_on(budget(40)).expect("the run opens").is_none());
        }
        drop(opening);
    }
    let (again, _) = sliced(Opening::from_link(&link).expect("the input is valid"), 40);
    assert_same(&again.session, &whole.session, "after all those that were dropped");
}

#[test]
fn a_replay_in_another_scenario_skips_invalid_commands() {
    let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
    let mut session = Session::new(scenario, 3);
    for server in [1, 3] {
        session.advance(session.now() + Span::from_millis(100));
        session.apply(Command::Kill { server: ServerId(server) }).expect("the server is running");
    }
    let smaller = Arc::new(scenario.set("cluster.zones", "[\"A\", \"B\"]").expect("the setting is valid"));
    let opening = Opening::like(&smaller, session.seed(), session.commands_since_entry());
    let (Opened { session: mut again, given, needless, refused }, _) = sliced(opening, 10);
    assert_eq!((given, needless, refused, again.now(), again.seed()), (1, 0, 1, again.start(), 3));
    again.advance(again.start() + Span::from_millis(100));
    assert_eq!(again.view().servers[0].status, ServerStatus::Killed);
}

#[test]
fn a_damaged_link_gives_the_same_error_when_opened_in_slices() {
    let session = run_with_commands(&busy());
    let link = session.to_link();
    for bad in ["", "r2.", "r2.!!", &link[..link.len() - 9]] {
        let whole = Session::from_link(bad).expect_err("it is damaged");
        assert_eq!(Opening::from_link(bad).map(|_| ()), Err(whole), "{bad}");
    }
}

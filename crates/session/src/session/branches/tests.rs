use replicarium_engine::sim::{Content, ServerId, Span, Time};
use replicarium_engine::world::Placement;
use replicarium_scenario::Scenario;

use super::*;

fn begin() -> Branches {
    let scenario = Scenario::by_slug("three-copies").expect("the scenario is built in");
    Branches::new(Session::new(scenario, 61), "as it was")
}

fn write(file: &str) -> Command {
    Command::Write { file: file.to_owned(), content: Content::new(file.as_bytes()), placement: Placement::EveryServer }
}

fn kill(server: u16) -> Command {
    Command::Kill { server: ServerId(server) }
}

fn advance_by(branches: &mut Branches, milliseconds: u64) {
    let session = branches.session_mut();
    session.advance(session.now() + Span::from_millis(milliseconds));
}

/// Kills a server, writes a file, seeks back to the start and adds a server.
fn act_in_the_past() -> (Branches, String) {
    let mut branches = begin();
    advance_by(&mut branches, 300);
    assert_eq!(branches.apply(kill(1)), Ok(Begun { operation: None, branch: None }));
    advance_by(&mut branches, 1_500);
    let written = branches.apply(write("late.txt")).expect("the write is valid");
    assert!(written.operation.is_some() && written.branch.is_none());
    advance_by(&mut branches, 500);
    let future = branches.session().trace_hash();
    let session = branches.session_mut();
    session.seek(session.start());
    let forked = branches.apply(Command::AddServer { zone: None }).expect("a server can be added");
    assert_eq!(forked.branch, Some(BranchId(1)));
    (branches, future)
}

#[test]
fn an_action_in_the_past_keeps_the_original_future() {
    let (mut branches, future) = act_in_the_past();
    assert_eq!(branches.session().view().servers.len(), 4);
    let named: Vec<String> = branches.family().into_iter().map(|branch| branch.name).collect();
    assert_eq!(named, ["as it was", "add a server"]);

    branches.switch(BranchId(0)).expect("the branch exists");
    let end = branches.session().end();
    branches.session_mut().seek(end);
    assert_eq!(branches.session().trace_hash(), future);
    assert!(branches.session().view().ledger.rows.iter().any(|row| row.name == "late.txt"));
}

#[test]
fn apply_aside_leaves_the_original_run_unchanged() {
    let mut branches = begin();
    advance_by(&mut branches, 300);
    let hash = branches.session().trace_hash();
    let now = branches.session().now();
    assert_eq!(branches.apply_aside(kill(1)).map(|begun| begun.branch), Ok(Some(BranchId(1))));
    advance_by(&mut branches, 300);
    branches.switch(BranchId(0)).expect("the branch exists");
    assert_eq!((branches.session().trace_hash(), branches.session().now()), (hash, now));
    assert_eq!(branches.session().commands(), []);
}

#[test]
fn each_branch_equals_a_fresh_replay_of_its_commands() {
    let (mut branches, _) = act_in_the_past();
    advance_by(&mut branches, 700);
    for id in [BranchId(0), BranchId(1), BranchId(0)] {
        branches.switch(id).expect("the branch exists");
        let end = branches.session().end();
        branches.session_mut().seek(end);
        let run = branches.run(id).expect("the branch exists");
        let mut fresh = run.open().expect("the commands are valid");
        fresh.seek(end);
        assert_eq!(fresh.trace_hash(), branches.session().trace_hash());
        assert_eq!(fresh.view(), branches.session().view());
    }
}

#[test]
fn undo_and_redo_restore_the_exact_state() {
    let mut branches = begin();
    advance_by(&mut branches, 300);
    let before = (branches.session().now(), branches.session().trace_hash());
    branches.apply(kill(2)).expect("the server is running");
    advance_by(&mut branches, 900);
    let after = (branches.session().now(), branches.session().trace_hash());

    assert_eq!(branches.undo_label(), Some("kill S2"));
    assert_eq!(branches.undo(), Ok(Some("kill S2".to_owned())));
    assert_eq!((branches.session().now(), branches.session().trace_hash()), before);
    assert_eq!(branches.undo(), Ok(None));
    assert_eq!(branches.redo(), Ok(Some("kill S2".to_owned())));
    assert_eq!((branches.session().now(), branches.session().trace_hash()), after);
    assert_eq!(branches.redo(), Ok(None));
}

#[test]
fn undo_reverts_a_fork_and_a_change_of_scenario() {
    let (mut branches, _) = act_in_the_past();
    let other = Scenario::by_slug("one-copy").expect("the scenario is built in");
    branches.begin(Session::new(other, 5), "One copy").expect("the branch limit is not reached");
    assert_eq!(branches.family().len(), 1);
    branches.undo().expect("an in-memory run always replays");
    assert_eq!((branches.current(), branches.family().len()), (BranchId(1), 2));
    branches.undo().expect("an in-memory run always replays");
    assert_eq!((branches.current(), branches.family().len()), (BranchId(0), 1));
    assert_eq!(branches.session().now(), branches.session().start());
    branches.redo().expect("an in-memory run always replays");
    branches.redo().expect("an in-memory run always replays");
    assert_eq!(branches.session().scenario().slug, "one-copy");
}

#[test]
fn deleting_a_branch_reparents_its_children() {
    let (mut branches, _) = act_in_the_past();
    advance_by(&mut branches, 600);
    let session = branches.session_mut();
    session.seek(session.start() + Span::from_millis(200));
    assert_eq!(branches.apply(kill(3)).map(|begun| begun.branch), Ok(Some(BranchId(2))));
    assert_eq!(branches.delete(BranchId(2)), Err(BranchError::Current));
    branches.delete(BranchId(1)).expect("the branch is not current");
    let start = branches.session().start();
    let forks: Vec<Fork> = branches.list().into_iter().map(|branch| branch.fork).collect();
    assert_eq!(forks, [Fork::Root, Fork::At { branch: BranchId(0), at: start }]);
    branches.delete(BranchId(0)).expect("the branch is not current");
    assert_eq!(branches.list().len(), 1);
    assert_eq!(branches.list()[0].fork, Fork::Root);
    branches.undo().expect("an in-memory run always replays");
    assert_eq!(branches.list().len(), 2);
}

#[test]
fn stored_branches_are_restored_at_the_same_time() {
    let (mut branches, _) = act_in_the_past();
    branches.rename(BranchId(0), "  the\u{202e} first \n one ").expect("the name is not empty");
    advance_by(&mut branches, 250);
    let restored = Branches::from_bytes(&branches.to_bytes()).expect("the stored bytes are intact");
    assert_eq!(restored.session().trace_hash(), branches.session().trace_hash());
    let summary = |branches: &Branches| -> Vec<(String, Fork, Time)> {
        branches.list().into_iter().map(|branch| (branch.name, branch.fork, branch.run.end)).collect()
    };
    assert_eq!(summary(&restored), summary(&branches));
    assert_eq!(summary(&restored)[0].0, "the first one");
}

#[test]
fn the_undo_history_survives_storage() {
    let (mut branches, _) = act_in_the_past();
    branches
        .begin(Session::new(Scenario::by_slug("one-copy").expect("the scenario is built in"), 5), "One copy")
        .expect("the branch limit is not reached");
    branches.undo().expect("an in-memory run always replays");
    let mut restored = Branches::from_bytes(&branches.to_bytes()).expect("the stored bytes are intact");
    for _ in 0..3 {
        assert_eq!(restored.undo_label(), branches.undo_label());
        assert_eq!(restored.undo(), branches.undo());
        assert_eq!(restored.session().trace_hash(), branches.session().trace_hash());
    }
    assert_eq!(restored.undo(), Ok(None));
    while branches.redo_label().is_some() {
        assert_eq!(restored.redo(), branches.redo());
    }
    assert_eq!((restored.redo_label(), restored.session().scenario().slug()), (None, "one-copy"));
}

#[test]
fn damaged_bytes_are_refused() {
    let (branches, _) = act_in_the_past();
    let bytes = branches.to_bytes();
    for cut in [0, 3, 4, 20, bytes.len() - 1] {
        assert_eq!(Branches::from_bytes(&bytes[..cut]).err(), Some(StoredError::Damaged));
    }
    for at in (0..bytes.len()).step_by(7) {
        let mut flipped = bytes.clone();
        flipped[at] ^= 1;
        assert!(Branches::from_bytes(&flipped).is_err());
    }
}

#[test]
fn branch_names_are_unique_and_not_empty() {
    let mut branches = begin();
    for _ in 0..2 {
        advance_by(&mut branches, 100);
        let session = branches.session_mut();
        session.seek(session.start());
        branches.apply(kill(1)).expect("the server is running");
    }
    let named: Vec<String> = branches.list().into_iter().map(|branch| branch.name).collect();
    assert_eq!(named, ["as it was", "kill S1", "kill S1 (2)"]);
    assert_eq!(branches.rename(BranchId(0), " \u{200b} "), Err(BranchError::NoName));
}

#[test]
fn the_number_of_branches_is_limited() {
    let mut branches = begin();
    advance_by(&mut branches, 50);
    let scenario = std::sync::Arc::clone(branches.session().scenario());
    while branches.list().len() < BRANCHES_LIMIT {
        branches
            .begin(Session::new(&scenario, branches.list().len() as u64), "seed")
            .expect("the branch limit is not reached");
    }
    advance_by(&mut branches, 50);
    let session = branches.session_mut();
    session.seek(session.start());
    let before = branches.session().trace_hash();
    assert_eq!(branches.apply(kill(1)), Err(BranchError::TooMany));
    assert_eq!(branches.session().trace_hash(), before);
}

#[test]
fn switching_back_reapplies_a_command_at_the_current_time() {
    let (mut branches, _) = act_in_the_past();
    assert_eq!(branches.session().now(), branches.session().start());
    branches.switch(BranchId(0)).expect("the branch exists");
    let end = branches.session().end();
    branches.session_mut().seek(end);
    branches.undo().expect("an in-memory run always replays");
    assert_eq!((branches.current(), branches.session().view().servers.len()), (BranchId(1), 4));
    branches.switch(BranchId(0)).expect("the branch exists");
    assert_eq!(branches.session().view().servers.len(), 3);
    branches.switch(BranchId(1)).expect("the branch exists");
    assert_eq!(branches.session().view().servers.len(), 4);
}

/// Switches as the page does, which opens the run first.
fn turn(branches: &mut Branches, turn: Turn) {
    let opening = branches.opening_for(turn).expect("the branch exists");
    let opened = opening.map(|opening| opening.finish::<StoredError>().expect("the run opens").session);
    branches.turn(turn, opened).expect("the session is that of the run");
}

fn position(branches: &Branches) -> (Time, usize, String) {
    let session = branches.session();
    (session.now(), session.given(), session.trace_hash())
}

#[test]
fn a_stored_branch_that_was_rewound_to_before_its_first_commands_opens() {
    let mut branches = begin();
    branches.apply(write("first.txt")).expect("the write is valid");
    branches.apply(kill(1)).expect("the server is running");
    advance_by(&mut branches, 50);
    let future = position(&branches);
    let session = branches.session_mut();
    session.seek(session.start());
    let rewound = position(&branches);
    branches.apply(kill(2)).expect("the server is running");
    advance_by(&mut branches, 500);
    branches.apply(write("branch.txt")).expect("the write is valid");

    let mut restored = Branches::from_bytes(&branches.to_bytes()).expect("the stored bytes are intact");
    turn(&mut restored, Turn::To(BranchId(0)));
    assert_eq!(position(&restored), rewound);
    advance_by(&mut restored, 50);
    assert_eq!(position(&restored), future);
}

#[test]
fn a_stored_run_opens_before_between_or_after_the_commands_of_one_moment() {
    for milliseconds in [0, 7, 1_000] {
        for given in 0..=2 {
            let mut branches = begin();
            advance_by(&mut branches, milliseconds);
            branches.apply(write("first.txt")).expect("the write is valid");
            branches.apply(kill(1)).expect("the server is running");
            let mut whole = branches.session().clone();
            whole.advance(whole.now() + Span::from_millis(100));
            branches.session_mut().seek_to_command(given);
            let left = position(&branches);
            assert_eq!(left.1, given);
            let reload = |branches: &Branches| Branches::from_bytes(&branches.to_bytes()).expect("they are intact");
            assert_eq!(position(&reload(&branches)), left);

            branches.apply_aside(kill(2)).expect("the server is running");
            for way_back in [Turn::To(BranchId(0)), Turn::Undo] {
                for mut branches in [branches.clone(), reload(&branches)] {
                    turn(&mut branches, way_back);
                    assert_eq!(position(&branches), left, "{way_back:?} at {milliseconds} ms");
                    advance_by(&mut branches, 100);
                    assert_eq!(branches.session().trace_hash(), whole.trace_hash());
                }
            }
        }
    }
}

//! Links and saved runs of an engine that accepted a command which this one refuses.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use replicarium_engine::sim::{ServerId, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::{BranchId, Branches, ENGINE_VERSION, Fork, LinkError, Session, StoredError, Turn};
use serde::Serialize;

use super::{moment, timed};

const OTHER: &str = "9.9.9+abcdef01";
const NOTICE: &str = "Another engine (9.9.9+abcdef01) recorded this run, so it may play differently now.";
/// The variant for a built-in scenario, and its name.
const SCENARIO: (u8, &str) = (0, "three-copies");

/// The second command restarts a server that is up.
fn commands() -> [TimedCommand; 3] {
    [
        timed(100, Command::Crash { server: ServerId(2) }),
        timed(200, Command::Restart { server: ServerId(3) }),
        timed(300, Command::Restart { server: ServerId(2) }),
    ]
}

fn pack(content: &impl Serialize) -> Vec<u8> {
    let bytes = postcard::to_vec(content).expect("it has an encoding");
    [crc32fast::hash(&bytes).to_le_bytes().to_vec(), miniz_oxide::deflate::compress_to_vec(&bytes, 6)].concat()
}

fn link(engine: &str, commands: &[TimedCommand]) -> String {
    let without_stand_ins: Vec<_> = commands.iter().map(|timed| (timed, None::<u64>)).collect();
    format!("r3.{}", URL_SAFE_NO_PAD.encode(pack(&(SCENARIO, 7_u64, moment(500), without_stand_ins, engine))))
}

/// Two branches: the current one has no command, and the other was left after the second of [`commands`].
fn saved_runs(version: u8, engines: &[Option<&str>]) -> Vec<u8> {
    let run =
        |commands: Vec<TimedCommand>, given: u32| (0_u32, 7_u64, 0_u32, commands, moment(250), given, moment(500));
    let runs = vec![run(Vec::new(), 0), run(commands().to_vec(), 2)];
    let list = vec![(BranchId(0), "a", Fork::Root, 0_u32), (BranchId(1), "b", Fork::Root, 1)];
    let no_steps: &[()] = &[];
    pack(&(version, vec![SCENARIO], runs, (list, BranchId(0)), 2_u32, no_steps, no_steps, engines))
}

#[test]
fn runs_of_this_engine_open_without_a_notice() {
    let session = Session::new(&Scenario::all()[0], 7);
    assert_eq!(Session::from_link(&session.to_link()).expect("it opens").engine_notice(), None);
    let branches = Branches::from_bytes(&Branches::new(session, "a").to_bytes()).expect("it opens");
    assert_eq!(branches.session().engine_notice(), None);
}

#[test]
fn a_link_of_another_engine_names_it_on_one_line() {
    let notice = |engine| Session::from_link(&link(engine, &[])).expect("it opens").engine_notice();
    assert_eq!(notice(OTHER).as_deref(), Some(NOTICE));
    let odd = notice(&"a\n".repeat(5_000)).expect("there is a notice");
    assert!(!odd.contains('\n') && odd.len() < 400, "{odd}");
}

#[test]
fn a_refused_command_is_skipped_only_in_a_link_of_another_engine() {
    let [crash, _, restart] = commands();
    let session = Session::from_link(&link(OTHER, &commands())).expect("it opens");
    assert_eq!((session.commands(), session.now()), (&[crash, restart][..], moment(500)));
    let skipped = format!("{NOTICE} Command 2 can't be applied in this version and was skipped.");
    assert_eq!(session.engine_notice(), Some(skipped));

    let error = Session::from_link(&link(ENGINE_VERSION, &commands())).expect_err("the link is damaged");
    assert!(matches!(error, LinkError::Command { number: 2, .. }), "{error}");
}

#[test]
fn a_command_from_before_this_engines_start_is_skipped_too() {
    let early = TimedCommand { at: Time::from_millis(1), command: Command::Kill { server: ServerId(1) } };
    let session = Session::from_link(&link(OTHER, &[&[early], &commands()[..]].concat())).expect("it opens");
    assert_eq!(session.commands().len(), 2);
    let skipped = format!("{NOTICE} 2 commands can't be applied in this version and were skipped.");
    assert_eq!(session.engine_notice(), Some(skipped));
}

#[test]
fn a_saved_run_of_another_engine_opens_without_the_refused_command() {
    let mut branches = Branches::from_bytes(&saved_runs(3, &[Some(ENGINE_VERSION), Some(OTHER)])).expect("it opens");
    assert_eq!(branches.session().engine_notice(), None);

    // Like the page, open the run first and then pass it to the branches.
    let turn = Turn::To(BranchId(1));
    let mut opening = branches.opening_for(turn).expect("there is such a branch").expect("it has to be opened");
    let opened = opening.go_on(|| true).expect("it opens").expect("there was time");
    branches.turn(turn, Some(opened.session)).expect("it is the run of that branch");

    let [crash, _, restart] = commands();
    let session = branches.session_mut();
    assert_eq!((session.commands(), session.now(), session.given()), (&[crash, restart][..], moment(250), 1));
    assert!(session.engine_notice().is_some_and(|notice| notice.contains("Command 2")));
    session.seek(session.end());
    assert_eq!(session.given(), 2);
}

#[test]
fn a_saved_run_opens_without_a_refused_command_even_if_the_engine_version_is_the_same() {
    let mut branches = Branches::from_bytes(&saved_runs(3, &[Some(ENGINE_VERSION); 2])).expect("it opens");
    let turn = Turn::To(BranchId(1));
    let mut opening = branches.opening_for(turn).expect("there is such a branch").expect("it has to be opened");
    let opened = opening.go_on(|| true).expect("it opens").expect("there was time");
    branches.turn(turn, Some(opened.session)).expect("it is the run of that branch");

    let [crash, _, restart] = commands();
    assert_eq!(branches.session().commands(), [crash, restart]);
    let notice = branches.session().engine_notice().expect("there is a notice");
    assert!(notice.starts_with("Another release") && notice.contains("Command 2"), "{notice}");
}

#[test]
fn saved_runs_of_a_later_version_or_without_their_engines_are_refused() {
    for bytes in [saved_runs(4, &[None, None]), saved_runs(3, &[None])] {
        assert_eq!(Branches::from_bytes(&bytes).err(), Some(StoredError::Damaged));
    }
}

//! Frozen links. They encode enums by position, so reordering the variants of one fails these tests.

use replicarium::replication::Acks;
use replicarium::session::{ENGINE_VERSION, Session, TimedCommand};
use replicarium::sim::ServerId;
use replicarium::world::{Command, Placement};

use super::runs::{self, RecordedRun, STEP_MS};
use super::{EARLIER_ENGINE, ENGINE_OF_FORMATS, moment, text, timed};

fn open(name: &str) -> Session {
    Session::from_link(text(name).trim()).unwrap_or_else(|error| panic!("{name}: {error}"))
}

fn check(release: &str, runs: Vec<RecordedRun>) {
    for RecordedRun { name, scenario, seed, commands } in runs {
        let session = open(&format!("{release}/links/{name}.txt"));
        let end = moment(STEP_MS * (commands.len() as u64 + 1));
        let commands: Vec<TimedCommand> =
            (1..).zip(commands).map(|(number, command)| timed(number * STEP_MS, command)).collect();
        assert_eq!(session.commands(), commands, "{name}");
        assert_eq!((session.scenario().slug(), session.seed(), session.now()), (scenario, seed, end), "{name}");
        assert_eq!(session.engine_notice().as_deref(), Some(EARLIER_ENGINE), "{name}");
    }
}

#[test]
fn links_of_f00cbcb_hold_the_same_commands() {
    check("f00cbcb", runs::f00cbcb::runs());
}

#[test]
fn links_of_fa610d4f_hold_the_same_commands_and_policy_changes() {
    check("fa610d4f", runs::fa610d4f::runs());
}

#[test]
fn a_link_keeps_its_own_scenario_its_settings_and_the_size_of_a_big_file() {
    for release in ["f00cbcb", "fa610d4f"] {
        let session = open(&format!("{release}/links/own-scenario.txt"));
        let scenario = session.scenario();
        assert_eq!((scenario.slug(), scenario.title(), session.seed()), ("own", "A scenario in a link", 14));
        let rules = scenario.settings.policy.primary_replica;
        assert_eq!((rules.window, rules.acks, scenario.settings.servers.len()), (4, Acks::Count(1), 4));
        let [TimedCommand { at, command: Command::Write { file, content, placement } }] = session.commands() else {
            panic!("expected one write, not {:?}", session.commands());
        };
        assert_eq!((*at, file.as_str(), *placement), (moment(100), "big.bin", Placement::EveryServer));
        assert_eq!(content.size_bytes(), 9_000);
    }
}

#[test]
fn a_link_that_now_ends_differently_opens_with_the_notice() {
    let session = open("f00cbcb/links/split-brain.txt");
    assert_eq!(session.scenario().title(), "Two primaries");
    assert!(!session.settings().policy.primary_replica.fencing);
    assert_eq!(session.engine_notice().as_deref(), Some(EARLIER_ENGINE));
}

#[test]
fn a_link_of_version_3_names_its_engine() {
    assert!(text("formats/link-3.txt").starts_with("r3."));
    let session = open("formats/link-3.txt");
    assert_eq!((session.scenario().slug(), session.seed(), session.now()), ("three-copies", 41, moment(500)));
    assert_eq!(session.commands(), [timed(200, Command::Kill { server: ServerId(2) })]);
    let names_it = session.engine_notice().map(|notice| notice.contains(ENGINE_OF_FORMATS));
    assert_eq!(names_it, (ENGINE_VERSION != ENGINE_OF_FORMATS).then_some(true));
}

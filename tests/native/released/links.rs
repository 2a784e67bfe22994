//! Frozen links. They encode enums by position, so reordering the variants of one fails these tests.

use replicarium_engine::replication::{Acks, SyncPolicy};
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;

use super::runs::{self, RecordedRun, STEP_MS};
use super::{
    EARLIER_ENGINE, ENGINE_OF_0_1_1, ENGINE_OF_3FAA378B, ENGINE_OF_44D605F6, ENGINE_OF_869D3D05, ENGINE_OF_15777D78,
    ENGINE_OF_444882F7, ENGINE_OF_A496FD34, ENGINE_OF_C4C281B3, ENGINE_OF_EAB82651, ENGINE_OF_FDA7DA14,
    ENGINE_OF_FORMATS, assert_notice_names, moment, text, timed,
};

fn open(name: &str) -> Session {
    Session::from_link(text(name).trim()).unwrap_or_else(|error| panic!("{name}: {error}"))
}

fn check(release: &str, runs: Vec<RecordedRun>, check_notice: impl Fn(Option<String>)) {
    for RecordedRun { name, scenario, seed, commands } in runs {
        let session = open(&format!("{release}/links/{name}.txt"));
        let end = moment(STEP_MS * (commands.len() as u64 + 1));
        let commands: Vec<TimedCommand> =
            (1..).zip(commands).map(|(number, command)| timed(number * STEP_MS, command)).collect();
        assert_eq!(session.commands(), commands, "{name}");
        assert_eq!((session.scenario().slug(), session.seed(), session.now()), (scenario, seed, end), "{name}");
        check_notice(session.engine_notice());
    }
}

fn assert_earlier_engine(notice: Option<String>) {
    assert_eq!(notice.expect("there is a notice"), EARLIER_ENGINE);
}

#[test]
fn links_of_f00cbcb_hold_the_same_commands() {
    check("f00cbcb", runs::f00cbcb::runs(), assert_earlier_engine);
}

#[test]
fn links_of_fa610d4f_hold_the_same_commands_and_policy_changes() {
    check("fa610d4f", runs::fa610d4f::runs(), assert_earlier_engine);
}

#[test]
fn links_of_44d605f6_hold_the_same_commands_for_every_protocol() {
    check("44d605f6", runs::r44d605f6::runs(), |notice| assert_notice_names(notice, ENGINE_OF_44D605F6));
}

#[test]
fn links_of_fda7da14_hold_the_same_commands_and_options() {
    check("fda7da14", runs::fda7da14::runs(), |notice| assert_notice_names(notice, ENGINE_OF_FDA7DA14));
    assert_eq!(open("fda7da14/links/backups.txt").scenario().versioned_slug(), "gitlab-2017@2");
}

#[test]
fn links_of_eab82651_hold_the_same_edits_and_topologies() {
    check("eab82651", runs::eab82651::runs(), |notice| assert_notice_names(notice, ENGINE_OF_EAB82651));
}

#[test]
fn links_of_15777d78_end_the_plan_and_keep_their_revisions() {
    check("15777d78", runs::r15777d78::runs(), |notice| assert_notice_names(notice, ENGINE_OF_15777D78));
    for (slug, revision) in [("at-work", 2), ("github-2018", 2), ("twice", 3)] {
        let session = open(&format!("15777d78/links/{slug}.txt"));
        assert_eq!(Some(session.scenario()), replicarium_scenario::Scenario::by_slug(&format!("{slug}@{revision}")));
    }
}

#[test]
fn links_of_444882f7_hold_the_same_adjustable_files_and_copies() {
    check("444882f7", runs::r444882f7::runs(), |notice| assert_notice_names(notice, ENGINE_OF_444882F7));
    assert_eq!(Some(open("444882f7/links/adjustable.txt").scenario()), Scenario::by_slug("at-work@3"));
    assert_eq!(Some(open("444882f7/links/copies.txt").scenario()), Scenario::by_slug("free-play@1"));
}

#[test]
fn links_of_869d3d05_restore_one_file_and_keep_their_revisions() {
    check("869d3d05", runs::r869d3d05::runs(), |notice| assert_notice_names(notice, ENGINE_OF_869D3D05));
    assert_eq!(Some(open("869d3d05/links/at-work.txt").scenario()), Scenario::by_slug("at-work@4"));
    assert_eq!(Some(open("869d3d05/links/one-copy.txt").scenario()), Scenario::by_slug("one-copy@2"));
}

#[test]
fn a_link_of_c4c281b3_takes_over_one_file() {
    check("c4c281b3", runs::c4c281b3::runs(), |notice| assert_notice_names(notice, ENGINE_OF_C4C281B3));
}

#[test]
fn links_of_3faa378b_hold_the_same_commands_for_services() {
    check("3faa378b", runs::r3faa378b::runs(), |notice| assert_notice_names(notice, ENGINE_OF_3FAA378B));
}

#[test]
fn links_of_a496fd34_keep_the_visitors_files_the_website_and_a_demos_undo() {
    let own = open("a496fd34/links/own-files.txt");
    let written = |timed: &TimedCommand| match &timed.command {
        Command::Write { file, content, .. } => Some(format!("{file}: {}", String::from_utf8_lossy(content.bytes()))),
        _ => None,
    };
    let files: Vec<String> = own.commands().iter().filter_map(written).collect();
    assert_eq!(files, ["diary.txt: Zoë’s diary\n", "mine.txt: My own words"]);
    assert_notice_names(own.engine_notice(), ENGINE_OF_A496FD34);

    let website = open("a496fd34/links/website.txt");
    assert_eq!(website.service_rows()[0].name, "website");

    let demo = open("a496fd34/links/demo-with-undo.txt");
    assert_eq!((demo.steps().len(), demo.scenario().tries.len()), (2, 1));
    for session in [own, website, demo] {
        let saved_again = Session::from_link(&session.to_link()).expect("it opens");
        assert_eq!(saved_again.trace_hash(), session.trace_hash());
    }
}

#[test]
fn a_link_of_0_1_1_holds_the_same_commands_for_data_centres() {
    let session = open("0.1.1/links/data-centres.txt");
    let commands: Vec<Command> = session.commands().iter().map(|timed| timed.command.clone()).collect();
    assert_eq!(commands, runs::v0_1_1::data_centres());
    assert_eq!((session.scenario().slug(), session.seed(), session.now()), ("two-data-centres", 131, moment(500)));
    assert_notice_names(session.engine_notice(), ENGINE_OF_0_1_1);
    assert_eq!(Session::from_link(&session.to_link()).expect("it opens").trace_hash(), session.trace_hash());
}

#[test]
fn a_link_keeps_its_database_and_the_settings_that_override_its_preset() {
    let session = open("fda7da14/links/system.txt");
    let system = session.scenario().system().expect("it names a system");
    assert_eq!((system.system().name(), system.text("acks"), system.text("min.insync.replicas")), ("kafka", "1", "2"));
    assert_eq!(session.settings().policy.control.sync, SyncPolicy::Never);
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
    assert_notice_names(session.engine_notice(), ENGINE_OF_FORMATS);
}

#[test]
fn a_link_plays_the_revision_of_the_built_in_scenario_that_it_was_made_with() {
    // The end of gitlab-2017, under the slug without a revision.
    let old = Session::from_link("r3.x1p-72PgTs8syUlM0jUyMDS3bTjew8TAZ6BnqGegbWFiZmBgYWgBAA").expect("it opens");
    assert_eq!(old.trace_hash(), "3103f1a495519a554f9f56aacc12d69455ebb5c849dc1d75f543bad2dfcb2c3c");
    assert_eq!(Some(old.scenario()), Scenario::by_slug("gitlab-2017@1"));
    let new = Session::new(Scenario::by_slug("gitlab-2017").expect("it is built in"), 61);
    assert_eq!((old.backups().len(), new.backups().len()), (0, 2));
    for session in [old, new] {
        let link = session.to_checked_link().expect("it has a link");
        assert_eq!(Session::from_link(&link).expect("it opens").scenario(), session.scenario());
    }
    assert_eq!(Scenario::by_slug("gitlab-2017@3"), None);
}

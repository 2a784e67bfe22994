//! An explanation of a loss names every fault without which the loss would not have happened, and no others.

use std::sync::Arc;

use replicarium_engine::replication::Policy;
use replicarium_engine::sim::{EventId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, EventKind, RandomFault, RandomFaultKind};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::CauseSearch;

use super::texts::{FILE, at, run_text, write_a};
use super::{DRAFT, NOTES, S1, explained, give, kinds, run, verdict, with_policy};

const TWO_ASYNCHRONOUS: &str = "until = \"4 s\"\n[cluster]\nservers = 2\n[policy]\nacks = \"none\"\n";
const CHAIN: &str = "until = \"5 s\"\n[protocol]\nname = \"chain\"\n";

/// A planned command with its time, and whether it is a necessary cause of the loss.
type Planned = (&'static str, &'static str, bool);

fn run_plan<'a>(setup: &str, plan: impl Iterator<Item = &'a Planned>) -> Session {
    let plan: Vec<String> = plan.map(|(time, command, _)| at(time, command)).collect();
    run_text(&[setup, FILE, &plan.concat()].concat())
}

fn is_fault(kind: &EventKind) -> bool {
    matches!(
        kind,
        EventKind::ServerKilled { .. }
            | EventKind::ServerCrashed { .. }
            | EventKind::ServerPaused { .. }
            | EventKind::DiskWiped { .. }
            | EventKind::DiskChanged { .. }
            | EventKind::LinkCut { .. }
            | EventKind::LinkChanged { .. }
            | EventKind::Partitioned { .. }
    )
}

/// Checks the plan's marks by running its text without each fault, and that the explanation names exactly the marked
/// faults. Returns their sentences.
fn named_faults(setup: &str, plan: &[Planned]) -> Vec<String> {
    let is_lost = |session: &Session| verdict(session, "a") == Verdict::LostAcknowledged;
    let session = run_plan(setup, plan.iter());
    assert!(is_lost(&session));
    for left_out in plan {
        let (_, command, is_needed) = left_out;
        if !["write", "delete", "restart", "add", "heal"].iter().any(|word| command.starts_with(word)) {
            let without = run_plan(setup, plan.iter().filter(|planned| *planned != left_out));
            assert_eq!(is_lost(&without), !is_needed, "without {command}");
        }
    }
    let found = explained(&session, "a");
    let events = found.steps.iter().filter_map(|step| session.events().find(step.event));
    let faults: Vec<_> = events.filter(|event| is_fault(&event.kind)).collect();
    let causes = found.causes.expect("it is a loss");
    assert!(causes.is_complete && causes.contributing.is_empty(), "{causes:?}");
    assert_eq!(faults.iter().map(|event| event.id).collect::<Vec<EventId>>(), causes.necessary);
    assert_eq!(faults.len(), plan.iter().filter(|(.., is_needed)| *is_needed).count(), "{faults:?}");
    faults.iter().map(|event| session.sentence(event)).collect()
}

const WRITE: &str = "write = { file = \"a\", text = \"two\" }";

#[test]
fn any_fault_that_kept_the_write_from_the_replica_is_named() {
    for fault in [
        "cut = [\"S1\", \"S2\"]",
        "link = { from = \"S1\", to = \"S2\", loss_percent = 100 }",
        "link = { from = \"S1\", to = \"S2\", slow_factor = 1000 }",
    ] {
        let plan = [("100 ms", fault, true), ("200 ms", WRITE, false), ("1 s", "kill = \"S1\"", true)];
        let named = named_faults(TWO_ASYNCHRONOUS, &plan);
        assert!(named[0].contains("S2") && named[1].starts_with("S1 was killed"), "{named:?}");
    }
}

#[test]
fn a_slow_disk_is_named() {
    let plan = [
        ("100 ms", "disk = { server = \"S2\", slow_factor = 1000 }", true),
        ("200 ms", WRITE, false),
        ("600 ms", "crash = \"S2\"", true),
        ("600 ms", "kill = \"S1\"", true),
        ("1 s", "restart = \"S2\"", false),
    ];
    let named = named_faults(TWO_ASYNCHRONOUS, &plan);
    assert!(named[0].contains("disk on S2"), "{named:?}");
}

#[test]
fn the_first_of_four_kills_is_named() {
    let plan = [
        ("100 ms", "add_server = { zone = \"D\" }", false),
        ("1 s", "kill = \"S1\"", true),
        ("3 s", "kill = \"S2\"", true),
        ("3 s", "kill = \"S3\"", true),
        ("3 s", "kill = \"S4\"", true),
    ];
    for setup in ["until = \"5 s\"\n", CHAIN] {
        let named = named_faults(setup, &plan);
        assert!(named[0].starts_with("S1 was killed"), "{named:?}");
    }
}

#[test]
fn one_of_two_equivalent_faults_is_named_as_replaceable() {
    let plan = [
        ("100 ms", "crash = \"S2\"", false),
        ("100 ms", "crash = \"S3\"", false),
        ("1500 ms", WRITE, false),
        ("2 s", "kill = \"S2\"", false),
        ("2 s", "kill = \"S3\"", false),
        ("3 s", "kill = \"S1\"", true),
    ];
    let session = run_plan(CHAIN, plan.iter());
    let found = explained(&session, "a");
    let causes = found.causes.expect("it is a loss");
    // Either the crash or the kill of a server keeps the write from surviving there. One of each pair is named.
    assert_eq!((causes.necessary.len(), causes.contributing.len(), causes.faults), (1, 2, 5));
    let replaceable =
        found.steps.iter().filter(|step| step.sentence.ends_with("Other faults in this run could take its place."));
    assert_eq!(replaceable.map(|step| step.event).collect::<Vec<_>>(), causes.contributing);
}

#[test]
fn a_fault_that_made_no_difference_is_not_named() {
    let plan = [
        ("100 ms", "crash = \"S2\"", false),
        ("600 ms", "restart = \"S2\"", false),
        ("700 ms", "disk = { server = \"S3\", slow_factor = 2 }", false),
        ("1500 ms", WRITE, false),
        ("3 s", "kill = \"S1\"", true),
        ("3 s", "kill = \"S2\"", true),
        ("3 s", "kill = \"S3\"", true),
    ];
    for setup in ["until = \"5 s\"\n", CHAIN] {
        assert!(named_faults(setup, &plan).iter().all(|sentence| sentence.contains("was killed")));
    }
}

#[test]
fn the_kill_of_a_primary_that_was_already_replaced_is_not_named() {
    let plan = [
        ("100 ms", "partition = { side = [\"S1\", \"client 1\"] }", true),
        ("150 ms", WRITE, false),
        ("2 s", "kill = \"S1\"", false),
    ];
    named_faults(TWO_ASYNCHRONOUS, &plan);
    let found = explained(&run_plan(TWO_ASYNCHRONOUS, plan.iter()), "a");
    assert!(found.summary.ends_with("Then S2 became primary without it."), "{}", found.summary);
    assert!(
        found.causes.expect("it is a loss").sentence.ends_with("It still happens without the run's one other fault.")
    );
}

#[test]
fn a_fault_at_the_very_start_is_named() {
    let plan = [("0 ms", "cut = [\"S1\", \"S2\"]", true), ("100 ms", WRITE, false), ("1 s", "kill = \"S1\"", true)];
    assert_eq!(named_faults(TWO_ASYNCHRONOUS, &plan).len(), 2);
}

/// Asserts that `why` names at least three causes, one for each server that held the file, and that all are kills.
fn assert_three_kills(session: &Session, file: &str) {
    let found = session.why(file).expect("it is lost");
    let causes = found.causes.expect("it is a loss");
    assert!(causes.is_complete && causes.faults >= 3, "{causes:?}");
    let named: Vec<EventId> = causes.necessary.iter().chain(&causes.contributing).copied().collect();
    assert!(named.len() >= 3, "{causes:?}");
    for id in named {
        let event = session.events().find(id).expect("a real event");
        assert!(matches!(event.kind, EventKind::ServerKilled { .. }), "{event:?}");
    }
}

#[test]
fn random_faults_are_tested_one_by_one() {
    let scenario = Scenario::by_slug("three-copies").expect("it is built in");
    let chaos = scenario.set("chaos", "{ kill = { per_minute = 120, lasts = \"60 s\" } }").expect("it is sound");
    let mut planned = Session::new(&Arc::new(chaos), 3);
    run(&mut planned, 4_000);
    assert_three_kills(&planned, "notes.txt");

    let mut live = with_policy(Policy::default(), &[NOTES]);
    let kills =
        RandomFault { kind: RandomFaultKind::Kill, per_minute_hundredths: 12_000, lasts: Span::from_millis(60_000) };
    give(&mut live, Command::BeginChaos { faults: vec![kills], span: Span::from_millis(5_000) });
    run(&mut live, 4_000);
    give(&mut live, Command::EndChaos);
    assert_three_kills(&live, "notes.txt");
}

fn cut_and_killed() -> Session {
    let plan = [at("100 ms", "cut = [\"S1\", \"S2\"]"), write_a("200 ms"), at("1 s", "kill = \"S1\"")];
    run_text(&[TWO_ASYNCHRONOUS, FILE, &plan.concat()].concat())
}

#[test]
fn a_search_in_the_smallest_slices_finds_the_same_causes() {
    let session = cut_and_killed();
    let mut search = CauseSearch::new(&session, "a").expect("it is lost");
    assert_eq!(search.explanation().causes, None);
    let mut slices = 0;
    while search.go_on(|| false).is_some() {
        slices += 1;
    }
    assert_eq!(Ok(search.explanation()), session.why("a").as_ref());
    assert!(slices > 30, "{slices}");
}

#[test]
fn a_search_that_reaches_its_limit_says_so() {
    let session = cut_and_killed();
    let mut search = CauseSearch::new(&session, "a").expect("it is lost").with_limit(10);
    while search.go_on(|| true).is_some() {}
    let found = search.explanation();
    let causes = found.causes.as_ref().expect("it is a loss");
    assert_eq!((causes.is_complete, causes.tested, causes.faults), (false, 0, 2));
    assert!(causes.sentence.contains("reached its limit after testing 0 of 2 faults"), "{}", causes.sentence);
    assert!(kinds(&session, found).contains(&"ServerKilled".to_owned()), "what the events show is still there");
}

#[test]
fn a_fault_after_the_loss_is_not_listed_but_could_replace_the_cause() {
    let mut session = with_policy(Policy::default(), &[DRAFT]);
    for command in [Command::Wipe { server: S1 }, Command::Kill { server: S1 }] {
        give(&mut session, command);
        run(&mut session, 500);
    }
    let found = explained(&session, "draft.txt");
    assert_eq!(kinds(&session, &found), ["UpdateLogged", "OperationDone", "DiskWiped"]);
    assert_eq!(found.causes.expect("it is a loss").contributing, [found.steps[2].event]);
}

//! The search finds each known bug, and what it says of a find holds when the find is replayed.

mod adjustable;
mod bound;
mod cases;
mod database;
mod scope;

use std::sync::Arc;

use replicarium_consistency::{Answer, Level};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, EventKind};
use replicarium_scenario::{Scenario, StagePart};
use replicarium_session::analysis::{Counterexample, Search, SearchGoal, SearchSettings};
use replicarium_session::{Fulfilment, Session};

use self::cases::{looking_for, session};

fn played(scenario: Scenario) -> Session {
    let scenario = Arc::new(scenario);
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

/// Judges a run by the public checks alone.
fn shows(session: &Session, goal: SearchGoal) -> bool {
    match goal {
        SearchGoal::LostWrite => session.ledger().rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged),
        SearchGoal::Invariant => !session.violations().is_empty(),
        SearchGoal::Linearizability => {
            session.consistency().report.keys.iter().any(|key| key.holds(Level::Linearizable) == Answer::No)
        }
        _ => {
            session.events().iter().rev().find_map(|event| match event.kind {
                EventKind::OperationDone { .. } | EventKind::OperationFound { .. } => Some(false),
                EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. } => Some(true),
                _ => None,
            }) == Some(true)
        }
    }
}

fn find(session: &Session, settings: SearchSettings) -> Counterexample {
    let result = session.search(settings).expect("the settings fit");
    result.counterexample.unwrap_or_else(|| panic!("{}", result.sentence))
}

fn found(name: &str) -> Counterexample {
    let case = cases::all().into_iter().find(|case| case.name == name).expect("there is such a case");
    find(&case.broken(), case.settings)
}

/// Its file and its link replay the failure, and its story and expectation hold.
fn assert_replays(found: &Counterexample) {
    let run = played(Scenario::parse("saved.toml", &found.scenario.to_toml()).expect("it is valid"));
    assert!(shows(&run, found.goal), "{}", found.scenario.source);
    assert!(run.check_expectations().iter().all(|result| result.fulfilment == Fulfilment::Met));
    let steps = run.check_steps();
    assert!(steps.len() > found.steps.len() && steps.iter().all(|step| step.fulfilment == Fulfilment::Met));
    let mut linked = Session::from_link(&found.session().to_link()).expect("it opens");
    linked.advance(run.now());
    assert_eq!(linked.trace_hash(), run.trace_hash());
}

#[test]
fn its_story_shows_the_coordinator_only_if_that_decides_something() {
    let shown = |design: &str| {
        let found = find(&session(design), looking_for(SearchGoal::LostWrite, 1));
        found.scenario.presentation.show.clone()
    };
    let split_brain = "protocol.acks = 1\nprotocol.fencing = false";
    assert_eq!(shown(split_brain), [StagePart::Coordinator]);
    assert_eq!(shown(&format!("show = []\n{split_brain}")), [StagePart::Coordinator]);
    let one_copy = "[[files]]\nname = \"coordinator.txt\"\ntext = \"x\"\ncopies = \"one server S1\"";
    assert_eq!(shown(one_copy), []);
}

#[test]
#[ignore = "slow"]
fn it_breaks_each_broken_design_with_a_run_from_which_no_command_can_be_removed() {
    crate::parallel::for_each(crate::depth::sample(cases::all(), 5), |case| {
        let result = case.broken().search(case.settings.clone()).expect("the settings fit");
        let found = result.counterexample.unwrap_or_else(|| panic!("{}: {}", case.name, result.sentence));
        assert_replays(&found);
        let is_fault = |command: &Command| {
            command.is_fault() || matches!(command, Command::AddServer { .. } | Command::RemoveServer { .. })
        };
        assert_eq!(found.scenario.plan.iter().filter(|timed| is_fault(&timed.command)).count(), found.faults);
        assert!(found.is_minimal && found.faults <= 10, "{}", case.name);
        for index in 0..found.scenario.plan.len() {
            let mut smaller = Scenario::clone(&found.scenario);
            let removed = smaller.plan.remove(index);
            assert!(!shows(&played(smaller), found.goal), "{} doesn't need {removed:?}", case.name);
        }
    });
}

#[test]
fn one_fault_loses_a_write_without_acks_and_power_cuts_lose_one_from_memory() {
    assert_eq!(found("no acks").sentence, "With 1 fault, an acknowledged write to notes.txt is lost.");
    let from_memory = found("acks from memory");
    let mut faults = from_memory.scenario.plan.iter().filter(|timed| timed.command.is_fault()).peekable();
    assert!(faults.peek().is_some() && faults.all(|timed| matches!(timed.command, Command::ZoneOutage { .. })));
}

#[test]
fn small_quorums_miss_an_acknowledged_write_and_overlapping_ones_go_back() {
    let stale = played(Scenario::clone(&found("small quorums").scenario));
    assert!(stale.metrics().stale_reads > 0);
    let back = played(Scenario::clone(&found("overlapping quorums").scenario));
    assert_eq!(back.metrics().stale_reads, 0);
    let versions = back.events().iter().filter_map(|event| match event.kind {
        EventKind::OperationFound { version, .. } => version,
        _ => None,
    });
    assert!(!versions.collect::<Vec<_>>().is_sorted());
}

#[test]
#[ignore = "slow"]
fn the_remedy_is_the_rule_that_was_switched_off() {
    let cases = [
        ("no acks", "protocol.acks"),
        ("no fencing", "protocol.fencing"),
        ("last term", "protocol.compare_last_term"),
        ("membership", "policy.commit_before_change"),
    ];
    crate::parallel::for_each(cases.into_iter().take(crate::depth::count(2, cases.len())), |(name, setting)| {
        let case = cases::all().into_iter().find(|case| case.name == name).expect("there is such a case");
        let mut search = Search::new(&case.broken(), case.settings).expect("the settings fit");
        let found = search.finish().expect("it runs").counterexample.expect("it finds one");
        let mut remedies = search.remedies().expect("it has found one");
        remedies.go_on(|| true);
        let remedy = remedies.remedy().unwrap_or_else(|| panic!("{name}: {}", remedies.sentence()));
        assert_eq!(remedy.settings.iter().map(|one| one.key.as_str()).collect::<Vec<_>>(), [setting], "{name}");
        let story = found.with_remedy(&remedies).session();
        assert!(story.steps().last().is_some_and(|step| step.text().starts_with("Remedy: ")));
    });
}

#[test]
fn a_remedy_that_withstands_only_as_many_faults_as_the_failure_says_so() {
    let scenario = Scenario::by_slug("one-copy").expect("it is built in");
    // One more server can't make up for two lost disks.
    let mut settings = SearchSettings::default();
    settings.lost_disks = 2;
    let mut search = Search::from_start(&Session::new(scenario, 1), settings).expect("it starts");
    search.finish().expect("it runs");
    let mut remedies = search.remedies().expect("it has found a loss");
    remedies.go_on(|| true);
    let sentence = remedies.sentence();
    assert!(
        sentence.contains("2 copies")
            && sentence.contains("This only helps")
            && sentence.contains("which cover every single fault."),
        "{sentence}"
    );
}

#[test]
fn a_remedy_claims_only_the_faults_that_were_tried() {
    let mut settings = SearchSettings::default();
    settings.schedules = 100;
    let mut search = Search::new(&session("protocol.acks = \"none\""), settings).expect("it starts");
    search.finish().expect("it runs");
    let mut remedies = search.remedies().expect("it has found a loss");
    remedies.go_on(|| true);
    assert!(
        remedies.sentence().contains("in 100 schedules, a sample of those with up to 1 fault."),
        "{}",
        remedies.sentence()
    );
}

#[test]
fn a_find_is_named_after_the_searched_scenario() {
    let title = |file: &str| {
        let text = "version = 2\ntitle = 'Shop: a test'\nprotocol.acks = 'none'";
        let searched = Session::new(&Arc::new(Scenario::parse(file, text).expect("it is valid")), 1);
        find(&searched, SearchSettings::default()).scenario.title.clone()
    };
    assert_eq!(title("shop.toml"), "Shop: a test: a loss of an acknowledged write");
    assert_eq!(title("shop-failure.toml"), "Found by a search: a loss of an acknowledged write");
}

#[test]
fn a_story_names_no_version_before_it_is_written() {
    let found = found("no fencing");
    let first = |text: &str| found.steps.iter().position(|step| step.text.contains(text));
    assert!(first("asks to write").is_some() && first("asks to write") <= first(" v2"), "{:?}", found.steps);
}

#[test]
fn a_failover_that_waits_for_an_operator_is_an_outage() {
    let found = find(&session("policy.failover = \"manual\""), looking_for(SearchGoal::Outage, 1));
    assert_replays(&found);
    let run = played(Scenario::clone(&found.scenario));
    assert!(run.view().servers.iter().all(|server| server.status == replicarium_engine::world::ServerStatus::Up));
    assert!(found.sentence.ends_with("keep failing after all faults have ended."), "{}", found.sentence);
}

#[test]
fn an_anomaly_that_the_policy_allows_hides_no_loss() {
    let memory = session("protocol.acks = 1\nprotocol.ack_when = \"in memory\"\ndisk.sync_time = \"120 ms\"");
    let anomaly = find(&memory, looking_for(SearchGoal::Linearizability, 1));
    let worst = find(&memory, SearchSettings::default());
    assert!(worst.goal == SearchGoal::LostWrite && worst.schedule > anomaly.schedule);

    let mut settings = SearchSettings::default();
    settings.schedules = 300;
    let result = session("protocol.acks = 1").search(settings).expect("it runs");
    assert!(result.counterexample.is_some_and(|found| found.why.contains("doesn't promise linearizability")));
    assert!(result.sentence.contains("No loss of an acknowledged write, violation of an invariant or lasting outage"));
    assert_eq!(result.coverage.schedules, 300);
}

//! *Why* a file is lost, stale or unavailable. Each test checks the chain of events and the cheapest remedy, and many
//! rerun the scenario to confirm that the remedy saves the file.

mod adjustable;
mod cases;
mod causes;
mod chain;
mod context;
mod deletion;
mod fixes;
mod incidents;
mod losses;
mod outages;
mod remedies;
mod services;
mod statements;
mod systems;
mod texts;

use std::sync::Arc;

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::primary_replica::{SettingChange, SettingRemedy, Settings, WhenShort};
use replicarium_engine::replication::{
    AckWhen, Acks, ControlChange, ControlPolicy, ControlRemedy, Failover, Policy, PolicyChange, PolicyRemedy,
};
use replicarium_engine::sim::{
    ClientId, Content, CoordinatorId, DiskCondition, EventId, NodeId, OperationId, Purpose, ServerId, Span, Streams,
    ZoneId,
};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, EventKind, Placement, ReadFrom, WorldSettings};
use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session;
use replicarium_session::analysis::{Explanation, Remedies, RemediesFound, RemedyChange, Trouble, WhyError};

const COORDINATOR: NodeId = NodeId::Coordinator(CoordinatorId(1));
const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);
const NOTES: (&str, Placement) = ("notes.txt", Placement::EveryServer);
const DRAFT: (&str, Placement) = ("draft.txt", Placement::OneServer(S1));

/// A change of the protocol's settings.
fn own(remedy: SettingRemedy) -> RemedyChange {
    RemedyChange::Rule(PolicyRemedy::PrimaryReplica(remedy))
}

/// A change of the failure-handling settings.
fn copies(file: &str, copies: u8) -> RemedyChange {
    RemedyChange::Copies { files: vec![file.to_owned()], copies }
}

fn control(remedy: ControlRemedy) -> RemedyChange {
    RemedyChange::Rule(PolicyRemedy::Control(remedy))
}

fn session_with(settings: WorldSettings, files: &[(&str, Placement)]) -> Session {
    let mut scenario = Scenario::clone(&Scenario::all()[0]);
    scenario.settings = settings;
    let content = |name: &str| Content::new(name.as_bytes());
    scenario.files = files.iter().map(|(name, placement)| ((*name).to_owned(), content(name), *placement)).collect();
    Session::new(&Arc::new(scenario), 61)
}

#[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
fn with_policy(policy: Policy, files: &[(&str, Placement)]) -> Session {
    session_with(WorldSettings { policy, ..WorldSettings::with_servers(3) }, files)
}

fn run(session: &mut Session, milliseconds: u64) {
    session.advance(session.now() + Span::from_millis(milliseconds));
}

fn give(session: &mut Session, command: Command) {
    session.apply(command).expect("the command can be carried out");
}

fn write(session: &mut Session, text: &str) {
    let content = Content::new(text.as_bytes());
    let command = Command::Write { file: "notes.txt".to_owned(), content, placement: Placement::EveryServer };
    give(session, command);
}

fn read(session: &mut Session, file: &str, from: ReadFrom) -> OperationId {
    let asked = session.apply(Command::Read { file: file.to_owned(), from }).expect("the file can be asked for");
    run(session, 900);
    asked.expect("a client was asked to read")
}

fn verdict(session: &Session, file: &str) -> Verdict {
    let ledger = session.view().ledger;
    ledger.rows.iter().find(|row| row.name == file).expect("the file has a row").verdict
}

/// The explanation of a file. Asserts that its steps are a few real events, in order, each with its sentence.
fn explained(session: &Session, file: &str) -> Explanation {
    let found = session.why(file).expect("something is wrong with the file");
    assert_eq!(found.file, file);
    println!("== {:?}: {}", found.trouble, found.summary);
    for step in &found.steps {
        println!("   {} {} {}", step.event, step.at, step.sentence);
    }
    let necessary = found.causes.as_ref().map_or(0, |causes| causes.necessary.len() + causes.actions.len());
    assert!((2..=8 + necessary).contains(&found.steps.len()), "{found:#?}");
    assert!(found.steps.windows(2).all(|pair| pair[0].event < pair[1].event && pair[0].at <= pair[1].at));
    for step in &found.steps {
        let event = session.events().find(step.event).expect("a step is a real event");
        assert_eq!(event.at, step.at);
        assert!(step.sentence.starts_with(&session.sentence(&event)), "{}", step.sentence);
    }
    assert!(found.summary.ends_with('.'));
    found
}

fn remedy(session: &Session, file: &str) -> RemediesFound {
    let mut search = Remedies::new(session, file).expect("something is wrong with the file");
    while search.step().is_some() {}
    let report = search.finish();
    assert!(report.is_complete);
    println!(
        "   -> {} runs {} {:?}",
        report.runs,
        report.sentence,
        report.remedy.as_ref().map(|remedy| &remedy.evidence)
    );
    report
}

fn changes(session: &Session, file: &str) -> Vec<RemedyChange> {
    remedy(session, file).remedy.map_or_default(|remedy| remedy.fix.changes().to_vec())
}

/// The sentences of the faults that the reruns have established as causes.
fn causes(session: &Session, found: &Explanation) -> Vec<String> {
    let causes = found.causes.as_ref().filter(|causes| causes.is_complete).expect("the search has ended");
    let sentence = |id: &EventId| session.sentence(&session.events().find(*id).expect("a cause is a real event"));
    causes.necessary.iter().chain(&causes.contributing).map(sentence).collect()
}

/// The variant names of an explanation's events.
fn kinds(session: &Session, found: &Explanation) -> Vec<String> {
    let name = |kind: &EventKind| format!("{kind:?}").split([' ', '{']).next().unwrap_or_default().to_owned();
    let event = |id| session.events().find(id).expect("a step is a real event");
    found.steps.iter().map(|step| name(&event(step.event).kind)).collect()
}

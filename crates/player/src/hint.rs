//! The lab's hint: the narrator's summary of the present, and one thing to try.

use replicarium_engine::replication::Failover;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{
    Advice, Command, Importance, OperationKind, OutcomeView, ReadFrom, ServerStatus, ServerView, View,
};
use replicarium_session::Session;

use crate::action::is_service;
use crate::story::{Beat, caption, short_name};

/// What is true of a run now, and what to try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// A few sentences.
    pub text: String,
    /// The label and the command of a button, if one click can follow the hint.
    pub button: Option<(String, Command)>,
}

/// The hint for a run that is now as `view` shows it.
#[must_use]
pub fn hint(session: &Session, view: &View) -> Hint {
    let state = outage(session, view).unwrap_or_else(|| caption(&Beat::Summary, session, view).text());
    if let Some(advice) = advice(session, view) {
        let text = format!("{state} {}", session.named(advice.to_string()));
        return Hint { text, button: next_action(session, view) };
    }
    let button = next_action(session, view);
    let advice = match &button {
        Some((label, Command::Promote { .. })) => {
            format!("Failover is manual, and you are the operator. {label}, or wait.")
        }
        Some((label, Command::Read { .. })) => format!("{label} to check that it survived."),
        Some((label, _)) => format!("{label} when you are ready."),
        None if is_service(view) => "Click a server to crash it, and watch which one handles the calls.".to_owned(),
        None => "Write a file and watch it spread, or click a server to break it.".to_owned(),
    };
    Hint { text: format!("{state} {advice}"), button }
}

/// The label and the command of the one thing to try, if something is broken.
pub(crate) fn next_action(session: &Session, view: &View) -> Option<(String, Command)> {
    let advised = advice(session, view).map(|advice| (advice.intervention.to_string(), advice.command()));
    advised.or_else(|| promotion(view)).or_else(|| read(session, view)).or_else(|| repair(view))
}

/// The most urgent advice on an adjustable file.
fn advice(session: &Session, view: &View) -> Option<Advice> {
    let stored = view.ledger.rows.iter().filter(|row| row.verdict.is_intact() && row.verdict != Verdict::Deleted);
    let adjustable = stored.filter(|row| session.world().is_adjustable(row.file));
    adjustable.filter_map(|row| session.advice(row.file)).min_by_key(|advice| !advice.blocker.stops_requests())
}

/// Why requests wait. A lost file with a group of its own waits forever, which the summary explains better.
pub(crate) fn outage(session: &Session, view: &View) -> Option<String> {
    let rows = &view.ledger.rows;
    let has_own_group = |row: &LedgerRow| session.describe(row.file).is_some_and(|file| file.wanted.is_some());
    let mut blocked = rows.iter().filter(|row| !row.is_reachable && (row.verdict.is_intact() || !has_own_group(row)));
    blocked.find_map(|row| {
        let why = session.outage(row.file)?;
        let is_partial = has_own_group(row) && rows.iter().any(|other| other.is_reachable);
        let scope = if is_partial { format!(" for {}", short_name(&row.name)) } else { String::new() };
        Some(format!("Requests{scope} wait, because {why}."))
    })
}

/// The running server that is most up to date, while the cluster waits for an operator.
fn promotion(view: &View) -> Option<(String, Command)> {
    // An operator need not wait for the failure detector, which takes a minute in some real systems.
    let is_dead_primary =
        |server: &ServerView| view.coordinator.primary == Some(server.id) && server.status == ServerStatus::Killed;
    let is_manual =
        view.policy.control.failover == Failover::Manual && view.policy.description().has_appointed_leader();
    let is_due = view.coordinator.waits_for_operator
        || is_manual && !view.coordinator.electing && view.servers.iter().any(is_dead_primary);
    let is_available = |server: &&ServerView| is_due && server.status == ServerStatus::Up && !server.suspected;
    let rank = |server: &&ServerView| {
        (view.coordinator.in_sync.contains(&server.id), server.epoch, server.last_index, core::cmp::Reverse(server.id))
    };
    let server = view.servers.iter().filter(is_available).max_by_key(rank)?.id;
    Some((format!("Promote {server}"), Command::Promote { server }))
}

/// A readable file, if a server is down and no read has been tried since the last fault.
fn read(session: &Session, view: &View) -> Option<(String, Command)> {
    view.servers.iter().find(|server| server.status != ServerStatus::Up)?;
    let fault = session.events().incidents().iter().rfind(|event| event.importance() == Importance::Fault)?;
    let mut reads = view.operations.iter().filter(|one| one.kind == OperationKind::Read && one.started >= fault.at);
    let is_read = reads.any(|read| !matches!(read.outcome, OutcomeView::Refused(_) | OutcomeView::Unknown));
    let row = view.ledger.rows.iter().find(|row| !is_read && matches!(row.verdict, Verdict::Safe | Verdict::AtRisk))?;
    Some((format!("Read {}", row.name), Command::Read { file: row.name.clone(), from: ReadFrom::Primary }))
}

/// The end of one fault. A server that has lost its disk comes last, since it brings nothing back.
fn repair(view: &View) -> Option<(String, Command)> {
    let with_status = |status| view.servers.iter().find(|server| server.status == status).map(|server| server.id);
    let restart = |status| with_status(status).map(|server| (format!("Restart {server}"), Command::Restart { server }));
    let is_cut = view.links.iter().chain(&view.client_cuts).any(|link| link.cut);
    let node = view.coordinator.nodes.iter().find(|node| !node.is_up);
    node.map(|node| ("Restart the coordinator".to_owned(), Command::RestartCoordinator { node: node.id }))
        .or_else(|| is_cut.then(|| ("Restore the links".to_owned(), Command::HealAll)))
        .or_else(|| {
            with_status(ServerStatus::Paused).map(|server| (format!("Resume {server}"), Command::Resume { server }))
        })
        .or_else(|| restart(ServerStatus::Crashed))
        .or_else(|| restart(ServerStatus::Killed))
}

//! Summarizes the state of a run in a few sentences, starting with the worst problem.

use replicarium_engine::check::{LedgerRow, Operations, Verdict};
use replicarium_engine::replication::Roles;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Event, EventKind, Importance, OperationKind, OperationView, OutcomeView};
use replicarium_scenario::VerdictLabel;

use crate::session::{Session, Subject};

/// The maximum number of waiting clients that are named.
const NAMED: usize = 3;

/// How good a run's situation is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mood {
    /// Acknowledged data is lost.
    Bad,
    /// A client is waiting or doesn't know an outcome, or a file is unavailable or at risk.
    Waiting,
    /// All is well.
    Good,
}

/// A summary of a run's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Situation {
    /// How good it is.
    pub mood: Mood,
    /// The verdict in two or three words, as in `notes.txt lost`.
    pub verdict: String,
    /// The state, in one or two sentences.
    pub sentence: String,
    /// The reason, or further detail.
    pub detail: String,
}

pub(super) fn situation(session: &Session) -> Situation {
    let Situation { mood, verdict, sentence, detail } = with_ids(session);
    Situation { mood, verdict, sentence: session.named(sentence), detail: session.named(detail) }
}

fn with_ids(session: &Session) -> Situation {
    let ledger = session.world.ledger();
    let worst = |verdict: Verdict| ledger.rows.iter().find(|row| row.verdict == verdict);
    if let Some(row) = worst(Verdict::LostAcknowledged) {
        return lost(session, row);
    }
    let verdict = verdict(&ledger.rows);
    if let Some(situation) = waiting(session, &verdict) {
        return situation;
    }
    if let Some(row) = worst(Verdict::Unavailable) {
        let sentence = format!("No client can read {}.", row.name);
        return Situation { mood: Mood::Waiting, verdict, sentence, detail: row.reason.clone() };
    }
    if let Some(situation) = unknown(session, &verdict) {
        return situation;
    }
    if let Some(row) = worst(Verdict::AtRisk) {
        let sentence = session.risk(row.file).map(|risk| risk.to_string()).unwrap_or_default();
        return Situation { mood: Mood::Waiting, verdict, sentence, detail: row.reason.clone() };
    }
    let calls = &session.metrics().calls;
    if ledger.rows.is_empty() && calls.started > 0 { served(calls) } else { healthy(session, &ledger.rows, verdict) }
}

/// The worst verdict of any file, in two or three words.
fn verdict(rows: &[LedgerRow]) -> String {
    let worst_first = [
        (Verdict::LostAcknowledged, "lost"),
        (Verdict::Unavailable, VerdictLabel::Unavailable.as_str()),
        (Verdict::AtRisk, VerdictLabel::AtRisk.as_str()),
        (Verdict::Safe, VerdictLabel::Safe.as_str()),
        (Verdict::Pending, VerdictLabel::Pending.as_str()),
    ];
    let worst = worst_first.into_iter().find_map(|(verdict, word)| {
        let names: Vec<&str> = rows.iter().filter(|row| row.verdict == verdict).map(|row| row.name.as_str()).collect();
        match names.as_slice() {
            [] => None,
            [one] => Some(format!("{one} {word}")),
            more => Some(format!("{} files {word}", more.len())),
        }
    });
    worst.unwrap_or_else(|| "no files".to_owned())
}

/// Describes a lost write: which client received the ack and when, and what happened next.
fn lost(session: &Session, row: &LedgerRow) -> Situation {
    let verdict = verdict(core::slice::from_ref(row));
    let detail = row.reason.clone();
    let Ok(explanation) = session.explain_from_events(&row.name) else {
        return Situation {
            mood: Mood::Bad,
            verdict,
            sentence: format!("{} was lost after it was acknowledged.", row.name),
            detail,
        };
    };
    let events: Vec<Event> = explanation.steps.iter().filter_map(|step| session.events().find(step.event)).collect();
    let ack = events.iter().find(|event| matches!(event.kind, EventKind::OperationDone { .. }));
    let Some((ack, EventKind::OperationDone { client, version, .. })) = ack.map(|event| (event, &event.kind)) else {
        return Situation { mood: Mood::Bad, verdict, sentence: explanation.summary, detail };
    };
    // The initial files were written before the visible clock started.
    let is_from_the_start = ack.at < session.start();
    let when = if is_from_the_start { "at the start".to_owned() } else { format!("at {}", clock(session, ack.at)) };
    let mut sentence = format!("{client} received the ack for {version} {when}.");
    let is_cause = |event: &&Event| {
        event.at >= ack.at && matches!(event.importance(), Importance::Fault | Importance::Failover | Importance::Loss)
    };
    if let Some(fault) = events.iter().find(is_cause) {
        let later = fault.at.since(ack.at);
        let first = first_sentence(&session.world.sentence(fault));
        let first = crate::analysis::audit::report::as_clause(&first);
        let when = if later == Span::ZERO {
            "At the same moment,".to_owned()
        } else if is_from_the_start {
            format!("At {},", clock(session, fault.at))
        } else {
            format!("{} later,", super::table::shown_span(later))
        };
        sentence = format!("{sentence} {when} {first}.");
    }
    let detail = match waited_for(session, ack) {
        _ if session.describe(row.file).is_some_and(|file| file.protocol.quorums().is_some()) => detail,
        Some(0) => format!("The write was acknowledged without waiting for a replica. {detail}"),
        Some(1) => format!("The write was acknowledged after waiting for 1 replica. {detail}"),
        Some(acks) => format!("The write was acknowledged after waiting for {acks} replicas. {detail}"),
        None => detail,
    };
    Situation { mood: Mood::Bad, verdict, sentence, detail: session.reword(detail) }
}

/// The number of replicas that had acknowledged a write when the ack to its client was sent.
fn waited_for(session: &Session, ack: &Event) -> Option<usize> {
    let EventKind::OperationDone { operation: wanted, .. } = &ack.kind else { return None };
    let mut until = session.events().up_to(ack.id).about(Subject::Operation(*wanted)).rev();
    until.find_map(|event| match &event.kind {
        EventKind::UpdateAnswered { operation, acks, .. } if operation == wanted => Some(*acks),
        _ => None,
    })
}

/// Describes pending writes, if the primary is waiting for acks or there is no primary.
fn waiting(session: &Session, verdict: &str) -> Option<Situation> {
    let view = session.view();
    let pending: Vec<&OperationView> = view
        .operations
        .iter()
        .filter(|operation| operation.outcome == OutcomeView::Pending && is_change(operation.kind))
        .collect();
    let stuck = view.servers.iter().find_map(|server| Some((server.id, server.waiting.as_ref()?)));
    let has_primary = view.coordinator.groups.is_empty()
        || view.coordinator.groups.iter().any(|group| {
            group.primary.is_some_and(|primary| {
                view.servers
                    .iter()
                    .any(|server| server.id == primary && server.status == replicarium_engine::world::ServerStatus::Up)
            })
        });
    let first = pending.first()?;
    if stuck.is_none() && has_primary {
        return None;
    }
    let mut names: Vec<&str> = pending.iter().map(|operation| &*operation.name).collect();
    names.sort_unstable();
    names.dedup();
    let what = match names.as_slice() {
        [one] if pending.len() == 1 => format!("its write to {one}"),
        [one] => format!("{} writes to {one}", pending.len()),
        more => format!("{} writes to {} files", pending.len(), more.len()),
    };
    let clients: std::collections::BTreeSet<String> = pending.iter().map(|one| one.client.to_string()).collect();
    let who: Vec<String> = clients.into_iter().take(NAMED).collect();
    let sentence = if let [one] = who.as_slice() {
        format!(
            "{one} has been waiting {} for a response to {what}.",
            super::table::shown_span(view.now.since(first.started))
        )
    } else {
        format!("{} are still waiting for a response to {what}.", join(&who))
    };
    let detail = if let Some((server, waiting)) = stuck {
        let file = waiting.next_file.as_ref().map_or_else(String::new, |file| format!(" for an update to {file}"));
        format!(
            "{server} has {} of the {} it needs{file}. A pending write is not acknowledged, so it does not count as lost.",
            waiting.acks,
            super::table::plural(waiting.acks_needed as u64, "ack")
        )
    } else {
        let leader = session.description().roles().unwrap_or(Roles::PRIMARY).leader;
        format!("No {leader} is running. A pending write is not acknowledged, so it does not count as lost.")
    };
    Some(Situation { mood: Mood::Waiting, verdict: verdict.to_owned(), sentence, detail })
}

/// Describes writes whose clients gave up without learning the outcome.
fn unknown(session: &Session, verdict: &str) -> Option<Situation> {
    let metrics = session.metrics();
    let count = metrics.writes.unknown;
    if count == 0 {
        return None;
    }
    let (at, client, file) = session.events().about(Subject::Failure).rev().find_map(|event| match &event.kind {
        EventKind::OperationUnknown { client, kind, file, .. } if is_change(*kind) => Some((event.at, *client, *file)),
        _ => None,
    })?;
    let writes = if count == 1 { "1 write".to_owned() } else { format!("{count} writes") };
    let sentence = format!(
        "The outcome of {writes} is unknown. Most recently, {client} gave up on a write to {} at {}.",
        session.file_name(file),
        clock(session, at)
    );
    let (ok, started) = (metrics.writes.ok, metrics.writes.started);
    let detail = if ok == 0 {
        format!(
            "{ok} of {} succeeded, so there was no acknowledged write to lose.",
            super::table::plural(started, "write")
        )
    } else {
        format!("{ok} of {} succeeded, and no acknowledged write was lost.", super::table::plural(started, "write"))
    };
    Some(Situation { mood: Mood::Waiting, verdict: verdict.to_owned(), sentence, detail })
}

fn healthy(session: &Session, rows: &[LedgerRow], verdict: String) -> Situation {
    let metrics = session.metrics();
    let detail = match rows.iter().filter(|row| row.verdict == Verdict::Safe).collect::<Vec<_>>().as_slice() {
        [] => String::new(),
        [one] => format!("{}: {}", one.name, one.reason),
        [_, _] => "Both files can survive the loss of one more server.".to_owned(),
        more => {
            format!("All {} files can survive the loss of one more server.", more.len())
        }
    };
    let sentence = match metrics.writes.ok {
        0 if rows.is_empty() => "Nothing has been written yet.".to_owned(),
        0 => "No acknowledged data was lost.".to_owned(),
        1 => "1 write was acknowledged, and it was not lost.".to_owned(),
        writes => format!("{writes} writes were acknowledged, and none was lost."),
    };
    Situation { mood: Mood::Good, verdict, sentence, detail }
}

/// Describes the service calls of a run without files.
fn served(calls: &Operations) -> Situation {
    let failed = calls.refused + calls.unknown;
    let (mood, verdict) = match failed {
        0 => (Mood::Good, "no call failed".to_owned()),
        _ => (Mood::Waiting, format!("{} failed", super::table::plural(failed, "call"))),
    };
    let ended = calls.ok + failed;
    let waits = match calls.started - ended {
        0 => String::new(),
        1 => ", and 1 more is pending".to_owned(),
        more => format!(", and {more} more are pending"),
    };
    let sentence = match ended {
        0 => "No call has been answered yet.".to_owned(),
        1 => format!("{} of 1 call was answered{waits}.", calls.ok),
        _ => format!("{} of {ended} calls were answered{waits}.", calls.ok),
    };
    Situation { mood, verdict, sentence, detail: String::new() }
}

fn is_change(kind: OperationKind) -> bool {
    matches!(kind, OperationKind::Write | OperationKind::Delete)
}

/// A time as the visible clock shows it.
fn clock(session: &Session, at: Time) -> Time {
    Time::ZERO + at.since(session.start())
}

fn first_sentence(sentences: &str) -> String {
    sentences.split_once(". ").map_or_else(|| sentences.to_owned(), |(first, _)| format!("{first}."))
}

fn join(names: &[String]) -> String {
    match names {
        [] => String::new(),
        [one] => one.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

//! The state of a run, in the statements of the ledger and of *why*, starting with the worst problem.

use replicarium_engine::check::{Claim, Operations};
use replicarium_engine::replication::{Wait, counted};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{EventKind, OperationKind, OperationView, OutcomeView};
use replicarium_scenario::VerdictLabel;

use crate::session::{Session, Subject};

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
    let ledger = session.world.ledger();
    let worst = |verdict: Verdict| ledger.rows.iter().find(|row| row.verdict == verdict);
    let (_, headline, detail) = ledger.headline();
    let of_row =
        |row: &LedgerRow, sentence: Option<String>| (sentence.unwrap_or_else(|| detail.clone()), row.reason.clone());
    let lost = worst(Verdict::LostAcknowledged).map(|row| match session.explain_from_events(&row.name) {
        // The explanation already gives the reason.
        Ok(explanation) => (explanation.summary, String::new()),
        Err(_) => of_row(row, None),
    });
    let mood = if lost.is_some() { Mood::Bad } else { Mood::Waiting };
    let problem = lost
        .or_else(|| pending(session))
        .or_else(|| worst(Verdict::Unavailable).map(|row| of_row(row, None)))
        .or_else(|| unknown(session))
        .or_else(|| worst(Verdict::AtRisk).map(|row| of_row(row, session.risk(row.file).map(|risk| risk.to_string()))));
    let calls = &session.metrics().calls;
    let (mood, (sentence, detail)) = match problem {
        Some(texts) => (mood, texts),
        None if ledger.rows.is_empty() && calls.started > 0 => return served(calls),
        None => (Mood::Good, (headline, detail)),
    };
    Situation { mood, verdict: verdict(&ledger.rows), sentence: session.named(sentence), detail: session.named(detail) }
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

/// The writes that wait for acks or for a leader, and why.
fn pending(session: &Session) -> Option<(String, String)> {
    let view = session.view();
    let is_pending =
        |operation: &&OperationView| operation.outcome == OutcomeView::Pending && is_change(operation.kind);
    let mut writes = view.operations.iter().filter(is_pending);
    let count = writes.clone().count();
    let file = writes.next()?.file;
    let stuck = view.servers.iter().find_map(|server| {
        let waiting = server.waiting.as_ref().filter(|waiting| waiting.acks < waiting.acks_needed)?;
        Some(Claim::Waited {
            server: server.id,
            wait: Wait::acks(waiting.acks, waiting.acks_needed, waiting.missing.clone()),
        })
    });
    let reason = stuck.map(|claim| claim.to_string()).or_else(|| Some(session.world.outage(file)?.to_string()))?;
    // The reason may concern only some of the writes, so it gets a sentence of its own.
    let subject = if count == 1 { "1 write is".to_owned() } else { format!("{count} writes are") };
    Some((format!("{subject} still waiting for an ack."), format!("At this moment, {reason}.")))
}

/// The writes whose clients gave up without learning the outcome, and why the last one did.
fn unknown(session: &Session) -> Option<(String, String)> {
    let writes = session.metrics().writes;
    if writes.unknown == 0 {
        return None;
    }
    let mut failures = session.events().about(Subject::Failure).rev();
    let reason = failures.find_map(|event| match event.kind {
        EventKind::OperationUnknown { operation, kind, .. } if is_change(kind) => session.world.failure(operation),
        _ => None,
    })?;
    let sentence = format!("The outcome of {} of {} is unknown.", writes.unknown, counted(writes.started, "write"));
    Some((sentence, format!("A client last gave up because {}.", reason.in_the_past())))
}

/// Describes the service calls of a run without files.
fn served(calls: &Operations) -> Situation {
    let failed = calls.refused + calls.unknown;
    let (mood, verdict) = match failed {
        0 => (Mood::Good, "no call failed".to_owned()),
        _ => (Mood::Waiting, format!("{} failed", counted(failed, "call"))),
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

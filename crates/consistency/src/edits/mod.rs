//! Keys that are edited: counters, sets and texts.
//!
//! Most violations of a [`counter`] or a [`set`] show in one read, which names the operation that was lost or doubled.
//! The rest is left to the search, with the sequential [`model`].

mod counter;
mod model;
mod set;
mod table;

pub(crate) use self::model::Model;
use crate::history::{Call, Edit, History, HistoryTime, Operation, Outcome, TimeUnit};
use crate::report::{Anomaly, AnomalyKind, Blame, BlameKind};
use crate::wording::noun;

/// How many edits before a read are tried as its explanation.
const CANDIDATES_LIMIT: usize = 256;

/// One key's operations, each with its index in the history.
struct Key<'a> {
    history: &'a History,
    initial: &'a str,
    /// The edits that may have taken effect, by invocation.
    edits: Vec<(usize, &'a Operation, &'a Edit)>,
    /// Those that failed.
    failed: Vec<(usize, &'a Operation, &'a Edit)>,
    /// The reads with their ends and results, by invocation. An absent value is empty.
    reads: Vec<(usize, &'a Operation, HistoryTime, &'a str)>,
}

/// The lost and doubled operations of a key, and then its stale reads. None unless it has only reads, and either
/// increments or the edits of a set. `ids` are sorted by invocation.
pub(crate) fn anomalies(history: &History, ids: &[usize]) -> Option<Vec<Anomaly>> {
    let initial = history.initial(&history.operations()[ids[0]].key).map_or("", |value| value.identity());
    let mut key = Key { history, initial, edits: Vec::new(), failed: Vec::new(), reads: Vec::new() };
    for &id in ids {
        let operation = &history.operations()[id];
        match (&operation.call, &operation.outcome) {
            (_, Outcome::Read(end, value)) => {
                key.reads.push((id, operation, *end, value.as_ref().map_or("", |value| value.identity())));
            }
            (Call::Edit(edit), Outcome::Failed(_)) => key.failed.push((id, operation, edit)),
            (Call::Read, _) | (_, Outcome::Failed(_)) => {}
            (Call::Edit(edit), _) => key.edits.push((id, operation, edit)),
            _ => return None,
        }
    }
    let mut found = match key.edits.first().or(key.failed.first())?.2 {
        Edit::Increment(_) => counter::anomalies(&key),
        _ => set::anomalies(&key),
    }?;
    found.sort_by_key(|anomaly| matches!(anomaly.kind, AnomalyKind::StaleRead { .. }));
    Some(found)
}

/// An anomaly of an edited key is a proof.
pub(crate) fn blame(history: &History, anomaly: &Anomaly) -> Blame {
    let kind = match anomaly.kind {
        AnomalyKind::Lost => BlameKind::Lost,
        AnomalyKind::Doubled => BlameKind::Doubled,
        AnomalyKind::UnwrittenValue | AnomalyKind::RolledBackRead => BlameKind::UnwrittenValue,
        _ => BlameKind::StaleRead,
    };
    let mut core = anomaly.operations.clone();
    core.sort_by_key(|&id| history.operations()[id].invoked);
    Blame { kind, operations: core.clone(), core, minimal: true, sentence: anomaly.sentence.clone() }
}

impl Key<'_> {
    /// A read that shows a failed edit, if this one failed and had begun by the read's end.
    fn rolled_back(&self, read: usize, end: HistoryTime, wanted: &Edit, fact: &str) -> Option<Anomaly> {
        let begun = &self.failed[..self.failed.partition_point(|(_, one, _)| one.invoked <= end)];
        let (id, failed, _) = begun.iter().rev().take(CANDIDATES_LIMIT).find(|(.., edit)| *edit == wanted)?;
        let sentence = format!("{fact}, as if the {} had counted although it failed.", noun(failed));
        Some(anomaly(AnomalyKind::RolledBackRead, read, Some(*id), sentence))
    }

    /// A read that is behind, and an operation that had ended before it.
    fn stale(&self, read: &Operation, missed: &Operation, versions_behind: usize) -> AnomalyKind {
        let ended = if self.history.unit() == TimeUnit::Microseconds { missed.outcome.moment() } else { None };
        let microseconds_behind = ended.map(|at| read.invoked.time.saturating_sub(at.time));
        AnomalyKind::StaleRead { versions_behind, microseconds_behind }
    }
}

fn anomaly(kind: AnomalyKind, read: usize, other: Option<usize>, sentence: String) -> Anomaly {
    Anomaly { kind, read, operations: [read].into_iter().chain(other).collect(), sentence }
}

//! The JSON shape of a report. It includes the operations that it names, so it can be read without the history.

use serde::Serialize;

use crate::history::{History, TimeUnit};
use crate::report::{Anomaly, AnomalyKind, KeyReport, Level, Report, Verdict};
use crate::wording::label;

/// What the judge found for a history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct ConsistencyReport {
    /// Whether every key is linearizable.
    #[cfg_attr(feature = "api", tsify(type = "\"yes\" | \"no\" | \"unknown\""))]
    pub linearizable: &'static str,
    /// Whether every client read its own writes.
    #[cfg_attr(feature = "api", tsify(type = "\"yes\" | \"no\" | \"unknown\""))]
    pub read_your_writes: &'static str,
    /// Whether every client's reads were monotonic.
    #[cfg_attr(feature = "api", tsify(type = "\"yes\" | \"no\" | \"unknown\""))]
    pub monotonic_reads: &'static str,
    /// The verdict in one sentence.
    pub sentence: String,
    /// `microseconds`, or `order` if times only give the order of events.
    pub time_unit: &'static str,
    /// The number of operations.
    pub operations: usize,
    /// The keys, sorted by name.
    pub keys: Vec<KeyConsistency>,
}

/// What the judge found for one key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct KeyConsistency {
    /// The key.
    pub key: String,
    /// Whether it is linearizable.
    #[cfg_attr(feature = "api", tsify(type = "\"yes\" | \"no\" | \"unknown\""))]
    pub linearizable: &'static str,
    /// The verdict in one sentence.
    pub sentence: String,
    /// A valid order, if it is linearizable.
    pub order: Option<Vec<HistoryOperation>>,
    /// The reason, if it is not.
    pub blame: Option<HistoryBlame>,
    /// Its anomalies.
    pub anomalies: Vec<HistoryAnomaly>,
}

/// Why a key is not linearizable.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct HistoryBlame {
    /// The pattern, as in `stale read`.
    pub kind: &'static str,
    /// Whether every operation of the core is necessary.
    pub minimal: bool,
    /// The indices of the operations that have no valid order.
    pub core: Vec<usize>,
    /// The core and the writes of the values that it observed.
    pub operations: Vec<HistoryOperation>,
}

/// A read that shows a named problem.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct HistoryAnomaly {
    /// The problem, as in `stale read`.
    pub kind: &'static str,
    /// One plain sentence.
    pub sentence: String,
    /// For a stale read, the number of newer acknowledged writes.
    pub versions_behind: Option<usize>,
    /// For a stale read in a history with a clock, the time since the first of them was acknowledged.
    pub microseconds_behind: Option<u64>,
    /// The read, then the operations that show the problem.
    pub operations: Vec<HistoryOperation>,
}

/// An operation that a report names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct HistoryOperation {
    /// Its index in the history.
    pub index: usize,
    /// Its client.
    pub client: String,
    /// As in `write v2`.
    pub label: String,
    /// The time of its invocation.
    pub start: u64,
    /// The time of its response, unless its outcome is unknown.
    pub end: Option<u64>,
    /// The time at which it takes effect, if it is part of an order.
    pub point: Option<u64>,
    /// Its line in the file, or the number that the caller gave it.
    pub reference: Option<u64>,
}

impl ConsistencyReport {
    /// `history` must be the one that was judged.
    #[must_use]
    pub fn new(history: &History, report: &Report) -> Self {
        Self {
            linearizable: report.holds(Level::Linearizable).keyword(),
            read_your_writes: report.holds(Level::ReadYourWrites).keyword(),
            monotonic_reads: report.holds(Level::MonotonicReads).keyword(),
            sentence: report.sentence(),
            time_unit: if history.unit() == TimeUnit::Microseconds { "microseconds" } else { "order" },
            operations: history.operations().len(),
            keys: report.keys.iter().map(|report| key(history, report)).collect(),
        }
    }
}

fn key(history: &History, report: &KeyReport) -> KeyConsistency {
    let mut order = None;
    let mut blame = None;
    match &report.verdict {
        Verdict::Yes(points) => {
            order = Some(points.iter().map(|point| operation(history, point.operation, Some(point.time))).collect());
        }
        Verdict::No(found) => {
            let operations = operations(history, &found.operations);
            blame = Some(HistoryBlame {
                kind: found.kind.keyword(),
                minimal: found.minimal,
                core: found.core.clone(),
                operations,
            });
        }
        Verdict::Unknown(_) => {}
    }
    KeyConsistency {
        key: report.key.clone(),
        linearizable: report.holds(Level::Linearizable).keyword(),
        sentence: report.sentence(),
        order,
        blame,
        anomalies: report.anomalies.iter().map(|found| anomaly(history, found)).collect(),
    }
}

fn anomaly(history: &History, found: &Anomaly) -> HistoryAnomaly {
    let (versions_behind, microseconds_behind) = match found.kind {
        AnomalyKind::StaleRead { versions_behind, microseconds_behind } => (Some(versions_behind), microseconds_behind),
        _ => (None, None),
    };
    let sentence = found.sentence.clone();
    let operations = operations(history, &found.operations);
    HistoryAnomaly { kind: found.kind.keyword(), sentence, versions_behind, microseconds_behind, operations }
}

fn operations(history: &History, indices: &[usize]) -> Vec<HistoryOperation> {
    indices.iter().map(|&index| operation(history, index, None)).collect()
}

fn operation(history: &History, index: usize, point: Option<u64>) -> HistoryOperation {
    let operation = &history.operations()[index];
    HistoryOperation {
        index,
        client: operation.client.clone(),
        label: label(operation),
        start: operation.invoked.time,
        end: operation.outcome.moment().map(|at| at.time),
        point,
        reference: operation.reference,
    }
}

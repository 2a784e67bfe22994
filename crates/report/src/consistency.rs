//! A summary of the consistency judge's verdict on a run.

use replicarium_consistency::{AnomalyKind, Answer, Level};
use replicarium_session::Session;
use serde::Serialize;

/// The maximum number of anomalies that are spelled out.
const EXAMPLES_LIMIT: usize = 10;

/// Whether what the clients saw is consistent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ConsistencySummary {
    /// Whether every file's history is linearizable.
    #[cfg_attr(feature = "api", tsify(type = "\"yes\" | \"no\" | \"unknown\""))]
    pub linearizable: &'static str,
    /// Whether every client read its own writes.
    #[cfg_attr(feature = "api", tsify(type = "\"yes\" | \"no\" | \"unknown\""))]
    pub read_your_writes: &'static str,
    /// Whether every client's reads were monotonic.
    #[cfg_attr(feature = "api", tsify(type = "\"yes\" | \"no\" | \"unknown\""))]
    pub monotonic_reads: &'static str,
    /// The file that is not linearizable or undecided, if there is one.
    pub file: Option<String>,
    /// The verdict in one sentence.
    pub sentence: String,
    /// What the policy promises about that file, as a sentence.
    pub promise: Option<String>,
    /// The number of stale reads.
    pub stale_reads: usize,
    /// The number of reads that returned a write that was later rolled back.
    pub rolled_back_reads: usize,
    /// The first ten different anomalies, as sentences.
    pub anomalies: Vec<String>,
}

impl ConsistencySummary {
    /// Judges a session's history up to now.
    #[must_use]
    pub fn new(session: &Session) -> Self {
        let report = session.consistency().report;
        let answer = |level| report.holds(level).keyword();
        let file = if report.holds(Level::Linearizable) == Answer::Yes {
            None
        } else {
            report.worst_key().map(|key| key.key.clone())
        };
        let mut anomalies: Vec<String> = Vec::new();
        for (key, anomaly) in report.keys.iter().flat_map(|key| key.anomalies.iter().map(move |one| (key, one))) {
            let sentence = format!("{}: {}", key.key, session.named(anomaly.sentence.clone()));
            if anomalies.len() < EXAMPLES_LIMIT && !anomalies.contains(&sentence) {
                anomalies.push(sentence);
            }
        }
        Self {
            linearizable: answer(Level::Linearizable),
            read_your_writes: answer(Level::ReadYourWrites),
            monotonic_reads: answer(Level::MonotonicReads),
            sentence: session.named(report.sentence()),
            promise: file.as_ref().map(|file| session.consistency_promise(file).sentence),
            file,
            stale_reads: report.anomalies().filter(|one| matches!(one.kind, AnomalyKind::StaleRead { .. })).count(),
            rolled_back_reads: report.anomalies().filter(|one| one.kind == AnomalyKind::RolledBackRead).count(),
            anomalies,
        }
    }
}

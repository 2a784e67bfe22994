//! Metrics as rows of a human-readable table.

use serde::Serialize;

use super::{Metrics, Operations, Times};
use crate::sim::Span;

/// One line of a table of metrics.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Row {
    /// What was measured.
    pub label: String,
    /// The value, as a number with its decimals, or `–` if there is none.
    pub value: String,
    /// The unit; empty for a plain count.
    pub unit: &'static str,
}

fn row(label: impl Into<String>, value: impl Into<String>, unit: &'static str) -> Row {
    Row { label: label.into(), value: value.into(), unit }
}

/// Milliseconds with three decimals, so that no microsecond is hidden.
fn milliseconds(span: Span) -> String {
    let micros = span.as_micros();
    format!("{}.{:03}", micros / 1_000, micros % 1_000)
}

/// Formats `span`, or a dash if `times` has no samples.
fn measured(times: &Times, span: Span) -> String {
    if times.count == 0 { "–".to_owned() } else { milliseconds(span) }
}

fn hundredths(value: u64) -> String {
    format!("{}.{:02}", value / 100, value % 100)
}

impl Metrics {
    /// The metrics as rows of a label, a value and a unit. Rows about things that never happened are omitted.
    #[must_use]
    pub fn rows(&self) -> Vec<Row> {
        let mut rows = Vec::new();
        for (name, operations) in [("Writes", &self.writes), ("Reads", &self.reads), ("Calls", &self.calls)] {
            if operations.started > 0 {
                operation_rows(name, operations, &mut rows);
            }
        }
        if self.reads.started > 0 {
            rows.push(row("Stale reads", self.stale_reads.to_string(), ""));
            rows.push(row("Corrupt reads", self.corrupt_reads.to_string(), ""));
        }
        let behind = self.lags.iter().map(|lag| lag.updates_behind).max();
        let slowest = self.lags.iter().map(|lag| lag.time.p99).max();
        if let (Some(behind), Some(slowest)) = (behind, slowest) {
            rows.push(row("Current replication lag, max", behind.to_string(), "updates"));
            rows.push(row("Replication lag, p99, slowest replica", milliseconds(slowest), "ms"));
        }
        rows.push(row("Failovers", self.failover_count.to_string(), ""));
        if let Some(longest) = self.failovers.iter().max_by_key(|failover| failover.until_primary()) {
            rows.push(row("Longest failover, fault to new primary", milliseconds(longest.until_primary()), "ms"));
            rows.push(row("Suspicion to new primary", milliseconds(longest.from_suspicion()), "ms"));
            let acknowledged = longest.until_acknowledged().map_or_else(|| "–".to_owned(), milliseconds);
            rows.push(row("Fault to first acknowledged write", acknowledged, "ms"));
        }
        for (name, repairs) in [("Copies recreated", &self.repairs), ("Corrupt copies found", &self.rot_repairs)] {
            if repairs.started > 0 {
                rows.push(row(name, repairs.started.to_string(), ""));
                rows.push(row(format!("{name}: longest repair"), measured(&repairs.time, repairs.time.most), "ms"));
            }
        }
        rows.push(row("Messages sent", self.messages_sent.to_string(), ""));
        rows.push(row("Messages lost", self.messages_lost.to_string(), ""));
        rows.push(row("Network traffic", self.sent_bytes.to_string(), "bytes"));
        rows.push(row("Written to disk", self.written_bytes.to_string(), "bytes"));
        rows.push(row("Stored on disk", self.stored_bytes.to_string(), "bytes"));
        let amplification = self.write_amplification_hundredths.map_or_else(|| "–".to_owned(), hundredths);
        rows.push(row("Write amplification", amplification, "×"));
        rows
    }
}

fn operation_rows(name: &str, operations: &Operations, rows: &mut Vec<Row>) {
    let availability = operations.availability_hundredths.map_or_else(|| "–".to_owned(), hundredths);
    rows.push(row(format!("{name}: availability"), availability, "%"));
    rows.push(row(format!("{name}: ok"), operations.ok.to_string(), ""));
    rows.push(row(format!("{name}: refused"), operations.refused.to_string(), ""));
    rows.push(row(format!("{name}: outcome unknown"), operations.unknown.to_string(), ""));
    rows.push(row(format!("{name}: throughput"), hundredths(operations.per_second_hundredths), "per second"));
    rows.push(row(format!("{name}: latency, median"), measured(&operations.latency, operations.latency.median), "ms"));
    rows.push(row(format!("{name}: latency, p99"), measured(&operations.latency, operations.latency.p99), "ms"));
    rows.push(row(format!("{name}: longest gap for a client"), milliseconds(operations.longest_gap), "ms"));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::{CopiesOverTime, Repairs};
    use crate::sim::Time;

    #[test]
    fn what_never_happened_is_left_out() {
        let mut metrics = Metrics {
            from: Time::ZERO,
            until: Time::ZERO,
            writes: Operations::default(),
            reads: Operations::default(),
            calls: Operations::default(),
            stale_reads: 0,
            corrupt_reads: 0,
            damaged_reads: 0,
            lags: Vec::new(),
            failovers: Vec::new(),
            failover_count: 0,
            copies: CopiesOverTime::default(),
            repairs: Repairs::default(),
            rot_repairs: Repairs::default(),
            messages_sent: 0,
            messages_lost: 0,
            sent_bytes: 0,
            written_bytes: 0,
            stored_bytes: 0,
            logged_bytes: 0,
            write_amplification_hundredths: None,
        };
        let always = ["Failovers", "Messages sent", "Messages lost", "Network traffic", "Written to disk"];
        let labels = |metrics: &Metrics| metrics.rows().into_iter().map(|row| row.label).collect::<Vec<String>>();
        assert_eq!(labels(&metrics)[..5], always);
        assert_eq!(labels(&metrics).len(), 7);
        metrics.reads = Operations { started: 1, ok: 1, availability_hundredths: Some(9_950), ..Operations::default() };
        metrics.reads.latency = Times { count: 1, median: Span::from_micros(14_002), ..Times::default() };
        metrics.repairs.started = 1;
        let rows = metrics.rows();
        let value = |label: &str| rows.iter().find(|row| row.label == label).map(|row| row.value.as_str());
        assert_eq!(value("Reads: availability"), Some("99.50"));
        assert_eq!(value("Reads: latency, median"), Some("14.002"));
        assert_eq!((value("Stale reads"), value("Copies recreated")), (Some("0"), Some("1")));
        assert_eq!(value("Copies recreated: longest repair"), Some("–"));
        assert_eq!((value("Writes: ok"), value("Corrupt copies found")), (None, None));
    }
}

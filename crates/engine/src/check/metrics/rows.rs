//! Metrics as rows of a human-readable table.

use serde::Serialize;

use super::{FailoverTimes, Metrics, Operations};
use crate::sim::Span;

/// One line of a table of metrics.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Row {
    /// What was measured.
    pub label: String,
    /// The value, as a number with its decimals.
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

fn hundredths(value: u64) -> String {
    format!("{}.{:02}", value / 100, value % 100)
}

impl Metrics {
    /// The metrics as rows of a label, a value and a unit. Rows with nothing to measure are omitted.
    #[must_use]
    pub fn rows(&self) -> Vec<Row> {
        self.rows_for(true)
    }

    /// Like [`Self::rows`], but without the count of failovers for a design that has no primary to replace.
    #[must_use]
    pub fn rows_for(&self, can_fail_over: bool) -> Vec<Row> {
        let mut rows = Vec::new();
        for (name, operations) in [("Writes", &self.writes), ("Reads", &self.reads), ("Calls", &self.calls)] {
            if operations.started > 0 {
                operation_rows(name, operations, &mut rows);
            }
        }
        // These two also count the reads that instances make for calls.
        if self.reads.ok > 0 || self.stale_reads > 0 || self.corrupt_reads > 0 {
            rows.push(row("Stale reads", self.stale_reads.to_string(), ""));
            rows.push(row("Corrupt reads", self.corrupt_reads.to_string(), ""));
        }
        if let Some(behind) = self.lags.iter().map(|lag| lag.updates_behind).max() {
            let unit = if behind == 1 { "update" } else { "updates" };
            rows.push(row("Current replication lag, max", behind.to_string(), unit));
        }
        if let Some(slowest) = self.lags.iter().filter(|lag| lag.time.count > 0).map(|lag| lag.time.p99).max() {
            rows.push(row("Time to a replica's disk, p99", milliseconds(slowest), "ms"));
        }
        if can_fail_over || self.failover_count > 0 {
            rows.push(row("Failovers", self.failover_count.to_string(), ""));
        }
        if let Some(longest) = self.failovers.iter().map(FailoverTimes::until_primary).max() {
            rows.push(row("Longest failover", milliseconds(longest), "ms"));
        }
        for (name, repairs) in [("Replica rebuilds", &self.repairs), ("Bit rot repairs", &self.rot_repairs)] {
            if repairs.started > 0 {
                rows.push(row(format!("{name}: started"), repairs.started.to_string(), ""));
                rows.push(row(format!("{name}: finished"), repairs.time.count.to_string(), ""));
            }
            if repairs.time.count > 0 {
                rows.push(row(format!("{name}: longest"), milliseconds(repairs.time.most), "ms"));
            }
        }
        rows.push(row("Messages sent", self.messages_sent.to_string(), ""));
        rows.push(row("Messages lost", self.messages_lost.to_string(), ""));
        rows.push(bytes_row("Network traffic", self.sent_bytes));
        if !self.copies.files.is_empty() || self.writes.started > 0 {
            rows.push(bytes_row("Written to disk", self.written_bytes));
            rows.push(bytes_row("Stored on disk", self.stored_bytes));
        }
        rows
    }
}

fn bytes_row(label: &str, bytes: u64) -> Row {
    row(label, bytes.to_string(), if bytes == 1 { "byte" } else { "bytes" })
}

fn operation_rows(name: &str, operations: &Operations, rows: &mut Vec<Row>) {
    if let Some(availability) = operations.availability_hundredths {
        rows.push(row(format!("{name}: availability"), hundredths(availability), "%"));
    }
    rows.push(row(format!("{name}: ok"), operations.ok.to_string(), ""));
    let other_outcomes = [
        ("refused", operations.refused),
        ("outcome unknown", operations.unknown),
        ("still waiting", operations.pending()),
    ];
    for (outcome, count) in other_outcomes {
        if count > 0 {
            rows.push(row(format!("{name}: {outcome}"), count.to_string(), ""));
        }
    }
    if operations.ok > 0 {
        rows.push(row(format!("{name}: throughput"), hundredths(operations.per_second_hundredths), "per second"));
        rows.push(row(format!("{name}: latency, median"), milliseconds(operations.latency.median), "ms"));
        rows.push(row(format!("{name}: latency, p99"), milliseconds(operations.latency.p99), "ms"));
    }
    rows.push(row(format!("{name}: longest gap for a client"), milliseconds(operations.longest_gap), "ms"));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::{CopiesOverTime, Repairs, Times};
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
        let always = ["Failovers", "Messages sent", "Messages lost", "Network traffic"];
        let labels = |metrics: &Metrics| metrics.rows().into_iter().map(|row| row.label).collect::<Vec<String>>();
        assert_eq!(labels(&metrics), always);
        assert_eq!(metrics.rows_for(false), metrics.rows()[1..]);
        metrics.reads = Operations { started: 1, ok: 1, availability_hundredths: Some(9_950), ..Operations::default() };
        metrics.reads.latency = Times { count: 1, median: Span::from_micros(14_002), ..Times::default() };
        metrics.repairs.started = 1;
        let rows = metrics.rows();
        let value = |label: &str| rows.iter().find(|row| row.label == label).map(|row| row.value.as_str());
        assert_eq!(value("Reads: availability"), Some("99.50"));
        assert_eq!(value("Reads: latency, median"), Some("14.002"));
        assert_eq!(value("Stale reads"), Some("0"));
        assert_eq!(value("Replica rebuilds: started"), Some("1"));
        assert_eq!(value("Replica rebuilds: finished"), Some("0"));
        for label in ["Replica rebuilds: longest", "Writes: ok", "Reads: refused", "Bit rot repairs: started"] {
            assert_eq!(value(label), None, "{label}");
        }
    }
}

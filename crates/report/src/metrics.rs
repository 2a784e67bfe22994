//! The metrics of a run.

use replicarium_engine::check::{FailoverTimes, Metrics, Operations, Repairs, ReplicaLag, ServiceMetrics, Times};
use replicarium_session::Session;
use serde::Serialize;

use super::{milliseconds, span_milliseconds};

/// The metrics of a run, from when the initial files were written until now.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MetricsReport {
    /// The start of the measurement, in milliseconds since the simulation began.
    pub from_ms: f64,
    /// The end of the measurement, which is the current time.
    pub until_ms: f64,
    /// Writes and deletions.
    pub writes: OperationsReport,
    /// Reads.
    pub reads: OperationsReport,
    /// Service calls.
    pub calls: OperationsReport,
    /// The number of reads that returned a version older than the last one acknowledged before the read began.
    pub stale_reads: u64,
    /// The number of reads that returned corrupt bytes.
    pub corrupt_reads: u64,
    /// The replication lag of each replica in each group.
    pub lags: Vec<LagReport>,
    /// The most recent failovers and the longest one, oldest first.
    pub failovers: Vec<FailoverReport>,
    /// The total number of failovers.
    pub failover_count: u64,
    /// The number of copies of each file over time.
    pub copies: CopiesReport,
    /// Repairs that rebuilt a copy on another server.
    pub repairs: RepairsReport,
    /// Repairs that replaced a corrupt copy with a good one.
    pub rot_repairs: RepairsReport,
    /// The number of messages sent.
    pub messages_sent: u64,
    /// The number of messages lost, for any reason.
    pub messages_lost: u64,
    /// The bytes sent over all links, including headers.
    pub sent_bytes: u64,
    /// The bytes written to all disks, including headers.
    pub written_bytes: u64,
    /// The bytes of file data currently on all disks.
    pub stored_bytes: u64,
    /// The bytes of file contents that primaries logged for clients.
    pub logged_bytes: u64,
    /// The bytes written to disk per byte logged. Omitted if nothing was logged.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub write_amplification: Option<f64>,
    /// The metrics that the text report shows. Rows with nothing to measure are omitted.
    pub rows: Vec<MetricsRow>,
}

/// The metrics of one service.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ServiceMetricsReport {
    /// Its name.
    pub name: String,
    /// Its calls, including those of its traffic.
    pub calls: OperationsReport,
    /// How many of the successful calls returned a stale copy of its file.
    pub stale_answers: u64,
}

impl ServiceMetricsReport {
    /// The metrics of each service of a session.
    #[must_use]
    pub fn all(session: &Session) -> Vec<Self> {
        session.service_metrics().iter().map(Self::from).collect()
    }
}

impl From<&ServiceMetrics> for ServiceMetricsReport {
    fn from(service: &ServiceMetrics) -> Self {
        Self {
            name: service.name.clone(),
            calls: OperationsReport::from(&service.calls),
            stale_answers: service.stale_answers,
        }
    }
}

/// One line of a table of metrics.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct MetricsRow {
    /// The name of the metric.
    pub label: String,
    /// The value, as a decimal number.
    pub value: String,
    /// The unit; empty for a plain count.
    pub unit: String,
}

/// The metrics for one kind of operation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct OperationsReport {
    /// The number of operations that started.
    pub started: u64,
    /// The number that succeeded before the client timed out.
    pub ok: u64,
    /// The number that were refused or never sent, and so had no effect.
    pub refused: u64,
    /// The number that ended with an unknown outcome.
    pub unknown: u64,
    /// How often an operation was sent again, because it got no answer.
    pub retries: u64,
    /// The percentage of successes among the operations that have finished or hang. Omitted if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub availability_percent: Option<f64>,
    /// Successful operations per second.
    pub per_second: f64,
    /// The latency of successful operations as the client sees it, including retries.
    pub latency: TimesReport,
    /// The longest time that any one client waited without a success, in milliseconds.
    pub longest_gap_ms: f64,
}

/// A distribution of durations, in milliseconds. All fields are zero if there are no samples.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct TimesReport {
    /// The number of samples.
    pub count: u64,
    /// The minimum.
    pub least_ms: f64,
    /// The mean.
    pub mean_ms: f64,
    /// The median, accurate to 1 %.
    pub median_ms: f64,
    /// The 90th percentile, accurate to 1 %.
    pub p90_ms: f64,
    /// The 99th percentile, accurate to 1 %.
    pub p99_ms: f64,
    /// The 99.9th percentile, accurate to 1 %.
    pub p999_ms: f64,
    /// The maximum.
    pub most_ms: f64,
}

/// The replication lag of one replica.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct LagReport {
    /// The replica.
    pub server: String,
    /// The number of the group; 0 is the group of all servers.
    pub group: u16,
    /// The number of the primary's updates that are not yet on the replica's disk.
    pub updates_behind: u64,
    /// The largest lag in updates so far.
    pub most_updates_behind: u64,
    /// The time from when the primary logged an update until it was on the replica's disk.
    pub time: TimesReport,
}

/// A failover.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FailoverReport {
    /// The number of the group; 0 is the group of all servers.
    pub group: u16,
    /// The epoch of the new primary.
    pub epoch: u64,
    /// The new primary.
    pub server: String,
    /// The time at which the new primary took over, in milliseconds since the simulation began.
    pub leads_ms: f64,
    /// The milliseconds from the fault until the new primary took over. If there was no fault, they count from the
    /// start of the election.
    pub until_primary_ms: f64,
    /// The milliseconds from when the old primary was suspected until the new one took over. If it was not suspected,
    /// they count from the start of the election.
    pub from_suspicion_ms: f64,
    /// The milliseconds from the fault to the first acknowledged change. Omitted if there was none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until_acknowledged_ms: Option<f64>,
}

/// Repairs of one kind.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RepairsReport {
    /// The number of repairs that started.
    pub started: u64,
    /// The durations of the finished repairs.
    pub time: TimesReport,
}

/// The number of servers with an intact copy of each file's last acknowledged version on disk, over time.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CopiesReport {
    /// The names of the files.
    pub files: Vec<String>,
    /// The interval between points, in milliseconds.
    pub interval_ms: f64,
    /// The points, oldest first.
    pub points: Vec<CopiesPoint>,
}

/// The numbers of copies at one moment.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CopiesPoint {
    /// The time, in milliseconds since the simulation began.
    pub at_ms: f64,
    /// The number of copies of each file that existed by then, in the order of `files`.
    pub counts: Vec<u16>,
}

impl MetricsReport {
    /// A session's metrics so far.
    #[must_use]
    pub fn new(session: &Session) -> Self {
        let metrics: Metrics = session.metrics();
        let row = |row: replicarium_engine::check::Row| MetricsRow {
            label: row.label,
            value: row.value,
            unit: row.unit.to_owned(),
        };
        let point = |point: &replicarium_engine::check::CopiesAt| CopiesPoint {
            at_ms: milliseconds(point.at),
            counts: point.counts.clone(),
        };
        Self {
            from_ms: milliseconds(metrics.from),
            until_ms: milliseconds(metrics.until),
            writes: OperationsReport::from(&metrics.writes),
            reads: OperationsReport::from(&metrics.reads),
            calls: OperationsReport::from(&metrics.calls),
            stale_reads: metrics.stale_reads,
            corrupt_reads: metrics.corrupt_reads,
            lags: metrics.lags.iter().map(LagReport::from).collect(),
            failovers: metrics.failovers.iter().map(FailoverReport::from).collect(),
            failover_count: metrics.failover_count,
            copies: CopiesReport {
                files: metrics.copies.files.iter().map(|file| session.file_name(*file).to_owned()).collect(),
                interval_ms: span_milliseconds(metrics.copies.interval),
                points: metrics.copies.points.iter().map(point).collect(),
            },
            repairs: RepairsReport::from(&metrics.repairs),
            rot_repairs: RepairsReport::from(&metrics.rot_repairs),
            messages_sent: metrics.messages_sent,
            messages_lost: metrics.messages_lost,
            sent_bytes: metrics.sent_bytes,
            written_bytes: metrics.written_bytes,
            stored_bytes: metrics.stored_bytes,
            logged_bytes: metrics.logged_bytes,
            write_amplification: metrics.write_amplification_hundredths.map(hundredths),
            rows: metrics.rows_for(can_fail_over(session)).into_iter().map(row).collect(),
        }
    }
}

fn can_fail_over(session: &Session) -> bool {
    let services = &session.settings().services;
    let has_primary = !session.world().serves_only() && session.description().has_leader();
    has_primary || services.iter().any(|service| !service.protocol.all_answer())
}

impl From<&Operations> for OperationsReport {
    fn from(operations: &Operations) -> Self {
        Self {
            started: operations.started,
            ok: operations.ok,
            refused: operations.refused,
            unknown: operations.unknown,
            retries: operations.retries,
            availability_percent: operations.availability_hundredths.map(hundredths),
            per_second: hundredths(operations.per_second_hundredths),
            latency: TimesReport::from(&operations.latency),
            longest_gap_ms: span_milliseconds(operations.longest_gap),
        }
    }
}

impl From<&Times> for TimesReport {
    fn from(times: &Times) -> Self {
        Self {
            count: times.count,
            least_ms: span_milliseconds(times.least),
            mean_ms: span_milliseconds(times.mean),
            median_ms: span_milliseconds(times.median),
            p90_ms: span_milliseconds(times.p90),
            p99_ms: span_milliseconds(times.p99),
            p999_ms: span_milliseconds(times.p999),
            most_ms: span_milliseconds(times.most),
        }
    }
}

impl From<&ReplicaLag> for LagReport {
    fn from(lag: &ReplicaLag) -> Self {
        Self {
            server: lag.server.to_string(),
            group: lag.group.0,
            updates_behind: lag.updates_behind,
            most_updates_behind: lag.most_updates_behind,
            time: TimesReport::from(&lag.time),
        }
    }
}

impl From<&FailoverTimes> for FailoverReport {
    fn from(failover: &FailoverTimes) -> Self {
        Self {
            group: failover.group.0,
            epoch: failover.epoch.0,
            server: failover.server.to_string(),
            leads_ms: milliseconds(failover.leads),
            until_primary_ms: span_milliseconds(failover.until_primary()),
            from_suspicion_ms: span_milliseconds(failover.from_suspicion()),
            until_acknowledged_ms: failover.until_acknowledged().map(span_milliseconds),
        }
    }
}

impl From<&Repairs> for RepairsReport {
    fn from(repairs: &Repairs) -> Self {
        Self { started: repairs.started, time: TimesReport::from(&repairs.time) }
    }
}

#[expect(clippy::cast_precision_loss, reason = "the counts of a run are far below 2^53")]
fn hundredths(value: u64) -> f64 {
    value as f64 / 100.0
}

//! Metrics of client operations: availability, throughput, latency, and the longest gap.
//!
//! A gap lasts from a client's request until its next success. If no success follows, the gap ends with the client's
//! last failure, or lasts for as long as a request is waiting. Any success ends a gap, so if a client's requests
//! overlap, a latency can be longer than the longest gap.

use litemap::LiteMap;
use serde::Serialize;

use super::times::{TimeRecorder, Times};
use crate::sim::{NodeId, OperationId, Span, Time};

/// A pending operation hangs once it has waited longer than this, and longer than the slowest success.
const HANGS_AFTER: Span = Span::from_millis(1_000);

/// The metrics for one kind of operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Operations {
    /// How many began.
    pub started: u64,
    /// How many succeeded before the client timed out.
    pub ok: u64,
    /// How many were refused or never sent, and so had no effect.
    pub refused: u64,
    /// How many ended with an unknown outcome.
    pub unknown: u64,
    /// How often one was sent again, because it got no answer.
    pub retries: u64,
    /// The share of successes among the operations that have finished or hang, in hundredths of a percent: 9950 means
    /// 99.5 %. An operation hangs once it has waited for over a second, and longer than the slowest success.
    pub availability_hundredths: Option<u64>,
    /// Successful operations per second, in hundredths.
    pub per_second_hundredths: u64,
    /// The latency of successful operations as the client sees it, including waiting and retries.
    pub latency: Times,
    /// The longest time that any one client waited without a success. A gap starts at a request, or at the last success
    /// if more operations were pending. It ends at the next success, or else at the last failure.
    pub longest_gap: Span,
}

impl Operations {
    /// How many are still waiting for an answer.
    #[must_use]
    pub fn pending(&self) -> u64 {
        self.started.saturating_sub(self.ok + self.refused + self.unknown)
    }
}

/// How an operation ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Ending {
    Ok,
    Refused,
    Unknown,
}

/// One client's current wait for a success.
#[derive(Clone, Copy, Debug, Default)]
struct Gap {
    /// When the wait began.
    since: Option<Time>,
    under_way: u64,
    last_failure: Option<Time>,
}

/// Records the operations of one kind.
#[derive(Clone, Debug, Default)]
pub(super) struct OperationRecorder {
    counts: Operations,
    latency: TimeRecorder,
    under_way: LiteMap<OperationId, Time>,
    gaps: LiteMap<NodeId, Gap>,
    longest_gap: Span,
}

impl OperationRecorder {
    pub fn on_started(&mut self, now: Time, client: NodeId, operation: OperationId) {
        self.counts.started += 1;
        self.under_way.insert(operation, now);
        let gap = self.gaps.entry(client).or_default();
        gap.under_way += 1;
        gap.since.get_or_insert(now);
    }

    pub fn on_retried(&mut self, operation: OperationId) {
        self.counts.retries += u64::from(self.under_way.contains_key(&operation));
    }

    pub fn on_ended(&mut self, now: Time, client: NodeId, operation: OperationId, ending: Ending) {
        // Ignore operations that started before the measurement.
        let Some(started) = self.under_way.remove(&operation) else { return };
        let gap = self.gaps.entry(client).or_default();
        gap.under_way = gap.under_way.saturating_sub(1);
        match ending {
            Ending::Ok => {
                self.counts.ok += 1;
                self.latency.add(now.since(started));
                let since = gap.since.take().unwrap_or(started);
                self.longest_gap = self.longest_gap.max(now.since(since));
                gap.since = (gap.under_way > 0).then_some(now);
                gap.last_failure = None;
            }
            Ending::Refused => {
                self.counts.refused += 1;
                gap.last_failure = Some(now);
            }
            Ending::Unknown => {
                self.counts.unknown += 1;
                gap.last_failure = Some(now);
            }
        }
    }

    pub fn hanging(&self, now: Time) -> u64 {
        let threshold = HANGS_AFTER.max(self.latency.longest());
        self.under_way.values().filter(|started| now.since(**started) > threshold).count() as u64
    }

    pub fn operations(&self, from: Time, until: Time) -> Operations {
        let Operations { ok, refused, unknown, .. } = self.counts;
        let open_gap = |gap: &Gap| {
            let end = if gap.under_way > 0 { Some(until) } else { gap.last_failure };
            Some(end?.since(gap.since?))
        };
        let open = self.gaps.values().filter_map(open_gap).max().unwrap_or(Span::ZERO);
        Operations {
            availability_hundredths: (ok * 10_000).checked_div(ok + refused + unknown + self.hanging(until)),
            per_second_hundredths: ok
                .saturating_mul(100_000_000)
                .checked_div(until.since(from).as_micros())
                .unwrap_or(0),
            latency: self.latency.times(),
            longest_gap: self.longest_gap.max(open),
            ..self.counts
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::ClientId;

    const CLIENT: NodeId = NodeId::Client(ClientId(1));

    #[test]
    fn a_gap_spans_from_the_first_failed_request_to_the_next_success_and_excludes_idle_time() {
        let mut recorder = OperationRecorder::default();
        let at = Time::from_millis;
        recorder.on_started(at(0), CLIENT, OperationId(1));
        recorder.on_ended(at(10), CLIENT, OperationId(1), Ending::Ok);
        recorder.on_started(at(1_000), CLIENT, OperationId(2));
        recorder.on_ended(at(1_800), CLIENT, OperationId(2), Ending::Unknown);
        assert_eq!(recorder.operations(at(0), at(9_000)).longest_gap, Span::from_millis(800));
        recorder.on_started(at(1_900), CLIENT, OperationId(3));
        recorder.on_ended(at(1_920), CLIENT, OperationId(3), Ending::Ok);
        let operations = recorder.operations(at(0), at(10_000));
        assert_eq!(operations.longest_gap, Span::from_millis(920));
        assert_eq!((operations.ok, operations.unknown), (2, 1));
        assert_eq!(operations.availability_hundredths, Some(6_666));
        assert_eq!(operations.per_second_hundredths, 20, "2 in 10 seconds");
        assert_eq!(operations.latency.mean, Span::from_millis(15));
    }
    #[test]
    fn each_outcome_is_counted_once_and_earlier_operations_are_ignored() {
        let mut recorder = OperationRecorder::default();
        let at = Time::from_millis;
        for operation in 1..=7 {
            recorder.on_started(at(0), CLIENT, OperationId(operation));
        }
        recorder.on_retried(OperationId(1));
        recorder.on_retried(OperationId(1));
        recorder.on_retried(OperationId(9));
        let endings = [Ending::Ok, Ending::Refused, Ending::Refused, Ending::Unknown, Ending::Unknown, Ending::Unknown];
        for (operation, ending) in (1..).zip(endings) {
            recorder.on_ended(at(10), CLIENT, OperationId(operation), ending);
        }
        recorder.on_ended(at(10), CLIENT, OperationId(9), Ending::Ok);
        let Operations { started, ok, refused, unknown, retries, availability_hundredths, longest_gap, .. } =
            recorder.operations(at(0), at(50));
        assert_eq!((started, ok, refused, unknown, retries), (7, 1, 2, 3, 2));
        assert_eq!(availability_hundredths, Some(1_666), "one of the six that have ended");
        assert_eq!(longest_gap, Span::from_millis(40), "one is under way since the last ok");
        recorder.on_ended(at(60), CLIENT, OperationId(7), Ending::Refused);
        assert_eq!(recorder.operations(at(0), at(90)).longest_gap, Span::from_millis(50), "nobody waits after 60 ms");
    }
}

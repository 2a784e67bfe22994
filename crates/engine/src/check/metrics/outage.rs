//! Outages: gaps in which no request of any client succeeds.
//!
//! A gap is an outage if at least two of the requests that began in it failed, or waited for longer than one attempt
//! may take. Without any fault, one of them must have failed, because slow successes are no outage.

use std::collections::VecDeque;

use crate::sim::{OperationId, Span, Time};

/// The latest so many are kept.
const OUTAGES_LIMIT: usize = 20;

/// A time in which requests were made, and none succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Outage {
    /// The first unanswered request, or the last success if others were still waiting.
    pub start: Time,
    /// The next success. Until then it is the present, or the last failure if no request is waiting.
    pub end: Time,
    /// Whether a request has succeeded since.
    pub is_over: bool,
}

#[derive(Clone, Copy, Debug)]
struct Gap {
    start: Time,
    /// The first request that began in it.
    first: Option<OperationId>,
    /// When the second one began.
    second_start: Option<Time>,
    /// How many of those have failed.
    failures: u64,
    last_failure: Option<Time>,
}

impl Gap {
    fn new(start: Time) -> Self {
        Self { start, first: None, second_start: None, failures: 0, last_failure: None }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct OutageRecorder {
    ended: VecDeque<Outage>,
    gap: Option<Gap>,
    /// Earlier requests began before the measurement.
    first: Option<OperationId>,
    under_way: u64,
    pub has_seen_fault: bool,
    /// How long one attempt may take. Without it, only failures count.
    pub attempt_time_out: Option<Span>,
}

impl OutageRecorder {
    pub fn on_started(&mut self, now: Time, operation: OperationId) {
        self.first.get_or_insert(operation);
        self.under_way += 1;
        let gap = self.gap.get_or_insert(Gap::new(now));
        if *gap.first.get_or_insert(operation) != operation {
            gap.second_start.get_or_insert(now);
        }
    }

    pub fn on_ended(&mut self, now: Time, operation: OperationId, is_success: bool) {
        if self.first.is_none_or(|first| operation < first) {
            return;
        }
        self.under_way = self.under_way.saturating_sub(1);
        if is_success {
            self.ended.extend(self.until(now).map(|outage| Outage { is_over: true, ..outage }));
            if self.ended.len() > OUTAGES_LIMIT {
                self.ended.pop_front();
            }
            self.gap = (self.under_way > 0).then(|| Gap::new(now));
        } else if let Some(gap) = &mut self.gap {
            gap.last_failure = Some(now);
            gap.failures += u64::from(gap.first.is_some_and(|first| first <= operation));
        }
    }

    pub fn outages(&self, now: Time) -> Vec<Outage> {
        let last_failure = self.gap.and_then(|gap| gap.last_failure).filter(|_| self.under_way == 0);
        self.ended.iter().copied().chain(self.until(last_failure.unwrap_or(now))).collect()
    }

    /// The present gap up to this time, if it is an outage.
    fn until(&self, end: Time) -> Option<Outage> {
        let gap = self.gap?;
        let is_second_late =
            gap.second_start.zip(self.attempt_time_out).is_some_and(|(start, most)| start + most <= end);
        let has_cause = self.has_seen_fault || gap.failures > 0;
        (gap.failures > 1 || (is_second_late && has_cause)).then_some(Outage { start: gap.start, end, is_over: false })
    }
}

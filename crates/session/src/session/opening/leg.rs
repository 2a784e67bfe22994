//! Advances a run through a time interval in small steps.

use replicarium_engine::sim::{Span, Time};

use crate::session::stride::Stride;
use crate::session::{LIMIT_CHECK_INTERVAL, Session, next_multiple};

/// An incremental [`Session::advance`]. It stops at the same time, even if the run reaches a size limit.
#[derive(Clone, Debug)]
pub(super) struct IncrementalAdvance {
    until: Time,
    has_begun: bool,
    stride: Stride,
}

impl IncrementalAdvance {
    pub fn to(until: Time) -> Self {
        Self { until, has_begun: false, stride: Stride::default() }
    }

    /// Advances by one stride, and returns whether it has finished.
    pub fn step(&mut self, session: &mut Session) -> bool {
        let now = session.now();
        if now >= self.until {
            return true;
        }
        let is_check_due = now.since(session.start).as_micros().is_multiple_of(LIMIT_CHECK_INTERVAL.as_micros());
        if (is_check_due || !self.has_begun) && session.check_room().is_err() {
            return true;
        }
        self.has_begun = true;
        let next_check = next_multiple(session.start, now, LIMIT_CHECK_INTERVAL);
        let events = session.events().len();
        session.advance_and_save(self.stride.next_stop(now, self.until.min(next_check)));
        session.end = session.end.max(session.now());
        self.stride.adapt(session.events().len() - events);
        session.now() >= self.until
    }
}

impl Session {
    /// The time elapsed between the start of the run and `at`.
    pub(super) fn since_entry(&self, at: Time) -> Span {
        at.max(self.start).since(self.start)
    }
}

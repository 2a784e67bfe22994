//! Size limits that keep a run from exhausting memory.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::CONTENTS_LIMIT_BYTES;

use super::Session;

/// The maximum number of events in a run, so that it fits into a browser tab's memory. A run can overshoot by up to a
/// second's worth of events.
pub const EVENTS_LIMIT: usize = 2_000_000;

/// [`EVENTS_LIMIT`], unless a unit test has lowered it.
pub(super) fn events_limit() -> usize {
    #[cfg(test)]
    if let Some(limit) = tests::LOWERED_LIMIT.get() {
        return limit;
    }
    EVENTS_LIMIT
}

/// A run has reached a size limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RunIsFull {
    /// It has [`EVENTS_LIMIT`] events.
    #[error(
        "the run reached its limit of {EVENTS_LIMIT} events after {}; stop it by then or reduce the workload",
        Time::ZERO + *room_for
    )]
    Events {
        /// The longest duration, in whole milliseconds from the start, that stays within the limit.
        room_for: Span,
    },
    /// It reached the event limit before the learner could enter.
    #[error(
        "the run reached its limit of {EVENTS_LIMIT} events before its initial files were written; reduce the workload"
    )]
    EventsOfOpening,
    /// It has written [`CONTENTS_LIMIT_BYTES`] bytes of file contents.
    #[error(
        "the run reached its limit of {CONTENTS_LIMIT_BYTES} written bytes after {}; stop it by then or write less",
        Time::ZERO + *room_for
    )]
    Contents {
        /// The longest duration, in whole milliseconds from the start, that stays within the limit.
        room_for: Span,
    },
    /// It reached the byte limit before the learner could enter.
    #[error("the run reached its limit of {CONTENTS_LIMIT_BYTES} written bytes during setup; write less")]
    ContentsOfOpening,
}

impl RunIsFull {
    /// The longest duration that stays within the limit; none if the limit was reached during the opening.
    #[must_use]
    pub fn room_for(self) -> Option<Span> {
        match self {
            Self::Events { room_for } | Self::Contents { room_for } => Some(room_for),
            Self::EventsOfOpening | Self::ContentsOfOpening => None,
        }
    }
}

impl Session {
    /// Checks whether the run may continue.
    ///
    /// # Errors
    ///
    /// If it has [`EVENTS_LIMIT`] events, or a write failed because it has [`CONTENTS_LIMIT_BYTES`] bytes of file
    /// contents. [`Self::advance`] does nothing after that.
    pub fn check_room(&self) -> Result<(), RunIsFull> {
        if let Some(at) = self.world.out_of_room_at() {
            let room_for = self.room_before(at);
            return Err(room_for.map_or(RunIsFull::ContentsOfOpening, |room_for| RunIsFull::Contents { room_for }));
        }
        match self.events().get(events_limit() - 1) {
            None => Ok(()),
            Some(last) => {
                let room_for = self.room_before(last.at);
                Err(room_for.map_or(RunIsFull::EventsOfOpening, |room_for| RunIsFull::Events { room_for }))
            }
        }
    }

    /// The whole milliseconds from the start to just before `full`; none if that falls in the opening.
    fn room_before(&self, full: Time) -> Option<Span> {
        let last = full - Span::from_micros(1);
        (last >= self.start && self.now() > self.start).then(|| {
            let milliseconds = last.since(self.start).as_micros() / 1_000;
            Span::from_millis(milliseconds)
        })
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::sync::Arc;

    use replicarium_scenario::Scenario;

    use super::*;

    thread_local! {
        pub static LOWERED_LIMIT: Cell<Option<usize>> = const { Cell::new(None) };
    }

    #[test]
    fn an_opening_with_too_many_events_stops() {
        LOWERED_LIMIT.set(Some(40_000));
        let text = "version = 2
            cluster.servers = 6
            policy.heartbeat_every = '1 ms'
            network.bandwidth_per_second = '1 kB'
            files = [{ name = 'a', size = '1 MB' }]";
        let mut session = Session::new(&Arc::new(Scenario::parse("x.toml", text).unwrap()), 1);
        let full = session.check_room().expect_err("the run is full");
        assert_eq!(full, RunIsFull::EventsOfOpening);
        assert!(full.to_string().contains("before its initial files were written"), "{full}");
        assert!(session.events().len() < 50_000, "{}", session.events().len());
        session.advance(session.start() + Span::from_millis(1));
        assert_eq!(session.now(), session.start(), "a full run doesn't continue");
    }
}

//! Size limits that keep a run from exhausting memory.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::CONTENTS_LIMIT_BYTES;

use super::Session;

/// The maximum number of events in a run, so that it fits into a browser tab's memory. A run can overshoot by up to a
/// second's worth of events.
pub const EVENTS_LIMIT: usize = 2_000_000;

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
        match self.events().get(EVENTS_LIMIT - 1) {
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

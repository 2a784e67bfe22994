//! Stepping to the next event of the selected kind. It may be far away, so the search runs in slices.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::{Session, Stop};

use super::time_ahead;
use crate::act::{Act, PlaybackAct};
use crate::browser::slice;
use crate::effect::{Effect, Effects};

/// The search horizon for an event of a specific kind.
const FAR: Span = Span::from_millis(60_000);
/// The search horizon for an event of any kind.
const NEAR: Span = Span::from_millis(1_000);
/// The virtual time simulated between checks of the slice's budget.
const SLICE_STEP: Span = Span::from_millis(5);

/// A search in progress.
#[derive(Clone, Copy)]
struct Search {
    /// The search horizon.
    until: Time,
    /// The run's current time and end when the search began.
    from: Time,
    end: Time,
}

#[derive(Default)]
pub(super) struct Stepper {
    stop: Stop,
    search: Option<Search>,
}

impl Stepper {
    /// The kind of event that a step stops at.
    pub(super) fn stop(&self) -> Stop {
        self.stop
    }

    pub(super) fn set_stop(&mut self, stop: Stop) {
        self.stop = stop;
        self.cancel();
    }

    pub(super) fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    pub(super) fn begin(&mut self, session: &Session, limit: Option<Time>) {
        let horizon = if self.stop == Stop::Event { NEAR } else { FAR };
        self.search =
            Some(Search { until: time_ahead(session, horizon, limit), from: session.now(), end: session.end() });
    }

    pub(super) fn cancel(&mut self) {
        self.search = None;
    }

    pub(super) fn slice(&mut self, session: &mut Session, out: &mut Effects) {
        let Some(Search { until, from, end }) = self.search else { return };
        let mut has_time = slice::begin();
        let mut is_found = false;
        while !is_found && session.now() < until && session.check_room().is_ok() && has_time() {
            is_found = session.step_to(self.stop, (session.now() + SLICE_STEP).min(until));
        }
        out.push(Effect::Refresh);
        let is_full = session.check_room().is_err();
        if !is_found && session.now() < until && !is_full {
            return out.later(Act::Playback(PlaybackAct::StepSlice));
        }
        self.search = None;
        if is_found {
            if let Some(event) = session.events().last() {
                out.announce(session.sentence(&event));
            }
        } else if self.stop != Stop::Event {
            // Nothing was found, so return to where the search began.
            session.forget_after(end);
            session.seek(from);
            let horizon = if is_full { "before the run reaches its size limit" } else { "in the next 60 s" };
            out.info(format!("{} {horizon}.", nothing(self.stop)));
        } else if !is_full {
            out.info(format!("{} within 1 s.", nothing(self.stop)));
        }
    }
}

fn nothing(stop: Stop) -> &'static str {
    match stop {
        Stop::Event => "Only routine messages",
        Stop::Message => "No messages",
        Stop::Fault => "No faults",
        Stop::Failover => "No failovers",
        Stop::Loss => "No losses",
        Stop::Repair => "No repairs",
    }
}

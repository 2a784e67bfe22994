//! Stepping to the next event of the selected kind. It may be far away, so the search runs in slices.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::Stop;

use super::Playground;
use crate::act::{Act, PlaybackAct};
use crate::browser::slice;

/// The search horizon for an event of a specific kind.
const FAR: Span = Span::from_millis(60_000);
/// The search horizon for an event of any kind.
const NEAR: Span = Span::from_millis(1_000);
/// The virtual time simulated between checks of the slice's budget.
const SLICE_STEP: Span = Span::from_millis(5);

/// A search in progress.
#[derive(Clone, Copy)]
pub(super) struct Search {
    /// The search horizon.
    until: Time,
    /// The run's current time and end when the search began.
    from: Time,
    end: Time,
}

impl Playground {
    /// Without a leader or a service, there is no failover to step to.
    pub(super) fn hidden_stop(&self) -> Option<Stop> {
        let session = self.session();
        (!session.description().has_leader() && !session.settings().needs_coordinator()).then_some(Stop::Failover)
    }

    pub(super) fn on_step(&mut self, act: &Act) {
        match act {
            Act::Playback(PlaybackAct::Step) => {
                self.play(false);
                self.toast = None;
                let ahead = if self.stop == Stop::Event { NEAR } else { FAR };
                let from = self.session().now();
                let end = self.session().end();
                self.stepping = Some(Search { until: self.bounded(from + ahead), from, end });
                self.step_further();
            }
            Act::Playback(PlaybackAct::StopAt(stop)) => {
                self.stop = *stop;
                self.stepping = None;
            }
            Act::Playback(PlaybackAct::StepSlice) => self.step_further(),
            Act::Playback(PlaybackAct::StopStep) => self.stepping = None,
            _ => {}
        }
    }

    fn step_further(&mut self) {
        let Some(Search { until, from, end }) = self.stepping else { return };
        if self.playing {
            // The user resumed playback meanwhile.
            self.stepping = None;
            return;
        }
        let mut has_time = slice::begin();
        let stop = self.stop;
        let session = self.runs.session_mut();
        let mut is_found = false;
        while !is_found && session.now() < until && session.check_room().is_ok() && has_time() {
            is_found = session.step_to(stop, (session.now() + SLICE_STEP).min(until));
        }
        let should_continue = !is_found && session.now() < until && session.check_room().is_ok();
        let has_failed = !should_continue && !is_found && stop != Stop::Event;
        let is_full = session.check_room().is_err();
        if has_failed {
            // Nothing was found, so return to where the search began.
            let session = self.runs.session_mut();
            session.forget_after(end);
            session.seek(from);
        }
        self.refresh();
        if should_continue {
            self.later(Act::Playback(PlaybackAct::StepSlice));
            return;
        }
        self.stepping = None;
        if is_found {
            let last = self.session().events().last().map(|event| self.session().sentence(&event));
            self.pending_announcements.extend(last);
            self.schedule_announcement();
        }
        match (is_found, has_failed, is_full) {
            // Reaching the size limit is reported elsewhere.
            (true, ..) | (false, false, true) => {}
            (false, false, false) => self.notify(format!("{} within 1 s.", nothing(stop)), false),
            (false, true, false) => self.notify(format!("{} in the next 60 s.", nothing(stop)), false),
            (false, true, true) => {
                self.notify(format!("{} before the run reaches its size limit.", nothing(stop)), false);
            }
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

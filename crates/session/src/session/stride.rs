//! An adaptive step size in virtual time, chosen so that each step has a modest number of events.

use replicarium_engine::sim::{Span, Time};

/// The target range of events per step. The stride grows below it and shrinks above it.
const EVENTS: (usize, usize) = (50, 200);
/// The bounds of the stride.
const SHORTEST: Span = Span::from_micros(20);
const LONGEST: Span = Span::from_millis(20);

/// The length of the next step. It affects only responsiveness, never the events of the run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stride(Span);

impl Default for Stride {
    fn default() -> Self {
        Self(Span::from_millis(1))
    }
}

impl Stride {
    /// The end of a step that starts at `now`, capped at `until`.
    pub fn next_stop(self, now: Time, until: Time) -> Time {
        (now + self.0).min(until)
    }

    /// Adjusts the stride to the number of events in the last step.
    pub fn adapt(&mut self, events: usize) {
        let micros = self.0.as_micros();
        let next = match events {
            few if few < EVENTS.0 => micros * 2,
            many if many > EVENTS.1 => micros / 2,
            _ => micros,
        };
        self.0 = Span::from_micros(next.clamp(SHORTEST.as_micros(), LONGEST.as_micros()));
    }
}

//! Advances the session within each frame's time budget.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::Session;

use super::time_ahead;
use crate::browser::dom;
use crate::stage::snapshot::Snapshot;
use crate::time::speed::{Pacer, REAL_TIME};
use crate::time::throttle::{Due, UpdateThrottle};

/// The real time that a frame may spend on simulation. The rest is for drawing.
const BUDGET_MS: f64 = 6.0;

/// The virtual time simulated before the first budget check. It doubles while steps take negligible time.
const STEP: Span = Span::from_micros(500);
const NEGLIGIBLE_MS: f64 = 0.5;

pub(crate) enum FrameOutcome {
    Idle,
    Advanced(Due),
    /// The simulation is deferred, and the messages are drawn ahead of it.
    DrawOnly {
        due: Due,
        backlog: Span,
        skips_painting: bool,
    },
    /// The frame made up deferred time, so only the messages move.
    CatchingUp {
        backlog: Span,
    },
    /// The run has reached its size limit.
    Full,
}

/// State carried between frames. In a large cluster, a frame either draws or simulates.
#[derive(Default)]
pub(super) struct FrameClock {
    pacer: Pacer,
    throttle: UpdateThrottle,
    /// The virtual time that draw-only frames skipped and later frames have yet to make up.
    backlog: Span,
    /// The real time needed to simulate one frame.
    simulation_ms: f64,
}

impl FrameClock {
    pub(super) fn reset(&mut self) {
        self.pacer.pause();
        self.backlog = Span::ZERO;
    }

    pub(super) fn is_behind(&self) -> bool {
        self.pacer.is_behind()
    }

    pub(super) fn take_due(&mut self, snapshot: &Snapshot) -> Due {
        self.throttle.at(dom::now_ms(), snapshot.is_crowded())
    }

    pub(super) fn hurry(&mut self) {
        self.throttle.hurry();
    }

    pub(super) fn frame(
        &mut self,
        at_ms: f64,
        speed: usize,
        session: &mut Session,
        snapshot: &Snapshot,
        limit: Option<Time>,
    ) -> FrameOutcome {
        let span = self.pacer.frame(at_ms, speed);
        if span == Span::ZERO {
            return FrameOutcome::Idle;
        }
        let has_backlog = self.backlog > Span::ZERO;
        let due = if has_backlog { Due::default() } else { self.take_due(snapshot) };
        if !has_backlog && self.is_draw_only(due, session, snapshot) {
            self.backlog = span;
            // At this speed a message arrives within a frame or two, so its motion is invisible.
            return FrameOutcome::DrawOnly { due, backlog: span, skips_painting: speed <= REAL_TIME };
        }
        let span = span + self.catch_up(span);
        let from = session.now();
        let until = time_ahead(session, span, limit);
        let took_ms = simulate(session, until);
        self.pacer.record_progress(span, session.now().since(from));
        if session.check_room().is_err() {
            FrameOutcome::Full
        } else if has_backlog {
            self.simulation_ms = took_ms / 1.5;
            FrameOutcome::CatchingUp { backlog: self.backlog }
        } else {
            self.simulation_ms = took_ms;
            FrameOutcome::Advanced(due)
        }
    }

    /// Whether this frame only draws and defers its simulation, because doing both is too slow in a large cluster.
    fn is_draw_only(&self, due: Due, session: &Session, snapshot: &Snapshot) -> bool {
        self.simulation_ms * 2.0 < BUDGET_MS
            && snapshot.is_crowded()
            && (!due.is_none() || snapshot.is_due(session, due))
    }

    /// The deferred time to make up in this frame: at most half of the frame's own, so that no frame is slow.
    fn catch_up(&mut self, own: Span) -> Span {
        let extra = self.backlog.min(Span::from_micros(own.as_micros().div_ceil(2)));
        self.backlog = Span::from_micros(self.backlog.as_micros() - extra.as_micros());
        extra
    }
}

/// Advances as far as the budget allows, and returns the milliseconds that it took.
fn simulate(session: &mut Session, until: Time) -> f64 {
    let began_ms = dom::now_ms();
    let mut step = STEP;
    let mut passed_ms = 0.0;
    while session.now() < until && session.check_room().is_ok() && passed_ms < BUDGET_MS {
        session.advance((session.now() + step).min(until));
        let took_ms = dom::now_ms() - began_ms - passed_ms;
        passed_ms += took_ms;
        if took_ms < NEGLIGIBLE_MS {
            step = Span::from_micros(step.as_micros() * 2);
        }
    }
    passed_ms
}

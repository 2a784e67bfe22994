//! Advances the session within each frame's time budget.

use replicarium_engine::sim::Span;

use super::Playground;
use crate::browser::{dom, memory};
use crate::time::speed::REAL_TIME;
use crate::time::throttle::Due;

/// The real time that a frame may spend on simulation. The rest is for drawing.
const BUDGET_MS: f64 = 6.0;

/// The virtual time simulated before the first budget check. It doubles while steps take negligible time.
const STEP: Span = Span::from_micros(500);
const NEGLIGIBLE_MS: f64 = 0.5;

/// State carried between frames. In a large cluster, a frame either draws or simulates.
#[derive(Default)]
pub(super) struct Frames {
    /// The virtual time that draw-only frames skipped and later frames have yet to make up.
    pub(super) backlog: Span,
    /// The real time needed to simulate one frame.
    ran_ms: f64,
    /// Whether this frame skips repainting the messages.
    pub(super) is_resting: bool,
}

impl Playground {
    /// Whether this frame only draws and defers its simulation, because doing both is too slow in a large cluster. The
    /// messages keep moving meanwhile.
    fn is_draw_only(&self, due: Due) -> bool {
        self.frames.ran_ms * 2.0 < BUDGET_MS
            && self.scene.is_crowded()
            && (!due.is_none() || self.scene.is_due(self.runs.session(), due))
    }

    /// The deferred time to make up in this frame: at most half of the frame's own, so that no frame is slow.
    fn catch_up(&mut self, own: Span) -> Span {
        let extra = self.frames.backlog.min(Span::from_micros(own.as_micros().div_ceil(2)));
        self.frames.backlog = Span::from_micros(self.frames.backlog.as_micros() - extra.as_micros());
        extra
    }

    /// Simulates one frame, as far as the budget allows; returns whether more than the messages changed.
    pub(super) fn frame(&mut self, at_ms: f64) -> bool {
        self.frame = None;
        if !self.playing {
            return false;
        }
        let span = self.pacer.frame(at_ms, self.speed);
        if span.as_micros() == 0 {
            return false;
        }
        let has_backlog = self.frames.backlog > Span::ZERO;
        let due = if has_backlog { Due::default() } else { self.throttle.at(dom::now_ms(), self.scene.is_crowded()) };
        if !has_backlog && self.is_draw_only(due) {
            let has_more = self.refresh_due(due);
            self.frames.backlog = span;
            self.scene.look_ahead(span);
            // At this speed a message arrives within a frame or two, so its motion is invisible.
            self.frames.is_resting = self.speed <= REAL_TIME;
            return has_more;
        }
        let span = span + self.catch_up(span);
        memory::grow_ahead();
        let began_ms = dom::now_ms();
        let from = self.session().now();
        let until = self.bounded(self.session().now() + span);
        let session = self.runs.session_mut();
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
        let passed = session.now().since(from);
        let is_full = session.check_room().is_err();
        self.pacer.record_progress(span, passed);
        if is_full {
            self.play(false);
            return true;
        }
        self.frames.ran_ms = if has_backlog { passed_ms / 1.5 } else { passed_ms };
        let has_more = if has_backlog {
            self.scene.follow_messages(self.runs.session());
            self.scene.look_ahead(self.frames.backlog);
            false
        } else {
            self.refresh_due(due)
        };
        self.pause_at_bound(from);
        // If playback stopped, the whole page needs rendering.
        has_more || !self.playing
    }
}

//! Animation frames for as long as something moves.

use gloo::render::{AnimationFrame, request_animation_frame};
use yew::Callback;

use crate::browser::dom;

/// The longest that a frame counts for, so that a suspended tab doesn't jump ahead.
const FRAME_MS_LIMIT: f64 = 100.0;

#[derive(Default)]
pub(crate) struct Ticker {
    frame: Option<AnimationFrame>,
    last_frame_ms: Option<f64>,
}

impl Ticker {
    /// Whether the visitor wants results at once.
    pub(crate) fn is_motion_reduced() -> bool {
        dom::media("(prefers-reduced-motion: reduce)")
    }

    /// Asks for the next frame, or cancels it.
    pub(crate) fn keep_going(&mut self, is_moving: bool, on_frame: Callback<f64>) {
        if !is_moving {
            *self = Self::default();
        } else if self.frame.is_none() {
            self.frame = Some(request_animation_frame(move |at_ms| on_frame.emit(at_ms)));
        }
    }

    /// Takes a frame, and returns its length in milliseconds.
    pub(crate) fn frame(&mut self, at_ms: f64) -> f64 {
        self.frame = None;
        (at_ms - self.last_frame_ms.replace(at_ms).unwrap_or(at_ms)).clamp(0.0, FRAME_MS_LIMIT)
    }
}

//! What all parts of the player share: its options, whether time passes, the notice and the effects.

use super::effect::{Effect, Report};
use crate::options::Options;

/// The factors of *Slow*, *Normal* and *Fast*.
const SPEEDS: [f64; 3] = [0.5, 1.0, 4.0];
const NORMAL_SPEED: usize = 1;
/// A stream pauses after this time without a press, so that a forgotten tab costs no power.
const IDLE_MS_LIMIT: f64 = 120_000.0;

#[derive(Clone, Copy)]
pub(crate) struct Playback {
    pub(crate) is_playing: bool,
    pub(crate) is_visible: bool,
    /// Screen readers hear the caption only of a figure that is in use.
    pub(crate) is_announced: bool,
    /// An index of [`SPEEDS`].
    pub(crate) speed: usize,
}

impl Playback {
    pub(super) fn speed_factor(self) -> f64 {
        SPEEDS[self.speed]
    }

    /// Plays or pauses because the visitor has done something.
    pub(super) fn set_playing(&mut self, is_playing: bool) {
        self.is_playing = is_playing;
        self.is_announced = true;
    }
}

pub(super) struct Context {
    pub(super) options: Options,
    pub(super) playback: Playback,
    pub(super) reduces_motion: bool,
    pub(super) notice: Option<String>,
    pub(super) effects: Vec<Effect>,
    /// How long a stream has run since the visitor last pressed something.
    pub(super) idle_ms: f64,
}

impl Context {
    pub(super) fn new(options: Options, reduces_motion: bool) -> Self {
        let playback = Playback {
            is_playing: options.autoplay && !reduces_motion,
            is_visible: options.is_in_page(),
            is_announced: options.is_in_page(),
            speed: NORMAL_SPEED,
        };
        Self { options, playback, reduces_motion, notice: None, effects: Vec::new(), idle_ms: 0.0 }
    }

    pub(super) fn show_notice(&mut self, text: String) {
        self.notice = Some(text);
        self.effects.push(Effect::StartNoticeTimer);
    }

    pub(super) fn pause_if_idle(&mut self, frame_ms: f64) {
        self.idle_ms += frame_ms;
        if self.idle_ms >= IDLE_MS_LIMIT {
            self.playback.is_playing = false;
            self.notice = Some("The visitors are paused after two idle minutes. Press Play to go on.".to_owned());
            self.effects.push(Effect::Draw);
        }
    }

    pub(super) fn report(&mut self, report: Report) {
        self.effects.push(Effect::Report(report));
    }

    pub(super) fn set_speed(&mut self, index: usize) {
        self.playback.speed = index.min(SPEEDS.len() - 1);
        if self.options.is_front {
            self.effects.push(Effect::SaveSpeed(self.playback.speed));
        }
    }
}

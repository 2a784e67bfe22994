//! The trials behind a service's verdict are too slow for a frame, so a story in the table stops until they have run.

use super::Run;

/// When the verdicts are tried again.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Trials {
    InFrame,
    AfterFrame,
    /// A frame has left them for [`Run::show_verdicts`].
    Due,
}

impl Run {
    /// Sets whether a frame leaves the trials for [`Self::show_verdicts`].
    pub(crate) fn defer_verdicts(&mut self, are_deferred: bool) {
        if !self.awaits_verdicts() {
            self.trials = if are_deferred { Trials::AfterFrame } else { Trials::InFrame };
        }
    }

    /// If so, neither time nor the picture moves.
    pub(crate) fn awaits_verdicts(&self) -> bool {
        self.trials == Trials::Due
    }

    /// Runs the trials that a frame has left, and shows its picture.
    pub(crate) fn show_verdicts(&mut self) {
        if !self.awaits_verdicts() {
            return;
        }
        if self.is_caption_current() {
            self.show_change();
        } else {
            self.update_verdicts();
        }
    }

    /// Stops the run if it needs trials that a frame must not run.
    pub(super) fn stop_for_verdicts(&mut self) {
        if self.trials == Trials::AfterFrame && !self.verdicts.are_current(&self.session) {
            self.trials = Trials::Due;
        }
    }

    pub(super) fn update_verdicts(&mut self) {
        self.verdicts = self.verdicts.updated(&self.session, &self.view);
        if self.awaits_verdicts() {
            self.trials = Trials::AfterFrame;
        }
    }
}

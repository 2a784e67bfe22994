//! The timeline's flags for losses and violated invariants.

use replicarium_session::analysis::Loss;

use super::Playground;
use crate::labels::Shared;
use crate::time::flags::{self, Flag};

/// The flags, and the inputs they were built from.
pub(super) struct Flags {
    pub(super) shown: Shared<Vec<Flag>>,
    losses: Vec<Loss>,
    broken: usize,
    is_complete: bool,
}

impl Default for Flags {
    fn default() -> Self {
        Self { shown: Shared::new(Vec::new()), losses: Vec::new(), broken: 0, is_complete: true }
    }
}

impl Playground {
    /// Rebuilds the flags if the losses or violations have changed.
    pub(super) fn update_flags(&mut self) {
        let losses = self.visible_losses();
        let broken = if self.hides_explanations() { 0 } else { self.broken.len() };
        // A loss gets its flag only once the run has reached it.
        let is_reached = |loss: &Loss| self.diagram.causality.event(self.runs.session(), loss.carried_out).is_some();
        let is_complete = || losses.last().is_none_or(is_reached);
        if losses == self.flags.losses && broken == self.flags.broken && (self.flags.is_complete || !is_complete()) {
            return;
        }
        let shown = if losses.is_empty() && broken == 0 {
            Vec::new()
        } else {
            flags::flags(self.runs.session(), &self.diagram.causality, &self.broken)
        };
        self.flags = Flags { shown: Shared::new(shown), is_complete: is_complete(), losses, broken };
    }

    /// The losses to show. They are hidden while an exercise may ask about them.
    pub(super) fn visible_losses(&self) -> Vec<Loss> {
        if self.hides_explanations() { Vec::new() } else { self.diagram.causality.losses().to_vec() }
    }
}

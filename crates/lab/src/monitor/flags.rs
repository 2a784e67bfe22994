//! The timeline's flags for losses and violated invariants.

use replicarium_session::Session;
use replicarium_session::analysis::{Causality, Loss};

use crate::labels::Shared;
use crate::time::flags::{self, Flag};
use crate::violations::ViolationView;

/// The flags, and the inputs they were built from.
pub(super) struct Flags {
    list: Shared<Vec<Flag>>,
    losses: Vec<Loss>,
    violation_count: usize,
    is_complete: bool,
}

impl Default for Flags {
    fn default() -> Self {
        Self { list: Shared::new(Vec::new()), losses: Vec::new(), violation_count: 0, is_complete: true }
    }
}

impl Flags {
    pub(super) fn list(&self) -> Shared<Vec<Flag>> {
        self.list.clone()
    }

    /// Rebuilds the flags if the losses or violations have changed.
    pub(super) fn sync(
        &mut self,
        session: &Session,
        causality: &Causality,
        losses: &[Loss],
        violations: &[ViolationView],
    ) {
        // A loss gets its flag only once the run has reached it.
        let is_complete = || losses.last().is_none_or(|loss| causality.event(session, loss.carried_out).is_some());
        if losses == self.losses && violations.len() == self.violation_count && (self.is_complete || !is_complete()) {
            return;
        }
        let is_empty = losses.is_empty() && violations.is_empty();
        let list = if is_empty { Vec::new() } else { flags::flags(session, causality, violations) };
        *self = Self {
            list: Shared::new(list),
            losses: losses.to_vec(),
            violation_count: violations.len(),
            is_complete: is_complete(),
        };
    }
}

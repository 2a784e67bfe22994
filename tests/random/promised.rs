//! The policy's guarantees to clients, given the faults injected so far.

use replicarium_engine::replication::{Acks, ReadsAnywhere, ReadsForward};
use replicarium_engine::world::Command;

use super::options::{Family, Options};
use super::registers::{Current, Promised};

/// The injected faults that void a guarantee.
#[derive(Clone, Copy, Debug, Default)]
pub struct InjectedFaults {
    /// Lost disks and corrupt copies. Removed servers count too, since they may have been down.
    losses: usize,
    /// Whether an operator promoted a server, which may have lacked updates.
    promoted_manually: bool,
    clocks_were_set: bool,
    /// Whether a link duplicated messages. A very late duplicate outlives its idempotency key, and one duplicate may be
    /// refused while the other is applied.
    messages_were_duplicated: bool,
}

impl InjectedFaults {
    pub fn note(&mut self, command: &Command) {
        match command {
            Command::Kill { .. } | Command::Wipe { .. } | Command::Rot { .. } | Command::RemoveServer { .. } => {
                self.losses += 1;
            }
            Command::Promote { .. } => self.promoted_manually = true,
            Command::SkewClock { offset_us, drift_ppm, .. } => {
                self.clocks_were_set |= (*offset_us, *drift_ppm) != (0, 0);
            }
            Command::SetLink { quality, .. } => self.messages_were_duplicated |= quality.duplicate_per_mille > 0,
            _ => {}
        }
    }

    /// The current guarantees. Once the cluster is at rest, a read needs no lease to see the last write.
    pub fn promised(&self, options: &Options, at_rest: bool) -> Promised {
        let promises = options.settings.policy.promises();
        let is_anywhere = promises.reads_anywhere == ReadsAnywhere::AsFromPrimary;
        let current = if is_anywhere { Current::Anywhere } else { Current::AtPrimary };
        if options.family.base() == Family::Calm {
            return Promised { changes_are_kept: true, current, refusals_are_final: true };
        }
        // A retry without an idempotency key may be applied twice, and the second time after later writes.
        let is_done_once = !self.messages_were_duplicated
            && options.settings.clients.iter().all(|client| client.with_key || client.attempts == 1);
        let survived = if let Acks::Count(count) = promises.acks.by { count } else { 0 };
        let keeps =
            promises.acks.disk_losses_survived(0).is_some() && !self.promoted_manually && self.losses <= survived;
        let has_lease = promises.reads == ReadsForward::UnderLease;
        let is_current = has_lease && !self.clocks_were_set && self.losses == 0;
        Promised {
            changes_are_kept: keeps && is_done_once,
            current: if at_rest || is_current { current } else { Current::Nobody },
            refusals_are_final: !self.messages_were_duplicated,
        }
    }
}

//! Servers that stop taking part: a primary without its coordinator, and a replica whose log has diverged.

use super::{Fact, PrimaryReplica, RecordOut};
use crate::replication::Epoch;
use crate::sim::{ServerId, Time};

impl PrimaryReplica {
    pub(super) fn serves_clients(&self) -> bool {
        self.leadership.as_ref().is_some_and(|leadership| !leadership.is_suspended)
    }

    /// A primary takes no requests while the coordinator is silent. It keeps tracking its peers, so it can resume in
    /// the same epoch.
    pub(super) fn watch_coordinator(&mut self, now: Time, out: &mut RecordOut) {
        let (Some(leadership), Some(after)) = (&mut self.leadership, self.identity.control.step_down_after) else {
            return;
        };
        let is_late = now >= self.confirmed_at + after;
        if core::mem::replace(&mut leadership.is_suspended, is_late) != is_late {
            out.fact(if is_late { Fact::LostCoordinator } else { Fact::RegainedCoordinator });
        }
    }

    /// Whether this replica ignores the primary, because following it would discard updates.
    pub(super) fn stands_aside(
        &mut self,
        primary: ServerId,
        epoch: Epoch,
        would_discard: bool,
        out: &mut RecordOut,
    ) -> bool {
        if would_discard && self.identity.control.keep_diverged && self.diverged_in != Some(epoch) {
            self.diverged_in = Some(epoch);
            out.fact(Fact::Diverged { primary });
        }
        self.diverged_in == Some(epoch)
    }
}

//! A leader whose disk has stalled can commit nothing, but its heartbeats keep the others from replacing it.

use super::{Fact, Raft, RaftOut};
use crate::sim::Time;

impl Raft {
    /// Counts heartbeat intervals rather than reading the clock, which may jump.
    pub(super) fn watch_disk(&mut self, now: Time, out: &mut RaftOut) {
        if self.after_sync.is_synced() {
            return;
        }
        self.unsynced_intervals += 1;
        if self.is_disk_stalled() && self.leadership().is_some() {
            out.fact(Fact::DiskTimedOut);
            self.become_follower(now, self.term, out);
        }
    }

    /// Such a server starts no election. It could not store its vote, and its higher term would depose the new leader.
    pub(super) fn is_disk_stalled(&self) -> bool {
        let control = &self.identity.control;
        // The first interval began before the write.
        let waited_us = self.unsynced_intervals.saturating_sub(1).saturating_mul(control.heartbeat_every.as_micros());
        control.disk_timeout.is_some_and(|timeout| waited_us >= timeout.as_micros())
    }
}

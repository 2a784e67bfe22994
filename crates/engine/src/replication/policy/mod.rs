//! The settings for failure handling, which apply to every protocol.

mod change;
mod failover;
mod form;
mod remedy;
mod standbys;
mod storage;

use serde::{Deserialize, Serialize};

pub use change::ControlChange;
pub use failover::{AfterRestart, Successor};
pub use form::ControlForm;
pub use remedy::ControlRemedy;
pub use standbys::Standbys;
pub use storage::{SyncPolicy, UnsyncedIn};

use super::Detector;
use super::timing::DEFAULT_UNIT;
use crate::sim::{SERVERS_LIMIT, Span};

/// The failure detector's timeout with the default heartbeats.
const DEFAULT_TIMEOUT: Span = Span::from_millis(160);

/// Who names a new primary when the old one is suspected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Failover {
    /// The coordinator, at once.
    Automatic,
    /// An operator, by hand.
    Manual,
}

/// How the servers and the coordinator detect and handle failures, for every protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(clippy::struct_excessive_bools, reason = "each rule is a switch of its own")]
pub struct ControlPolicy {
    /// Who names a new primary.
    pub failover: Failover,
    /// Whether a server verifies the checksum of what it reads from its disk.
    pub checksums: bool,
    /// How long a primary may serve reads after the coordinator last confirmed it, by the primary's own clock. With
    /// `None` it serves reads as long as it believes it is the primary.
    pub read_lease: Option<Span>,
    /// How often each server sends a heartbeat.
    pub heartbeat_every: Span,
    /// How the coordinator detects a failed server.
    pub detector: Detector,
    /// How often each server checks one of its copies for rot. `None` turns scrubbing off.
    pub scrub_every: Option<Span>,
    /// How long a server must be suspected before its copies are recreated elsewhere.
    pub repair_after: Span,
    /// How many servers may be brought up to date at once for a repair, over all groups.
    pub repairs_at_once: usize,
    /// Whether a group that has lost all its in-sync servers promotes the best server that answers, without waiting for
    /// the others that may still have its data (Kafka's `unclean.leader.election.enable`).
    #[serde(default)]
    pub unclean_election: bool,
    /// Whether a leader that changes its group's membership must first commit an entry of its own term. It applies only
    /// to groups that elect their own leader.
    #[serde(default = "on")]
    pub commit_before_change: bool,
    /// When servers sync their disks.
    #[serde(default)]
    pub sync: SyncPolicy,
    /// Where writes wait until they are synced.
    #[serde(default)]
    pub unsynced_in: UnsyncedIn,
    /// Whose acks count where a write waits for a number of them.
    #[serde(default)]
    pub standbys: Standbys,
    /// How long a primary keeps a write that waits for no replica and no disk in its own memory.
    #[serde(default)]
    pub write_delay: Span,
    /// Whether a primary sends only the updates that are on its own disk.
    #[serde(default)]
    pub send_after_sync: bool,
    /// Whether readers see a write at the primary before it is acknowledged.
    #[serde(default)]
    pub visible_before_ack: bool,
    /// Whether a new primary serves reads before enough replicas have its log.
    #[serde(default)]
    pub serve_unconfirmed: bool,
    /// Whether a replica keeps the updates that its new primary lacks, and so stops following it.
    #[serde(default)]
    pub keep_diverged: bool,
    /// How long a primary serves clients after it last heard from the coordinator.
    #[serde(default)]
    pub step_down_after: Option<Span>,
    /// How long a write may wait for the disk before an elected leader steps down. With `None` it remains the leader.
    #[serde(default)]
    pub disk_timeout: Option<Span>,
    /// Whether a quorum read is answered only after its result is on the disks of a whole read quorum.
    #[serde(default)]
    pub blocking_read_repair: bool,
    /// How long a server of a quorum group keeps a hint. With `None` it keeps it until it is delivered.
    #[serde(default)]
    pub hint_lifetime: Option<Span>,
    /// Which server the coordinator promotes.
    #[serde(default)]
    pub successor: Successor,
    /// What happens to a primary that restarts before it is suspected.
    #[serde(default)]
    pub after_restart: AfterRestart,
    /// Whether a running primary continues after a manual promotion of another server.
    #[serde(default)]
    pub keep_old_primary: bool,
    /// The maximum number of replicas in the in-sync set.
    #[serde(default = "every_server")]
    pub sync_replicas: usize,
    /// Whether silent servers stay in the in-sync set while writes would be refused without them.
    #[serde(default)]
    pub keep_min_in_sync: bool,
    /// Whether a primary notices the crash of a replica's process without a timeout.
    #[serde(default)]
    pub notice_disconnects: bool,
    /// How many nodes of the coordinator must miss a primary before it is suspected. With 0 their leader decides alone.
    #[serde(default)]
    pub suspicion_quorum: usize,
    /// Whether [`Self::repairs_at_once`] also limits the repairs of adjustable files when it has its default value. Any
    /// other value always does.
    #[serde(default)]
    pub limits_all_repairs: bool,
    /// Whether a replica that answers also leaves the in-sync set once it has lacked an update for too long.
    #[serde(default)]
    pub drop_lagging: bool,
    /// How long unsynced writes wait in the process before they go to the page cache. With `None` they stay there.
    #[serde(default)]
    pub write_out_after: Option<Span>,
}

impl ControlPolicy {
    /// Whether `repairs_at_once` was set, and so applies beyond the ring.
    #[must_use]
    pub fn limits_adjustable_repairs(&self) -> bool {
        self.limits_all_repairs || self.repairs_at_once != Self::default().repairs_at_once
    }
}

const fn every_server() -> usize {
    SERVERS_LIMIT
}

const fn on() -> bool {
    true
}

impl Default for ControlPolicy {
    fn default() -> Self {
        Self {
            failover: Failover::Automatic,
            checksums: true,
            read_lease: None,
            heartbeat_every: DEFAULT_UNIT,
            detector: Detector::TimeOut { after: DEFAULT_TIMEOUT },
            scrub_every: None,
            repair_after: Span::from_millis(1_000),
            repairs_at_once: 2,
            unclean_election: false,
            commit_before_change: true,
            sync: SyncPolicy::Always,
            unsynced_in: UnsyncedIn::PageCache,
            standbys: Standbys::default(),
            write_delay: Span::ZERO,
            send_after_sync: false,
            visible_before_ack: false,
            serve_unconfirmed: false,
            keep_diverged: false,
            step_down_after: None,
            disk_timeout: None,
            blocking_read_repair: false,
            hint_lifetime: None,
            successor: Successor::BestInSync,
            after_restart: AfterRestart::Elect,
            keep_old_primary: false,
            sync_replicas: every_server(),
            keep_min_in_sync: false,
            notice_disconnects: false,
            suspicion_quorum: 0,
            limits_all_repairs: false,
            drop_lagging: false,
            write_out_after: None,
        }
    }
}

impl ControlPolicy {
    /// Whether a write counts as on disk before it is synced.
    #[must_use]
    pub fn defers_syncs(&self) -> bool {
        self.sync != SyncPolicy::Always
    }

    /// The failover mode, for display.
    #[must_use]
    pub const fn failover_in_words(&self) -> &'static str {
        match self.failover {
            Failover::Automatic => "automatic",
            Failover::Manual => "manual",
        }
    }

    /// When a server is suspected, for display.
    #[must_use]
    pub fn suspicion_in_words(&self) -> String {
        match self.detector {
            Detector::TimeOut { after } => format!("{} ms of silence", after.as_micros() / 1_000),
            Detector::PhiAccrual { threshold_tenths, .. } => {
                format!("φ above {}.{}", threshold_tenths / 10, threshold_tenths % 10)
            }
        }
    }

    /// The unusual settings as label and value pairs, for display.
    #[must_use]
    pub fn unusual_rows(&self) -> Vec<(&'static str, String)> {
        let milliseconds = |span: Span| span.as_micros() / 1_000;
        let lease = self.read_lease.map(|lease| ("Read lease", format!("{} ms", milliseconds(lease))));
        let checksums = (!self.checksums).then(|| ("Checksums", "not checked".to_owned()));
        let scrub = self.scrub_every.map(|every| ("Scrub", format!("one copy every {} ms", milliseconds(every))));
        let unclean = self.unclean_election.then(|| ("Unclean election", "allowed".to_owned()));
        let sync = match self.sync {
            SyncPolicy::Always => None,
            SyncPolicy::Every(every) => Some(("Disk syncs", format!("every {} ms", milliseconds(every)))),
            SyncPolicy::Never => Some(("Disk syncs", "never".to_owned())),
        };
        [sync, lease, checksums, scrub, unclean].into_iter().flatten().collect()
    }
    /// Combines the two, taking the weaker value of each setting.
    #[must_use]
    pub fn weaker(self, other: Self) -> Self {
        let either = |is_weak: fn(&Self) -> bool| if is_weak(&other) { other } else { self };
        Self {
            checksums: self.checksums && other.checksums,
            failover: either(|policy| policy.failover == Failover::Manual).failover,
            scrub_every: either(|policy| policy.scrub_every.is_none()).scrub_every,
            unclean_election: self.unclean_election || other.unclean_election,
            commit_before_change: self.commit_before_change && other.commit_before_change,
            ..self
        }
    }
}

//! Changes to failure handling that may save a file.

use super::{ControlPolicy, Failover, SyncPolicy};
use crate::replication::settings::{Price, SaferSetting};
use crate::replication::{DecidedBy, Timing};
use crate::sim::Span;

/// The scrub interval that the remedy sets.
const SCRUB_EVERY: Span = Span::from_millis(100);
/// The read lease that the remedy sets. Slower heartbeats renew it less often, so it grows with them.
const READ_LEASE: Span = Span::from_millis(200);

/// A setting that may save a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ControlRemedy {
    /// Servers compare the checksum of what they read.
    Checksums,
    /// The coordinator names a new primary by itself, and nobody promotes one by hand.
    AutomaticFailover,
    /// Each server checks its copies in turn.
    Scrub,
    /// A primary answers reads only while the coordinator confirms it.
    ReadLease,
    /// The coordinator waits for every server that may still have the data.
    CleanElection,
    /// A leader commits an entry of its own term before it changes the membership.
    CommitBeforeChange,
    /// Servers sync each write before they count it as on disk.
    SyncAlways,
}

impl ControlRemedy {
    /// Whether a group with this kind of membership follows the setting. Otherwise the setting could help only by
    /// shifting the timing.
    pub(crate) fn applies_to(self, members: DecidedBy) -> bool {
        match self {
            Self::ReadLease | Self::CleanElection => members == DecidedBy::Manager,
            Self::CommitBeforeChange => members == DecidedBy::Protocol,
            // The coordinator also fails services over, whatever the protocol of the files.
            Self::AutomaticFailover | Self::Checksums | Self::Scrub | Self::SyncAlways => true,
        }
    }
}

impl ControlPolicy {
    /// The safer settings, cheapest first.
    #[must_use]
    pub fn remedies(&self, was_promoted_by_hand: bool) -> Vec<ControlRemedy> {
        let is_manual = self.failover == Failover::Manual || was_promoted_by_hand;
        let offers = [
            (!self.checksums, ControlRemedy::Checksums),
            (is_manual, ControlRemedy::AutomaticFailover),
            (self.scrub_every.is_none(), ControlRemedy::Scrub),
            (self.read_lease.is_none(), ControlRemedy::ReadLease),
            (self.unclean_election, ControlRemedy::CleanElection),
            (!self.commit_before_change, ControlRemedy::CommitBeforeChange),
            (self.defers_syncs(), ControlRemedy::SyncAlways),
        ];
        offers.into_iter().filter(|(is_useful, _)| *is_useful).map(|(_, remedy)| remedy).collect()
    }
}

impl SaferSetting<ControlPolicy> for ControlRemedy {
    fn apply(self, policy: &mut ControlPolicy) {
        match self {
            Self::SyncAlways => policy.sync = SyncPolicy::Always,
            Self::Checksums => policy.checksums = true,
            Self::AutomaticFailover => policy.failover = Failover::Automatic,
            Self::Scrub => policy.scrub_every = Some(SCRUB_EVERY),
            Self::ReadLease => {
                policy.read_lease = Some(Timing::from_heartbeats(policy.heartbeat_every).stretch(READ_LEASE));
            }
            Self::CleanElection => policy.unclean_election = false,
            Self::CommitBeforeChange => policy.commit_before_change = true,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::SyncAlways => "sync",
            Self::Checksums => "checksums",
            Self::AutomaticFailover => "failover",
            Self::Scrub => "scrub_every",
            Self::ReadLease => "read_lease",
            Self::CleanElection => "unclean_election",
            Self::CommitBeforeChange => "commit_before_change",
        }
    }

    fn price(self) -> Price {
        match self {
            Self::SyncAlways => Price::Waiting,
            Self::Checksums | Self::CommitBeforeChange => Price::NextToNothing,
            Self::AutomaticFailover | Self::Scrub => Price::Trust,
            Self::ReadLease | Self::CleanElection => Price::Refusals,
        }
    }

    fn cost(self) -> &'static str {
        match self {
            Self::SyncAlways => "a wait for the disk in each write",
            Self::Checksums => "a checksum calculation for each read",
            Self::AutomaticFailover => "an unnecessary failover whenever the failure detector is wrong",
            Self::Scrub => "background reads",
            Self::ReadLease => "refused reads while the coordinator is unreachable",
            Self::CleanElection => "an outage until the servers that may have the data return",
            Self::CommitBeforeChange => "one more round trip before a new leader's first membership change",
        }
    }

    fn describe(self) -> String {
        match self {
            Self::SyncAlways => "sync each write to disk".to_owned(),
            Self::Checksums => "verify the checksum on each read".to_owned(),
            Self::AutomaticFailover => "turn on automatic failover".to_owned(),
            Self::Scrub => format!("scrub one copy every {} ms", SCRUB_EVERY.as_micros() / 1_000),
            Self::ReadLease => "give primaries a read lease".to_owned(),
            Self::CleanElection => "turn unclean election off".to_owned(),
            Self::CommitBeforeChange => {
                "have a leader commit an entry of its own term before it changes the membership".to_owned()
            }
        }
    }
}

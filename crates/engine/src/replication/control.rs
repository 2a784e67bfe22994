//! The messages between the coordinator and the servers.

use std::sync::Arc;

use super::{Cargo, ConsensusMessage, Epoch, Incarnation, Membership, MessageKind, Payload, Position};
use crate::sim::{GroupId, ServerId, Time};

/// A message from or to a node of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ControlMessage {
    /// Server → coordinator: a liveness signal.
    Heartbeat {
        /// The sender's incarnation.
        incarnation: Incarnation,
        /// The sum of [`share_of_sum`](super::share_of_sum) over the sender's memberships, which reveals a missed one.
        memberships: u64,
        /// The sender's clock when it sent this.
        clock: Time,
    },
    /// Coordinator → server: confirms a heartbeat. A primary may then serve reads for the duration of its lease.
    Lease {
        /// The clock of the heartbeat.
        clock: Time,
    },
    /// Coordinator → server: the complete list of the server's groups. It drops the data of all others.
    PartIn {
        /// The groups.
        groups: Vec<GroupId>,
        /// The number of the newest membership that went into the list.
        membership: u64,
        /// The server's incarnation as the coordinator knows it. The list is void after a restart.
        incarnation: Incarnation,
    },
    /// Coordinator → member of a group.
    Directive(Directive),
    /// Member of a group → coordinator.
    Report(MemberReport),
    /// Between the nodes of the coordinator.
    Consensus(ConsensusMessage),
    /// Node of the coordinator → its leader: the result of the node's own failure detector.
    Observation {
        /// The servers whose heartbeats arrive.
        heard: Box<[ServerId]>,
        /// The servers that have been silent for too long.
        silent: Box<[ServerId]>,
    },
    /// Leader of the coordinator → the nodes that should not succeed it: it has resigned.
    Resigned,
}

/// An instruction from the coordinator to a member of a group that has a primary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Directive {
    /// Asks the member to reject primaries of earlier epochs, and to report the end of its log.
    Prepare {
        /// The new epoch.
        epoch: Epoch,
    },
    /// The new membership.
    NewMembership(Arc<Membership>),
}

/// A report to the coordinator from a member of a group that has a primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberReport {
    /// The member has promised the epoch, and the promise is on disk.
    Promise {
        /// The epoch that was promised.
        epoch: Epoch,
        /// The sender's incarnation.
        incarnation: Incarnation,
        /// The end of its log.
        last: Position,
    },
    /// From a primary: this server has caught up, and its acks are awaited from now on.
    CaughtUp {
        /// The primary's epoch.
        epoch: Epoch,
        /// The number of the primary's membership. Under a different one, the server's acks may not have been awaited
        /// throughout.
        membership: u64,
        /// The server that caught up.
        replica: ServerId,
        /// That server's incarnation.
        incarnation: Incarnation,
    },
    /// From a primary: this replica is not acknowledging, and should leave the in-sync set.
    Lags {
        /// The primary's epoch.
        epoch: Epoch,
        /// The replica.
        replica: ServerId,
    },
    /// From a primary: every acknowledged update is safe without this leaving server. If it names itself, it has no
    /// update in flight and is ready to hand over.
    MayLeave {
        /// The primary's epoch.
        epoch: Epoch,
        /// The number of the membership that marked the server as leaving.
        membership: u64,
        /// The server.
        replica: ServerId,
    },
    /// The member rejects a directive whose epoch is stale.
    Refused {
        /// The epoch that the member has promised since.
        current: Epoch,
    },
}

impl Payload for ControlMessage {
    fn size_bytes(&self) -> u64 {
        0
    }

    fn cargo(&self) -> Cargo {
        match self {
            Self::Heartbeat { .. }
            | Self::Lease { .. }
            | Self::Observation { .. }
            | Self::Consensus(ConsensusMessage::Decide { .. } | ConsensusMessage::Accepted { .. }) => {
                Cargo::plain(MessageKind::Heartbeat)
            }
            Self::PartIn { .. } | Self::Resigned => Cargo::plain(MessageKind::Control),
            Self::Directive(Directive::Prepare { epoch }) | Self::Report(MemberReport::Promise { epoch, .. }) => {
                Cargo::in_epoch(MessageKind::Election, *epoch)
            }
            Self::Directive(Directive::NewMembership(membership)) => {
                Cargo::in_epoch(MessageKind::Election, membership.epoch)
            }
            Self::Report(
                MemberReport::CaughtUp { epoch, .. }
                | MemberReport::Lags { epoch, .. }
                | MemberReport::MayLeave { epoch, .. }
                | MemberReport::Refused { current: epoch },
            ) => Cargo::in_epoch(MessageKind::Control, *epoch),
            Self::Consensus(
                ConsensusMessage::RequestVote { .. }
                | ConsensusMessage::Vote { .. }
                | ConsensusMessage::Outdated { .. },
            ) => Cargo::plain(MessageKind::Election),
        }
    }

    fn brings_data(&self) -> bool {
        false
    }
}

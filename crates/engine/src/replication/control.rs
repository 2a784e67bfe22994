//! What the coordinator and those whom it coordinates tell one another.

use std::sync::Arc;

use super::{Cargo, ConsensusMessage, Epoch, Incarnation, Membership, MessageKind, Payload, Position};
use crate::sim::{GroupId, ServerId, Time};

/// A message from or to a node of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ControlMessage {
    /// Server → coordinator: a sign of life.
    Heartbeat {
        /// Disk and start of the sender.
        incarnation: Incarnation,
        /// The sum of [`share_of_sum`](super::share_of_sum) of the memberships that it follows: tells whether it missed one.
        memberships: u64,
        /// What its own clock showed when it sent this.
        clock: Time,
    },
    /// Coordinator → server: I heard you. A primary that is told so may answer reads for the span of its lease.
    Lease {
        /// The clock of the heartbeat.
        clock: Time,
    },
    /// Coordinator → server: these are all groups in which you have a part; drop what you keep of others.
    PartIn {
        /// The groups.
        groups: Vec<GroupId>,
        /// The number of the newest membership that went into the list.
        membership: u64,
        /// Disk and start of the server, as the coordinator has heard: after another start the list says nothing.
        incarnation: Incarnation,
    },
    /// Coordinator → member of a group.
    Directive(Directive),
    /// Member of a group → coordinator.
    Report(MemberReport),
    /// Between the nodes of a coordinator of three.
    Consensus(ConsensusMessage),
}

/// What the coordinator tells a member of a group that has a primary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Directive {
    /// Promise to follow no primary before this epoch, and say how far you are.
    Prepare {
        /// The epoch to come.
        epoch: Epoch,
    },
    /// The new membership.
    NewMembership(Arc<Membership>),
}

/// What a member of a group that has a primary tells the coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberReport {
    /// Promised, and on disk.
    Promise {
        /// The epoch that was promised.
        epoch: Epoch,
        /// Disk and start of the sender.
        incarnation: Incarnation,
        /// The end of its log.
        last: Position,
    },
    /// From a primary: this server has all updates now and I wait for its acks from now on.
    CaughtUp {
        /// The primary's epoch.
        epoch: Epoch,
        /// The number of the membership that the primary follows: in another one the server may not have had to
        /// acknowledge all along.
        membership: u64,
        /// The server that caught up.
        replica: ServerId,
        /// Disk and start of that server.
        incarnation: Incarnation,
    },
    /// From a primary: this replica doesn't acknowledge; may I go on without it?
    Lags {
        /// The primary's epoch.
        epoch: Epoch,
        /// The replica.
        replica: ServerId,
    },
    /// From a primary: all that was acknowledged is safe without this leaving server. If it names itself, it has no
    /// update in flight and is ready to hand over.
    MayLeave {
        /// The primary's epoch.
        epoch: Epoch,
        /// The number of the membership that told it of the leaving.
        membership: u64,
        /// The server.
        replica: ServerId,
    },
    /// The epoch of your decision is over.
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
            Self::Heartbeat { .. } | Self::Lease { .. } => Cargo::plain(MessageKind::Heartbeat),
            Self::PartIn { .. } => Cargo::plain(MessageKind::Control),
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
            Self::Consensus(ConsensusMessage::Decide { .. } | ConsensusMessage::Accepted { .. }) => {
                Cargo::plain(MessageKind::Heartbeat)
            }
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

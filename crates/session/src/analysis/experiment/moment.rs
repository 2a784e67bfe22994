//! The moments at which a fault matters. They are events that every protocol reports in the same way.
//!
//! A moment comes when an update arrives or reaches a disk, an ack arrives, a write commits, a client gets a response,
//! a server is suspected, an election begins, a vote is granted, a leader takes over, or the membership changes.

use replicarium_engine::sim::{GroupId, NodeId, ServerId};
use replicarium_engine::world::{EventKind, MessageKind};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WritePhase {
    /// A server has an update, but not yet on disk.
    Update,
    Sync,
    Ack,
    Commit,
    Response,
    Suspicion,
    Election,
    Vote,
    NewLeader,
    Membership,
}

impl WritePhase {
    /// The moment that an event marks for a group, and the server at which it happens.
    pub(crate) fn new(kind: &EventKind, group: GroupId) -> Option<(Self, Option<ServerId>)> {
        use EventKind as E;
        let server_of = |node| if let NodeId::Server(server) = node { Some(server) } else { None };
        let (moment, server, of) = match *kind {
            E::MessageSent { from, cargo, .. } if cargo.kind == MessageKind::VoteGranted => {
                (Self::Vote, server_of(from), cargo.group)
            }
            E::MessageReceived { to, cargo, .. } => match cargo.kind {
                MessageKind::Update => (Self::Update, server_of(to), cargo.group),
                MessageKind::Ack => (Self::Ack, server_of(to), cargo.group),
                _ => return None,
            },
            E::UpdateLogged { server, group, .. } => (Self::Update, Some(server), Some(group)),
            E::UpdateOnDisk { server, group, .. } | E::EntryOnDisk { server, group, .. } => {
                (Self::Sync, Some(server), Some(group))
            }
            E::UpdateAnswered { server, group, .. } | E::Committed { server, group, .. } => {
                (Self::Commit, Some(server), Some(group))
            }
            E::QuorumReached { server, .. } => (Self::Commit, Some(server), None),
            E::OperationDone { .. }
            | E::OperationFound { .. }
            | E::OperationServed { .. }
            | E::OperationRefused { .. }
            | E::OperationUnknown { .. } => (Self::Response, None, None),
            E::Suspected { server } => (Self::Suspicion, Some(server), None),
            E::ElectionStarted { group, .. } => (Self::Election, None, Some(group)),
            E::BecameCandidate { server, group, .. } => (Self::Election, Some(server), Some(group)),
            E::BecamePrimary { server, group, .. } => (Self::NewLeader, Some(server), Some(group)),
            E::InSyncChanged { group, .. } => (Self::Membership, None, Some(group)),
            E::ServerRemoved { .. } => (Self::Membership, None, None),
            _ => return None,
        };
        of.is_none_or(|of| of == group).then_some((moment, server))
    }

    /// Whether it comes only after a timeout has expired.
    pub(crate) fn follows_timeout(self) -> bool {
        matches!(self, Self::Suspicion | Self::Election | Self::Vote | Self::NewLeader | Self::Membership)
    }
}

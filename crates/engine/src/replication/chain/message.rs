//! What the members of a chain tell one another.

use std::sync::Arc;

use super::route::Route;
use crate::replication::{Cargo, Copy, Epoch, Incarnation, MessageKind, Payload, Position, Snapshot, Update};
use crate::sim::{FileId, NodeId, OperationId, ServerId};

/// An update with the client that waits for it, as far as that is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passed {
    /// The update.
    pub update: Arc<Update>,
    /// Whom the tail answers.
    pub client: Option<NodeId>,
}

/// A client's read on its way to the tail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Query {
    /// The client.
    pub client: NodeId,
    /// The operation.
    pub operation: OperationId,
    /// The file.
    pub file: FileId,
}

/// A message between two members of a chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Message {
    /// Member → next one: updates that follow `previous`. Without updates it asks whether the logs agree there.
    Pass {
        /// The epoch of the head.
        epoch: Epoch,
        /// The way that they take.
        route: Arc<Route>,
        /// The place before the first update.
        previous: Position,
        /// The updates, in order.
        updates: Vec<Passed>,
        /// The index at which the sender's log ends: an older rest beyond it has to go.
        end_index: u64,
        /// The number of the membership in which the receiver has its part.
        membership: u64,
    },
    /// Member → the one before it: all members have everything up to here on disk.
    Ack {
        /// The epoch of the head.
        epoch: Epoch,
        /// The number of the route at whose end it was acknowledged.
        route: u64,
        /// The last index that all have.
        index: u64,
    },
    /// Learner → head: this is how far I am.
    Learned {
        /// The epoch of the head.
        epoch: Epoch,
        /// The last index that is on disk.
        index: u64,
        /// Disk and start of the sender.
        incarnation: Incarnation,
    },
    /// Member → head: the route names a disk that I have no more.
    OtherDisk {
        /// The epoch of the head.
        epoch: Epoch,
        /// Disk and start of the sender.
        incarnation: Incarnation,
    },
    /// Member → the one before it: my log is another one at that place.
    Mismatch {
        /// The epoch of the head.
        epoch: Epoch,
        /// The last place at which the two logs may agree; `None` if only a full copy can help.
        agreeing: Option<Position>,
    },
    /// Member → next one: a full copy of all files.
    FullCopy {
        /// The epoch of the head.
        epoch: Epoch,
        /// The way that updates take.
        route: Arc<Route>,
        /// The files.
        snapshot: Snapshot,
        /// The number of the membership in which the receiver has its part.
        membership: u64,
    },
    /// Head → reader: answer this client, which still takes the head for the tail.
    Query {
        /// The epoch of the head.
        epoch: Epoch,
        /// The way that updates take.
        route: Arc<Route>,
        /// What it asks.
        query: Query,
    },
    /// Member → reader: which version of this file do all have?
    AskVersion {
        /// The epoch of the head.
        epoch: Epoch,
        /// The way that updates take.
        route: Arc<Route>,
        /// What is to be answered.
        query: Query,
    },
    /// The answer to [`Message::AskVersion`].
    VersionIs {
        /// The epoch of the head.
        epoch: Epoch,
        /// All members have everything up to here.
        index: u64,
        /// What is to be answered.
        query: Query,
    },
    /// Member → next one: I have heard nothing from you for a while; are you there?
    Ping {
        /// The epoch of the head.
        epoch: Epoch,
    },
    /// The answer to [`Message::Ping`].
    Pong {
        /// The epoch of the ping.
        epoch: Epoch,
        /// The number of the route that the sender knows of.
        route: u64,
    },
    /// Member → head: the next one doesn't answer.
    Silent {
        /// The epoch of the head.
        epoch: Epoch,
        /// The number of the route in which it is the next one.
        route: u64,
    },
    /// Server → other member: my copy of this file is corrupt; send me yours.
    FetchCopy {
        /// The file.
        file: FileId,
    },
    /// The answer to [`Message::FetchCopy`], if there is a good copy.
    GoodCopy {
        /// The file.
        file: FileId,
        /// A copy whose checksum is right.
        copy: Copy,
    },
    /// Server → sender: your epoch is over.
    Refused {
        /// The refusing server's epoch.
        current: Epoch,
    },
    /// Member → the one before it: pass this on to the head. A chain relies on no links but those between neighbours.
    ForHead {
        /// The route that it takes backwards.
        route: Arc<Route>,
        /// The server that it comes from.
        origin: ServerId,
        /// What that server has to tell the head.
        message: Box<Message>,
    },
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::Pass { updates, .. } => updates.iter().map(|passed| passed.update.size_bytes()).sum(),
            Self::FullCopy { snapshot, .. } => snapshot.files.values().map(Copy::size_bytes).sum(),
            Self::GoodCopy { copy, .. } => copy.size_bytes(),
            Self::ForHead { message, .. } => message.size_bytes(),
            Self::Ack { .. }
            | Self::Learned { .. }
            | Self::OtherDisk { .. }
            | Self::Mismatch { .. }
            | Self::Query { .. }
            | Self::AskVersion { .. }
            | Self::VersionIs { .. }
            | Self::Ping { .. }
            | Self::Pong { .. }
            | Self::Silent { .. }
            | Self::FetchCopy { .. }
            | Self::Refused { .. } => 0,
        }
    }

    fn cargo(&self) -> Cargo {
        match self {
            Self::Pass { epoch, updates, .. } => match updates.last() {
                Some(Passed { update, .. }) => Cargo {
                    file: Some(update.file),
                    version: Some(update.version),
                    count: updates.len() as u64,
                    ..Cargo::in_epoch(MessageKind::Update, *epoch)
                },
                None => Cargo::in_epoch(MessageKind::Control, *epoch),
            },
            Self::Ack { epoch, index, .. } | Self::Learned { epoch, index, .. } => {
                Cargo { count: *index, ..Cargo::in_epoch(MessageKind::Ack, *epoch) }
            }
            Self::FullCopy { epoch, snapshot, .. } => {
                Cargo { count: snapshot.files.len() as u64, ..Cargo::in_epoch(MessageKind::FullCopy, *epoch) }
            }
            Self::GoodCopy { file, copy } => Cargo {
                file: Some(*file),
                version: Some(copy.version),
                count: 1,
                ..Cargo::plain(MessageKind::FullCopy)
            },
            Self::Query { epoch, query, .. } => {
                Cargo { file: Some(query.file), ..Cargo::in_epoch(MessageKind::Request, *epoch) }
            }
            Self::AskVersion { epoch, query, .. } | Self::VersionIs { epoch, query, .. } => {
                Cargo { file: Some(query.file), ..Cargo::in_epoch(MessageKind::Control, *epoch) }
            }
            Self::ForHead { message, .. } => message.cargo(),
            Self::Ping { .. } | Self::Pong { .. } => Cargo::plain(MessageKind::Heartbeat),
            Self::FetchCopy { file } => Cargo { file: Some(*file), ..Cargo::plain(MessageKind::Control) },
            Self::OtherDisk { epoch, .. }
            | Self::Mismatch { epoch, .. }
            | Self::Silent { epoch, .. }
            | Self::Refused { current: epoch } => Cargo::in_epoch(MessageKind::Control, *epoch),
        }
    }

    fn brings_data(&self) -> bool {
        match self {
            Self::Pass { updates, .. } => !updates.is_empty(),
            Self::FullCopy { .. } => true,
            Self::Ack { .. }
            | Self::Learned { .. }
            | Self::OtherDisk { .. }
            | Self::Mismatch { .. }
            | Self::Query { .. }
            | Self::AskVersion { .. }
            | Self::VersionIs { .. }
            | Self::Ping { .. }
            | Self::Pong { .. }
            | Self::Silent { .. }
            | Self::FetchCopy { .. }
            | Self::GoodCopy { .. }
            | Self::ForHead { .. }
            | Self::Refused { .. } => false,
        }
    }
}

//! The messages between the members of a chain.

use std::sync::Arc;

use super::route::Route;
use crate::replication::{Cargo, Copy, Epoch, Incarnation, MessageKind, Payload, Position, Snapshot, Update};
use crate::sim::{FileId, NodeId, OperationId, ServerId};

/// An update and, if known, the client that waits for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passed {
    /// The update.
    pub update: Arc<Update>,
    /// The client that the tail answers.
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
    /// Member → successor: updates that follow `previous`. An empty one probes whether the logs match there.
    Pass {
        /// The epoch of the head.
        epoch: Epoch,
        /// The current route.
        route: Arc<Route>,
        /// The position before the first update.
        previous: Position,
        /// The updates, in order.
        updates: Vec<Passed>,
        /// The end of the sender's log. The receiver truncates entries of older epochs beyond it.
        end_index: u64,
        /// The number of the membership that includes the receiver.
        membership: u64,
    },
    /// Member → predecessor: every member has the updates up to `index` on disk.
    Ack {
        /// The epoch of the head.
        epoch: Epoch,
        /// The number of the route whose tail sent the ack.
        route: u64,
        /// The last index that every member has.
        index: u64,
    },
    /// Learner → head: a progress report.
    Learned {
        /// The epoch of the head.
        epoch: Epoch,
        /// The last index that is on disk.
        index: u64,
        /// The sender's incarnation.
        incarnation: Incarnation,
    },
    /// Member → head: the route names a disk that the sender no longer has.
    OtherDisk {
        /// The epoch of the head.
        epoch: Epoch,
        /// The sender's incarnation.
        incarnation: Incarnation,
    },
    /// Member → predecessor: the sender's log does not match at `previous`.
    Mismatch {
        /// The epoch of the head.
        epoch: Epoch,
        /// The last position at which the logs may match, or `None` if a full copy is needed.
        agreeing: Option<Position>,
    },
    /// Member → successor: a full copy of all files.
    FullCopy {
        /// The epoch of the head.
        epoch: Epoch,
        /// The current route.
        route: Arc<Route>,
        /// The files.
        snapshot: Snapshot,
        /// The number of the membership that includes the receiver.
        membership: u64,
    },
    /// Head → reader: a read from a client that still believes the head is the tail.
    Query {
        /// The epoch of the head.
        epoch: Epoch,
        /// The current route.
        route: Arc<Route>,
        /// The read.
        query: Query,
    },
    /// Member → reader: a request for the committed version of a file.
    AskVersion {
        /// The epoch of the head.
        epoch: Epoch,
        /// The current route.
        route: Arc<Route>,
        /// The read to answer.
        query: Query,
    },
    /// The answer to [`Message::AskVersion`].
    VersionIs {
        /// The epoch of the head.
        epoch: Epoch,
        /// All members have everything up to here.
        index: u64,
        /// The read to answer.
        query: Query,
    },
    /// Member → successor: a liveness check after a period of silence.
    Ping {
        /// The epoch of the head.
        epoch: Epoch,
    },
    /// The answer to [`Message::Ping`].
    Pong {
        /// The epoch of the ping.
        epoch: Epoch,
        /// The number of the sender's route.
        route: u64,
    },
    /// Member → head: the sender's successor is not responding.
    Silent {
        /// The epoch of the head.
        epoch: Epoch,
        /// The number of the sender's route.
        route: u64,
    },
    /// Server → other member: a request for a good copy of a file that is corrupt at the sender.
    FetchCopy {
        /// The file.
        file: FileId,
    },
    /// The answer to [`Message::FetchCopy`], if there is a good copy.
    GoodCopy {
        /// The file.
        file: FileId,
        /// A copy with a valid checksum.
        copy: Copy,
    },
    /// Server → sender: the sender's epoch is stale.
    Refused {
        /// The refusing server's epoch.
        current: Epoch,
    },
    /// Member → predecessor: a message to relay to the head. A chain needs links only between neighbours.
    ForHead {
        /// The route to follow backwards.
        route: Arc<Route>,
        /// The original sender.
        origin: ServerId,
        /// The message for the head.
        message: Box<Message>,
    },
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::Pass { updates, .. } => updates.iter().map(|passed| passed.update.size_bytes()).sum(),
            Self::FullCopy { snapshot, .. } => snapshot.size_bytes(),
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

    fn label(&self) -> Option<&'static str> {
        match self {
            Self::AskVersion { .. } => Some("which version?"),
            Self::VersionIs { .. } => Some("the tail's version"),
            _ => None,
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

//! The messages that clients send and receive.

use std::sync::Arc;

use super::{Cargo, Change, Copy, MessageKind, OperationOptions, Payload, Sibling, Version, WriteContext, WriteId};
use crate::sim::{FileId, GroupId, OperationId, ServerId};

/// What a client asks of a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// To change a file.
    Change {
        /// The file.
        file: FileId,
        /// The change.
        change: Change,
        /// The write's id, by which a retry is recognized.
        write: WriteId,
    },
    /// To read a file.
    Read {
        /// The file.
        file: FileId,
        /// Whether any server may answer with what it has, stale or not.
        any_server: bool,
    },
    /// To be served by a service, which keeps nothing.
    Call,
}

/// A server's answer to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The change is acknowledged as the policy requires.
    Done {
        /// The version that it made.
        version: Version,
    },
    /// The file's copy, or `None` if this server knows no such file.
    Found(Option<Copy>),
    /// This server is not the primary; nothing was done.
    NotPrimary,
    /// The server was primary and stepped down before it logged the request; nothing was done.
    SteppedDown,
    /// Too few servers are in sync; nothing was done.
    TooFewInSync,
    /// The disk is full; nothing was done.
    DiskFull,
    /// The copy here is corrupt: its checksum is wrong, and it is not served.
    Corrupt,
    /// The change is logged, but the replicas did not confirm it in time: it may survive or not.
    NotConfirmed,
    /// A service answered.
    Served,
    /// This server is not the leader, but knows which one is; nothing was done.
    Redirect {
        /// The server to ask.
        leader: ServerId,
    },
    /// Every value of the file that no other one replaces, oldest first.
    Siblings(Arc<[Sibling]>),
    /// A service answered with the file that it has read.
    ServedWith {
        /// The instance's read.
        read: OperationId,
        /// What that found.
        copy: Copy,
    },
    /// A service could not read its file.
    FileUnavailable {
        /// The instance's read.
        read: OperationId,
    },
    /// The queue of a service's instance is full; nothing was done.
    Overloaded,
}

/// A message from or to a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientMessage {
    /// Client → server: a request.
    Request {
        /// The operation.
        operation: OperationId,
        /// How many times it has been sent so far.
        sending: u32,
        /// What is asked for.
        request: Request,
    },
    /// Server → client: the answer.
    Answer {
        /// The operation.
        operation: OperationId,
        /// The `sending` of the request, if the server answers immediately.
        sending: Option<u32>,
        /// The answer.
        answer: Answer,
    },
    /// Client → coordinator: who is the primary of this group?
    WhoIsPrimary(GroupId),
    /// Coordinator → client.
    PrimaryIs {
        /// The group.
        group: GroupId,
        /// Its primary, if there is one.
        primary: Option<ServerId>,
        /// The server that answers reads: the primary, or the tail of a chain.
        reader: Option<ServerId>,
        /// All servers that can answer for it, the primary among them.
        members: Vec<ServerId>,
    },
    /// Client → server: a change, with what the client knew of the file.
    CausalRequest {
        /// The operation.
        operation: OperationId,
        /// How many times it has been sent so far.
        sending: u32,
        /// The change.
        request: Request,
        /// What the client knew.
        context: WriteContext,
    },
    /// Client → server: a request with an ack level of its own.
    RequestWith {
        /// The operation.
        operation: OperationId,
        /// How many times it has been sent so far.
        sending: u32,
        /// What is asked for.
        request: Request,
        /// What the client knew, if the request is a change and writes can be concurrent.
        context: Option<WriteContext>,
        /// The options.
        options: OperationOptions,
    },
    /// Coordinator → client, about a service's instances. This node doesn't lead, so it can't tell which are silent.
    UncheckedInstances {
        /// The service's group.
        group: GroupId,
        /// Its primary, if there is one.
        primary: Option<ServerId>,
        /// All its instances.
        members: Vec<ServerId>,
    },
    /// Load balancer → client: an instance's answer to a call.
    Relayed {
        /// The call.
        operation: OperationId,
        /// The server of the instance.
        instance: ServerId,
        /// Its answer.
        answer: Answer,
    },
}

impl ClientMessage {
    /// The operation, its sending and what it asks for, if this is a request.
    #[must_use]
    pub fn request(&self) -> Option<(OperationId, u32, &Request)> {
        match self {
            Self::Request { operation, sending, request }
            | Self::CausalRequest { operation, sending, request, .. }
            | Self::RequestWith { operation, sending, request, .. } => Some((*operation, *sending, request)),
            Self::Answer { .. }
            | Self::Relayed { .. }
            | Self::WhoIsPrimary(_)
            | Self::PrimaryIs { .. }
            | Self::UncheckedInstances { .. } => None,
        }
    }
}

impl Payload for ClientMessage {
    fn size_bytes(&self) -> u64 {
        match (self, self.request()) {
            (_, Some((.., Request::Change { change, .. }))) => change.size_bytes(),
            (
                Self::Answer { answer: Answer::Found(Some(copy)) | Answer::ServedWith { copy, .. }, .. }
                | Self::Relayed { answer: Answer::ServedWith { copy, .. }, .. },
                _,
            ) => copy.size_bytes(),
            (Self::Answer { answer: Answer::Siblings(all), .. }, _) => {
                all.iter().map(|one| one.copy.size_bytes()).sum()
            }
            _ => 0,
        }
    }

    fn cargo(&self) -> Cargo {
        match self {
            Self::Request { request, .. } | Self::CausalRequest { request, .. } | Self::RequestWith { request, .. } => {
                let file = match request {
                    Request::Change { file, .. } | Request::Read { file, .. } => Some(*file),
                    Request::Call => None,
                };
                Cargo { file, count: u64::from(self.brings_data()), ..Cargo::plain(MessageKind::Request) }
            }
            Self::Answer { answer, .. } | Self::Relayed { answer, .. } => {
                Cargo { version: answer.version(), ..Cargo::plain(MessageKind::Answer) }
            }
            Self::WhoIsPrimary(_) => Cargo::plain(MessageKind::Request),
            Self::PrimaryIs { .. } | Self::UncheckedInstances { .. } => Cargo::plain(MessageKind::Answer),
        }
    }

    fn brings_data(&self) -> bool {
        matches!(self.request(), Some((.., Request::Change { change: Change::Put(_) | Change::Edit(_), .. })))
    }
}

impl Answer {
    /// The version that it refers to, if any.
    fn version(&self) -> Option<Version> {
        match self {
            Self::Done { version } => Some(*version),
            Self::Found(copy) => copy.as_ref().map(|copy| copy.version),
            Self::ServedWith { copy, .. } => Some(copy.version),
            Self::Siblings(all) => all.last().map(|newest| newest.copy.version),
            Self::Redirect { .. }
            | Self::NotPrimary
            | Self::SteppedDown
            | Self::TooFewInSync
            | Self::DiskFull
            | Self::Corrupt
            | Self::NotConfirmed
            | Self::FileUnavailable { .. }
            | Self::Overloaded
            | Self::Served => None,
        }
    }
}

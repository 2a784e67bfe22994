//! The summary of a message that observers see.

use core::convert::Infallible;

use serde::{Deserialize, Serialize};

use super::{Epoch, Version};
use crate::sim::{FileId, GroupId};

/// The purpose of a message. The playground draws each kind with its own shape.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MessageKind {
    /// A client's request.
    Request,
    /// The answer to a client.
    Answer,
    /// An update, from the primary to a replica.
    Update,
    /// A replica's acknowledgement of an update.
    Ack,
    /// A heartbeat or another liveness check.
    Heartbeat,
    /// Part of a failover: prepare, promise, a new view.
    Election,
    /// A full copy of all files.
    FullCopy,
    /// Anything else between servers: probes, refusals, reports.
    Control,
    /// A candidate asks for a vote.
    VoteRequest,
    /// A server grants its vote.
    VoteGranted,
    /// A server refuses its vote.
    VoteRefused,
}

/// A summary of a message's contents.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cargo {
    /// What the message is for.
    pub kind: MessageKind,
    /// The group concerned, if any.
    pub group: Option<GroupId>,
    /// The file concerned, if any.
    pub file: Option<FileId>,
    /// The version that it carries or, in an ack, the newest one that it acknowledges.
    pub version: Option<Version>,
    /// How many updates or files it carries; in an ack, the last log index that it acknowledges. In a vote or a request
    /// for one, 1 marks a pre-vote.
    pub count: u64,
    /// The epoch that it names, if any.
    pub epoch: Option<Epoch>,
}

impl Cargo {
    /// A summary with only a kind.
    #[must_use]
    pub const fn plain(kind: MessageKind) -> Self {
        Self { kind, group: None, file: None, version: None, count: 0, epoch: None }
    }

    /// A summary with a kind and an epoch.
    #[must_use]
    pub const fn in_epoch(kind: MessageKind, epoch: Epoch) -> Self {
        Self { epoch: Some(epoch), ..Self::plain(kind) }
    }
}

/// What the network, the disks and observers need to know about a message.
pub trait Payload {
    /// Its size on a link, excluding the header.
    fn size_bytes(&self) -> u64;

    /// Its summary. The packet supplies the group.
    fn cargo(&self) -> Cargo;

    /// Whether it carries updates or files, which cost time and space at the receiver.
    fn brings_data(&self) -> bool;

    /// Whether its bytes restore a copy or a shard that a server lacks.
    fn is_repair(&self) -> bool {
        self.cargo().kind == MessageKind::FullCopy
    }

    /// A word or two to show beside it, if its version is not enough.
    fn label(&self) -> Option<&'static str> {
        None
    }
}

/// The message type of a protocol whose members exchange no messages.
impl Payload for Infallible {
    fn size_bytes(&self) -> u64 {
        match *self {}
    }

    fn cargo(&self) -> Cargo {
        match *self {}
    }

    fn brings_data(&self) -> bool {
        match *self {}
    }
}

//! The messages between sites.

use std::sync::Arc;

use super::update::SiteUpdate;
use super::vector::{Dot, Vector};
use crate::replication::{Cargo, Change, MessageKind, Payload, Version, WriteContext, WriteId};
use crate::sim::{FileId, NodeId, OperationId};

/// A client's request to change a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientWrite {
    pub(super) client: NodeId,
    pub(super) file: FileId,
    pub(super) change: Change,
    pub(super) id: WriteId,
    pub(super) context: WriteContext,
}

/// The updates that a site has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Known {
    pub(super) vector: Vector,
    /// The whole values that it has applied before a part of their past.
    pub(super) early: Box<[Dot]>,
}

/// A message between two sites.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the fields are named as in the handlers")]
pub enum Message {
    /// A new update.
    Update(Arc<SiteUpdate>),
    /// These are my updates. Send me what I lack.
    Have(Known),
    /// Some of the updates that you lack, each after those that it depends on.
    Missing(Vec<Arc<SiteUpdate>>),
    /// A write for the home site of its file.
    Forward(Box<ClientWrite>),
    /// The home site has the write on its disk.
    Accepted { client: NodeId, operation: OperationId, version: Version },
}

impl Message {
    pub(super) fn updates(&self) -> &[Arc<SiteUpdate>] {
        match self {
            Self::Update(update) => core::slice::from_ref(update),
            Self::Missing(updates) => updates,
            Self::Have(_) | Self::Forward(_) | Self::Accepted { .. } => &[],
        }
    }
}

impl Payload for Message {
    fn size_bytes(&self) -> u64 {
        match self {
            Self::Have(known) => known.vector.size_bytes() + 12 * known.early.len() as u64,
            Self::Forward(write) => write.change.size_bytes(),
            _ => self.updates().iter().map(|update| update.size_bytes()).sum(),
        }
    }

    fn cargo(&self) -> Cargo {
        let last = self.updates().last();
        let count = self.updates().len() as u64;
        match self {
            Self::Update(_) | Self::Missing(_) => Cargo {
                file: last.map(|update| update.file),
                version: last.map(|update| update.version),
                count,
                ..Cargo::plain(MessageKind::Update)
            },
            Self::Have(_) => Cargo::plain(MessageKind::Heartbeat),
            Self::Forward(write) => Cargo { file: Some(write.file), ..Cargo::plain(MessageKind::Request) },
            Self::Accepted { version, .. } => Cargo { version: Some(*version), ..Cargo::plain(MessageKind::Answer) },
        }
    }

    fn brings_data(&self) -> bool {
        matches!(self, Self::Update(_) | Self::Missing(_) | Self::Forward(_))
    }

    fn is_repair(&self) -> bool {
        matches!(self, Self::Missing(_))
    }

    fn label(&self) -> Option<&'static str> {
        matches!(self, Self::Forward(_)).then_some("forward")
    }
}

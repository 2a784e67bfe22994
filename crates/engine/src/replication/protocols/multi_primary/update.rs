//! An update that a site has accepted.

use super::crdt::Delta;
use super::vector::{Dot, Vector};
use crate::replication::{Copy, Epoch, Revision, Version, WriteId};
use crate::sim::{Content, FileId, NodeId, Time};

/// A change of one file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteUpdate {
    pub(super) dot: Dot,
    /// The version vector of its site just before it.
    pub(super) past: Vector,
    /// The siblings in its past that it does not replace, because its client had not read them.
    pub(super) keeps: Vec<Dot>,
    /// What the clock of its site showed.
    pub(super) timestamp: Time,
    pub(super) file: FileId,
    pub(super) version: Version,
    pub(super) client: NodeId,
    pub(super) write: WriteId,
    /// The file at its site just after it; none for a deletion. With a delta, only observers use the bytes.
    pub(super) content: Option<Content>,
    /// What it does to a CRDT.
    pub(super) delta: Option<Delta>,
}

impl SiteUpdate {
    /// Whether this update comes after another one of its file, and takes its place. If neither replaces the other,
    /// they conflict.
    pub(super) fn replaces(&self, other: &Self) -> bool {
        self.past.has(other.dot) && !self.keeps.contains(&other.dot)
    }

    /// Every attempt of an operation makes the same revision.
    pub(super) fn revision(&self) -> Revision {
        Revision { version: self.version, epoch: Epoch(1), write: WriteId { attempt: 0, ..self.write } }
    }

    pub(super) fn copy(&self) -> Copy {
        let Revision { version, epoch, write } = self.revision();
        Copy { version, epoch, write, content: self.content.clone() }
    }

    pub(super) fn size_bytes(&self) -> u64 {
        let whole = || self.content.as_ref().map_or(0, Content::size_bytes);
        100 + self.past.size_bytes() + self.delta.as_ref().map_or_else(whole, Delta::size_bytes)
    }
}

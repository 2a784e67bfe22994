//! An update, its position in a log, and the copy of a file that it produces.

use core::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::sim::{Content, FileId, OperationId};

/// The period in which one server is the primary. The coordinator raises it with each promotion. Raft calls it a term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Epoch(pub u64);

impl Epoch {
    /// The epoch after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

impl fmt::Display for Epoch {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(formatter)
    }
}

/// The version of a file: 1 when it is first written, one more with each update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version(pub u64);

impl fmt::Display for Version {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "v{}", self.0)
    }
}

/// A position in the log. A later epoch is more up to date than any index of an earlier one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Position {
    /// The epoch in which the update was logged.
    pub epoch: Epoch,
    /// Its number in the log, from 1.
    pub index: u64,
}

/// The id of one write: the operation that requested it, and the attempt.
///
/// A client that retries with an idempotency key sends the same id again, so the write is applied once. Without a key
/// it sends a new attempt, which counts as another write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct WriteId {
    /// The operation.
    pub operation: OperationId,
    /// The attempt, from 0.
    pub attempt: u8,
}

/// What an update does to its file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// The file now has this content.
    Put(Content),
    /// The file is gone.
    Delete,
    /// A part of the file changes. Only a request to a protocol that [applies edits](super::Property::AppliesEdits) has
    /// this, and never an [`Update`].
    Edit(super::Edit),
}

impl Change {
    /// The bytes that it takes in a message.
    pub(crate) fn size_bytes(&self) -> u64 {
        match self {
            Self::Put(content) => content.size_bytes(),
            Self::Edit(edit) => edit.size_bytes(),
            Self::Delete => 0,
        }
    }
}

/// One update in the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    /// Its position in the log.
    pub position: Position,
    /// The file that it changes.
    pub file: FileId,
    /// The version that it makes.
    pub version: Version,
    /// What it does.
    pub change: Change,
    /// The write that asked for it.
    pub write: WriteId,
    /// The revisions that it replaces. There are several if those were concurrent.
    pub replaces: Revisions,
}

impl super::Edit {
    /// The contents of a copy after the edit. What is computed from corrupt bytes stays corrupt.
    pub(crate) fn applied_to(&self, before: Option<&Copy>) -> Content {
        let content = before.and_then(|copy| copy.content.as_ref());
        let result = Content::new(&self.apply(content.map_or(&[], Content::bytes)));
        if before.is_some_and(Copy::is_corrupt) {
            Content::with_checksum(result.bytes(), !result.checksum())
        } else {
            result
        }
    }
}

impl Update {
    /// The copy that it makes, as shard 0, if it changes this file.
    pub(crate) fn copy_of(&self, file: FileId) -> Option<(u8, Copy)> {
        (self.file == file).then(|| (0, self.copy()))
    }

    /// The update that a write makes to a file whose current copy is `before`.
    #[must_use]
    pub fn new(before: Option<&Copy>, position: Position, file: FileId, change: Change, write: WriteId) -> Self {
        let version = Version(before.map_or(0, |copy| copy.version.0) + 1);
        let change = if let Change::Edit(edit) = change { Change::Put(edit.applied_to(before)) } else { change };
        Self { position, file, version, change, write, replaces: before.map(Copy::revision).into() }
    }

    /// The revision that it produces.
    #[must_use]
    pub fn revision(&self) -> Revision {
        Revision { version: self.version, epoch: self.position.epoch, write: self.write }
    }

    /// The copy that a server has of the file after this update.
    #[must_use]
    pub fn copy(&self) -> Copy {
        let content = match &self.change {
            Change::Put(content) => Some(content.clone()),
            Change::Delete | Change::Edit(_) => None,
        };
        Copy { version: self.version, epoch: self.position.epoch, write: self.write, content }
    }

    /// The update's size on a link, including a header of about 100 bytes.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        100 + self.change.size_bytes()
    }
}

/// A state of a file in its history.
///
/// A write can be applied twice, by two primaries that don't know of each other or by one that has forgotten it. Each
/// time it produces a different revision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Revision {
    /// The version; what it replaced has an earlier one.
    pub version: Version,
    /// The epoch of the primary that logged it.
    pub epoch: Epoch,
    /// The write.
    pub write: WriteId,
}

/// A set of revisions of a file. The usual cases, none or one, need no allocation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Revisions {
    /// None.
    #[default]
    None,
    /// One.
    One(Revision),
    /// Several concurrent ones.
    Several(Arc<[Revision]>),
}

impl Revisions {
    /// All of them.
    #[must_use]
    pub fn as_slice(&self) -> &[Revision] {
        match self {
            Self::None => &[],
            Self::One(one) => core::slice::from_ref(one),
            Self::Several(several) => several,
        }
    }
}

impl From<Option<Revision>> for Revisions {
    fn from(revision: Option<Revision>) -> Self {
        revision.map_or(Self::None, Self::One)
    }
}

impl FromIterator<Revision> for Revisions {
    fn from_iter<I: IntoIterator<Item = Revision>>(revisions: I) -> Self {
        let all: Vec<Revision> = revisions.into_iter().collect();
        match all.as_slice() {
            [] => Self::None,
            [one] => Self::One(*one),
            _ => Self::Several(Arc::from(all)),
        }
    }
}

/// The state of one file on one server. A deleted file leaves its last version behind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Copy {
    /// The version.
    pub version: Version,
    /// The epoch of the primary that logged it.
    pub epoch: Epoch,
    /// The write that made it.
    pub write: WriteId,
    /// Its bytes; none once the file is deleted.
    pub content: Option<Content>,
}

impl Copy {
    /// The state of the file that it is a copy of.
    #[must_use]
    pub fn revision(&self) -> Revision {
        Revision { version: self.version, epoch: self.epoch, write: self.write }
    }

    /// The bytes that it takes.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.content.as_ref().map_or(0, Content::size_bytes)
    }

    /// Whether [`Self::is_sound`] would fail, without the cost of computing a checksum.
    #[must_use]
    pub fn is_corrupt(&self) -> bool {
        self.content.as_ref().is_some_and(Content::is_corrupt)
    }

    /// The update that made it, in a protocol without a log.
    #[must_use]
    pub fn update(&self, file: FileId) -> Update {
        let position = Position { epoch: self.epoch, index: 0 };
        let change = self.content.clone();
        let change = change.map_or(Change::Delete, Change::Put);
        Update { position, file, version: self.version, change, write: self.write, replaces: Revisions::None }
    }

    /// Whether its bytes match their checksum. A deleted file always passes.
    #[must_use]
    pub fn is_sound(&self) -> bool {
        self.content.as_ref().is_none_or(Content::is_sound)
    }
}

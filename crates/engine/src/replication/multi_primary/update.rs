//! An update that a site has accepted, and the version vectors that order such updates.

use core::fmt;

use super::crdt::Delta;
use crate::replication::{Copy, Epoch, Revision, Version, WriteId};
use crate::sim::{Content, FileId, NodeId, ServerId, Time};

/// A site from one start to the next. A site that has lost data thus never uses a number twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Origin {
    pub server: ServerId,
    pub start: u32,
}

/// The name of an update: its origin, and its number there, from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Dot {
    pub origin: Origin,
    pub number: u64,
}

/// A version vector: how many updates of each origin are known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Vector(Vec<(Origin, u64)>);

impl Vector {
    /// The first update of an origin that is not known.
    pub(super) fn next(&self, origin: Origin) -> Dot {
        let known = self.0.binary_search_by_key(&origin, |(origin, _)| *origin).map_or(0, |place| self.0[place].1);
        Dot { origin, number: known + 1 }
    }

    pub(super) fn has(&self, dot: Dot) -> bool {
        dot.number < self.next(dot.origin).number
    }

    pub(super) fn includes(&self, other: &Self) -> bool {
        other.0.iter().all(|&(origin, number)| self.has(Dot { origin, number }))
    }

    pub(super) fn advance(&mut self, Dot { origin, number }: Dot) {
        match self.0.binary_search_by_key(&origin, |(origin, _)| *origin) {
            Ok(place) => self.0[place].1 = number,
            Err(place) => self.0.insert(place, (origin, number)),
        }
    }

    pub(super) fn origins(&self) -> impl Iterator<Item = Origin> + '_ {
        self.0.iter().map(|(origin, _)| *origin)
    }

    pub(super) fn size_bytes(&self) -> u64 {
        12 * self.0.len() as u64
    }

    /// The number of known updates, which serves as a Lamport clock.
    pub(super) fn total(&self) -> u64 {
        self.0.iter().map(|(_, count)| count).sum()
    }
}

impl fmt::Display for Vector {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut separator = "";
        for starts in self.0.chunk_by(|(one, _), (other, _)| one.server == other.server) {
            let count: u64 = starts.iter().map(|(_, count)| count).sum();
            write!(formatter, "{separator}{}: {count}", starts[0].0.server)?;
            separator = ", ";
        }
        formatter.write_str(if self.0.is_empty() { "empty" } else { "" })
    }
}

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

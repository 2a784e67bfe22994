//! The values of one file that no other value replaces, and how two such sets are reconciled (§4.4).

use super::settings::Conflicts;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Copy, Sibling, Version, VersionVector};
use crate::sim::{Time, mixed};

/// Where a write stands among the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Clock {
    pub vector: VersionVector,
    /// What the clock of its coordinator showed.
    pub timestamp: Time,
}

/// The values of a file, oldest first. Under last-writer-wins there is one at most.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Siblings {
    copies: Vec<Copy>,
    clocks: Vec<Clock>,
}

/// A write that lost to a later timestamp, although the winner's writer had not seen it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Dropped {
    pub loser: Version,
    pub winner: Version,
}

impl Siblings {
    pub(super) fn one(copy: Copy, clock: Clock) -> Self {
        Self { copies: vec![copy], clocks: vec![clock] }
    }

    pub(super) fn copies(&self) -> &[Copy] {
        &self.copies
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&Copy, &Clock)> {
        self.copies.iter().zip(&self.clocks)
    }

    pub(super) fn newest(&self) -> Option<&Copy> {
        Copy::newest(&self.copies)
    }

    pub(super) fn size_bytes(&self) -> u64 {
        self.copies.iter().map(Copy::size_bytes).sum()
    }

    pub(super) fn is_corrupt(&self) -> bool {
        self.copies.iter().any(Copy::is_corrupt)
    }

    /// When the file was last deleted, if there are only tombstones.
    pub(super) fn deleted_at(&self) -> Option<Time> {
        let is_deleted = self.copies.iter().all(|copy| copy.content.is_none());
        if is_deleted { self.written_at() } else { None }
    }

    /// The latest timestamp.
    pub(super) fn written_at(&self) -> Option<Time> {
        self.clocks.iter().map(|clock| clock.timestamp).max()
    }

    /// A hash that identifies these writes. It leaves out their bytes, which checksums cover.
    pub(super) fn digest(&self) -> u64 {
        self.iter().fold(1, |digest, (copy, clock)| mixed(mixed(digest ^ copy.version.0) ^ clock.timestamp.as_micros()))
    }

    pub(super) fn for_client(&self) -> impl Iterator<Item = Sibling> {
        self.iter().map(|(copy, clock)| Sibling { copy: copy.clone(), vector: clock.vector.clone() })
    }

    /// One bit of the newest value flips. Returns whether there was a bit to flip.
    pub(super) fn rot(&mut self, bit: u64) -> bool {
        let newest = self.copies.iter_mut().rev().find_map(|copy| copy.content.as_mut());
        let Some(content) = newest.filter(|content| content.size_bytes() > 0) else { return false };
        *content = content.with_flipped_bit(bit);
        true
    }

    /// Adds a value, unless an existing one supersedes it. With `checksums`, good bytes replace corrupt ones.
    pub(super) fn insert(
        &mut self,
        copy: &Copy,
        clock: &Clock,
        conflicts: Conflicts,
        checksums: bool,
    ) -> Option<Dropped> {
        if let Some(place) = self.copies.iter().position(|own| own.version == copy.version) {
            if checksums && self.copies[place].is_corrupt() && !copy.is_corrupt() {
                self.copies[place] = copy.clone();
            }
            // A retry through another coordinator has a timestamp of its own.
            let own = &mut self.clocks[place];
            if own.timestamp < clock.timestamp {
                own.clone_from(clock);
            }
            return None;
        }
        let dropped = match conflicts {
            Conflicts::LastWriterWins => {
                let own = self.iter().next();
                let incoming = (copy, clock);
                let order = |(copy, clock): (&Copy, &Clock)| (clock.timestamp, copy.version);
                let dropped = |(winner, knew): (&Copy, &Clock), (loser, of_loser): (&Copy, &Clock)| {
                    (!knew.vector.has_seen(&of_loser.vector))
                        .then_some(Dropped { loser: loser.version, winner: winner.version })
                };
                if let Some(own) = own.filter(|own| order(*own) > order(incoming)) {
                    return dropped(own, incoming);
                }
                let dropped = own.and_then(|own| dropped(incoming, own));
                *self = Self::default();
                dropped
            }
            Conflicts::VersionVectors if self.clocks.iter().any(|own| own.vector.has_seen(&clock.vector)) => {
                return None;
            }
            Conflicts::VersionVectors => {
                let is_kept =
                    |(_, own): &(&Copy, &Clock)| !clock.vector.has_seen(&own.vector) && !broken(Mutation::DropSibling);
                (self.copies, self.clocks) =
                    self.iter().filter(is_kept).map(|(copy, clock)| (copy.clone(), clock.clone())).unzip();
                None
            }
        };
        let place = self.copies.partition_point(|own| own.version < copy.version);
        self.copies.insert(place, copy.clone());
        self.clocks.insert(place, clock.clone());
        dropped
    }
}

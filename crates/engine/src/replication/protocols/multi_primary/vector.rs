//! The names of updates, and the version vectors that order them.

use core::fmt;

use crate::sim::ServerId;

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
        // Both are sorted by origin.
        let mut own = self.0.iter();
        other
            .0
            .iter()
            .all(|(origin, number)| own.find(|(known, _)| known == origin).is_some_and(|(_, count)| count >= number))
    }

    pub(super) fn advance(&mut self, Dot { origin, number }: Dot) {
        match self.0.binary_search_by_key(&origin, |(origin, _)| *origin) {
            Ok(place) => self.0[place].1 = number,
            Err(place) => self.0.insert(place, (origin, number)),
        }
    }

    /// The number of updates from each site, over all of its starts.
    pub(super) fn by_site(&self) -> impl Iterator<Item = (ServerId, u64)> {
        let sites = self.0.chunk_by(|(one, _), (other, _)| one.server == other.server);
        sites.map(|starts| (starts[0].0.server, starts.iter().map(|(_, count)| count).sum()))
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
        for (site, count) in self.by_site() {
            write!(formatter, "{separator}{site}: {count}")?;
            separator = ", ";
        }
        formatter.write_str(if self.0.is_empty() { "empty" } else { "" })
    }
}

//! A site's log, in segments that the clones of a world share.

use std::sync::Arc;

use rpds::VectorSync;

use super::update::SiteUpdate;
use super::vector::Vector;

const SEGMENT_UPDATES: usize = 32;

/// Every update comes after those in its past.
#[derive(Clone, Debug, Default)]
pub(super) struct Log {
    full: VectorSync<Segment>,
    /// Fewer updates than a segment has.
    tail: Arc<Vec<Arc<SiteUpdate>>>,
    /// Exactly the updates in the log.
    vector: Vector,
}

#[derive(Debug)]
struct Segment {
    updates: Vec<Arc<SiteUpdate>>,
    /// The updates up to its end.
    vector: Vector,
}

impl Log {
    pub fn len(&self) -> usize {
        self.full.len() * SEGMENT_UPDATES + self.tail.len()
    }

    pub const fn vector(&self) -> &Vector {
        &self.vector
    }

    pub fn push(&mut self, update: Arc<SiteUpdate>) {
        self.vector.advance(update.dot);
        let tail = Arc::make_mut(&mut self.tail);
        tail.push(update);
        if tail.len() == SEGMENT_UPDATES {
            self.full.push_back_mut(Segment { updates: core::mem::take(tail), vector: self.vector.clone() });
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &Arc<SiteUpdate>> {
        self.since_segment(0)
    }

    /// The updates among the first `length` that another site lacks.
    pub fn missing(&self, known: &Vector, length: usize) -> impl Iterator<Item = &Arc<SiteUpdate>> {
        let first = self.segments_in(known);
        let rest = length.saturating_sub(first * SEGMENT_UPDATES);
        self.since_segment(first).take(rest).filter(|update| !known.has(update.dot))
    }

    /// How many segments a site has whole. Their vectors only grow, so this is a binary search.
    fn segments_in(&self, known: &Vector) -> usize {
        let mut low = 0;
        let mut high = self.full.len();
        while low < high {
            let middle = low.midpoint(high);
            if known.includes(&self.full[middle].vector) { low = middle + 1 } else { high = middle }
        }
        low
    }

    fn since_segment(&self, first: usize) -> impl Iterator<Item = &Arc<SiteUpdate>> {
        (first..self.full.len()).flat_map(|place| &self.full[place].updates).chain(self.tail.iter())
    }
}

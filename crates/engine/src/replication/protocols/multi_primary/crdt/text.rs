//! The replicated growable array (Roh et al.). An insertion names the character before it, and goes in front of older
//! insertions at that place. An erased character stays as a tombstone, because others may still name it.

use core::ops::Range;
use std::sync::Arc;

use super::Id;
use crate::replication::edit::starts_character;

/// Consecutive bytes of one insertion.
#[derive(Clone, Debug)]
struct Run {
    id: Id,
    /// Its offsets in the insertion.
    range: Range<usize>,
    /// The whole insertion; none for a tombstone.
    bytes: Option<Arc<[u8]>>,
}

#[derive(Clone, Debug, Default)]
pub struct Text(Vec<Run>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TextDelta {
    id: Id,
    /// The insertion and the offset at which the preceding byte ends; none at the start of the text.
    after: Option<(Id, usize)>,
    inserted: Arc<[u8]>,
    erased: Vec<(Id, Range<usize>)>,
}

impl Text {
    /// The delta that replaces the bytes from `start` to `end`.
    pub(super) fn prepare(&self, id: Id, (start, end, inserted): (usize, usize, &[u8])) -> TextDelta {
        let mut delta = TextDelta { id, after: None, inserted: inserted.into(), erased: Vec::new() };
        let mut position = 0;
        for run in self.0.iter().filter(|run| run.bytes.is_some()) {
            let offset = |at: usize| run.range.start + at.saturating_sub(position).min(run.range.len());
            if position < start {
                delta.after = Some((run.id, offset(start)));
            }
            if offset(start) < offset(end) {
                delta.erased.push((run.id, offset(start)..offset(end)));
            }
            position += run.range.len();
        }
        delta
    }

    pub(super) fn apply(&mut self, delta: &TextDelta) {
        for (id, range) in &delta.erased {
            self.split(*id, range.start);
            self.split(*id, range.end);
            for run in self.0.iter_mut().filter(|run| run.id == *id && range.contains(&run.range.start)) {
                run.bytes = None;
            }
        }
        if delta.inserted.is_empty() {
            return;
        }
        // Without causal delivery the preceding character may be unknown, and then the text goes at the end.
        let mut place = delta.after.map_or(0, |(id, offset)| self.split(id, offset).unwrap_or(self.0.len()));
        while self.0.get(place).is_some_and(|next| next.id > delta.id) {
            place += 1;
        }
        let run = Run { id: delta.id, range: 0..delta.inserted.len(), bytes: Some(Arc::clone(&delta.inserted)) };
        self.0.insert(place, run);
    }

    pub(super) fn retract(&mut self, delta: &TextDelta) {
        for run in self.0.iter_mut().filter(|run| run.id == delta.id) {
            run.bytes = None;
        }
    }

    /// Makes a run end at this offset of an insertion, and returns the place after it.
    fn split(&mut self, id: Id, offset: usize) -> Option<usize> {
        let place =
            self.0.iter().position(|run| run.id == id && run.range.start < offset && offset <= run.range.end)?;
        let end = core::mem::replace(&mut self.0[place].range.end, offset);
        if offset < end {
            self.0.insert(place + 1, Run { range: offset..end, ..self.0[place].clone() });
        }
        Some(place + 1)
    }

    pub(super) fn value(&self) -> Vec<u8> {
        let visible = self.0.iter().filter_map(|run| Some(&run.bytes.as_ref()?[run.range.clone()]));
        visible.collect::<Vec<_>>().concat()
    }
}

/// The one range of a text that must be replaced to get another, and its replacement.
pub(super) fn difference<'a>(before: &[u8], after: &'a [u8]) -> (usize, usize, &'a [u8]) {
    let mut start = before.iter().zip(after).take_while(|(old, new)| old == new).count();
    while !(starts_character(before, start) && starts_character(after, start)) {
        start -= 1;
    }
    let mut same = before[start..].iter().rev().zip(after[start..].iter().rev()).take_while(|(a, b)| a == b).count();
    while !starts_character(after, after.len() - same) {
        same -= 1;
    }
    (start, before.len() - same, &after[start..after.len() - same])
}

impl TextDelta {
    pub(super) fn size_bytes(&self) -> u64 {
        (self.inserted.len() + 24 * (1 + self.erased.len())) as u64
    }
}

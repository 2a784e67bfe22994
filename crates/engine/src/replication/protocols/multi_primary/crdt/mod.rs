//! Operation-based CRDTs. The site that accepts a change *prepares* a delta from its own state, and every site applies
//! it. Concurrent deltas commute, provided that each is applied once, and after those in its past.

mod set;
mod text;

use self::set::{Set, SetDelta};
use self::text::{Text, TextDelta};
use super::vector::Dot;
use crate::replication::{Change, DataType, Edit, edit};
use crate::sim::Content;

/// A unique name for what an update adds. It is greater than those of all updates in that update's past.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Id {
    lamport: u64,
    dot: Dot,
}

/// A file uses only the field of its data type, and the others stay empty.
#[derive(Clone, Debug, Default)]
pub(super) struct Crdt {
    counter: Option<i64>,
    set: Set,
    text: Text,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Delta {
    Counter(i64),
    Set(SetDelta),
    Text(TextDelta),
}

impl Crdt {
    /// The delta for a change. A write of the whole file counts as its difference from this site's value.
    pub(super) fn prepare(&self, data_type: DataType, change: &Change, lamport: u64, dot: Dot) -> Delta {
        let id = Id { lamport, dot };
        let before = self.value();
        let after = match change {
            Change::Put(content) => content.bytes().to_vec(),
            Change::Edit(edit) => edit.apply(before.bytes()),
            Change::Delete => Vec::new(),
        };
        let edit = if let Change::Edit(edit) = change { Some(edit) } else { None };
        match data_type {
            DataType::Counter => {
                let wanted = if *change == Change::Delete { Some(0) } else { edit::number(&after) };
                // A write that is no number is counted.
                Delta::Counter(wanted.map_or(1, |wanted| wanted.wrapping_sub(self.counter.unwrap_or(0))))
            }
            DataType::Set => {
                let added = if let Some(Edit::Add(item)) = edit { Some(item.as_bytes()) } else { None };
                Delta::Set(self.set.prepare(id, &after, added))
            }
            DataType::Text => {
                let splice = edit.and_then(|edit| edit.splice(before.bytes()));
                Delta::Text(self.text.prepare(id, splice.unwrap_or_else(|| text::difference(before.bytes(), &after))))
            }
        }
    }

    pub fn apply(&mut self, delta: &Delta) {
        match delta {
            Delta::Counter(by) => self.counter = Some(self.counter.unwrap_or(0).wrapping_add(*by)),
            Delta::Set(delta) => self.set.apply(delta),
            Delta::Text(delta) => self.text.apply(delta),
        }
    }

    /// Takes back what an applied delta has added. A set shows each item once anyway.
    pub fn retract(&mut self, delta: &Delta) {
        match delta {
            Delta::Counter(by) => self.apply(&Delta::Counter(by.wrapping_neg())),
            Delta::Set(_) => {}
            Delta::Text(delta) => self.text.retract(delta),
        }
    }

    pub fn value(&self) -> Content {
        let counter = self.counter.map_or_default(|count| count.to_string().into_bytes());
        Content::new(&[counter, self.set.value(), self.text.value()].concat())
    }
}

impl Delta {
    pub fn size_bytes(&self) -> u64 {
        match self {
            Self::Counter(_) => 8,
            Self::Set(delta) => delta.size_bytes(),
            Self::Text(delta) => delta.size_bytes(),
        }
    }
}

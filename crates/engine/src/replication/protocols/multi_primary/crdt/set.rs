//! The observed-remove set (Shapiro et al., specification 15). Each addition has a unique tag, and a removal names the
//! tags that its site has seen. So a concurrent addition wins.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::Id;
use crate::replication::edit::lines;

/// The update that added an item, and the item's place in that update.
type Tag = (Id, usize);

#[derive(Clone, Debug, Default)]
pub struct Set(BTreeMap<Tag, Arc<[u8]>>);

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetDelta {
    id: Id,
    added: Vec<Arc<[u8]>>,
    removed: Vec<Tag>,
}

impl Set {
    /// The delta after which the set has these lines. The item `renewed` gets a new tag even if the set has it.
    pub(super) fn prepare(&self, id: Id, wanted: &[u8], renewed: Option<&[u8]>) -> SetDelta {
        let mut known = BTreeSet::new();
        let mut kept = BTreeSet::new();
        known.extend(self.0.values().map(|item| &**item).filter(|item| Some(*item) != renewed));
        kept.extend(lines(wanted));
        let added = lines(wanted).filter(|line| known.insert(*line)).map(Arc::from).collect();
        let removed = self.0.iter().filter(|(_, item)| !kept.contains(&***item)).map(|(tag, _)| *tag).collect();
        SetDelta { id, added, removed }
    }

    pub(super) fn apply(&mut self, delta: &SetDelta) {
        for tag in &delta.removed {
            self.0.remove(tag);
        }
        for (place, item) in delta.added.iter().enumerate() {
            self.0.insert((delta.id, place), Arc::clone(item));
        }
    }

    /// The items, one on each line, in the order of their tags.
    pub(super) fn value(&self) -> Vec<u8> {
        let mut known = BTreeSet::new();
        self.0.values().map(|item| &**item).filter(|item| known.insert(*item)).collect::<Vec<_>>().join(&b'\n')
    }
}

impl SetDelta {
    pub(super) fn size_bytes(&self) -> u64 {
        (self.added.iter().map(|item| item.len()).sum::<usize>() + 16 * self.removed.len()) as u64
    }
}

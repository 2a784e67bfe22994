//! An ordered map with structural sharing between clones, for everything that grows with the number of files.

use core::borrow::Borrow;
use core::fmt;
use core::ops::{Bound, RangeBounds};
use std::sync::atomic::{AtomicUsize, Ordering};

// It has no weak count, so a change of what no clone shares needs no atomic write.
use triomphe::Arc;

/// A leaf with more entries is split in two.
const LEAF_ENTRIES_LIMIT: usize = 64;

/// Sorted by key, and never empty. The values are shared too, so a change copies one value and a leaf of pointers.
type Leaf<K, V> = Arc<Vec<(K, Arc<V>)>>;

/// A copy-on-write B+ tree of two levels, with the method names of `BTreeMap`.
pub(crate) struct SharedMap<K, V> {
    /// Each leaf with its lower bound, which is above every key of the leaf before. The first leaf's is not used.
    leaves: Arc<Vec<(K, Leaf<K, V>)>>,
    len: usize,
    /// Where the last search ended, as `leaf * LEAF_ENTRIES_LIMIT + place`. It changes no result, and spares most searches:
    /// a view asks for the files in order, and for each several times.
    hint: AtomicUsize,
}

impl<K: Ord + Clone, V: Clone> SharedMap<K, V> {
    pub fn len(&self) -> usize {
        self.len
    }

    /// The index of the leaf that the key belongs in, and the key's place in that leaf or the place to insert it.
    fn find<Q: Ord + ?Sized>(&self, key: &Q) -> (usize, Result<usize, usize>)
    where
        K: Borrow<Q>,
    {
        let hint = self.hint.load(Ordering::Relaxed);
        let leaf = hint / LEAF_ENTRIES_LIMIT;
        let place = hint % LEAF_ENTRIES_LIMIT;
        let Some((_, entries)) = self.leaves.get(leaf) else { return self.search(key) };
        let is_at = |place: usize| entries.get(place).is_some_and(|(known, _)| known.borrow() == key);
        if is_at(place) {
            (leaf, Ok(place))
        } else if is_at(place + 1) {
            self.hint.store(hint + 1, Ordering::Relaxed);
            (leaf, Ok(place + 1))
        } else {
            self.search(key)
        }
    }

    fn search<Q: Ord + ?Sized>(&self, key: &Q) -> (usize, Result<usize, usize>)
    where
        K: Borrow<Q>,
    {
        let Some(later) = self.leaves.get(1..) else { return (0, Err(0)) };
        // Most new keys are higher than all others.
        if let Some((_, last)) = later.last()
            && last.last().is_some_and(|(highest, _)| highest.borrow() < key)
        {
            return (later.len(), Err(last.len()));
        }
        let leaf = later.partition_point(|(bound, _)| bound.borrow() <= key);
        let place = self.leaves[leaf].1.binary_search_by(|(known, _)| known.borrow().cmp(key));
        self.hint.store(leaf * LEAF_ENTRIES_LIMIT + place.unwrap_or(0), Ordering::Relaxed);
        (leaf, place)
    }

    fn leaf_mut(&mut self, leaf: usize) -> &mut Vec<(K, Arc<V>)> {
        Arc::make_mut(&mut Arc::make_mut(&mut self.leaves)[leaf].1)
    }

    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        let (leaf, place) = self.find(key);
        place.ok().map(|place| &*self.leaves[leaf].1[place].1)
    }

    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let (leaf, place) = self.find(key);
        place.ok().map(|place| Arc::make_mut(&mut self.leaf_mut(leaf)[place].1))
    }

    pub fn get_or_insert_default(&mut self, key: &K) -> &mut V
    where
        V: Default,
    {
        if let (leaf, Ok(place)) = self.find(key) {
            return Arc::make_mut(&mut self.leaf_mut(leaf)[place].1);
        }
        self.insert(key.clone(), V::default());
        self.get_mut(key).unwrap_or_else(|| unreachable!("the key was inserted"))
    }

    /// Changes every value in a range of keys.
    pub fn update_range(&mut self, keys: impl RangeBounds<K>, mut change: impl FnMut(&K, &mut V)) {
        for key in self.range(keys).map(|(key, _)| key.clone()).collect::<Vec<_>>() {
            if let Some(value) = self.get_mut(&key) {
                change(&key, value);
            }
        }
    }

    pub fn insert(&mut self, key: K, value: V) {
        if self.leaves.is_empty() {
            Arc::make_mut(&mut self.leaves).push((key.clone(), Leaf::default()));
        }
        let (leaf, place) = self.find(&key);
        self.len += usize::from(place.is_err());
        let entries = self.leaf_mut(leaf);
        match place {
            Ok(place) => match Arc::get_mut(&mut entries[place].1) {
                Some(own) => *own = value,
                None => entries[place].1 = Arc::new(value),
            },
            Err(place) => insert_sparingly(entries, place, (key, Arc::new(value))),
        }
        if entries.len() > LEAF_ENTRIES_LIMIT {
            // Most keys arrive in ascending order, and then the leaves stay full.
            let kept = if place == Err(LEAF_ENTRIES_LIMIT) { LEAF_ENTRIES_LIMIT } else { LEAF_ENTRIES_LIMIT / 2 };
            let upper = entries.split_off(kept);
            entries.shrink_to_fit();
            insert_sparingly(Arc::make_mut(&mut self.leaves), leaf + 1, (upper[0].0.clone(), Arc::new(upper)));
        }
    }

    pub fn remove(&mut self, key: &K) {
        let (leaf, Ok(place)) = self.find(key) else { return };
        self.len -= 1;
        if self.leaves[leaf].1.len() == 1 {
            Arc::make_mut(&mut self.leaves).remove(leaf);
        } else {
            self.leaf_mut(leaf).remove(place);
        }
    }

    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.iter().map(|(_, value)| value)
    }

    pub fn range(&self, keys: impl RangeBounds<K>) -> impl Iterator<Item = (&K, &V)> {
        let (leaf, place) = match keys.start_bound() {
            Bound::Unbounded => (0, 0),
            bound @ (Bound::Included(key) | Bound::Excluded(key)) => match self.find(key) {
                (leaf, Ok(place)) if matches!(bound, Bound::Excluded(_)) => (leaf, place + 1),
                (leaf, Ok(place) | Err(place)) => (leaf, place),
            },
        };
        entries(&self.leaves[leaf..]).skip(place).take_while(move |(key, _)| keys.contains(key))
    }
}

/// Every saved world holds its own copies of the vectors that changed, so they keep little spare room.
fn insert_sparingly<T>(items: &mut Vec<T>, place: usize, item: T) {
    if items.len() == items.capacity() {
        items.reserve_exact(if place == items.len() { 1 + place / 4 } else { 1 });
    }
    items.insert(place, item);
}

fn entries<K, V>(leaves: &[(K, Leaf<K, V>)]) -> impl Iterator<Item = (&K, &V)> {
    leaves.iter().flat_map(|(_, leaf)| leaf.iter()).map(|(key, value)| (key, &**value))
}

impl<K, V> SharedMap<K, V> {
    pub fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        entries(&self.leaves)
    }
}

impl<K, V> Clone for SharedMap<K, V> {
    fn clone(&self) -> Self {
        Self { leaves: Arc::clone(&self.leaves), len: self.len, hint: AtomicUsize::new(0) }
    }
}

impl<K, V> Default for SharedMap<K, V> {
    fn default() -> Self {
        Self { leaves: Arc::default(), len: 0, hint: AtomicUsize::new(0) }
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for SharedMap<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len == other.len && self.iter().eq(other.iter())
    }
}

impl<K: Eq, V: Eq> Eq for SharedMap<K, V> {}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for SharedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::default();
        for (key, value) in entries {
            map.insert(key, value);
        }
        map
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SharedMap<K, V> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use rand_core::Rng as _;
    use rand_pcg::Pcg32;

    use super::*;

    #[test]
    fn it_behaves_like_a_btree_map_and_no_change_reaches_a_clone() {
        let mut random = Pcg32::new(1, 1);
        let mut map = SharedMap::default();
        let mut model = BTreeMap::new();
        let mut clones = Vec::new();
        for step in 0..20_000_u32 {
            let key = random.next_u32() % 600;
            // The map grows to several leaves, and then becomes empty again.
            match (step / 2_500 % 2, random.next_u32() % 3) {
                (0, 0) => {
                    map.insert(key, step);
                    model.insert(key, step);
                }
                (0, 1) => {
                    *map.get_or_insert_default(&key) += 1;
                    *model.entry(key).or_default() += 1;
                }
                (0, _) => {
                    map.update_range(key..key + 9, |_, value| *value += 1);
                    model.range_mut(key..key + 9).for_each(|(_, value)| *value += 1);
                }
                _ => {
                    let key = model.range(key..).next().map_or(key, |(next, _)| *next);
                    map.remove(&key);
                    model.remove(&key);
                }
            }
            assert_eq!((map.len(), map.get(&key)), (model.len(), model.get(&key)));
            let range = (Bound::Excluded(key), Bound::Included(key + 70));
            assert!(map.range(range).eq(model.range(range)), "step {step}");
            clones.extend((step % 100 == 0).then(|| (map.clone(), model.clone())));
        }
        for (map, model) in clones {
            assert!(map.iter().eq(&model));
            assert_eq!(map, model.into_iter().rev().collect());
        }
    }
}

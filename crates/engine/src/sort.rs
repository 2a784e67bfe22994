//! Sorting with little code. The standard library's sort adds about 4 kB of Wasm for each element type and each closure.

use core::cmp::Ordering;

/// Sorts like [`slice::sort_by_key`], so equal items keep their order.
pub fn by_key<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    for (a, b) in swaps(items.len(), &|a, b| key(&items[a]).cmp(&key(&items[b]))) {
        items.swap(a, b);
    }
}

/// Sorts like [`slice::sort`]. Items that are in order already cost no allocation.
pub fn ascending<T: Ord + Copy>(items: &mut [T]) {
    if !items.is_sorted() {
        by_key(items, |item| *item);
    }
}

/// The swaps that sort `count` items, which `compare` knows by their indices.
fn swaps(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut sources: Vec<usize> = (0..count).collect();
    sources.sort_unstable_by(|&a, &b| compare(a, b).then(a.cmp(&b)));
    let mut swaps = Vec::new();
    // Follows each cycle of the permutation, and marks a finished place as its own source.
    for start in 0..count {
        let mut place = start;
        while sources[place] != start {
            let source = core::mem::replace(&mut sources[place], place);
            swaps.push((place, source));
            place = source;
        }
        sources[place] = place;
    }
    swaps
}

/// Builds a `BTreeMap` or a `BTreeSet` without the sort that its `collect` links.
pub trait InsertAll: Iterator + Sized {
    /// Inserts the items one by one into an empty collection.
    fn insert_all<C: Default + Extend<Self::Item>>(self) -> C {
        let mut collection = C::default();
        collection.extend(self);
        collection
    }
}

impl<I: Iterator> InsertAll for I {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_short_list_is_sorted_like_the_stable_sort() {
        for length in 0..=6 {
            for digits in 0..4_u32.pow(length) {
                let mut items: Vec<_> = (0..length).map(|place| (digits / 4_u32.pow(place) % 4, place)).collect();
                let mut expected = items.clone();
                expected.sort_by_key(|(key, _)| *key);
                by_key(&mut items, |(key, _)| *key);
                assert_eq!(items, expected);
            }
        }
    }
}

//! The event queue.

use core::cmp::Ordering;
use std::collections::BinaryHeap;

use super::Time;

/// A queue ordered by time. Items due at the same time come out in insertion order.
#[derive(Clone, Debug)]
pub struct Queue<T> {
    heap: BinaryHeap<QueueEntry<T>>,
    sequence: u64,
}

#[derive(Clone, Debug)]
struct QueueEntry<T> {
    at: Time,
    sequence: u64,
    item: T,
}

impl<T> Queue<T> {
    /// Schedules `item` for `at`.
    pub fn push(&mut self, at: Time, item: T) {
        self.heap.push(QueueEntry { at, sequence: self.sequence, item });
        self.sequence += 1;
    }

    /// When the next item is due.
    #[must_use]
    pub fn next_at(&self) -> Option<Time> {
        self.heap.peek().map(|entry| entry.at)
    }

    /// All items with their times, in no particular order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (Time, &T)> {
        self.heap.iter().map(|entry| (entry.at, &entry.item))
    }

    /// Takes the next item.
    pub fn pop(&mut self) -> Option<(Time, T)> {
        self.heap.pop().map(|entry| (entry.at, entry.item))
    }
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        Self { heap: BinaryHeap::new(), sequence: 0 }
    }
}

impl<T> QueueEntry<T> {
    /// The time and then the sequence, as one number that is compared without a branch.
    fn key(&self) -> u128 {
        u128::from(self.at.as_micros()) << 64 | u128::from(self.sequence)
    }
}

impl<T> PartialEq for QueueEntry<T> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl<T> Eq for QueueEntry<T> {}

impl<T> PartialOrd for QueueEntry<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Ord for QueueEntry<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        // `BinaryHeap` is a max-heap, so reverse the order.
        other.key().cmp(&self.key())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn items_come_by_time_and_then_in_the_order_of_pushing() {
        let mut queue = Queue::default();
        queue.push(Time::from_micros(2), 'c');
        queue.push(Time::from_micros(1), 'a');
        queue.push(Time::from_micros(1), 'b');
        let order: String = core::iter::from_fn(|| queue.pop().map(|(_, item)| item)).collect();
        assert_eq!(order, "abc");
    }
}

//! Spreads the cases of a long test over all cores. Otherwise that test would keep its program running on one of them.
#![allow(dead_code, reason = "each test program uses a part")]

use std::sync::Mutex;
use std::{iter, panic, thread};

/// The result for each item, in their order. A rule that is broken on purpose doesn't apply in the other threads.
pub fn map<T: Send, R: Send>(items: impl IntoIterator<Item = T>, work: impl Fn(T) -> R + Sync) -> Vec<R> {
    let queue = Mutex::new(Vec::from_iter(items).into_iter().enumerate());
    let next = || queue.lock().expect("taking an item doesn't panic").next();
    let share = || iter::from_fn(next).map(|(index, item)| (index, work(item))).collect::<Vec<_>>();
    // Wasm has no threads, and reports an error here.
    let cores = thread::available_parallelism().map_or(1, usize::from);
    let mut results = thread::scope(|scope| {
        let others: Vec<_> = (1..cores).map(|_| scope.spawn(share)).collect();
        let mut results = share();
        for other in others {
            results.extend(other.join().unwrap_or_else(|failure| panic::resume_unwind(failure)));
        }
        results
    });
    results.sort_by_key(|(index, _)| *index);
    results.into_iter().map(|(_, result)| result).collect()
}

pub fn for_each<T: Send>(items: impl IntoIterator<Item = T>, check: impl Fn(T) + Sync) {
    map(items, check);
}

//! The n log n method for a register in which each read has one possible write (Gibbons and Korach 1997).
//!
//! A write and its reads form a cluster, which is contiguous in every valid order. Cluster A must precede B if A's
//! earliest end is before B's latest start. Unless two clusters must precede each other, sorting by the sum of those
//! two times satisfies every such constraint.

use crate::problem::Problem;
use crate::register::Effect;

/// A valid order as indices into the history, or the indices of a few actions that have none.
/// `None` if the method doesn't apply.
pub(super) fn decide(problem: &Problem) -> Option<Result<Vec<usize>, Vec<usize>>> {
    let actions = &problem.actions;
    if problem.register.model().is_some()
        || !actions.iter().all(|action| matches!(action.effect, Effect::Read(_) | Effect::Write(_)))
    {
        return None;
    }
    let writers = problem.writers();
    let mut readers = vec![Vec::new(); writers.len()];
    for (index, action) in actions.iter().enumerate() {
        let Effect::Read(state) = action.effect else { continue };
        match (writers[state.index()].as_slice(), state == problem.initial) {
            ([], false) => return Some(Err(vec![index])),
            (&[write], false) if action.end < actions[write].start => return Some(Err(vec![index])),
            ([], true) | ([_], false) => {}
            _ => return None,
        }
        readers[state.index()].push(index);
    }

    let mut clusters = Vec::new();
    for (index, action) in actions.iter().enumerate() {
        let Effect::Write(state) = action.effect else { continue };
        let reads = &readers[state.index()];
        if !(action.optional && reads.is_empty()) {
            let ends_first =
                reads.iter().fold(index, |best, &read| if actions[read].end < actions[best].end { read } else { best });
            let starts_last = reads.last().map_or(index, |&read| read.max(index));
            clusters.push(Cluster { write: index, reads, ends_first, starts_last });
        }
    }

    let initial_reads =
        if writers[problem.initial.index()].is_empty() { &readers[problem.initial.index()][..] } else { &[] };
    let mut order: Vec<usize> = initial_reads.iter().map(|&read| actions[read].id).collect();
    // The latest start so far, and the earliest end in its cluster.
    let mut latest = initial_reads.last().map(|&read| (read, read));
    let sum =
        |cluster: &Cluster| u64::from(actions[cluster.ends_first].end) + u64::from(actions[cluster.starts_last].start);
    clusters.sort_by_key(sum);
    for Cluster { write, reads, ends_first, starts_last } in clusters {
        if let Some((late, early)) = latest
            && actions[ends_first].end < actions[late].start
        {
            return Some(Err(vec![late, ends_first, starts_last, early]));
        }
        latest = latest.max(Some((starts_last, ends_first)));
        order.push(actions[write].id);
        order.extend(reads.iter().map(|&read| actions[read].id));
    }
    Some(Ok(order))
}

/// Indices into the actions, which are sorted by start.
#[derive(Clone, Copy)]
struct Cluster<'a> {
    write: usize,
    reads: &'a [usize],
    ends_first: usize,
    starts_last: usize,
}

//! Decides read your writes and monotonic reads for a register that is not known to be linearizable, in n log n.
//!
//! A guarantee holds if it holds in some order of the versions that respects real time: a write comes after every write
//! that had been acknowledged or read before it began.
//!
//! A read that only one write could have supplied forces a part of that order. If these constraints form a cycle, the
//! guarantee is violated. Otherwise orders that meet them are checked against all reads, and one that passes proves the
//! guarantee. None may pass if a value was written more than once, or never. The answer is then unknown.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use crate::history::{History, Operation};
use crate::problem::{Action, Problem};
use crate::register::{Effect, State};
use crate::report::{Anomaly, AnomalyKind, Answer};
use crate::wording::after;

/// The ranks of what a read can return, apart from the writes. Without a deletion, no value is older than any value.
const MISSING: usize = 0;
const INITIAL: usize = 1;
/// A value that nobody wrote has no place in the order, so no later read is known to be as new.
const UNWRITTEN: usize = usize::MAX;

/// The start or the end of an action. At equal times the starts come first, since such actions are concurrent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Boundary {
    time: u32,
    is_end: bool,
    action: usize,
}

/// Two writes that the guarantee orders, because `read` returned the newer one after its client's action `earlier`.
#[derive(Clone, Copy)]
struct Constraint {
    older: usize,
    newer: usize,
    earlier: usize,
    read: usize,
}

/// The writes and reads of one key, by their indices among the actions.
pub(crate) struct Versions<'a> {
    history: &'a History,
    problem: &'a Problem,
    writers: Vec<Vec<usize>>,
    timeline: Vec<Boundary>,
    /// For each write, when it was acknowledged or first read.
    effective_ends: Vec<u32>,
}

impl<'a> Versions<'a> {
    pub fn new(history: &'a History, problem: &'a Problem) -> Self {
        let actions = &problem.actions;
        let mut timeline = Vec::with_capacity(2 * actions.len());
        for (action, &Action { start, end, .. }) in actions.iter().enumerate() {
            timeline.push(Boundary { time: start, is_end: false, action });
            timeline.push(Boundary { time: end, is_end: true, action });
        }
        timeline.sort_unstable();
        let effective_ends = actions.iter().map(|action| action.end).collect();
        let mut versions = Self { history, problem, writers: problem.writers(), timeline, effective_ends };
        for (read, action) in actions.iter().enumerate() {
            if let Some(write) = versions.only_source(read) {
                versions.effective_ends[write] = versions.effective_ends[write].min(action.end);
            }
        }
        versions
    }

    /// Whether the guarantee holds whose violation has this kind. One that `anomalies` lacks is added to them.
    pub fn judge(&self, kind: AnomalyKind, anomalies: &mut Vec<Anomaly>) -> Answer {
        if anomalies.iter().any(|anomaly| anomaly.kind == kind) {
            return Answer::No;
        }
        let constraints = self.constraints(kind);
        let starts: Vec<u32> = self.problem.actions.iter().map(|action| action.start).collect();
        for priorities in [&starts, &self.effective_ends] {
            let order = self.order(&constraints, priorities);
            if let Some(anomaly) = self.violation(kind, &constraints, &order) {
                let invoked = |anomaly: &Anomaly| self.history.operations()[anomaly.read].invoked;
                anomalies.insert(anomalies.partition_point(|other| invoked(other) <= invoked(&anomaly)), anomaly);
                return Answer::No;
            }
            if self.holds_in(kind, &order) {
                return Answer::Yes;
            }
        }
        Answer::Unknown
    }

    fn operation(&self, action: usize) -> &'a Operation {
        &self.history.operations()[self.problem.actions[action].id]
    }

    fn is_write(&self, action: usize) -> bool {
        self.problem.actions[action].effect.written().is_some()
    }

    fn writes(&self) -> impl Iterator<Item = usize> {
        (0..self.problem.actions.len()).filter(|&action| self.is_write(action))
    }

    fn read_state(&self, action: usize) -> Option<State> {
        if let Effect::Read(state) = self.problem.actions[action].effect { Some(state) } else { None }
    }

    /// Whether the guarantee compares a client's later reads with this action.
    fn binds(&self, kind: AnomalyKind, action: usize) -> bool {
        if kind == AnomalyKind::ReadYourWrites { self.is_write(action) } else { self.read_state(action).is_some() }
    }

    /// The writes of this value that began before a read ended.
    fn sources(&self, read: usize, state: State) -> &[usize] {
        let actions = &self.problem.actions;
        let writes = &self.writers[state.index()];
        &writes[..writes.partition_point(|&write| actions[write].start <= actions[read].end)]
    }

    fn only_source(&self, read: usize) -> Option<usize> {
        let state = self.read_state(read).filter(|state| *state != self.problem.initial)?;
        if let [write] = self.sources(read, state) { Some(*write) } else { None }
    }

    fn constraints(&self, kind: AnomalyKind) -> Vec<Constraint> {
        let version = |action| if self.is_write(action) { Some(action) } else { self.only_source(action) };
        let mut latest = BTreeMap::new();
        let mut constraints = Vec::new();
        for &Boundary { is_end, action, .. } in &self.timeline {
            let client = &self.operation(action).client;
            if is_end && self.binds(kind, action) {
                latest.extend(version(action).map(|version| (client, (action, version))));
            } else if !is_end
                && let Some(newer) = self.only_source(action)
                && let Some(&(earlier, older)) = latest.get(client)
                && older != newer
            {
                constraints.push(Constraint { older, newer, earlier, read: action });
            }
        }
        constraints
    }

    /// Sorts the writes topologically, and by priority where nothing orders them. A cycle ends the order early.
    fn order(&self, constraints: &[Constraint], priorities: &[u32]) -> Vec<usize> {
        let actions = &self.problem.actions;
        let mut successors = vec![Vec::new(); actions.len()];
        // Each write waits for its constraints, and once more for the writes that precede it in real time.
        let mut waits = vec![1; actions.len()];
        for constraint in constraints {
            successors[constraint.older].push(constraint.newer);
            waits[constraint.newer] += 1;
        }
        let mut unplaced: BTreeSet<_> = self.writes().map(|write| (self.effective_ends[write], write)).collect();
        let mut by_start = self.writes().peekable();
        let mut ready = BinaryHeap::new();
        let mut order: Vec<usize> = Vec::new();
        while let Some(&(first_end, _)) = unplaced.first() {
            let begun = core::iter::from_fn(|| by_start.next_if(|&write| actions[write].start <= first_end));
            let freed = order.last().map_or(&[][..], |&last| &successors[last]);
            for write in begun.chain(freed.iter().copied()) {
                waits[write] -= 1;
                if waits[write] == 0 {
                    ready.push(Reverse((priorities[write], write)));
                }
            }
            let Some(Reverse((_, next))) = ready.pop() else { break };
            unplaced.remove(&(self.effective_ends[next], next));
            order.push(next);
        }
        order
    }

    /// The last read of a cycle among the writes that an order has left out.
    fn violation(&self, kind: AnomalyKind, constraints: &[Constraint], order: &[usize]) -> Option<Anomaly> {
        let placed: BTreeSet<usize> = order.iter().copied().collect();
        let unplaced = self.writes().filter(|write| !placed.contains(write));
        let first_ended = unplaced.min_by_key(|&write| self.effective_ends[write])?;
        let unmet = constraints.iter().filter(|constraint| !placed.contains(&constraint.older));
        let blockers: BTreeMap<usize, &Constraint> = unmet.map(|constraint| (constraint.newer, constraint)).collect();
        // A write that no constraint blocks began after the first one ended.
        let predecessor = |write: usize| blockers.get(&write).map_or(first_ended, |constraint| constraint.older);
        let walk = |from: usize| core::iter::successors(Some(from), move |&write| Some(predecessor(write)));
        let mut visited = BTreeSet::new();
        let entry = walk(first_ended).find(|&write| !visited.insert(write))?;
        let cycle = walk(entry).skip(1).take_while(|&write| write != entry).chain([entry]);
        let last = cycle.filter_map(|write| blockers.get(&write)).max_by_key(|constraint| constraint.read)?;
        let id = |action: usize| self.problem.actions[action].id;
        Some(Anomaly {
            kind,
            read: id(last.read),
            operations: [last.read, last.earlier, last.newer].map(id).to_vec(),
            sentence: after(self.operation(last.read), self.operation(last.earlier)) + ".",
        })
    }

    /// Gives each read the oldest version that the guarantee allows, which leaves the most choice to the later ones.
    fn holds_in(&self, kind: AnomalyKind, order: &[usize]) -> bool {
        let actions = &self.problem.actions;
        let mut ranks = vec![UNWRITTEN; actions.len()];
        let mut ranks_by_state = vec![Vec::new(); self.writers.len()];
        ranks_by_state[self.problem.initial.index()].push(INITIAL);
        for (rank, &write) in (INITIAL + 1..).zip(order) {
            ranks[write] = rank;
            if let Some(state) = actions[write].effect.written() {
                ranks_by_state[state.index()].push(rank);
            }
        }
        // For each action, the lowest rank among the writes from it on.
        let mut ceilings = vec![UNWRITTEN; actions.len() + 1];
        for action in (0..actions.len()).rev() {
            ceilings[action] = ceilings[action + 1].min(ranks[action]);
        }
        let mut floors = BTreeMap::new();
        for &Boundary { is_end, action, .. } in &self.timeline {
            let floor = floors.entry(&self.operation(action).client).or_insert(MISSING);
            if is_end && self.binds(kind, action) {
                *floor = ranks[action].max(*floor);
            } else if !is_end && let Some(state) = self.read_state(action) {
                let rank = if state != self.problem.initial && self.sources(action, state).is_empty() {
                    (*floor == MISSING).then_some(if state == State::ABSENT { MISSING } else { UNWRITTEN })
                } else {
                    let candidates = &ranks_by_state[state.index()];
                    let ceiling = ceilings[actions.partition_point(|other| other.start <= actions[action].end)];
                    let oldest = candidates.get(candidates.partition_point(|rank| *rank < *floor));
                    oldest.copied().filter(|rank| *rank < ceiling)
                };
                let Some(rank) = rank else { return false };
                ranks[action] = rank;
            }
        }
        true
    }
}

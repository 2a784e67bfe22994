//! Finds stale reads, rolled-back reads and violations of the session guarantees, in n log n.
//!
//! Clients don't see the order of versions. So a value counts as older than a write only if every write that could
//! have supplied it was acknowledged before that write began.

use crate::history::{History, Operation, TimeUnit};
use crate::problem::{Action, NEVER, Problem};
use crate::register::{Effect, State};
use crate::report::{Anomaly, AnomalyKind};
use crate::wording::{after, count, duration, noun, past, shown};

/// The writes that could have supplied a read. The initial value starts and ends at 0.
#[derive(Clone, Copy)]
struct Sources {
    first_start: u32,
    last_end: u32,
    /// The action that ends last, unless only the initial value fits.
    last: Option<usize>,
    count: usize,
    all_rolled_back: bool,
}

/// What one client has completed so far, as indices of actions.
#[derive(Clone, Copy, Default)]
struct Session {
    newest_write: Option<usize>,
    /// With the earliest start of its sources.
    newest_read: Option<(u32, usize)>,
}

struct Finder<'a> {
    history: &'a History,
    actions: &'a [Action],
    /// By action; `None` unless it is a read that something could have supplied.
    sources: Vec<Option<Sources>>,
    found: Vec<Anomaly>,
}

/// The anomalies of a key, by the start of the read.
pub(crate) fn find(history: &History, problem: &Problem) -> Vec<Anomaly> {
    if problem.register.has_appends {
        return Vec::new();
    }
    let actions = &problem.actions[..];
    let mut finder = Finder { history, actions, sources: sources(history, problem), found: Vec::new() };
    let (clients, repeated) = finder.clients(problem.register.slots());
    let mut failed = vec![None; problem.register.slots()];
    for action in &problem.failed {
        if let Some(state) = action.effect.written() {
            failed[state.index()].get_or_insert(action.id);
        }
    }
    let last_read = finder.sources.iter().rposition(Option::is_some);
    let mut sessions = vec![Session::default(); actions.len()];
    let mut acknowledged = Acknowledged(vec![(0, usize::MAX); actions.len() + 1]);
    let mut by_end: Vec<usize> = (0..actions.len()).collect();
    by_end.sort_by_key(|&index| actions[index].end);
    let mut ended = 0;
    let mut went_back = vec![false; actions.len()];
    for (index, action) in actions.iter().enumerate() {
        let Effect::Read(state) = action.effect else { continue };
        // The read itself ends after its start, so this stays within `by_end`.
        while actions[by_end[ended]].end < action.start {
            let earlier = by_end[ended];
            let session = &mut sessions[clients[earlier]];
            if let Some(sources) = finder.sources[earlier] {
                session.newest_read = session.newest_read.max(Some((sources.first_start, earlier)));
            } else if actions[earlier].effect.written().is_some() {
                session.newest_write = session.newest_write.max(Some(earlier));
                acknowledged.add(earlier, ended);
            }
            ended += 1;
        }
        let session = sessions[clients[index]];
        let Some(sources) = finder.sources[index] else {
            finder.unwritten(index, state, failed[state.index()]);
            if state == State::ABSENT {
                finder.missing_value(index, session);
            }
            continue;
        };
        let first_newer = actions.partition_point(|other| other.start <= sources.last_end);
        let (versions_behind, first_ended) = acknowledged.since(first_newer);
        if versions_behind > 0 {
            finder.stale(index, by_end[first_ended], versions_behind);
        }
        if let Some(write) = session.newest_write.filter(|&write| write >= first_newer) {
            finder.contradiction(AnomalyKind::ReadYourWrites, index, &[write]);
        }
        if let Some((_, read)) = session.newest_read.filter(|&(start, _)| start > sources.last_end) {
            went_back[index] = true;
            finder.contradiction(AnomalyKind::MonotonicReads, index, &[read]);
        } else if let Some(reads) = repeated[index]
            && sources.count == 1
            // Otherwise the read in between was the wrong one.
            && !went_back[reads[0]]
        {
            finder.contradiction(AnomalyKind::MonotonicReads, index, &reads);
        }
        finder.rolled_back(index, sources, last_read.unwrap_or(index));
    }
    finder.found
}

fn sources(history: &History, problem: &Problem) -> Vec<Option<Sources>> {
    let actions = &problem.actions;
    let initial = Sources { first_start: 0, last_end: 0, last: None, count: 1, all_rolled_back: false };
    // For each write, the summary of it and the earlier writes of the same value.
    let mut summaries = vec![None; actions.len()];
    let writers = problem.writers();
    for (slot, writes) in writers.iter().enumerate() {
        let mut summary = (slot == problem.initial.index()).then_some(initial);
        for &write in writes {
            let Action { id, start, end, .. } = actions[write];
            let summary =
                summary.get_or_insert(Sources { first_start: start, count: 0, all_rolled_back: true, ..initial });
            summary.count += 1;
            summary.all_rolled_back &= history.operations()[id].rolled_back;
            if end >= summary.last_end {
                (summary.last_end, summary.last) = (end, Some(write));
            }
            summaries[write] = Some(*summary);
        }
    }
    let of_read = |action: &Action| {
        let Effect::Read(state) = action.effect else { return None };
        let writes = &writers[state.index()];
        let in_time = &writes[..writes.partition_point(|&write| actions[write].start <= action.end)];
        in_time.last().map_or((state == problem.initial).then_some(initial), |&write| summaries[write])
    };
    actions.iter().map(of_read).collect()
}

impl<'a> Finder<'a> {
    fn operation(&self, index: usize) -> &'a Operation {
        &self.history.operations()[self.actions[index].id]
    }

    /// For each action, its client's number. For each read that returns to a value, the read that left the value and
    /// the one before that.
    fn clients(&self, slots: usize) -> (Vec<usize>, Vec<Option<[usize; 2]>>) {
        let actions = self.actions;
        let mut clients = vec![0; actions.len()];
        let mut repeated = vec![None; actions.len()];
        let mut left: Vec<Option<[usize; 2]>> = vec![None; slots];
        let name = |index: usize| &self.operation(index).client;
        let mut by_client: Vec<usize> = (0..actions.len()).collect();
        by_client.sort_by_key(|&index| name(index));
        for (client, own) in by_client.chunk_by(|&a, &b| name(a) == name(b)).enumerate() {
            let mut previous: Option<(usize, State)> = None;
            for &index in own {
                clients[index] = client;
                let (Effect::Read(state), Some(_)) = (actions[index].effect, self.sources[index]) else { continue };
                let precedes = |earlier: usize| actions[earlier].end < actions[index].start;
                repeated[index] = left[state.index()].filter(|&[other, _]| clients[other] == client && precedes(other));
                if let Some((read, seen)) = previous.filter(|&(read, seen)| seen != state && precedes(read)) {
                    left[seen.index()] = Some([index, read]);
                }
                previous = Some((index, state));
            }
        }
        (clients, repeated)
    }

    fn add(&mut self, kind: AnomalyKind, read: usize, others: &[usize], sentence: String) {
        let source = self.sources[read].and_then(|sources| sources.last);
        let operations = [read].iter().chain(others).chain(&source).map(|&index| self.actions[index].id).collect();
        self.found.push(Anomaly { kind, read: self.actions[read].id, operations, sentence });
    }

    fn contradiction(&mut self, kind: AnomalyKind, read: usize, earlier: &[usize]) {
        self.add(kind, read, earlier, after(self.operation(read), self.operation(earlier[0])) + ".");
    }

    /// Without a deletion, having no value is older than every value, including the initial one.
    fn missing_value(&mut self, read: usize, session: Session) {
        if let Some(write) = session.newest_write {
            self.contradiction(AnomalyKind::ReadYourWrites, read, &[write]);
        }
        if let Some((_, earlier)) = session.newest_read {
            self.contradiction(AnomalyKind::MonotonicReads, read, &[earlier]);
        }
    }

    fn stale(&mut self, read: usize, write: usize, versions_behind: usize) {
        let reader = self.operation(read);
        let writer = self.operation(write);
        let acknowledged = if self.history.unit() == TimeUnit::Microseconds { writer.outcome.moment() } else { None };
        let microseconds_behind = acknowledged.map(|at| reader.invoked.time - at.time);
        let delay = microseconds_behind.map_or_default(|time| duration(time) + " ");
        let event = past(reader);
        let behind = count(versions_behind, "version");
        let sentence = format!("{event}, {behind} behind, {delay}after the {} had been acknowledged.", noun(writer));
        self.add(AnomalyKind::StaleRead { versions_behind, microseconds_behind }, read, &[write], sentence);
    }

    /// `failed` is a failed write of the value, as an index into the history.
    fn unwritten(&mut self, index: usize, state: State, failed: Option<usize>) {
        let event = past(self.operation(index));
        let read = self.actions[index].id;
        let (kind, sentence) = match failed.map(|id| noun(&self.history.operations()[id])) {
            Some(write) => (AnomalyKind::RolledBackRead, format!("{event}, but the {write} failed.")),
            None if state == State::ABSENT => {
                (AnomalyKind::UnwrittenValue, format!("{event}, but nobody had deleted it."))
            }
            None => (AnomalyKind::UnwrittenValue, format!("{event}, which nobody had written.")),
        };
        self.found.push(Anomaly { kind, read, operations: [read].into_iter().chain(failed).collect(), sentence });
    }

    /// Without the caller's mark, a rollback shows as an unacknowledged write that the last read no longer sees.
    fn rolled_back(&mut self, read: usize, sources: Sources, last_read: usize) {
        let Some(write) = sources.last else { return };
        let reverted = sources.count == 1
            && sources.last_end == NEVER
            && self.actions[read].end < self.actions[last_read].start
            && self.sources[last_read].is_some_and(|last| last.last_end < sources.first_start);
        if sources.all_rolled_back || reverted {
            let event = past(self.operation(read));
            let write = noun(self.operation(write));
            if sources.all_rolled_back {
                self.add(
                    AnomalyKind::RolledBackRead,
                    read,
                    &[],
                    format!("{event}, but the {write} was later rolled back."),
                );
            } else {
                let client = shown(&self.operation(last_read).client);
                let sentence = format!(
                    "{event}, but the {write} may have been rolled back: it was never acknowledged, and {client}'s last read missed it."
                );
                self.add(AnomalyKind::RolledBackRead, read, &[last_read], sentence);
            }
        }
    }
}

/// A Fenwick tree over the actions in reverse. It counts acknowledged writes and keeps their least rank by end.
struct Acknowledged(Vec<(usize, usize)>);

impl Acknowledged {
    fn add(&mut self, action: usize, rank: usize) {
        let mut node = self.0.len() - 1 - action;
        while let Some((count, least)) = self.0.get_mut(node) {
            (*count, *least) = (*count + 1, rank.min(*least));
            node += node.isolate_lowest_one();
        }
    }

    /// The count and the least rank among the actions from `first` on.
    fn since(&self, first: usize) -> (usize, usize) {
        let mut node = self.0.len() - 1 - first;
        let mut count = 0;
        let mut least = usize::MAX;
        while node > 0 {
            (count, least) = (count + self.0[node].0, least.min(self.0[node].1));
            node &= node - 1;
        }
        (count, least)
    }
}

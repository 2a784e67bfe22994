//! Slow, direct models that share no code with the judge.

use replicarium_consistency::{Call, History, HistoryTime, LinearizationPoint, Operation, Outcome, Value};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};

#[derive(Clone, Debug, PartialEq)]
pub struct Register(Option<Value>);

#[derive(Clone, Debug, PartialEq)]
pub enum Reply {
    Done,
    Mismatch,
    Value(Option<Value>),
}

impl SequentialSpec for Register {
    type Op = Call;
    type Ret = Reply;

    fn invoke(&mut self, call: &Call) -> Reply {
        self.0 = match call {
            Call::Read => return Reply::Value(self.0.clone()),
            Call::CompareAndSet { from, .. } if *from != self.0 => return Reply::Mismatch,
            Call::Write(to) | Call::CompareAndSet { to, .. } => Some(to.clone()),
            Call::Append(end) => {
                Some(Value::new([self.0.as_ref().map_or("", Value::identity), end.identity()].concat()))
            }
            _ => None,
        };
        Reply::Done
    }
}

fn reply(operation: &Operation) -> Option<Reply> {
    match &operation.outcome {
        Outcome::Ok(_) => Some(Reply::Done),
        Outcome::Read(_, value) => Some(Reply::Value(value.clone())),
        Outcome::Mismatch(_) => Some(Reply::Mismatch),
        _ => None,
    }
}

fn initial(history: &History) -> Register {
    Register(history.initial("x").cloned())
}

fn failed(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Failed(_))
}

pub fn precedes(first: &Operation, second: &Operation) -> bool {
    first.outcome.moment().is_some_and(|end| end < second.invoked)
}

/// Stateright's verdict on some of the operations.
pub fn linearizable(history: &History, ids: impl Iterator<Item = usize>) -> bool {
    let all = history.operations();
    let mut events = Vec::new();
    for id in ids.filter(|&id| !failed(&all[id])) {
        events.push((all[id].invoked, false, id));
        events.extend(all[id].outcome.moment().map(|end| (end, true, id)));
    }
    events.sort_unstable();
    let mut tester = LinearizabilityTester::new(initial(history));
    for (_, returns, id) in events {
        match reply(&all[id]) {
            Some(reply) if returns => tester.on_return(id, reply),
            _ => tester.on_invoke(id, all[id].call.clone()),
        }
        .expect("a well-formed history");
    }
    tester.is_consistent()
}

pub fn assert_valid_order(history: &History, points: &[LinearizationPoint]) {
    let all = history.operations();
    let mut register = initial(history);
    let mut seen = vec![false; all.len()];
    let mut latest_start = HistoryTime::default();
    let mut time = 0;
    for point in points {
        let operation = &all[point.operation];
        assert!(!std::mem::replace(&mut seen[point.operation], true) && !failed(operation));
        let actual = register.invoke(&operation.call);
        assert!(reply(operation).is_none_or(|expected| expected == actual), "{operation:?} in {history:?}");
        latest_start = latest_start.max(operation.invoked);
        assert!(operation.outcome.moment().is_none_or(|end| latest_start <= end && point.time <= end.time));
        assert!(point.time >= time.max(operation.invoked.time));
        time = point.time;
    }
    assert!(all.iter().zip(seen).all(|(operation, seen)| seen || reply(operation).is_none()));
}

/// Whether `core` has a valid order if each other write may take effect within its interval or not at all.
pub fn has_order_with_help(history: &History, core: &[usize]) -> bool {
    fn extend(all: &[Operation], core: &[usize], left: &[usize], register: &Register) -> bool {
        let required = |id: &usize| core.contains(id) && reply(&all[*id]).is_some();
        !left.iter().any(required)
            || left.iter().any(|&next| {
                let (dropped, rest): (Vec<usize>, Vec<usize>) =
                    left.iter().filter(|&&id| id != next).partition(|&&id| precedes(&all[id], &all[next]));
                let mut register = register.clone();
                let actual = register.invoke(&match &all[next].call {
                    Call::CompareAndSet { to, .. } if !core.contains(&next) => Call::Write(to.clone()),
                    call => call.clone(),
                });
                !dropped.iter().any(required)
                    && (!required(&next) || reply(&all[next]) == Some(actual))
                    && extend(all, core, &rest, &register)
            })
    }
    let all = history.operations();
    let left: Vec<usize> = (0..all.len()).filter(|id| core.contains(id) || may_write(&all[*id])).collect();
    extend(all, core, &left, &initial(history))
}

pub fn may_write(operation: &Operation) -> bool {
    operation.call != Call::Read && matches!(operation.outcome, Outcome::Ok(_) | Outcome::Unknown)
}

pub fn writes(operation: &Operation, value: Option<&Value>) -> bool {
    may_write(operation)
        && match &operation.call {
            Call::Write(to) | Call::CompareAndSet { to, .. } => Some(to) == value,
            call => *call == Call::Delete && value.is_none(),
        }
}

/// The writes that could have supplied a read. `None` stands for the initial value.
pub fn sources(history: &History, read: &Operation) -> Vec<Option<usize>> {
    let Outcome::Read(_, value) = &read.outcome else { return Vec::new() };
    let all = history.operations();
    let written = (0..all.len()).filter(|&id| writes(&all[id], value.as_ref()) && !precedes(read, &all[id]));
    written.map(Some).chain((history.initial("x") == value.as_ref()).then_some(None)).collect()
}

/// Whether some order of versions that respects real time, with some source for each read, keeps every read at least
/// as new as each earlier write (or each earlier read) of its client, and older than each write that follows it.
pub fn session_guarantee_possible(history: &History, after_writes: bool) -> bool {
    let all = history.operations();
    let versions: Vec<usize> = (0..all.len()).filter(|&id| may_write(&all[id])).collect();
    let mut reads: Vec<&Operation> = all.iter().filter(|read| !sources(history, read).is_empty()).collect();
    reads.sort_by_key(|read| read.invoked);
    let known = if after_writes { versions.iter().map(|&id| &all[id]).collect() } else { reads.clone() };
    for read in all {
        let is_lost = matches!(read.outcome, Outcome::Read(_, None)) && sources(history, read).is_empty();
        if is_lost && known.iter().any(|other| other.client == read.client && precedes(other, read)) {
            return false;
        }
    }
    any_order(all, &mut Vec::new(), &versions, &|order| {
        let rank = |source: Option<usize>| order.iter().position(|&id| Some(id) == source);
        // The oldest source that fits is never a worse choice than a newer one.
        let mut chosen: Vec<(&Operation, Option<usize>)> = Vec::new();
        if after_writes {
            chosen.extend(versions.iter().map(|&id| (&all[id], rank(Some(id)))));
        }
        reads.iter().all(|read| {
            let earlier = chosen.iter().filter(|(other, _)| other.client == read.client && precedes(other, read));
            let floor = earlier.map(|(_, rank)| *rank).max().flatten();
            let later = || versions.iter().filter(|&&id| precedes(read, &all[id])).map(|&id| rank(Some(id)));
            let fits = |rank: &Option<usize>| *rank >= floor && later().all(|later| *rank < later);
            let oldest = sources(history, read).into_iter().map(rank).filter(fits).min();
            if !after_writes {
                chosen.extend(oldest.map(|rank| (*read, rank)));
            }
            oldest.is_some()
        })
    })
}

fn any_order(all: &[Operation], order: &mut Vec<usize>, left: &[usize], accepts: &dyn Fn(&[usize]) -> bool) -> bool {
    if left.is_empty() {
        return accepts(order);
    }
    left.iter().filter(|&&next| !left.iter().any(|&id| precedes(&all[id], &all[next]))).any(|&next| {
        order.push(next);
        let rest: Vec<usize> = left.iter().copied().filter(|&id| id != next).collect();
        let found = any_order(all, order, &rest, accepts);
        order.pop();
        found
    })
}

//! Seeded random histories. The benchmark uses them too.

use rand_core::{Rng, SeedableRng};
use rand_pcg::Pcg32;
use replicarium_consistency::{Call, History, Operation, Outcome, TimeUnit, Value};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Workload {
    /// Reads and writes of unique values.
    Unique,
    /// Reads, writes of unique values, and deletions.
    Deletes,
    /// Reads, writes and compare-and-sets of five values.
    Cas,
    /// Everything, with values that are prefixes of each other.
    Appends,
}

#[derive(Clone, Copy, Debug)]
pub struct Shape {
    pub workload: Workload,
    pub operations: usize,
    pub clients: usize,
    /// How many of 1,000 operations have an unknown outcome. Half as many fail.
    pub unknown: usize,
    /// How many of 1,000 reads return the value of a random moment.
    pub wrong: usize,
}

/// Runs random calls against one register, each taking effect at a random time within its interval.
pub fn generate(seed: u64, shape: Shape) -> History {
    let mut random = Pcg32::seed_from_u64(seed);
    let mut below = |limit: usize| random.next_u32() as usize % limit;
    let mut free = vec![0; shape.clients];
    let mut planned = Vec::new();
    for number in 0..shape.operations {
        let client = number % shape.clients;
        let start = free[client] + below(4);
        let point = start + below(8);
        free[client] = point + below(8);
        let late = if below(1000) < shape.unknown { Some(below(30)) } else { None };
        planned.push((point + late.unwrap_or(0), client, start as u64, free[client] as u64, late.is_some()));
    }
    planned.sort_unstable();

    let mut history = History::new(TimeUnit::Microseconds);
    let mut state = (seed % 4 == 3).then(|| Value::new("0"));
    if let Some(value) = &state {
        history.set_initial("x", value.clone());
    }
    let mut states = vec![state.clone()];
    let mut operations = Vec::new();
    for (number, (_, client, start, end, unknown)) in planned.into_iter().enumerate() {
        let call = call(shape.workload, number, &mut below);
        let failed = !unknown && below(2000) < shape.unknown;
        let (next, outcome) = match &call {
            Call::Read => (state.clone(), Outcome::read(end, state.clone())),
            Call::CompareAndSet { from, .. } if *from != state => (state.clone(), Outcome::Mismatch(end.into())),
            Call::Write(to) | Call::CompareAndSet { to, .. } => (Some(to.clone()), Outcome::ok(end)),
            Call::Append(suffix) => (
                Some(Value::new(state.as_ref().map_or("", Value::identity).to_owned() + suffix.identity())),
                Outcome::ok(end),
            ),
            _ => (None, Outcome::ok(end)),
        };
        if !(failed || (unknown && below(2) == 0)) {
            state = next;
            states.push(state.clone());
        }
        let outcome = if unknown {
            Outcome::Unknown
        } else if failed {
            Outcome::Failed(end.into())
        } else {
            outcome
        };
        operations.push(Operation::new(format!("C{}", client + 1), "x", call, start, outcome));
    }
    for mut operation in operations {
        if let Outcome::Read(_, value) = &mut operation.outcome
            && below(1000) < shape.wrong
        {
            value.clone_from(&states[below(states.len())]);
        }
        history.push(operation).expect("a valid operation");
    }
    history
}

fn call(workload: Workload, number: usize, below: &mut impl FnMut(usize) -> usize) -> Call {
    let choice = below(12);
    let mut value = || match workload {
        Workload::Unique | Workload::Deletes => Value::new((number + 1).to_string()),
        Workload::Cas => Value::new(below(5).to_string()),
        Workload::Appends => Value::new(["0", "1", "01", ""][below(4)]),
    };
    match (workload, choice) {
        (_, 0..4) | (Workload::Unique | Workload::Deletes, 4..6) => Call::Read,
        (Workload::Deletes, 6..8) | (Workload::Appends, 4) => Call::Delete,
        (Workload::Appends, 5..9) => Call::Append(value()),
        (Workload::Cas, 4..8) | (Workload::Appends, 9) => {
            let expected = value();
            let from = if number.is_multiple_of(7) { None } else { Some(expected) };
            Call::CompareAndSet { from, to: value() }
        }
        _ => Call::Write(value()),
    }
}

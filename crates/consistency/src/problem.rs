//! The operations of one key, reduced to small numbers.

use crate::edits::Model;
use crate::history::{Call, History, Operation, Outcome, Value};
use crate::register::{Effect, Register, State};

/// The end of an operation of unknown outcome.
pub(crate) const NEVER: u32 = u32::MAX;

/// An operation that constrains the order. Its times are ranks from 1, which leaves 0 for the initial value.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Action {
    /// Its index in the history.
    pub id: usize,
    pub start: u32,
    pub end: u32,
    pub effect: Effect,
    /// Whether an order may leave it out.
    pub optional: bool,
}

pub(crate) struct Problem {
    pub register: Register,
    pub initial: State,
    /// Sorted by start.
    pub actions: Vec<Action>,
    /// The writes that certainly had no effect.
    pub failed: Vec<Action>,
}

impl Problem {
    /// `ids` are the indices of all operations of one key, at least one.
    pub fn new(history: &History, ids: &[usize]) -> Self {
        let operations: Vec<&Operation> = ids.iter().map(|&id| &history.operations()[id]).collect();
        let mut observed = Vec::new();
        for operation in &operations {
            if let (Call::CompareAndSet { from: Some(value), .. }, _) | (_, Outcome::Read(_, Some(value))) =
                (&operation.call, &operation.outcome)
            {
                observed.push(value.identity());
            }
        }
        let has_appends = operations.iter().any(|operation| matches!(operation.call, Call::Append(_)));
        let exists = history.has_own_initial(&operations[0].key);
        let mut register =
            Model::new(&operations, exists).map_or_else(|| Register::new(&observed, has_appends), Register::edited);
        let ranks = ranks(&operations);
        let mut actions = Vec::new();
        let mut failed = Vec::new();
        let mut by_start: Vec<usize> = (0..ids.len()).collect();
        by_start.sort_by_key(|&index| ranks[2 * index]);
        for index in by_start {
            let operation = operations[index];
            let Some(effect) = effect(operation, &mut register) else { continue };
            let optional = operation.outcome.moment().is_none();
            let end = if optional { NEVER } else { ranks[2 * index + 1] };
            let list = if matches!(operation.outcome, Outcome::Failed(_)) { &mut failed } else { &mut actions };
            list.push(Action { id: ids[index], start: ranks[2 * index], end, effect, optional });
        }
        let initial = register.state(history.initial(&operations[0].key).map(Value::identity));
        Self { register, initial, actions, failed }
    }

    /// For each state, the indices of the actions that write it, by start. Meaningful only without appends.
    pub fn writers(&self) -> Vec<Vec<usize>> {
        let mut writers = vec![Vec::new(); self.register.slots()];
        for (index, action) in self.actions.iter().enumerate() {
            if let Some(state) = action.effect.written() {
                writers[state.index()].push(index);
            }
        }
        writers
    }
}

/// The rank of each invocation and response, alternating. Equal moments get equal ranks.
fn ranks(operations: &[&Operation]) -> Vec<u32> {
    let mut moments = Vec::with_capacity(2 * operations.len());
    for operation in operations {
        moments.extend([operation.invoked, operation.outcome.moment().unwrap_or(operation.invoked)]);
    }
    let mut ranks = vec![0; moments.len()];
    let mut rank = 0;
    let mut previous = None;
    let mut in_order: Vec<usize> = (0..moments.len()).collect();
    in_order.sort_by_key(|&index| moments[index]);
    for index in in_order {
        rank += u32::from(previous != Some(moments[index]));
        previous = Some(moments[index]);
        ranks[index] = rank;
    }
    ranks
}

fn effect(operation: &Operation, register: &mut Register) -> Option<Effect> {
    let state = |value: Option<&Value>| register.state(value.map(Value::identity));
    Some(match (&operation.call, &operation.outcome) {
        (Call::Read, Outcome::Read(_, value)) => Effect::Read(state(value.as_ref())),
        (Call::Read, _) => return None,
        (Call::Write(value), _) => Effect::Write(state(Some(value))),
        (Call::Delete, _) => Effect::Write(State::ABSENT),
        (Call::CompareAndSet { from, .. }, Outcome::Mismatch(_)) => Effect::Mismatch(state(from.as_ref())),
        (Call::CompareAndSet { from, to }, _) => Effect::Swap(state(from.as_ref()), state(Some(to))),
        (Call::Append(value), _) => register.add_append(value),
        (Call::Edit(edit), _) => register.add_edit(edit)?,
    })
}

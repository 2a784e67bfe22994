//! Explains a set of actions that has no valid order.

use crate::history::{Call, History, Outcome};
use crate::problem::{Action, Problem};
use crate::register::{Effect, State};
use crate::report::{Blame, BlameKind};
use crate::wording::{after, count, label, noun, past, shown};

/// The most operations that a sentence lists.
const NAMED_LIMIT: usize = 6;

/// `core` holds ascending indices of actions, at least one.
pub(crate) fn explain(history: &History, problem: &Problem, core: &[usize], minimal: bool) -> Blame {
    let mut included = vec![false; problem.actions.len()];
    for &index in core {
        included[index] = true;
    }
    // A core that could not be shrunk is large, and finding its writes would take quadratic time.
    if minimal || core.len() <= 64 {
        for &index in core {
            include_writes(history, problem, problem.actions[index], &mut included);
        }
    }
    let operations: Vec<usize> =
        (0..included.len()).filter(|&index| included[index]).map(|index| problem.actions[index].id).collect();
    let core: Vec<Action> = core.iter().map(|&index| problem.actions[index]).collect();
    let (kind, sentence) = pattern(history, problem, &core).unwrap_or_else(|| {
        let observes =
            |action: &&Action| !action.optional && !matches!(action.effect, Effect::Write(_) | Effect::Append(_));
        let last = core.iter().filter(observes).max_by_key(|action| action.end);
        let event = last.map_or_default(|action| past(&history.operations()[action.id]));
        let subject = if core.len() == 1 {
            "the writes".to_owned()
        } else {
            format!("these {}", count(operations.len(), "operation"))
        };
        let list = if core.len() > 1 && (1..=NAMED_LIMIT).contains(&operations.len()) {
            let named = operations.iter().map(|&id| &history.operations()[id]);
            let names: Vec<String> =
                named.map(|operation| format!("{} {}", shown(&operation.client), label(operation))).collect();
            format!(" ({})", names.join("; "))
        } else {
            String::new()
        };
        (BlameKind::NoValidOrder, format!("No order of {subject}{list} explains why {event}."))
    });
    Blame { kind, core: core.iter().map(|action| action.id).collect(), operations, minimal, sentence }
}

/// Marks the writes of the value that `observer` saw.
fn include_writes(history: &History, problem: &Problem, observer: Action, included: &mut [bool]) {
    if observer.optional {
        return;
    }
    let Some(state) = observer.effect.required() else { return };
    let operation = &history.operations()[observer.id];
    let text = match (&operation.call, &operation.outcome) {
        (Call::CompareAndSet { from: seen, .. }, _) | (_, Outcome::Read(_, seen)) => seen.as_ref(),
        _ => None,
    };
    let mut best = None;
    for (index, action) in problem.actions.iter().enumerate().filter(|(_, action)| action.id != observer.id) {
        let in_time = action.start <= observer.end;
        if action.effect.written() == Some(state) {
            if in_time || (best.is_none() && state != problem.initial) {
                best = Some(index);
            }
        } else if let Some(text) = text
            && problem.register.has_appends
            && in_time
        {
            included[index] |= match &history.operations()[action.id].call {
                Call::Append(part) => text.identity().contains(part.identity()),
                Call::Write(part) | Call::CompareAndSet { to: part, .. } => {
                    !action.effect.is_read_only() && text.identity().starts_with(part.identity())
                }
                Call::Read | Call::Delete | Call::Edit(_) => false,
            };
        }
    }
    if let Some(index) = best {
        included[index] = true;
    }
}

fn pattern(history: &History, problem: &Problem, core: &[Action]) -> Option<(BlameKind, String)> {
    let operation = |action: &Action| &history.operations()[action.id];
    match core {
        [only] if !problem.register.has_appends => {
            let state = only.effect.required().filter(|&state| state != problem.initial)?;
            let writes = |action: &&Action| action.effect.written() == Some(state) && action.id != only.id;
            let event = past(operation(only));
            Some(match (problem.actions.iter().find(writes), problem.failed.iter().find(writes)) {
                (Some(write), _) => {
                    (BlameKind::FutureValue, format!("{event} before the {} began.", noun(operation(write))))
                }
                (None, Some(write)) => {
                    (BlameKind::UnwrittenValue, format!("{event}, but the {} failed.", noun(operation(write))))
                }
                (None, None) if state == State::ABSENT => {
                    (BlameKind::UnwrittenValue, format!("{event}, but nobody had deleted it."))
                }
                (None, None) => (BlameKind::UnwrittenValue, format!("{event}, which nobody had written.")),
            })
        }
        [earlier, later] | [_, earlier, later]
            if core.windows(2).all(|pair| pair[0].end < pair[1].start) && !later.optional =>
        {
            if let Some(write) = missed_write(problem, earlier, later) {
                return Some((BlameKind::StaleRead, after(operation(earlier), operation(write)) + "."));
            }
            let kind = match (earlier.effect, later.effect) {
                (_, Effect::Write(_) | Effect::Append(_)) => return None,
                (Effect::Read(first), Effect::Read(second)) if first != second => BlameKind::ReadInversion,
                _ if core.len() > 2 => return None,
                (Effect::Write(_) | Effect::Swap(..) | Effect::Append(_), Effect::Read(_)) => BlameKind::StaleRead,
                _ => BlameKind::NoValidOrder,
            };
            let contradiction = after(operation(later), operation(earlier));
            Some((
                kind,
                match (core, concurrent_writes(problem, earlier, later)) {
                    ([first, _, _], _) => {
                        format!("{}, and then {}.", after(operation(earlier), operation(first)), past(operation(later)))
                    }
                    (_, Some(write)) => {
                        format!(
                            "{contradiction}, although the {} had been acknowledged before both reads.",
                            noun(operation(write))
                        )
                    }
                    _ => contradiction + ".",
                },
            ))
        }
        _ => None,
    }
}

/// The write that the later of two reads saw, if the earlier read should have seen it too. The two are then in the right
/// order, and the earlier one is stale.
fn missed_write<'a>(problem: &'a Problem, earlier: &Action, later: &Action) -> Option<&'a Action> {
    let (Effect::Read(old), Effect::Read(new)) = (earlier.effect, later.effect) else { return None };
    if old == new || problem.register.has_appends {
        return None;
    }
    let writes_of = |state| problem.actions.iter().filter(move |action| action.effect.written() == Some(state));
    let last_old_write = writes_of(old).map(|write| write.end).max();
    writes_of(new).find(|write| !write.optional && write.end < earlier.start && last_old_write < Some(write.start))
}

/// The write that the later of two reads saw, if it overlapped the write that the earlier one saw, and ended before both.
/// Either value could then be the newer one, so the two reads alone may look right.
fn concurrent_writes<'a>(problem: &'a Problem, earlier: &Action, later: &Action) -> Option<&'a Action> {
    let (Effect::Read(first), Effect::Read(second)) = (earlier.effect, later.effect) else { return None };
    let write_of = |state| problem.actions.iter().find(|action| action.effect.written() == Some(state));
    let other = write_of(first)?;
    write_of(second).filter(|write| !write.optional && write.end < earlier.start && other.start < write.end)
}

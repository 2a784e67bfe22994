//! The general search for a valid order (Wing and Gong 1993), one configuration at a time.

use super::visited::{Configuration, Insertion, Visited};
use crate::problem::{Action, NEVER, Problem};
use crate::register::{Effect, Register, State, narrow};

pub(super) enum Searched {
    /// Indices into the history.
    Order(Vec<usize>),
    NoOrder,
    OutOfMemory,
}

/// A configuration on the current path.
#[derive(Clone, Copy)]
struct Frame {
    entry: usize,
    /// How many of the timed actions have become candidates.
    admitted: usize,
    order_length: usize,
    /// The next move to try: each candidate, then leaving out the first candidate, then each unknown action.
    next_move: usize,
}

#[expect(clippy::struct_excessive_bools, reason = "they are independent facts about a key")]
pub(super) struct Search {
    /// The actions that have an end, by start.
    timed: Vec<Action>,
    /// The actions of unknown outcome, by start.
    unknown: Vec<Action>,
    /// For each unknown action, the previous one with the same effect. Using them in order loses nothing.
    previous_equal: Vec<Option<usize>>,
    /// For each state, whether an unknown action can build on it.
    continued: Vec<bool>,
    /// Whether an unknown action can build on the states that only edits lead to.
    has_unknown_appends: bool,
    /// Whether only a read can depend on an unknown action.
    commutes: bool,
    memory_bytes: usize,
    /// Only a mismatch can depend on a value that nobody observed.
    has_mismatch: bool,
    visited: Visited,
    stack: Vec<Frame>,
    current: Configuration,
    order: Vec<usize>,
    started: bool,
    /// The latest end that the search has reached.
    pub horizon: u32,
}

impl Search {
    pub fn new(problem: &Problem, actions: &[Action], memory_bytes: usize) -> Self {
        let has_mismatch = actions.iter().any(|action| matches!(action.effect, Effect::Mismatch(_)));
        let mut timed = Vec::new();
        let mut unknown = Vec::new();
        for &action in actions {
            if action.end != NEVER {
                timed.push(action);
            } else if has_mismatch || action.effect.written() != Some(State::UNOBSERVED) {
                unknown.push(action);
            }
        }
        let mut previous_equal = vec![None; unknown.len()];
        let mut by_effect: Vec<usize> = (0..unknown.len()).collect();
        by_effect.sort_by_key(|&index| unknown[index].effect);
        for pair in by_effect.windows(2) {
            previous_equal[pair[1]] = (unknown[pair[0]].effect == unknown[pair[1]].effect).then_some(pair[0]);
        }
        let appends = unknown.iter().any(|action| matches!(action.effect, Effect::Append(_)));
        let mut continued = vec![appends; problem.register.slots()];
        for state in unknown.iter().filter_map(|action| action.effect.required()) {
            continued[state.index()] = true;
        }
        let current =
            Configuration { state: problem.initial, candidates: Vec::new(), used: vec![0; unknown.len().div_ceil(32)] };
        let visited = Visited::new(memory_bytes);
        let stack = Vec::new();
        let order = Vec::new();
        Self {
            timed,
            unknown,
            previous_equal,
            continued,
            has_unknown_appends: appends,
            commutes: problem.register.model().is_some_and(|model| model.commutes),
            memory_bytes,
            has_mismatch,
            visited,
            stack,
            current,
            order,
            started: false,
            horizon: 0,
        }
    }

    /// Makes one move or goes back one, and adds the cost to `steps`.
    pub fn step(&mut self, register: &Register, steps: &mut u64) -> Option<Searched> {
        if let Some(mut model) = register.model() {
            *steps += std::mem::take(&mut model.steps);
            if model.is_larger_than(self.memory_bytes) {
                return Some(Searched::OutOfMemory);
            }
        }
        if !std::mem::replace(&mut self.started, true) {
            return self.enter(register, 0, steps);
        }
        let Some(mut frame) = self.stack.pop() else { return Some(Searched::NoOrder) };
        self.visited.load(frame.entry, &mut self.current);
        self.order.truncate(frame.order_length);
        let count = self.current.candidates.len();
        *steps += (1 + count + self.current.used.len()) as u64;
        let earliest_end = self.candidate(0).end;
        let enabled = self.unknown.partition_point(|action| action.start <= earliest_end);
        while frame.next_move <= count + enabled {
            let number = frame.next_move;
            frame.next_move += 1;
            *steps += 1;
            let moved = match number.checked_sub(count) {
                None => self.take_candidate(register, number),
                Some(0) => self.skip_first_candidate(),
                Some(after) => self.take_unknown(register, after - 1, steps),
            };
            if moved {
                self.stack.push(frame);
                return self.enter(register, frame.admitted, steps);
            }
        }
        None
    }

    fn candidate(&self, position: usize) -> Action {
        self.timed[self.current.candidates[position] as usize]
    }

    /// The state after an action, unless the action is impossible, or optional and of no use.
    fn result(&self, register: &Register, action: Action) -> Option<State> {
        let state = register.apply(self.current.state, action.effect)?;
        let useless = state == self.current.state || (state == State::UNOBSERVED && !self.has_mismatch);
        (!(action.optional && useless)).then_some(state)
    }

    fn take_candidate(&mut self, register: &Register, position: usize) -> bool {
        let action = self.candidate(position);
        let Some(state) = self.result(register, action) else { return false };
        self.current.candidates.remove(position);
        if matches!(action.effect, Effect::Write(_)) && !self.has_mismatch {
            // Just before another write is always a valid place for a write that nobody observed.
            self.current.candidates.retain(|&index| {
                let other = &self.timed[index as usize];
                let unobserved = other.effect == Effect::Write(State::UNOBSERVED);
                self.order.extend(unobserved.then_some(other.id));
                !unobserved
            });
        }
        self.order.push(action.id);
        self.current.state = state;
        true
    }

    fn skip_first_candidate(&mut self) -> bool {
        let optional = self.candidate(0).optional;
        if optional {
            self.current.candidates.remove(0);
        }
        optional
    }

    fn take_unknown(&mut self, register: &Register, index: usize, steps: &mut u64) -> bool {
        let is_used = |index: usize| self.current.used[index / 32] & (1 << (index % 32)) != 0;
        if is_used(index) || self.previous_equal[index].is_some_and(|previous| !is_used(previous)) {
            return false;
        }
        let Some(state) = self.result(register, self.unknown[index]) else { return false };
        // An unknown action can always wait until just before an action that depends on it.
        *steps += self.current.candidates.len() as u64;
        let needed = (0..self.current.candidates.len()).any(|position| {
            let effect = self.candidate(position).effect;
            let is_continued = *self.continued.get(state.index()).unwrap_or(&self.has_unknown_appends);
            let may_depend = if self.commutes { effect.is_read_only() } else { !matches!(effect, Effect::Write(_)) };
            may_depend && (is_continued || register.apply(state, effect).is_some())
        });
        if needed {
            self.current.used[index / 32] |= 1 << (index % 32);
            self.current.state = state;
            self.order.push(self.unknown[index].id);
        }
        needed
    }

    /// Completes the current configuration, and puts it on the path if it is new.
    fn enter(&mut self, register: &Register, mut admitted: usize, steps: &mut u64) -> Option<Searched> {
        // A read that fits is taken at once, since it changes nothing and only enables more.
        let state = self.current.state;
        let mut take_read = |action: &Action| {
            let fits = action.effect.is_read_only() && register.apply(state, action.effect).is_some();
            self.order.extend(fits.then_some(action.id));
            fits
        };
        let timed = &self.timed;
        let candidates = &mut self.current.candidates;
        candidates.retain(|&index| !take_read(&timed[index as usize]));
        while let Some(action) = timed.get(admitted) {
            if candidates.first().is_some_and(|&first| timed[first as usize].end < action.start) {
                break;
            }
            if !take_read(action) {
                let position = candidates.partition_point(|&index| timed[index as usize].end <= action.end);
                candidates.insert(position, narrow(admitted));
            }
            admitted += 1;
            *steps += 1;
        }
        let Some(&first) = candidates.first() else { return Some(Searched::Order(std::mem::take(&mut self.order))) };
        self.horizon = self.horizon.max(timed[first as usize].end);
        if self.commutes && candidates.iter().any(|&index| register.has_passed(state, timed[index as usize].effect)) {
            return None;
        }
        match self.visited.insert(&self.current, steps) {
            Insertion::New(entry) => {
                self.stack.push(Frame { entry, admitted, order_length: self.order.len(), next_move: 0 });
            }
            Insertion::Known => {}
            Insertion::Full => return Some(Searched::OutOfMemory),
        }
        None
    }
}

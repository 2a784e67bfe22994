//! The sequential specification of one key.

use std::sync::{Mutex, MutexGuard};

use crate::edits::Model;
use crate::history::{Edit, Value};

/// A count or an index as the search stores it. No history that fits in memory reaches the maximum.
pub(crate) fn narrow(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// What a key holds: the first `length` bytes of the first observed value that starts with them.
///
/// This form needs no allocation for appends, and merges all the values that no client can tell apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct State {
    pub slot: u32,
    pub length: u32,
}

impl State {
    pub const ABSENT: Self = Self { slot: 0, length: 0 };
    /// Any value that nobody observed, and that no append can turn into an observed one.
    pub const UNOBSERVED: Self = Self { slot: 1, length: 0 };
    const RESERVED_SLOTS: usize = 2;

    pub fn index(self) -> usize {
        self.slot as usize
    }

    /// The state of an edited key, from its number in the model.
    fn numbered(value: Option<usize>) -> Self {
        value.map_or(Self::ABSENT, |value| Self { slot: narrow(value + Self::RESERVED_SLOTS), length: 0 })
    }

    fn number(self) -> Option<usize> {
        self.index().checked_sub(Self::RESERVED_SLOTS)
    }
}

/// What an operation requires of the state and does to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect {
    Read(State),
    Mismatch(State),
    Write(State),
    Swap(State, State),
    /// An append or an edit, by its number in the register.
    Append(u32),
}

impl Effect {
    pub fn is_read_only(self) -> bool {
        matches!(self, Self::Read(_) | Self::Mismatch(_))
    }

    pub fn written(self) -> Option<State> {
        if let Self::Write(state) | Self::Swap(_, state) = self { Some(state) } else { None }
    }

    pub fn required(self) -> Option<State> {
        if let Self::Read(state) | Self::Swap(state, _) = self { Some(state) } else { None }
    }
}

/// The values of one key.
pub(crate) struct Register {
    /// What reads returned and compare-and-sets expected, sorted and distinct.
    observed: Vec<Vec<u8>>,
    suffixes: Vec<Vec<u8>>,
    /// Whether a value can depend on the one before it, as with appends and edits.
    pub has_appends: bool,
    /// Takes the place of `observed` and `suffixes` in a key with edits. It numbers new values as the search meets them.
    model: Option<Mutex<Model>>,
}

impl Register {
    pub fn new(values: &[&str], has_appends: bool) -> Self {
        let mut values = values.to_vec();
        values.sort_unstable();
        values.dedup();
        let observed = values.into_iter().map(Vec::from).collect();
        Self { observed, suffixes: Vec::new(), has_appends, model: None }
    }

    pub fn edited(model: Model) -> Self {
        Self { model: Some(Mutex::new(model)), ..Self::new(&[], true) }
    }

    #[inline]
    pub fn model(&self) -> Option<MutexGuard<'_, Model>> {
        self.model.as_ref()?.lock().ok()
    }

    /// One more than the greatest [`State::index`].
    pub fn slots(&self) -> usize {
        self.model().map_or(self.observed.len(), |model| model.values()) + State::RESERVED_SLOTS
    }

    pub fn add_edit(&mut self, edit: &Edit) -> Option<Effect> {
        Some(Effect::Append(narrow(self.model()?.add_edit(edit))))
    }

    /// Whether no order from this state can include the action.
    pub fn has_passed(&self, state: State, effect: Effect) -> bool {
        let (Some(model), Effect::Read(seen)) = (self.model(), effect) else { return false };
        state.number().zip(seen.number()).is_some_and(|(value, seen)| model.has_passed(value, seen))
    }

    pub fn add_append(&mut self, suffix: &Value) -> Effect {
        if let Some(edit) = self.add_edit(&Edit::Insert { at: u32::MAX, text: suffix.identity().to_owned() }) {
            return edit;
        }
        self.suffixes.push(suffix.identity().into());
        Effect::Append(narrow(self.suffixes.len() - 1))
    }

    pub fn state(&self, value: Option<&str>) -> State {
        match self.model() {
            Some(mut model) => State::numbered(model.number(value)),
            None => value.map_or(State::ABSENT, |value| self.extend(State::ABSENT, value.as_bytes())),
        }
    }

    /// The state after an effect, or `None` if it is impossible in `state`.
    #[inline]
    pub fn apply(&self, state: State, effect: Effect) -> Option<State> {
        match effect {
            Effect::Read(seen) => (state == seen).then_some(state),
            Effect::Mismatch(expected) => (state != expected).then_some(state),
            Effect::Write(to) => Some(to),
            Effect::Swap(from, to) => (state == from).then_some(to),
            Effect::Append(number) => Some(match self.model() {
                Some(mut model) => State::numbered(Some(model.apply(state.number(), number as usize))),
                None => self.extend(state, &self.suffixes[number as usize]),
            }),
        }
    }

    fn extend(&self, state: State, suffix: &[u8]) -> State {
        if state == State::UNOBSERVED || self.observed.is_empty() {
            return State::UNOBSERVED;
        }
        let first = state.index().saturating_sub(State::RESERVED_SLOTS);
        let length = state.length as usize;
        let prefix = &self.observed[first][..length];
        let found = first
            + self.observed[first..].partition_point(|value| value.starts_with(prefix) && &value[length..] < suffix);
        match self.observed.get(found).and_then(|value| value.strip_prefix(prefix)) {
            Some(rest) if rest == suffix || (self.has_appends && rest.starts_with(suffix)) => {
                State { slot: narrow(found + State::RESERVED_SLOTS), length: narrow(length + suffix.len()) }
            }
            _ => State::UNOBSERVED,
        }
    }
}

//! Operations as their clients saw them.

use std::fmt;
use std::sync::Arc;

/// What a key can hold. Two values are equal if their identities are, whatever their labels.
#[derive(Clone, Debug, Eq)]
pub struct Value {
    /// Shared, because many reads may return one large value.
    identity: Arc<str>,
    label: Option<String>,
}

impl Value {
    /// A value that is shown as its identity.
    pub fn new(identity: impl Into<String>) -> Self {
        Self { identity: identity.into().into(), label: None }
    }

    /// Sets the label by which the value is shown.
    #[must_use]
    pub fn with_label(self, label: impl Into<String>) -> Self {
        Self { label: Some(label.into()), ..self }
    }

    /// The text that is compared, and that appends concatenate.
    #[must_use]
    pub fn identity(&self) -> &str {
        &self.identity
    }

    /// The text that is shown.
    #[must_use]
    pub fn label(&self) -> &str {
        self.label.as_deref().unwrap_or(&self.identity)
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.identity == other.identity
    }
}

impl From<&str> for Value {
    fn from(identity: &str) -> Self {
        Self::new(identity)
    }
}

/// When an invocation or a response happened. Moments compare by `time`, then by `sequence`.
///
/// One operation precedes another only if its response is strictly earlier than the other's invocation. With equal
/// moments the two are concurrent, so a coarse clock never causes a false alarm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub struct HistoryTime {
    /// The time, in the history's [`TimeUnit`].
    pub time: u64,
    /// The order among the events of that time, such as an event's id.
    pub sequence: u64,
}

impl HistoryTime {
    /// A moment with an exact place among the events of the same time.
    #[must_use]
    pub fn new(time: u64, sequence: u64) -> Self {
        Self { time, sequence }
    }
}

impl From<u64> for HistoryTime {
    fn from(time: u64) -> Self {
        Self::new(time, 0)
    }
}

/// What the times of a history mean.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum TimeUnit {
    /// Microseconds. Reports give times and durations.
    Microseconds,
    /// Only the order counts. Reports give no durations.
    #[default]
    Order,
}

/// What a client asked for.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Call {
    /// Returns the value.
    Read,
    /// Replaces the value.
    Write(Value),
    /// Makes the key absent, even if it already is.
    Delete,
    /// Writes `to` if the key holds `from`.
    CompareAndSet {
        /// The expected value, or `None` for an absent key.
        from: Option<Value>,
        /// The new value.
        to: Value,
    },
    /// Adds text to the end of the value. An absent key counts as empty.
    Append(Value),
    /// Changes a part of the value. An absent key counts as empty.
    Edit(Edit),
}

/// A change of a counter, a set or a text.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Edit {
    /// Adds to a whole number. Anything else counts as 0.
    Increment(i64),
    /// Adds an item to a set. The value of a set has one item on each line, in any order.
    Add(Value),
    /// Removes an item from a set.
    Remove(Value),
    /// Inserts a text.
    Insert {
        /// The number of characters before it. It stops at the end of the value.
        at: u32,
        /// The text.
        text: String,
    },
    /// Erases characters.
    Erase {
        /// The number of characters before them.
        at: u32,
        /// How many.
        count: u32,
    },
}

/// How an operation ended.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Outcome {
    /// A call other than a read was acknowledged.
    Ok(HistoryTime),
    /// A read returned a value, or `None` for an absent key.
    Read(HistoryTime, Option<Value>),
    /// The call certainly had no effect, and says nothing about the value.
    Failed(HistoryTime),
    /// A compare-and-set had no effect because the value differed.
    Mismatch(HistoryTime),
    /// The call may take effect at any time after its invocation, or never.
    Unknown,
}

impl Outcome {
    /// Short for [`Outcome::Ok`].
    pub fn ok(at: impl Into<HistoryTime>) -> Self {
        Self::Ok(at.into())
    }

    /// Short for [`Outcome::Read`].
    pub fn read(at: impl Into<HistoryTime>, value: Option<Value>) -> Self {
        Self::Read(at.into(), value)
    }

    /// The moment of the response, unless the outcome is unknown.
    #[must_use]
    pub fn moment(&self) -> Option<HistoryTime> {
        match self {
            Self::Ok(at) | Self::Read(at, _) | Self::Failed(at) | Self::Mismatch(at) => Some(*at),
            Self::Unknown => None,
        }
    }
}

/// One call of one client, with its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Operation {
    /// The client's name.
    pub client: String,
    /// The key or file. Keys are independent of each other.
    pub key: String,
    /// What the client asked for.
    pub call: Call,
    /// When it asked.
    pub invoked: HistoryTime,
    /// How the operation ended.
    pub outcome: Outcome,
    /// The caller's own number for it, such as a line or an event's id.
    pub reference: Option<u64>,
    /// Whether the caller knows that this write was later rolled back. This doesn't affect any [`crate::Level`].
    pub rolled_back: bool,
}

impl Operation {
    /// An operation without a reference.
    pub fn new(
        client: impl Into<String>,
        key: impl Into<String>,
        call: Call,
        invoked: impl Into<HistoryTime>,
        outcome: Outcome,
    ) -> Self {
        let client = client.into();
        let key = key.into();
        let invoked = invoked.into();
        Self { client, key, call, invoked, outcome, reference: None, rolled_back: false }
    }

    /// Sets the operation's reference.
    #[must_use]
    pub fn with_reference(self, reference: u64) -> Self {
        Self { reference: Some(reference), ..self }
    }

    /// Sets whether the operation was later rolled back.
    #[must_use]
    pub fn with_rolled_back(self, rolled_back: bool) -> Self {
        Self { rolled_back, ..self }
    }
}

/// Why an operation can't be part of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum InvalidOperation {
    /// Its response is earlier than its invocation.
    EndsBeforeStart,
    /// Its call can't have that outcome.
    WrongOutcome,
}

impl fmt::Display for InvalidOperation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::EndsBeforeStart => "The operation ends before it starts.",
            Self::WrongOutcome => "Only a read returns a value, and only a compare-and-set can end in a mismatch.",
        })
    }
}

impl std::error::Error for InvalidOperation {}

/// Operations in any order. Reports name an operation by its index here.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    operations: Vec<Operation>,
    unit: TimeUnit,
    /// Sorted by key.
    pub(crate) initial: Vec<(String, Value)>,
    pub(crate) default_initial: Option<Value>,
    pub(crate) reference_name: Option<&'static str>,
}

impl History {
    /// An empty history in which every key starts absent.
    #[must_use]
    pub fn new(unit: TimeUnit) -> Self {
        Self { unit, ..Self::default() }
    }

    /// Adds an operation and returns its index.
    ///
    /// # Errors
    /// If it ends before it starts, or its outcome doesn't fit its call.
    pub fn push(&mut self, operation: Operation) -> Result<usize, InvalidOperation> {
        let fits = match operation.outcome {
            Outcome::Ok(_) => !matches!(operation.call, Call::Read),
            Outcome::Read(..) => matches!(operation.call, Call::Read),
            Outcome::Mismatch(_) => matches!(operation.call, Call::CompareAndSet { .. }),
            Outcome::Failed(_) | Outcome::Unknown => true,
        };
        if !fits {
            return Err(InvalidOperation::WrongOutcome);
        }
        if operation.outcome.moment().is_some_and(|end| end < operation.invoked) {
            return Err(InvalidOperation::EndsBeforeStart);
        }
        self.operations.push(operation);
        Ok(self.operations.len() - 1)
    }

    /// Sets what a key holds before the first operation.
    pub fn set_initial(&mut self, key: &str, value: Value) {
        match self.find_initial(key) {
            Ok(index) => self.initial[index].1 = value,
            Err(index) => self.initial.insert(index, (key.to_owned(), value)),
        }
    }

    /// Sets the initial value of every key that has none of its own.
    pub fn set_default_initial(&mut self, value: Value) {
        self.default_initial = Some(value);
    }

    /// Sets the word before a reference in texts, such as `line` or `event`. Without one, texts omit references.
    pub fn set_reference_name(&mut self, name: &'static str) {
        self.reference_name = Some(name);
    }

    /// What a key holds before the first operation.
    #[must_use]
    pub fn initial(&self, key: &str) -> Option<&Value> {
        self.find_initial(key).map_or(self.default_initial.as_ref(), |index| Some(&self.initial[index].1))
    }

    pub(crate) fn has_own_initial(&self, key: &str) -> bool {
        self.find_initial(key).is_ok()
    }

    /// The operations, in the order in which they were added.
    #[must_use]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// What the times mean.
    #[must_use]
    pub fn unit(&self) -> TimeUnit {
        self.unit
    }

    /// Turns a failed compare-and-set into a mismatch, and returns whether it was one.
    #[cfg(feature = "formats")]
    pub(crate) fn set_mismatch(&mut self, index: usize) -> bool {
        let Some(Operation { call: Call::CompareAndSet { .. }, outcome, .. }) = self.operations.get_mut(index) else {
            return false;
        };
        let Outcome::Failed(at) = *outcome else { return false };
        *outcome = Outcome::Mismatch(at);
        true
    }

    fn find_initial(&self, key: &str) -> Result<usize, usize> {
        self.initial.binary_search_by(|(known, _)| known.as_str().cmp(key))
    }
}

//! A file that was read, and what the user may know about it beyond its content.

use super::additions::Additions;
use super::datum::Datum;
use super::edn::{self, Form};
use super::error::ReadError;
use super::input::{ENTRY_BYTES_LIMIT, Window};
use super::{Format, json};
use crate::history::{Call, History, Outcome, Value};
use crate::wording::{count, shown};

/// How the identity of a value is spelled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Notation {
    /// Every value is a string, without quotes.
    Plain,
    Edn,
}

/// A file that was read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct HistoryFile {
    /// Its operations, each with the line of its invocation as the reference.
    pub history: History,
    /// The format that was detected.
    pub format: Format,
    /// What was ignored or assumed, one sentence each. Show these to the user.
    pub notes: Vec<String>,
    pub(super) notation: Notation,
    /// Whether the file itself gives initial values.
    pub(super) has_initial: bool,
    pub(super) additions: Option<Additions>,
    /// The indices of the compare-and-sets that failed without an error.
    pub(super) failed_cas: Vec<usize>,
}

impl HistoryFile {
    /// Starts every key at a value, written as in the file: `0`, `:empty` or `"text"`. A bare word is a string.
    ///
    /// # Errors
    /// If the text is not one value, or the file gives its own initial values.
    pub fn with_initial(mut self, text: &str) -> Result<Self, ReadError> {
        if !self.accepts_initial() {
            return Err(ReadError::whole("The file gives its own initial values. Change them there."));
        }
        let value = match self.notation {
            Notation::Plain => Some(Value::new(text)),
            Notation::Edn => self.parse_value(text).map_err(ReadError::whole)?,
        };
        let label = value.as_ref().map_or_else(|| "nil".to_owned(), |value| shown(value.label()));
        self.notes.push(format!("Assumed the initial value {label}."));
        self.history.default_initial = value;
        Ok(self)
    }

    /// Whether the file leaves the initial value to [`Self::with_initial`].
    #[must_use]
    pub fn accepts_initial(&self) -> bool {
        !self.has_initial
    }

    /// Reads each Jepsen `:cas` that failed without an error as a mismatch, which shows that the value differed.
    ///
    /// Porcupine's etcd logs mean this. In Jepsen, `:fail` says only that the operation had no effect.
    #[must_use]
    pub fn with_failed_cas_as_mismatch(mut self) -> Self {
        let changed =
            std::mem::take(&mut self.failed_cas).into_iter().filter(|&index| self.history.set_mismatch(index));
        let note = match changed.count() {
            0 => "The file has no :cas that failed without an error, so none was read as a mismatch.".to_owned(),
            number => format!("Assumed a mismatch for {}.", count(number, "failed compare-and-set")),
        };
        self.notes.push(note);
        self
    }

    /// Whether [`Self::with_failed_cas_as_mismatch`] would change an operation.
    #[must_use]
    pub fn has_failed_cas(&self) -> bool {
        !self.failed_cas.is_empty()
    }

    fn parse_value(&self, text: &str) -> Result<Option<Value>, String> {
        let invalid = || {
            format!(
                "The initial value {} is not one value. Write it as in the file, such as 0 or \"text\".",
                shown(text)
            )
        };
        if text.len() > ENTRY_BYTES_LIMIT {
            return Err(format!(
                "The initial value is longer than {} KiB. Use a shorter one.",
                ENTRY_BYTES_LIMIT >> 10
            ));
        }
        let as_json = (self.format == Format::JepsenJson).then(|| json::parse(Window { text, line: 1, is_last: true }));
        let parsed = as_json.and_then(Result::ok).or_else(|| edn::parse(text).ok());
        let (form, _) = parsed.filter(|(_, rest)| rest.trim().is_empty()).ok_or_else(invalid)?;
        let datum = match form {
            // A shell removes the quotes of a string, and histories hardly ever have symbols.
            Form::Atom(word) if is_symbol(&word) && !self.observes(&word) => Datum::Text(word.into_owned()),
            form => Datum::new(&form).map_err(|_| invalid())?,
        };
        if let Some(additions) = self.additions {
            return additions.value(&datum, 0).map_err(|error| error.message);
        }
        Ok((datum != Datum::Nil).then(|| Value::new(datum.edn())))
    }

    fn observes(&self, identity: &str) -> bool {
        self.history.operations().iter().any(|operation| match (&operation.call, &operation.outcome) {
            (Call::CompareAndSet { from: Some(value), .. }, _) | (_, Outcome::Read(_, Some(value))) => {
                value.identity() == identity
            }
            _ => false,
        })
    }
}

fn is_symbol(token: &str) -> bool {
    token.starts_with(char::is_alphabetic) && !matches!(token, "true" | "false")
}

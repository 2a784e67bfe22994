//! The value of a setting, for writing and for display.

use core::fmt;

use super::quantity::exact;
use crate::sim::Span;

/// The value of a setting. Its text is TOML.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A keyword.
    Word(&'static str),
    /// A number.
    Number(usize),
    /// On or off.
    Switch(bool),
    /// A time.
    Time(Span),
    /// The keyword `never`, in place of a time.
    Never,
    /// A table.
    Table {
        /// Its TOML text.
        text: String,
        /// Its display name.
        label: String,
    },
}

impl Value {
    /// Formats the value for an override, where a single word needs no quotes.
    #[must_use]
    pub fn setting(&self) -> String {
        match self {
            Self::Word(word) if !word.contains(' ') => (*word).to_owned(),
            Self::Word(_) | Self::Number(_) | Self::Switch(_) | Self::Time(_) | Self::Never | Self::Table { .. } => {
                self.to_string()
            }
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Word(word) => write!(formatter, "\"{word}\""),
            Self::Number(number) => write!(formatter, "{number}"),
            Self::Switch(is_on) => write!(formatter, "{is_on}"),
            Self::Time(span) => write!(formatter, "\"{}\"", exact(*span)),
            Self::Never => formatter.write_str("\"never\""),
            Self::Table { text, .. } => formatter.write_str(text),
        }
    }
}

impl From<usize> for Value {
    fn from(number: usize) -> Self {
        Self::Number(number)
    }
}

impl From<bool> for Value {
    fn from(is_on: bool) -> Self {
        Self::Switch(is_on)
    }
}

impl From<Span> for Value {
    fn from(span: Span) -> Self {
        Self::Time(span)
    }
}

impl From<Option<Span>> for Value {
    fn from(span: Option<Span>) -> Self {
        span.map_or(Self::Never, Self::Time)
    }
}

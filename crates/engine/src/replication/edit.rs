//! A change to a part of a file, as opposed to a write of all of it.

use serde::{Deserialize, Serialize};

use super::DataType;

/// A change to a counter, a list or a text. Positions count characters from 0, and stop at the end of the text.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Edit {
    /// Adds to the number in the file. An empty or deleted file counts as 0. The request is refused if the file
    /// holds any other text, but a text that is written at the same time counts as 0 too.
    Increment(i64),
    /// Adds a line, unless the file has it.
    Add(String),
    /// Removes a line.
    Remove(String),
    /// Inserts a text.
    Insert {
        /// The number of characters before it.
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

impl Edit {
    /// The kind of value that it changes.
    #[must_use]
    pub const fn data_type(&self) -> DataType {
        match self {
            Self::Increment(_) => DataType::Counter,
            Self::Add(_) | Self::Remove(_) => DataType::Set,
            Self::Insert { .. } | Self::Erase { .. } => DataType::Text,
        }
    }

    /// The bytes that it adds to a file, at most.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        match self {
            Self::Increment(_) | Self::Erase { .. } => 8,
            Self::Add(text) | Self::Remove(text) | Self::Insert { text, .. } => text.len() as u64 + 1,
        }
    }

    /// The contents of a file after this change.
    #[must_use]
    pub fn apply(&self, before: &[u8]) -> Vec<u8> {
        match self {
            Self::Increment(by) => number(before).unwrap_or(0).wrapping_add(*by).to_string().into_bytes(),
            Self::Add(item) | Self::Remove(item) => {
                let mut items: Vec<&[u8]> = lines(before).collect();
                if matches!(self, Self::Remove(_)) {
                    items.retain(|line| *line != item.as_bytes());
                } else if !items.contains(&item.as_bytes()) {
                    items.push(item.as_bytes());
                }
                items.join(&b'\n')
            }
            Self::Insert { .. } | Self::Erase { .. } => {
                let (start, end, inserted) = self.splice(before).unwrap_or_default();
                [&before[..start], inserted, &before[end..]].concat()
            }
        }
    }

    /// The range of bytes that a change of a text replaces, and its replacement.
    pub(crate) fn splice(&self, text: &[u8]) -> Option<(usize, usize, &[u8])> {
        let offset = |characters: u32| {
            let mut starts = (0..text.len()).filter(|at| starts_character(text, *at));
            starts.nth(characters as usize).unwrap_or(text.len())
        };
        match self {
            Self::Insert { at, text } => Some((offset(*at), offset(*at), text.as_bytes())),
            Self::Erase { at, count } => Some((offset(*at), offset(at.saturating_add(*count)), &[])),
            Self::Increment(_) | Self::Add(_) | Self::Remove(_) => None,
        }
    }
}

/// The whole number that a file contains.
pub(crate) fn number(bytes: &[u8]) -> Option<i64> {
    core::str::from_utf8(bytes.trim_ascii()).ok()?.parse().ok()
}

/// Whether a file contains something other than a whole number.
pub(crate) fn is_text(bytes: &[u8]) -> bool {
    // Every write is tested, so a large file must not be decoded.
    let is_numeric = |byte: &u8| byte.is_ascii_digit() || matches!(byte, b'+' | b'-');
    let trimmed = bytes.trim_ascii();
    !trimmed.is_empty() && (!trimmed.iter().all(is_numeric) || number(trimmed).is_none())
}

pub(crate) fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes.split(|byte| *byte == b'\n').filter(|line| !line.is_empty())
}

/// Whether a position is not inside a character of UTF-8.
pub(crate) fn starts_character(bytes: &[u8], at: usize) -> bool {
    at == 0 || bytes.get(at).is_none_or(|byte| byte & 0xC0 != 0x80)
}

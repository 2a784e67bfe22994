//! Why a file can't be read.

use std::fmt;

/// What is wrong with a file, where, and how to fix it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReadError {
    /// The line, from 1, unless the problem is with the whole file.
    pub line: Option<usize>,
    /// The problem and the fix.
    pub message: String,
    pub(super) is_jepsen: bool,
}

impl ReadError {
    /// Whether the file was recognized as Jepsen's before it was refused. If not, it may be no history at all.
    #[must_use]
    pub fn is_jepsen_file(&self) -> bool {
        self.is_jepsen
    }

    pub(super) fn at(line: usize, message: impl Into<String>) -> Self {
        Self { line: Some(line), message: message.into(), is_jepsen: false }
    }

    pub(super) fn whole(message: impl Into<String>) -> Self {
        Self { line: None, message: message.into(), is_jepsen: false }
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(line) = self.line {
            write!(f, "Line {line}: ")?;
        }
        f.write_str(&self.message)
    }
}

impl std::error::Error for ReadError {}

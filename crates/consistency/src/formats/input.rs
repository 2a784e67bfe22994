//! The limits on a file, and the part of it that a parser sees at once.

use super::error::ReadError;
use crate::history::{History, Operation};

/// The most bytes of operations in a file. Of Jepsen's files, only the clients' keys and values count.
pub const BYTES_LIMIT: usize = 32 << 20;
/// The most operations in a file.
pub const OPERATIONS_LIMIT: usize = 100_000;
/// The size of the largest line or map that holds an operation.
pub const ENTRY_BYTES_LIMIT: usize = 256 << 10;

/// The unread text, or as much of it as the largest entry needs.
#[derive(Clone, Copy)]
pub(super) struct Window<'a> {
    pub text: &'a str,
    /// The line on which it starts.
    pub line: usize,
    /// Whether it reaches the end of the file.
    pub is_last: bool,
}

impl<'a> Window<'a> {
    /// The first line with its line end, and whether it is complete.
    pub fn first_line(self) -> (&'a str, bool) {
        self.text.find('\n').map_or((self.text, self.is_last), |end| (&self.text[..=end], true))
    }
}

/// Counts bytes towards [`BYTES_LIMIT`].
#[derive(Default)]
pub(super) struct Size(usize);

impl Size {
    pub fn add(&mut self, bytes: usize) -> Result<(), ReadError> {
        self.0 += bytes;
        if self.0 > BYTES_LIMIT {
            let limit = BYTES_LIMIT >> 20;
            return Err(ReadError::whole(format!("The history is larger than {limit} MiB. Split it by key.")));
        }
        Ok(())
    }
}

pub(super) const NOT_TEXT: &str = "This is not valid text. Save the file uncompressed, as UTF-8.";

pub(super) fn no_operations() -> ReadError {
    ReadError::whole("The file has no operations. Check that the test recorded its history.")
}

pub(super) fn too_long(line: usize) -> ReadError {
    let limit = ENTRY_BYTES_LIMIT >> 10;
    ReadError::at(
        line,
        format!("This entry is longer than {limit} KiB. Write one operation per line, with shorter values."),
    )
}

pub(super) fn too_many(line: usize) -> ReadError {
    ReadError::at(line, format!("The file has more than {OPERATIONS_LIMIT} operations. Split it by key."))
}

/// Adds an operation with its line as the reference.
pub(super) fn push(history: &mut History, operation: Operation, line: usize) -> Result<(), ReadError> {
    if history.operations().len() == OPERATIONS_LIMIT {
        return Err(too_many(line));
    }
    history.set_reference_name("line");
    history
        .push(operation.with_reference(line as u64))
        .map(drop)
        .map_err(|error| ReadError::at(line, error.to_string()))
}

//! Histories in files: Jepsen's log, EDN and JSON, Porcupine's key-value text, and our own JSON lines.

mod additions;
mod datum;
mod decoder;
mod edn;
mod entry;
mod error;
mod events;
mod file;
mod initial;
mod input;
mod json;
mod json_lines;
mod log;
mod maps;
mod models;
mod reader;

pub use error::ReadError;
pub use file::HistoryFile;
pub use initial::{InitialHint, InitialSearch};
pub use input::{BYTES_LIMIT, ENTRY_BYTES_LIMIT, OPERATIONS_LIMIT};
pub use json_lines::write_json_lines;
pub use reader::Reader;

/// The format of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Format {
    /// Jepsen's log lines.
    JepsenLog,
    /// Jepsen's EDN maps.
    JepsenEdn,
    /// Porcupine's EDN maps with `:get`, `:put` and `:append`.
    PorcupineKeyValue,
    /// Our own format.
    JsonLines,
    /// Jepsen's maps as JSON objects.
    JepsenJson,
}

impl Format {
    /// Its name for people.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::JepsenLog => "Jepsen log",
            Self::JepsenEdn => "Jepsen EDN",
            Self::PorcupineKeyValue => "Porcupine key-value",
            Self::JsonLines => "JSON lines",
            Self::JepsenJson => "Jepsen JSON",
        }
    }
}

/// Reads a history in any of the formats, from UTF-8 or from UTF-16 with a byte order mark.
///
/// # Errors
/// If the file is damaged, exceeds a limit, has no operations, or is not a history of registers, counters or sets.
pub fn read(bytes: &[u8]) -> Result<HistoryFile, ReadError> {
    Reader::default().feed(bytes)?.finish()
}

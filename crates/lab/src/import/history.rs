//! Recognizes and reads the files of histories.

use gloo::file::futures::read_as_bytes;
use gloo::file::{Blob, FileReadError};
use replicarium_consistency::formats::{self, HistoryFile, ReadError, Reader};

use crate::act::{Act, HistorySource, ImportAct};
use crate::browser::files;
use crate::effect::Effects;
use crate::labels::Shared;

/// A dropped file with one of these endings is a history, even if it is damaged.
const ENDINGS: [&str; 3] = ["edn", "jsonl", "ndjson"];
/// A dropped file with one of these endings may be a history, even if it is too large to store.
const TEXT_ENDINGS: [&str; 3] = ["json", "log", "txt"];
/// A file is read in chunks of this size, yielding to the browser in between.
const PIECE_BYTES: u64 = 256 << 10;

/// A file that is too large to store can still be a history. Returns whether it is being read as one.
pub(super) fn read_if_large(file: &web_sys::File, out: &mut Effects) -> bool {
    let name = file.name();
    match files::refusal(&name, file.size()) {
        Some(_) if has_ending(&name, &ENDINGS) => out.spawn(read(file.clone(), None)),
        Some(refusal) if has_ending(&name, &TEXT_ENDINGS) => out.spawn(read(file.clone(), Some(refusal))),
        _ => return false,
    }
    true
}

/// `refusal` is shown instead of the dialog if the file is no history at all.
pub(super) async fn read(file: web_sys::File, refusal: Option<String>) -> Act {
    let name = file.name();
    let source = match (read_in_pieces(&file.into()).await, refusal) {
        (Err(error), _) => Err(format!("{name} can't be read: {error}")),
        (Ok(Err(error)), Some(refusal)) if !error.is_jepsen_file() => Err(refusal),
        (Ok(read), _) => Ok(source(name, read)),
    };
    Act::Import(ImportAct::HistoryLoaded(source))
}

/// The history in a dropped file, if it is one.
pub(super) fn detect(name: &str, bytes: &[u8]) -> Option<HistorySource> {
    let read = formats::read(bytes);
    let start = String::from_utf8_lossy(&bytes[..bytes.len().min(4_096)]);
    let is_history = read.as_ref().err().is_none_or(ReadError::is_jepsen_file)
        || has_ending(name, &ENDINGS)
        || start.contains(":invoke");
    is_history.then(|| source(name.to_owned(), read))
}

fn has_ending(name: &str, endings: &[&str]) -> bool {
    name.rsplit('.').next().is_some_and(|ending| endings.contains(&ending.to_ascii_lowercase().as_str()))
}

fn source(name: String, read: Result<HistoryFile, ReadError>) -> HistorySource {
    HistorySource::File(name, Shared::new(read.map_err(|error| error.to_string())))
}

async fn read_in_pieces(blob: &Blob) -> Result<Result<HistoryFile, ReadError>, FileReadError> {
    let mut reader = Reader::default();
    let mut start = 0;
    while start < blob.size() {
        let end = blob.size().min(start + PIECE_BYTES);
        reader = match reader.feed(&read_as_bytes(&blob.slice(start, end)).await?) {
            Ok(reader) => reader,
            Err(error) => return Ok(Err(error)),
        };
        start = end;
    }
    Ok(reader.finish())
}

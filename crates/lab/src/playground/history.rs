//! Histories: the run's, a file's, and the one that a challenge asks about.

use gloo::file::futures::read_as_bytes;
use gloo::file::{Blob, FileReadError};
use replicarium_consistency::formats::{self, HistoryFile, ReadError, Reader};
use replicarium_consistency::picture::{Picture, View};
use replicarium_course::{Attempt, Exercise};

use super::Playground;
use crate::act::{Act, Dialog, HistorySource, ImportAct};
use crate::browser::files;
use crate::labels::Shared;

/// A dropped file with one of these endings is a history, even if it is damaged.
const ENDINGS: [&str; 3] = ["edn", "jsonl", "ndjson"];
/// A dropped file with one of these endings may be a history, even if it is too large to store.
const TEXT_ENDINGS: [&str; 3] = ["json", "log", "txt"];
/// A file is read in chunks of this size, yielding to the browser in between.
const PIECE_BYTES: u64 = 256 << 10;

impl Playground {
    pub(super) fn show_history(&mut self) {
        self.play(false);
        let mut whole = self.session().clone();
        whole.seek(whole.end());
        self.dialog = Some(Dialog::History(HistorySource::Run(Shared::new(whole))));
    }

    pub(super) fn take_histories(&self, list: Vec<web_sys::File>) {
        for file in list {
            self.read_history(file, None);
        }
    }

    /// Reads dropped files. One that is too large to store can still be a history.
    pub(super) fn take_dropped(&mut self, list: Vec<web_sys::File>) {
        for file in list {
            let name = file.name();
            match files::refusal(&name, file.size()) {
                Some(_) if has_ending(&name, &ENDINGS) => self.read_history(file, None),
                Some(refusal) if has_ending(&name, &TEXT_ENDINGS) => self.read_history(file, Some(refusal)),
                _ => self.take(vec![file], |name, read| Act::Import(ImportAct::DropLoaded(name, read))),
            }
        }
    }

    /// `refusal` is shown instead of the dialog if the file is no history at all.
    fn read_history(&self, file: web_sys::File, refusal: Option<String>) {
        let act = self.act.clone();
        let name = file.name();
        wasm_bindgen_futures::spawn_local(async move {
            let source = match (read_in_pieces(&file.into()).await, refusal) {
                (Err(error), _) => Err(format!("{name} can't be read: {error}")),
                (Ok(Err(error)), Some(refusal)) if !error.is_jepsen_file() => Err(refusal),
                (Ok(read), _) => Ok(source(name, read)),
            };
            act.emit(Act::Import(ImportAct::HistoryLoaded(source)));
        });
    }

    pub(super) fn history_loaded(&mut self, source: Result<HistorySource, String>) {
        match source {
            Ok(source) => {
                self.play(false);
                self.dialog = Some(Dialog::History(source));
            }
            Err(refusal) => self.notify(refusal, true),
        }
    }

    /// Checks a dropped file if it is a history; returns whether it is one.
    pub(super) fn take_as_history(&mut self, name: &str, bytes: &[u8]) -> bool {
        let read = formats::read(bytes);
        let start = String::from_utf8_lossy(&bytes[..bytes.len().min(4_096)]);
        let is_history = read.as_ref().err().is_none_or(ReadError::is_jepsen_file)
            || has_ending(name, &ENDINGS)
            || start.contains(":invoke");
        if is_history {
            self.history_loaded(Ok(source(name.to_owned(), read)));
        }
        is_history
    }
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

/// The history of an exercise's whole run, if the exercise shows it.
pub(super) fn of_exercise(exercise: &Exercise) -> Option<Picture> {
    exercise.lesson_plan().ok().filter(|plan| plan.details.shows_history && exercise.kind.is_of_questions())?;
    let judged = Attempt::run(&exercise.scenario, exercise.seed, &[]).session.consistency();
    Some(Picture::new(&judged.history, judged.report.worst_key()?, &View::default()))
}

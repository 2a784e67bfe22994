//! Incoming files: data to store, scenarios to run, submissions to grade and histories to check.

mod history;

use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use replicarium_engine::sim::Content;
use replicarium_player::dropped::{free_name, is_taken};
use replicarium_player::privacy::disk_files;
use replicarium_player::view::update::{self, Retry};
use replicarium_scenario::decode_text;
use replicarium_session::Session;

use crate::act::candidate::Candidate;
use crate::act::course::CourseAct;
use crate::act::{Act, Dialog, DroppedFile, ImportAct, RestartAct};
use crate::browser::{dom, files};
use crate::effect::{Effect, Effects};

#[derive(Default)]
pub(crate) struct Importer {
    is_dragging: bool,
}

impl Importer {
    pub(crate) fn is_dragging(&self) -> bool {
        self.is_dragging
    }

    /// Returns whether to render.
    pub(crate) fn update(
        &mut self,
        act: ImportAct,
        session: &Session,
        dialog: Option<&Dialog>,
        out: &mut Effects,
    ) -> bool {
        match act {
            ImportAct::DragOver(is_over) => return std::mem::replace(&mut self.is_dragging, is_over) != is_over,
            ImportAct::Drop(list) => {
                for file in list {
                    if !history::read_if_large(&file, out) {
                        read(vec![file], |name, bytes| Act::Import(ImportAct::DropLoaded(name, bytes)), out);
                    }
                }
            }
            ImportAct::Store(file) if is_taken(&file.name, &session.view()) => ask_to_overwrite(file, dialog, out),
            ImportAct::Store(file) => out.push(Effect::SendAsUser(Act::Store(file.name, file.content))),
            ImportAct::KeepBoth(file) => {
                out.push(Effect::SendAsUser(Act::Store(free_name(&file.name, &session.view()), file.content)));
            }
            ImportAct::ChooseScenario => dom::click("#scenario-file"),
            ImportAct::ScenarioChosen(list) => {
                read(list, |name, bytes| Act::Import(ImportAct::ScenarioLoaded(name, bytes)), out);
            }
            ImportAct::DropLoaded(name, Ok(bytes)) => {
                disk_files::remember(&Content::new(&bytes));
                open_dropped(name, &bytes, dialog, out);
            }
            ImportAct::ScenarioLoaded(name, Ok(bytes)) => open_chosen(name, &bytes, dialog, out),
            ImportAct::DropLoaded(name, Err(error)) | ImportAct::ScenarioLoaded(name, Err(error)) => {
                out.error(format!("{name} could not be read: {error}."));
            }
            ImportAct::HistoryChosen(list) => {
                for file in list {
                    out.spawn(history::read(file, None));
                }
            }
            ImportAct::HistoryLoaded(Ok(source)) => {
                out.pause();
                out.send(Act::Open(Dialog::History(source)));
            }
            ImportAct::HistoryLoaded(Err(refusal)) => out.error(refusal),
        }
        true
    }
}

/// Reads files, and sends the message that `then` builds for each.
pub(crate) fn read(list: Vec<web_sys::File>, then: fn(String, Result<Vec<u8>, String>) -> Act, out: &mut Effects) {
    for file in list {
        let name = file.name();
        match files::refusal(&name, file.size()) {
            Some(refusal) => out.error(refusal),
            None => out.spawn(async move {
                let bytes = read_as_bytes(&Blob::from(file)).await;
                then(name, bytes.map_err(|error| error.to_string()))
            }),
        }
    }
}

/// Stores a dropped file, or asks first if it is a scenario.
fn open_dropped(name: String, bytes: &[u8], dialog: Option<&Dialog>, out: &mut Effects) {
    if let Some(text) = submission_text(bytes) {
        out.send(Act::Course(CourseAct::OpenSubmission { name, text }));
    } else if let Some(source) = history::detect(&name, bytes) {
        out.send(Act::Import(ImportAct::HistoryLoaded(Ok(source))));
    } else if let Some(candidate) = Candidate::dropped(&name, bytes) {
        present(candidate, dialog, out);
    } else {
        out.send(Act::Import(ImportAct::Store(DroppedFile { name, content: Content::new(bytes) })));
    }
}

/// The files of one drop arrive one by one, and share the question.
fn ask_to_overwrite(file: DroppedFile, dialog: Option<&Dialog>, out: &mut Effects) {
    let mut files = if let Some(Dialog::Overwrite(files)) = dialog { files.clone() } else { Vec::new() };
    files.push(file);
    out.send(Act::Open(Dialog::Overwrite(files)));
}

/// Runs a chosen scenario file, or shows its error.
fn open_chosen(name: String, bytes: &[u8], dialog: Option<&Dialog>, out: &mut Effects) {
    if let Some(text) = submission_text(bytes) {
        return out.send(Act::Course(CourseAct::OpenSubmission { name, text }));
    }
    let candidate = Candidate::chosen(name, bytes);
    match candidate.read {
        Ok(scenario) => out.push(Effect::SendAsUser(Act::Restart(RestartAct::FromFile(scenario)))),
        Err(_) => present(candidate, dialog, out),
    }
}

fn present(candidate: Candidate, dialog: Option<&Dialog>, out: &mut Effects) {
    // Don't swap the file under a dialog that the user is still answering.
    if matches!(dialog, Some(Dialog::ScenarioFile(_))) {
        out.error(format!("{} was not opened. You can only open one scenario at a time.", candidate.name));
    } else {
        if candidate.read.is_err() {
            update::request(Retry::Choice);
        }
        out.send(Act::Open(Dialog::ScenarioFile(candidate)));
    }
}

fn submission_text(bytes: &[u8]) -> Option<String> {
    decode_text("", bytes).ok().filter(|text| is_submission(text))
}

/// Whether a text has a `submission` field before its first table.
pub(crate) fn is_submission(text: &str) -> bool {
    let mut fields = text.lines().map(str::trim).take_while(|line| !line.starts_with('['));
    fields.any(|line| line.strip_prefix("submission").is_some_and(|rest| rest.trim_start().starts_with('=')))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_submission_is_detected_by_its_top_level_field() {
        assert!(is_submission("# Mine\nsubmission = 1\nexercise = \"a\"\n"));
        assert!(is_submission("exercise = \"a\"\nsubmission=1"));
        assert!(!is_submission("version = 1\nsubmissions = 3\n\n[a]\nsubmission = 1\n"));
    }
}

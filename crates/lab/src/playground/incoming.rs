//! Incoming files: data to store and scenarios to run.

use std::sync::Arc;

use replicarium_engine::sim::Content;
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::{Decoded, Scenario};
use replicarium_session::Opening;

use super::Playground;
use crate::act::candidate::Candidate;
use crate::act::{Act, Dialog, PlaybackAct};
use crate::browser::files;
use crate::card::steps;

impl Playground {
    /// Reads files, and sends the message that `then` builds for each.
    pub(super) fn take(&mut self, list: Vec<web_sys::File>, then: fn(String, Result<Vec<u8>, String>) -> Act) {
        for file in list {
            let name = file.name();
            if let Some(refusal) = files::refusal(&name, file.size()) {
                self.notify(refusal, true);
                continue;
            }
            let act = self.act.clone();
            let blob = gloo::file::Blob::from(file);
            wasm_bindgen_futures::spawn_local(async move {
                let bytes = gloo::file::futures::read_as_bytes(&blob).await;
                act.emit(then(name, bytes.map_err(|error| error.to_string())));
            });
        }
    }

    /// Stores a dropped file, or asks first if it is a scenario.
    pub(super) fn loaded(&mut self, name: String, read: Result<Vec<u8>, String>) {
        let Some(bytes) = self.readable(&name, read) else { return };
        if self.is_submission(&name, &bytes) || self.take_as_history(&name, &bytes) {
            return;
        }
        match Candidate::dropped(&name, &bytes) {
            Some(candidate) => self.present(candidate),
            None => self.store(name, Content::new(&bytes)),
        }
    }

    /// Runs a chosen scenario file, or shows its error.
    pub(super) fn scenario_loaded(&mut self, name: String, read: Result<Vec<u8>, String>) {
        let Some(bytes) = self.readable(&name, read) else { return };
        if self.is_submission(&name, &bytes) {
            return;
        }
        let candidate = Candidate::chosen(name, &bytes);
        match candidate.read {
            Ok(scenario) => self.run_with_note(&scenario, candidate.note),
            Err(_) => self.present(candidate),
        }
    }

    /// Opens a file if it is a course submission; returns whether it is one.
    fn is_submission(&mut self, name: &str, bytes: &[u8]) -> bool {
        Decoded::from_bytes(bytes).is_some_and(|decoded| self.open_submission(name, &decoded.text))
    }

    /// Runs a scenario from the start with its own seed.
    pub(super) fn run(&mut self, scenario: &Arc<Scenario>) {
        self.run_with_note(scenario, None);
    }

    fn run_with_note(&mut self, scenario: &Arc<Scenario>, note: Option<String>) {
        let advice = scenario.advice().map(|advice| format!(" It uses an older format: {advice}.")).unwrap_or_default();
        let message = format!("Now running the scenario from {}.{advice}", scenario.file_name());
        self.open_session(scenario.title(), Opening::new(scenario, scenario.seed), |page, session| {
            page.dialog = None;
            let chaos = session.chaos_notice(session.scenario().until);
            page.start(session);
            if let Some(first) = steps::first_moment(page.session()) {
                page.act(Act::Playback(PlaybackAct::ShowStep(first)));
            }
            page.notify([Some(message), note, chaos].into_iter().flatten().collect::<Vec<_>>().join(" "), false);
        });
    }

    pub(super) fn store(&mut self, name: String, content: Content) {
        self.apply(Command::Write { file: name, content, placement: Placement::EveryServer });
    }

    fn present(&mut self, candidate: Candidate) {
        // Don't swap the file under a dialog that the user is still answering.
        if matches!(self.dialog, Some(Dialog::ScenarioFile(_))) {
            self.notify(format!("{} was not opened. You can only open one scenario at a time.", candidate.name), true);
            return;
        }
        self.dialog = Some(Dialog::ScenarioFile(candidate));
    }

    fn readable(&mut self, name: &str, read: Result<Vec<u8>, String>) -> Option<Vec<u8>> {
        read.map_err(|error| self.notify(format!("{name} could not be read: {error}."), true)).ok()
    }
}

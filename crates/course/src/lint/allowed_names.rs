//! The lint of `[allow]`: a misspelled name would lock what the author meant to allow.

use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::{AtForm, Document, unknown_setting};
use replicarium_scenario::{ScenarioError, toml_string};

use crate::exercise::Exercise;
use crate::lint::findings::Findings;

/// Reports the settings and commands that the scenario format doesn't know.
pub(crate) fn check(exercise: &Exercise, findings: &mut Findings) {
    let mut report = |field: String, name: &str, error: ScenarioError| {
        findings.add(field, format!("{} doesn't exist: {}", quoted(name), error.message));
    };
    for (number, key) in (1..).zip(&exercise.allowed.settings) {
        if let Some(error) = unknown_setting(&exercise.scenario, key) {
            report(format!("allow.settings[{number}]"), key, error);
        }
    }
    for (number, name) in (1..).zip(&exercise.allowed.commands) {
        if let Some(error) = unknown_command(&exercise.file, name) {
            report(format!("allow.commands[{number}]"), name, error);
        }
    }
}

fn unknown_command(file: &str, name: &str) -> Option<ScenarioError> {
    let entry = format!("{} = []", toml_string(name));
    Document::parse(file, &entry, &[], &[]).ok()?.unknown_field::<AtForm>()
}

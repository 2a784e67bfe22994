//! Parses a draft that may be incomplete, and finds all of its errors at once.

use std::collections::BTreeSet;

use replicarium_course::{Exercise, ExerciseError, Field, Manuscript};

use super::draft::{Draft, blank_question};

/// Replaces a missing text, so that the rest can be parsed and previewed.
const PLACEHOLDER: &str = "…";
/// The required fields, with their placeholders in TOML.
const REQUIRED: [(&str, &str); 5] =
    [("title", "\"…\""), ("summary", "\"…\""), ("goal", "\"…\""), ("text", "\"…\""), ("minutes", "5")];
/// The most errors to look for in a file.
const FAULTS: usize = 60;

/// A parsed draft: the errors by field, and the exercise with placeholders for what is missing.
#[derive(Default)]
pub(super) struct Reading {
    pub(super) faults: Vec<(String, String)>,
    pub(super) exercise: Option<Exercise>,
}

impl Reading {
    /// Replaces each invalid field with a placeholder, and tries again.
    pub(super) fn new(draft: &Draft) -> Self {
        let mut reading = Self::default();
        let mut filled = draft.manuscript.clone();
        for (field, value) in REQUIRED {
            if filled.get(field).is_none() {
                reading.faults.push((field.to_owned(), "expected a text".to_owned()));
                filled.set(field, Field::Plain(value.to_owned()));
            }
        }
        if filled.get("scenario").is_none() {
            reading.faults.push(("scenario".to_owned(), "import a run from the lab".to_owned()));
            filled.set("scenario.name", Field::text("three-copies"));
        }
        let tests = draft.prefilled.tests(&draft.manuscript);
        for _ in 0..FAULTS {
            match Exercise::parse(&draft.file(), &filled.text()) {
                Ok(exercise) => {
                    reading.exercise = Some(exercise);
                    break;
                }
                Err(ExerciseError::Text(error)) => {
                    let times = reading.faults.iter().filter(|(field, _)| *field == error.field).count();
                    let is_filled = match times {
                        0 => fill(&mut filled, &error.field, &tests),
                        // The placeholder is invalid too.
                        1 => {
                            filled.remove(&error.field);
                            true
                        }
                        _ => false,
                    };
                    reading.faults.push((error.field, error.message));
                    if !is_filled {
                        break;
                    }
                }
                Err(error) => {
                    reading.faults.push(("scenario".to_owned(), error.to_string()));
                    break;
                }
            }
        }
        let mut seen = BTreeSet::new();
        reading.faults.retain(|(field, _)| seen.insert(field.clone()));
        reading
    }
}

/// Whether the author fills in this field by typing, unlike a list or a table.
pub(super) fn takes_text(manuscript: &Manuscript, path: &str) -> bool {
    match manuscript.get(path) {
        Some(field) => matches!(field, Field::Text(_)),
        None => REQUIRED.iter().any(|(required, _)| *required == path),
    }
}

/// Replaces an invalid field with a placeholder; returns whether that was possible. `tests` are the grader's commands.
fn fill(manuscript: &mut Manuscript, field: &str, tests: &[Field]) -> bool {
    let last = field.rsplit('.').next().unwrap_or_default();
    let entry = |text: &str| Field::entry(text).unwrap_or(Field::List(Vec::new()));
    match (manuscript.get(field), last) {
        (_, "id") => return false,
        (Some(Field::Text(_)), _) | (None, "explain" | "part") => manuscript.set(field, Field::text(PLACEHOLDER)),
        (_, "expect") => manuscript.push(field, entry("verdict = \"safe\"")),
        (None, "criterion") => {
            manuscript.push(field, entry("id = \"still-to-come\", title = \"…\", invariants = true"));
            manuscript.set("criterion[1].at", Field::List(tests.to_vec()));
        }
        (None, "allow") => manuscript.set(field, entry("because = \"…\", commands = [\"write\"]")),
        (None, "predict") => manuscript.set(field, blank_question("still-to-predict")),
        (None, "happened" | "question") => manuscript.push(field, blank_question("still-to-ask")),
        (Some(Field::Table(_)), criterion) if criterion.starts_with("criterion[") => {
            manuscript.set(&format!("{field}.invariants"), Field::Plain("true".to_owned()));
        }
        (Some(_), _) => manuscript.remove(field),
        (None, _) => return false,
    }
    true
}

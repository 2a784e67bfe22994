//! Reads the kinds of field that several parts of an exercise and a submission share.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::{AtForm, Document, ExpectForm, Problem};
use replicarium_scenario::{Expectation, Override, Scenario, TimedCommand};

use crate::error::{ExerciseError, in_scenario_text};
use crate::exercise::overrides::set;
use crate::format::form::ScenarioForm;
use crate::id::id_of;
use crate::limits::ENTRIES_LIMIT;

/// An error in a field whose position is still to be looked up, or an error that already has its position.
pub(crate) enum ReadError {
    Field(Problem),
    Whole(ExerciseError),
}

impl From<Problem> for ReadError {
    fn from(problem: Problem) -> Self {
        Self::Field(problem)
    }
}

impl From<ExerciseError> for ReadError {
    fn from(error: ExerciseError) -> Self {
        Self::Whole(error)
    }
}

impl ScenarioForm {
    pub(crate) fn scenario(
        &self,
        file: &str,
        source: &str,
        document: &Document<'_>,
    ) -> Result<Arc<Scenario>, ExerciseError> {
        let locate = |problem: Problem| ExerciseError::from(document.locate(problem));
        let overrides = overrides("scenario.set", &self.set).map_err(locate)?;
        let base = match (&self.name, &self.text) {
            (Some(name), None) => {
                let known = Scenario::by_versioned_slug(name);
                let missing =
                    || locate(Problem::new("scenario.name", format!("there is no built-in scenario {}", quoted(name))));
                Arc::clone(known.ok_or_else(missing)?)
            }
            (None, Some(text)) => {
                let scenario = Scenario::parse(&format!("{}.toml", id_of(file)), text);
                Arc::new(scenario.map_err(|error| in_scenario_text(file, source, document, error))?)
            }
            _ => return Err(locate(Problem::new("scenario", "expected either a name or a text, and not both"))),
        };
        Ok(Arc::new(set(file, &base, &overrides)?))
    }
}

/// The document's own advice for a missing version is that for a scenario, whose format is at another version.
pub(crate) fn check_version(document: &Document<'_>, newest: u32) -> Result<(), ExerciseError> {
    let problem = match document.root().get("version") {
        Some(version) if version.get_ref().is_integer() => return Ok(()),
        Some(_) => Problem::new("version", format!("expected a whole number; write version = {newest}")),
        None => Problem::new("", format!("missing field `version`; write version = {newest} in the first line")),
    };
    Err(document.locate(problem).into())
}

/// Reads each entry of a list, passing its field path to `read`.
pub(crate) fn all<F, T>(
    name: &str,
    forms: &[F],
    read: impl Fn(&str, &F) -> Result<T, ReadError>,
) -> Result<Vec<T>, ReadError> {
    (1..).zip(forms).map(|(number, form): (usize, &F)| read(&format!("{name}[{number}]"), form)).collect()
}

/// Parses lines of the form `key = value`.
pub(crate) fn overrides(field: &str, lines: &[String]) -> Result<Vec<Override>, Problem> {
    at_most(field, lines.len(), ENTRIES_LIMIT)?;
    let one = |(number, line): (usize, &String)| {
        let message = "expected a setting such as \"policy.failover = manual\"";
        Override::from_line(line).ok_or_else(|| Problem::new(format!("{field}[{number}]"), message))
    };
    (1..).zip(lines).map(one).collect()
}

/// Converts `[[at]]` entries to commands.
pub(crate) fn commands(field: &str, forms: &[AtForm]) -> Result<Vec<TimedCommand>, Problem> {
    let one = |(number, form): (u64, &AtForm)| form.timed_commands(&format!("{field}[{number}]"), number);
    Ok((1..).zip(forms).map(one).collect::<Result<Vec<_>, _>>()?.concat())
}

pub(crate) fn expectations(field: &str, forms: &[ExpectForm], until: Span) -> Result<Vec<Expectation>, Problem> {
    at_most(field, forms.len(), ENTRIES_LIMIT)?;
    let one = |(number, form): (usize, &ExpectForm)| form.expectation(&format!("{field}[{number}]"), until);
    (1..).zip(forms).map(one).collect()
}

pub(crate) fn at_most(field: &str, count: usize, limit: usize) -> Result<(), Problem> {
    if count <= limit {
        return Ok(());
    }
    Err(Problem::new(field, format!("expected at most {limit} entries, not {count}")))
}

pub(crate) fn check_text(field: &str, text: &str, limit: usize) -> Result<(), Problem> {
    let count = text.chars().count();
    if text.trim().is_empty() || count > limit {
        return Err(Problem::new(field, format!("expected a text of 1 to {limit} characters, not {count}")));
    }
    Ok(())
}

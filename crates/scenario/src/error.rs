//! Errors in a scenario, with their location.

use core::fmt;

use replicarium_engine::text::shortened;
use thiserror::Error;

/// The location of an error in a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ScenarioPlace {
    /// In this line of the file, counted from 1.
    Line(usize),
    /// In an override, given as its key and value.
    Set(String),
    /// In the overrides as a whole.
    Settings,
    /// In the scenario as a whole.
    Whole,
}

/// Why a scenario can't be used: file, line, field, and what was expected.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{}, {place}{}{}: {message}", shortened(file), if field.is_empty() { "" } else { ", " }, shortened(field))]
pub struct ScenarioError {
    /// The name of the file, as it was given.
    pub file: String,
    /// Where in the file.
    pub place: ScenarioPlace,
    /// The field path, such as `cluster.zones` or `at[2].kill`, with entries counted from 1. Empty if the text is not
    /// valid TOML.
    pub field: String,
    /// What is wrong and what was expected, in lower case and without a full stop.
    pub message: String,
}

impl fmt::Display for ScenarioPlace {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Line(line) => write!(formatter, "line {line}"),
            Self::Set(setting) => write!(formatter, "set {setting}"),
            Self::Settings => formatter.write_str("the overrides"),
            Self::Whole => formatter.write_str("the whole file"),
        }
    }
}

/// An error in a field whose position has not been looked up yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The path of the field.
    pub field: String,
    /// What is wrong with it.
    pub message: String,
}

impl Problem {
    /// A problem with this field.
    pub fn new(field: impl Into<String>, message: impl Into<String>) -> Self {
        Self { field: field.into(), message: message.into() }
    }
}

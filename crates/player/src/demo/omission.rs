//! What an exported scenario leaves out.

use std::fmt;

use replicarium_engine::text::counted;
use replicarium_scenario::{EXPECTATIONS_LIMIT, StepMoment, StoryStep};
use replicarium_session::Session;
use replicarium_stage::words::{list, short_name};

use super::undone::{authored_variations, has_own_texts};
use super::{authored, is_own};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Omission {
    /// The files whose contents are replaced.
    Contents(Vec<String>),
    /// The number of expectations that the whole outcome needs.
    Expectations(usize),
    /// The number of planned or random commands that the cluster refused.
    RefusedCommands(usize),
    /// The parts of the user's own file that describe its original run.
    Original(Vec<&'static str>),
}

impl Omission {
    pub(super) fn for_original(run: &Session, keeps_variations: bool) -> Option<Self> {
        let scenario = run.scenario();
        if !is_own(scenario) {
            return None;
        }
        let steps = scenario.as_written().ok()?.presentation.steps;
        let is_conditional =
            |step: &StoryStep| !step.conditions.is_empty() || !matches!(step.moment, StepMoment::Time(_));
        let mut parts = Vec::new();
        let authored = authored_variations(scenario);
        let is_of_variation = |step: &StoryStep| step.variation.is_some_and(|number| number <= authored);
        if authored > 0 && !keeps_variations {
            parts.push("its variations with their steps");
        } else if steps.iter().any(is_of_variation) && !authored::is_as_written(run) {
            parts.push("the steps of its variations");
        }
        if has_own_texts(scenario) {
            parts.push("the titles, notes and answers of its undone runs");
        }
        if steps.iter().any(is_conditional) {
            parts.push("the events and conditions of its steps");
        }
        if !scenario.expectations.is_empty() {
            parts.push("its expectations, which the present outcome replaces");
        }
        (!parts.is_empty()).then_some(Self::Original(parts))
    }
}

impl fmt::Display for Omission {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Contents(files) => {
                let names: Vec<String> = files.iter().map(|name| short_name(name)).collect();
                let names = list(&names, names.len(), "files");
                write!(
                    formatter,
                    "A demo can't include pictures, other binary data or long texts. Its link, its pictures and its file have a placeholder of the same size for {names}."
                )
            }
            Self::Expectations(count) => {
                write!(
                    formatter,
                    "The outcome has {count} facts, and the file checks only the first {EXPECTATIONS_LIMIT}."
                )
            }
            Self::RefusedCommands(count) => {
                write!(
                    formatter,
                    "The file leaves out {} that the cluster refused.",
                    counted(*count as u64, "scheduled command")
                )
            }
            Self::Original(parts) => {
                write!(
                    formatter,
                    "From the original scenario, the file leaves out {}.",
                    list(parts, parts.len(), "parts")
                )
            }
        }
    }
}

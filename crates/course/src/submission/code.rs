//! Workshop tasks, whose answer is the code of a protocol.

use replicarium_scenario::{Override, Scenario, toml_string};
use toml::de::DeValue;

use crate::exercise::Exercise;
use crate::submission::Submission;

const SOURCE: &str = "protocol.source";

impl Exercise {
    /// Whether the student writes the protocol's code.
    #[must_use]
    pub fn is_workshop_task(&self) -> bool {
        self.scenario.settings.needs_interpreter() && self.allowed.allows_setting(SOURCE)
    }
}

impl Submission {
    /// The submission of this code to a workshop task.
    #[must_use]
    pub fn with_code(exercise: &Exercise, code: &str) -> Self {
        Self { overrides: code_overrides(code), ..Self::new(exercise) }
    }

    /// The code that it submits, if any.
    #[must_use]
    pub fn code(&self) -> Option<String> {
        let setting = self.overrides.iter().rfind(|setting| setting.key == SOURCE)?;
        unquoted(&setting.value)
    }
}

/// The settings that give a scenario this code.
#[must_use]
pub fn code_overrides(code: &str) -> Vec<Override> {
    vec![Override { key: SOURCE.to_owned(), value: toml_string(code) }]
}

/// The code of a scenario's protocol, unless that is built in.
#[must_use]
pub fn code_of(scenario: &Scenario) -> Option<String> {
    if !scenario.settings.needs_interpreter() {
        return None;
    }
    unquoted(&scenario.settings.policy.value("source")?.to_string())
}

fn unquoted(literal: &str) -> Option<String> {
    DeValue::parse(literal).ok()?.get_ref().as_str().map(str::to_owned)
}

//! Opens a run again with other settings.

use replicarium_scenario::{Override, Scenario, ScenarioError};
use replicarium_session::{Opening, Session};

pub const NOT_LOADED: &str = "This part of the simulator could not be loaded. Check your connection and try again. If the site has been updated, reload the page.";

/// The scenario with these settings in the place of earlier ones of the same names.
pub fn with_settings(scenario: &Scenario, settings: &[Override]) -> Result<Scenario, ScenarioError> {
    let earlier = scenario.overrides.iter().filter(|old| settings.iter().all(|new| new.key != old.key));
    let overrides: Vec<Override> = earlier.chain(settings).cloned().collect();
    Scenario::parse_with(&scenario.file_name(), &scenario.source, &overrides)
}

/// Opens a short run at once. The error is a sentence for the visitor.
pub fn finish(mut opening: Opening) -> Result<Session, String> {
    let opened = opening.go_on(|| true).map_err(|error| refusal(&error))?;
    opened.map(|opened| opened.session).ok_or_else(|| NOT_LOADED.to_owned())
}

/// The sentence for an action that can't be carried out.
pub fn refusal(reason: &dyn std::fmt::Display) -> String {
    format!("That isn't possible: {reason}.")
}

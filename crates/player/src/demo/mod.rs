//! A visitor's own demo: captions for moments of a run, and the scenario file that holds the run and its captions.
//!
//! Before the page offers an exported file, it replays it and compares the two outcomes.

mod authored;
pub(crate) mod captions;
pub(crate) mod draft;
pub(crate) mod export;
pub(crate) mod fingerprint;
pub(crate) mod identity;
pub(crate) mod library;
pub(crate) mod omission;
mod outcome;
mod plan;
pub(crate) mod snippet;
pub(crate) mod undone;

use replicarium_scenario::Scenario;

/// Whether a scenario's text is its user's, and not that of a built-in one.
pub(crate) fn is_own(scenario: &Scenario) -> bool {
    !scenario.as_written().is_ok_and(|written| written.is_built_in())
}

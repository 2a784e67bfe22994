//! Writes a run as a scenario that has its commands as the plan.

use std::fmt::Write as _;
use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_scenario::{PLAN_LIMIT, Scenario, TimedCommand, abridged_command_text, exact_span};

use super::settings::SearchError;
use crate::session::Session;

/// Longer contents are replaced by generated ones of the same size.
const TEXT_LIMIT_BYTES: u64 = 200;
/// The entries of the plan that are left for the search's own commands.
const SEARCH_COMMANDS: usize = 300;

/// The scenario from which a search starts: the run up to now, and nothing after that.
pub(super) fn past_scenario(session: &Session) -> Result<Arc<Scenario>, SearchError> {
    let count = session.command_history().len();
    let limit = PLAN_LIMIT - SEARCH_COMMANDS;
    if count > limit {
        let reason = format!("it has {count} commands, and at most {limit} fit; search from an earlier moment");
        return Err(SearchError::NotAScenario(reason));
    }
    run_scenario(session, session.now().since(session.start()), "", "")
}

/// The run's scenario without any command.
pub(super) fn design_scenario(session: &Session) -> Result<Arc<Scenario>, SearchError> {
    write(session, Vec::new(), Span::ZERO, "", "")
}

/// `head` has further top-level keys, and `tail` further tables.
pub(super) fn run_scenario(
    session: &Session,
    until: Span,
    head: &str,
    tail: &str,
) -> Result<Arc<Scenario>, SearchError> {
    write(session, session.command_history(), until, head, tail)
}

/// The run up to now as a scenario whose `tail` has expectations, which a refused fault would fail.
pub(super) fn test_scenario(session: &Session, head: &str, tail: &str) -> Result<Arc<Scenario>, SearchError> {
    write(session, session.accepted_commands(), session.now().since(session.start()), head, tail)
}

fn write(
    session: &Session,
    plan: Vec<TimedCommand>,
    until: Span,
    head: &str,
    tail: &str,
) -> Result<Arc<Scenario>, SearchError> {
    let original = session.scenario();
    let text = session.script(plan, until, head, TEXT_LIMIT_BYTES) + tail;
    let scenario = Scenario::parse(&format!("{}.toml", original.failure_slug()), &text)
        .map_err(|error| SearchError::NotAScenario(format!("{}: {}", error.field, error.message)))?;
    if scenario.settings != original.settings || scenario.files != original.files {
        return Err(SearchError::NotAScenario(
            "its settings differ from its text; change them by overrides".to_owned(),
        ));
    }
    Ok(Arc::new(scenario))
}

impl Session {
    /// The text of a scenario with this run's design and seed, and another plan. `head` has further top-level keys.
    /// Contents that are binary or longer than the limit are replaced by generated ones of the same size.
    #[doc(hidden)]
    #[must_use]
    pub fn script(&self, plan: Vec<TimedCommand>, until: Span, head: &str, text_limit_bytes: u64) -> String {
        let until = exact_span(until.max(Span::from_millis(1)));
        let mut text = format!("version = 2\n{head}seed = {}\nuntil = \"{until}\"\n", self.seed());
        text.push_str(&design_text(self.scenario()));
        for timed in plan {
            let time = exact_span(timed.at.since(self.start()));
            let entry = abridged_command_text(&timed.command, text_limit_bytes).unwrap_or_default();
            let _ = write!(text, "\n[[at]]\ntime = \"{time}\"\n{entry}\n");
        }
        text
    }
}

/// A planned `set_copies` makes a file adjustable. Without that plan, the design has to say so itself.
fn design_text(scenario: &Scenario) -> String {
    let mut explicit: Option<Scenario> = None;
    for (number, (name, ..)) in (1_usize..).zip(&scenario.files) {
        if scenario.plan.iter().any(|timed| matches!(&timed.command, Command::SetCopies { file, .. } if file == name)) {
            explicit = explicit.as_ref().unwrap_or(scenario).set(&format!("files[{number}].adjustable"), "true").ok();
        }
    }
    explicit.as_ref().unwrap_or(scenario).design_text()
}

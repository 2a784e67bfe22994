//! The settings that a scenario gives its database or its protocol.

use std::sync::Arc;

use replicarium_engine::text::visible;
use replicarium_engine::world::EventKind;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

/// The settings, as lines of a configuration file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    scenario: Arc<Scenario>,
    pub(crate) title: String,
    pub(crate) lines: Vec<String>,
}

impl Settings {
    /// Returns `None` once a command has changed the settings.
    pub(super) fn new(session: &Session, before: Option<&Self>) -> Option<Self> {
        if session.events().incidents().iter().any(|event| matches!(event.kind, EventKind::PolicyChanged { .. })) {
            return None;
        }
        let scenario = session.scenario();
        if let Some(before) = before.filter(|before| Arc::ptr_eq(&before.scenario, scenario)) {
            return Some(before.clone());
        }
        let system = scenario.system();
        let line = |(key, value): (String, String)| {
            let line = match (key.split_once('.')?, &system) {
                (("system", name), Some(system)) => system.line(name),
                (("protocol", name), None) => format!("{name} = {value}"),
                _ => return None,
            };
            (!line.is_empty()).then(|| visible(&line).to_string())
        };
        Some(Self {
            scenario: Arc::clone(scenario),
            title: format!("{} settings", system.as_ref().map_or("Protocol", |one| one.system().title())),
            lines: scenario.named_settings().into_iter().filter_map(line).collect(),
        })
    }
}

//! The protocol's key settings as selectors, and the scenarios that a visitor's choices lead to.

use replicarium_engine::replication::offered::Offered;
use replicarium_scenario::{Override, Scenario, ScenarioError};
use replicarium_table::opening::with_settings;

/// One list of values. It has only those that go with the cluster and with the other settings.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Selector {
    pub(crate) id: &'static str,
    pub(crate) label: &'static str,
    /// The label and the settings of each option.
    pub(crate) options: Vec<(String, Vec<Override>)>,
    pub(crate) chosen: usize,
}

/// Whether a visitor can change its settings, which needs the reader of scenarios.
pub(crate) fn are_offered(scenario: &Scenario) -> bool {
    scenario.settings.policy.description().waits_for_quorums()
}

pub(crate) fn selectors(scenario: &Scenario) -> Vec<Selector> {
    let policy = &scenario.settings.policy;
    let protocol = policy.description();
    if !are_offered(scenario) {
        return Vec::new();
    }
    let keys = policy.files.key_settings();
    let current = |key: &Offered| policy.files.value(policy, key.name).map_or_default(|value| value.setting());
    let values = |key: &Offered| {
        let mut values: Vec<String> = key.choice.values().iter().map(|(value, _)| (*value).to_owned()).collect();
        values.push(current(key));
        values.sort_by_key(|value| value.parse::<usize>().ok());
        values.dedup();
        values
    };
    let set = |key: &Offered, value: &str| Override { key: format!("protocol.{}", key.name), value: value.to_owned() };
    let selector = |id, label, mut options: Vec<(String, Vec<Override>)>, chosen: String| {
        options.retain(|(text, overrides)| *text == chosen || with_settings(scenario, overrides).is_ok());
        Selector { id, label, chosen: options.iter().position(|(text, _)| *text == chosen).unwrap_or(0), options }
    };
    match keys.as_slice() {
        [data, parity] if protocol.splits_files() => {
            let mut codes = Vec::new();
            for k in values(data) {
                let code = |m: &String| (format!("{k} + {m}"), vec![set(data, &k), set(parity, m)]);
                codes.extend(values(parity).iter().map(code));
            }
            vec![selector("code", "Data and parity shards", codes, format!("{} + {}", current(data), current(parity)))]
        }
        _ => {
            let single = |key: &&'static Offered| {
                let option = |value: &String| (format!("{}{value}", key.brief), vec![set(key, value)]);
                let options = values(key).iter().map(option).collect();
                selector(key.name, key.label, options, format!("{}{}", key.brief, current(key)))
            };
            keys.iter().map(single).collect()
        }
    }
}

/// The scenario's cluster without its files and its script, for a file of the visitor's own.
pub(crate) fn emptied(scenario: &Scenario) -> Result<Scenario, ScenarioError> {
    let empty = ["try", "expect", "at", "files"].map(|key| Override { key: key.to_owned(), value: "[]".to_owned() });
    with_settings(&scenario.varied(None)?, &empty)
}

/// Whether a key setting was changed, so that the scenario's own story may no longer be true.
pub(crate) fn is_changed(scenario: &Scenario) -> bool {
    let keys = scenario.settings.policy.files.key_settings();
    scenario.overrides.iter().any(|one| keys.iter().any(|key| one.key.strip_prefix("protocol.") == Some(key.name)))
}

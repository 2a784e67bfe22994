//! Switching a scenario to another protocol.

use replicarium_engine::replication::ProtocolKind;
use replicarium_scenario::{OVERRIDES_LIMIT, Override, Scenario, ScenarioError};

/// The key that selects the protocol of the files.
pub(crate) const KEY: &str = "protocol.name";

/// The name that a scenario uses for a protocol of files.
pub(crate) fn name(protocol: ProtocolKind) -> &'static str {
    ProtocolKind::all_file_words().find(|word| ProtocolKind::for_files(word) == Some(protocol)).unwrap_or_default()
}

/// Like [`Scenario::set`], but the protocol can be switched even if the scenario sets rules that the new one lacks.
pub(crate) fn set(scenario: &Scenario, key: &str, value: &str) -> Result<Scenario, ScenarioError> {
    set_all(scenario, &[(key.to_owned(), value.to_owned())])
}

/// Changes several settings at once, because they may be valid only together.
pub(crate) fn set_all(scenario: &Scenario, changes: &[(String, String)]) -> Result<Scenario, ScenarioError> {
    let mut overrides = scenario.overrides.clone();
    for (key, value) in changes {
        if key == KEY {
            overrides.extend(moved_rules(scenario, value.trim_matches('"')));
        }
        overrides.push(Override { key: key.clone(), value: value.clone() });
    }
    if overrides.len() > OVERRIDES_LIMIT {
        overrides = without_replaced(&overrides);
    }
    Scenario::parse_with(&scenario.file_name(), &scenario.source, &overrides)
}

/// Drops each override that a later one replaces. Every switch adds some, and a scenario can have only so many.
fn without_replaced(overrides: &[Override]) -> Vec<Override> {
    let replaces = |later: &Override, earlier: &Override| {
        earlier.key.strip_prefix(&later.key).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    };
    let is_kept = |(index, one): &(usize, &Override)| !overrides[index + 1..].iter().any(|later| replaces(later, one));
    overrides.iter().enumerate().filter(is_kept).map(|(_, one)| one.clone()).collect()
}

/// Moves the old protocol's rules to `[protocol.OLD]`, where they still apply to single files and survive a switch back,
/// and the rules in `[protocol.NEW]` up to `[protocol]`. Empty if no rule has to move.
fn moved_rules(scenario: &Scenario, new: &str) -> Vec<Override> {
    let old = name(scenario.settings.policy.files);
    if old == new {
        return Vec::new();
    }
    let moved = |rule: &str| match rule.split_once('.') {
        Some((table, own)) if table == new => format!("protocol.{own}"),
        Some((table, _)) if ProtocolKind::with_rules().any(|(word, _)| word == table) => format!("protocol.{rule}"),
        _ => format!("protocol.{old}.{rule}"),
    };
    let mut overrides = vec![Override { key: "protocol".to_owned(), value: "{}".to_owned() }];
    let mut any_moves = false;
    for (key, value) in scenario.named_settings() {
        if key == KEY {
            continue;
        }
        let Some(rule) = key.strip_prefix("protocol.") else { continue };
        let new_key = moved(rule);
        any_moves |= new_key != key;
        overrides.push(Override { key: new_key, value });
    }
    if any_moves { overrides } else { Vec::new() }
}

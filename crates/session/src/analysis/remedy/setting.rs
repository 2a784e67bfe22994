//! Expresses a change as overrides that anyone can apply to the scenario's text.

use replicarium_engine::notation::Value;
use replicarium_engine::replication::CopyCount;
use replicarium_engine::sim::ClientId;
use replicarium_engine::world::{Command, FileRequest, ReadFrom};
use replicarium_scenario::{Override, Scenario, command_text, values};

use super::change::RemedyChange;
use super::system;

/// The overrides that turn a scenario's text into exactly the scenario that was tried. None if there are none, for
/// example because a planned command was dropped.
pub(super) fn overrides_between(
    before: &Scenario,
    tried: &Scenario,
    changes: &[RemedyChange],
) -> Option<Vec<Override>> {
    let with_system = system::changed(before, changes);
    let known = design_values(with_system.as_ref().unwrap_or(before));
    // The scenario may have the value already, if an operator changed the rule during the run.
    let is_rule = |key: &str| {
        let name = key.strip_prefix("policy.").or_else(|| key.strip_prefix("protocol."));
        name.is_some() && changes.iter().any(|change| change.rule() == name)
    };
    let to_override = |(key, value): (String, Value)| Override { key, value: value.setting() };
    let changed = design_values(tried).into_iter().filter(|setting| is_rule(&setting.0) || !known.contains(setting));
    let added = tried.overrides.iter().skip(before.overrides.len()).cloned();
    let design: Vec<Override> = added.chain(changed.map(to_override)).collect();
    let known = plan_values(before);
    let fields = plan_values(tried).into_iter().filter(|setting| !known.contains(setting)).map(to_override).collect();
    // If the text specifies the number of servers, that number has to grow too.
    let servers = [Override { key: "cluster.servers".to_owned(), value: tried.settings.servers.len().to_string() }];
    let attempts = |plan: Vec<Override>| [[&design[..], &plan].concat(), [&design[..], &plan, &servers].concat()];
    let mut attempts = [fields, replaced_commands(before, tried)].into_iter().flat_map(attempts);
    attempts.find(|settings| is_tried(before, settings, tried))
}

/// Each changed command of the plan as a whole, since no override removes one of its keys.
fn replaced_commands(before: &Scenario, tried: &Scenario) -> Vec<Override> {
    let changed = (1_usize..).zip(before.plan.iter().zip(&tried.plan)).filter(|(_, (old, new))| old != new);
    let replacement = |number: usize, command: &Command| {
        let entry = command_text(command)?;
        let (keyword, value) = entry.split_once(" = ")?;
        Some(Override { key: format!("at[{number}].{keyword}"), value: value.to_owned() })
    };
    changed.filter_map(|(number, (_, new))| replacement(number, &new.command)).collect()
}

/// Whether the scenario's text with these additional overrides parses to the scenario that was tried.
fn is_tried(before: &Scenario, settings: &[Override], tried: &Scenario) -> bool {
    let all: Vec<Override> = before.overrides.iter().chain(settings).cloned().collect();
    Scenario::parse_with(&before.file_name(), &before.source, &all).is_ok_and(|read| {
        (&read.settings, &read.files, &read.backups, &read.plan, &read.chaos)
            == (&tried.settings, &tried.files, &tried.backups, &tried.plan, &tried.chaos)
    })
}

fn in_table(table: String, fields: Vec<(&str, Value)>) -> impl Iterator<Item = (String, Value)> {
    fields.into_iter().map(move |(name, value)| (format!("{table}.{name}"), value))
}

/// Everything that a remedy can change, apart from the plan, the services, the backups and a real database.
fn design_values(scenario: &Scenario) -> Vec<(String, Value)> {
    let mut all = values::cluster_values(&scenario.settings);
    for (number, client) in (1..).zip(&scenario.settings.clients) {
        let levels = scenario.settings.policy.clients.options(ClientId(number)).values();
        all.extend(in_table(format!("clients[{number}]"), [values::client_values(client), levels].concat()));
    }
    for (number, (.., placement)) in (1_usize..).zip(&scenario.files) {
        all.push((format!("files[{number}].copies"), values::copies_value(*placement)));
    }
    all
}

/// The single fields of planned commands that a remedy can change.
fn plan_values(scenario: &Scenario) -> Vec<(String, Value)> {
    let mut all = Vec::new();
    for (number, timed) in (1_usize..).zip(&scenario.plan) {
        let (name, mut fields) = match *timed.command.plain() {
            _ if matches!(timed.command, Command::WithOptions { request: FileRequest::Merge { .. }, .. }) => {
                ("merge", vec![])
            }
            Command::Write { placement, .. } => ("write", vec![("copies", values::copies_value(placement))]),
            Command::SetCopies { copies: CopyCount::Exactly(count), .. } => {
                ("set_copies", vec![("copies", usize::from(count).into())])
            }
            Command::Read { from: ReadFrom::Primary, .. } => ("read", vec![("from", Value::Word("primary"))]),
            Command::Read { .. } => ("read", vec![]),
            Command::AddService { instances, .. } => {
                ("add_service", vec![("instances", usize::from(instances).into())])
            }
            Command::SetInstances { instances, .. } => {
                ("set_instances", vec![("instances", usize::from(instances).into())])
            }
            _ => ("delete", vec![]),
        };
        if let Command::WithOptions { options, .. } = timed.command {
            fields.extend(options.values());
        }
        all.extend(in_table(format!("at[{number}].{name}"), fields));
    }
    all
}

#[cfg(test)]
mod tests {
    use replicarium_engine::replication::primary_replica::SettingRemedy;
    use replicarium_engine::replication::{ControlRemedy, PolicyRemedy};

    use super::*;

    const TEXT: &str = r#"
version = 1
title = "t"
teaches = "t"
story = "s"
invitation = "i"
[policy]
acks = "none"
ack_when = "received"
when_short = { go_async = "200 ms" }
failover = "manual"
fencing = false
checksums = false
[[clients]]
time_out = "20 ms"
[[clients]]
read_from = "any"
[[files]]
name = "a"
text = "x"
copies = "one server S1"
[[at]]
time = "1 s"
read = { file = "a", from = "S1" }
[[at]]
time = "2 s"
write = { file = "b", text = "x", copies = 1 }
"#;

    /// One change of each kind.
    fn every_kind(file: &str) -> Vec<RemedyChange> {
        let own = |remedy| RemedyChange::Rule(PolicyRemedy::PrimaryReplica(remedy));
        let control = |remedy| RemedyChange::Rule(PolicyRemedy::Control(remedy));
        vec![
            control(ControlRemedy::Checksums),
            control(ControlRemedy::AutomaticFailover),
            control(ControlRemedy::Scrub),
            control(ControlRemedy::ReadLease),
            own(SettingRemedy::Fencing),
            own(SettingRemedy::WaitForAcks),
            own(SettingRemedy::AcksOf { replicas: 2 }),
            own(SettingRemedy::AcksOfAll),
            own(SettingRemedy::AckOnDisk),
            own(SettingRemedy::AckApplied),
            own(SettingRemedy::MinInSync { servers: 2 }),
            RemedyChange::ReadFromPrimary,
            RemedyChange::Copies { files: vec![file.to_owned()], copies: 2 },
            RemedyChange::Copies { files: vec![file.to_owned()], copies: 3 },
            RemedyChange::ThreeCoordinators,
            RemedyChange::OneMoreServer,
            RemedyChange::DefaultTimeouts,
        ]
    }

    fn scenario(text: &str) -> Scenario {
        Scenario::parse("t.toml", text).expect("the scenario is valid")
    }

    /// The scenario as a search for a remedy changes it.
    fn tried(before: &Scenario, change: &RemedyChange) -> Scenario {
        let mut tried = before.clone();
        let planned = before.plan.iter().filter_map(|timed| {
            let command = change.translate(timed.command.clone())?;
            Some(replicarium_scenario::TimedCommand { at: timed.at, command })
        });
        tried.plan = planned.collect();
        change.apply(&mut tried);
        tried
    }

    #[test]
    fn every_kind_of_change_can_be_expressed_as_overrides() {
        for text in [TEXT.to_owned(), TEXT.replace("[policy]", "[cluster]\nservers = 4\n[policy]")] {
            let before = scenario(&text);
            for change in ["a", "b"].into_iter().flat_map(every_kind) {
                let tried = tried(&before, &change);
                assert_ne!(
                    (&tried.settings, &tried.files, &tried.plan),
                    (&before.settings, &before.files, &before.plan)
                );
                let settings = overrides_between(&before, &tried, std::slice::from_ref(&change));
                assert!(settings.is_some_and(|settings| !settings.is_empty()), "{change:?}");
            }
        }
    }

    #[test]
    fn a_scenario_that_differs_from_its_text_gets_no_overrides() {
        let mut before = scenario(TEXT);
        before.settings.policy.primary_replica.window = 7;
        let fencing = RemedyChange::Rule(PolicyRemedy::PrimaryReplica(SettingRemedy::Fencing));
        let tried = tried(&before, &fencing);
        assert_eq!(overrides_between(&before, &tried, &[fencing]), None);
    }
}

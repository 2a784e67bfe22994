//! Expresses a change as overrides that anyone can apply to the scenario's text.

use replicarium_engine::notation::Value;
use replicarium_engine::replication::CopyCount;
use replicarium_engine::sim::ClientId;
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom};
use replicarium_scenario::values;
use replicarium_scenario::{Override, Scenario, toml_string};

use super::change::RemedyChange;
use super::system;

/// The overrides that turn a scenario's text into exactly the scenario that was tried. Empty if there are none, for
/// example because a planned command was dropped.
pub(super) fn settings_for(changes: &[RemedyChange], before: &Scenario, tried: &Scenario) -> Vec<Override> {
    let known = all_values(system::changed(before, changes).as_ref().unwrap_or(before));
    // The scenario may have the value already, if an operator changed the rule during the run.
    let is_rule = |key: &str| {
        let name = key.strip_prefix("policy.").or_else(|| key.strip_prefix("protocol."));
        name.is_some() && changes.iter().any(|change| change.rule() == name)
    };
    let changed = all_values(tried).into_iter().filter(|setting| is_rule(&setting.0) || !known.contains(setting));
    let added = tried.overrides.iter().skip(before.overrides.len()).cloned();
    let changed = changed.map(|(key, value)| Override { key, value: value.setting() });
    let replaced = without_named_server(before, tried);
    let changed = changed.filter(|one| replaced.iter().all(|whole| !one.key.starts_with(&whole.key)));
    let settings: Vec<Override> = added.chain(changed).chain(replaced.clone()).collect();
    // If the text specifies the number of servers, that number has to grow too.
    let servers = Override { key: "cluster.servers".to_owned(), value: tried.settings.servers.len().to_string() };
    let with_servers = changes.contains(&RemedyChange::OneMoreServer).then(|| [&settings[..], &[servers]].concat());
    [settings].into_iter().chain(with_servers).find(|settings| is_tried(before, settings, tried)).unwrap_or_default()
}

/// No override removes a key, so a `set_copies` that has lost its server is replaced as a whole.
fn without_named_server(before: &Scenario, tried: &Scenario) -> Vec<Override> {
    let mut replaced = Vec::new();
    for (number, (old, new)) in (1_usize..).zip(before.plan.iter().zip(&tried.plan)) {
        if let Command::SetCopies { server: Some(_), .. } = old.command
            && let Command::SetCopies { file, copies, server: None } = &new.command
        {
            let copies = match copies {
                CopyCount::Exactly(count) => count.to_string(),
                CopyCount::EveryServer => values::copies_value(Placement::EveryServer).setting(),
            };
            let value = format!("{{ file = {}, copies = {copies} }}", toml_string(file));
            replaced.push(Override { key: format!("at[{number}].set_copies"), value });
        }
    }
    replaced
}

/// Whether the scenario's text with these additional overrides parses to the scenario that was tried.
fn is_tried(before: &Scenario, settings: &[Override], tried: &Scenario) -> bool {
    let all: Vec<Override> = before.overrides.iter().chain(settings).cloned().collect();
    Scenario::parse_with(&before.file_name(), &before.source, &all).is_ok_and(|read| {
        (&read.settings, &read.files, &read.plan, &read.chaos)
            == (&tried.settings, &tried.files, &tried.plan, &tried.chaos)
    })
}

/// Everything that a remedy can change, apart from the backups and the settings of a real database.
fn all_values(scenario: &Scenario) -> Vec<(String, Value)> {
    let mut all = values::cluster_values(&scenario.settings);
    let mut add = |table: String, fields: Vec<(&str, Value)>| {
        all.extend(fields.into_iter().map(|(name, value)| (format!("{table}.{name}"), value)));
    };
    for (number, client) in (1..).zip(&scenario.settings.clients) {
        let levels = scenario.settings.policy.clients.options(ClientId(number)).values();
        add(format!("clients[{number}]"), [values::client_values(client), levels].concat());
    }
    for (number, (.., placement)) in (1_usize..).zip(&scenario.files) {
        add(format!("files[{number}]"), vec![("copies", values::copies_value(*placement))]);
    }
    for (number, timed) in (1_usize..).zip(&scenario.plan) {
        let (name, mut fields) = match *timed.command.plain() {
            _ if matches!(timed.command, Command::WithOptions { request: FileRequest::Merge { .. }, .. }) => {
                ("merge", vec![])
            }
            _ if matches!(timed.command, Command::ByClient { request: FileRequest::Edit { .. }, .. }) => continue,
            Command::Write { placement, .. } => ("write", vec![("copies", values::copies_value(placement))]),
            Command::SetCopies { copies: CopyCount::Exactly(count), .. } => {
                ("set_copies", vec![("copies", usize::from(count).into())])
            }
            Command::SetCopies { .. } => ("set_copies", vec![("copies", values::copies_value(Placement::EveryServer))]),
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
        add(format!("at[{number}].{name}"), fields);
    }
    all
}

#[cfg(test)]
mod tests {
    use replicarium_engine::replication::primary_replica::SettingRemedy;
    use replicarium_engine::replication::{ControlRemedy, PolicyRemedy};

    use replicarium_scenario::TimedCommand;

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
    fn every_kind() -> Vec<RemedyChange> {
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
            RemedyChange::Copies { copies: 2 },
            RemedyChange::Copies { copies: 3 },
            RemedyChange::ThreeCoordinators,
            RemedyChange::OneMoreServer,
            RemedyChange::DefaultTimeouts,
        ]
    }

    fn scenario(text: &str) -> Scenario {
        Scenario::parse("t.toml", text).expect("the scenario is valid")
    }

    /// The scenario as a search for a remedy changes it.
    fn tried(before: &Scenario, change: RemedyChange, file: &str) -> Scenario {
        let mut tried = before.clone();
        let planned = before.plan.iter().filter_map(|timed| {
            let command = change.translate(timed.command.clone(), file, before)?;
            Some(TimedCommand { at: timed.at, command })
        });
        tried.plan = planned.collect();
        change.apply(&mut tried, file);
        tried
    }

    #[test]
    fn every_kind_of_change_can_be_expressed_as_overrides() {
        for text in [TEXT.to_owned(), TEXT.replace("[policy]", "[cluster]\nservers = 4\n[policy]")] {
            let before = scenario(&text);
            for (change, file) in every_kind().into_iter().flat_map(|change| [(change, "a"), (change, "b")]) {
                let tried = tried(&before, change, file);
                assert_ne!(
                    (&tried.settings, &tried.files, &tried.plan),
                    (&before.settings, &before.files, &before.plan)
                );
                let settings = settings_for(&[change], &before, &tried);
                assert!(!settings.is_empty(), "{change:?} of {file}");
                assert!(is_tried(&before, &settings, &tried), "{change:?} of {file}");
            }
        }
    }

    #[test]
    fn a_scenario_that_differs_from_its_text_gets_no_overrides() {
        let mut before = scenario(TEXT);
        before.settings.policy.primary_replica.window = 7;
        let fencing = RemedyChange::Rule(PolicyRemedy::PrimaryReplica(SettingRemedy::Fencing));
        let tried = tried(&before, fencing, "a");
        assert_eq!(settings_for(&[fencing], &before, &tried), []);
    }
}

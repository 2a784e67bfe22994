//! Expresses a change as overrides that anyone can apply to the scenario's text.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::replication::{Policy, ProtocolKind};
use replicarium_engine::sim::ZoneId;
use replicarium_engine::world::{Command, Placement, ReadFrom};
use replicarium_scenario::{Override, Scenario, TimedCommand};

use super::change::{RemedyChange, log_archives, placement_of, with_default_timeouts};

/// The overrides that turn a scenario's text into exactly the scenario that was tried. Empty if there are none, for
/// example because a planned command was dropped.
pub(super) fn settings_for(changes: &[RemedyChange], before: &Scenario, tried: &Scenario, file: &str) -> Vec<Override> {
    let settings: Vec<Override> = changes.iter().flat_map(|change| change.settings(before, file)).collect();
    // If the text specifies the number of servers, that number has to grow too.
    let servers = set("cluster.servers", tried.settings.servers.len().to_string());
    let with_servers = settings.iter().cloned().chain([servers]).collect();
    let attempts =
        if changes.contains(&RemedyChange::OneMoreServer) { vec![settings, with_servers] } else { vec![settings] };
    attempts.into_iter().find(|settings| is_tried(before, settings, tried)).unwrap_or_default()
}

/// Whether the scenario's text with these additional overrides parses to the scenario that was tried.
fn is_tried(before: &Scenario, settings: &[Override], tried: &Scenario) -> bool {
    let all: Vec<Override> = before.overrides.iter().chain(settings).cloned().collect();
    Scenario::parse_with(&before.file_name(), &before.source, &all).is_ok_and(|read| {
        (&read.settings, &read.files, &read.plan, &read.chaos)
            == (&tried.settings, &tried.files, &tried.plan, &tried.chaos)
    })
}

impl RemedyChange {
    /// The overrides that make the change. `file` is the name of the file to save.
    fn settings(self, scenario: &Scenario, file: &str) -> Vec<Override> {
        match self {
            Self::Rule(remedy) => {
                let mut policy = scenario.settings.policy;
                remedy.apply(&mut policy);
                // A remedy may change other settings of its protocol along with the one that it is named after.
                let key = remedy.key(policy.files);
                let table = key.trim_end_matches(remedy.name());
                let is_changed =
                    |name: &&str| *name != remedy.name() && policy.value(name) != scenario.settings.policy.value(name);
                let names = [remedy.name()].into_iter().chain(Policy::own_names().filter(is_changed));
                names.filter_map(|name| Some(set(format!("{table}{name}"), policy.value(name)?.setting()))).collect()
            }
            Self::Setting(setting) => {
                let (mut policy, protocol) = (scenario.settings.policy, setting.protocol());
                setting.apply(&mut policy);
                let own_table =
                    ProtocolKind::with_rules().find(|(_, other)| *other == protocol && protocol != policy.files);
                let table = own_table.map_or_else(String::new, |(word, _)| format!("{word}."));
                let value = protocol.value(&policy, setting.name());
                Vec::from_iter(value.map(|value| set(format!("protocol.{table}{}", setting.name()), value.setting())))
            }
            Self::System(safeguard) => super::system::overrides(safeguard).collect(),
            Self::AckLevel(least) => super::ack_level::overrides(scenario, least),
            Self::AnyStandby => vec![set("policy.standbys", "all")],
            Self::ArchiveLog => log_archives(scenario),
            Self::ReadFromPrimary => reads_from_primary(scenario),
            Self::DefaultTimeouts => default_timeouts(scenario),
            Self::Copies { copies } => copies_of(scenario, file, placement_of(copies, &scenario.settings)),
            Self::ThreeCoordinators => vec![set("cluster.coordinators", "3")],
            Self::OneMoreServer => {
                let mut changed = scenario.clone();
                self.apply(&mut changed, file);
                vec![set("cluster.zones", zones(&changed.settings.servers))]
            }
        }
    }
}

fn set(key: impl Into<String>, value: impl Into<String>) -> Override {
    Override { key: key.into(), value: value.into() }
}

fn zones(servers: &[ZoneId]) -> String {
    let letters: Vec<String> = servers.iter().map(|zone| format!("\"{}\"", char::from(b'A' + zone.0 % 26))).collect();
    format!("[{}]", letters.join(", "))
}

fn default_timeouts(scenario: &Scenario) -> Vec<Override> {
    let mut settings = Vec::new();
    for (number, client) in (1..).zip(&scenario.settings.clients) {
        let changed = with_default_timeouts(client);
        for (key, old, new) in [
            ("time_out", client.time_out, changed.time_out),
            ("attempt_time_out", client.attempt_time_out, changed.attempt_time_out),
        ] {
            settings.extend(
                (old != new)
                    .then(|| set(format!("clients[{number}].{key}"), format!("\"{} ms\"", new.as_micros() / 1_000))),
            );
        }
    }
    settings
}

fn reads_from_primary(scenario: &Scenario) -> Vec<Override> {
    let clients = (1..).zip(&scenario.settings.clients);
    let clients = clients.filter(|(_, client)| client.read_from != ReadTarget::Primary);
    let reads = (1..).zip(&scenario.plan).filter(
        |(_, timed)| matches!(&*timed.command.plain(), Command::Read { from, .. } if *from != ReadFrom::Primary),
    );
    let of_clients = clients.map(|(number, _)| set(format!("clients[{number}].read_from"), "primary"));
    let planned = reads.map(|(number, _): (usize, &TimedCommand)| set(format!("at[{number}].read.from"), "primary"));
    of_clients.chain(planned).collect()
}

/// Overrides the placement of an initial file, or else of each planned write of the file.
fn copies_of(scenario: &Scenario, file: &str, placement: Placement) -> Vec<Override> {
    let value = match placement {
        Placement::EveryServer => "\"every server\"".to_owned(),
        Placement::OneServer(server) => format!("\"one server {server}\""),
        Placement::Ring { factor } => factor.to_string(),
    };
    if let Some(index) = scenario.files.iter().position(|(name, ..)| name == file) {
        return vec![set(format!("files[{}].copies", index + 1), value)];
    }
    let writes =
        (1..).zip(&scenario.plan).filter(|(_, timed): &(usize, &TimedCommand)| match &*timed.command.plain() {
            Command::Write { file: name, placement: of, .. } => name == file && *of != placement,
            _ => false,
        });
    writes.map(|(number, _)| set(format!("at[{number}].write.copies"), &value)).collect()
}

#[cfg(test)]
mod tests {
    use replicarium_engine::replication::primary_replica::Remedy;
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
    fn every_kind() -> Vec<RemedyChange> {
        let own = |remedy| RemedyChange::Rule(PolicyRemedy::PrimaryReplica(remedy));
        let control = |remedy| RemedyChange::Rule(PolicyRemedy::Control(remedy));
        vec![
            control(ControlRemedy::Checksums),
            control(ControlRemedy::AutomaticFailover),
            control(ControlRemedy::Scrub),
            control(ControlRemedy::ReadLease),
            own(Remedy::Fencing),
            own(Remedy::WaitForAcks),
            own(Remedy::AcksOf { replicas: 2 }),
            own(Remedy::AcksOfAll),
            own(Remedy::AckOnDisk),
            own(Remedy::AckApplied),
            own(Remedy::MinInSync { servers: 2 }),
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
                let settings = settings_for(&[change], &before, &tried, file);
                assert!(!settings.is_empty(), "{change:?} of {file}");
                assert!(is_tried(&before, &settings, &tried), "{change:?} of {file}");
            }
        }
    }

    #[test]
    fn a_scenario_that_differs_from_its_text_gets_no_overrides() {
        let mut before = scenario(TEXT);
        before.settings.policy.primary_replica.window = 7;
        let fencing = RemedyChange::Rule(PolicyRemedy::PrimaryReplica(Remedy::Fencing));
        let tried = tried(&before, fencing, "a");
        assert_eq!(settings_for(&[fencing], &before, &tried, "a"), []);
    }
}

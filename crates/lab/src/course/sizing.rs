//! The settings that size a design. A challenge offers them, although the policy editor has no rows for them.

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::world::{Command, ServiceOption};
use replicarium_scenario::Scenario;

use crate::policy::rows::{Choice, Live, Setting, Widget};

/// The most servers or instances that are offered, unless the design already has more.
const COUNT_LIMIT: usize = 5;

/// The number of servers, and the instances and the mode of each service that the cluster places.
pub(super) fn settings(scenario: &Scenario) -> Vec<Setting> {
    let help = "More servers can run more instances and store more copies.";
    let mut all =
        vec![count("cluster.servers".to_owned(), "Servers".to_owned(), help, scenario.settings.servers.len())];
    let names = scenario.declared_services();
    for command in scenario.service_commands() {
        let Command::AddService { service, instances, options, .. } = command else { continue };
        let Some(index) = names.iter().position(|name| *name == service) else { continue };
        let key = |field: &str| format!("services[{}].{field}", index + 1);
        let help = "Each instance needs a server of its own.";
        all.push(count(key("instances"), format!("Instances of {service}"), help, usize::from(instances)));
        all.push(mode(key("mode"), format!("Mode of {service}"), &options));
    }
    all
}

fn count(key: String, label: String, help: &str, now: usize) -> Setting {
    let choice = |number: usize| Choice { value: number.to_string(), label: number.to_string() };
    Setting {
        key,
        label,
        help: help.to_owned(),
        widget: Widget::List,
        live: Live::Beginning,
        brief: "",
        choices: (1..=now.max(COUNT_LIMIT)).map(choice).collect(),
        now: now.to_string(),
    }
}

fn mode(key: String, label: String, options: &[ServiceOption]) -> Setting {
    let is_chosen =
        |word: &&str| ProtocolKind::service(word).is_some_and(|kind| options.contains(&ServiceOption::Mode(kind)));
    let choice = |word: &str| {
        let shares_load = ServiceOption::Mode(ProtocolKind::service(word)?) == ServiceOption::active_active();
        Some(Choice {
            value: word.to_owned(),
            label: if shares_load { "Share the load" } else { "Stand by" }.to_owned(),
        })
    };
    Setting {
        key,
        label,
        help: "Decides which instances of the service handle calls.".to_owned(),
        widget: Widget::List,
        live: Live::Beginning,
        brief: "",
        choices: ProtocolKind::service_words().filter_map(choice).collect(),
        now: ProtocolKind::service_words().find(is_chosen).unwrap_or("active-standby").to_owned(),
    }
}

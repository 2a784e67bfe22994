//! The editor's rows for one scenario: each setting with its current value and its choices.

mod system;
mod wording;

use replicarium_engine::client::ClientSettings;
use replicarium_engine::replication::{ProtocolKind, offered};
use replicarium_engine::world::{Placement, WorldSettings};
use replicarium_scenario::{Scenario, values};

use super::protocol;
use super::reading::{self, Value};
use super::table::{CHAOS, CLIENT, FILE, GROUPS, Group, PER_MINUTE, Row, brief, row};
pub(crate) use super::table::{Live, Widget};
use crate::labels;

/// The key of the servers' zones.
pub(crate) const ZONES: &str = "cluster.zones";

/// A value that can be chosen.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Choice {
    /// The value in scenario syntax.
    pub(crate) value: String,
    pub(crate) label: String,
}

/// A setting of one scenario, with its value.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Setting {
    pub(crate) key: String,
    pub(crate) label: String,
    pub(crate) help: String,
    pub(crate) widget: Widget,
    pub(crate) live: Live,
    /// The prefix of the value in a section's summary, if it needs one.
    pub(crate) brief: &'static str,
    pub(crate) choices: Vec<Choice>,
    /// The current value. It is one of the choices, unless the control is a text field.
    pub(crate) now: String,
}

impl Setting {
    /// The current value, as the editor words it.
    pub(crate) fn shown(&self) -> String {
        let choice = self.choices.iter().find(|choice| choice.value == self.now);
        labels::setting_value(choice.map_or(&self.now, |choice| &choice.label))
    }
}

/// A group of related settings.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Section {
    pub(crate) title: String,
    pub(crate) is_open: bool,
    pub(crate) settings: Vec<Setting>,
}

/// All settings, with their current values from `settings`.
pub(crate) fn sections(settings: &WorldSettings, scenario: &Scenario) -> Vec<Section> {
    let mut sections: Vec<Section> = GROUPS
        .iter()
        .map(|group| Section {
            title: group.title.to_owned(),
            is_open: group.is_open,
            settings: group
                .rows
                .iter()
                .map(|row| setting(row, row.key, reading::value(row.key, settings)))
                .chain(own_rules(group, settings))
                .collect(),
        })
        .filter(|section| !section.settings.is_empty())
        .collect();
    sections.insert(0, protocols(settings, scenario));
    if serves_only(settings, scenario) {
        fold_away_files(&mut sections);
    }
    if !scenario.files.is_empty() {
        let files = (1..).zip(&scenario.files).map(|(number, (name, _, placement))| {
            let key = FILE.key.replace('#', &usize::to_string(&number));
            Setting { label: name.clone(), ..copies(&key, *placement) }
        });
        sections.push(Section { title: "Initial files".to_owned(), is_open: false, settings: files.collect() });
    }
    for (index, backup) in scenario.backups.iter().enumerate() {
        let rows = super::backups::rows(backup).into_iter();
        let settings =
            rows.map(|(row, now)| setting(&row, &format!("backups[{}].{}", index + 1, row.key), now)).collect();
        sections.push(Section { title: format!("Backup: {}", backup.name), is_open: false, settings });
    }
    for (number, client) in (1..).zip(&settings.clients) {
        sections.push(Section {
            title: format!("Client {number}"),
            is_open: false,
            settings: CLIENT
                .iter()
                .filter(|row| has(row, client))
                .map(|row| client_setting(row, number, client))
                .collect(),
        });
    }
    sections.push(Section {
        title: "Chaos from the start".to_owned(),
        is_open: false,
        settings: CHAOS.iter().map(|(kind, label)| chaos(kind, label, scenario)).collect(),
    });
    mark_unset_repair_limit(&mut sections, settings);
    wording::adapt(&mut sections, settings);
    system::adapt(&mut sections, scenario);
    sections
}

/// The default limit applies only to the ring, so choosing any number can slow the other repairs down.
fn mark_unset_repair_limit(sections: &mut [Section], settings: &WorldSettings) {
    let mut all = sections.iter_mut().flat_map(|section| &mut section.settings);
    if !settings.policy.control.limits_adjustable_repairs()
        && let Some(limit) = all.find(|setting| setting.key == "policy.repairs_at_once")
        && let Some(choice) = limit.choices.iter_mut().find(|choice| choice.value == limit.now)
    {
        "not set".clone_into(&mut choice.label);
        limit.help = format!(
            "{} Until you set it, the limit is {} on the ring, and there is none for other files.",
            limit.help, limit.now
        );
    }
}

/// The label of a setting, if the editor shows it for this scenario.
pub(crate) fn label(scenario: &Scenario, key: &str) -> Option<String> {
    let mut all = sections(&scenario.settings, scenario).into_iter().flat_map(|section| section.settings);
    let covers =
        |setting: &Setting| key.strip_prefix(&setting.key).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
    all.find(covers).map(|setting| labels::uncapitalised(&setting.label))
}

/// The choice of the files' protocol, and of each service's.
fn protocols(settings: &WorldSettings, scenario: &Scenario) -> Section {
    let of_files: Vec<_> =
        ProtocolKind::file_words().filter_map(|word| Some((word, ProtocolKind::for_files(word)?))).collect();
    let of_services: Vec<_> =
        ProtocolKind::service_words().filter_map(|word| Some((word, ProtocolKind::service(word)?))).collect();
    let files = Setting {
        key: protocol::KEY.to_owned(),
        label: "Replication protocol".to_owned(),
        help: "Decides how an update reaches the other servers. Each protocol has its own settings below.".to_owned(),
        ..protocol_choice(&of_files, settings.policy.files)
    };
    let declared = (1_usize..).zip(scenario.declared_services());
    let running =
        declared.filter_map(|(number, name)| Some((number, settings.services.iter().find(|one| one.name == name)?)));
    let services = running.map(|(number, service)| Setting {
        key: format!("services[{number}].mode"),
        label: format!("Mode of {}", service.name),
        help: "Decides which instances of the service handle calls.".to_owned(),
        ..protocol_choice(&of_services, service.protocol)
    });
    Section { title: "Protocol".to_owned(), is_open: true, settings: [files].into_iter().chain(services).collect() }
}

/// A list of protocols, still without its key and its texts.
fn protocol_choice(all: &[(&str, ProtocolKind)], now: ProtocolKind) -> Setting {
    let choice =
        |(word, kind): &(&str, ProtocolKind)| Choice { value: (*word).to_owned(), label: kind.title().to_owned() };
    Setting {
        key: String::new(),
        label: String::new(),
        help: String::new(),
        widget: Widget::List,
        live: Live::Beginning,
        brief: "",
        choices: all.iter().map(choice).collect(),
        now: all.iter().find(|(_, kind)| *kind == now).map_or_else(String::new, |(word, _)| (*word).to_owned()),
    }
}

/// What the cluster runs: the protocol of its files, or its services.
pub(crate) fn title(settings: &WorldSettings, scenario: &Scenario) -> String {
    match settings.services.as_slice() {
        [service] if serves_only(settings, scenario) => format!("service, {}", service.protocol.title()),
        _ if serves_only(settings, scenario) => "services".to_owned(),
        _ => settings.policy.files.title().to_owned(),
    }
}

/// Whether the cluster has services, but no initial files and no workload.
fn serves_only(settings: &WorldSettings, scenario: &Scenario) -> bool {
    let writes = settings.clients.iter().any(|client| client.workload.is_some());
    !settings.services.is_empty() && scenario.files.is_empty() && !writes
}

/// Moves the settings that only affect files into a collapsed section at the end.
fn fold_away_files(sections: &mut Vec<Section>) {
    let is_of_files = |setting: &Setting| {
        setting.key.starts_with("protocol.")
            || setting.key.starts_with("disk.")
            || [
                "read_lease",
                "repair_after",
                "repairs_at_once",
                "checksums",
                "scrub_every",
                "unclean_election",
                "commit_before_change",
                "disk_timeout",
                "blocking_read_repair",
                "hint_lifetime",
            ]
            .iter()
            .any(|name| setting.key.strip_prefix("policy.") == Some(name))
    };
    let mut of_files = Vec::new();
    for section in sections.iter_mut() {
        of_files.extend(section.settings.extract_if(.., |setting| is_of_files(setting)));
    }
    sections.retain(|section| !section.settings.is_empty());
    sections.push(Section { title: "Files (none yet)".to_owned(), is_open: false, settings: of_files });
}

/// The rules of the files' own protocol that belong to a group.
fn own_rules(group: &Group, settings: &WorldSettings) -> impl Iterator<Item = Setting> {
    let here = settings.policy.files.offered().iter().filter(|offered| Some(offered.about) == group.about);
    here.map(|offered| {
        let widget = match offered.choice {
            offered::Choice::Switch => Widget::Switch,
            offered::Choice::Few(_) => Widget::Segments,
            offered::Choice::Ordered(_) => Widget::Steps,
            offered::Choice::Listed(_) => Widget::List,
        };
        let choices = offered.choice.values();
        let live = if settings.policy.change(offered.name).is_some() { Live::Rule } else { Live::Beginning };
        let key = format!("protocol.{}", offered.name);
        let now = reading::value(&key, settings);
        Setting {
            brief: offered.brief,
            ..setting(&row("", offered.label, widget, live, choices, offered.says), &key, now)
        }
    })
}

/// Whether a row applies to a client. Without a workload, the only workload setting is the rate.
fn has(row: &Row, client: &ClientSettings) -> bool {
    client.workload.is_some() || !row.key.contains(".workload.") || row.key.rsplit('.').next() == Some("rate")
}

/// The copies of an initial file. If its only copy is on a named server, that is the one choice for a single copy.
fn copies(key: &str, placement: Placement) -> Setting {
    let mut copies = setting(&FILE, key, values::copies_value(placement).into());
    if let Placement::OneServer(server) = placement.fixed() {
        copies.choices.retain(|choice| choice.value != copies.now);
        if let Some(single) = copies.choices.iter_mut().find(|choice| choice.value == "1") {
            *single = Choice { value: copies.now.clone(), label: format!("1, on {server}") };
        }
    }
    copies
}

fn client_setting(row: &Row, number: usize, client: &ClientSettings) -> Setting {
    let key = row.key.replace('#', &number.to_string());
    let value = reading::client_value(row.key, client);
    setting(row, &key, value)
}

fn chaos(kind: &str, label: &str, scenario: &Scenario) -> Setting {
    let key = format!("chaos.{kind}");
    let row = row(
        "",
        "",
        Widget::Steps,
        Live::Beginning,
        PER_MINUTE,
        "Each kind of fault hits every server at random times. Two designs with the same seed get the same faults.",
    );
    let (rate, lasts) = reading::chaos_value(kind, scenario);
    let full = |count: &str| format!("{{ per_minute = {count}, lasts = \"{lasts}\" }}");
    let mut built = setting(&row, &key, Value { rank: None, value: rate.clone(), label: format!("{rate} per minute") });
    label.clone_into(&mut built.label);
    for choice in &mut built.choices {
        choice.value = full(&choice.value);
    }
    built.now = full(&built.now);
    built
}

/// Builds a setting from a row. If the current value is not among the choices, it is inserted in order.
fn setting(row: &Row, key: &str, now: Value) -> Setting {
    let mut choices: Vec<Choice> = row
        .choices
        .iter()
        .map(|(value, label)| Choice { value: reading::whole(row.key, value, &now), label: (*label).to_owned() })
        .collect();
    if row.widget != Widget::Text && !choices.iter().any(|choice| choice.value == now.value) {
        let rank = reading::rank(&now.value);
        let place = choices.iter().position(|choice| reading::rank(&choice.value) > rank).unwrap_or(choices.len());
        choices.insert(place, Choice { value: now.value.clone(), label: now.label });
    }
    Setting {
        key: key.to_owned(),
        label: row.label.to_owned(),
        help: row.help.to_owned(),
        widget: row.widget,
        live: row.live,
        brief: brief(row.key),
        choices,
        now: now.value,
    }
}

#[cfg(test)]
mod tests;

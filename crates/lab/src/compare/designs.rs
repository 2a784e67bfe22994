//! How the designs of two runs differ, in the words of the settings' editor.
//!
//! It reads the settings that are in effect, so it doesn't matter whether they came from a scenario or a command.

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::{Span, ZoneId};
use replicarium_engine::world::Command;
use replicarium_session::{Session, command_label};

use crate::design::{Design, Software};
use crate::labels;
use crate::policy::relevance;
use crate::policy::rows::{self, Setting};

/// The most differences in the name of a design.
const NAMED_LIMIT: usize = 2;
/// The most files whose copies are compared.
const FILES_LIMIT: usize = 100;
/// The tables with the settings of a protocol or a database.
const RULES: [&str; 3] = ["protocol.", "policy.", "system."];

pub(super) struct Difference {
    /// What differs, in lower case.
    pub(super) subject: String,
    /// How each run is named after it.
    names: [String; 2],
    /// Both names, as in "Acks required: none vs. 1".
    title: String,
}

impl Difference {
    fn new(label: &str, values: [String; 2]) -> Self {
        let title = format!("{label}: {} vs. {}", values[0], values[1]);
        Self { subject: labels::uncapitalised(label), names: values.map(|value| format!("{label}: {value}")), title }
    }

    fn between(subject: &str, names: [String; 2]) -> Self {
        Self { subject: subject.to_owned(), title: names.join(" vs. "), names }
    }
}

/// The differences, the most basic first.
pub(super) fn differences(runs: [&Session; 2]) -> Vec<Difference> {
    let software = runs.map(|run| Software::from_scenario(run.scenario()));
    let zones = runs.map(|run| run.view().servers.iter().map(|server| server.zone).collect::<Vec<ZoneId>>());
    let names = [software[0].summary(&zones[0]), software[1].summary(&zones[1])];
    // Different protocols always have different settings.
    if software[0] != software[1] {
        let names = if zones[0] == zones[1] { software.map(Software::title) } else { names };
        let names = [0, 1].map(|side| with_own_settings(&names[side], runs[side], software[side]));
        return vec![Difference::between("protocol", names)];
    }
    let mut all = Vec::new();
    if names[0] != names[1] {
        all.push(Difference::between("servers", names));
    }
    let [of_a, of_b] = runs.map(settings);
    let running: Vec<Difference> = copies(runs).into_iter().chain(services(runs)).collect();
    for a in of_a.iter().filter(|setting| setting.key != rows::ZONES) {
        let Some(b) = of_b.iter().find(|b| b.key == a.key && b.label == a.label && b.now != a.now) else { continue };
        let label = labels::entry_setting_name(runs[0].scenario(), &a.key)
            .map_or_else(|| a.label.clone(), |name| labels::capitalised(&name));
        let difference = Difference::new(&label, [a.shown(), b.shown()]);
        if running.iter().all(|known| known.subject != difference.subject) {
            all.push(difference);
        }
    }
    all.extend(running);
    all
}

/// A name, followed by the first of the run's rules that differ from those of a new cluster.
fn with_own_settings(name: &str, run: &Session, software: Software) -> String {
    let range = software.servers();
    let servers = run.scenario().settings.servers.len().clamp(*range.start(), *range.end());
    let Ok(new) = (Design { software, servers, zones: 1 }).scenario("") else { return name.to_owned() };
    let defaults: Vec<Setting> =
        rows::sections(&new.settings, &new).into_iter().flat_map(|section| section.settings).collect();
    let is_own = |setting: &Setting| {
        RULES.iter().any(|table| setting.key.starts_with(table))
            && relevance::applies(&setting.key, run.settings())
            && defaults.iter().any(|default| default.key == setting.key && default.now != setting.now)
    };
    let describe = |setting: Setting| format!("{}: {}", labels::uncapitalised(&setting.label), setting.shown());
    let mut parts: Vec<String> = settings(run).into_iter().filter(is_own).map(describe).collect();
    if parts.len() > NAMED_LIMIT {
        let more = parts.drain(NAMED_LIMIT..).count();
        parts.push(format!("and {more} more"));
    }
    parts.insert(0, name.to_owned());
    parts.join(", ")
}

fn settings(run: &Session) -> Vec<Setting> {
    rows::sections(run.settings(), run.scenario()).into_iter().flat_map(|section| section.settings).collect()
}

/// The files that should have other numbers of copies.
fn copies([a, b]: [&Session; 2]) -> Vec<Difference> {
    let differs = |file| {
        let name = a.file_name(file);
        let in_b = b.world().files().find(|other| b.file_name(*other) == name)?;
        let wanted = [a.describe(file)?.wanted?, b.describe(in_b)?.wanted?];
        let difference = Difference::new(name, wanted.map(|copies| copies.to_string()));
        (wanted[0] != wanted[1]).then(|| Difference { subject: format!("copies of {name}"), ..difference })
    };
    a.world().files().take(FILES_LIMIT).filter_map(differs).collect()
}

/// The services whose instances, mode or queue differ.
fn services(runs: [&Session; 2]) -> Vec<Difference> {
    let mut all = Vec::new();
    for name in runs[0].world().service_names() {
        let [Some(a), Some(b)] = runs.map(|run| run.world().describe_service(name)) else { continue };
        let [of_a, of_b] = [a, b].map(|service| {
            let instances = service.wanted.map_or(service.servers.len(), usize::from);
            let mode = ProtocolKind::service_mode(service.shares_load).title();
            [instances.to_string(), mode.to_owned(), service.queue.to_string()]
        });
        for ((label, a), b) in ["Instances", "Mode", "Queue"].into_iter().zip(of_a).zip(of_b) {
            all.extend((a != b).then(|| Difference::new(&format!("{label} of {name}"), [a, b])));
        }
    }
    all
}

/// Both designs in one title, if they have a single difference.
pub(super) fn title(differences: &[Difference]) -> Option<String> {
    if let [only] = differences { Some(only.title.clone()) } else { None }
}

/// A name for each run. None if the designs are the same.
pub(super) fn names(differences: &[Difference]) -> Option<[String; 2]> {
    let named = &differences[..differences.len().min(NAMED_LIMIT)];
    let name = |side: usize| named.iter().map(|one| one.names[side].as_str()).collect::<Vec<_>>().join(" · ");
    (!named.is_empty()).then(|| [name(0), name(1)])
}

/// Whether a command changes the servers or the settings of a cluster.
pub(super) fn changes_cluster(command: &Command) -> bool {
    command.adds_server() || matches!(command, Command::SetPolicy { .. } | Command::RemoveServer { .. })
}

/// The requests and faults that a run has met so far.
pub(super) fn actions(run: &Session) -> Vec<(Span, String)> {
    let history = run.command_history().into_iter();
    let actions = history.filter(|timed| {
        !changes_cluster(&timed.command)
            && !matches!(
                timed.command,
                Command::SetCopies { .. } | Command::SetInstances { .. } | Command::SetService { .. }
            )
    });
    actions.map(|timed| (timed.at.since(run.start()), command_label(&timed.command))).collect()
}

//! Adapts a scenario to another protocol or other settings, by adding servers and dropping what the protocol doesn't
//! support.

use replicarium_engine::replication::counted;
use replicarium_engine::sim::{SERVERS_LIMIT, ZoneId};
use replicarium_engine::text::listed;
use replicarium_engine::world::Command;
use replicarium_scenario::embedding::without_entry;
use replicarium_scenario::{Scenario, ScenarioError};

use super::rows::{self, ZONES};
use super::{protocol, reading, relevance};

type FitChange = (String, String);

const SERVERS: &str = "cluster.servers";
const COORDINATORS: &str = "cluster.coordinators";
/// The planned commands that can conflict with a protocol: how an error's field names them, and their noun.
const SKIPPABLE: [(&str, &str); 2] = [("].policy", "policy change"), ("].edit", "edit")];
/// More files than this are counted instead of named.
const NAMES_LIMIT: usize = 3;

/// A scenario with the requested changes, and with whatever else they needed.
pub(crate) struct Fitted {
    pub(crate) scenario: Scenario,
    pub(crate) added_servers: usize,
    /// What else was changed or left out, a sentence each.
    pub(crate) notes: Vec<String>,
}

/// Applies changes. If they concern the protocol, it also adjusts conflicting settings, as far as `may_set` allows.
pub(crate) fn fit(
    scenario: &Scenario,
    changes: &[FitChange],
    may_set: &dyn Fn(&str) -> bool,
) -> Result<Fitted, String> {
    let is_about_protocol = changes.iter().any(|(key, _)| key.starts_with("protocol."));
    let may_adjust = |key: &str| is_about_protocol && may_set(key) && changes.iter().all(|(chosen, _)| chosen != key);
    let mut adjustments = Adjustments { base: scenario.clone(), settings: Vec::new(), servers: 0, skipped: Vec::new() };
    let restored = if may_set(SERVERS) { restored_servers(scenario, changes) } else { None };
    let mut previous = None;
    loop {
        // The requested changes come last, because the last override names the branch.
        let all = [restored.as_slice().to_vec(), adjustments.cluster(), adjustments.settings.clone(), changes.to_vec()]
            .concat();
        match protocol::set_all(&adjustments.base, &all) {
            Ok(fitted) => return Ok(adjustments.finish(scenario, fitted)),
            Err(error) => {
                // An error that an added server doesn't change has another cause.
                let is_new = previous.as_ref() != Some(&(error.field.clone(), error.message.clone()));
                if !is_new || !adjustments.resolve(&error, &may_adjust) {
                    return Err(format!("These settings can't run: {}.", error.message.replace('`', "")));
                }
                previous = skippable(&error.field).is_none().then_some((error.field, error.message));
            }
        }
    }
}

/// The original number of servers, if the changes restore the original zones. The editor has no row for that number,
/// and zones repeat until every server has one.
fn restored_servers(scenario: &Scenario, changes: &[FitChange]) -> Option<FitChange> {
    let (_, zones) = changes.iter().find(|(key, _)| key == ZONES)?;
    scenario.overrides.iter().find(|one| one.key == SERVERS)?;
    let original = scenario.as_written().ok()?.settings;
    let is_restored = *zones == reading::zones(&reading::value(ZONES, &original).value);
    is_restored.then(|| (SERVERS.to_owned(), original.servers.len().to_string()))
}

/// The number and the noun of the planned command that a field blames, if it can be left out.
fn skippable(field: &str) -> Option<(&str, &'static str)> {
    let rest = field.strip_prefix("at[")?;
    SKIPPABLE.into_iter().find_map(|(command, noun)| Some((rest.split_once(command)?.0, noun)))
}

struct Adjustments {
    /// The scenario without the planned commands that were skipped.
    base: Scenario,
    settings: Vec<FitChange>,
    servers: usize,
    /// What each of those commands is called.
    skipped: Vec<&'static str>,
}

impl Adjustments {
    /// Makes one adjustment to fix an error. Returns false if none is possible.
    fn resolve(&mut self, error: &ScenarioError, may_adjust: &dyn Fn(&str) -> bool) -> bool {
        let field = error.field.as_str();
        if field.starts_with("protocol") {
            self.servers += 1;
            return may_adjust(ZONES) && self.base.settings.servers.len() + self.servers <= SERVERS_LIMIT;
        }
        if let Some((number, noun)) = skippable(field) {
            let plan = number.parse().ok().and_then(|number| without_entry(&self.base, number));
            if !may_adjust("at") {
                return false;
            }
            let Some(Ok(base)) = plan.map(|plan| self.base.set(&plan.key, &plan.value)) else {
                return false;
            };
            // Removing an entry renumbers the later ones.
            self.settings.retain(|(key, _)| !key.starts_with("at["));
            self.base = base;
            self.skipped.push(noun);
            return true;
        }
        let value = match field {
            COORDINATORS => "1",
            _ if field.ends_with(".copies") => "\"every server\"",
            _ => return false,
        };
        self.settings.push((field.to_owned(), value.to_owned()));
        may_adjust(field)
    }

    /// The settings that add the servers. Each gets its own zone if all the others have one, and otherwise joins the
    /// emptiest zone.
    fn cluster(&self) -> Vec<FitChange> {
        if self.servers == 0 {
            return Vec::new();
        }
        let mut zones = self.base.settings.servers.clone();
        let mut used = zones.clone();
        used.sort_unstable();
        used.dedup();
        let unused: Vec<ZoneId> =
            (0..26).map(ZoneId).filter(|zone| used.len() == zones.len() && !used.contains(zone)).collect();
        for added in 0..self.servers {
            let emptiest = used.iter().min_by_key(|zone| zones.iter().filter(|other| other == zone).count());
            zones.extend(unused.get(added).or(emptiest));
        }
        let letters: Vec<String> = zones.iter().map(|zone| format!("\"{}\"", char::from(b'A' + zone.0))).collect();
        let mut changes = vec![(ZONES.to_owned(), format!("[{}]", letters.join(", ")))];
        if self.base.named_settings().iter().any(|(key, _)| key == SERVERS) {
            changes.push((SERVERS.to_owned(), zones.len().to_string()));
        }
        changes
    }

    fn finish(self, old: &Scenario, new: Scenario) -> Fitted {
        let mut notes = Vec::new();
        let had = old.settings.servers.len();
        let has = new.settings.servers.len();
        let is_switch = old.settings.policy.files != new.settings.policy.files;
        if self.servers > 0 {
            notes.push(format!("This needs {has} servers, and the scenario has {had}."));
        }
        let owners: Vec<String> = self.settings.iter().filter_map(|(key, _)| owner_of_copies(old, key)).collect();
        if !owners.is_empty() {
            let owners =
                if owners.len() > NAMES_LIMIT { counted(owners.len() as u64, "file") } else { listed(&owners) };
            notes.push(format!("The number of copies of {owners} doesn't fit, so it is left out."));
        }
        if self.settings.iter().any(|(key, _)| key == COORDINATORS) {
            notes.push("The cluster gets a coordinator.".to_owned());
        }
        for (_, noun) in SKIPPABLE {
            let count = self.skipped.iter().filter(|skipped| **skipped == noun).count();
            if count > 0 {
                notes.push(format!("Left out of the plan: {}.", counted(count as u64, noun)));
            }
        }
        if is_switch {
            notes.extend(without_effect(old, &new));
        }
        Fitted { scenario: new, added_servers: self.servers, notes }
    }
}

/// The file or client whose number of copies a key sets, if any.
fn owner_of_copies(scenario: &Scenario, key: &str) -> Option<String> {
    let entry = key.strip_suffix(".copies")?;
    let number_in = |list: &str| entry.strip_prefix(list)?.trim_matches(['[', ']']).parse::<usize>().ok();
    if let Some(client) = number_in("clients") {
        return Some(format!("C{client}'s files"));
    }
    let file = number_in("files").and_then(|number| scenario.files.get(number.checked_sub(1)?));
    Some(file.map_or("a planned write", |(name, ..)| name.as_str()).to_owned())
}

/// Lists the settings and planned commands that stay in the scenario, for a switch back, but do nothing now.
fn without_effect(old: &Scenario, new: &Scenario) -> Option<String> {
    let is_idle = |key: &String| !key.ends_with(".copies") && !relevance::applies(&setting_of(key), &new.settings);
    let named = old.named_settings().into_iter().map(|(key, _)| key).filter(is_idle);
    let mut idle: Vec<String> =
        named.filter_map(|key| Some(format!("the setting “{}”", rows::label(old, &key)?))).collect();
    idle.dedup();
    let protocol = new.settings.policy.description();
    let mut count = |noun: &str, is_idle: &dyn Fn(&Command) -> bool| {
        let count = new.plan.iter().filter(|timed| is_idle(&timed.command)).count();
        if count > 0 {
            idle.push(counted(count as u64, noun));
        }
    };
    count("planned promotion", &|command| {
        matches!(command, Command::Promote { .. } | Command::TakeOver { .. }) && !protocol.has_leader()
    });
    count("planned election timeout", &|command| {
        matches!(command, Command::ForceTimeout { .. }) && !protocol.has_elections()
    });
    if new.settings.coordinators > 0 && !new.settings.needs_coordinator() {
        idle.push("the coordinator and its faults".to_owned());
    }
    (!idle.is_empty()).then(|| format!("No effect with {}: {}.", new.settings.policy.files.title(), listed(&idle)))
}

/// The setting that a key is part of, as `policy.detector` for `policy.detector.time_out`.
fn setting_of(key: &str) -> String {
    key.split('.').take(2).collect::<Vec<_>>().join(".")
}

#[cfg(test)]
mod tests;

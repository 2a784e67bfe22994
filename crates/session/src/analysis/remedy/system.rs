//! Remedies in the settings of the real database that a scenario names.
//!
//! Two rules apply:
//!
//! - Adding a replica doesn't reliably prevent a loss unless writes wait for it. So against a loss, more replicas are
//!   proposed only together with the setting that makes replication synchronous.
//! - A remedy should be something that can be configured on the real servers. It therefore changes one of the
//!   simulator's own settings only if the scenario has set that setting itself. The exception is a switch from manual
//!   to automatic failover, which can be proposed against an outage, because tools such as Patroni provide it.

use replicarium_engine::replication::{ControlRemedy, PolicyRemedy};
use replicarium_engine::world::{Event, EventKind};
use replicarium_scenario::{Override, Scenario};
use replicarium_systems::{Configuration, Safeguard};

use super::change::{BackupChange, RemedyChange};
use super::order::by_cost;
use crate::analysis::trouble::Trouble;

/// The maximum number of safeguards in one remedy.
const SAFEGUARDS_LIMIT: usize = 4;

/// The sets of changes to try: the system's safeguards, its other settings, and those of the `usual` changes that its
/// user can make.
pub(super) fn sets(
    scenario: &Scenario,
    configuration: &Configuration,
    mut usual: Vec<RemedyChange>,
    trouble: Trouble,
    incidents: &[Event],
) -> Vec<Vec<RemedyChange>> {
    let alternatives = configuration.alternatives().into_iter();
    // More copies help only with the settings that make writes wait for them, which the safeguards combine.
    let alternatives = alternatives.filter(|one| !(one.adds_copies() && trouble.is_loss())).map(RemedyChange::System);
    let (weaker, others): (Vec<_>, Vec<_>) =
        alternatives.filter(|change| change.can_help(trouble, incidents)).partition(RemedyChange::weakens);
    let mut own = safeguards(scenario, configuration, incidents);
    if RemedyChange::Backup(BackupChange::ArchiveLog).can_help(trouble, incidents) {
        own.extend(configuration.most_frequent_archive().map(|archive| vec![RemedyChange::System(archive)]));
    }
    own.extend(others.into_iter().chain(weaker).map(|change| vec![change]));
    let has_restore = incidents
        .iter()
        .any(|event| matches!(event.kind, EventKind::RestoreStarted { .. } | EventKind::FileRestoreStarted { .. }));
    let design = |scenario: &Scenario| (scenario.settings.clone(), has_restore.then(|| scenario.backups.clone()));
    let mut seen = vec![design(scenario)];
    own.retain(|set| {
        let new = changed(scenario, set).as_ref().map(design).filter(|design| !seen.contains(design));
        new.map(|design| seen.push(design)).is_some()
    });
    let named = scenario.named_settings();
    usual.retain(|change| match change {
        RemedyChange::Copies { .. } | RemedyChange::OneMoreServer | RemedyChange::ThreeCoordinators
            if !is_possible(scenario, change) =>
        {
            false
        }
        // Another program provides it, as Patroni does for PostgreSQL.
        RemedyChange::Rule(PolicyRemedy::Control(ControlRemedy::AutomaticFailover)) if !trouble.is_loss() => true,
        _ => change.rule().is_none_or(|rule| named.iter().any(|(key, _)| is_rule(key, rule))),
    });
    own.extend(by_cost(&usual));
    own
}

/// A real system has its own settings for copies and servers, and may have no coordinator.
fn is_possible(scenario: &Scenario, change: &RemedyChange) -> bool {
    *change == RemedyChange::ThreeCoordinators && scenario.names().stand_in().is_none()
}

/// Whether a scenario's key sets a rule of the simulator, or a part of it.
fn is_rule(key: &str, rule: &str) -> bool {
    !key.starts_with("system.") && key.split('.').any(|part| part == rule)
}

/// The sets of safeguards, each after its subsets.
fn safeguards(scenario: &Scenario, configuration: &Configuration, incidents: &[Event]) -> Vec<Vec<RemedyChange>> {
    let (mut copies, rules): (Vec<_>, Vec<_>) =
        configuration.safeguards().into_iter().partition(|one| one.adds_copies());
    let loses_disk = |event: &Event| {
        matches!(
            event.kind,
            EventKind::ServerKilled { .. } | EventKind::DiskWiped { .. } | EventKind::CopyRotted { .. }
        )
    };
    // A power cut of the only server could hit added servers too.
    if scenario.settings.servers.len() == 1 && !incidents.iter().any(loses_disk) {
        copies.clear();
    }
    let mut sets = vec![Vec::new()];
    for &safeguard in rules.iter().chain(&copies) {
        let extendable = sets.iter().filter(|set| set.len() < SAFEGUARDS_LIMIT);
        let extended: Vec<_> = extendable.map(|set| [set, &[RemedyChange::System(safeguard)][..]].concat()).collect();
        sets.extend(extended);
    }
    // A copy that no write waits for has the write only by luck.
    sets.retain(|set| {
        let has = |one: &Safeguard| set.contains(&RemedyChange::System(*one));
        !copies.iter().any(has) || rules.iter().filter(|one| one.makes_synchronous()).all(has)
    });
    sets
}

/// The scenario with the safeguards among the changes; none if there are none, or they conflict.
pub(super) fn changed(scenario: &Scenario, changes: &[RemedyChange]) -> Option<Scenario> {
    let mut all = scenario.overrides.clone();
    let settings = changes.iter().filter_map(RemedyChange::safeguard).flat_map(Safeguard::settings);
    all.extend(settings.map(|(name, value)| Override { key: format!("system.{name}"), value }));
    if all.len() == scenario.overrides.len() {
        return None;
    }
    let Scenario { settings, backups, system, presentation, overrides, .. } =
        Scenario::parse_with(&scenario.file_name(), &scenario.source, &all).ok()?;
    Some(Scenario { settings, backups, system, presentation, overrides, ..scenario.clone() })
}

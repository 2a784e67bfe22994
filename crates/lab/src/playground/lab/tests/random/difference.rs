//! Checks that the designs of two runs differ by exactly the changes of a fix. It compares the running clusters, and uses
//! none of the code that applies a fix.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_engine::sim::{ServerId, Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::{Scenario, TimedCommand, values};
use replicarium_session::analysis::{Fix, RemedyChange};
use replicarium_session::{Opening, Session};

use super::{Checked, require};

/// Long enough for new copies to arrive.
const SETTLING: Span = Span::from_millis(1_500);

/// One thing in which two designs can differ.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Aspect {
    /// By the last part of its key.
    Setting(String),
    Clients,
    Backups,
    Copies(String),
    Service(String),
    Promotions,
}

/// A run without its faults, up to a little after `clock`.
fn without_faults(run: &Session, clock: Span) -> Session {
    let is_kept = |timed: &TimedCommand| !timed.command.is_fault() && timed.at <= Time::ZERO + clock;
    let mut scenario = Scenario { chaos: None, ..Scenario::clone(run.scenario()) };
    scenario.plan.retain(is_kept);
    let since_start =
        |timed: &TimedCommand| TimedCommand { at: Time::ZERO + timed.at.since(run.start()), ..timed.clone() };
    let commands = run.commands().iter().map(since_start).filter(is_kept).collect();
    let mut opening = Opening::like_until(&Arc::new(scenario), run.seed(), commands, clock + SETTLING);
    opening.go_on(|| true).unwrap().unwrap().session
}

fn aspects(run: &Session) -> BTreeMap<Aspect, Vec<String>> {
    let mut all: BTreeMap<Aspect, Vec<String>> = BTreeMap::new();
    let mut add = |aspect, value| all.entry(aspect).or_default().push(value);
    let setting = |key: &str| Aspect::Setting(key.rsplit('.').next().unwrap().to_owned());
    for settings in [&run.scenario().settings, run.settings()] {
        for (key, value) in values::cluster_values(settings) {
            add(setting(&key), value.setting());
        }
        add(Aspect::Clients, format!("{:?} {:?}", settings.clients, settings.policy.clients));
    }
    add(Aspect::Backups, format!("{:?}", run.scenario().backups));
    let world = run.world();
    for file in world.files() {
        // A file on every server follows their number.
        let count = run.describe(file).and_then(|file| file.wanted).map(|wanted| wanted.to_string());
        add(Aspect::Copies(run.file_name(file).to_owned()), format!("{count:?}"));
    }
    for (name, _, placement) in &run.scenario().files {
        add(Aspect::Copies(name.clone()), format!("{placement:?}"));
    }
    for service in world.service_names().filter_map(|name| world.describe_service(name)) {
        let design = (service.wanted, service.shares_load, service.queue);
        add(Aspect::Service(service.name), format!("{design:?}"));
    }
    for TimedCommand { command, .. } in run.command_history() {
        match &*command.plain() {
            Command::SetPolicy { changes } => {
                for change in changes {
                    add(setting(change.name()), format!("{change:?}"));
                }
            }
            Command::Write { file, placement, .. } => add(Aspect::Copies(file.clone()), format!("{placement:?}")),
            Command::SetCopies { file, copies, .. } => add(Aspect::Copies(file.clone()), copies.to_string()),
            Command::Read { .. } => add(Aspect::Clients, format!("{command:?}")),
            Command::Promote { .. } | Command::TakeOver { .. } => add(Aspect::Promotions, format!("{command:?}")),
            _ => {}
        }
        if let Command::WithOptions { options, .. } = command {
            add(Aspect::Clients, format!("{options:?}"));
        }
    }
    all
}

fn accounts_for(change: &RemedyChange, aspect: &Aspect) -> bool {
    match (change, aspect) {
        // A code has one number of shards for data and one for parity, and its remedy names both.
        (RemedyChange::Rule(rule), Aspect::Setting(name)) if name == "data_shards" => rule.name().ends_with("_shards"),
        (RemedyChange::Rule(rule), Aspect::Setting(name)) => rule.name() == name,
        (RemedyChange::Rule(rule), Aspect::Promotions) => rule.name() == "failover",
        (RemedyChange::Setting(setting), Aspect::Setting(name)) => setting.name() == name,
        (RemedyChange::DefaultRule(rule), Aspect::Setting(name)) => rule == name,
        (RemedyChange::AnyStandby, Aspect::Setting(name)) => name == "standbys",
        (RemedyChange::OneMoreServer, Aspect::Setting(name)) => name == "zones",
        (RemedyChange::ThreeCoordinators, Aspect::Setting(name)) => name == "coordinators",
        (RemedyChange::Copies { files, .. }, Aspect::Copies(name)) => files.contains(name),
        (RemedyChange::ServiceDesign(service, _), Aspect::Service(name)) => service == name,
        // One setting of a real database stands for several of the simulator's.
        (RemedyChange::System(_), Aspect::Setting(_) | Aspect::Clients | Aspect::Backups)
        | (RemedyChange::Backup(_), Aspect::Backups)
        | (
            RemedyChange::ReadFromPrimary
            | RemedyChange::DefaultTimeouts
            | RemedyChange::AckLevel(_)
            | RemedyChange::IdempotencyKey,
            Aspect::Clients,
        ) => true,
        _ => false,
    }
}

fn holders(run: &Session, name: &str) -> BTreeSet<ServerId> {
    let row = run.ledger().rows.into_iter().find(|row| row.name == name);
    row.iter().flat_map(|row| &row.copies).map(|(server, _)| *server).collect()
}

/// Compares the runs up to `clock`.
pub(super) fn check(fix: &Fix, before: &Session, after: &Session, clock: Span) -> Checked {
    let title = fix.title();
    let [before, after] = [before, after].map(|run| without_faults(run, clock));
    let [old, new] = [&before, &after].map(aspects);
    let different: BTreeSet<&Aspect> =
        old.keys().chain(new.keys()).filter(|key| old.get(key) != new.get(key)).collect();
    for aspect in &different {
        let is_listed = fix.changes().iter().any(|change| accounts_for(change, aspect));
        require(is_listed, || {
            format!("“{title}” also changes {aspect:?}: {:?} to {:?}", old.get(aspect), new.get(aspect))
        })?;
    }
    for change in fix.changes() {
        let is_made = different.iter().any(|aspect| accounts_for(change, aspect));
        require(is_made, || format!("“{title}” doesn't make {change:?}"))?;
        let RemedyChange::Copies { files, copies } = change else { continue };
        for file in files {
            let [old, new] = [&before, &after].map(|run| holders(run, file));
            let wanted = usize::from(*copies).min(after.world().servers().count()).max(old.len());
            let is_kept = new.is_superset(&old) && (new.len() == wanted || old.is_empty());
            require(is_kept, || format!("“{title}” takes {file} from {old:?} to {new:?}"))?;
        }
    }
    Ok(())
}

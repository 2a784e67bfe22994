//! The sets of changes that are worth trying against one trouble, ordered by cost.

use replicarium_engine::check::LostWrite;
use replicarium_engine::replication::{Acks, DataType, Policy, PolicyRemedy, Property, Standbys};
use replicarium_engine::sim::{EventId, ServerId};
use replicarium_engine::world::{Command, FileRequest, ServiceDescription};
use replicarium_scenario::Scenario;

use super::change::sites::{one_more_server, server_count};
use super::change::{BackupChange, RemedyChange, ServiceChange, SiteChange};
use super::copies::FileCopies;
use super::offers::SettingValue;
use super::order::{by_cost, sort_by_cost};
use super::policy::weakest_since;
use super::{Design, ack_level, defaults, system};
use crate::analysis::trouble::Trouble;
use crate::session::Session;

/// How many servers are tried for a standby load balancer.
const STANDBYS_LIMIT: usize = 3;
/// How many more copies of a file are tried.
const MORE_COPIES_LIMIT: u8 = 3;

/// The sets of changes that could help in `session`, given the policy since an event. The cheapest is first.
pub(crate) fn helpful(
    design: &Design,
    session: &Session,
    trouble: Trouble,
    copies: FileCopies,
    since: EventId,
) -> Vec<Vec<RemedyChange>> {
    let Design { scenario, file, .. } = design;
    let service = design.service.as_ref().and_then(|name| session.world.describe_service(name));
    let settings = &scenario.settings;
    let tier = service.as_ref().and_then(|service| service.tier);
    let servers = session.world.servers().filter(|server| session.settings().tiers.admits(tier, *server)).count();
    let new_server = one_more_server(settings, tier);
    let policy = weakest_since(session, file, since);
    let mut singles = single_changes(design, &policy, copies, edited_as(session));
    if let Some(service) = &service {
        singles.retain(|change| concerns_service(change, service, trouble));
        if trouble.is_about_availability() {
            let own = ServiceChange::candidates(service, servers).into_iter();
            singles.extend(own.map(|change| RemedyChange::ServiceDesign(service.name.clone(), change)));
            singles.extend((!singles.contains(&new_server)).then(|| new_server.clone()));
            let initial = (1..).map(ServerId).take(settings.servers.len());
            let standbys = SiteChange::standby_servers(session, service, initial).into_iter().take(STANDBYS_LIMIT);
            let standbys = standbys.map(|server| SiteChange::StandbyBalancers(service.name.clone(), vec![server]));
            singles.extend(standbys.filter(|_| trouble != Trouble::Overloaded).map(RemedyChange::Site));
        }
    }
    singles.sort_by_key(RemedyChange::price);
    let id = session.world.files().find(|id| session.file_name(*id) == file);
    let undone = || session.world.undone_write(id?).filter(|_| trouble == Trouble::Stale);
    let lost = id.and_then(|id| session.world.lost_write(id)).or_else(undone);
    let is_undone = lost.is_some_and(|lost| lost.undone_by.is_some());
    singles.retain(|change| {
        change.can_help(trouble, session.events().incidents())
            || (is_undone && matches!(change, RemedyChange::IdempotencyKey))
    });
    if is_conflict(lost, trouble) {
        singles.retain(|change| !change.adds_server() && !matches!(change, RemedyChange::Copies { .. }));
    }
    singles.retain(|change| has_effect(change, design));
    let mut sets = if let Some(configuration) = scenario.system() {
        system::sets(scenario, &configuration, singles, trouble, session.events().incidents())
    } else {
        let mut sets = by_cost(&singles);
        sets.extend(dependent_pairs(&singles, &policy, server_count(settings, settings.tiers.file_tier(file))));
        sets.extend(
            service.and_then(|service| with_server_and_shared_load(&singles, &service.name, servers, new_server)),
        );
        sort_by_cost(&mut sets);
        sets
    };
    sets.retain(|changes| has_valid_copies(changes, design, policy, servers));
    if copies.is_adjustable {
        // Such a set needs more copies, and is tried with them at their price.
        sets.retain(|changes| !copies.are_too_few_for(changes, &policy));
    }
    sets
}

/// The changes that may save a file under this policy.
fn single_changes(
    design: &Design,
    policy: &Policy,
    copies: FileCopies,
    edited_as: Option<DataType>,
) -> Vec<RemedyChange> {
    let settings = &design.scenario.settings;
    let tier = settings.tiers.file_tier(&design.file);
    let servers = server_count(settings, tier);
    let has_standbys = policy.control.standbys != Standbys::default();
    // Named standbys need a number of acks.
    let fits = |remedy: &PolicyRemedy| {
        let mut changed = *policy;
        remedy.apply(&mut changed);
        !has_standbys || changed.promises().acks.by != Acks::All
    };
    let rules = policy.remedies(servers, copies.promoted_by_hand).into_iter().filter(fits);
    let mut found: Vec<RemedyChange> = rules.map(RemedyChange::Rule).collect();
    let protocol = policy.description();
    found.extend((!protocol.has(Property::AnyMemberServes)).then_some(RemedyChange::ReadFromPrimary));
    if let Some(now) = copies.now.filter(|now| *now == 1 || !protocol.splits_files()) {
        // With one server a second copy takes a second server too, which is tried as a pair.
        let all = u8::try_from(servers.max(2)).unwrap_or(u8::MAX);
        // Where only the ring can place copies, it may take all servers to include the present one.
        let is_tried = |count: &u8| count - now <= MORE_COPIES_LIMIT || (now == 1 && *count == all);
        let counts = (now.saturating_add(1)..=all).filter(is_tried);
        found.extend(counts.map(|copies| RemedyChange::Copies { files: vec![design.file.clone()], copies }));
    }
    if settings.needs_coordinator() {
        let three = (settings.coordinators < 3).then_some(RemedyChange::ThreeCoordinators);
        found.extend(SiteChange::spread_coordinator(settings).map(RemedyChange::Site).or(three));
    }
    let ack_level = RemedyChange::AckLevel(ack_level::default_ack_level(policy));
    found.extend([one_more_server(settings, tier), ack_level, RemedyChange::DefaultTimeouts]);
    found.extend(
        BackupChange::candidates(&design.scenario, design.all_commands()).into_iter().map(RemedyChange::Backup),
    );
    if settings.clients.iter().any(|client| client.attempts > 1 && !client.with_key) {
        found.push(RemedyChange::IdempotencyKey);
    }
    // A real database has its own defaults.
    if design.scenario.system().is_none() {
        found.extend(defaults::changed_rules(policy.control).map(RemedyChange::DefaultRule));
    }
    found.extend(has_standbys.then_some(RemedyChange::AnyStandby));
    // No protocol replicates a file with one copy, so its settings can't matter.
    if copies.now != Some(1) {
        let values = SettingValue::all(policy, copies.now.map(usize::from), servers, edited_as);
        found.extend(values.into_iter().map(RemedyChange::Setting));
    }
    found
}

/// Whether the protocol accepts the number of copies that the changes give the file. A quorum must not exceed it.
fn has_valid_copies(changes: &[RemedyChange], design: &Design, mut policy: Policy, servers: usize) -> bool {
    let Some(copies) = changes.iter().find_map(|change| change.copies(&design.file)) else { return true };
    for change in changes {
        if let RemedyChange::Rule(rule) = change {
            rule.apply(&mut policy);
        }
    }
    let servers = servers.max(design.scenario.settings.servers.len());
    let added = usize::from(changes.contains(&RemedyChange::OneMoreServer));
    policy.files.conflict(&policy, Some(copies.into()), servers + added).is_none()
}

/// Whether the changed run can differ from the original. Reads that all go to the primary can't be moved there.
fn has_effect(change: &RemedyChange, design: &Design) -> bool {
    let mut changed = Scenario::clone(&design.scenario);
    change.apply(&mut changed);
    changed != *design.scenario
        || design.all_commands().any(|command| change.translate(command.clone()).as_ref() != Some(command))
}

/// Whether a change that may save a file can help a service too.
fn concerns_service(change: &RemedyChange, service: &ServiceDescription, trouble: Trouble) -> bool {
    match change {
        RemedyChange::OneMoreServer if service.tier.is_none() => true,
        _ if trouble == Trouble::Overloaded => false,
        RemedyChange::Rule(PolicyRemedy::Control(_))
        | RemedyChange::ThreeCoordinators
        | RemedyChange::Site(SiteChange::Coordinator(_))
        | RemedyChange::DefaultTimeouts
        | RemedyChange::DefaultRule(_) => true,
        _ => service.reads.is_some(),
    }
}

/// A standby's capacity counts only once the load is shared, so an instance on a new server takes three changes.
fn with_server_and_shared_load(
    singles: &[RemedyChange],
    service: &str,
    servers: usize,
    new_server: RemedyChange,
) -> Option<Vec<RemedyChange>> {
    let own = |change| RemedyChange::ServiceDesign(service.to_owned(), change);
    let instances = ServiceChange::Instances(u8::try_from(servers + 1).ok()?);
    let changes = vec![own(ServiceChange::ShareLoad), own(instances), new_server];
    changes.iter().all(|change| singles.contains(change)).then_some(changes)
}

/// Pairs each rule with those that the protocol recommends only after it. For example, a read quorum may overlap every write
/// quorum only once that has grown too.
fn dependent_pairs(singles: &[RemedyChange], policy: &Policy, servers: usize) -> Vec<Vec<RemedyChange>> {
    let recommended = policy.remedies(servers, false);
    let mut pairs = Vec::new();
    for single in singles {
        let RemedyChange::Rule(first) = single else { continue };
        let mut changed = *policy;
        first.apply(&mut changed);
        for second in changed.remedies(servers, false) {
            if second.name() != first.name() && !recommended.contains(&second) {
                pairs.push(vec![single.clone(), RemedyChange::Rule(second)]);
            }
        }
    }
    pairs
}

/// The rules that only a cluster with one more server can have, each with that server. The server alone doesn't put a
/// write on more disks.
pub(crate) fn with_one_more_server(
    session: &Session,
    file: &str,
    copies: FileCopies,
    since: EventId,
) -> Vec<Vec<RemedyChange>> {
    let policy = weakest_since(session, file, since);
    let settings = &session.scenario().settings;
    let tier = settings.tiers.file_tier(file);
    let servers = server_count(settings, tier);
    let possible = policy.remedies(servers, false);
    let rules = policy.remedies(servers + 1, false).into_iter().filter(|rule| !possible.contains(rule));
    let with_server = |rule| {
        let mut changes = vec![one_more_server(settings, tier), RemedyChange::Rule(rule)];
        if copies.are_too_few_for(&changes, &policy) {
            changes.extend(
                u8::try_from(servers + 1).map(|copies| RemedyChange::Copies { files: vec![file.to_owned()], copies }),
            );
        }
        changes
    };
    rules.map(with_server).collect()
}

/// Whether the order of operations is at fault. More servers would only shift their timing.
fn is_conflict(lost: Option<LostWrite>, trouble: Trouble) -> bool {
    matches!(trouble, Trouble::Inconsistent | Trouble::AppliedTwice)
        || lost.is_some_and(|lost| lost.outranked_by.or(lost.overwritten_by).or(lost.undone_by).is_some())
}

/// The data type that every file is edited as, if there is one. A protocol merges all its files in the same way.
fn edited_as(session: &Session) -> Option<DataType> {
    let mut types = session.command_history().into_iter().filter_map(|timed| match timed.command {
        Command::ByClient { request: FileRequest::Edit { edit, .. }, .. } => Some(edit.data_type()),
        _ => None,
    });
    let first = types.next()?;
    (types.all(|other| other == first) && session.world.files().all(|file| session.world.records_values(file)))
        .then_some(first)
}

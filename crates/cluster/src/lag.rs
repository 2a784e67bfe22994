//! What replication still has to do. Each function returns the first such thing as a clause, or `None` if it is done.

use replicarium_engine::check::{CopyHealth, Oracle as _};
use replicarium_engine::replication::GroupPlacement;
use replicarium_engine::sim::{FileId, GroupId, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Advice, FileDescription, HolderView, MAIN_GROUP, ServiceDescription, World};

use crate::outcome::is_lost;

pub(crate) fn cluster_lag(world: &World) -> Option<String> {
    if world.is_restoring() {
        return Some(
            "a restore is running. It writes one file at a time, so many files need a longer time limit".to_owned(),
        );
    }
    if let Some(lag) = world.service_names().find_map(|name| recovery_of_service(world, name)) {
        return Some(lag);
    }
    if world.files().next().is_none() {
        return running_servers(world).find_map(|server| server_lag(world, server));
    }
    stored_files(world).find_map(|file| file_lag(world, file))
}

pub(crate) fn server_lag(world: &World, server: ServerId) -> Option<String> {
    if world.files().next().is_none() {
        return is_joining(world, MAIN_GROUP, server).then(|| format!("{server} has not joined"));
    }
    let mut files = stored_files(world).filter_map(|file| world.describe(file));
    files.find_map(|file| {
        let lag = missing_replacement(world, &file).or_else(|| missing_copy(world, &file, server))?;
        Some(with_advice(lag, world.advice(file.file)))
    })
}

pub(crate) fn file_lag(world: &World, file: FileId) -> Option<String> {
    let file = world.describe(file)?;
    let lag = outage(world, &file)
        .or_else(|| missing_replacement(world, &file))
        .or_else(|| running_servers(world).find_map(|server| missing_copy(world, &file, server)))
        .or_else(|| surplus_copy(world, &file))?;
    Some(with_advice(lag, world.advice(file.file)))
}

/// Until a service takes calls, and each of its running servers knows that it has an instance.
pub(crate) fn service_lag(world: &World, name: &str) -> Option<String> {
    if let Some(lag) = missing_instance(world, name) {
        return Some(lag);
    }
    let members = world.group_status(world.group_named(name)?)?.members;
    let service = world.describe_service(name)?;
    let started = if service.shares_load { &service.active } else { &members };
    let starting = service.servers.iter().find(|server| world.is_up(**server) && !started.contains(server));
    let stopping = service.active.iter().find(|server| !service.servers.contains(server));
    starting
        .map(|server| format!("{server} has not started its instance"))
        .or_else(|| Some(format!("{} still takes calls", stopping?)))
}

/// The service's verdict gives the cause, but is too slow to poll.
fn missing_instance(world: &World, name: &str) -> Option<String> {
    world.service_outage(name).map(|_| "no instance takes the clients' calls".to_owned())
}

/// Until a server is the active instance of a service.
pub(crate) fn takeover_lag(world: &World, name: &str, server: ServerId) -> Option<String> {
    (world.describe_service(name)?.active != [server]).then(|| format!("{server} does not take the calls to {name}"))
}

/// A failover or a replacement that needs no operator.
fn recovery_of_service(world: &World, name: &str) -> Option<String> {
    let service = world.describe_service(name)?;
    if let Some(killed) = world.awaited_replacement(service.id) {
        return Some(format!("no server has taken over the instance of {name} from {killed}"));
    }
    // On listed servers, no instance is about to start or stop.
    let lag = if service.wanted.is_some() { service_lag(world, name) } else { missing_instance(world, name) }?;
    world.lasting_service_trouble(name).is_none().then(|| format!("{name} is not ready, because {lag}"))
}

pub(crate) fn removal_lag(world: &World, server: ServerId) -> Option<String> {
    world.servers().find(|other| *other == server)?;
    let is_last = |service: &ServiceDescription| {
        service.servers.contains(&server)
            && service.servers.iter().all(|other| *other == server || !world.is_up(*other))
    };
    if let Some(service) = world.service_names().filter_map(|name| world.describe_service(name)).find(is_last) {
        return Some(format!("{server} runs the last instance of {}. Give it another one, or remove it", service.name));
    }
    let has_file =
        |file: &FileId| world.group_of(*file).is_some_and(|group| world.copy_on_disk(server, group, *file).is_some());
    let advice = world.files().filter(has_file).find_map(|file| world.advice(file));
    Some(with_advice("it stays until the other servers are in sync and can acknowledge writes".to_owned(), advice))
}

fn with_advice(lag: String, advice: Option<Advice>) -> String {
    match advice {
        Some(advice) => format!("{lag}. {} {}", advice.reason(), advice.imperative()),
        None => lag,
    }
}

/// Until a server leads every group that has all servers.
pub(crate) fn promotion_lag(world: &World, server: ServerId) -> Option<String> {
    // New files start on the main group's leader, as long as that group can have one.
    let leads_main_group = world.group_status(MAIN_GROUP).is_some_and(|status| {
        status.leader == Some(server) || (world.is_bypassed(MAIN_GROUP) && status.has_lost_quorum())
    });
    if !leads_main_group {
        return Some(world.reword(format!("{server} is not the primary")));
    }
    let mut files = stored_files(world).filter_map(|file| world.describe(file));
    let is_on_every_server = |file: &FileDescription| {
        let mut eligible = world.servers().filter(|other| may_hold(world, file, *other));
        may_hold(world, file, server) && eligible.all(|other| belongs_on(world, file, other))
    };
    let file = files.find(|file| is_on_every_server(file) && file.leader != Some(server))?;
    Some(format!("{server} does not take the writes of {}", world.file_name(file.file)))
}

pub(crate) fn running_servers(world: &World) -> impl Iterator<Item = ServerId> + '_ {
    world.servers().filter(|server| world.is_up(*server) && world.is_staying(*server))
}

/// The files that have something to replicate.
fn stored_files(world: &World) -> impl Iterator<Item = FileId> + '_ {
    world.files().filter(|file| world.acknowledged(*file).is_some() && !is_lost(world, *file) && !is_gone(world, *file))
}

/// Whether an adjustable file was deleted, and no disk has even a record of that.
fn is_gone(world: &World, file: FileId) -> bool {
    let is_stored = |group| world.servers().any(|server| world.copy_on_disk(server, group, file).is_some());
    world.acknowledged(file).is_some_and(|last| last.deletes)
        && world.describe(file).is_some_and(|file| file.wanted.is_some() && !is_stored(file.group))
}

fn holder(file: &FileDescription, server: ServerId) -> Option<&HolderView> {
    file.holders.iter().find(|holder| holder.server == server)
}

fn belongs_on(world: &World, file: &FileDescription, server: ServerId) -> bool {
    match &file.placement {
        GroupPlacement::Everyone => may_hold(world, file, server),
        GroupPlacement::Fixed(servers) | GroupPlacement::Adjustable(servers) => servers.contains(&server),
        GroupPlacement::Ring { .. } => holder(file, server).is_some_and(|holder| holder.is_member),
    }
}

fn may_hold(world: &World, file: &FileDescription, server: ServerId) -> bool {
    world.settings().tiers.admits(file.tier, server)
}

fn is_joining(world: &World, group: GroupId, server: ServerId) -> bool {
    world.group_status(group).is_some_and(|status| {
        // Beyond `sync_replicas`, a server follows without ever entering the in-sync set.
        let has_room = status.members.len() <= world.policy().sync_replicas;
        has_room && !status.members.contains(&server)
    })
}

fn outage(world: &World, file: &FileDescription) -> Option<String> {
    let lacks_leader = file.protocol.has_leader() && file.leader.is_none();
    (lacks_leader || !world.ledger_row(file.file).is_reachable).then(|| {
        let cause = world.outage(file.file).map(|cause| format!(", because {cause}"));
        format!("{} is unavailable{}", world.file_name(file.file), cause.unwrap_or_default())
    })
}

fn missing_copy(world: &World, file: &FileDescription, server: ServerId) -> Option<String> {
    if !belongs_on(world, file, server) {
        return None;
    }
    let is_deleted = || world.ledger_row(file.file).verdict == Verdict::Deleted;
    let problem = match holder(file, server).map_or(CopyHealth::Missing, |holder| holder.health) {
        CopyHealth::Missing if !is_deleted() => "has no",
        CopyHealth::Stale | CopyHealth::Diverged => "has a stale",
        CopyHealth::Corrupt => "has a corrupt",
        _ if is_joining(world, file.group, server) => "is not in sync for its",
        CopyHealth::Fresh if hides_acknowledged(world, file, server) => "does not yet serve its",
        CopyHealth::Fresh | CopyHealth::Missing => return None,
    };
    let advice =
        if file.protocol.compares_copies() { "; without anti-entropy, only a read or a write repairs it" } else { "" };
    Some(format!("{server} {problem} {} of {}{advice}", file.protocol.piece(), world.file_name(file.file)))
}

/// A follower stores an update before it applies it.
fn hides_acknowledged(world: &World, file: &FileDescription, server: ServerId) -> bool {
    let shown = world.copy_shown(server, file.group, file.file).map(|copy| copy.version);
    file.protocol.has_leader() && world.frontier(file.file).iter().any(|write| shown < Some(write.version))
}

/// A killed server whose place a free one is going to take.
fn missing_replacement(world: &World, file: &FileDescription) -> Option<String> {
    let can_move = match file.placement {
        GroupPlacement::Adjustable(_) => true,
        GroupPlacement::Ring { .. } => file.protocol.splits_files() || file.protocol.has_appointed_leader(),
        GroupPlacement::Everyone | GroupPlacement::Fixed(_) => false,
    };
    let is_down = |server| belongs_on(world, file, server) && !world.is_up(server);
    let is_free = |server| may_hold(world, file, server) && !belongs_on(world, file, server);
    if !can_move || !world.servers().any(is_down) || !running_servers(world).any(is_free) {
        return None;
    }
    let killed = world.servers().find(|server| world.is_killed(*server) && belongs_on(world, file, *server))?;
    Some(format!("no server has taken over {} from {killed}", world.file_name(file.file)))
}

fn surplus_copy(world: &World, file: &FileDescription) -> Option<String> {
    let GroupPlacement::Adjustable(wanted) = &file.placement else { return None };
    let is_surplus = |holder: &&HolderView| world.is_up(holder.server) && !wanted.contains(&holder.server);
    let holder = file.holders.iter().find(is_surplus)?;
    Some(format!("{} has not dropped its copy of {}", holder.server, world.file_name(file.file)))
}

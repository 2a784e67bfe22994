//! The state from which every schedule of a search starts.
//!
//! The search uses one file of each replica group, from at most three groups. It prefers the files whose writes can be
//! on the fewest disks, and skips those that are already lost or inconsistent. If no file is left, it writes one.

use replicarium_consistency::Verdict as Linearizable;
use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::{Property, ReadsForward};
use replicarium_engine::sim::{Content, FileId, GroupId, ServerId, Span, ZoneId};
use replicarium_engine::world::ledger::{ROUTER_ASSUMPTION, Verdict};
use replicarium_engine::world::{Command, EventKind, MAIN_GROUP, Placement, ServiceDescription, World};
use replicarium_scenario::Scenario;

use super::bound::DiskBound;
use super::role::Roles;
use super::settings::{SearchError, SearchFault, SearchGoal, SearchSettings};
use crate::analysis::adjustable::wanted_copies;
use crate::analysis::experiment::settling::{settling_limit, settling_time};
use crate::session::patience::client_timeout;
use crate::session::{HistoryRecorder, Session};

/// The most files or services that a search uses.
const TARGETS_LIMIT: usize = 3;
/// The most calls per second that run throughout every schedule. More would leave no time for the schedules.
const TRAFFIC_LIMIT: u32 = 500;
/// The name of the file that the search writes if the run has none.
const NEW_FILE: &str = "search.txt";
/// The name of the second file of loads.
pub(super) const OTHER_FILE: &str = "other.txt";

/// A file or a service that clients use.
#[derive(Clone, Debug)]
pub(super) struct Target {
    pub name: String,
    /// None for a service.
    pub file: Option<FileId>,
    pub group: GroupId,
    pub roles: Roles,
    pub has_leader: bool,
    /// Whether loads use [`OTHER_FILE`] too.
    pub has_other_file: bool,
}

#[expect(clippy::struct_excessive_bools, reason = "they are independent settings")]
pub(super) struct Origin {
    pub session: Session,
    /// The number of events before the search gave its first command.
    pub first_event: usize,
    pub targets: Vec<Target>,
    pub goals: Vec<SearchGoal>,
    pub kinds: Vec<SearchFault>,
    pub faults: usize,
    pub lost_disks: usize,
    pub runs_experiments: bool,
    pub runs_loads: bool,
    pub limits_singles: bool,
    /// The user's own code reports no elections or acks, for which the other schedules wait.
    pub has_only_loads: bool,
    pub apart: Option<Span>,
    /// Whether the experiments count the lag of any number of links as one fault, as a partition would be.
    pub counts_lag_once: bool,
    /// The nodes of the coordinator that faults may hit. A real system may have none.
    pub coordinators: u8,
    pub zones: Vec<(ServerId, ZoneId)>,
    /// The commands that end the faults of the run so far.
    pub repairs: Vec<Command>,
    /// Whether the services' traffic runs throughout every schedule.
    pub has_traffic: bool,
    /// The commands that resume the traffic for a verdict, if it doesn't.
    pub resumed_traffic: Vec<Command>,
    /// The operations on the targets so far.
    pub history: HistoryRecorder,
    pub unit: Span,
    /// How long it takes at most to replace a leader.
    pub failover: Span,
    /// How long the cluster may take to recover.
    pub settling: Span,
    /// What the search leaves out or changes, in sentences.
    pub notes: Vec<String>,
}

/// The first write of each file in a plan, for a run that has no file yet.
pub(super) fn planned_files(scenario: &Scenario) -> Vec<(String, Placement)> {
    let written = scenario.plan.iter().filter_map(|timed| match &*timed.command.plain() {
        Command::Write { file, placement, .. } => Some((file.clone(), *placement)),
        _ => None,
    });
    written.collect()
}

impl Origin {
    /// `session` has no commands left to apply. `planned` are the files that its scenario would have written.
    pub(super) fn new(
        mut session: Session,
        settings: &SearchSettings,
        planned: &[(String, Placement)],
    ) -> Result<Self, SearchError> {
        session.become_trial();
        let first_event = session.events().len();
        let mut notes = Vec::new();
        if stop_workloads(&mut session) {
            notes.push("The clients' workloads were stopped.".to_owned());
        }
        let overloadable: Vec<String> = services(&session.world)
            .filter(ServiceDescription::can_be_overloaded)
            .map(|service| service.name)
            .collect();
        let resumed_traffic = pause_heavy_traffic(&mut session);
        if !resumed_traffic.is_empty() {
            notes.push(format!(
                "The traffic exceeds {TRAFFIC_LIMIT} calls per second, so it ran only when a service was judged."
            ));
        }
        let names = choose_names(&mut session, settings.file.as_deref(), planned, &mut notes)?;
        let mut targets: Vec<Target> = names.into_iter().filter_map(|name| Target::new(&session.world, name)).collect();
        drop_equivalent(&session.world, &mut targets);
        if settings.runs_experiments && targets.len() > TARGETS_LIMIT {
            // The verdict must cover the file that is easiest to lose.
            targets.sort_by_cached_key(|target| {
                let bound = target.bound(&session.world);
                bound.map_or((usize::MAX, 0), |bound| (bound.fatal_disks(), target.roles.members.len()))
            });
        }
        targets.truncate(TARGETS_LIMIT);
        // The one with the fewest copies is the most likely to fail.
        targets.sort_by_key(|target| target.roles.members.len());
        let can_overload = targets.iter().any(|target| overloadable.contains(&target.name));
        if can_overload && settings.goals.contains(&SearchGoal::Overload) {
            notes.push(format!(
                "A service was allowed to be down while the faults lasted, but not overloaded. {ROUTER_ASSUMPTION}"
            ));
        } else if targets.iter().any(|target| target.file.is_none()) {
            notes.push(format!("A service only had to answer again once the faults had ended. {ROUTER_ASSUMPTION}"));
        }
        if !can_overload && settings.goals == [SearchGoal::Overload] {
            return Err(SearchError::NoCapacity);
        }
        let mut history = HistoryRecorder::default();
        history.read(&session, usize::MAX);
        history.retain(|file| targets.iter().any(|target| target.file == Some(file)));
        let world = &session.world;
        // A new file on every server must be of the design that was asked about.
        let is_free = settings.file.is_none() && world.group_named(OTHER_FILE).is_none();
        for target in &mut targets {
            target.has_other_file = is_free && target.group == MAIN_GROUP && target.file.is_some();
        }
        let settles = settling_time(world) <= settling_limit(world);
        if !settles && settings.goals.contains(&SearchGoal::Outage) {
            notes.push("Outages were not checked, because the cluster's timeouts are too long to wait for.".to_owned());
        }
        let can_diverge = targets.iter().any(|target| world.description(target.group).has(Property::CanDiverge));
        if !can_diverge && settings.goals == [SearchGoal::Divergence] {
            return Err(SearchError::NoSites);
        }
        let is_checked = |goal: &SearchGoal| {
            settings.goals.contains(goal)
                && match goal {
                    SearchGoal::Outage => settles,
                    SearchGoal::Divergence => can_diverge,
                    SearchGoal::Overload => can_overload,
                    _ => true,
                }
        };
        let kinds = possible_faults(world, settings, &targets)?;
        let has_traffic = services(world).any(|service| service.calls_per_second > 0);
        Ok(Self {
            goals: SearchGoal::ALL.iter().copied().filter(is_checked).collect(),
            faults: if kinds.is_empty() { 0 } else { settings.faults },
            kinds,
            lost_disks: settings.lost_disks,
            runs_experiments: settings.runs_experiments,
            runs_loads: settings.runs_loads,
            limits_singles: settings.limits_singles,
            has_only_loads: targets.iter().all(|target| world.description(target.group).has(Property::Opaque)),
            apart: settings.apart,
            counts_lag_once: false,
            coordinators: if session.names().stand_in().is_some() { 0 } else { world.settings().coordinators },
            zones: world.view().servers.iter().map(|server| (server.id, server.zone)).collect(),
            unit: world.settings().timing().units(1),
            failover: world.settings().failover_time().min(settling_limit(world)),
            settling: settling_time(world).min(settling_limit(world)),
            first_event,
            repairs: repairs_of(&session),
            has_traffic,
            resumed_traffic,
            history,
            targets,
            notes,
            session,
        })
    }
}

impl Target {
    /// A service has none.
    pub(super) fn bound(&self, world: &World) -> Option<DiskBound> {
        self.file.and_then(|_| DiskBound::new(world, &self.name, self.group, self.roles.members.len()))
    }

    /// The target for its other file, once that exists.
    pub(super) fn other(&self, world: &World) -> Option<Self> {
        let file = world.files().find(|file| self.has_other_file && world.file_name(*file) == OTHER_FILE)?;
        Some(Self { name: OTHER_FILE.to_owned(), file: Some(file), ..self.clone() })
    }

    pub(super) fn new(world: &World, name: String) -> Option<Self> {
        let group = world.group_named(&name)?;
        let file = world.files().find(|file| world.file_name(*file) == name);
        let status = world.group_status(group);
        let holders = file.and_then(|file| world.describe(file)).into_iter().flat_map(|file| file.holders);
        let mut members: Vec<ServerId> =
            holders.filter(|holder| holder.is_member).map(|holder| holder.server).collect();
        if members.is_empty() || world.fixed_servers(group).is_some() {
            members = world.fixed_servers(group).map_or_else(|| world.servers().collect(), <[ServerId]>::to_vec);
        }
        // A service fails with its file, so faults hit the servers of both.
        if world.describe_service(&name).is_some_and(|service| service.reads.is_some()) {
            let mut of_file = world.servers_of_service(&name);
            of_file.retain(|server| !members.contains(server));
            members.extend(of_file);
        }
        let roles = Roles::new(members, status.and_then(|status| status.leader));
        Some(Self {
            name,
            file,
            group,
            roles,
            has_leader: world.description(group).has_leader(),
            has_other_file: false,
        })
    }
}

impl Session {
    /// The kinds of fault that a search uses by default: all but wrong clocks and corrupt copies. Only a group that
    /// elects its leader gets membership changes, and early timeouts unless it relies on a lease.
    #[must_use]
    pub fn usual_faults(&self) -> Vec<SearchFault> {
        let group = self.world.files().next().and_then(|file| self.world.group_of(file));
        usual_faults(&self.world, group.unwrap_or(MAIN_GROUP))
    }
}

fn usual_faults(world: &World, group: GroupId) -> Vec<SearchFault> {
    let has_elections = world.description(group).has_elections();
    let is_usual = |kind: &SearchFault| match kind {
        SearchFault::Clock | SearchFault::Rot => false,
        SearchFault::Membership => has_elections,
        SearchFault::Timeout => has_elections && world.promises(group).reads != ReadsForward::UnderLease,
        _ => true,
    };
    SearchFault::ALL.iter().copied().filter(is_usual).collect()
}

/// Returns whether there were any.
fn stop_workloads(session: &mut Session) -> bool {
    let clients = session.world.clients().zip(&session.settings().clients);
    let running = clients.filter(|(_, settings)| settings.workload.is_some());
    let stop = |(client, _)| Command::SetWorkload { client, rate_per_second_hundredths: Some(0), read_percent: None };
    let commands: Vec<Command> = running.map(stop).collect();
    commands.into_iter().filter(|command| session.apply(command.clone()).is_ok()).count() > 0
}

fn services(world: &World) -> impl Iterator<Item = ServiceDescription> + '_ {
    world.service_names().filter_map(|name| world.describe_service(name))
}

/// Returns the commands that resume it.
fn pause_heavy_traffic(session: &mut Session) -> Vec<Command> {
    let busy: Vec<ServiceDescription> = services(&session.world).filter(|one| one.calls_per_second > 0).collect();
    if busy.iter().map(|service| service.calls_per_second).sum::<u32>() <= TRAFFIC_LIMIT {
        return Vec::new();
    }
    let mut resumed = Vec::new();
    for ServiceDescription { name, calls_per_second, .. } in busy {
        if session.apply(Command::SetTraffic { service: name.clone(), calls_per_second: 0 }).is_ok() {
            resumed.push(Command::SetTraffic { service: name, calls_per_second });
        }
    }
    resumed
}

/// The commands that end the faults of a run.
fn repairs_of(session: &Session) -> Vec<Command> {
    let mut repairs: Vec<Command> = Vec::new();
    for repair in session.command_history().iter().filter_map(|timed| timed.command.repair()) {
        if !repairs.contains(&repair) {
            repairs.push(repair);
        }
    }
    repairs
}

/// The chosen kinds of fault that can happen to the targets.
fn possible_faults(
    world: &World,
    settings: &SearchSettings,
    targets: &[Target],
) -> Result<Vec<SearchFault>, SearchError> {
    let group = targets.first().map_or(MAIN_GROUP, |target| target.group);
    let kinds = settings.kinds.clone().unwrap_or_else(|| usual_faults(world, group));
    let is_possible = |kind: &SearchFault| match kind {
        SearchFault::DiskLoss | SearchFault::Rot => settings.lost_disks > 0,
        SearchFault::Timeout => targets.iter().any(|target| world.description(target.group).has_elections()),
        _ => true,
    };
    let chosen = SearchFault::ALL.iter().copied().filter(|kind| kinds.contains(kind));
    let (kinds, impossible): (Vec<SearchFault>, Vec<SearchFault>) = chosen.partition(is_possible);
    if settings.faults > 0 && kinds.is_empty() && !impossible.is_empty() {
        return Err(SearchError::NoFault);
    }
    Ok(kinds)
}

/// Each adjustable file has its own group, but those with the same protocol, servers and leader fail alike.
fn drop_equivalent(world: &World, targets: &mut Vec<Target>) {
    let mut seen = Vec::new();
    targets.retain(|target| {
        let Some(wanted) = target.file.and_then(|file| wanted_copies(world, file)) else { return true };
        let key = (wanted, world.contract(target.group), target.roles.members.clone(), target.roles.leader);
        let is_new = !seen.contains(&key);
        seen.push(key);
        is_new
    });
}

/// A file or service of each group. It writes a file if there is none.
fn choose_names(
    session: &mut Session,
    wanted: Option<&str>,
    planned: &[(String, Placement)],
    notes: &mut Vec<String>,
) -> Result<Vec<String>, SearchError> {
    let judged = session.consistency().report.keys;
    let rows = session.world.ledger().rows;
    let has_failed = |name: &str| {
        rows.iter().any(|row| row.name == name && row.verdict == Verdict::LostAcknowledged)
            || rows.iter().any(|row| {
                row.name == name && session.site_difference(row.file).is_some_and(|one| one.has_same_updates)
            })
            || judged.iter().any(|key| key.key == name && matches!(key.verdict, Linearizable::No(_)))
    };
    let is_new = |name: &str| session.world.group_named(name).is_none();
    if let Some(name) = wanted {
        if has_failed(name) {
            return Err(SearchError::AlreadyFailed(name.to_owned()));
        }
        if is_new(name) {
            let unknown = || {
                let services = session.settings().services.iter().map(|service| service.name.clone());
                let known = rows.iter().map(|row| row.name.clone()).chain(services);
                let known = known.chain(planned.first().map(|(name, _)| name.clone())).next();
                SearchError::NoSuchFile(name.to_owned(), known)
            };
            let planned = planned.iter().find(|(planned, _)| planned == name);
            let placement = planned.ok_or_else(unknown)?.1;
            create(session, name, placement)?;
        }
        return Ok(vec![name.to_owned()]);
    }
    if rows.iter().any(|row| has_failed(&row.name)) {
        notes.push("Files that were already lost or inconsistent were left out.".to_owned());
    }
    let files = rows.iter().filter(|row| row.acknowledged.is_some() && !has_failed(&row.name));
    // No other file will ever use the group of a deleted adjustable file.
    let files =
        files.filter(|row| row.verdict != Verdict::Deleted || wanted_copies(&session.world, row.file).is_none());
    let files = files.map(|row| &row.name);
    let mut names = Vec::new();
    let mut groups = Vec::new();
    for name in files.chain(session.settings().services.iter().map(|service| &service.name)) {
        let group = session.world.group_named(name);
        if !groups.contains(&group) {
            names.push(name.clone());
            groups.push(group);
        }
    }
    if names.is_empty() {
        let factor = session.settings().clients.first().and_then(|client| client.replication_factor);
        let usual = factor.map_or(Placement::EveryServer, |factor| Placement::Ring { factor });
        let like_others = planned.first().map(|(_, placement)| *placement);
        let like_others = like_others.or(session.scenario().files.first().map(|(.., placement)| *placement));
        let unused = (1..=usize::MAX).map(numbered).find(|name| is_new(name)).unwrap_or_default();
        let planned = planned.iter().find(|(name, _)| is_new(name)).cloned();
        let (name, placement) = planned.unwrap_or((unused, like_others.unwrap_or(usual)));
        create(session, &name, placement)?;
        names.push(name);
    }
    Ok(names)
}

fn numbered(number: usize) -> String {
    if number == 1 { NEW_FILE.to_owned() } else { format!("{number}-{NEW_FILE}") }
}

/// Writes a new file, and waits for the response.
fn create(session: &mut Session, name: &str, placement: Placement) -> Result<(), SearchError> {
    let write = Command::Write { file: name.to_owned(), content: Content::new(b"The first version.\n"), placement };
    let written = session.apply(write).map_err(|error| SearchError::NoFile(error.to_string()))?;
    let limit = session.now() + client_timeout(session.settings().clients.first());
    let is_done =
        |kind: &EventKind| matches!(kind, EventKind::OperationDone { operation, .. } if Some(*operation) == written);
    session.run_until(limit, usize::MAX, is_done);
    let world = &session.world;
    if world.files().any(|file| world.file_name(file) == name) {
        return Ok(());
    }
    Err(SearchError::NoFile("no server takes a write now; search from an earlier moment".to_owned()))
}

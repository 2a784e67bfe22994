//! The state from which every schedule of a search starts.

use replicarium_engine::check::{Omission, Oracle as _, Scope};
use replicarium_engine::replication::{Property, ReadsForward};
use replicarium_engine::sim::{GroupId, ServerId, Span, ZoneId};
use replicarium_engine::world::{Command, MAIN_GROUP, Placement, ServiceDescription, World};
use replicarium_scenario::Scenario;

use super::settings::{SearchError, SearchFault, SearchGoal, SearchSettings};
use super::targets::{self, Target};
use crate::analysis::experiment::settling::{settling_limit, settling_time};
use crate::session::{HistoryRecorder, Session};

/// The most calls per second that run throughout every schedule. More would leave no time for the schedules.
const TRAFFIC_LIMIT: u32 = 500;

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
    /// What the search changes or assumes, in sentences.
    pub notes: Vec<String>,
    pub scope: Scope,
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
        let (targets, omissions) = targets::choose(&mut session, settings, planned)?;
        let can_overload = targets.iter().any(|target| overloadable.contains(&target.name));
        if !can_overload && settings.goals == [SearchGoal::Overload] {
            return Err(SearchError::NoCapacity);
        }
        let mut history = HistoryRecorder::default();
        history.read(&session, usize::MAX);
        history.retain(|file| targets.iter().any(|target| target.file == Some(file)));
        let world = &session.world;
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
        let is_tried = |kind: &&SearchFault| settings.faults > 0 && kinds.contains(kind);
        let untried = SearchFault::ALL.iter().filter(|kind| !is_tried(kind) && can_happen(**kind, world, &targets));
        let scope = omissions.into_iter().chain(untried.map(|kind| Omission::Faults(kind.plural()))).collect();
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
            failover: world.failover_time().min(settling_limit(world)),
            settling: settling_time(world).min(settling_limit(world)),
            first_event,
            repairs: repairs_of(&session),
            has_traffic,
            resumed_traffic,
            history,
            targets,
            notes,
            scope,
            session,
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
        _ => can_happen(*kind, world, targets),
    };
    let chosen = SearchFault::ALL.iter().copied().filter(|kind| kinds.contains(kind));
    let (kinds, impossible): (Vec<SearchFault>, Vec<SearchFault>) = chosen.partition(is_possible);
    if settings.faults > 0 && kinds.is_empty() && !impossible.is_empty() {
        return Err(SearchError::NoFault);
    }
    Ok(kinds)
}

fn can_happen(kind: SearchFault, world: &World, targets: &[Target]) -> bool {
    kind != SearchFault::Timeout || targets.iter().any(|target| world.description(target.group).has_elections())
}

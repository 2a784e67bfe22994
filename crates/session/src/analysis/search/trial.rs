//! One run of a schedule.

use replicarium_engine::client::{Outcome, ReadTarget};
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{Content, OperationId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, EventKind, FileRequest, Placement, ReadFrom};
use replicarium_scenario::TimedCommand;

use super::fault::{Cluster, InjectedFault, destroys_data, is_counted};
use super::origin::{Origin, Target};
use super::role::{Role, Roles};
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait};
use super::settings::SearchGoal;
use crate::analysis::experiment::NOTES;
use crate::analysis::experiment::moment::Moment;
use crate::analysis::experiment::repair::repair_of;
use crate::analysis::why::troubles::anomaly::Anomaly;
use crate::session::{JudgedHistory, Session};

/// The number of world steps between chances to yield.
const STEPS_PER_SLICE: usize = 500;
/// The time limit, in units, of a wait for a moment that needs no timeout.
const SHORT_WAIT_UNITS: u64 = 4;
/// How many requests must fail, after the cluster has had time to recover, to show an outage.
const FAILED_PROBES: usize = 3;
/// How often that time is extended by a short wait while a failover or a repair is in progress.
const EXTENSIONS: usize = 70;
/// A schedule removes no server from a group that has only this many.
const FEWEST_MEMBERS: usize = 2;

/// What a trial found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ReachedGoal {
    pub goal: SearchGoal,
    /// The last request, which failed if the goal is an outage.
    pub probe: Option<OperationId>,
    /// Whether it is an anomaly that the policy allows.
    pub is_allowed: bool,
}

#[derive(Clone, Copy, Debug)]
enum Phase {
    /// The index of the next decision.
    Deciding(usize),
    Watching(Time),
    Probing(Probe),
    Ended,
}

/// The state of the final check: a write and a read must succeed.
#[derive(Clone, Copy, Debug)]
struct Probe {
    /// When the cluster should have recovered.
    deadline: Time,
    extensions: usize,
    /// The request in progress, and whether it began after the deadline.
    pending: Option<(OperationId, bool)>,
    has_written: bool,
    failures: usize,
}

#[derive(Clone)]
pub(super) struct ScheduleRun {
    pub session: Session,
    pub schedule: Schedule,
    pub failure: Option<ReachedGoal>,
    /// The number of faults that took effect.
    pub faults: usize,
    /// The number of the session's commands that came before the schedule's ending.
    pub decided: usize,
    /// Whether the last wait ended because its event came.
    pub was_on_time: bool,
    /// Only this goal counts.
    goal: Option<SearchGoal>,
    phase: Phase,
    /// The wait in progress, and its time limit.
    waiting: Option<(ScheduledWait, Time)>,
    roles: Roles,
    repairs: Vec<Command>,
    lost_disks: usize,
    membership_changes: usize,
    writes: usize,
}

impl ScheduleRun {
    pub(super) fn new(origin: &Origin, schedule: Schedule, goal: Option<SearchGoal>) -> Self {
        Self {
            session: origin.session.clone(),
            roles: origin.targets[schedule.target].roles.clone(),
            repairs: origin.repairs.clone(),
            schedule,
            goal,
            failure: None,
            phase: Phase::Deciding(0),
            waiting: None,
            was_on_time: true,
            faults: 0,
            decided: 0,
            lost_disks: 0,
            membership_changes: 0,
            writes: 0,
        }
    }

    /// The number of events since the origin.
    pub(super) fn events(&self, origin: &Origin) -> u64 {
        self.session.world.event_count() - origin.session.world.event_count()
    }

    pub(super) fn is_waiting(&self) -> bool {
        self.waiting.is_some()
    }

    /// The commands since the origin.
    pub(super) fn commands(&self, origin: &Origin) -> &[TimedCommand] {
        &self.session.commands()[origin.session.commands().len()..]
    }

    /// Whether a write since the origin was acknowledged, or a call was served.
    pub(super) fn has_served(&self, origin: &Origin) -> bool {
        let mut events = self.session.events().skip(origin.session.events().len()).iter();
        events.any(|event| matches!(event.kind, EventKind::OperationDone { .. } | EventKind::OperationServed { .. }))
    }

    /// Does one small unit of work, and returns whether the trial has ended.
    pub(super) fn step(&mut self, origin: &Origin) -> bool {
        let target = &origin.targets[self.schedule.target];
        if self.waiting.is_some() {
            self.wait(origin, target);
            return false;
        }
        match self.phase {
            Phase::Deciding(next) => {
                self.phase = Phase::Deciding(next + 1);
                match self.schedule.decisions.get(next).cloned() {
                    Some(decision) => self.decide(origin, target, decision),
                    None => self.begin_ending(origin, target),
                }
            }
            Phase::Watching(until) => {
                self.failure = self.judge(origin, target, None);
                if self.failure.is_some() || self.session.now() >= until {
                    self.phase = Phase::Ended;
                } else {
                    self.begin_wait(origin, target, ScheduledWait::Until(until.min(self.session.now() + origin.unit)));
                }
            }
            Phase::Probing(probe) => self.probe(origin, target, probe),
            Phase::Ended => {}
        }
        matches!(self.phase, Phase::Ended)
    }

    fn decide(&mut self, origin: &Origin, target: &Target, decision: Decision) {
        match decision {
            Decision::Wait(wait) => self.begin_wait(origin, target, wait),
            Decision::Inject(fault) => self.inject(origin, target, fault),
            Decision::Write(client, via) => drop(self.request(target, client, via, true)),
            Decision::Read(client, via) => drop(self.request(target, client, via, false)),
            Decision::Heal => drop(self.apply(Command::HealAll)),
            Decision::RepairOldest if self.repairs.is_empty() => {}
            Decision::RepairOldest => drop(self.apply(self.repairs[0].clone())),
            Decision::RepairAll => self.repair_all(),
            Decision::Repeat(command) => drop(self.apply(command)),
        }
    }

    fn begin_wait(&mut self, origin: &Origin, target: &Target, wait: ScheduledWait) {
        let now = self.session.now();
        let units = |count| Span::from_micros(origin.unit.as_micros() * count);
        let limit = match wait {
            ScheduledWait::For(moment) if moment.follows_timeout() && target.has_leader => {
                now + origin.failover + units(SHORT_WAIT_UNITS)
            }
            ScheduledWait::AnyMoment | ScheduledWait::For(_) => now + units(SHORT_WAIT_UNITS),
            ScheduledWait::Units(count) => now + units(count),
            ScheduledWait::Recovery => now + origin.settling,
            ScheduledWait::Until(at) => at.max(now),
        };
        self.waiting = Some((wait, limit));
    }

    fn wait(&mut self, origin: &Origin, target: &Target) {
        let Some((wait, limit)) = self.waiting else { return };
        let mut until = limit;
        if wait == ScheduledWait::Recovery {
            if target.file.is_none_or(|file| self.session.world.outage(file).is_none()) {
                self.waiting = None;
                return;
            }
            // A fixed grid, so that the slices don't change when the wait ends.
            let left = limit.since(self.session.now()).as_micros().saturating_sub(1);
            until = limit - Span::from_micros(left - left % origin.unit.as_micros());
        }
        let roles = &mut self.roles;
        let is_awaited = |kind: &EventKind| {
            if let EventKind::ServerRemoved { server } = kind {
                roles.members.retain(|member| member != server);
            }
            let Some((moment, server)) = Moment::of(kind, target.group) else { return false };
            if moment == Moment::NewLeader {
                roles.on_new_leader(server);
            }
            let is_awaited = wait == ScheduledWait::AnyMoment || wait == ScheduledWait::For(moment);
            if is_awaited {
                roles.subject = server.or(roles.subject);
            }
            is_awaited
        };
        self.was_on_time = self.session.run_until(until, STEPS_PER_SLICE, is_awaited);
        if self.was_on_time || self.session.now() >= limit {
            self.waiting = None;
        }
    }

    fn inject(&mut self, origin: &Origin, target: &Target, fault: InjectedFault) {
        let cluster =
            Cluster { world: &self.session.world, roles: &self.roles, zones: &origin.zones, file: &target.name };
        let Some(commands) = fault.commands(&cluster) else { return };
        let count = |is_it: fn(&Command) -> bool| commands.iter().filter(|command| is_it(command)).count();
        let is_membership = matches!(fault, InjectedFault::Add | InjectedFault::Remove(_));
        let lost_disks = self.lost_disks + count(destroys_data);
        // A removal lowers the number of disks that the group can lose, so a schedule has only one of the two.
        let is_allowed = self.faults + count(is_counted) <= origin.faults
            && lost_disks <= origin.lost_disks
            && (lost_disks == 0 || !is_membership && self.membership_changes == 0)
            && (!matches!(fault, InjectedFault::Remove(_))
                || target.roles.members.len() > FEWEST_MEMBERS + self.membership_changes);
        if !is_allowed {
            return;
        }
        self.roles.victim = fault.role().and_then(|role| self.roles.server(role)).or(self.roles.victim);
        let before = self.faults;
        for command in commands {
            self.apply(command);
            // The rest only completes the fault.
            if self.faults == before && fault != InjectedFault::PowerCutEverywhere {
                return;
            }
        }
        self.membership_changes += usize::from(is_membership);
        if fault == InjectedFault::Add {
            self.roles.members.splice(..0, self.session.world.servers().last());
        }
    }

    /// Applies a command, unless the world refuses it.
    fn apply(&mut self, mut command: Command) -> Option<OperationId> {
        if let Some(content) = command.content_mut() {
            *content = NOTES.get(self.writes).map_or_else(
                || Content::new(format!("Note {:05}\n", self.writes).as_bytes()),
                |note| Content::new(*note),
            );
            self.writes += 1;
        }
        self.repairs.retain(|repair| *repair != command);
        let (repair, is_fault, is_loss) = (repair_of(&command), is_counted(&command), destroys_data(&command));
        let operation = self.session.apply(command).ok()?;
        self.faults += usize::from(is_fault);
        self.lost_disks += usize::from(is_loss);
        let repair = repair.filter(|repair| !self.repairs.contains(repair));
        self.repairs.extend(repair);
        operation
    }

    fn request(&mut self, target: &Target, client: usize, via: Option<Role>, is_write: bool) -> Option<OperationId> {
        if target.file.is_none() {
            return self.apply(Command::Call { service: target.name.clone() });
        }
        let via = match via {
            Some(role) => Some(self.roles.server(role)?),
            None => None,
        };
        let index = client % self.session.world.clients().count().max(1);
        let file = target.name.clone();
        let request = if is_write {
            FileRequest::Write { file, content: Content::new(&[]), placement: Placement::EveryServer }
        } else {
            let from = match self.session.settings().clients.get(index).map(|client| client.read_from) {
                Some(ReadTarget::Nearest) if via.is_none() => ReadFrom::Nearest,
                Some(ReadTarget::Any) if via.is_none() => ReadFrom::Any,
                _ => ReadFrom::Primary,
            };
            FileRequest::Read { file, from }
        };
        let command = Command::ByClient { client: self.session.world.clients().nth(index)?, via, request };
        self.apply(if index == 0 && via.is_none() { command.plain().into_owned() } else { command })
    }

    fn repair_all(&mut self) {
        for repair in core::mem::take(&mut self.repairs) {
            self.apply(repair);
        }
    }

    fn begin_ending(&mut self, origin: &Origin, target: &Target) {
        self.decided = self.commands(origin).len();
        self.phase = match self.schedule.ending {
            ScheduleEnd::Watch(until) => Phase::Watching(until),
            ScheduleEnd::Probe => {
                self.repair_all();
                self.begin_wait(origin, target, ScheduledWait::Recovery);
                let deadline = self.session.now() + origin.settling;
                Phase::Probing(Probe {
                    deadline,
                    extensions: EXTENSIONS,
                    pending: None,
                    has_written: false,
                    failures: 0,
                })
            }
        };
    }

    fn probe(&mut self, origin: &Origin, target: &Target, mut probe: Probe) {
        let (now, world) = (self.session.now(), &self.session.world);
        match probe.pending.map(|(operation, is_late)| (operation, is_late, world.outcome_of(operation))) {
            Some((.., None)) => self.begin_wait(origin, target, ScheduledWait::For(Moment::Response)),
            Some((operation, is_late, Some(Outcome::Refused(_) | Outcome::Unknown))) => {
                probe.pending = None;
                probe.failures += usize::from(is_late);
                if probe.failures == FAILED_PROBES {
                    return self.end(origin, target, Some(operation));
                }
                self.begin_wait(origin, target, ScheduledWait::Until(probe.deadline));
            }
            Some(_)
                if probe.has_written && now < probe.deadline + origin.settling && self.sites_differ(origin, target) =>
            {
                self.begin_wait(origin, target, ScheduledWait::Units(SHORT_WAIT_UNITS));
            }
            Some(_) if probe.has_written => return self.end(origin, target, None),
            Some(_) => (probe.pending, probe.has_written) = (None, true),
            None if now >= probe.deadline
                && probe.extensions > 0
                && (world.is_failover_deferred() || world.is_repairing()) =>
            {
                probe.extensions -= 1;
                self.begin_wait(origin, target, ScheduledWait::Units(SHORT_WAIT_UNITS));
            }
            None => {
                let Some(operation) = self.request(target, 0, None, !probe.has_written) else {
                    return self.end(origin, target, None);
                };
                probe.pending = Some((operation, now >= probe.deadline));
            }
        }
        self.phase = Phase::Probing(probe);
    }

    fn sites_differ(&self, origin: &Origin, target: &Target) -> bool {
        let is_wanted = origin.goals.contains(&SearchGoal::Divergence);
        is_wanted && target.file.is_some_and(|file| self.session.site_difference(file).is_some())
    }

    fn end(&mut self, origin: &Origin, target: &Target, failed_probe: Option<OperationId>) {
        self.failure = self.judge(origin, target, failed_probe);
        self.phase = Phase::Ended;
    }

    fn judge(&self, origin: &Origin, target: &Target, failed_probe: Option<OperationId>) -> Option<ReachedGoal> {
        let session = &self.session;
        let is_reached = |goal: &SearchGoal| match goal {
            SearchGoal::LostWrite => {
                target.file.is_some_and(|file| session.world.ledger_reason(file).0 == Verdict::LostAcknowledged)
            }
            SearchGoal::Invariant => session.violations().len() > origin.session.violations().len(),
            SearchGoal::Linearizability => {
                let mut recorder = origin.history.clone();
                recorder.read(session, usize::MAX);
                let judged = JudgedHistory::new(recorder.finish(session, &|client| client.to_string()));
                Anomaly::is_proved(&judged.report, &target.name)
            }
            SearchGoal::Outage => failed_probe.is_some(),
            SearchGoal::Divergence => {
                matches!(self.phase, Phase::Probing(_)) && failed_probe.is_none() && self.sites_differ(origin, target)
            }
        };
        let mut goals = origin.goals.iter().copied().filter(|goal| self.goal.is_none_or(|only| only == *goal));
        let goal = goals.find(is_reached)?;
        // The user's own code is held to what clients saw.
        let is_allowed = goal == SearchGoal::Linearizability
            && !session.world.description(target.group).has(Property::Opaque)
            && !session.consistency_promise(&target.name).is_linearizable;
        Some(ReachedGoal { goal, probe: failed_probe, is_allowed })
    }
}

//! One run of a schedule.

mod ending;
mod requests;
pub(super) mod steps;

use replicarium_engine::sim::{Content, LinkQuality, NodeId, OperationId, ServerId, Span, Time};
use replicarium_engine::world::{Command, EventKind};
use replicarium_scenario::TimedCommand;

use self::ending::Probe;
use self::requests::Verb;
use super::fault::{Cluster, Fate, InjectedFault, destroys_data, is_counted};
use super::origin::{Origin, Target};
use super::role::Roles;
use super::schedule::{Decision, Schedule, ScheduledWait};
use super::settings::SearchGoal;
use crate::analysis::experiment::NOTES;
use crate::analysis::experiment::moment::Moment;
use crate::analysis::experiment::repair::repair_of;
use crate::analysis::why::troubles::ending::ended;
use crate::session::Session;

/// The number of world steps between chances to yield.
const STEPS_PER_SLICE: usize = 500;
/// The time limit, in units, of a wait for a moment that needs no timeout.
const SHORT_WAIT_UNITS: u64 = 4;
/// The same for a step or a message, which may have to wait for an election timer.
const STEP_WAIT_UNITS: u64 = 7;
/// A schedule removes no server from a group that has only this many.
const MEMBERS_MINIMUM: usize = 2;

/// What a trial found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ReachedGoal {
    pub goal: SearchGoal,
    /// The last request, which failed if the goal is an outage.
    pub probe: Option<OperationId>,
    /// Whether it is an anomaly that the policy allows.
    pub is_allowed: bool,
    is_of_other_file: bool,
}

#[derive(Clone, Copy, Debug)]
enum Phase {
    /// The index of the next decision.
    Deciding(usize),
    Watching(Time),
    Probing(Probe),
    Ended,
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
    /// The requests so far, each with its command.
    requests: Vec<(OperationId, Command)>,
    uses_other_file: bool,
    /// Whether a wait for a step was in vain since the last command.
    is_idle: bool,
    /// The server whose answer reached a client last.
    responder: Option<ServerId>,
    /// If faults must be apart: how long, and when the next is allowed.
    apart: Option<(Span, Time)>,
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
            requests: Vec::new(),
            uses_other_file: false,
            is_idle: false,
            responder: None,
            apart: origin.apart.map(|apart| (apart, Time::ZERO)),
        }
    }

    /// The number of events since the origin.
    pub(super) fn events(&self, origin: &Origin) -> u64 {
        self.session.world.event_count() - origin.session.world.event_count()
    }

    /// The file or service that has failed.
    pub(super) fn failed_target(&self, origin: &Origin) -> Target {
        let target = &origin.targets[self.schedule.target];
        let other =
            self.failure.filter(|failure| failure.is_of_other_file).and_then(|_| target.other(&self.session.world));
        other.unwrap_or_else(|| target.clone())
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
            Decision::Inject(InjectedFault::Message(number, fate)) => self.hit_message(origin, target, number, fate),
            Decision::Inject(fault) => self.inject(origin, target, fault),
            Decision::Write(client, via) => drop(self.request(target, client, via, Verb::Write)),
            Decision::Read(client, via) => drop(self.request(target, client, via, Verb::Read)),
            Decision::Delete(client, via) => drop(self.request(target, client, via, Verb::Delete)),
            Decision::UseOtherFile(uses) => self.uses_other_file = uses && target.has_other_file,
            Decision::Heal => drop(self.apply(Command::HealAll)),
            Decision::Restart(role) => {
                if let Some(server) = self.roles.server(role) {
                    self.apply(Command::Restart { server });
                }
            }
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
            ScheduledWait::Answer | ScheduledWait::Reply if self.is_answered() => now,
            ScheduledWait::AnyMoment | ScheduledWait::For(_) | ScheduledWait::Reply => now + units(SHORT_WAIT_UNITS),
            ScheduledWait::Step if self.is_idle => now,
            ScheduledWait::Step => now + origin.failover.min(units(STEP_WAIT_UNITS)),
            ScheduledWait::Answer => now + origin.failover + units(SHORT_WAIT_UNITS),
            ScheduledWait::NextFault => self.apart.map_or(now, |(_, allowed)| allowed.max(now)),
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
        let responder = &mut self.responder;
        let last_request = self.requests.last().map(|(operation, _)| *operation);
        let asked = self.requests.last().and_then(|(_, command)| requests::pinned_server(command));
        let is_awaited = |kind: &EventKind| {
            match *kind {
                EventKind::ServerRemoved { server } => roles.members.retain(|member| *member != server),
                EventKind::MessageReceived { from: NodeId::Server(server), to: NodeId::Client(_), .. } => {
                    *responder = Some(server);
                    if wait == ScheduledWait::Reply && asked == Some(server) {
                        return true;
                    }
                }
                EventKind::OperationDone { .. } | EventKind::OperationFound { .. } if origin.has_only_loads => {
                    roles.on_new_leader(*responder);
                }
                _ => {}
            }
            if wait == ScheduledWait::Answer
                && ended(kind).is_some_and(|(operation, _)| Some(operation) == last_request)
            {
                return true;
            }
            let step = steps::server_of(kind, target.group).filter(|_| wait == ScheduledWait::Step);
            roles.subject = step.or(roles.subject);
            let Some((moment, server)) = Moment::of(kind, target.group) else { return step.is_some() };
            if moment == Moment::NewLeader {
                roles.on_new_leader(server);
            }
            let is_awaited = wait == ScheduledWait::AnyMoment || wait == ScheduledWait::For(moment);
            if is_awaited {
                roles.subject = server.or(roles.subject);
            }
            is_awaited || step.is_some()
        };
        self.was_on_time = self.session.run_until(until, STEPS_PER_SLICE, is_awaited);
        if self.was_on_time || self.session.now() >= limit {
            self.is_idle |= wait == ScheduledWait::Step && !self.was_on_time;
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
                || target.roles.members.len() > MEMBERS_MINIMUM + self.membership_changes);
        if !is_allowed {
            return;
        }
        self.roles.victim = fault.role().and_then(|role| self.roles.server(role)).or(self.roles.victim);
        let before = self.faults;
        for command in commands {
            self.apply(command);
            // The rest only completes the fault.
            if self.faults == before && fault.role().is_some() {
                return;
            }
        }
        self.membership_changes += usize::from(is_membership);
        if fault == InjectedFault::Add {
            self.roles.members.splice(..0, self.session.world.servers().last());
        }
    }

    /// Gives a message's link another quality for the one moment at which it is sent.
    fn hit_message(&mut self, origin: &Origin, target: &Target, number: usize, fate: Fate) {
        let limit = self.session.now() + Span::from_micros(origin.unit.as_micros() * STEP_WAIT_UNITS);
        let next = steps::next_message(&self.session.world, number, limit).filter(|_| self.faults < origin.faults);
        let Some((sent, from, to)) = next else { return };
        for (at, quality) in [(sent - Span::from_micros(1), fate.quality()), (sent, LinkQuality::default())] {
            self.begin_wait(origin, target, ScheduledWait::Until(at));
            while self.is_waiting() {
                self.wait(origin, target);
            }
            self.apply(Command::SetLink { from, to, both_ways: false, quality });
        }
    }

    /// Applies a command, unless the world refuses it, or it is a fault that comes too soon.
    fn apply(&mut self, mut command: Command) -> Option<OperationId> {
        let now = self.session.now();
        if is_counted(&command) && self.apart.is_some_and(|(_, allowed)| now < allowed || !self.repairs.is_empty()) {
            return None;
        }
        if let Some(content) = command.content_mut() {
            *content = NOTES.get(self.writes).map_or_else(
                || Content::new(format!("Note {:05}\n", self.writes).as_bytes()),
                |note| Content::new(*note),
            );
            self.writes += 1;
        }
        self.repairs.retain(|repair| *repair != command);
        let repair = repair_of(&command);
        let is_fault = is_counted(&command);
        let is_loss = destroys_data(&command);
        let operation = self.session.apply(command.clone()).ok()?;
        self.is_idle = false;
        match (operation, &mut self.apart) {
            (Some(operation), _) => self.requests.push((operation, command)),
            (None, Some((apart, allowed))) => *allowed = now + *apart,
            (None, None) => {}
        }
        self.faults += usize::from(is_fault);
        self.lost_disks += usize::from(is_loss);
        let repair = repair.filter(|repair| !self.repairs.contains(repair));
        self.repairs.extend(repair);
        operation
    }

    fn repair_all(&mut self) {
        for repair in core::mem::take(&mut self.repairs) {
            self.apply(repair);
        }
    }
}

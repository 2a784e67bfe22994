//! One run of a schedule.

mod ending;
mod requests;
mod services;
pub(super) mod steps;
mod waiting;

use replicarium_engine::sim::{Content, LinkQuality, OperationId, ServerId, Span, Time};
use replicarium_engine::world::{Command, EventKind};
use replicarium_scenario::TimedCommand;

use self::ending::Probe;
use self::requests::{Request, Verb};
use self::waiting::ActiveWait;
use super::fault::{Cluster, Fate, InjectedFault, destroys_data, is_counted};
use super::origin::Origin;
use super::role::Roles;
use super::schedule::{Decision, Schedule, ScheduledWait, TargetFile};
use super::settings::{SearchFault, SearchGoal};
use super::targets::Target;
use crate::analysis::experiment::NOTES;
use crate::session::Session;

/// The time limit, in units, of a wait for a moment that needs no timeout.
const SHORT_WAIT_UNITS: u64 = 4;
/// The time limit of a wait for a step or a message, which may have to wait for an election timer.
const STEP_WAIT_UNITS: u64 = 7;
/// A schedule removes no server from a group that has only this many.
const MEMBERS_MINIMUM: usize = 2;

/// What a trial found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ReachedGoal {
    pub goal: SearchGoal,
    /// The last request, which failed if the goal is an outage.
    pub probe: Option<OperationId>,
    /// Whether the design allows it, as it does an overload and some anomalies.
    pub is_allowed: bool,
    file: TargetFile,
}

#[derive(Clone, Copy, Debug)]
enum Phase {
    /// The index of the next decision.
    Deciding(usize),
    Watching(Time),
    Probing(Probe),
    Ended,
}

/// Keeps faults apart, if the search asks for that.
#[derive(Clone, Copy)]
struct FaultSpacing {
    gap: Span,
    next_allowed: Time,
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
    waiting: Option<ActiveWait>,
    roles: Roles,
    repairs: Vec<Command>,
    lost_disks: usize,
    membership_changes: usize,
    writes: usize,
    requests: Vec<Request>,
    /// The file of the next request.
    file: TargetFile,
    /// Whether a wait for a step has timed out since the last command. Further such waits then end at once.
    is_idle: bool,
    /// The server whose answer reached a client last.
    responder: Option<ServerId>,
    spacing: Option<FaultSpacing>,
    overload: Option<Box<services::Overload>>,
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
            file: TargetFile::Main,
            is_idle: false,
            responder: None,
            spacing: origin.apart.map(|gap| FaultSpacing { gap, next_allowed: Time::ZERO }),
            overload: None,
        }
    }

    /// The number of events since the origin.
    pub(super) fn events(&self, origin: &Origin) -> u64 {
        self.session.world.event_count() - origin.session.world.event_count()
    }

    /// The file or service that has failed.
    pub(super) fn failed_target(&self, origin: &Origin) -> Target {
        let target = &origin.targets[self.schedule.target];
        if self.failure.is_some_and(|failure| failure.file == TargetFile::Other)
            && let Some(other) = target.other(&self.session.world)
        {
            return other;
        }
        target.clone()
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
            Decision::UseFile(file) => self.file = if target.has_other_file { file } else { TargetFile::Main },
            Decision::Heal => drop(self.apply(Command::HealAll)),
            Decision::Restart(role) => {
                if let Some(server) = self.roles.server(role) {
                    self.apply(Command::Restart { server });
                }
            }
            Decision::RepairOldest if self.repairs.is_empty() => {}
            Decision::RepairOldest => drop(self.apply(self.repairs[0].clone())),
            Decision::RepairAll if self.check_overload(origin, target) => self.end(origin, target, None),
            Decision::RepairAll => self.repair_all(),
            Decision::Repeat(command) => drop(self.apply(command)),
        }
    }

    fn inject(&mut self, origin: &Origin, target: &Target, fault: InjectedFault) {
        let cluster =
            Cluster { world: &self.session.world, roles: &self.roles, zones: &origin.zones, file: &target.name };
        let Some(commands) = fault.commands(&cluster) else { return };
        if !self.is_within_limits(origin, target, fault, &commands) {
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
        if fault.kind() == SearchFault::Membership {
            self.membership_changes += 1;
        }
        if fault == InjectedFault::Add {
            self.roles.members.splice(..0, self.session.world.servers().last());
        }
    }

    fn is_within_limits(&self, origin: &Origin, target: &Target, fault: InjectedFault, commands: &[Command]) -> bool {
        let faults = self.faults + commands.iter().filter(|command| is_counted(command)).count();
        let lost_disks = self.lost_disks + commands.iter().filter(|command| destroys_data(command)).count();
        if faults > origin.faults || lost_disks > origin.lost_disks {
            return false;
        }
        // A removal lowers the number of disks that the group can lose, so a schedule has only one of the two.
        let changes_membership = fault.kind() == SearchFault::Membership || self.membership_changes > 0;
        if changes_membership && lost_disks > 0 {
            return false;
        }
        let has_spare_member = target.roles.members.len() > MEMBERS_MINIMUM + self.membership_changes;
        has_spare_member || !matches!(fault, InjectedFault::Remove(_))
    }

    /// Gives a message's link another quality for the one moment at which it is sent.
    fn hit_message(&mut self, origin: &Origin, target: &Target, number: usize, fate: Fate) {
        if self.faults >= origin.faults {
            return;
        }
        let limit = self.session.now() + Span::from_micros(origin.unit.as_micros() * STEP_WAIT_UNITS);
        let next = steps::next_message(&self.session.world, number, limit);
        let Some(steps::SentMessage { sent, from, to }) = next else { return };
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
        let is_too_soon = self.spacing.is_some_and(|spacing| now < spacing.next_allowed || !self.repairs.is_empty());
        if is_counted(&command) && is_too_soon {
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
        let repair = command.repair();
        let is_fault = is_counted(&command);
        let is_loss = destroys_data(&command);
        let operation = self.session.apply(command.clone()).ok()?;
        self.is_idle = false;
        if let Some(operation) = operation {
            self.requests.push(Request { operation, command });
        } else if let Some(spacing) = &mut self.spacing {
            spacing.next_allowed = now + spacing.gap;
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

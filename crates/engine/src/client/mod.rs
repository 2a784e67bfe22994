//! Simulated clients: they find the primary, send a request, and get a success, a refusal or a timeout.

mod context;
mod directory;
mod route;
mod settings;
mod text;
mod workload;

pub(crate) use context::Contexts;
pub(crate) use route::{Attempt, Route};
pub use settings::{ClientSettings, ReadTarget};
pub use text::{CONTENT_LIMIT_BYTES, content_bytes};
pub use workload::{
    Arrivals, Generator, Planned, PlannedKind, Popularity, Size, WORKLOAD_FILES_LIMIT, Workload, workload_file_name,
};

use core::ops::Range;
use std::collections::BTreeSet;
use std::sync::Arc;

use litemap::LiteMap;
use serde::{Deserialize, Serialize};

use self::directory::Directory;

use crate::notation::PERIOD_MIN;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Answer, ClientMessage, Copy, Request, Sibling, Timing, Version};
use crate::sim::{ClientId, GroupId, NodeId, OperationId, ServerId, Span, Time, ZoneId};

/// How often a client with pending operations checks its timeouts, unless they are very short or very long.
const TICK: Span = Span::from_millis(25);

/// Where an operation is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// A member of the group: its primary, or any member where the request or the protocol allows that.
    Group(GroupId, ReadTarget),
    /// One server, and no other.
    Server(ServerId),
}

/// Why an operation failed without any effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Refusal {
    /// No primary was found in time; nothing was sent.
    NoPrimary,
    /// The primary stepped down before it logged the request.
    SteppedDown,
    /// A read or a call got no answer in time.
    NoAnswer,
    /// Too few servers are in sync for the policy.
    TooFewInSync,
    /// The server's disk is full.
    DiskFull,
    /// The copy that was asked for is corrupt.
    Corrupt,
    /// A restore is running.
    Restoring,
    /// The file to increment holds a text that is not a whole number.
    NotANumber,
    /// The queue of a service's instance is full.
    Overloaded,
    /// A service could not read its file.
    FileUnavailable,
    /// The instance of a service stopped before its read had an answer.
    InstanceStopped,
}

/// The outcome of an operation, as its client sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The change was applied, and created this version.
    Done(Version),
    /// The result of a read.
    Found(Option<Copy>),
    /// A service answered.
    Served,
    /// The operation had no effect.
    Refused(Refusal),
    /// The change may or may not have been applied.
    Unknown,
}

/// What a client asks the world to do.
#[derive(Clone, Debug)]
pub(crate) enum ClientEffect {
    Send {
        to: NodeId,
        group: Option<GroupId>,
        message: ClientMessage,
    },
    SetTimer {
        after: Span,
    },
    Retried {
        operation: OperationId,
        attempt: u8,
    },
    /// A read or a call got no answer, and is sent again.
    Resent {
        operation: OperationId,
    },
    /// A read is about to end with these values.
    Saw {
        operation: OperationId,
        siblings: Arc<[Sibling]>,
    },
    /// A call is about to end with this answer.
    Answered {
        operation: OperationId,
        by: NodeId,
        answer: Answer,
    },
    End {
        operation: OperationId,
        outcome: Outcome,
    },
}

#[derive(Clone, Debug)]
struct Pending {
    request: Request,
    target: Target,
    deadline: Time,
    asked_at: Option<Time>,
    /// The server that got the last attempt.
    asked: Option<ServerId>,
    /// When that server got its first one.
    asked_since: Time,
    /// How often it was sent since it was last known to have had no effect.
    attempts: u8,
    /// How often it was sent in total.
    sendings: u32,
    corrupt: bool,
}

/// A client.
#[derive(Clone, Debug)]
pub struct Client {
    id: ClientId,
    settings: ClientSettings,
    directory: Directory,
    pending: LiteMap<OperationId, Pending>,
    tick: Span,
    ticking: bool,
}

impl Client {
    /// A client that knows no primary yet, and `coordinators` nodes to ask.
    #[must_use]
    pub fn new(id: ClientId, settings: ClientSettings, coordinators: u8) -> Self {
        let directory = Directory::new(coordinators);
        let tick = tick(&settings, TICK, Span::ZERO);
        Self { id, settings, directory, pending: LiteMap::new(), tick, ticking: false }
    }

    /// Sets the cluster's timing. A client checks long timeouts as rarely as the coordinator does.
    pub(crate) fn with_timing(self, timing: Timing) -> Self {
        Self { tick: tick(&self.settings, timing.coordinator_unit().divided_by(2), timing.round_trip), ..self }
    }

    /// A new client with the same timeouts, for the instances of services on a server.
    pub(crate) fn on_server(&self, server: ServerId, zone: ZoneId) -> Self {
        Self {
            id: self.id,
            settings: ClientSettings { zone: Some(zone), ..self.settings.clone() },
            directory: self.directory.on_server(server),
            pending: LiteMap::new(),
            tick: self.tick,
            ticking: false,
        }
    }

    /// How late it may notice a timeout.
    pub(crate) fn tick(&self) -> Span {
        self.tick
    }

    pub(crate) fn set_coordinators(&mut self, count: u8) {
        self.directory.set_coordinators(count);
    }

    /// Sends the calls to a service through a router. A call can wait so long in an instance's queue.
    pub(crate) fn set_route(&mut self, group: GroupId, queue_wait: Span) {
        self.directory.set_route(group, queue_wait);
    }

    /// Sends the calls to a service to the load balancer on this server, or else through the router again.
    pub(crate) fn set_balancer(&mut self, group: GroupId, server: Option<ServerId>) {
        self.directory.set_balancer(group, server);
    }

    /// The server to which it sends the calls to a service that has a load balancer.
    pub(crate) fn balancer(&self, group: GroupId) -> Option<ServerId> {
        self.directory.balancer(group)
    }

    /// Its id.
    #[must_use]
    pub fn id(&self) -> ClientId {
        self.id
    }

    /// Its settings.
    #[must_use]
    pub fn settings(&self) -> &ClientSettings {
        &self.settings
    }

    /// Whether it knows any server that it can ask about a group.
    pub(crate) fn knows_of(&self, group: GroupId) -> bool {
        self.directory.knows_of(group)
    }

    /// The server that it believes to be the primary of a group.
    pub(crate) fn taken_for_primary(&self, group: GroupId) -> Option<ServerId> {
        self.directory.taken_for_primary(group)
    }

    /// Whether it believes a server to be a member of a group.
    pub(crate) fn knows_member(&self, group: GroupId, server: ServerId) -> bool {
        self.directory.knows_member(group, server)
    }

    /// The server to which it sends the reads of a managed group.
    pub(crate) fn taken_for_reader(&self, group: GroupId) -> Option<ServerId> {
        self.directory.taken_for_reader(group)
    }

    /// Sets the servers that are in the client's own zone.
    pub(crate) fn set_neighbours(&mut self, servers: BTreeSet<ServerId>) {
        self.directory.set_neighbours(servers);
    }

    /// Sets the members of an unmanaged group.
    pub(crate) fn set_members(&mut self, group: GroupId, members: Vec<ServerId>) {
        self.directory.set_fixed_members(group, members);
    }

    /// Like `set_members`, but keeps the known leader if that is still a member.
    pub(crate) fn change_members(&mut self, group: GroupId, members: Vec<ServerId>) {
        let leader = self.directory.taken_for_primary(group).filter(|leader| members.contains(leader));
        self.set_members(group, members);
        if let Some(leader) = leader {
            self.directory.learn_leader(group, leader);
        }
    }

    /// A group starts again on this server, so what the client knew of it is void.
    pub(crate) fn redirect(&mut self, group: GroupId, leader: ServerId) {
        self.directory.forget(group);
        self.directory.learn_leader(group, leader);
    }

    /// The servers that it avoids, because they have failed a request.
    pub(crate) fn failed_servers(&self) -> impl Iterator<Item = ServerId> {
        self.directory.failed()
    }

    pub(crate) fn on_recovered(&mut self, server: ServerId) {
        self.directory.on_recovered(server);
    }

    pub(crate) fn on_removed(&mut self, server: ServerId, is_subscribed: impl Fn(GroupId) -> bool) {
        self.directory.on_removed(server, is_subscribed);
    }

    /// Drops all pending operations. Late answers to them are ignored.
    pub(crate) fn forget_operations(&mut self) {
        self.pending.clear();
    }

    pub(crate) fn forget_calls(&mut self) {
        self.pending.retain(|_, pending| !matches!(pending.request, Request::Call));
    }

    /// Whether the server on which it runs has the file that it is about to read from this group.
    pub(crate) fn set_local_copy(&mut self, group: GroupId, has_copy: bool) {
        self.directory.set_local_copy(group, has_copy);
    }

    pub(crate) fn start(
        &mut self,
        now: Time,
        operation: OperationId,
        request: Request,
        target: Target,
        effects: &mut Vec<ClientEffect>,
    ) {
        self.start_until(now..now + self.settings.time_out, operation, request, target, effects);
    }

    pub(crate) fn start_until(
        &mut self,
        Range { start: now, end: deadline }: Range<Time>,
        operation: OperationId,
        request: Request,
        target: Target,
        effects: &mut Vec<ClientEffect>,
    ) {
        let pending = Pending {
            request,
            target,
            deadline,
            asked_at: None,
            asked: None,
            asked_since: now,
            attempts: 0,
            sendings: 0,
            corrupt: false,
        };
        self.pending.insert(operation, pending);
        let group = self.try_to_ask(now, operation, effects);
        self.look_up(now, group, effects);
        self.keep_ticking(effects);
    }

    pub(crate) fn on_message(
        &mut self,
        now: Time,
        from: NodeId,
        message: ClientMessage,
        effects: &mut Vec<ClientEffect>,
    ) {
        match message {
            ClientMessage::PrimaryIs { group, primary, reader, members } => {
                self.directory.learn(group, primary, reader, members);
                self.drive(now, Some(group), effects);
            }
            ClientMessage::UncheckedInstances { group, primary, members } => {
                self.directory.learn_unchecked(group, primary, members);
                self.drive(now, Some(group), effects);
            }
            ClientMessage::Answer { operation, sending, answer } => {
                if let (Answer::DiskFull, NodeId::Server(server)) = (&answer, from) {
                    self.directory.on_failure(server);
                }
                if self.is_late_call(now, operation) {
                    return;
                }
                let is_redirect = matches!(answer, Answer::Redirect { .. });
                self.on_answer(from, operation, sending, answer, effects);
                if is_redirect {
                    self.try_to_ask(now, operation, effects);
                }
            }
            ClientMessage::Relayed { operation, instance, answer } => {
                self.on_message(
                    now,
                    instance.into(),
                    ClientMessage::Answer { operation, sending: None, answer },
                    effects,
                );
            }
            // Nobody sends these to a client.
            ClientMessage::Request { .. }
            | ClientMessage::CausalRequest { .. }
            | ClientMessage::RequestWith { .. }
            | ClientMessage::WhoIsPrimary(_) => {}
        }
    }

    pub(crate) fn on_timer(&mut self, now: Time, effects: &mut Vec<ClientEffect>) {
        self.ticking = false;
        let late: Vec<OperationId> =
            self.pending.iter().filter(|(_, pending)| pending.deadline <= now).map(|(id, _)| *id).collect();
        for operation in late {
            if let Some(pending) = self.pending.remove(&operation) {
                match pending.target {
                    Target::Group(group, _) if self.directory.route(group).is_some() => self.directory.doubt(group),
                    Target::Group(group, _) => {
                        self.directory.on_time_out(group, pending.asked);
                        if let Some(server) = pending.asked.filter(|_| pending.sendings == 1) {
                            self.directory.on_failure(server);
                        }
                    }
                    Target::Server(_) => {}
                }
                effects.push(ClientEffect::End { operation, outcome: pending.timeout_outcome() });
            }
        }
        self.drive(now, None, effects);
        self.keep_ticking(effects);
    }

    /// A visitor who has given up gets no answer, even before the timer notices that.
    fn is_late_call(&self, now: Time, operation: OperationId) -> bool {
        self.pending.get(&operation).is_some_and(|pending| {
            now > pending.deadline
                && matches!(pending.target, Target::Group(group, _) if self.directory.route(group).is_some())
        })
    }

    fn on_answer(
        &mut self,
        from: NodeId,
        operation: OperationId,
        sending: Option<u32>,
        answer: Answer,
        effects: &mut Vec<ClientEffect>,
    ) {
        let Some(pending) = self.pending.get_mut(&operation) else { return };
        let outcome = match answer {
            Answer::Done { version } => Outcome::Done(version),
            Answer::Found(copy) => Outcome::Found(copy),
            Answer::Siblings(siblings) => {
                let newest = Copy::newest(siblings.iter().map(|one| &one.copy));
                let outcome = Outcome::Found(newest.cloned());
                effects.push(ClientEffect::Saw { operation, siblings });
                outcome
            }
            Answer::Served | Answer::ServedWith { .. } | Answer::FileUnavailable { .. } | Answer::Overloaded => {
                let outcome = match answer {
                    Answer::FileUnavailable { .. } => Outcome::Refused(Refusal::FileUnavailable),
                    Answer::Overloaded => Outcome::Refused(Refusal::Overloaded),
                    _ => Outcome::Served,
                };
                effects.push(ClientEffect::Answered { operation, by: from, answer });
                outcome
            }
            Answer::NotConfirmed => Outcome::Unknown,
            Answer::SteppedDown => pending.refused(Refusal::SteppedDown),
            Answer::TooFewInSync => pending.refused(Refusal::TooFewInSync),
            Answer::DiskFull => pending.refused(Refusal::DiskFull),
            // A late or duplicated refusal says nothing about later attempts, which may have been applied.
            Answer::Redirect { .. } | Answer::NotPrimary
                if pending.is_change() && sending != Some(pending.sendings) =>
            {
                return;
            }
            Answer::NotPrimary | Answer::Redirect { .. } | Answer::Corrupt => {
                // Without a hint, an immediate retry would reach the same server, so leave it to the timer.
                pending.corrupt = answer == Answer::Corrupt;
                if !pending.is_change() || pending.attempts <= 1 {
                    // It had no effect, so the next attempt counts as the first.
                    pending.attempts = 0;
                }
                pending.asked_at = None;
                match (pending.target, answer) {
                    (Target::Group(group, _), Answer::NotPrimary) => self.directory.on_not_primary(group, from),
                    (Target::Group(group, _), Answer::Redirect { leader }) => {
                        self.directory.learn_leader(group, leader);
                    }
                    _ => {}
                }
                return;
            }
        };
        if let (Target::Group(group, _), Outcome::Done(_) | Outcome::Found(_) | Outcome::Served) =
            (pending.target, &outcome)
        {
            self.directory.on_success(group);
            if let (Target::Group(_, ReadTarget::Primary), NodeId::Server(leader)) = (pending.target, from) {
                self.directory.learn_leader(group, leader);
            }
        }
        if let (Target::Group(group, ReadTarget::Nearest | ReadTarget::Any), Outcome::Found(None)) =
            (pending.target, &outcome)
        {
            self.directory.on_not_found(group);
        }
        self.pending.remove(&operation);
        effects.push(ClientEffect::End { operation, outcome });
    }

    /// Sends the operations that are due, for one group or for all, and looks up primaries where needed.
    fn drive(&mut self, now: Time, group: Option<GroupId>, effects: &mut Vec<ClientEffect>) {
        let concerns = |pending: &Pending| match (group, pending.target) {
            (Some(group), Target::Group(target, _)) => group == target,
            (Some(_), Target::Server(_)) => false,
            (None, _) => true,
        };
        let ready = |pending: &Pending| concerns(pending) && pending.may_ask(now, &self.settings);
        let operations: Vec<OperationId> =
            self.pending.iter().filter(|(_, pending)| ready(pending)).map(|(operation, _)| *operation).collect();
        let mut unknown = BTreeSet::new();
        for operation in operations {
            unknown.extend(self.try_to_ask(now, operation, effects));
        }
        for group in unknown {
            self.look_up(now, Some(group), effects);
        }
    }

    /// Sends an operation if it is time to; returns the group whose primary must be looked up, if any.
    fn try_to_ask(&mut self, now: Time, operation: OperationId, effects: &mut Vec<ClientEffect>) -> Option<GroupId> {
        let settings = &self.settings;
        let pending = self.pending.get_mut(&operation).filter(|pending| pending.may_ask(now, settings))?;
        let repeated = pending.attempts > 0;
        let (server, group, lookup) = match pending.target {
            Target::Server(server) => (Some(server), None, None),
            Target::Group(group, _) if let Some(server) = self.directory.balancer(group) => {
                (Some(server), Some(group), None)
            }
            Target::Group(group, read_target) if self.directory.route(group).is_some() => {
                let patience = self.directory.route(group).unwrap_or_default().queue_wait + settings.attempt_time_out;
                let may_be_queued = repeated && now.since(pending.asked_since) < patience;
                let last = pending.asked.map(|server| Attempt { server, may_be_queued });
                if last.is_some() && !may_be_queued {
                    self.directory.doubt(group);
                }
                let server = if read_target == ReadTarget::Primary {
                    self.directory.taken_for_primary(group)
                } else {
                    self.directory.instance(group, operation, last)
                };
                let is_unsure = server.is_none() || last.is_some() || self.directory.needs_refresh(group, now);
                (server, Some(group), is_unsure.then_some(group))
            }
            Target::Group(group, read_target) => {
                if repeated {
                    self.directory.on_no_answer(group, pending.asked);
                }
                let turn = operation.0 + u64::from(pending.attempts);
                // If any member will do, don't retry the nearest one, which didn't answer.
                let is_exhausted = pending.sendings > 0 && self.directory.is_fixed(group);
                let read_target =
                    if is_exhausted && read_target == ReadTarget::Nearest { ReadTarget::Any } else { read_target };
                if pending.sendings > 0 {
                    self.directory.set_local_copy(group, false);
                }
                let server = match pending.request {
                    Request::Read { .. } => self.directory.reader(group, read_target, turn),
                    Request::Change { .. } | Request::Call => self.directory.server(group, read_target, turn),
                };
                let server = server.map(|server| {
                    if pending.sendings == 0 { self.directory.avoiding_failed(group, server) } else { server }
                });
                // A retry also looks up the current primary.
                (server, Some(group), (server.is_none() || repeated).then_some(group))
            }
        };
        let Some(server) = server else { return lookup };
        pending.asked_at = Some(now);
        if pending.asked.replace(server) != Some(server) {
            pending.asked_since = now;
        }
        pending.attempts = pending.attempts.saturating_add(1);
        pending.sendings += 1;
        if repeated && pending.is_change() {
            let attempt = pending.attempts - 1;
            if let (Request::Change { write, .. }, false) = (&mut pending.request, settings.with_key) {
                write.attempt = attempt;
            }
            effects.push(ClientEffect::Retried { operation, attempt });
        } else if repeated {
            effects.push(ClientEffect::Resent { operation });
        }
        let sending = pending.sendings;
        let message = ClientMessage::Request { operation, sending, request: pending.request.clone() };
        effects.push(ClientEffect::Send { to: NodeId::Server(server), group, message });
        lookup
    }

    fn look_up(&mut self, now: Time, group: Option<GroupId>, effects: &mut Vec<ClientEffect>) {
        let Some(group) = group else { return };
        if let Some(node) = self.directory.coordinator_to_ask(group, now, self.settings.attempt_time_out) {
            let to = NodeId::Coordinator(node);
            effects.push(ClientEffect::Send { to, group: None, message: ClientMessage::WhoIsPrimary(group) });
        }
    }

    fn keep_ticking(&mut self, effects: &mut Vec<ClientEffect>) {
        if !self.ticking && !self.pending.is_empty() {
            self.ticking = true;
            effects.push(ClientEffect::SetTimer { after: self.tick });
        }
    }
}

/// A sixth of the shorter timeout, at most `longest`. It falls below [`TICK`] only for a very short timeout, and not to
/// retry sooner than an answer can arrive.
fn tick(settings: &ClientSettings, longest: Span, round_trip: Span) -> Span {
    let time_out = settings.time_out.max(PERIOD_MIN);
    let attempt = settings.attempt_time_out.max(PERIOD_MIN);
    let shortest = TICK.min(time_out.divided_by(2)).min(attempt.divided_by(2).max(round_trip));
    time_out.min(attempt).divided_by(6).min(longest).max(shortest)
}

impl Pending {
    fn is_change(&self) -> bool {
        matches!(self.request, Request::Change { .. })
    }

    /// Whether the next attempt is due. Changes are limited to the configured attempts, while reads and calls are not.
    fn may_ask(&self, now: Time, settings: &ClientSettings) -> bool {
        let Some(asked_at) = self.asked_at else { return true };
        let waited = now.since(asked_at) >= settings.attempt_time_out;
        waited && (!self.is_change() || self.attempts < settings.attempts.max(1))
    }

    /// A refusal is definite only for the first attempt, because an earlier attempt may have been applied.
    fn refused(&self, refusal: Refusal) -> Outcome {
        let is_open = self.is_change() && self.attempts > 1 && !broken(Mutation::DenyEarlierTry);
        if is_open { Outcome::Unknown } else { Outcome::Refused(refusal) }
    }

    fn timeout_outcome(&self) -> Outcome {
        match (self.attempts, self.is_change()) {
            (_, false) | (0, _) if self.corrupt => Outcome::Refused(Refusal::Corrupt),
            (0, _) => Outcome::Refused(Refusal::NoPrimary),
            (_, false) => Outcome::Refused(Refusal::NoAnswer),
            (_, true) => Outcome::Unknown,
        }
    }
}

#[cfg(test)]
mod tests;

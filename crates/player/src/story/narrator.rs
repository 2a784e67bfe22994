//! Reads a run's events, and picks the one moment that the caption reports.

use std::mem::{Discriminant, discriminant};

use replicarium_engine::replication::{Property, Version};
use replicarium_engine::sim::{GroupId, NodeId, OperationId, ServerId, Span, Time};
use replicarium_engine::world::{Cargo, Command, Event, EventKind, LossReason, MAIN_GROUP, MessageKind, OperationKind};
use replicarium_session::Session;
use replicarium_stage::scene::focus::Focus;

use super::Caption;
use super::beat::{Beat, Failure, Request, Topic, Update};
use super::catch_ups::CatchUps;
use super::elections::Elections;
use super::own_writes::OwnWrites;
use super::quorum_tracker::QuorumTracker;
use super::vocabulary::Vocabulary;

/// A summary follows this long after the last beat. It is longer than a failure detector's usual timeout, so that it
/// doesn't interrupt a failover.
pub(crate) const QUIET: Span = Span::from_millis(400);
/// After a jump in time, only so many events are read again.
const EVENTS_LIMIT: usize = 50_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    Visitor,
    /// Anything else that began before the visitor took over.
    Plan,
    /// A workload, since then.
    Background,
}

/// An operation that is under way.
#[derive(Clone)]
struct Operation {
    id: OperationId,
    is_followed: bool,
    origin: Origin,
    /// Whether a card shows it.
    has_arrived: bool,
    acknowledged_before: Option<Version>,
}

/// The update that the caption follows.
#[derive(Clone)]
struct Followed {
    operation: OperationId,
    update: Update,
    is_acked: bool,
}

/// Reads a run's events and picks the current beat. It depends only on the events up to now, so any moment has one
/// caption.
#[derive(Clone)]
pub(crate) struct Narrator {
    read: usize,
    beat: Beat,
    at: Time,
    /// Counts the beats.
    number: u64,
    operations: Vec<Operation>,
    followed: Option<Followed>,
    /// Whether the next background write is followed too: one is at the start, and after each of the first faults.
    follows_background: bool,
    faults: usize,
    is_restoring: bool,
    /// The kinds of event that were reported since the last fault, and aren't again.
    reported: Vec<Discriminant<EventKind>>,
    last_ack: Option<Time>,
    /// Whether a beat has shown that an ack allows the next update.
    has_shown_awaited_ack: bool,
    last_answerer: Option<ServerId>,
    /// The server of the last call that was served.
    last_server: Option<ServerId>,
    /// The newest acknowledged version of each file.
    acknowledged: Vec<Option<Version>>,
    primaries: Vec<(GroupId, ServerId)>,
    /// The servers whose takeover was reported since the last fault.
    successors: Vec<ServerId>,
    /// Only if each file has its own group.
    focus: Option<Focus>,
    catching_up: CatchUps,
    /// Only if the servers elect their own leader.
    elections: Option<Elections>,
    /// Only if operations wait for quorums.
    tracker: Option<QuorumTracker>,
    /// When the visitor ended the script.
    takeover: Option<Time>,
    own_writes: OwnWrites,
    /// A variation follows a story, whose reader knows the writes by their values.
    variation: Option<usize>,
}

impl Narrator {
    /// Reads a run up to now.
    pub(crate) fn new(session: &Session) -> Self {
        let mut narrator = Self {
            read: session.events().len().saturating_sub(EVENTS_LIMIT),
            beat: Beat::Opening,
            at: session.start(),
            number: 0,
            operations: Vec::new(),
            followed: None,
            follows_background: true,
            faults: 0,
            is_restoring: false,
            reported: Vec::new(),
            last_ack: None,
            has_shown_awaited_ack: false,
            last_answerer: None,
            last_server: None,
            acknowledged: Vec::new(),
            primaries: Vec::new(),
            successors: Vec::new(),
            focus: Focus::of(session),
            catching_up: CatchUps::default(),
            elections: session.consensus_view().map(|_| Elections::default()),
            tracker: session.description().has(Property::AnyMemberServes).then(QuorumTracker::default),
            takeover: None,
            variation: session.scenario().variation,
            own_writes: OwnWrites::default(),
        };
        narrator.read(session);
        narrator
    }

    pub(crate) fn beat(&self) -> &Beat {
        &self.beat
    }

    /// Grows with each beat.
    pub(crate) fn number(&self) -> u64 {
        self.number
    }

    /// When the last beat was.
    pub(crate) fn at(&self) -> Time {
        self.at
    }

    /// Whether an operation that the caption follows is under way.
    pub(crate) fn is_following(&self) -> bool {
        self.operations.iter().any(|operation| operation.is_followed)
    }

    pub(crate) fn has_shown_awaited_ack(&self) -> bool {
        self.has_shown_awaited_ack
    }

    pub(crate) fn has_elections(&self) -> bool {
        self.elections.is_some()
    }

    /// Whether the beat stays instead of a summary.
    pub(crate) fn is_lasting(&self) -> bool {
        self.beat.is_lasting() || self.conclusion() == Some(&self.beat)
    }

    fn conclusion(&self) -> Option<&Beat> {
        self.tracker.as_ref()?.conclusion.as_ref()
    }

    pub(crate) fn is_catching_up(&self) -> bool {
        !self.catching_up.is_empty()
    }

    /// Reads the new events; returns whether any of them can change the picture.
    pub(crate) fn read(&mut self, session: &Session) -> bool {
        let events = session.events();
        let mut has_changed = false;
        self.takeover = takeover_time(session);
        if events.len() > self.read {
            self.focus = Focus::of(session);
        }
        for event in events.skip(self.read) {
            if self.takeover.is_some_and(|at| event.at >= at) {
                self.drop_the_script();
            }
            self.note_arrival(&event);
            has_changed |=
                self.has_elections() || cargo(&event.kind).is_none_or(|one| one.kind != MessageKind::Heartbeat);
            if self.focus.is_some_and(|focus| focus.is_of_empty_group(&event.kind))
                && cargo(&event.kind).is_none_or(|cargo| cargo.file.is_none())
            {
                continue;
            }
            let is_narrated = event.at >= session.start() && self.is_shown(&event);
            let elections = if is_narrated { self.elections.as_mut() } else { None };
            let beat = elections.and_then(|elections| elections.read(&event));
            let follows = |id| self.operations.iter().any(|one| one.id == id && one.is_followed);
            let beat = beat.or_else(|| {
                if !session.description().has(Property::AnyMemberServes) {
                    return None;
                }
                self.tracker.as_mut()?.read(&event, session, follows)
            });
            let beat = beat.or_else(|| self.operation(&event, session)).or_else(|| self.message(&event));
            let beat = beat.or_else(|| self.fault(&event)).or_else(|| self.reaction(&event, session));
            // What a scenario sets up at its very start is part of its opening.
            let is_set_up = |beat: &Beat| {
                event.at == session.start() && matches!(beat, Beat::Other(_)) && self.takeover != Some(event.at)
            };
            if let Some(beat) = beat.filter(|beat| event.at >= session.start() && !is_set_up(beat)) {
                self.report(beat, event.at);
            }
        }
        self.read = events.len();
        let now = session.now();
        self.catching_up.expire(now);
        if !self.is_lasting() && !self.is_following() && !self.is_restoring && now.since(self.at) >= QUIET {
            self.report(self.conclusion().cloned().unwrap_or(Beat::Summary), self.at + QUIET);
        }
        has_changed
    }

    /// False for an event of a group whose roles are not on the stage.
    fn is_shown(&self, event: &Event) -> bool {
        self.focus.is_none_or(|focus| !focus.excludes(&event.kind))
    }

    /// Once the visitor has acted, the caption no longer follows what the script has begun.
    fn drop_the_script(&mut self) {
        for operation in self.operations.iter_mut().filter(|one| one.origin == Origin::Plan && one.is_followed) {
            operation.is_followed = false;
            self.followed.take_if(|followed| followed.operation == operation.id);
        }
    }

    fn note_arrival(&mut self, event: &Event) {
        let (EventKind::UpdateLogged { file, version, operation, .. }
        | EventKind::UpdateOnDisk { file, version, operation, .. }) = event.kind
        else {
            return;
        };
        let known = self.operations.iter_mut().find(|one| one.id == operation);
        let is_own = self.variation.is_some() || known.as_ref().is_some_and(|one| one.origin == Origin::Visitor);
        self.own_writes.add(file, version, operation, is_own);
        if let Some(known) = known {
            // The card of a peer shows only what is on its disk.
            known.has_arrived |= self.tracker.is_none() || matches!(event.kind, EventKind::UpdateOnDisk { .. });
        }
    }

    /// Whether no card shows this write yet, and its client still waits.
    pub(crate) fn is_in_flight(&self, write: OperationId) -> bool {
        self.operations.iter().any(|one| one.id == write && !one.has_arrived)
    }

    /// A caption of the current beat, in which the writes of a visitor who has taken over are named by their texts.
    pub(crate) fn with_texts(&self, caption: Caption, session: &Session) -> Caption {
        let is_of_update = matches!(self.beat, Beat::Update { .. } | Beat::Ack { .. } | Beat::Confirmed { .. });
        let followed = if is_of_update { self.followed.as_ref().map(|followed| followed.operation) } else { None };
        if self.takeover.is_some() || self.variation.is_some() {
            self.own_writes.name(caption, &self.beat, followed, session)
        } else {
            caption
        }
    }

    /// Puts the texts that the visitor wrote into any sentence about the run.
    pub(crate) fn text_with_texts(&self, text: &str, session: &Session) -> String {
        let caption = Caption::plain(Topic::Other, text);
        if self.takeover.is_some() { self.own_writes.name(caption, &Beat::Summary, None, session) } else { caption }
            .text()
    }

    /// Ends an operation that has failed. Only the visitor's own failures interrupt a request of the visitor's.
    fn is_failure_reported(&mut self, operation: OperationId, event: &Event) -> Option<bool> {
        let ended = self.end(operation)?;
        let is_own = |one: &Operation| self.takeover.is_some() && one.origin == Origin::Visitor;
        Some(ended.is_followed || is_own(&ended) || !self.operations.iter().any(is_own) && self.is_first(event))
    }

    fn report(&mut self, beat: Beat, at: Time) {
        let beat = if at == self.at { self.beat.merged(&beat).unwrap_or(beat) } else { beat };
        if at > self.at || beat.rank() >= self.beat.rank() {
            self.has_shown_awaited_ack |= matches!(beat, Beat::Update { after_ack: true, .. });
            self.beat = beat;
            self.at = at;
            self.number += 1;
        }
    }

    /// Whether this is the first event of its kind since the last fault.
    fn is_first(&mut self, event: &Event) -> bool {
        let kind = discriminant(&event.kind);
        let is_first = !self.reported.contains(&kind);
        if is_first {
            self.reported.push(kind);
        }
        is_first
    }

    fn end(&mut self, id: OperationId) -> Option<Operation> {
        let index = self.operations.iter().position(|operation| operation.id == id)?;
        Some(self.operations.swap_remove(index))
    }

    /// Whether the caption follows this operation, which is under way.
    pub(crate) fn follows(&self, id: OperationId) -> bool {
        self.operations.iter().any(|operation| operation.id == id && operation.is_followed)
    }

    fn operation(&mut self, event: &Event, session: &Session) -> Option<Beat> {
        match event.kind {
            EventKind::OperationStarted { operation, client, kind, file } => {
                let index = file.0 as usize;
                self.acknowledged.resize(self.acknowledged.len().max(index + 1), None);
                let is_chosen = self.follows_background
                    && !self.is_restoring
                    && kind != OperationKind::Read
                    && !self.is_following();
                let is_followed = event.at >= session.start() && (is_chosen || is_commanded(session, event.at));
                self.follows_background &= !is_followed;
                let acknowledged_before = self.acknowledged[index];
                let is_given = is_given(session, event.at);
                if is_given && self.takeover.is_some() {
                    // The caption is about the latest action.
                    self.operations.iter_mut().for_each(|earlier| earlier.is_followed = false);
                    self.followed = None;
                }
                self.operations.push(Operation {
                    id: operation,
                    is_followed,
                    origin: match self.takeover {
                        _ if is_given => Origin::Visitor,
                        Some(at) if event.at > at => Origin::Background,
                        _ => Origin::Plan,
                    },
                    has_arrived: false,
                    acknowledged_before,
                });
                // The first request travels while the opening caption is read.
                let is_early = self.beat == Beat::Opening
                    && event.at.since(session.start()) < Span::from_millis(5)
                    && !(is_given && self.takeover.is_some());
                let is_news = is_followed && (kind != OperationKind::Call || self.is_first(event) || is_given);
                (is_news && !is_early).then_some(Beat::Request(Request { operation, client, kind, file }))
            }
            EventKind::UpdateLogged { .. } | EventKind::UpdateAnswered { .. }
                if self.tracker.is_some() && Vocabulary::of(session.description()) != Vocabulary::Sites =>
            {
                None
            }
            EventKind::UpdateLogged { server, file, version, operation, .. } if self.follows(operation) => {
                let update = Update { server, file, version };
                let is_known = self.followed.as_ref().is_some_and(|followed| followed.operation == operation);
                if is_known {
                    return None;
                }
                self.followed = Some(Followed { operation, update, is_acked: false });
                Some(Beat::Update { update, to: Vec::new(), after_ack: self.last_ack == Some(event.at) })
            }
            EventKind::AckCounted { .. } => {
                self.last_ack = Some(event.at);
                None
            }
            EventKind::UpdateAnswered { server, file, version, operation, acks, .. } => {
                let is_overtaken = self.followed.as_ref().is_some_and(|followed| followed.operation > operation);
                let update = Update { server, file, version };
                (self.follows(operation) && !is_overtaken).then_some(Beat::Confirmed { update, acks })
            }
            EventKind::OperationDone { operation, kind, file, version, .. } => {
                let before = self.end(operation).and_then(|ended| ended.acknowledged_before);
                self.followed.iter_mut().for_each(|followed| followed.is_acked |= followed.operation == operation);
                let newest = self.acknowledged.get_mut(file.0 as usize)?;
                // Version numbers are used again after a loss, so only concurrent writes are ordered by them.
                let concurrent = if *newest == before { None } else { *newest };
                *newest = if kind == OperationKind::Delete { None } else { concurrent.max(Some(version)) };
                None
            }
            EventKind::OperationFound { operation, client, file, version, corrupt } => {
                let Operation { is_followed, acknowledged_before, .. } = self.end(operation)?;
                // A deletion since then explains why nothing was found.
                let newest = *self.acknowledged.get(file.0 as usize)?;
                let acknowledged = if newest >= acknowledged_before { acknowledged_before } else { None };
                let request = Request { operation, client, kind: OperationKind::Read, file };
                let gathered = self.tracker.as_mut().and_then(|tracker| tracker.end(operation));
                let beat = Beat::Read { request, found: version, acknowledged, is_corrupt: corrupt, gathered };
                let concludes = is_followed && session.description().compares_copies();
                if concludes && let Some(tracker) = self.tracker.as_mut() {
                    tracker.conclusion = Some(beat.clone());
                }
                (is_followed || (beat.is_lasting() && self.is_first(event))).then_some(beat)
            }
            EventKind::OperationServed { operation, client, file } => {
                let request = Request { operation, client, kind: OperationKind::Call, file };
                let is_other = std::mem::replace(&mut self.last_server, self.last_answerer) != self.last_answerer;
                let is_news = self.is_first(event) || is_other || matches!(self.beat, Beat::Request(_));
                (self.end(operation)?.is_followed && is_news)
                    .then_some(Beat::Served { request, by: self.last_answerer })
            }
            EventKind::OperationRetried { operation, with_key: true, .. } => {
                (self.follows(operation) && self.is_first(event)).then(|| Beat::Other(event.clone()))
            }
            EventKind::OperationRefused { operation, client, kind, file, refusal } => {
                let is_reported = self.is_failure_reported(operation, event)?;
                is_reported.then_some(Beat::Refused(Request { operation, client, kind, file }, refusal))
            }
            EventKind::OperationUnknown { operation, client, kind, file } => {
                let is_reported = self.is_failure_reported(operation, event)?;
                is_reported.then_some(Beat::Unanswered(Request { operation, client, kind, file }))
            }
            _ => None,
        }
    }

    fn message(&mut self, event: &Event) -> Option<Beat> {
        match event.kind {
            EventKind::MessageReceived { from: NodeId::Server(server), to: NodeId::Client(_), .. } => {
                self.last_answerer = Some(server);
                None
            }
            EventKind::MessageLost { cargo, reason: LossReason::BadLink | LossReason::Dropped, .. } => {
                (cargo.file.is_some() && self.is_first(event)).then(|| Beat::Other(event.clone()))
            }
            EventKind::MessageSent { from: NodeId::Server(from), to: NodeId::Server(to), cargo, .. } => {
                let is_about =
                    |update: &Update| (cargo.file, cargo.version) == (Some(update.file), Some(update.version));
                match (cargo.kind, &mut self.beat) {
                    (MessageKind::Update, Beat::Update { update, to: receivers, .. })
                        if update.server == from && is_about(update) && event.at == self.at =>
                    {
                        receivers.push(to);
                        None
                    }
                    (MessageKind::Update | MessageKind::FullCopy, _) => self.catching_up.on_sent(from, to, cargo.group),
                    (MessageKind::Ack, _) if self.elections.is_none() => {
                        let followed = self.followed.as_mut().filter(|one| !one.is_acked && is_about(&one.update))?;
                        followed.is_acked = true;
                        Some(Beat::Ack { update: Update { server: from, ..followed.update }, to: to.into() })
                    }
                    _ => None,
                }
            }
            _ => None,
        }
    }

    /// The beat for an event that a command or a fault caused directly.
    fn fault(&mut self, event: &Event) -> Option<Beat> {
        let beat = match event.kind {
            EventKind::ServerKilled { server } => Beat::Failure(vec![server], Failure::Killed),
            EventKind::ServerCrashed { server, .. } => Beat::Failure(vec![server], Failure::Crashed),
            EventKind::ServerPaused { server } => Beat::Failure(vec![server], Failure::Paused),
            EventKind::DiskWiped { server } => Beat::Failure(vec![server], Failure::Wiped),
            EventKind::ZoneFailed { zone } => Beat::ZoneOutage(vec![zone]),
            EventKind::ServerAdded { server, .. } => Beat::Added(server),
            EventKind::ServerRestarted { server, with_empty_disk } => {
                Beat::Restarted { server, is_empty: with_empty_disk }
            }
            EventKind::ServerLeaves { .. }
            | EventKind::RemovalWaits { .. }
            | EventKind::CopiesPlaced { .. }
            | EventKind::ServerResumed { .. }
            | EventKind::CopyRotted { .. }
            | EventKind::DiskChanged { .. }
            | EventKind::ClockSkewed { .. }
            | EventKind::LinkCut { .. }
            | EventKind::LinkCutOneWay { .. }
            | EventKind::LinkHealed { .. }
            | EventKind::LinkChanged { .. }
            | EventKind::Partitioned { .. }
            | EventKind::AllHealed
            | EventKind::CoordinatorCrashed { .. }
            | EventKind::CoordinatorRestarted { .. }
            | EventKind::PromotionAsked { .. }
            | EventKind::TimeoutForced { .. }
            | EventKind::DropAsked { .. }
            | EventKind::TransferAsked { .. }
            | EventKind::ConfigurationForced { .. }
            | EventKind::BackupBroken { .. }
            | EventKind::BackupRepaired { .. }
            | EventKind::BackupDestroyed { .. }
            | EventKind::PolicyChanged { .. } => Beat::Other(event.clone()),
            _ => return None,
        };
        match beat {
            Beat::Failure(ref servers, _) => {
                let server = servers[0];
                // Acks that are still under way would distract from the failure.
                self.followed.iter_mut().for_each(|followed| followed.is_acked = true);
                self.catching_up.cancel(server);
            }
            Beat::Added(server) | Beat::Restarted { server, .. } => self.begin_catch_up(server, None, event.at),
            _ => {}
        }
        self.reported.clear();
        self.successors.clear();
        self.elections = self.elections.take().map(|_| Elections::default());
        self.tracker.iter_mut().for_each(QuorumTracker::on_fault);
        self.faults += 1;
        self.follows_background |= self.faults <= 3;
        Some(beat)
    }

    fn begin_catch_up(&mut self, server: ServerId, group: Option<GroupId>, at: Time) {
        if !self.has_elections() && self.tracker.is_none() {
            self.catching_up.begin(server, group, at);
        }
    }

    /// The beat for the cluster's reaction to a fault.
    fn reaction(&mut self, event: &Event, session: &Session) -> Option<Beat> {
        let beat = match event.kind {
            EventKind::BecamePrimary { server, group, epoch } => {
                let before = self.primaries.iter().position(|(known, _)| *known == group);
                let before = before.map(|index| self.primaries.swap_remove(index).1);
                self.primaries.push((group, server));
                if self.is_shown(event) {
                    self.catching_up.cancel(server);
                }
                let services = &session.settings().services;
                let all_serve = group != MAIN_GROUP
                    && self.focus.is_none()
                    && !services.is_empty()
                    && services.iter().all(|one| one.protocol.all_answer());
                if before.is_none_or(|before| before == server) || all_serve || session.concerns_nobody(event) {
                    return None;
                }
                // Files with groups of their own may fail over to different servers.
                if self.focus.is_some() {
                    let is_news = !self.successors.contains(&server);
                    self.successors.push(server);
                    return is_news.then_some(Beat::Takeover(server, group, epoch));
                }
                Beat::Takeover(server, group, epoch)
            }
            EventKind::InSyncChanged { ref servers, group } => {
                let is_shown = self.is_shown(event);
                return self.catching_up.on_in_sync(servers, group, is_shown);
            }
            EventKind::RepairStarted { server, group } => {
                self.begin_catch_up(server, self.focus.map(|_| group), event.at);
                return None;
            }
            _ if !self.is_shown(event) => return None,
            EventKind::GroupDropped { group, .. } if self.focus.is_some() && group != MAIN_GROUP => {
                Beat::Other(event.clone())
            }
            EventKind::RestoreStarted { .. } | EventKind::RestoreFinished { .. } | EventKind::RestoreFailed { .. } => {
                self.is_restoring = matches!(event.kind, EventKind::RestoreStarted { .. });
                self.tracker.iter_mut().for_each(QuorumTracker::on_fault);
                return Some(Beat::Other(event.clone()));
            }
            EventKind::Suspected { server } => Beat::Suspected(server),
            EventKind::NoCandidate { .. } => Beat::NoCandidate,
            EventKind::WaitsForOperator { .. } => Beat::WaitsForOperator,
            EventKind::SteppedDown { group, .. } | EventKind::Fenced { group, .. }
                if self.focus.is_none() && is_rebalancing(group, session) =>
            {
                return None;
            }
            EventKind::SteppedDown { server, .. } if !session.concerns_nobody(event) => Beat::SteppedDown(server),
            EventKind::Fenced { server, from: from @ NodeId::Server(_), .. } => Beat::Fenced { server, from },
            EventKind::Truncated { server, count, .. } => Beat::Discarded(server, count),
            EventKind::ServerRemoved { .. }
            | EventKind::BackupTaken { .. }
            | EventKind::BackupFailed { .. }
            | EventKind::GivenUp { .. }
            | EventKind::WentAsync { .. }
            | EventKind::BackInSync { .. }
            | EventKind::RotFound { .. }
            | EventKind::RotRepaired { .. }
            | EventKind::RequestRepeated { .. } => Beat::Other(event.clone()),
            _ => return None,
        };
        self.is_first(event).then_some(beat)
    }
}

fn cargo(kind: &EventKind) -> Option<&Cargo> {
    match kind {
        EventKind::MessageSent { cargo, .. } | EventKind::MessageReceived { cargo, .. } => Some(cargo),
        _ => None,
    }
}

pub(super) fn is_operation(command: &Command) -> bool {
    matches!(
        command,
        Command::ByClient { .. }
            | Command::WithOptions { .. }
            | Command::Write { .. }
            | Command::Read { .. }
            | Command::Delete { .. }
            | Command::Call { .. }
    )
}

/// When the visitor ended the scenario's script, if that has happened by now.
pub(crate) fn takeover_time(session: &Session) -> Option<Time> {
    session.commands()[..session.given()].iter().find(|timed| timed.command == Command::EndPlan).map(|timed| timed.at)
}

/// Whether the visitor asked for an operation at this time.
fn is_given(session: &Session, at: Time) -> bool {
    session.commands().iter().any(|timed| timed.at == at && is_operation(&timed.command))
}

/// Whether the visitor or the scenario did, as opposed to a background workload.
fn is_commanded(session: &Session, at: Time) -> bool {
    let clock = Time::ZERO + at.since(session.start());
    is_given(session, at)
        || session.scenario().plan.iter().any(|timed| timed.at == clock && is_operation(&timed.command))
}

/// Without any suspicion, a group of the ring changes its primary only because its files move.
fn is_rebalancing(group: GroupId, session: &Session) -> bool {
    group != MAIN_GROUP
        && !session.events().incidents().iter().any(|event| matches!(event.kind, EventKind::Suspected { .. }))
}

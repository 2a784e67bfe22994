//! One run of a schedule. Each write has a key of its own, so a later write can't hide a loss.

use std::ops::Range;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{Content, FileId, NodeId, OperationId, ServerId, Span, Time};
use replicarium_engine::world::{Command, Direction, EventKind, FileRequest, MAIN_GROUP};

use super::super::fault::{ClientSide, partition};
use super::deployment::{Deployment, HOLD_LIMIT};
use super::impact::{DataLoss, WriteOutage};
use super::schedules::{Action, LONGEST_WARM_UP, Schedule};
use crate::analysis::experiment::lag;
use crate::analysis::experiment::moment::Moment;
use crate::session::Session;

const STEPS_PER_SLICE: usize = 500;
/// The time limit of a wait for an event of the write under test.
const EVENT_WAIT: Span = Span::from_millis(50);
/// Separates a response from the fault, so that a story can show one after the other.
const INSTANT: Span = Span::from_micros(1);

pub(super) struct Write {
    /// The index of its action.
    pub action: usize,
    /// None if the client could not even send it.
    pub sent: Option<(OperationId, FileId)>,
    pub started: Time,
    pub acknowledged: Option<Time>,
}

pub(super) struct Trial {
    pub session: Session,
    pub schedule: Schedule,
    pub writes: Vec<Write>,
    /// The faults and repairs that took effect, with their commands' positions in the session.
    pub applied: Vec<(Time, Action, Range<usize>)>,
    /// How many of the awaited moments came.
    pub moments: usize,
    next: usize,
    deadline: Option<Time>,
}

impl Trial {
    pub(super) fn new(deployment: &Deployment, schedule: Schedule) -> Self {
        let session = deployment.session.clone();
        Self { session, schedule, writes: Vec::new(), applied: Vec::new(), moments: 0, next: 0, deadline: None }
    }

    /// Does one small unit of work, and returns whether the trial has ended.
    pub(super) fn step(&mut self, deployment: &Deployment) -> bool {
        let Some(&action) = self.schedule.actions.get(self.next) else { return true };
        match action {
            Action::Wait(span) => self.wait(action, span),
            Action::AwaitMoment | Action::AwaitResponse => self.wait(action, EVENT_WAIT),
            Action::AwaitRestore if self.session.is_restoring() => self.wait(action, HOLD_LIMIT),
            Action::Write => self.write(None),
            Action::WriteUnderTest => {
                self.write(deployment.preset.words.leader.is_empty().then_some(deployment.primary));
            }
            _ => {
                let first = self.session.commands().len();
                for command in self.commands(deployment, action) {
                    // A refused command is not recorded, so the action is not told either.
                    self.session.apply(command).ok();
                }
                let commands = first..self.session.commands().len();
                if !commands.is_empty() {
                    self.applied.push((self.session.now(), action, commands));
                }
            }
        }
        self.next += usize::from(self.deadline.is_none());
        false
    }

    fn write(&mut self, via: Option<ServerId>) {
        let session = &mut self.session;
        let (Some((.., placement)), NodeId::Client(client)) = (session.scenario.files.first(), session.world.client())
        else {
            return;
        };
        let file = format!("order {}", self.writes.len() + 1);
        let request = FileRequest::Write { file, content: Content::new(b"Paid."), placement: *placement };
        let command = Command::ByClient { client, via, request };
        let known = session.events().len();
        session.apply(if via.is_some() { command } else { command.plain().into_owned() }).ok();
        let sent = session.events().skip(known).iter().find_map(|event| match event.kind {
            EventKind::OperationStarted { operation, file, .. } => Some((operation, file)),
            _ => None,
        });
        self.writes.push(Write { action: self.next, sent, started: session.now(), acknowledged: None });
    }

    fn wait(&mut self, action: Action, limit: Span) {
        let deadline = *self.deadline.get_or_insert(self.session.now() + limit);
        let last = self.writes.last().and_then(|write| write.sent);
        let group = last.and_then(|(_, file)| self.session.world.group_of(file)).unwrap_or(MAIN_GROUP);
        let (mut done, mut has_come) = (Vec::new(), false);
        self.session.run_until(deadline, STEPS_PER_SLICE, |kind| {
            if let EventKind::OperationDone { operation, file, .. } = kind {
                done.push(Some((*operation, *file)));
            }
            has_come |= match action {
                Action::AwaitMoment => Moment::of(kind, group).is_some(),
                Action::AwaitRestore => {
                    matches!(kind, EventKind::RestoreFinished { .. } | EventKind::RestoreFailed { .. })
                }
                _ => false,
            };
            has_come || !done.is_empty()
        });
        let now = self.session.now();
        for write in self.writes.iter_mut().filter(|write| done.contains(&write.sent)) {
            write.acknowledged = Some(now);
        }
        self.moments += usize::from(has_come && action == Action::AwaitMoment);
        if has_come || now >= deadline {
            self.deadline = None;
        } else if action == Action::AwaitResponse && done.contains(&last) {
            self.deadline = Some(now + INSTANT);
        }
    }

    fn commands(&self, deployment: &Deployment, action: Action) -> Vec<Command> {
        let (world, server) = (&self.session.world, deployment.primary);
        let (replicas, last) = (deployment.replicas.iter().copied(), deployment.replicas.last().copied());
        match action {
            Action::Lag(spared) => lag::commands(server, &deployment.replicas, spared),
            Action::EndLag | Action::Heal => vec![Command::HealAll],
            Action::CrashProcess => vec![Command::CrashProcess { server }],
            Action::Destroy(server) => vec![Command::Kill { server }],
            Action::DestroyAll => world.servers().map(|server| Command::Kill { server }).collect(),
            Action::CutPower => world.servers().map(|server| Command::Crash { server }).collect(),
            Action::IsolatePrimary(client) => partition(vec![server.into()], client, world.client()),
            Action::IsolateReplicas => {
                vec![Command::Partition { side: replicas.map(NodeId::Server).collect(), direction: Direction::Both }]
            }
            Action::IsolateLastReplica => {
                partition(last.map(NodeId::Server).into_iter().collect(), ClientSide::Outside, world.client())
            }
            Action::CrashOthers => world
                .servers()
                .filter(|server| Some(*server) != last)
                .map(|server| Command::CrashProcess { server })
                .collect(),
            Action::DeleteAll => {
                world.files().map(|file| Command::Delete { file: world.file_name(file).to_owned() }).collect()
            }
            Action::Promote => {
                let best = replicas.rev().max_by_key(|replica| world.copies_in_memory(*replica, MAIN_GROUP).len());
                best.map(|server| Command::Promote { server }).into_iter().collect()
            }
            Action::Rebuild => vec![Command::Wipe { server }],
            Action::Restart => world
                .servers()
                .filter(|server| !world.is_up(*server))
                .map(|server| Command::Restart { server })
                .collect(),
            Action::Restore if !deployment.backups.is_empty() && self.is_old_data_gone() => {
                let to = self.time_of(Action::DeleteAll).map(|at| (at - INSTANT).since(self.session.start()));
                vec![Command::Restore { backup: None, to }]
            }
            _ => Vec::new(),
        }
    }

    pub(super) fn time_of(&self, wanted: Action) -> Option<Time> {
        self.applied.iter().find(|(_, action, _)| *action == wanted).map(|(at, ..)| *at)
    }

    /// Whether the leader lacks a file or, without a leader, every server does.
    fn is_gone(&self, file: FileId) -> bool {
        let world = &self.session.world;
        let (Some(description), Some(group)) = (world.describe(file), world.group_of(file)) else { return true };
        match description.leader {
            Some(leader) => world.copy_in_memory(leader, group, file).is_none_or(|copy| copy.content.is_none()),
            None => description.holders.iter().flat_map(|holder| &holder.copies).all(|copy| copy.content.is_none()),
        }
    }

    fn is_old_data_gone(&self) -> bool {
        self.session.world.files().next().is_none_or(|file| self.is_gone(file))
    }

    /// The writes that the application takes for done, each with its file if that is gone.
    fn promised(&self, deployment: &Deployment) -> Vec<(&Write, Option<FileId>)> {
        let is_promised = |write: &&Write| write.acknowledged.is_some() || deployment.preset.is_fire_and_forget;
        let gone = |write: &Write| write.sent.map(|(_, file)| file).filter(|file| self.is_gone(*file));
        self.writes.iter().filter(is_promised).map(|write| (write, gone(write))).collect()
    }

    pub(super) fn lost_files(&self, deployment: &Deployment) -> Vec<FileId> {
        let old = self.session.world.files().next().filter(|file| self.is_gone(*file));
        old.into_iter().chain(self.promised(deployment).into_iter().filter_map(|(_, gone)| gone)).collect()
    }

    /// The loss, and the actions of the writes that show it.
    pub(super) fn loss(&self, deployment: &Deployment) -> (DataLoss, Vec<usize>) {
        if self.is_old_data_gone() {
            return (DataLoss::Everything, Vec::new());
        }
        let promised = self.promised(deployment);
        let series =
            promised.split(|(_, gone)| gone.is_none()).filter_map(|lost| Some((lost.first()?.0, lost.last()?.0)));
        let Some((first, last)) = series.max_by_key(|(first, last)| last.started.since(first.started)) else {
            return (DataLoss::NotFound, Vec::new());
        };
        // No timeout has ended the series if it lasts for most of the cut.
        let is_unbounded = self.time_of(Action::Heal).is_some()
            && last.started.since(first.started).as_micros() > deployment.hold().as_micros() / 4 * 3;
        // The writes before the fault could not fill the interval between two syncs, and all of them are lost.
        let unsynced = Span::from_micros(deployment.preset.unsynced_micros);
        let is_since_sync = first.action == 0 && unsynced > LONGEST_WARM_UP && unsynced.as_micros() < u64::MAX;
        match self.time_of(Action::Restore).and(deployment.backup_interval()) {
            Some(interval) => (DataLoss::SinceBackup(interval), vec![last.action]),
            None if is_since_sync => (DataLoss::SinceSync(unsynced), vec![first.action, last.action]),
            None if is_unbounded => (DataLoss::WhileCutOff, vec![first.action, last.action]),
            None => (DataLoss::Writes(last.started.since(first.started)), vec![first.action, last.action]),
        }
    }

    /// The worst outage, and the actions of the writes with which it begins and ends.
    pub(super) fn outage(&self) -> (WriteOutage, Vec<usize>) {
        let repair = |(at, action, _): &(Time, Action, _)| match action {
            Action::Promote => Some((*at, WriteOutage::UntilPromotion)),
            Action::Heal => Some((*at, WriteOutage::UntilHealed)),
            Action::Restart => Some((*at, WriteOutage::UntilRestart)),
            _ => None,
        };
        let repairs: Vec<_> = self.applied.iter().filter_map(repair).collect();
        let restore = self.time_of(Action::Restore).map(|_| WriteOutage::UntilRestore);
        let mut worst = (restore.unwrap_or_default(), Vec::new());
        let has_failed =
            |write: &&Write| write.sent.is_some_and(|(operation, _)| self.session.world.failure(operation).is_some());
        let last_failed = self.writes.iter().rfind(has_failed);
        let mut next_ack: Option<(Time, usize)> = None;
        for write in self.writes.iter().rev() {
            next_ack = next_ack.into_iter().chain(write.acknowledged.map(|at| (at, write.action))).min();
            let outage = WriteOutage::of(write.started, next_ack.map(|(at, _)| at), &repairs);
            let counts = self.schedule.measures_outage || outage == WriteOutage::Indefinite;
            if counts && outage >= worst.0 && outage != WriteOutage::NotFound {
                worst = (
                    outage,
                    vec![write.action, next_ack.map_or(last_failed.unwrap_or(write).action, |(_, action)| action)],
                );
            }
        }
        worst
    }

    /// Why the last write failed, as a clause.
    pub(super) fn last_failure(&self) -> Option<String> {
        let failure = self.session.world.failure(self.writes.last()?.sent?.0)?;
        Some(self.session.named(failure.in_the_past()))
    }
}

//! One run of a list of actions in a copy of a world.

use std::ops::Range;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{ClientId, Content, FileId, NodeId, OperationId, ServerId, Span, Time};
use replicarium_engine::world::{Command, Event, EventKind, FileRequest, MAIN_GROUP, Placement, World};
use replicarium_scenario::TimedCommand;

use super::files::is_old_data_gone;
use super::moment::WritePhase;
use super::repair::repair_of_link;
use super::settling::{STEPS_PER_SLICE, Settling};

/// A write that a client is to make.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    /// None for a new file each time, so that a later write can't hide a loss.
    pub file: Option<String>,
    pub placement: Placement,
    pub content: &'static [u8],
    pub client: ClientId,
    /// The only server that the client asks.
    pub via: Option<ServerId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Write(Request),
    Wait(Span),
    /// With a time limit.
    Await(Awaited, Span),
    Settle,
    /// Commands, and a sentence that describes them.
    Apply(Vec<Command>, String),
    /// Nothing from a server reaches these others. A message that has been sent outlives its sender, so without lag
    /// even an asynchronous primary would seem to lose nothing.
    Lag(ServerId, Vec<ServerId>),
    EndLag,
    /// Promotes the one that has the most files.
    Promote(Vec<ServerId>),
    DeleteAll,
    /// Restarts or resumes servers.
    Restart(Vec<ServerId>),
    /// Only if there is a backup, and the old data is gone. After a deletion, it restores the moment before.
    Restore,
    /// The experiment replaces it with the restart of all stopped servers: at once, and with this pause in every order.
    Recover(Option<Span>),
    /// The experiment judges the trial here too.
    Check,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Awaited {
    /// Any moment in the group of the last write.
    WritePhase,
    /// An election begins there, or a server becomes its leader.
    Failover,
    /// A server sends the ack of the write with this index. Without it, the trial is abandoned.
    Ack(usize),
    /// The last so many writes have ended.
    Responses(usize),
    Restore,
}

/// What became of a request.
#[derive(Clone, Debug)]
pub(crate) struct Write {
    /// The index of its action.
    pub action: usize,
    /// None if the client could not even send it.
    pub sent: Option<(OperationId, FileId)>,
    pub started: Time,
    /// When a server sent its ack, and which.
    pub answered: Option<(Time, ServerId)>,
    /// When the client received the ack.
    pub acknowledged: Option<Time>,
    /// The disks that had it when the ack was sent.
    pub(super) stored: Vec<ServerId>,
    has_ended: bool,
}

/// An action that took effect.
#[derive(Clone, Debug)]
pub(crate) struct Applied {
    pub at: Time,
    /// Its index.
    pub action: usize,
    /// The commands that the world accepted.
    pub commands: Vec<Command>,
}

/// Which trial of an experiment it is.
#[derive(Clone, Debug, Default)]
pub(crate) struct Variant {
    /// The index of the failure's course.
    pub course: usize,
    pub is_lagging: bool,
    pub(super) is_at_ack: bool,
    /// The actions from the writes under test up to the course.
    pub onset: Range<usize>,
}

#[derive(Clone, Debug)]
pub(crate) struct Trial {
    pub world: World,
    pub start: Time,
    pub actions: Vec<Action>,
    pub variant: Variant,
    pub writes: Vec<Write>,
    pub applied: Vec<Applied>,
    /// The times of the moments that came during waits for an event.
    pub(super) moments: Vec<Time>,
    pub(super) is_abandoned: bool,
    next: usize,
    deadline: Option<Time>,
    settling: Option<Settling>,
}

impl Trial {
    pub(crate) fn new(world: &World, actions: Vec<Action>) -> Self {
        Self {
            world: world.clone(),
            start: world.now(),
            actions,
            variant: Variant::default(),
            writes: Vec::new(),
            applied: Vec::new(),
            moments: Vec::new(),
            is_abandoned: false,
            next: 0,
            deadline: None,
            settling: None,
        }
    }

    pub(crate) fn then(&mut self, actions: impl IntoIterator<Item = Action>) {
        self.actions.extend(actions);
    }

    pub(super) fn next_action(&self) -> Option<&Action> {
        self.actions.get(self.next)
    }

    /// A copy with these actions in place of the next one.
    pub(super) fn with_next(&self, actions: Vec<Action>) -> Self {
        let mut copy = self.clone();
        copy.actions.splice(self.next..=self.next, actions);
        copy
    }

    /// The commands of the actions in a range, with their times.
    pub(crate) fn commands(&self, actions: Range<usize>) -> impl Iterator<Item = TimedCommand> + '_ {
        let applied = self.applied.iter().filter(move |applied| actions.contains(&applied.action));
        applied.flat_map(|Applied { at, commands, .. }| {
            commands.iter().map(|command| TimedCommand { at: *at, command: command.clone() })
        })
    }

    /// When it first gave such a command.
    pub(crate) fn time_of(&self, is_it: fn(&Command) -> bool) -> Option<Time> {
        self.applied.iter().find(|applied| applied.commands.iter().any(is_it)).map(|applied| applied.at)
    }

    /// Does one small unit of work, and returns whether the trial has ended.
    pub(crate) fn step(&mut self) -> bool {
        if self.is_abandoned {
            return true;
        }
        let is_done = match self.actions.get(self.next) {
            None => return true,
            Some(&Action::Wait(span)) => self.wait(None, span),
            Some(&Action::Await(awaited, limit)) => self.wait(Some(awaited), limit),
            Some(Action::Settle) => {
                self.settling.get_or_insert_with(|| Settling::new(&self.world)).step(&mut self.world)
            }
            Some(_) => {
                self.apply();
                true
            }
        };
        if is_done {
            self.next += 1;
            self.deadline = None;
            self.settling = None;
        }
        false
    }

    fn apply(&mut self) {
        let at = self.world.now();
        let action = self.next;
        let mut commands = self.commands_of(&self.actions[action]);
        let mut sent = None;
        commands.retain(|command| {
            // What is due comes first, as it does when a session repeats the command.
            self.world.advance(at);
            self.observe(None);
            let is_accepted = self.world.apply(command.clone()).is_ok();
            sent = self.world.fresh_events().iter().find_map(|event| match event.kind {
                EventKind::OperationStarted { operation, file, .. } => Some((operation, file)),
                _ => None,
            });
            is_accepted
        });
        if let Action::Write(_) = self.actions[action] {
            self.writes.push(Write {
                action,
                sent,
                started: at,
                answered: None,
                acknowledged: None,
                stored: Vec::new(),
                has_ended: sent.is_none(),
            });
        }
        self.observe(None);
        if !commands.is_empty() {
            self.applied.push(Applied { at, action, commands });
        }
    }

    fn commands_of(&self, action: &Action) -> Vec<Command> {
        let world = &self.world;
        match action {
            Action::Write(Request { file, placement, content, client, via }) => {
                let file = file.clone().unwrap_or_else(|| format!("order {}", self.writes.len() + 1));
                let request = FileRequest::Write { file, content: Content::new(content), placement: *placement };
                let command = Command::ByClient { client: *client, via: *via, request };
                vec![if via.is_none() && world.client() == NodeId::Client(*client) {
                    command.plain().into_owned()
                } else {
                    command
                }]
            }
            Action::Apply(commands, _) => commands.clone(),
            Action::Lag(server, others) => {
                others.iter().map(|other| Command::CutOneWay { from: (*server).into(), to: (*other).into() }).collect()
            }
            Action::EndLag => {
                let lags =
                    self.applied.iter().filter(|applied| matches!(self.actions[applied.action], Action::Lag(..)));
                lags.flat_map(|lag| &lag.commands).filter_map(repair_of_link).collect()
            }
            Action::Promote(servers) => {
                let best = servers.iter().rev().max_by_key(|server| world.copies_in_memory(**server, MAIN_GROUP).len());
                best.map(|&server| Command::Promote { server }).into_iter().collect()
            }
            Action::DeleteAll => {
                world.files().map(|file| Command::Delete { file: world.file_name(file).to_owned() }).collect()
            }
            Action::Restart(servers) => {
                servers.iter().flat_map(|&server| [Command::Resume { server }, Command::Restart { server }]).collect()
            }
            Action::Restore if !world.backups().is_empty() && is_old_data_gone(world) => {
                let deleted = self.time_of(|command| matches!(command, Command::Delete { .. }));
                vec![Command::Restore {
                    backup: None,
                    to: deleted.map(|at| (at - Span::from_micros(1)).since(self.start)),
                }]
            }
            _ => Vec::new(),
        }
    }

    /// Returns whether the wait is over. It always ends with a whole instant.
    fn wait(&mut self, awaited: Option<Awaited>, limit: Span) -> bool {
        let mut deadline = self.deadline.unwrap_or(self.world.now() + limit);
        for _ in 0..STEPS_PER_SLICE {
            let has_come = self.observe(awaited);
            if has_come {
                deadline = self.world.now();
            }
            if self.world.next_at().is_none_or(|at| at > deadline) {
                self.world.advance(deadline);
                self.is_abandoned = matches!(awaited, Some(Awaited::Ack(_))) && !has_come;
                return true;
            }
            self.world.step();
        }
        self.deadline = Some(deadline);
        false
    }

    /// Reads the new events, and returns whether what is awaited has come.
    fn observe(&mut self, awaited: Option<Awaited>) -> bool {
        let last = if awaited.is_some() { self.writes.last().and_then(|write| write.sent) } else { None };
        let group = last.and_then(|(_, file)| self.world.group_of(file));
        let mut is_moment = false;
        let mut is_failover = false;
        for event in self.world.fresh_events() {
            record(&mut self.writes, event);
            let moment = group.and_then(|group| WritePhase::new(&event.kind, group));
            is_moment |= moment.is_some();
            is_failover |= matches!(moment, Some((WritePhase::Election | WritePhase::NewLeader, _)));
        }
        self.world.drop_events();
        if is_moment && self.moments.last() != Some(&self.world.now()) {
            self.moments.push(self.world.now());
        }
        match awaited {
            None => false,
            Some(Awaited::WritePhase) => is_moment,
            Some(Awaited::Failover) => is_failover,
            Some(Awaited::Ack(index)) => self.writes.get(index).is_some_and(|write| write.answered.is_some()),
            Some(Awaited::Responses(count)) => self.writes.iter().rev().take(count).all(|write| write.has_ended),
            Some(Awaited::Restore) => !self.world.is_restoring(),
        }
    }
}

fn record(writes: &mut [Write], event: &Event) {
    let (EventKind::UpdateAnswered { operation, .. }
    | EventKind::UpdateOnDisk { operation, .. }
    | EventKind::OperationDone { operation, .. }
    | EventKind::OperationRefused { operation, .. }
    | EventKind::OperationUnknown { operation, .. }) = event.kind
    else {
        return;
    };
    let Some(write) = writes.iter_mut().rfind(|write| write.sent.is_some_and(|(sent, _)| sent == operation)) else {
        return;
    };
    match event.kind {
        EventKind::UpdateAnswered { server, .. } => write.answered = write.answered.or(Some((event.at, server))),
        EventKind::UpdateOnDisk { server, .. } => {
            if write.answered.is_none_or(|(at, _)| at == event.at) {
                write.stored.push(server);
            }
        }
        EventKind::OperationDone { .. } => {
            write.acknowledged = Some(event.at);
            write.has_ended = true;
        }
        _ => write.has_ended = true,
    }
}

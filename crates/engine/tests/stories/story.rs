//! A world after some actions, with what its user knows: the values that the file may have, and its wanted copies.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Copy, ProtocolKind};
use replicarium_engine::sim::{Content, FileId, GroupId, OperationId, ServerId, Span, ZoneId};
use replicarium_engine::world::{
    BackupAction, BackupSettings, Command, CopyCount, Direction, Placement, ReadFrom, World, WorldSettings,
};

use crate::action::Action;
use crate::state::ServerState;

const NAME: &str = "a";
const BACKUP: &str = "vault";

/// Enough for a failover, the wait for a killed server, a repair and a hand-over, one after the other.
const SETTLING_TIME: Span = Span::from_millis(2_500);

/// The number of the write whose content the file has, or none if it doesn't exist.
pub type Value = Option<u8>;

pub fn value_of(copy: &Copy) -> Value {
    copy.content.as_ref().map(|content| content.bytes()[0])
}

/// What a client gets if it reads the file and then writes it.
#[derive(Clone, Copy)]
pub struct Probe {
    pub read: Result<Value, NoAnswer>,
    pub can_write: bool,
}

#[derive(Clone, Copy)]
pub struct NoAnswer;

impl Probe {
    pub fn is_available(self) -> bool {
        self.read.is_ok() && self.can_write
    }
}

#[derive(Clone)]
pub struct Story {
    pub world: World,
    pub text: String,
    pub copies: CopyCount,
    /// The server that the last change of the copies has named.
    pub named: Option<ServerId>,
    /// The values that a read may return.
    pub possible: BTreeSet<Value>,
    /// The values that a restore may bring back.
    pub backed_up: BTreeSet<Value>,
    pub has_restored: bool,
    /// Whether no server was named, away for a while, or added.
    pub had_free_choice: bool,
    /// Whether the disks have ever lacked a value that the file may have had.
    pub was_destroyed: bool,
    /// The actions since the cluster last settled.
    pub recent: Vec<Action>,
    /// The servers at that time.
    pub settled_servers: Vec<ServerState>,
    /// The changes that are neither acknowledged nor refused.
    open: Vec<(OperationId, Value)>,
    writes: u8,
}

impl Story {
    pub fn new(protocol: ProtocolKind, zones: &[u8], first: Placement) -> Self {
        let mut settings =
            WorldSettings { servers: zones.iter().copied().map(ZoneId).collect(), ..WorldSettings::default() };
        settings.policy.files = protocol;
        settings.policy.control.repair_after = Span::from_millis(500);
        settings.coordinators = settings.needs_coordinator().into();
        settings.clients[0].attempts = 10;
        settings.clients[0].time_out = Span::from_millis(1_500);
        let mut backup = BackupSettings::new(BACKUP);
        backup.every = Some(Span::from_millis(86_400_000));
        let mut story = Self {
            world: World::new(settings, 1).with_backups(vec![backup]),
            text: format!("zones {zones:?}, {first:?}:"),
            copies: first.copies(),
            named: None,
            possible: BTreeSet::from([Some(0)]),
            backed_up: BTreeSet::from([Some(0)]),
            has_restored: false,
            had_free_choice: true,
            was_destroyed: false,
            recent: Vec::new(),
            settled_servers: Vec::new(),
            open: Vec::new(),
            writes: 0,
        };
        story.world.apply(write(0, first.adjustable())).expect("the file is valid");
        story = story.settled();
        story.world.begin_backups();
        story
    }

    pub fn file(&self) -> FileId {
        self.world.files().next().expect("the file was written")
    }

    pub fn group(&self) -> GroupId {
        self.world.group_of(self.file()).expect("the file was written")
    }

    pub fn copy_on(&self, server: ServerId) -> Option<&Copy> {
        self.world.copy_on_disk(server, self.group(), self.file())
    }

    /// Whether each value that the file may have is on some disk.
    pub fn is_on_disk(&self) -> bool {
        let stored: BTreeSet<Value> =
            self.world.servers().filter_map(|server| self.copy_on(server)).map(value_of).collect();
        self.possible.is_subset(&stored)
    }

    pub fn is_lost(&self) -> bool {
        !self.world.ledger_row(self.file()).verdict.is_intact()
    }

    pub fn wanted_copies(&self) -> usize {
        match self.copies {
            CopyCount::Exactly(count) => count.into(),
            CopyCount::EveryServer => self.world.servers().filter(|server| self.world.is_staying(*server)).count(),
        }
    }

    /// The story with one more action, unless the world refuses it.
    pub fn with(&self, action: Action) -> Option<Self> {
        let command = self.command(action)?;
        let mut next = self.clone();
        if let Command::SetCopies { copies, server, .. } = command {
            next.named = server;
            next.copies = copies;
        }
        if let Some(operation) = next.world.apply(command).ok()? {
            next.writes += 1;
            next.open.push((operation, (action == Action::Write).then_some(next.writes)));
        }
        next.was_destroyed |= !next.is_on_disk();
        next.had_free_choice &= !matches!(
            action,
            Action::MoveCopy(_) | Action::Crash(_) | Action::Restart(_) | Action::CutOff(_) | Action::Add
        );
        next.recent.push(action);
        write!(next.text, " {action:?}").expect("a string has room");
        Some(next)
    }

    fn command(&self, action: Action) -> Option<Command> {
        let file = NAME.to_owned();
        let count = u8::try_from(self.wanted_copies()).ok()?;
        Some(match action {
            Action::Write => write(self.writes + 1, Placement::EveryServer),
            Action::Delete => Command::Delete { file },
            Action::MoreCopies => Command::SetCopies { file, copies: CopyCount::Exactly(count + 1), server: None },
            Action::FewerCopies => Command::SetCopies { file, copies: CopyCount::Exactly(count - 1), server: None },
            Action::MoveCopy(server) => Command::SetCopies { file, copies: self.copies, server: Some(server) },
            Action::Kill(server) => Command::Kill { server },
            Action::Crash(server) => Command::Crash { server },
            Action::Restart(server) => Command::Restart { server },
            Action::CutOff(server) => Command::Partition { side: vec![server.into()], direction: Direction::Both },
            Action::Heal => Command::HealAll,
            Action::Add => Command::AddServer { zone: None },
            Action::Remove(server) => Command::RemoveServer { server },
            Action::BackUp => Command::Backup { backup: BACKUP.to_owned(), action: BackupAction::Snapshot },
            Action::Restore => Command::Restore { backup: None, to: None },
        })
    }

    pub fn is_settled(&self) -> bool {
        self.recent.is_empty()
    }

    /// The story after the cluster has done all that it does by itself.
    pub fn settled(&self) -> Self {
        let mut next = self.clone();
        while next.world.is_restoring() {
            next.world.step();
            next.world.drop_events();
        }
        let end = next.world.now() + SETTLING_TIME;
        while next.world.now() < end {
            next.world.step();
            next.world.drop_events();
        }
        next.update_values();
        next.recent.clear();
        next.settled_servers = ServerState::all(&next);
        next.text += " …";
        next
    }

    /// Changes that were sent together may take effect in any order, and one without an answer at any later time.
    fn update_values(&mut self) {
        let outcome = |operation: &OperationId| self.world.outcome_of(*operation);
        let is_done = |operation: &OperationId| matches!(outcome(operation), Some(Outcome::Done(_)));
        self.open.retain(|(operation, _)| !matches!(outcome(operation), Some(Outcome::Refused(_))));
        let open = self.open.iter().map(|(_, value)| *value);
        if self.recent.contains(&Action::BackUp) {
            self.backed_up.extend(self.possible.iter().copied().chain(open.clone()));
        }
        let restores = self.recent.contains(&Action::Restore);
        let is_restored = restores && self.world.recoveries().last().is_some_and(|last| last.failure.is_none());
        if is_restored || self.open.iter().any(|(operation, _)| is_done(operation)) {
            self.possible.clear();
        }
        self.possible.extend(open);
        if restores {
            self.possible.extend(&self.backed_up);
            self.has_restored = true;
        }
        self.open.retain(|(operation, _)| !is_done(operation));
    }

    /// Sends real requests to a clone of the world.
    pub fn probe(&self) -> Probe {
        let mut world = self.world.clone();
        let read = match request(&mut world, Command::Read { file: NAME.to_owned(), from: ReadFrom::Primary }) {
            Outcome::Found(copy) => Ok(copy.as_ref().and_then(value_of)),
            _ => Err(NoAnswer),
        };
        let written = request(&mut world, write(u8::MAX, Placement::EveryServer));
        Probe { read, can_write: matches!(written, Outcome::Done(_)) }
    }
}

fn write(number: u8, placement: Placement) -> Command {
    Command::Write { file: NAME.to_owned(), content: Content::new(&[number]), placement }
}

fn request(world: &mut World, command: Command) -> Outcome {
    let operation = world.apply(command).expect("it is valid").expect("it is a request");
    loop {
        if let Some(outcome) = world.outcome_of(operation) {
            return outcome.clone();
        }
        world.step();
        world.drop_events();
    }
}

//! A world after some actions, watched by the invariant checker and by a model of each file.

use std::collections::BTreeSet;
use std::fmt;

use replicarium_engine::check::{Checker, Oracle as _};
use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Copy, GroupPlacement, ProtocolKind};
use replicarium_engine::sim::{Content, DiskCondition, FileId, OperationId, ServerId, Span, Time, ZoneId};
use replicarium_engine::world::{
    BackupAction, BackupSettings, Command, CopyCount, Direction, EventKind, Placement, ReadFrom, ServiceSettings,
    World, WorldSettings,
};

use crate::action::{Action, OnFile, OnServer};
use crate::model::{FileModel, value_of};
use crate::start::{Start, Subject, data_shards};
use crate::state::ServerState;

const NAMES: [&str; 2] = ["a", "b"];
const BACKUP: &str = "vault";

/// Longer than the wait for a killed server.
const IDLE_TIME: Span = Span::from_millis(600);
/// Longer than the pause between two hand-overs, than a chain's wait for one of several new servers, than the interval
/// of anti-entropy, and than the wait for a killed instance.
const IDLE_TIME_OF_MOVES: Span = Span::from_millis(1_100);
/// A cluster that never rests gets time for a failover, the wait for a killed server, a repair and a hand-over.
const SETTLING_ROUNDS: u64 = 4;

/// What a client gets if it reads a file and then writes it.
#[derive(Clone)]
pub struct Probe {
    pub read: Result<Option<Copy>, NoAnswer>,
    /// Whether both succeed. A file that is on no disk only has to take the write.
    pub is_available: bool,
}

#[derive(Clone, Copy)]
pub struct NoAnswer;

#[derive(Clone)]
pub struct Story {
    pub start: Start,
    pub actions: Vec<Action>,
    pub world: World,
    pub checker: Checker,
    pub files: Vec<FileModel>,
    pub cut_off: BTreeSet<ServerId>,
    pub killed: BTreeSet<ServerId>,
    /// Whether a restore has written a value that its snapshot can't have had.
    pub has_wrong_restore: bool,
    /// The servers when the cluster last settled, as the first file saw them.
    pub settled_servers: Vec<ServerState>,
    /// When something last happened that may lead to more.
    active_at: Time,
    writes: u8,
}

impl Story {
    pub fn new(start: Start) -> Self {
        let servers = start.zones.bytes().map(|letter| ZoneId(letter - b'A')).collect();
        let mut settings = WorldSettings { servers, ..WorldSettings::default() };
        let data_shards = data_shards(start.protocol);
        let protocol = if data_shards.is_some() { "erasure" } else { start.protocol };
        settings.policy.files = ProtocolKind::for_files(protocol).expect("the protocol exists");
        settings.policy.control.repair_after = Span::from_millis(500);
        if let Some(Subject::Service(mode)) = start.subjects().next() {
            let protocol = ProtocolKind::service(mode).expect("the mode exists");
            settings.services.push(ServiceSettings {
                name: NAMES[0].to_owned(),
                protocol,
                servers: vec![ServerId(1), ServerId(2)],
            });
        }
        settings.coordinators = settings.needs_coordinator().into();
        settings.clients[0].attempts = 10;
        settings.clients[0].time_out = Span::from_millis(1_500);
        if let Some(data_shards) = data_shards {
            settings.policy.erasure.data_shards = data_shards.into();
            // A write of shards waits for stragglers in each of its phases, and an earlier retry would compete with it.
            settings.clients[0].attempt_time_out = Span::from_millis(450);
        }
        let mut backup = BackupSettings::new(BACKUP);
        backup.keep = 1;
        let world = World::new(settings, start.seed).with_backups(vec![backup]);
        let mut story = Self {
            start,
            actions: Vec::new(),
            world: if start.is_quiet { world.with_always_awake_files(0) } else { world },
            checker: Checker::default(),
            files: Vec::new(),
            cut_off: BTreeSet::new(),
            killed: BTreeSet::new(),
            has_wrong_restore: false,
            settled_servers: Vec::new(),
            active_at: Time::ZERO,
            writes: 0,
        };
        for ((id, name), subject) in (0..).map(FileId).zip(NAMES).zip(start.subjects()) {
            story.files.push(FileModel::new(name, id, subject));
            if let Subject::File(placement) = subject {
                assert!(story.apply(write(name, 0, placement)));
            }
        }
        if start.has_website() {
            assert!(story.apply(crate::website::add(NAMES[0])));
        }
        story.settle();
        story.world.begin_backups();
        story.observe();
        story
    }

    /// The story with one more action, unless the world refuses it.
    pub fn with(&self, action: Action) -> Option<Self> {
        let mut next = self.clone();
        match action {
            Action::Settle => next.settle(),
            Action::Wait(milliseconds) => next.run_until(self.world.now() + Span::from_millis(milliseconds)),
            _ => next.apply(self.command(action)?).then_some(())?,
        }
        for file in next.files.iter_mut().filter(|file| !file.is_service()) {
            let was_free =
                || if self.is_settled() { crate::copies::has_free_choice(self, file) } else { file.had_free_choice };
            file.had_free_choice = file.is_adjustable() && !action.limits_choice() && was_free();
            // A snapshot of a settled cluster holds what a read returns.
            if action == Action::BackUp
                && self.is_settled()
                && next.world.backups()[0].point != self.world.backups()[0].point
                && !next.world.backups()[0].missing.contains(&file.id)
                && !file.is_eventually_consistent(&self.world)
                && let Ok(copy) = self.read(file)
            {
                file.backed_up = BTreeSet::from([copy.and_then(|copy| value_of(copy.content.as_ref()))]);
            }
        }
        if let Action::Server(OnServer::CutOff, server) = action {
            next.cut_off.insert(server);
        }
        next.actions.push(action);
        Some(next)
    }

    /// Returns whether the world has accepted the command.
    pub fn apply(&mut self, command: Command) -> bool {
        for model in &mut self.files {
            match &command {
                Command::Kill { server } => model.before_kill(&self.world, *server),
                Command::SetCopies { file, copies, server } if file == model.name => {
                    model.named = *server;
                    model.copies = *copies;
                }
                _ => {}
            }
        }
        match command {
            Command::HealAll => self.cut_off.clear(),
            Command::Kill { server } => self.killed.extend([server]),
            Command::Restart { server } => self.killed.retain(|other| *other != server),
            _ => {}
        }
        self.writes += u8::from(matches!(command, Command::Write { .. }));
        let is_accepted = self.world.apply(command).is_ok();
        self.active_at = self.world.now();
        self.observe();
        is_accepted
    }

    fn command(&self, action: Action) -> Option<Command> {
        Some(match action {
            Action::File(action, name) => self.file_command(action, name)?,
            Action::Website(action) => crate::website::command(self, action)?,
            Action::Server(action, server) => server_command(action, server),
            Action::MoveCopy(name, server) => {
                Command::SetCopies { file: name.to_owned(), copies: self.file(name).copies, server: Some(server) }
            }
            Action::CutLink(server, second) => Command::CutLink { first: server.into(), second },
            Action::Heal => Command::HealAll,
            Action::Add => Command::AddServer { zone: None },
            Action::BackUp => Command::Backup { backup: BACKUP.to_owned(), action: BackupAction::Snapshot },
            Action::RestoreAll => Command::Restore { backup: None, to: None },
            Action::Wait(_) | Action::Settle => return None,
        })
    }

    fn file_command(&self, action: OnFile, name: &str) -> Option<Command> {
        let file = name.to_owned();
        let count = u8::try_from(self.file(name).wanted_copies(&self.world)).ok()?;
        Some(match action {
            OnFile::Write => write(name, self.writes, Placement::EveryServer),
            OnFile::Delete => Command::Delete { file },
            OnFile::MoreCopies => Command::SetCopies { file, copies: CopyCount::Exactly(count + 1), server: None },
            OnFile::FewerCopies => Command::SetCopies { file, copies: CopyCount::Exactly(count - 1), server: None },
            OnFile::Restore => Command::RestoreFile { file, backup: None, to: None },
        })
    }

    pub fn file(&self, name: &str) -> &FileModel {
        self.files.iter().find(|file| file.name == name).expect("the story has the file")
    }

    /// The actions since the cluster last settled.
    pub fn recent(&self) -> &[Action] {
        self.actions.rsplit(|action| *action == Action::Settle).next().unwrap_or_default()
    }

    pub fn is_settled(&self) -> bool {
        self.recent().is_empty()
    }

    pub fn settled(&self) -> Self {
        self.with(Action::Settle).expect("time always passes")
    }

    /// Lets the cluster do all that it does by itself.
    pub fn settle(&mut self) {
        while self.is_busy() {
            self.step();
        }
        let start = self.world.now();
        let end = |story: &Self| {
            (start + Span::from_micros(story.idle_time().as_micros() * SETTLING_ROUNDS))
                .min(story.active_at + story.idle_time())
        };
        while self.world.now() < end(self) {
            self.run_until(end(self));
        }
        self.settled_servers = ServerState::all(self, &self.files[0]);
    }

    fn idle_time(&self) -> Span {
        let world = &self.world;
        let must_hand_over = |group| {
            let leader = world.group_status(group).and_then(|status| status.leader);
            leader.is_some_and(|leader| match world.group_spec(group).map(|spec| &spec.placement) {
                Some(GroupPlacement::Adjustable(assigned)) => !assigned.contains(&leader),
                Some(GroupPlacement::Fixed(servers)) if !servers.contains(&leader) => true,
                _ => !world.is_staying(leader),
            })
        };
        let has_queue = |group| world.membership(group).is_some_and(|members| members.joining.len() > 1);
        if crate::website::has_killed_instance(self)
            || world
                .groups()
                .into_iter()
                .any(|group| must_hand_over(group) || has_queue(group) || world.description(group).waits_for_quorums())
        {
            IDLE_TIME_OF_MOVES
        } else {
            IDLE_TIME
        }
    }

    fn is_busy(&self) -> bool {
        let mut changes = self.files.iter().flat_map(|file| &file.changes);
        self.world.is_restoring() || changes.any(|change| self.world.is_pending(change.operation))
    }

    pub fn run_until(&mut self, end: Time) {
        while self.world.next_at().is_some_and(|next| next <= end) {
            self.step();
        }
        self.world.advance(end);
    }

    fn step(&mut self) {
        self.world.step();
        // Only a restore starts a change without a command.
        for event in self.world.fresh_events() {
            if let EventKind::OperationStarted { operation, file, .. } = event.kind {
                let file = &mut self.files[file.0 as usize];
                self.has_wrong_restore |= !file.backed_up.contains(&value_of(self.world.written_by(operation)));
                file.on_restore_write(operation);
            }
        }
        self.observe();
    }

    fn observe(&mut self) {
        self.checker.observe(&self.world, self.world.fresh_events());
        for event in self.world.fresh_events().iter().filter(|event| !is_traffic(&event.kind)) {
            self.active_at = event.at;
            self.files.iter_mut().for_each(|file| file.observe(&self.world, &event.kind));
            if self.start.is_traced {
                println!("    {} {:?}", event.at, event.kind);
            }
        }
        self.world.drop_events();
    }

    /// Whether the disks have too little of a file to put any version together.
    pub fn is_on_no_disk(&self, file: &FileModel) -> bool {
        !file.is_service() && file.stored(&self.world).next().is_none()
    }

    /// Sends a real read to a clone of the world.
    pub fn read(&self, file: &FileModel) -> Result<Option<Copy>, NoAnswer> {
        read(&mut self.world.clone(), file.name)
    }

    /// Sends real requests to a clone of the world.
    pub fn probe(&self, file: &FileModel) -> Probe {
        let mut world = self.world.clone();
        if file.is_service() {
            let outcome = request(&mut world, Command::Call { service: file.name.to_owned() }).1;
            return Probe { is_available: outcome == Outcome::Served, read: Ok(None) };
        }
        let read = read(&mut world, file.name);
        let write = write(file.name, u8::MAX, Placement::EveryServer);
        let is_readable = read.is_ok() || self.is_on_no_disk(file);
        Probe { is_available: is_readable && matches!(request(&mut world, write).1, Outcome::Done(_)), read }
    }
}

impl fmt::Display for Story {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:", self.start)?;
        self.actions.iter().try_for_each(|action| write!(formatter, " {action}"))
    }
}

fn is_traffic(event: &EventKind) -> bool {
    matches!(event, EventKind::MessageSent { .. } | EventKind::MessageReceived { .. } | EventKind::MessageLost { .. })
}

fn server_command(action: OnServer, server: ServerId) -> Command {
    let healthy = DiskCondition::default();
    match action {
        OnServer::Kill => Command::Kill { server },
        OnServer::Crash => Command::Crash { server },
        OnServer::Restart => Command::Restart { server },
        OnServer::CutOff => Command::Partition { side: vec![server.into()], direction: Direction::Both },
        OnServer::Remove => Command::RemoveServer { server },
        OnServer::Promote => Command::Promote { server },
        OnServer::StallDisk => Command::SetDisk { server, condition: DiskCondition::STALLED },
        OnServer::FillDisk => Command::SetDisk { server, condition: DiskCondition { full: true, ..healthy } },
        OnServer::RepairDisk => Command::SetDisk { server, condition: healthy },
        OnServer::Pause => Command::Pause { server },
        OnServer::Resume => Command::Resume { server },
    }
}

fn write(name: &str, number: u8, placement: Placement) -> Command {
    Command::Write { file: name.to_owned(), content: Content::new(&[number]), placement }
}

fn read(world: &mut World, name: &str) -> Result<Option<Copy>, NoAnswer> {
    match request(world, Command::Read { file: name.to_owned(), from: ReadFrom::Primary }) {
        (read, Outcome::Found(copy)) => {
            Ok(world.siblings(read).iter().max_by_key(|one| one.write.operation).cloned().or(copy))
        }
        _ => Err(NoAnswer),
    }
}

pub fn request(world: &mut World, command: Command) -> (OperationId, Outcome) {
    let operation = world.apply(command).expect("it is valid").expect("it is a request");
    loop {
        if let Some(outcome) = world.outcome_of(operation) {
            return (operation, outcome.clone());
        }
        world.step();
        world.drop_events();
    }
}

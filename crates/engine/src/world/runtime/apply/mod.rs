//! Validates and applies commands.

mod faults;
mod files;
mod network;
mod rules;
mod servers;

use thiserror::Error;

use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::ProtocolKind;
use crate::sim::{
    ClientId, CoordinatorId, DRIFT_LIMIT_PPM, NodeId, OperationId, SERVERS_LIMIT, ServerId, Span, Time, ZoneId,
};
use crate::world::command::{Command, FileRequest};
use crate::world::engine::{CLIENT, World};
use crate::world::state::budget::CONTENTS_LIMIT_BYTES;
use crate::world::state::operations::Requester;
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

/// The maximum number of file names in a world.
pub const FILES_LIMIT: usize = 100_000;
/// The maximum number of files whose copies can change. Each has a group of its own.
const ADJUSTABLE_FILES_LIMIT: usize = 1_000;
/// The maximum file size, in bytes: 4 MiB.
pub const FILE_SIZE_LIMIT_BYTES: u64 = crate::client::CONTENT_LIMIT_BYTES;
/// The longest file name, in characters.
pub const FILE_NAME_LIMIT: usize = 60;
/// The maximum slowdown of a disk or a link.
pub const SLOW_FACTOR_LIMIT: u16 = 1_000;
/// The maximum clock offset, in microseconds: an hour.
pub const CLOCK_OFFSET_LIMIT_US: i64 = 3_600_000_000;

/// The maximum workload rate, in hundredths of an operation per second: 10,000 per second.
pub const WORKLOAD_RATE_LIMIT_HUNDREDTHS: u32 = 1_000_000;

/// Why a command was refused; nothing was changed.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[allow(missing_docs, reason = "each message says what its fields mean")]
pub enum CommandError {
    #[error("there is no server {0}")]
    NoSuchServer(ServerId),
    #[error("there is no link between {first} and {second}")]
    NoSuchLink { first: NodeId, second: NodeId },
    #[error("the link between {first} and {second} is already cut")]
    AlreadyCut { first: NodeId, second: NodeId },
    #[error("the link between {first} and {second} is not cut")]
    NotCut { first: NodeId, second: NodeId },
    #[error("the link from {from} to {to} is already cut")]
    AlreadyCutOneWay { from: NodeId, to: NodeId },
    #[error("there is no node {0}")]
    NoSuchNode(NodeId),
    #[error("a partition needs at least one node on each side")]
    OneSided,
    #[error("there is no cut or degraded link to restore")]
    NothingToHeal,
    #[error("no server in {0} is up")]
    ZoneIsDown(ZoneId),
    #[error("no server in {0} has crashed")]
    ZoneIsUp(ZoneId),
    #[error("{0} is not paused")]
    NotPaused(ServerId),
    #[error("{server} has no copy of {file} on disk to corrupt")]
    NoCopyToRot { server: ServerId, file: String },
    #[error("a rate is given in parts per 1000, so {0} is too high")]
    BadRate(u16),
    #[error("a disk or a link can be slowed down by a factor of 1 to {SLOW_FACTOR_LIMIT}, not {0}")]
    BadSlowFactor(u16),
    #[error("clock drift can be at most {DRIFT_LIMIT_PPM} parts per million, not {0}")]
    BadDrift(i32),
    #[error("a clock offset can be at most an hour, not {0} microseconds")]
    BadOffset(i64),
    #[error("{0} is already up")]
    CoordinatorUp(CoordinatorId),
    #[error("{0} is already down")]
    CoordinatorDown(CoordinatorId),
    #[error("there is no service named {0}")]
    NoSuchService(String),
    #[error("{0} is a service, not a file")]
    IsAService(String),
    #[error("a file must have 1 to {limit} copies, not {0}", limit = u8::MAX)]
    BadFactor(u8),
    #[error("{0} is already leaving")]
    AlreadyLeaving(ServerId),
    #[error("{0} is already up")]
    AlreadyUp(ServerId),
    #[error("{0} is already down")]
    AlreadyDown(ServerId),
    #[error("{0} is not running; restart or resume it first")]
    Down(ServerId),
    #[error("there is no file named {0}")]
    NoSuchFile(String),
    #[error("a file name must have 1 to {FILE_NAME_LIMIT} characters and no control characters")]
    BadName,
    #[error("the file has {size_bytes} bytes; at most {FILE_SIZE_LIMIT_BYTES} are allowed")]
    TooBig { size_bytes: u64 },
    #[error("a run can write at most {CONTENTS_LIMIT_BYTES} bytes in total")]
    TooManyBytes,
    #[error("a cluster can have at most {FILES_LIMIT} files")]
    TooManyFiles,
    #[error("a cluster can have at most {SERVERS_LIMIT} servers")]
    TooManyServers,
    #[error("{server} has the only copy of {file}; delete that file first, or kill the server to lose it")]
    OnlyCopy { server: ServerId, file: String },
    #[error(
        "no other in-sync server has all the data on {0}; bring back the servers that are down or cut off, and let them catch up first"
    )]
    OnlyInSync(ServerId),
    #[error("a cluster needs at least one server")]
    LastServer,
    #[error("the policy already has these settings")]
    SamePolicy,
    #[error("no write could ever get {acks} acks, because the number of other servers is {others}")]
    TooManyAcks { acks: usize, others: usize },
    #[error("the cluster can't run if you set {0}")]
    BadRule(String),
    #[error("{} has no setting {rule}{}", .protocol.title(), instead(*.protocol))]
    NoSuchRule { rule: &'static str, protocol: ProtocolKind },
    #[error("a workload's rate must be 0 to {} operations per second", WORKLOAD_RATE_LIMIT_HUNDREDTHS / 100)]
    BadWorkloadRate,
    #[error("a percentage can be at most 100 %, not {0} %")]
    BadPercent(u8),
    #[error(
        "chaos needs at least one kind of fault, with no kind listed twice, and is limited to 600 faults of each \
         kind per minute, ten minutes and 10,000 faults in total"
    )]
    BadChaos,
    #[error("chaos is not running")]
    NoChaos,
    #[error("there is no {0}")]
    NoSuchClient(ClientId),
    #[error("{0} already has this workload")]
    SameWorkload(ClientId),
    #[error("simulated time can't run backwards")]
    TimeWentBack,
    #[error("{0} has no election timer; only a follower or a candidate in a group that elects its leader has one")]
    NoElectionTimer(ServerId),
    #[error("leadership can only be transferred from a running leader to another voter, so not to {0} now")]
    NoTransfer(ServerId),
    #[error("that message is not in flight from {from} to {to}")]
    NotInFlight { from: NodeId, to: NodeId },
    #[error("{0}")]
    ImpossibleSetting(String),
    #[error(
        "{file} would be lost without {server}; wait until its other servers have rebuilt it (bring back any that are down, and read the file to start that), or kill the server to lose it"
    )]
    StillNeeded { server: ServerId, file: String },
    #[error("{0} has no power; restore it, or restart one of its servers, before you add a server there")]
    NoPower(ZoneId),
    #[error(
        "a configuration can only be forced in a group that elects its leader, and {0} is in no such group that needs it"
    )]
    NothingToForce(ServerId),
    #[error("the cluster has no backups; add [[backups]] to its scenario")]
    NoBackups,
    #[error("there is no backup named {}", crate::text::quoted(.0))]
    NoSuchBackup(String),
    #[error("the backup {0} is empty")]
    BackupEmpty(String),
    #[error("the backup {0} is unavailable until its server or zone is back and a client can reach it")]
    BackupUnavailable(String),
    #[error("the backup {backup} only goes back to {}", crate::notation::exact(*.oldest))]
    BackupTooRecent { backup: String, oldest: Span },
    #[error("the backup {0} is already broken")]
    BackupAlreadyBroken(String),
    #[error("the backup {0} is not broken")]
    BackupNotBroken(String),
    #[error("a restore can't go to a time in the future")]
    RestoreToFuture,
    #[error("a restore is running; wait until it ends")]
    Restoring,
    #[error(
        "the copies of {0} were fixed when it was created; rerun with more copies, or with adjustable = true for that file"
    )]
    NotAdjustable(String),
    #[error("the protocol of {0} has no leader that could add or remove a copy safely; rerun with more copies")]
    FixedMembers(String),
    #[error("{file} needs at least {needed} copies, because a write has to reach that many servers")]
    TooFewCopies { file: String, needed: usize },
    #[error("{server} already has a place for {file}; name another server for the new copy")]
    HasCopy { server: ServerId, file: String },
    #[error("{server} has no copy of {file} to give up; name a server that has one")]
    HasNoCopy { server: ServerId, file: String },
    #[error("no running server can take over {file} from {server}; restart or add one first")]
    NoFreeServer { server: ServerId, file: String },
    #[error("a cluster can have at most {ADJUSTABLE_FILES_LIMIT} adjustable files")]
    TooManyAdjustableFiles,
    #[error("{0} is not in the backup, or did not exist at that time; name another backup or time")]
    NotInBackup(String),
}

/// Lists a protocol's changeable settings, as a suffix for the error about an unknown one.
fn instead(protocol: ProtocolKind) -> String {
    match protocol.changeable().as_slice() {
        [] => String::new(),
        [one] => format!("; it has {one}"),
        [first @ .., last] => format!("; it has {} and {last}", first.join(", ")),
    }
}

impl World {
    /// Applies a command now. Returns the client operation that it started, if any.
    ///
    /// # Errors
    /// If the command is not possible in the current state. Nothing changes then.
    pub fn apply(&mut self, command: Command) -> Result<Option<OperationId>, CommandError> {
        self.apply_as(CLIENT, command)
    }

    /// Like [`Self::apply`], with this client sending any request.
    ///
    /// # Errors
    /// If the command is not possible in the current state. Nothing changes then.
    pub fn apply_as(&mut self, client: ClientId, command: Command) -> Result<Option<OperationId>, CommandError> {
        self.log.set_cause(None);
        match command {
            Command::Write { file, content, placement } => {
                self.request(client.into(), None, FileRequest::Write { file, content, placement })
            }
            Command::Read { file, from } => self.request(client.into(), None, FileRequest::Read { file, from }),
            Command::Delete { file } => self.request(client.into(), None, FileRequest::Delete { file }),
            Command::ByClient { client, via, request } => {
                self.clients.get(client).ok_or(CommandError::NoSuchClient(client))?;
                self.request(client.into(), via, request)
            }
            Command::WithOptions { client, via, request, options } => {
                self.clients.get(client).ok_or(CommandError::NoSuchClient(client))?;
                self.check_options(&request, options)?;
                self.request(Requester { client, options }, via, request)
            }
            Command::Call { service } => self.call(client, &service).map(Some),
            // The plan belongs to the session.
            Command::EndPlan => Ok(None),
            command => {
                let assigns_copies = matches!(command, Command::SetCopies { .. } | Command::RemoveServer { .. });
                let is_about_one_file = matches!(command, Command::SetCopies { .. });
                self.record_all_discarded();
                self.operate(command)?;
                if !is_about_one_file {
                    self.wake_all_groups();
                }
                // Any fault or repair may change which servers can take a copy.
                if !assigns_copies {
                    self.reassign_copies(None);
                }
                self.check_restore_source();
                Ok(None)
            }
        }
    }

    /// Applies an operator's action or a fault.
    fn operate(&mut self, command: Command) -> Result<(), CommandError> {
        match command {
            // `apply_as` handles these.
            Command::Write { .. }
            | Command::Read { .. }
            | Command::Delete { .. }
            | Command::Call { .. }
            | Command::EndPlan
            | Command::ByClient { .. }
            | Command::WithOptions { .. } => Ok(()),
            Command::AddServer { zone } => self.add_server(zone),
            Command::RemoveServer { server } => self.remove_server(server),
            Command::SetCopies { file, copies, server } => self.set_copies(self.find_file(&file)?, copies, server),
            Command::Crash { server } => self.crash(server),
            Command::CrashProcess { server } => self.crash_process(server),
            Command::Kill { server } => self.kill(server),
            Command::Restart { server } => self.restart(server),
            Command::Pause { server } => self.pause(server),
            Command::Resume { server } => self.resume(server),
            Command::Wipe { server } => self.wipe(server),
            Command::Rot { server, file, bit } => self.rot(server, &file, bit),
            Command::SetDisk { server, condition } => self.set_disk(server, condition),
            Command::SkewClock { server, offset_us, drift_ppm } => self.skew_clock(server, offset_us, drift_ppm),
            Command::ZoneOutage { zone } => self.zone_outage(zone),
            Command::ZoneReturn { zone } => self.zone_return(zone),
            Command::CrashCoordinator { node } => self.crash_coordinator(node),
            Command::RestartCoordinator { node } => self.restart_coordinator(node),
            Command::Promote { server } => self.promote(server),
            Command::SetPolicy { changes } => self.set_policy(changes),
            Command::SetWorkload { client, rate_per_second_hundredths, read_percent } => {
                self.set_workload(client, rate_per_second_hundredths, read_percent)
            }
            Command::BeginChaos { faults, span } => self.begin_chaos(&faults, span),
            Command::EndChaos => self.end_chaos(),
            Command::Restore { backup, to } => self.start_restore(None, backup.as_deref(), to),
            Command::RestoreFile { file, backup, to } => {
                self.start_restore(Some(self.find_file(&file)?), backup.as_deref(), to)
            }
            Command::Backup { backup, action } => self.change_backup(backup, action),
            Command::ForceTimeout { server } => self.check_up(server).and_then(|()| self.force_timeout(server)),
            Command::ForceConfiguration { server } => {
                self.check_up(server).and_then(|()| self.force_configuration(server))
            }
            Command::DropMessage { from, to, message } => self.drop_message(from, to, message),
            Command::CutLink { .. }
            | Command::CutOneWay { .. }
            | Command::HealLink { .. }
            | Command::HealAll
            | Command::Partition { .. }
            | Command::SetLink { .. } => self.apply_to_network(command),
        }
    }

    /// When a write first exceeded the run's content budget, if one has.
    #[must_use]
    pub fn out_of_room_at(&self) -> Option<Time> {
        self.contents.ran_out_at()
    }

    /// Whether a write has exceeded the run's content budget.
    #[must_use]
    pub fn is_out_of_room(&self) -> bool {
        self.out_of_room_at().is_some()
    }

    /// Records that a write was skipped because of the content budget, so the run no longer follows its plan.
    pub fn run_out_of_room(&mut self) {
        self.contents.run_out(self.now);
    }

    /// Records that a planned command was refused. There is no caller to return the error to, so it becomes an event.
    pub fn record_refusal(&mut self, command: String, reason: &CommandError) {
        self.log.set_cause(None);
        self.emit(EventKind::CommandRefused { command, reason: reason.to_string() });
    }

    /// Charges a new content to the budget, if it fits.
    pub(crate) fn reserve_bytes(&mut self, size_bytes: u64) -> Result<(), CommandError> {
        if self.contents.spend(size_bytes) { Ok(()) } else { Err(CommandError::TooManyBytes) }
    }

    fn status(&self, server: ServerId) -> Result<ServerStatus, CommandError> {
        self.servers.get(server).map(Server::status).ok_or(CommandError::NoSuchServer(server))
    }

    fn server_mut(&mut self, server: ServerId) -> Result<&mut Server, CommandError> {
        self.servers.get_mut(server).ok_or(CommandError::NoSuchServer(server))
    }

    fn check_up(&self, server: ServerId) -> Result<(), CommandError> {
        if self.status(server)? == ServerStatus::Up { Ok(()) } else { Err(CommandError::Down(server)) }
    }

    fn promote(&mut self, server: ServerId) -> Result<(), CommandError> {
        self.check_up(server)?;
        if self.elects_leader(MAIN_GROUP) {
            if self.possible_transfers(server).is_empty() {
                return Err(CommandError::NoTransfer(server));
            }
            self.emit_as_cause(EventKind::TransferAsked { server });
            self.transfer_leadership(server);
            return Ok(());
        }
        self.emit_as_cause(EventKind::PromotionAsked { server });
        self.transfer_leadership(server);
        self.promote_everywhere(MAIN_GROUP, server);
        Ok(())
    }
}

fn check_slow_factor(factor: u16) -> Result<(), CommandError> {
    if (1..=SLOW_FACTOR_LIMIT).contains(&factor) { Ok(()) } else { Err(CommandError::BadSlowFactor(factor)) }
}

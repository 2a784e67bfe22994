//! Why a command is refused, and the limits that it has to keep.

use thiserror::Error;

use crate::replication::ProtocolKind;
use crate::sim::{ClientId, CoordinatorId, DRIFT_LIMIT_PPM, NodeId, SERVERS_LIMIT, ServerId, Span, ZoneId};
use crate::text::counted;

/// The maximum number of file names in a world.
pub const FILES_LIMIT: usize = 100_000;

/// The maximum number of files whose copies can change. Each has a group of its own.
pub const ADJUSTABLE_FILES_LIMIT: usize = 1_000;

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

/// The maximum number of services at a time.
pub const SERVICES_LIMIT: usize = 20;

/// The maximum number of services in a run, including those that were removed.
pub(crate) const SERVICES_IN_RUN_LIMIT: usize = 1_000;

/// The maximum traffic to a service, and the maximum capacity of an instance, in calls per second.
pub const CALLS_PER_SECOND_LIMIT: u32 = 10_000;

/// The maximum number of calls that can wait at an instance.
pub const QUEUE_LIMIT: u16 = 1_000;

/// The maximum number of instances of one load balancer.
pub(crate) const BALANCER_SERVERS_LIMIT: usize = 8;

/// A load balancer checks every instance three times within its timeout.
pub(crate) const BALANCER_TIMEOUT_MIN: Span = Span::from_millis(10);

/// The maximum total size of the contents that commands, workloads and bit rot create in a run: 256 MiB.
pub const CONTENTS_LIMIT_BYTES: u64 = 256 * 1024 * 1024;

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
    #[error("there is no service named {0}; add it first, or check the name")]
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
    #[error(
        "{server} has the only copy of {file}; write its content to another file and delete it first, or kill the server to lose it"
    )]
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
    #[error("the {} is empty", crate::text::backup_noun(.0))]
    BackupEmpty(String),
    #[error("the {} is unavailable until its server or zone is back and a client can reach it", crate::text::backup_noun(.0))]
    BackupUnavailable(String),
    #[error("the {} only goes back to {}", crate::text::backup_noun(.backup), crate::notation::exact(*.oldest))]
    BackupTooRecent { backup: String, oldest: Span },
    #[error("the {} is already broken", crate::text::backup_noun(.0))]
    BackupAlreadyBroken(String),
    #[error("the {} is not broken", crate::text::backup_noun(.0))]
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
    #[error("the protocol of {0} has no leaders, so there is no role to take over")]
    NothingToTakeOver(String),
    #[error("{server} runs no instance of {service}; name one of the service's servers")]
    NoInstance { server: ServerId, service: String },
    #[error("a majority of the voters of {0} is running, and a takeover would split them; promote a voter instead")]
    HasMajority(String),
    #[error("{0} is already the name of a file or a service; choose another name")]
    NameTaken(String),
    #[error("a service's name must have 1 to {FILE_NAME_LIMIT} characters and no control characters")]
    BadServiceName,
    #[error("a service can't read {0}, because there is no such file; write it first")]
    NoFileToRead(String),
    #[error(
        "a cluster can have {SERVICES_LIMIT} services at a time, and {SERVICES_IN_RUN_LIMIT} in a run; remove one, or start a new run"
    )]
    TooManyServices,
    #[error("a service needs at least one instance; to stop it, remove the service")]
    NoInstances,
    #[error(
        "{instances} instances need {instances} servers, and the cluster has {servers}; add a server, or ask for fewer"
    )]
    TooManyInstances { instances: usize, servers: usize },
    #[error("name each server once, and no more servers than the service has instances")]
    BadInstanceServers,
    #[error("{server} already runs an instance of {service}; name another server")]
    HasInstance { server: ServerId, service: String },
    #[error("a service's mode must be active-standby or active-active")]
    BadMode,
    #[error("a capacity must be 1 to {CALLS_PER_SECOND_LIMIT} calls per second, not {0}")]
    BadCapacity(u32),
    #[error("a queue must hold 0 to {QUEUE_LIMIT} calls, not {0}")]
    BadQueue(u16),
    #[error("traffic must be 0 to {CALLS_PER_SECOND_LIMIT} calls per second, not {0}")]
    BadTraffic(u32),
    #[error("there is no tier named {}; {}", crate::text::quoted(.tier), known_tiers(.known))]
    NoSuchTier { tier: String, known: Vec<String> },
    #[error("{server} is not in the tier {tier}; name one of that tier's servers")]
    OutsideTier { server: ServerId, tier: String },
    #[error("{server} is the last server of the tier {tier}; add another one to that tier first")]
    LastInTier { server: ServerId, tier: String },
    #[error(
        "{instances} instances need {instances} servers, and the tier {tier} has {servers}; add a server to it, or ask for fewer"
    )]
    TierTooSmall { instances: usize, tier: String, servers: usize },
    #[error("{node} runs on {server}, which is not running; restart or resume that server first")]
    HostDown { node: CoordinatorId, server: ServerId },
    #[error("{0} runs a node of the coordinator, so move that to another server first")]
    HostsCoordinator(ServerId),
    #[error("the coordinator has {}, so it can't run on {}", counted(*.nodes as u64, "node"), counted(*.servers as u64, "server"))]
    TooFewNodes { nodes: usize, servers: usize },
    #[error("{0} is listed twice, but a server runs at most one node of the coordinator")]
    SharedHost(ServerId),
    #[error("{0} is leaving the cluster, so a node of the coordinator can't move there")]
    LeavingHost(ServerId),
    #[error("a load balancer runs on at most {BALANCER_SERVERS_LIMIT} servers, and each is named once")]
    BadBalancerServers,
    #[error("a load balancer's timeout must be from {} to a day", crate::notation::exact(BALANCER_TIMEOUT_MIN))]
    BadBalancerTimeout,
    #[error("{server} runs the load balancer of {service}; give that other servers first")]
    HostsBalancer { server: ServerId, service: String },
}

fn known_tiers(known: &[String]) -> String {
    if known.is_empty() {
        "declare it in cluster.tiers".to_owned()
    } else {
        format!("the cluster has {}", crate::text::listed(known))
    }
}

/// Lists a protocol's changeable settings, as a suffix for the error about an unknown one.
fn instead(protocol: ProtocolKind) -> String {
    match protocol.changeable().as_slice() {
        [] => String::new(),
        [one] => format!("; it has {one}"),
        [first @ .., last] => format!("; it has {} and {last}", first.join(", ")),
    }
}

pub(crate) fn check_slow_factor(factor: u16) -> Result<(), CommandError> {
    if (1..=SLOW_FACTOR_LIMIT).contains(&factor) { Ok(()) } else { Err(CommandError::BadSlowFactor(factor)) }
}

/// Whether a file or a service may have this name.
pub(crate) fn is_valid_name(name: &str) -> bool {
    name.chars().count() <= FILE_NAME_LIMIT && !name.trim().is_empty() && !name.chars().any(char::is_control)
}

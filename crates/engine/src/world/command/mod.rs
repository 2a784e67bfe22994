//! What a person, a scenario or a test can do to a world.

pub(crate) mod error;
pub(crate) mod services;
mod targets;

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use self::services::ServiceOption;
use super::random_fault::RandomFault;
use crate::event::{BackupAction, Direction};
use crate::replication::{CopyCount, Edit, OperationOptions, PolicyChange};
use crate::sim::{
    ClientId, Content, CoordinatorId, DiskCondition, LinkQuality, MessageId, NodeId, ServerId, Span, ZoneId,
};

/// How many copies a new file gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Placement {
    /// A copy on every server.
    EveryServer,
    /// One copy on one server, and no other.
    OneServer(ServerId),
    /// A number of copies, on the servers that the consistent-hash ring chooses.
    Ring {
        /// How many copies.
        factor: u8,
    },
    /// In a group of its own, so that [`Command::SetCopies`] can change its copies. Under a protocol whose members can't
    /// change, this is the same as [`Self::fixed`].
    Adjustable(FirstCopies),
}

/// Where an adjustable file is at first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FirstCopies {
    /// On every server.
    EveryServer,
    /// On this server alone.
    OneServer(ServerId),
    /// On so many servers, which the ring chooses.
    Count(u8),
    /// On so many servers, of which this one is the first.
    Including(ServerId, u8),
}

impl FirstCopies {
    /// The server that must have a copy, if there is one.
    #[must_use]
    pub const fn named_server(self) -> Option<ServerId> {
        match self {
            Self::OneServer(server) | Self::Including(server, _) => Some(server),
            Self::EveryServer | Self::Count(_) => None,
        }
    }
}

impl Placement {
    /// The placement that starts on the same servers, and whose copies can change.
    #[must_use]
    pub const fn adjustable(self) -> Self {
        Self::Adjustable(match self {
            Self::EveryServer => FirstCopies::EveryServer,
            Self::OneServer(server) => FirstCopies::OneServer(server),
            Self::Ring { factor } => FirstCopies::Count(factor),
            Self::Adjustable(first) => first,
        })
    }

    /// The placement with as many copies, which can't change. It starts on the same servers, except that only the ring
    /// can choose several.
    #[must_use]
    pub const fn fixed(self) -> Self {
        match self {
            Self::Adjustable(FirstCopies::EveryServer) => Self::EveryServer,
            Self::Adjustable(FirstCopies::OneServer(server)) => Self::OneServer(server),
            Self::Adjustable(FirstCopies::Count(factor) | FirstCopies::Including(_, factor)) => Self::Ring { factor },
            fixed => fixed,
        }
    }

    /// How many copies a file has at first.
    #[must_use]
    pub const fn copies(self) -> CopyCount {
        match self {
            Self::EveryServer | Self::Adjustable(FirstCopies::EveryServer) => CopyCount::EveryServer,
            Self::OneServer(_) | Self::Adjustable(FirstCopies::OneServer(_)) => CopyCount::Exactly(1),
            Self::Ring { factor }
            | Self::Adjustable(FirstCopies::Count(factor) | FirstCopies::Including(_, factor)) => {
                CopyCount::Exactly(factor)
            }
        }
    }
}

/// Which server a client reads from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadFrom {
    /// The primary, or the tail of a chain. Its answers were acknowledged under the policy.
    Primary,
    /// One particular server. The answer may be stale.
    Server(ServerId),
    /// The member nearest to the client. The answer may be stale.
    Nearest,
    /// Each member in turn. The answer may be stale.
    Any,
}

/// A client's request on a file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the fields are those of the commands of the same names")]
pub enum FileRequest {
    /// See [`Command::Write`].
    Write { file: String, content: Content, placement: Placement },
    /// See [`Command::Read`].
    Read { file: String, from: ReadFrom },
    /// See [`Command::Delete`].
    Delete { file: String },
    /// Writes every line of the values that the client last read or wrote, and then those of `add`, each line once.
    Merge { file: String, add: String },
    /// Changes a part of a file. A site applies it to what it has; in other protocols the client applies it to what it
    /// last read or wrote, and writes the result.
    Edit { file: String, edit: Edit },
}

impl FileRequest {
    /// The name of the file.
    #[must_use]
    pub fn file(&self) -> &str {
        let (Self::Write { file, .. }
        | Self::Read { file, .. }
        | Self::Delete { file }
        | Self::Merge { file, .. }
        | Self::Edit { file, .. }) = self;
        file
    }
}

/// An action on a world. A session records each with the virtual time at which it was given.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// Adds a server. By default it goes to the first of the zones with the fewest servers.
    AddServer {
        /// The zone of the new server.
        zone: Option<ZoneId>,
    },
    /// Removes a server cleanly, as soon as no group needs it. Refused if data would be lost.
    RemoveServer {
        /// The server to remove.
        server: ServerId,
    },
    /// A client creates or overwrites a file. The placement applies only to a new file.
    Write {
        /// The name of the file.
        file: String,
        /// Its bytes.
        content: Content,
        /// Where a new file lives.
        placement: Placement,
    },
    /// A client reads a file.
    Read {
        /// The name of the file.
        file: String,
        /// Which server it reads from.
        from: ReadFrom,
    },
    /// A client deletes a file.
    Delete {
        /// The name of the file.
        file: String,
    },
    /// The server loses its power. Its disk is kept, except what was not synced.
    Crash {
        /// The server.
        server: ServerId,
    },
    /// The server stops at once and its disk is lost.
    Kill {
        /// The server.
        server: ServerId,
    },
    /// Starts a crashed server from its disk, or a killed one with an empty disk.
    Restart {
        /// The server.
        server: ServerId,
    },
    /// Cuts a link in both directions. The messages in flight on it are lost.
    CutLink {
        /// One end.
        first: NodeId,
        /// The other end.
        second: NodeId,
    },
    /// Heals a cut link.
    HealLink {
        /// One end.
        first: NodeId,
        /// The other end.
        second: NodeId,
    },
    /// The server freezes, as in a long garbage collection. It keeps its memory, and incoming messages wait.
    Pause {
        /// The server.
        server: ServerId,
    },
    /// A paused server continues, and handles everything that arrived meanwhile.
    Resume {
        /// The server.
        server: ServerId,
    },
    /// The disk is wiped. A running server restarts at once with no data, and one that is down stays down.
    Wipe {
        /// The server.
        server: ServerId,
    },
    /// One bit of one copy on a disk flips silently.
    Rot {
        /// The server.
        server: ServerId,
        /// The name of the file.
        file: String,
        /// Which bit, modulo the file's size in bits.
        bit: u64,
    },
    /// A disk becomes slow, or full, or normal again.
    SetDisk {
        /// The server.
        server: ServerId,
        /// The disk's new condition.
        condition: DiskCondition,
    },
    /// A link loses, duplicates, reorders or delays messages from now on, or stops doing so.
    SetLink {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// Whether the other direction gets the same quality.
        both_ways: bool,
        /// The link's new quality.
        quality: LinkQuality,
    },
    /// Cuts one direction of a link.
    CutOneWay {
        /// The node whose messages no longer arrive.
        from: NodeId,
        /// The node that no longer receives them.
        to: NodeId,
    },
    /// Cuts a set of nodes off from all others.
    Partition {
        /// The nodes on one side.
        side: Vec<NodeId>,
        /// Which messages are lost.
        direction: Direction,
    },
    /// Heals every cut and every bad link.
    HealAll,
    /// A zone loses its power: all its servers crash. None can be added there until the zone returns or one is restarted.
    ZoneOutage {
        /// The zone.
        zone: ZoneId,
    },
    /// The power is back: all crashed servers of the zone start again.
    ZoneReturn {
        /// The zone.
        zone: ZoneId,
    },
    /// A server's clock gets an offset and a drift.
    SkewClock {
        /// The server.
        server: ServerId,
        /// The offset, in microseconds. Positive if the clock is ahead.
        offset_us: i64,
        /// The drift, in parts per million. Positive if the clock is fast.
        drift_ppm: i32,
    },
    /// A node of the coordinator stops; its disk is kept.
    CrashCoordinator {
        /// The node.
        node: CoordinatorId,
    },
    /// A node of the coordinator starts again.
    RestartCoordinator {
        /// The node.
        node: CoordinatorId,
    },
    /// A client calls a service.
    Call {
        /// The name of the service.
        service: String,
    },
    /// An operator promotes a server manually, even if it is behind, so updates that only others had are lost. It
    /// becomes the primary of the group of all servers, and of each other group of which it is a member and that waits
    /// for an operator. In a group that elects its own leader, the leader transfers its leadership instead, and nothing
    /// is lost. The server also takes over each service of which it is a standby.
    Promote {
        /// The server.
        server: ServerId,
    },
    /// An operator changes the policy, everywhere at the same moment.
    SetPolicy {
        /// The settings to change.
        changes: Vec<PolicyChange>,
    },
    /// Changes the rate or the read share of a client's background workload, or starts one. Setting a rate removes the
    /// workload's end time.
    SetWorkload {
        /// The client.
        client: ClientId,
        /// Operations per second, in hundredths. `None` keeps the current rate.
        rate_per_second_hundredths: Option<u32>,
        /// The percentage of reads. `None` keeps the current one.
        read_percent: Option<u8>,
    },
    /// Starts random faults of these kinds. The session draws them, and the world only records the command.
    BeginChaos {
        /// The kinds of faults and their rates.
        faults: Vec<RandomFault>,
        /// How long new faults keep starting. Faults that are active at the end run their course.
        span: Span,
    },
    /// Stops starting random faults. Active ones run their course.
    EndChaos,
    /// A server's election timer expires now, in each group that elects its own leader.
    ForceTimeout {
        /// The server.
        server: ServerId,
    },
    /// One message is lost.
    DropMessage {
        /// Its sender.
        from: NodeId,
        /// Its receiver.
        to: NodeId,
        /// A message that is in flight. Without one, it is the oldest in flight on the link, or else the next one sent.
        message: Option<MessageId>,
    },
    /// A particular client writes, reads, deletes or merges a file.
    ByClient {
        /// The client.
        client: ClientId,
        /// The only server that it asks. By default it chooses as usual.
        via: Option<ServerId>,
        /// The request.
        request: FileRequest,
    },
    /// An operator makes a server the only voter of a new cluster, after a majority was lost. Committed writes that it
    /// lacks are lost, and voters that kept their disks remain in the old cluster. It applies to the group of all
    /// servers, and to each other group of the server that elects its leader and has no running majority.
    ForceConfiguration {
        /// The server.
        server: ServerId,
    },
    /// Like [`Self::ByClient`], with an ack level for this one operation.
    WithOptions {
        /// The client.
        client: ClientId,
        /// The only server that it asks. By default it chooses as usual.
        via: Option<ServerId>,
        /// The request.
        request: FileRequest,
        /// The options. Those that are not set are the client's.
        options: OperationOptions,
    },
    /// The server's process dies, but its machine keeps running, so the page cache survives.
    CrashProcess {
        /// The server.
        server: ServerId,
    },
    /// An operator returns every file to its state in a backup. Clients' writes are refused until that is done.
    Restore {
        /// The name of the backup. By default it is the one that gets closest to `to`.
        backup: Option<String>,
        /// The latest moment to restore, measured from the start of the run. By default it is the backup's newest state.
        to: Option<Span>,
    },
    /// Takes a snapshot, or breaks, repairs or destroys a backup.
    Backup {
        /// The name of the backup.
        backup: String,
        /// What happens to it.
        action: BackupAction,
    },
    /// Ends the scenario's script: its later planned commands, and those of its chaos, are not applied. The clients'
    /// workloads continue.
    EndPlan,
    /// Sets how many copies an [adjustable](Placement::Adjustable) file should have. New copies are made before
    /// surplus ones are dropped, and writes continue meanwhile.
    SetCopies {
        /// The name of the file.
        file: String,
        /// The new number.
        copies: CopyCount,
        /// The server that gains a copy, or that loses the one it has. If the number stays the same, a copy moves.
        server: Option<ServerId>,
    },
    /// An operator returns one file to its state in a backup. The others stay as they are, and can be written meanwhile.
    RestoreFile {
        /// The name of the file.
        file: String,
        /// The name of the backup. By default it is the one that gets closest to `to`.
        backup: Option<String>,
        /// The latest moment to restore, measured from the start of the run. By default it is the newest state in which
        /// the file exists.
        to: Option<Span>,
    },
    /// An operator makes a server the leader of one file or service, by a promotion or a forced configuration. The writes
    /// that it lacks are lost. Other files are affected only if they share that file's log.
    TakeOver {
        /// The name of the file or the service.
        file: String,
        /// The server.
        server: ServerId,
    },
    /// Adds a service. The cluster places its instances, moves them off leaving servers, and replaces killed ones.
    AddService {
        /// Its name, by which clients call it.
        service: String,
        /// How many instances it has, each on a server of its own.
        instances: u8,
        /// The servers of its first instances. The cluster chooses the others.
        servers: Vec<ServerId>,
        /// The options that differ from their defaults.
        options: Vec<ServiceOption>,
    },
    /// Removes a service. Its traffic stops, and the calls that it has not answered fail.
    RemoveService {
        /// The name of the service.
        service: String,
    },
    /// Sets how many instances a service has. From then on the cluster places them, even if their servers were listed.
    SetInstances {
        /// The name of the service.
        service: String,
        /// The new number.
        instances: u8,
        /// The server that gains an instance, or that loses the one it has. If the number stays the same, one moves.
        server: Option<ServerId>,
    },
    /// Changes options of a service, on all instances at the same moment.
    SetService {
        /// The name of the service.
        service: String,
        /// The options to change.
        options: Vec<ServiceOption>,
    },
    /// Starts, changes or stops a steady stream of calls from the first client.
    SetTraffic {
        /// The name of the service.
        service: String,
        /// The new rate. With 0 the stream stops.
        calls_per_second: u32,
    },
    /// A particular client calls a service.
    CallByClient {
        /// The client.
        client: ClientId,
        /// The name of the service.
        service: String,
    },
    /// Adds a server to a tier. By default it goes to the one of the tier's zones that has the fewest of its servers.
    AddServerToTier {
        /// The name of the tier.
        tier: String,
        /// The zone of the new server.
        zone: Option<ZoneId>,
    },
    /// Moves the coordinator's first nodes to these servers, and any others outside all zones.
    PlaceCoordinator {
        /// The server of each node, in the order of the nodes.
        servers: Vec<ServerId>,
    },
}

impl Command {
    /// Whether it adds a server, to a tier or to none.
    #[must_use]
    pub fn adds_server(&self) -> bool {
        matches!(self, Self::AddServer { .. } | Self::AddServerToTier { .. })
    }

    /// The service that it adds, changes, removes or calls.
    #[must_use]
    pub fn service(&self) -> Option<&str> {
        match self {
            Self::Call { service }
            | Self::CallByClient { service, .. }
            | Self::AddService { service, .. }
            | Self::RemoveService { service }
            | Self::SetInstances { service, .. }
            | Self::SetService { service, .. }
            | Self::SetTraffic { service, .. } => Some(service),
            _ => None,
        }
    }

    /// The command without its client, server and options. A merge or an edit becomes a write of what it adds.
    #[must_use]
    pub fn plain(&self) -> Cow<'_, Self> {
        let request = match self {
            Self::ByClient { request, .. } | Self::WithOptions { request, .. } => request,
            Self::CallByClient { service, .. } => return Cow::Owned(Self::Call { service: service.clone() }),
            _ => return Cow::Borrowed(self),
        };
        Cow::Owned(match request.clone() {
            FileRequest::Write { file, content, placement } => Self::Write { file, content, placement },
            FileRequest::Read { file, from } => Self::Read { file, from },
            FileRequest::Delete { file } => Self::Delete { file },
            FileRequest::Edit { file, edit } => {
                Self::Write { file, content: Content::new(&edit.apply(&[])), placement: Placement::EveryServer }
            }
            FileRequest::Merge { file, add } => {
                Self::Write { file, content: Content::new(add.as_bytes()), placement: Placement::EveryServer }
            }
        })
    }

    /// The content that it writes, if it has one.
    pub fn content_mut(&mut self) -> Option<&mut Content> {
        match self {
            Self::Write { content, .. }
            | Self::ByClient { request: FileRequest::Write { content, .. }, .. }
            | Self::WithOptions { request: FileRequest::Write { content, .. }, .. } => Some(content),
            _ => None,
        }
    }
}

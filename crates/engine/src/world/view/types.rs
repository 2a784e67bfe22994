//! A read-only snapshot of a world. The page draws it and knows nothing else.

use std::sync::Arc;

use crate::check::CopyHealth;
use crate::client::Refusal;
use crate::event::{MessageKind, OperationKind};
use crate::replication::{Contract, Copy, Epoch, Policy, Station, Version};
use crate::sim::{
    ClientId, Content, CoordinatorId, DiskCondition, FileId, GroupId, LinkQuality, MessageId, NodeId, OperationId,
    ServerId, TierId, Time, ZoneId,
};
use crate::world::ledger::rows::Ledger;
use crate::world::status::ServerStatus;

/// A snapshot of the world at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct View {
    /// The moment.
    pub now: Time,
    /// The servers in the order of their ids.
    pub servers: Vec<ServerView>,
    /// What the coordinator knows and does.
    pub coordinator: CoordinatorView,
    /// The clients in the order of their IDs. The first one sends the requests of commands.
    pub clients: Vec<ClientView>,
    /// The links between servers, and between servers and the coordinator.
    pub links: Vec<LinkView>,
    /// The cut links between clients and other nodes.
    pub client_cuts: Vec<LinkView>,
    /// The messages in flight, in the order in which they were sent.
    pub messages: Vec<MessageView>,
    /// The last operations of all clients, oldest first.
    pub operations: Vec<OperationView>,
    /// The redundant services.
    pub services: Vec<ServiceView>,
    /// The survival ledger.
    pub ledger: Ledger,
    /// The policy of the replicated group.
    pub policy: Policy,
    /// The distinct contracts of the protocols that store files.
    pub contracts: Vec<Contract>,
}

/// The messages in flight at one moment.
#[derive(Clone, Copy, Debug)]
pub struct Traffic<'a> {
    /// The moment.
    pub now: Time,
    /// The messages, in the order in which they were sent.
    pub messages: &'a [MessageView],
}

impl View {
    /// The view's messages.
    #[must_use]
    pub fn traffic(&self) -> Traffic<'_> {
        Traffic { now: self.now, messages: &self.messages }
    }
}

/// A server's role in the replicated group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It receives all writes.
    Primary,
    /// It follows the primary and is in sync.
    Replica,
    /// It is up, but is still catching up or waiting to be admitted.
    Joining,
    /// It is not running.
    Down,
}

/// One server.
#[derive(Clone, Debug, PartialEq)]
pub struct ServerView {
    /// Its id.
    pub id: ServerId,
    /// Its failure domain.
    pub zone: ZoneId,
    /// Its tier. The settings have the name.
    pub tier: Option<TierId>,
    /// Its status.
    pub status: ServerStatus,
    /// The role that it believes it has. After a partition, two servers can both believe that they are the primary.
    pub role: Role,
    /// Its position in a chain. `None` if it is in no chain, or in several.
    pub station: Option<Station>,
    /// The highest epoch that it has seen.
    pub epoch: Epoch,
    /// Whether the coordinator suspects it.
    pub suspected: bool,
    /// The role that it believes it has in each of its groups.
    pub groups: Vec<GroupRoleView>,
    /// Its disk's condition.
    pub disk: DiskCondition,
    /// Its clock's drift, in parts per million.
    pub clock_drift_ppm: i32,
    /// The bytes of files on its disk.
    pub used_bytes: u64,
    /// The last index of the replicated group's log in its memory.
    pub last_index: u64,
    /// The copies on it: a killed server has none.
    pub copies: Vec<CopyView>,
    /// The updates that wait at this primary, if any.
    pub waiting: Option<WaitingView>,
}

/// A client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientView {
    /// Its id.
    pub id: ClientId,
    /// Its zone, if it has one.
    pub zone: Option<ZoneId>,
}

/// A server's role in one group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupRoleView {
    /// The group.
    pub group: GroupId,
    /// The server's role.
    pub role: Role,
    /// Its position, if the group is a chain.
    pub station: Option<Station>,
    /// The highest epoch that it has seen.
    pub epoch: Epoch,
}

/// One copy of a file on a server.
#[derive(Clone, Debug, PartialEq)]
pub struct CopyView {
    /// The file.
    pub file: FileId,
    /// The name of the file.
    pub name: String,
    /// The version of this copy.
    pub version: Version,
    /// How it compares with what was acknowledged.
    pub health: CopyHealth,
    /// Whether it is on disk yet; if not, a crash loses it.
    pub on_disk: bool,
    /// In a chain, whether its server doesn't know yet that all members have it. Readers still see the previous
    /// version.
    pub is_dirty: bool,
    /// Its bytes.
    pub content: Content,
    /// The replica group of the file.
    pub group: GroupId,
    /// Whether its server believes that it is the primary of the file's group.
    pub is_primary: bool,
}

/// The updates that wait at the primary, and the acks that they wait for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WaitingView {
    /// How many updates are queued.
    pub queued: usize,
    /// The file name of the first queued update, if any.
    pub next_file: Option<String>,
    /// How many replicas have acknowledged the oldest update in flight.
    pub acks: usize,
    /// How many acknowledgements it needs.
    pub acks_needed: usize,
    /// The in-sync replicas that have not acknowledged it.
    pub missing: Vec<ServerId>,
    /// How many updates may be in flight at once.
    pub window: usize,
}

/// What the coordinator knows and does. For a group that elects its own leader, the primary, epoch and in-sync servers
/// are its leader, term and voters, even if there is no coordinator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CoordinatorView {
    /// The epoch of its last decision.
    pub epoch: Epoch,
    /// The primary that it appointed, if any.
    pub primary: Option<ServerId>,
    /// The in-sync servers, which may be promoted.
    pub in_sync: Vec<ServerId>,
    /// The servers that it suspects.
    pub suspects: Vec<ServerId>,
    /// Whether it is electing a new primary.
    pub electing: bool,
    /// Whether failover is waiting for an operator to promote a server.
    pub waits_for_operator: bool,
    /// Its nodes.
    pub nodes: Vec<CoordinatorNodeView>,
    /// What it has decided about each group.
    pub groups: Vec<GroupView>,
}

/// A node of the coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CoordinatorNodeView {
    /// Its id.
    pub id: CoordinatorId,
    /// Whether it is running.
    pub is_up: bool,
    /// Whether it believes that it is the leader.
    pub leads: bool,
    /// The server on which it runs, unless it is outside all zones.
    pub server: Option<ServerId>,
}

/// A replica group or a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupView {
    /// Its id.
    pub id: GroupId,
    /// The epoch of the last decision about it.
    pub epoch: Epoch,
    /// Its primary, if it has one.
    pub primary: Option<ServerId>,
    /// The in-sync servers.
    pub in_sync: Vec<ServerId>,
    /// The servers that are catching up.
    pub joining: Vec<ServerId>,
    /// Whether a new primary is being elected.
    pub electing: bool,
    /// Whether failover is waiting for an operator to promote a server.
    pub waits_for_operator: bool,
}

/// A redundant service and its instances.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceView {
    /// Its name.
    pub name: String,
    /// How its instances share the work, in a word: `active–standby`.
    pub mode: &'static str,
    /// Its instances, in the order of their servers.
    pub instances: Vec<InstanceView>,
}

/// An instance of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InstanceView {
    /// The server on which it runs.
    pub server: ServerId,
    /// What it does.
    pub duty: Duty,
    /// The highest epoch that it has seen.
    pub epoch: Epoch,
}

/// The role that an instance of a service believes it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// It answers calls.
    Serves,
    /// It is ready to take over.
    StandsBy,
    /// It is running, and waiting to be admitted.
    Joins,
    /// It is not running.
    Down,
}

/// A link between two nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkView {
    /// One end.
    pub first: NodeId,
    /// The other end.
    pub second: NodeId,
    /// Whether it is cut in at least one direction.
    pub cut: bool,
    /// If it is cut in one direction only, the node whose messages are lost.
    pub cut_from: Option<NodeId>,
    /// Since when it is cut, if it is.
    pub cut_since: Option<Time>,
    /// How well it works, in the worse of its two directions.
    pub quality: LinkQuality,
}

/// A message in flight. It has covered `(now − sent) / (arrives − sent)` of the distance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageView {
    /// Its id.
    pub id: MessageId,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// Its kind.
    pub kind: MessageKind,
    /// The file that it carries, asks for or acknowledges, if there is one.
    pub file: Option<FileId>,
    /// A short label such as `v4`, or nothing.
    pub label: String,
    /// When it was sent.
    pub sent: Time,
    /// When it arrives, or would have.
    pub arrives: Time,
    /// When it was lost, if it was: it is shown dying from then until `arrives`.
    pub lost: Option<Time>,
    /// Whether it is lost, or its receiver is currently down.
    pub doomed: bool,
}

/// What the client knows of an operation.
#[derive(Clone, Debug, PartialEq)]
pub enum OutcomeView {
    /// No answer yet.
    Pending,
    /// It succeeded.
    Ok {
        /// The version that was written or read. `None` if a read found no file.
        version: Option<Version>,
        /// What was read.
        content: Option<Content>,
    },
    /// It was refused, and had no effect. [`refusal_sentence`](crate::event::refusal_sentence) says why.
    Refused(Refusal),
    /// It timed out, and may or may not have been applied.
    Unknown,
}

/// One operation of a client.
#[derive(Clone, Debug, PartialEq)]
pub struct OperationView {
    /// Its id.
    pub id: OperationId,
    /// The client.
    pub client: ClientId,
    /// Its kind.
    pub kind: OperationKind,
    /// The file or the service.
    pub file: FileId,
    /// The name of the file.
    pub name: Arc<str>,
    /// When it started.
    pub started: Time,
    /// When the client learned the outcome.
    pub ended: Option<Time>,
    /// The outcome as the client knows it.
    pub outcome: OutcomeView,
    /// All values that a read returned, oldest first, if there were several. The outcome has the newest.
    pub siblings: Vec<Copy>,
}

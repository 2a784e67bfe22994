//! The kinds of events.

use serde::{Deserialize, Serialize};

use super::{BackupFailure, Cargo, RandomFaultKind, RestoreFailure};
use crate::client::Refusal;
use crate::replication::{CopyCount, Epoch, FailoverReason, PolicyChange, ProtocolFact, Version};
use crate::sim::{
    ClientId, CoordinatorId, DiskCondition, FileId, GroupId, LinkQuality, MessageId, NodeId, OperationId, ServerId,
    Span, ZoneId,
};

/// What a client asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OperationKind {
    /// To write a file.
    Write,
    /// To read a file.
    Read,
    /// To delete a file.
    Delete,
    /// To call a service.
    Call,
}

/// Which messages a partition loses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Direction {
    /// Messages in both directions.
    Both,
    /// Only messages into the side. It can still send.
    Into,
    /// Only messages out of the side. It can still receive.
    OutOf,
}

/// Why a message was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LossReason {
    /// The link was cut.
    LinkCut,
    /// The receiver was down.
    ReceiverDown,
    /// The link is bad.
    BadLink,
    /// The receiver's disk is full.
    DiskFull,
    /// A command dropped this one message.
    Dropped,
}

/// What happened. The ledger, the checks and the explanations read these for any protocol, and `Protocol` carries the
/// protocol-specific facts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the sentence of each event, in sentence.rs, says what its fields mean")]
pub enum EventKind {
    ServerAdded {
        server: ServerId,
        zone: ZoneId,
    },
    ServerLeaves {
        server: ServerId,
    },
    ServerRemoved {
        server: ServerId,
    },
    ServerCrashed {
        server: ServerId,
        unsynced: bool,
    },
    ServerKilled {
        server: ServerId,
    },
    ServerRestarted {
        server: ServerId,
        with_empty_disk: bool,
    },
    ServerPaused {
        server: ServerId,
    },
    ServerResumed {
        server: ServerId,
    },
    DiskWiped {
        server: ServerId,
    },
    CopyRotted {
        server: ServerId,
        file: FileId,
        version: Version,
    },
    DiskChanged {
        server: ServerId,
        condition: DiskCondition,
    },
    ClockSkewed {
        server: ServerId,
        offset_us: i64,
        drift_ppm: i32,
    },
    ZoneFailed {
        zone: ZoneId,
    },
    ZoneReturned {
        zone: ZoneId,
    },
    LinkCut {
        first: NodeId,
        second: NodeId,
    },
    LinkCutOneWay {
        from: NodeId,
        to: NodeId,
    },
    LinkHealed {
        first: NodeId,
        second: NodeId,
    },
    LinkChanged {
        from: NodeId,
        to: NodeId,
        both_ways: bool,
        quality: LinkQuality,
    },
    Partitioned {
        side: Vec<NodeId>,
        direction: Direction,
    },
    AllHealed,
    CoordinatorCrashed {
        node: CoordinatorId,
    },
    CoordinatorRestarted {
        node: CoordinatorId,
    },
    CoordinatorElected {
        node: CoordinatorId,
        term: u64,
    },
    PromotionAsked {
        server: ServerId,
    },
    OperationStarted {
        operation: OperationId,
        client: NodeId,
        kind: OperationKind,
        file: FileId,
    },
    OperationDone {
        operation: OperationId,
        client: NodeId,
        kind: OperationKind,
        file: FileId,
        version: Version,
    },
    OperationFound {
        operation: OperationId,
        client: NodeId,
        file: FileId,
        version: Option<Version>,
        corrupt: bool,
    },
    OperationServed {
        operation: OperationId,
        client: NodeId,
        file: FileId,
    },
    OperationRetried {
        operation: OperationId,
        client: NodeId,
        file: FileId,
        attempt: u8,
        with_key: bool,
    },
    OperationRefused {
        operation: OperationId,
        client: NodeId,
        kind: OperationKind,
        file: FileId,
        refusal: Refusal,
    },
    OperationUnknown {
        operation: OperationId,
        client: NodeId,
        kind: OperationKind,
        file: FileId,
    },
    MessageSent {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        cargo: Cargo,
    },
    MessageReceived {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        cargo: Cargo,
    },
    MessageLost {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        cargo: Cargo,
        reason: LossReason,
    },
    MessageDuplicated {
        message: MessageId,
        from: NodeId,
        to: NodeId,
        cargo: Cargo,
    },
    UpdateLogged {
        server: ServerId,
        group: GroupId,
        file: FileId,
        version: Version,
        operation: OperationId,
        epoch: Epoch,
        index: u64,
    },
    UpdateOnDisk {
        server: ServerId,
        group: GroupId,
        file: FileId,
        version: Version,
        operation: OperationId,
        epoch: Epoch,
        index: u64,
    },
    UpdateApplied {
        server: ServerId,
        group: GroupId,
        file: FileId,
        version: Version,
        index: u64,
    },
    AckCounted {
        server: ServerId,
        group: GroupId,
        by: ServerId,
        index: u64,
        acks: usize,
        acks_needed: usize,
    },
    UpdateAnswered {
        server: ServerId,
        group: GroupId,
        file: FileId,
        version: Version,
        operation: OperationId,
        acks: usize,
    },
    UpdateNotConfirmed {
        server: ServerId,
        file: FileId,
        version: Version,
        operation: OperationId,
    },
    RequestRepeated {
        server: ServerId,
        file: FileId,
        operation: OperationId,
    },
    WentAsync {
        server: ServerId,
        group: GroupId,
    },
    BackInSync {
        server: ServerId,
        group: GroupId,
    },
    RotFound {
        server: ServerId,
        file: FileId,
    },
    RotRepaired {
        server: ServerId,
        file: FileId,
        from: ServerId,
    },
    BecamePrimary {
        server: ServerId,
        group: GroupId,
        epoch: Epoch,
    },
    SteppedDown {
        server: ServerId,
        group: GroupId,
        epoch: Epoch,
        newer: Epoch,
    },
    Fenced {
        server: ServerId,
        group: GroupId,
        from: NodeId,
        stale: Epoch,
        current: Epoch,
    },
    Truncated {
        server: ServerId,
        group: GroupId,
        from_index: u64,
        count: u64,
    },
    FullCopySent {
        server: ServerId,
        group: GroupId,
        replica: ServerId,
    },
    FullCopyTaken {
        server: ServerId,
        group: GroupId,
        files: usize,
    },
    Suspected {
        server: ServerId,
    },
    HeardAgain {
        server: ServerId,
    },
    ElectionStarted {
        group: GroupId,
        epoch: Epoch,
        /// The only server that may become primary, if the choice is restricted.
        only: Option<ServerId>,
    },
    Promoted {
        server: ServerId,
        group: GroupId,
        epoch: Epoch,
        index: u64,
        by_hand: bool,
    },
    NoCandidate {
        group: GroupId,
        epoch: Epoch,
    },
    WaitsForOperator {
        group: GroupId,
        /// The previous primary.
        primary: ServerId,
        reason: FailoverReason,
    },
    InSyncChanged {
        group: GroupId,
        servers: Vec<ServerId>,
    },
    GivenUp {
        server: ServerId,
    },
    RepairStarted {
        server: ServerId,
        group: GroupId,
    },
    Trimmed {
        server: ServerId,
        group: GroupId,
    },
    GroupDropped {
        server: ServerId,
        group: GroupId,
    },
    PolicyChanged {
        changes: Vec<PolicyChange>,
    },
    WorkloadChanged {
        client: ClientId,
        rate_per_second_hundredths: u32,
        read_percent: u8,
    },
    ChaosBegan {
        kinds: Vec<RandomFaultKind>,
        span: Span,
    },
    ChaosEnded,
    /// A protocol-specific event, which supplies its own wording.
    Protocol {
        server: ServerId,
        group: GroupId,
        fact: ProtocolFact,
    },
    /// A planned command could not be carried out, and changed nothing.
    CommandRefused {
        /// The command, as a scenario writes it.
        command: String,
        reason: String,
    },
    BecameCandidate {
        server: ServerId,
        group: GroupId,
        epoch: Epoch,
    },
    /// A log entry that changes no file. `epoch` is that of the entry.
    EntryOnDisk {
        server: ServerId,
        group: GroupId,
        epoch: Epoch,
        index: u64,
    },
    /// `epoch` is that of the entry at `index`.
    Committed {
        server: ServerId,
        group: GroupId,
        epoch: Epoch,
        index: u64,
    },
    TimeoutForced {
        server: ServerId,
    },
    TransferAsked {
        server: ServerId,
    },
    DropAsked {
        from: NodeId,
        to: NodeId,
    },
    /// `servers` are the write quorum, the read quorum, or those whose shards were decoded.
    QuorumReached {
        server: ServerId,
        file: FileId,
        operation: OperationId,
        is_write: bool,
        version: Option<Version>,
        servers: Vec<ServerId>,
    },
    /// A read returned several values. `OperationFound` follows, with the newest.
    SiblingsFound {
        operation: OperationId,
        client: NodeId,
        file: FileId,
        versions: Vec<Version>,
    },
    /// A server has restored what it lacked, in a group without a coordinator.
    RepairFinished {
        server: ServerId,
        group: GroupId,
    },
    /// An operator made the server the only voter of a new cluster.
    ConfigurationForced {
        server: ServerId,
        group: GroupId,
    },
    /// `ServerCrashed` follows.
    ProcessCrashed {
        server: ServerId,
    },
    /// A sync that the policy had deferred.
    DiskSynced {
        server: ServerId,
    },
    /// Writes that counted as on disk are gone.
    UnsyncedLost {
        server: ServerId,
    },
    BackupTaken {
        backup: String,
        files: usize,
    },
    LogArchived {
        backup: String,
        changes: usize,
    },
    /// Log shipping reports only the first failure in a row.
    BackupFailed {
        backup: String,
        reason: BackupFailure,
    },
    BackupBroken {
        backup: String,
    },
    BackupRepaired {
        backup: String,
    },
    BackupDestroyed {
        backup: String,
    },
    /// `point` is measured from the start of the run.
    RestoreStarted {
        backup: String,
        point: Span,
    },
    RestoreFinished {
        backup: String,
        lost_writes: u64,
    },
    RestoreFailed {
        backup: String,
        reason: RestoreFailure,
    },
    /// A file should be on these servers from now on.
    CopiesPlaced {
        file: FileId,
        copies: CopyCount,
        servers: Vec<ServerId>,
    },
    /// A leaving server stays until the cluster has `needed` reachable servers without it.
    RemovalWaits {
        server: ServerId,
        needed: usize,
    },
    /// Like `RestoreStarted`, for one file.
    FileRestoreStarted {
        file: FileId,
        backup: String,
        point: Span,
    },
    /// No disk has anything of a file that is about to be written, so its group starts again with this server.
    FileRecreated {
        file: FileId,
        group: GroupId,
        server: ServerId,
    },
    /// A leaving server stays, because no other instance of this service is running.
    RemovalWaitsForService {
        server: ServerId,
        service: String,
    },
    /// A job has stored all files but these. The backup keeps what it had of them.
    BackupIncomplete {
        backup: String,
        files: Vec<FileId>,
    },
    /// A service should run on these servers from now on.
    InstancesPlaced {
        file: FileId,
        servers: Vec<ServerId>,
    },
    ServiceChanged {
        file: FileId,
        /// The new options, in words.
        options: String,
    },
    ServiceRemoved {
        file: FileId,
    },
    TrafficChanged {
        file: FileId,
        calls_per_second: u32,
    },
    TierJoined {
        server: ServerId,
        tier: String,
    },
    /// The load balancer on this server takes its service's address.
    AddressTaken {
        file: FileId,
        server: ServerId,
    },
    /// The load balancer on this server has heard that another one holds the address too.
    AddressYielded {
        file: FileId,
        server: ServerId,
        to: ServerId,
    },
    /// The checks of the load balancer on this server have found other active instances.
    TargetsChanged {
        file: FileId,
        server: ServerId,
        targets: Vec<ServerId>,
    },
    /// A node of the coordinator moves to a server, or else outside all zones.
    CoordinatorMoved {
        node: CoordinatorId,
        server: Option<ServerId>,
    },
}

impl EventKind {
    /// Whether it begins or ends a read that an instance of a service makes for a call. That is no client's request.
    #[must_use]
    pub fn is_read_of_instance(&self) -> bool {
        matches!(
            self,
            Self::OperationStarted { client: NodeId::Server(_), .. }
                | Self::OperationFound { client: NodeId::Server(_), .. }
                | Self::OperationRefused { client: NodeId::Server(_), .. }
                | Self::OperationUnknown { client: NodeId::Server(_), .. }
        )
    }
}

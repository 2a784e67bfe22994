//! The replication protocols, the coordinator, and what they share.

#[cfg(feature = "solution")]
pub use replicarium_engine::replication::solution;
#[cfg(feature = "student")]
pub use replicarium_engine::replication::student;
pub use replicarium_engine::replication::{
    AckTerms, AckWhen, Acks, AfterSync, Answer, Appointment, AskedChange, Cargo, Change, ChangeQueue, ClientMessage,
    ConsensusLog, ConsensusMessage, ConsensusRole, ConsensusState, Consistency, Contract, ControlChange, ControlForm,
    ControlMessage, ControlPolicy, ControlRemedy, Coordinator, CoordinatorNote, Copy, DecidedBy, Decisions, Describe,
    Description, Detector, Directive, Effect, ElectionTimer, EntryKind, Epoch, Failover, FailoverReason, FileMap,
    FileNames, GroupPlacement, GroupSpec, GroupStatus, HeartbeatHistory, Held, Identity, Importance, Incarnation,
    Input, Inquiry, Instance, InstanceEffect, Keeps, Layout, LogEntry, MAIN_GROUP, MemberReport, Membership,
    MessageKind, NoFact, NoRemedy, NoRule, Note, Observed, OperatorRequest, Out, Packet, Payload, PeerMessage, Policy,
    PolicyChange, PolicyForm, PolicyRemedy, Position, Price, Promises, Protocol, ProtocolFact, ProtocolForm,
    ProtocolKind, ProtocolTimer, ProtocolWord, Quorums, Rank, ReadsAnywhere, ReadsForward, RecordOf, Redundancy,
    Request, RequestId, Revision, Revisions, Ring, RingSettings, Roles, Rule, SaferSetting, Scrubber, Settings,
    Sibling, Snapshot, Startup, Station, Store, Stored, Timing, Topic, Update, Version, VersionVector, Voter, Wait,
    Waiting, WriteContext, WriteId, WriteOrder, chain, counted, erasure, in_group, intact_shards, log_disk, majority,
    mutation, of_group, offered, one_copy, primary_replica, quorum, raft, service, share_of_sum,
};
pub use replicarium_engine::replication::{
    CLIENTS_WITH_OPTIONS_LIMIT, ClientOptions, DataType, Edit, OperationOptions, Property, QuorumSize, SiteTopology,
    Sites, Standbys, SyncPolicy, UnsyncedIn, multi_primary,
};

/// The coordinator, which detects failures and decides who is the primary.
pub mod coordinator {
    pub use replicarium_engine::replication::coordinator::{
        Coordinator, CoordinatorEffect, CoordinatorNote, CoordinatorOut, FailoverReason,
    };
}

//! The protocols (`protocols/`), what they share, and the coordinator that appoints primaries.
//!
//! A protocol is a pure state machine: see [`Protocol`]. Outside of its folder only the [registry](Instance) names it.

mod acks;
mod after_sync;
mod balancer_message;
mod cargo;
mod causal;
mod change_queue;
mod consensus;
mod control;
pub mod coordinator;
mod decisions;
mod describe;
mod description;
mod detector;
pub(crate) mod edit;
mod file_map;
mod group;
mod hand_over;
mod held;
pub(crate) mod interpreter;
pub mod log_disk;
mod membership;
pub mod mutation;
mod note;
mod observed;
pub mod offered;
mod options;
mod packet;
mod placement;
mod policy;
mod promises;
mod property;
mod protocol;
mod protocols;
pub(crate) mod reconfiguration;
mod redundancy;
mod registry;
mod request;
mod request_id;
mod ring;
mod rot_repair;
mod scrubber;
mod settings;
mod sites;
mod status;
mod store;
mod stored;
mod timing;
mod update;
pub(crate) mod value;

pub use acks::{AckTerms, AckWhen, Acks};
pub use acks::{AckWhenWord, AcksForm};
pub use after_sync::AfterSync;
pub use balancer_message::BalancerMessage;
pub use cargo::{Cargo, MessageKind, Payload};
pub use causal::{Sibling, VersionVector, WriteContext};
pub use change_queue::{AskedChange, ChangeQueue};
pub use consensus::{
    ConsensusLog, ConsensusRole, ConsensusState, ElectionTimer, EntryKind, LogEntry, OperatorRequest, Startup, Voter,
    majority,
};
pub use control::{ControlMessage, Directive, MemberReport};
pub use coordinator::{Coordinator, CoordinatorNote, FailoverReason};
pub use decisions::{ConsensusMessage, Decisions};
pub use describe::{Describe, FileNames, Importance, MAIN_GROUP, NoFact, Topic, group_suffix, in_group};
pub use description::{Description, Inquiry, Layout, Quorums, Roles, Wait};
pub use detector::{Detector, HeartbeatHistory};
pub use edit::Edit;
pub use file_map::FileMap;
pub use group::GroupSpec;
pub use held::{Held, intact_shards};
pub use interpreter::{Interpreter, has_interpreter, set_interpreter};
pub use membership::{Appointment, Incarnation, Membership, share_of_sum};
pub use note::Note;
pub use observed::{Observed, Rank, Station, VersionedCopy, Waiting};
pub use options::QuorumSizeForm;
pub use options::{CLIENTS_WITH_OPTIONS_LIMIT, ClientOptions, OperationOptions, QuorumSize};
pub use packet::Packet;
pub(crate) use placement::ALWAYS_AWAKE_FILES;
pub use placement::{CopyCount, GroupPlacement};
pub use policy::{
    AfterRestart, ControlChange, ControlForm, ControlPolicy, ControlRemedy, Failover, Standbys, Successor, SyncPolicy,
    UnsyncedIn,
};
pub use promises::{Consistency, Contract, DecidedBy, Keeps, Promises, ReadsAnywhere, ReadsForward, WriteOrder};
pub use property::Property;
pub use protocol::{Effect, Identity, Out, Protocol, RecordOf};
#[cfg(feature = "solution")]
pub use protocols::solution;
#[cfg(feature = "student")]
pub use protocols::student;
pub use protocols::{chain, erasure, multi_primary, one_copy, primary_replica, quorum, raft, script, service};
pub use redundancy::Redundancy;
pub use registry::{IS_SPLIT, load_protocol, load_protocols};
pub use registry::{
    Input, Instance, InstanceEffect, PeerMessage, Policy, PolicyChange, PolicyForm, PolicyRemedy, ProtocolFact,
    ProtocolForm, ProtocolKind, ProtocolTimer, ProtocolWord,
};
pub use request::{Answer, ClientMessage, Request};
pub use request_id::RequestId;
pub use ring::{Ring, RingSettings};
pub use scrubber::Scrubber;
pub use settings::{NoRemedy, NoRule, Price, Rule, SaferSetting, Settings};
pub use sites::{DataType, SiteTopology, Sites};
pub use status::GroupStatus;
pub use store::{Snapshot, Store};
pub use stored::Stored;
pub use timing::Timing;
pub use update::{Change, Copy, Epoch, Position, Revision, Revisions, Update, Version, WriteId};

pub use crate::text::counted;

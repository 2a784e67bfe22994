//! The world: servers, coordinator, clients and the network, driven by one virtual clock.
//!
//! [`World`] takes [`Command`]s, advances time, and emits [`Event`]s. A [`View`] is a snapshot of it.
//!
//! Its parts decide, `runtime` performs their steps, and `queries` passes questions on to them. The manual's page on the
//! architecture lists the parts.
//!
//! **Groups.** Group 0 has every server. Each replication factor and shard of the consistent-hash ring becomes a group
//! once a file falls into it; the ring picks its servers, different zones first. A file with one copy has a group on
//! its server, an adjustable file has one of its own, and a service is a group without data. Each group has a protocol,
//! so one cluster can run several. The members of an unmanaged group follow from its placement
//! (`membership/unmanaged.rs`), and it needs no coordinator. If its protocol elects a leader, the placement is only the
//! goal, and the members change their own configuration to match.
//!
//! **Disks.** A server runs one protocol instance per group, over one disk. `Disk` is the device: one sync runs at a
//! time, and covers everything written before it began, whatever the group. A `Volume` is one protocol's durable state
//! and unsynced records. Input waits for the server's service time, and a paused server defers all of it.

mod assessment;
mod backups;
mod call_reads;
mod cluster;
mod command;
mod engine;
pub mod ledger;
mod membership;
mod network;
mod queries;
mod random_fault;
mod requests;
mod runtime;
mod settings;
mod state;
mod status;
mod tiers;
mod view;

pub use crate::replication::CopyCount;
pub use backups::recovery::Recovery;
pub use backups::settings::{BackupPlace, BackupSettings};
pub use backups::view::{BackupStatus, BackupView};
pub use call_reads::CallReads;
pub use command::error::{
    ADJUSTABLE_FILES_LIMIT, CALLS_PER_SECOND_LIMIT, CONTENTS_LIMIT_BYTES, QUEUE_LIMIT, SERVICES_LIMIT,
};
pub use command::error::{
    CLOCK_OFFSET_LIMIT_US, CommandError, FILE_NAME_LIMIT, FILE_SIZE_LIMIT_BYTES, FILES_LIMIT, SLOW_FACTOR_LIMIT,
};
pub use command::services::ServiceOption;
pub use command::{Command, FileRequest, FirstCopies, Placement, ReadFrom};
pub use engine::World;
pub use membership::advice::{Advice, Blocker, Intervention, TakeoverRisk};
pub use queries::verdict::KillTrial;
pub use queries::waits::QueuedWork;
pub use random_fault::{CHAOS_SPAN_LIMIT, RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS, RandomFault};
pub use requests::last_quorums::QuorumView;
pub use settings::{DiskSettings, ServiceSettings, WorldSettings};
pub use status::ServerStatus;
pub use tiers::{Tier, Tiers};
pub use view::consensus::{ConsensusServerView, ConsensusView, LogEntryView};
pub use view::file::{FileDescription, HolderView, SpreadView};
pub use view::ripple::{Ripple, RippleStep};
pub use view::server_state::WindowView;
pub use view::service::{BalancerView, CallView, ServiceDescription};
pub use view::types::{
    ClientView, CoordinatorNodeView, CoordinatorView, CopyView, Duty, GroupRoleView, GroupView, InstanceView, LinkView,
    MessageView, OperationView, OutcomeView, Role, ServerView, ServiceView, Traffic, View, WaitingView,
};

pub use crate::event::{
    BackupAction, BackupFailure, Cargo, Direction, Event, EventKind, Importance, LossReason, MAIN_GROUP, MessageKind,
    OperationKind, RandomFaultKind, RestoreFailure,
};

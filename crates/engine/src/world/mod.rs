//! The world: servers, coordinator, clients and the network, driven by one virtual clock.
//!
//! [`World`] takes [`Command`]s, advances time, and emits [`Event`]s. A [`View`] is a snapshot of it.
//!
//! Servers, clients, coordinators, the catalogue of names and groups, the operations and the event log each keep their
//! own state. Each component returns effects, and the world applies them.
//!
//! **Groups.** Group 0 has every server. Each replication factor and shard of the consistent-hash ring becomes a group
//! once a file falls into it; the ring picks its servers, different zones first. A file with one copy has a group on
//! its server, and a service is a group without data. A group is found by its placement and its protocol, so one
//! cluster can run several protocols. The members of an unmanaged group follow from its placement (`unmanaged.rs`), and
//! it needs no coordinator. If its protocol elects a leader, the placement is only the goal, and the members change
//! their own configuration to match (`elections.rs`).
//!
//! **Disks.** A server runs one protocol instance per group, over one disk. `Disk` is the device: one sync runs at a
//! time, and covers everything written before it began, whatever the group. A `Volume` is one protocol's durable state
//! and unsynced records. Input waits for the server's service time, and a paused server defers all of it.

mod apply;
mod backup;
mod backup_jobs;
mod backup_view;
mod budget;
mod catalogue;
mod clients;
mod command;
mod connections;
mod consensus_view;
mod coordinators;
mod description;
mod diagnosis;
mod divergence;
mod due;
mod elections;
mod engine;
mod envelope;
mod event_log;
mod forcing;
mod forcing_state;
mod holdings;
mod inspection;
mod ledger;
mod losses;
mod notes;
mod operations;
mod oracle;
mod page_cache;
mod picture;
mod quorum_ledger;
mod quorums;
mod random_fault;
mod reach;
mod reader;
mod records;
mod restore;
mod ripple;
mod server;
mod server_runtime;
mod server_state;
mod servers;
mod settings;
mod site_ledger;
mod traffic;
mod unmanaged;
mod view;

pub use apply::{CLOCK_OFFSET_LIMIT_US, CommandError, FILE_SIZE_LIMIT_BYTES, FILES_LIMIT, SLOW_FACTOR_LIMIT};
pub use backup::{BackupPlace, BackupSettings, Recovery};
pub use backup_view::{BackupStatus, BackupView};
pub use budget::CONTENTS_LIMIT_BYTES;
pub use command::{Command, FileRequest, Placement, ReadFrom};
pub use consensus_view::{ConsensusServerView, ConsensusView, LogEntryView};
pub use description::{FileDescription, HolderView, SpreadView};
pub use engine::World;
pub use quorums::QuorumView;
pub use random_fault::{CHAOS_SPAN_LIMIT, RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS, RandomFault};
pub use ripple::{Ripple, RippleStep};
pub use server_state::WindowView;
pub use settings::{DiskSettings, ServiceSettings, WorldSettings};
pub use view::{
    ClientView, CoordinatorNodeView, CoordinatorView, CopyView, Duty, GroupRoleView, GroupView, InstanceView, LinkView,
    MessageView, OperationView, OutcomeView, Role, ServerStatus, ServerView, ServiceView, Traffic, View, WaitingView,
};

pub use crate::event::{
    BackupAction, BackupFailure, Cargo, Direction, Event, EventKind, Importance, LossReason, MAIN_GROUP, MessageKind,
    OperationKind, RandomFaultKind, RestoreFailure,
};

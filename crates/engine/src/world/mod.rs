//! The world: servers, coordinator, clients and the network, bound together under one clock.
//!
//! [`World`] takes a [`Command`], runs on, and emits [`Event`]s; a [`View`] is a picture of it at one moment.

mod apply;
mod budget;
mod catalogue;
mod clients;
mod command;
mod coordinators;
mod due;
mod engine;
mod envelope;
mod event_log;
mod inspection;
mod ledger;
mod notes;
mod operations;
mod oracle;
mod picture;
mod random_fault;
mod reader;
mod records;
mod ripple;
mod server;
mod server_runtime;
mod servers;
mod settings;
mod traffic;
mod unmanaged;
mod view;

pub use apply::{CLOCK_OFFSET_LIMIT_US, CommandError, FILE_SIZE_LIMIT_BYTES, FILES_LIMIT, SLOW_FACTOR_LIMIT};
pub use budget::CONTENTS_LIMIT_BYTES;
pub use command::{Command, Placement, ReadFrom};
pub use engine::World;
pub use random_fault::{CHAOS_SPAN_LIMIT, RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS, RandomFault};
pub use ripple::{Ripple, RippleStep};
pub use settings::{DiskSettings, ServiceSettings, WorldSettings};
pub use view::{
    ClientView, CoordinatorNodeView, CoordinatorView, CopyView, Duty, GroupRoleView, GroupView, InstanceView, LinkView,
    MessageView, OperationView, OutcomeView, Role, ServerStatus, ServerView, ServiceView, Traffic, View, WaitingView,
};

pub use crate::event::{
    Cargo, Direction, Event, EventKind, Importance, LossReason, MAIN_GROUP, MessageKind, OperationKind, RandomFaultKind,
};

//! The commands that go into a run, and the events, views and verdicts that come out.

pub use replicarium_engine::check::{CopyHealth, Invariant, Metrics, Scope, ServiceMetrics, Violation};
pub use replicarium_engine::replication::{Edit, OperationOptions, PolicyChange, Version};
pub use replicarium_engine::world::ledger::{Ledger, LedgerRow, ServiceRow, SinglePoint};
pub use replicarium_engine::world::{
    Advice, BackupAction, BackupView, Command, CommandError, CopyCount, CopyView, Direction, Event, EventKind,
    FileRequest, FirstCopies, Placement, RandomFault, RandomFaultKind, ReadFrom, Recovery, Role, ServerStatus,
    ServerView, ServiceOption, View,
};

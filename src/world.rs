//! The simulated cluster: commands go in, events come out, and a view shows one moment.

pub use replicarium_engine::world::{
    Advice, BackupAction, BackupFailure, BackupPlace, BackupSettings, BackupStatus, BackupView, Blocker,
    CALLS_PER_SECOND_LIMIT, CHAOS_SPAN_LIMIT, CLOCK_OFFSET_LIMIT_US, CONTENTS_LIMIT_BYTES, CallView, Cargo, ClientView,
    Command, CommandError, ConsensusServerView, ConsensusView, CoordinatorNodeView, CoordinatorView, CopyCount,
    CopyView, Direction, DiskSettings, Duty, Event, EventKind, FILE_SIZE_LIMIT_BYTES, FILES_LIMIT, FileDescription,
    FileRequest, FirstCopies, GroupRoleView, GroupView, HolderView, Importance, InstanceView, Intervention, LinkView,
    LogEntryView, LossReason, MAIN_GROUP, MessageKind, MessageView, OperationKind, OperationView, OutcomeView,
    Placement, QUEUE_LIMIT, QuorumView, RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS, RandomFault, RandomFaultKind, ReadFrom,
    Recovery, RestoreFailure, Ripple, RippleStep, Role, SLOW_FACTOR_LIMIT, ServerStatus, ServerView,
    ServiceDescription, ServiceOption, ServiceSettings, ServiceView, SpreadView, TakeoverRisk, Traffic, View,
    WaitingView, WindowView, World, WorldSettings,
};

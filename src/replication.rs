//! The replication protocols, the coordinator, and what they share.

pub use replicarium_engine::replication::*;
// The names of earlier releases.
pub use replicarium_engine::replication::{
    ConsensusMessage as CouncilMessage, HeartbeatHistory as Pulse, Packet as Message,
    log_disk::LogDisk as PrimaryReplicaDisk,
    one_copy::{OneCopy, OneCopyDisk},
    primary_replica::{PrimaryReplica, Timer, WhenShort},
    service::{Service, ServiceMode},
};

/// The coordinator, which detects failures and decides who is the primary.
pub mod coordinator {
    pub use replicarium_engine::replication::coordinator::*;
    // The names of earlier releases.
    pub use replicarium_engine::replication::{
        ConsensusMessage as CouncilMessage, Decisions, GroupPlacement, GroupSpec,
    };
}

//! The items in a world's event queue.

use super::envelope::Delivery;
use crate::replication::{Incarnation, ProtocolTimer};
use crate::sim::{ClientId, CoordinatorId, EventId, FileId, GroupId, MessageId, ServerId};

/// Something scheduled to happen.
#[derive(Clone, Debug)]
pub(crate) enum Due {
    Arrival(MessageId),
    Served {
        server: ServerId,
        incarnation: Incarnation,
        delivery: Box<Delivery>,
    },
    ServerTick {
        server: ServerId,
        start: u32,
    },
    Timer {
        server: ServerId,
        incarnation: Incarnation,
        group: GroupId,
        timer: ProtocolTimer,
    },
    PolicyChanged {
        server: ServerId,
        incarnation: Incarnation,
        group: GroupId,
    },
    Synced {
        server: ServerId,
        incarnation: Incarnation,
        cause: Option<EventId>,
    },
    /// Records count as on disk without a sync.
    Written {
        server: ServerId,
        incarnation: Incarnation,
        cause: Option<EventId>,
    },
    Flush {
        server: ServerId,
        generation: u64,
        has_begun: bool,
    },
    /// A process passes its unsynced writes to the page cache.
    WriteOut {
        server: ServerId,
        incarnation: Incarnation,
    },
    /// A server's connection to a crashed process closes.
    Disconnected {
        server: ServerId,
        peer: ServerId,
    },
    CoordinatorTimer {
        node: CoordinatorId,
        start: u32,
    },
    MembersChanged {
        server: ServerId,
        group: GroupId,
    },
    /// A server has been without a disk long enough that its shards move to spare servers.
    ReplaceKilled {
        server: ServerId,
        incarnation: Incarnation,
    },
    /// A killed server has been gone long enough that its instances of services start elsewhere.
    ReplaceInstances {
        server: ServerId,
        incarnation: Incarnation,
    },
    /// A message from a server to itself, which takes no link.
    Loopback {
        server: ServerId,
        incarnation: Incarnation,
        delivery: Box<Delivery>,
    },
    /// An instance of a service is done with its oldest call.
    CallServed {
        server: ServerId,
        incarnation: Incarnation,
        service: FileId,
    },
    /// The timer of the client with which a server's instances read.
    ReaderTimer {
        server: ServerId,
        incarnation: Incarnation,
    },
    /// An instance of a load balancer sends its heartbeats and checks.
    BalancerTick {
        server: ServerId,
        incarnation: Incarnation,
        service: FileId,
    },
    /// The next call of a service's traffic.
    Traffic(FileId),
    ClientTimer(ClientId),
    Workload(ClientId),
    BackupJob {
        backup: usize,
        job: Job,
    },
    /// The restore that began with this event continues.
    Restore {
        event: EventId,
        repeats: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Job {
    Snapshot,
    ShipLog,
}

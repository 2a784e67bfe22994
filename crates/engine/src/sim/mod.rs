//! The simulator: virtual clock, event queue, seeded randomness, network and disks.
//!
//! Nothing here knows about replication. Everything is deterministic: the same seed gives the same draws on every
//! target, and only the queue advances time.

mod clock;
mod content;
mod disk;
mod id;
mod latency;
mod network;
mod queue;
mod random;
mod shared_map;
mod time;
#[cfg(target_arch = "wasm32")]
pub(crate) mod wasm_memory;

pub use clock::{Clock, DRIFT_LIMIT_PPM};
pub use content::Content;
pub use disk::{Disk, DiskCondition, Durable, Volume};
pub use id::{
    ClientId, CoordinatorId, EventId, FileId, GroupId, MessageId, NodeId, OperationId, SERVERS_LIMIT, ServerId, TierId,
    ZoneId,
};
pub use latency::{Distribution, Latency, Mixture};
pub use network::{Flight, LinkQuality, Network, NetworkSettings, Sent};
pub use queue::Queue;
pub use random::{Purpose, Stream, Streams, mixed};
pub(crate) use shared_map::SharedMap;
pub use time::{Span, Time};

//! The simulated cluster: commands go in, events come out, and a view shows one moment.

// Where earlier releases had it.
pub use replicarium_engine::sim::SERVERS_LIMIT;
pub use replicarium_engine::world::*;

//! The sections of a scenario file, and how each becomes settings or commands of the engine.

pub(crate) mod ack_levels;
pub(crate) mod backup;
pub(crate) mod bad_value;
pub(crate) mod chaos;
pub(crate) mod client;
pub(crate) mod cluster;
mod copy_count;
pub(crate) mod durability;
pub(crate) mod expect;
pub(crate) mod file_content;
pub(crate) mod latency;
pub(crate) mod plan;
pub(crate) mod seed;
pub(crate) mod service;
pub(crate) mod stage_part;
pub(crate) mod step;
pub(crate) mod tiers;
pub(crate) mod tries;

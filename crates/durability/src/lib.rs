//! What redundancy buys over years, and what it costs.
//!
//! A [`Model`] computes the yearly chance of losing one given file, the availability and the price. A [`Sampler`]
//! estimates the chance of losing any file in the cluster. Results are bit-identical on every target.
//!
//! ```
//! use replicarium_durability::{Inputs, Model, Sampler};
//!
//! let mut inputs = Inputs::default();
//! inputs.set("redundancy", "6 + 3")?;
//! let model = Model::new(&inputs.independent())?;
//! assert_eq!(model.summary().headline, "12 nines");
//! assert!(Sampler::new(&model, 1).finish().is_converged);
//! # Ok::<(), replicarium_durability::InputError>(())
//! ```
//!
//! A file has k data shards and m parity shards, on a group of n = k + m disks. The disks are shuffled and cut into
//! groups, `groups_per_disk` times. *Copyset* placement uses fewer groups, so that a burst is less likely to destroy a
//! whole one. It shuffles only ⌈`scatter_width` / (n − 1)⌉ times, for groups of n disks. A zone-aware group is spread
//! evenly over the zones.
//!
//! With `repair_bandwidth`, the p disks that share data with the failed one split its repair. That takes `disk_size` ×
//! (k + 1) / (p × `repair_bandwidth`), or the time to write one disk if that is shorter. So copysets survive more
//! bursts, but repair more slowly.
//!
//! Disk failures, bursts and zone losses are Poisson processes. A destroyed shard is missing for a fixed time, the
//! detection delay plus the repair, which restarts if its disk fails again. A group is lost when more than m shards are
//! missing. When exactly m are missing, the repair reads all the others, and any latent error since the last scrub
//! loses a file. With read errors per bit, each bit that it reads fails with that chance, whatever the scrub interval.
//! Without redundancy, each scrub is such a read. A mean time between failures (MTBF) gives a failure rate of one year
//! / MTBF.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod availability;
mod cause;
pub mod chart;
mod cost;
mod design;
pub mod format;
mod goal;
mod inputs;
mod loss;
mod loss_story;
mod math;
mod model;
mod notes;
mod random;
mod report;
mod sampler;
mod summary;
pub mod textbook;
mod transitions;
mod window;

pub use availability::{Availability, Downtime};
pub use cause::{Cause, CauseShare};
pub use cost::Cost;
pub use design::Design;
pub use goal::{Goal, Point};
pub use inputs::{INPUTS, Input, InputError, Inputs};
pub use loss::{Loss, LossEvent};
pub use model::Model;
pub use report::{GoalResult, InputValue, Report, Textbook};
pub use sampler::{Estimate, Sampler, Tally};
pub use summary::Summary;

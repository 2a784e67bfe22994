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

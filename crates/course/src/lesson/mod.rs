//! Reads a lesson's plan, and plays its task.

mod goal;
mod practice;
mod read;

pub use self::goal::{GoalResult, GoalState};
pub use self::practice::Played;

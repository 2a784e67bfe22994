//! The commands of the frozen links. The releases recorded the links from exactly these lists.

pub mod c4c281b3;
pub mod eab82651;
pub mod f00cbcb;
pub mod fa610d4f;
pub mod fda7da14;
pub mod r15777d78;
pub mod r3faa378b;
pub mod r444882f7;
pub mod r44d605f6;
pub mod r869d3d05;
pub mod v0_1_1;

use replicarium_engine::world::Command;

/// The time from the start of a run to its first command, between two commands, and from the last one to its end.
pub const STEP_MS: u64 = 100;

/// A run of a built-in scenario.
pub struct RecordedRun {
    /// The name of the fixture.
    pub name: &'static str,
    pub scenario: &'static str,
    pub seed: u64,
    pub commands: Vec<Command>,
}

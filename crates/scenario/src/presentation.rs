//! How a scenario is shown to a reader. Nothing here changes what happens in its run.

use replicarium_engine::notation::Names;

use crate::{BadValue, StagePart, StoryStep};

/// The parts of a scenario that concern only its reader.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Presentation {
    /// The names of its servers, zones and clients.
    pub names: Names,
    /// The steps of its story. They describe the scenario as it is written, so one with overrides has none.
    pub steps: Vec<StoryStep>,
    /// The optional parts that the stage draws.
    pub show: Vec<StagePart>,
    /// The values that the stage marks as bad.
    #[doc(hidden)]
    pub bad: Vec<BadValue>,
}

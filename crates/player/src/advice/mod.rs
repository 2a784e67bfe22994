//! What to try beside the stage: [`stage`] in a story, and [`hint`] in the lab.

pub mod hint;
pub(crate) mod stage;

//! How a scenario is shown to a reader. Nothing here changes what happens in its run.

/// The parts of a scenario that concern only its reader.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Presentation {}

//! What a person has chosen to see.

pub(crate) use crate::act::spacetime::Filter;

/// The choices in the bar above the diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Options {
    pub(crate) filter: Filter,
    /// Whether heartbeats are drawn.
    pub(crate) heartbeats: bool,
    /// Whether quiet times are folded.
    pub(crate) fold: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self { filter: Filter::Past, heartbeats: false, fold: true }
    }
}

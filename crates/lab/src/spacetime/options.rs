//! The diagram's display options.

pub(crate) use crate::act::spacetime::Filter;

/// The choices in the bar above the diagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Options {
    pub(crate) filter: Filter,
    /// Whether heartbeats are drawn.
    pub(crate) heartbeats: bool,
    /// Whether idle periods are collapsed.
    pub(crate) fold: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self { filter: Filter::Past, heartbeats: false, fold: true }
    }
}

//! The messages of exports.

use super::spacetime::View;

/// An export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Export {
    /// The run's events.
    JsonLines,
    /// The metrics, as CSV.
    Figures,
    Scenario,
    /// An image of the current moment in one of the two views.
    Svg(View),
    Png(View),
}

pub(crate) enum ExportAct {
    Start(Export),
    /// Continues a long export.
    Slice,
    Cancel,
    PngReady(String, Option<web_sys::Blob>),
}

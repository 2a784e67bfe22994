//! The messages of exports.

/// An export format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Export {
    /// The run's events.
    JsonLines,
    /// The metrics, as CSV.
    Figures,
    /// The scenario without its outcome, which would give an exercise's answer away.
    Scenario,
    /// An image of the current moment in the view that is shown.
    Svg,
    Png,
}

pub(crate) enum ExportAct {
    Start(Export),
    /// Continues a long export.
    Slice,
    Cancel,
    PngReady(String, Option<web_sys::Blob>),
}

//! The chart of nines against cost, with and without correlated failures.

mod labels;
mod layout;
mod svg;
#[cfg(test)]
mod tests;

use crate::Point;

/// The chart of these designs as an SVG document of 760 × 440 pixels.
#[must_use]
pub fn svg(points: &[Point]) -> String {
    Chart::new(points).svg(760, 440)
}

/// A chart of a few designs. A label never covers a mark or another label; one that has no room becomes a tooltip.
#[derive(Clone, Copy, Debug)]
pub struct Chart<'a> {
    points: &'a [Point],
    goal: Option<f64>,
}

impl<'a> Chart<'a> {
    /// A chart without a goal.
    #[must_use]
    pub fn new(points: &'a [Point]) -> Self {
        Self { points, goal: None }
    }

    /// Adds a line at this many nines, if any.
    #[must_use]
    pub fn with_goal(self, nines: Option<f64>) -> Self {
        Self { goal: nines, ..self }
    }

    /// An SVG document of this size in pixels, but at least 310 × 200.
    #[must_use]
    pub fn svg(&self, width: u32, height: u32) -> String {
        svg::draw(self, f64::from(width.max(310)), f64::from(height.max(200)))
    }

    fn has_correlated(&self) -> bool {
        self.points.iter().any(|point| point.nines < point.independent_nines)
    }
}

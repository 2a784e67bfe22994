//! The diagram's layout. Time runs to the right, or downwards on a narrow screen.

use std::collections::BTreeMap;

use replicarium_engine::sim::NodeId;
use replicarium_session::analysis::{Diagram, Quiet};

use super::scale::Scale;

/// The direction of the time axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Orientation {
    Right,
    Down,
}

/// Below this width, time runs downwards.
const NARROW: f64 = 560.0;

/// The minimum distance between lanes.
const ROW: f64 = 46.0;
const COLUMN: f64 = 62.0;

/// The margins for the lane names, the epoch bands and the axis.
const NAMES: f64 = 116.0;
const TIMES: f64 = 46.0;
const TOP: f64 = 46.0;
const AXIS: f64 = 36.0;
pub(crate) const HEADS: f64 = 60.0;
const EDGE: f64 = 12.0;

/// The diagram's dimensions and coordinates.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Frame {
    pub(crate) orientation: Orientation,
    pub(crate) width: f64,
    pub(crate) height: f64,
    pub(crate) scale: Scale,
    /// The start and end of the time axis, in pixels.
    pub(crate) time: (f64, f64),
    /// The extent of the lanes across the time axis, in pixels.
    pub(crate) across: (f64, f64),
    lanes: BTreeMap<NodeId, f64>,
}

impl Frame {
    pub(crate) fn new(diagram: &Diagram, room: (f64, f64), folds: &[Quiet]) -> Self {
        #[allow(clippy::cast_precision_loss)]
        let count = diagram.lanes.len().max(1) as f64;
        let orientation = if room.0 < NARROW { Orientation::Down } else { Orientation::Right };
        let (width, height, time, across, step) = match orientation {
            Orientation::Right => {
                let height = room.1.max(TOP + AXIS + count * ROW);
                let step = (height - TOP - AXIS) / count;
                (room.0, height, (NAMES, room.0 - EDGE), (TOP, height - AXIS), step)
            }
            Orientation::Down => {
                let width = room.0.max(TIMES + EDGE + count * COLUMN);
                let height = room.1.max(720.0);
                (width, height, (HEADS, height - EDGE), (TIMES, width - EDGE), (width - TIMES - EDGE) / count)
            }
        };
        let lanes = diagram.lanes.iter().enumerate();
        // There are at most a few hundred lanes.
        #[allow(clippy::cast_precision_loss)]
        let lanes = lanes.map(|(index, node)| (*node, across.0 + step * (index as f64 + 0.5))).collect();
        let scale = Scale::new(diagram.from, diagram.to, time.0 + 8.0, time.1 - 4.0, folds);
        Self { orientation, width, height, scale, time, across, lanes }
    }

    /// A lane's position across the time axis.
    pub(crate) fn lane(&self, node: NodeId) -> Option<f64> {
        self.lanes.get(&node).copied()
    }

    /// Converts positions along and across the time axis to x and y.
    pub(crate) fn xy(&self, along: f64, across: f64) -> (f64, f64) {
        match self.orientation {
            Orientation::Right => (along, across),
            Orientation::Down => (across, along),
        }
    }

    /// A point's position along the time axis.
    pub(crate) fn along(&self, x: f64, y: f64) -> f64 {
        match self.orientation {
            Orientation::Right => x,
            Orientation::Down => y,
        }
    }

    /// Converts ranges along and across the time axis to x, y, width and height.
    pub(crate) fn rect(&self, along: (f64, f64), across: (f64, f64)) -> (f64, f64, f64, f64) {
        let (x, y) = self.xy(along.0, across.0);
        let (right, bottom) = self.xy(along.1, across.1);
        (x, y, (right - x).max(0.0), (bottom - y).max(0.0))
    }
}

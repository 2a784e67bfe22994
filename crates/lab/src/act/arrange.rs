//! How a user arranges the stage.

use replicarium_engine::sim::{ServerId, ZoneId};

use crate::geometry::Point;

/// One change of the layout.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Move {
    /// Moves a server by an offset.
    Server(ServerId, Point),
    /// Swaps two zones.
    Zones(ZoneId, ZoneId),
    /// Shows a large cluster as a heat map or as boxes.
    HeatMap(bool),
    /// Undoes all moves and swaps.
    Reset,
}

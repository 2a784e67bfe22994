//! How a person arranges the stage.

use replicarium_engine::sim::{ServerId, ZoneId};

use crate::geometry::Point;

/// How servers are told that are too many for vessels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Many {
    /// A box each, with counts.
    Counts,
    /// A cell each, with a shade.
    HeatMap,
}

/// One step of arranging.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Move {
    /// A server goes so far from where it stands.
    Server(ServerId, Point),
    /// Two zones change places.
    Zones(ZoneId, ZoneId),
    /// Many servers are told so.
    Tell(Many),
    /// All goes back to where it would stand by itself.
    Reset,
}

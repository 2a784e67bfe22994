//! Where a message is on its link.

use replicarium_engine::sim::Time;
use replicarium_engine::world::{MessageKind, MessageView};

use crate::geometry::{Point, Route};

/// The distance from a server to the centre of a departing message. Heartbeats start closer.
const CLEARANCE: f64 = 12.0;
const HEARTBEAT_CLEARANCE: f64 = 4.0;
/// Each direction has its own lane, so that an ack does not run over the update that it answers.
const LANE: f64 = 5.0;

/// A message at one moment.
pub struct Flight {
    /// Where it is.
    pub at: Point,
    /// Its heading, in radians.
    pub angle: f64,
    /// From 0 (it has just been lost) to 1 (it is gone), if it was lost.
    pub dying: Option<f64>,
    /// Whether it will not arrive.
    pub doomed: bool,
}

impl Flight {
    /// The message's position on its path at this time. With reduced motion it rests, an update past the midpoint so that
    /// two sites' updates don't meet.
    #[must_use]
    pub fn new(message: &MessageView, route: &Route, now: Time, reduced_motion: bool) -> Self {
        let clearance = if message.kind == MessageKind::Heartbeat { HEARTBEAT_CLEARANCE } else { CLEARANCE };
        Self::within(message, route, now, reduced_motion, (clearance / route.length().max(1.0)).min(0.3))
    }

    /// The same, with this share of the path left free at each end.
    pub(crate) fn within(message: &MessageView, route: &Route, now: Time, reduced_motion: bool, margin: f64) -> Self {
        let share = |from: Time, moment: Time| {
            let whole = message.arrives.since(from).as_micros();
            if whole == 0 { 1.0 } else { ratio(moment.since(from).as_micros().min(whole), whole) }
        };
        let rest = if message.kind == MessageKind::Update { 0.8 } else { 0.5 };
        let progress = if reduced_motion { rest } else { share(message.sent, message.lost.unwrap_or(now).min(now)) };
        let (at, angle) = in_lane(route, margin + progress * (1.0 - 2.0 * margin));
        Self { at, angle, dying: message.lost.map(|lost| share(lost, now)), doomed: message.doomed }
    }

    /// The centre of its label's baseline: beside its lane, clear of oncoming messages.
    #[must_use]
    pub fn label_place(&self, half_width: f64, size: f64) -> Point {
        let (sin, cos) = self.angle.sin_cos();
        Point { x: self.at.x - sin * (11.0 * size + half_width), y: self.at.y + cos * 16.0 * size + 4.0 }
    }
}

/// The point and the heading at a fraction of a path, offset into the lane for its direction.
pub(crate) fn in_lane(route: &Route, share: f64) -> (Point, f64) {
    let (place, heading) = route.place(share);
    (Point { x: place.x - heading.y * LANE, y: place.y + heading.x * LANE }, heading.y.atan2(heading.x))
}

#[allow(clippy::cast_precision_loss, reason = "microseconds fit a float exactly for as long as anyone watches")]
pub(crate) fn ratio(part: u64, whole: u64) -> f64 {
    part as f64 / whole as f64
}

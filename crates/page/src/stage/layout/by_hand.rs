//! What was moved by hand, as far as there is room.

use super::{Density, Layout, Point, Rect};
use crate::stage::arrangement::Arrangement;

/// The room that a zone keeps for its name, and at its other sides.
const ZONE_NAME: f64 = 28.0;
const ZONE_RIM: f64 = 6.0;
/// How near two servers may come.
const CLOSE: f64 = 5.0;

impl Layout {
    /// Moves the servers as somebody has moved them, each within its zone and as far as it covers no other.
    pub(super) fn move_by_hand(&mut self, arranged: &Arrangement) {
        if self.density != Density::Full {
            return;
        }
        for (server, by) in &arranged.servers {
            let Some(rect) = self.servers.get(server).copied() else { continue };
            let zone = self.zone_of.get(server).and_then(|zone| self.zones.iter().find(|(id, _)| id == zone));
            let Some((zone_id, zone)) = zone else { continue };
            let named_below = self.names.get(zone_id).is_some_and(|name| name.y > zone.centre().y);
            let within = Rect {
                x: zone.x + ZONE_RIM,
                y: zone.y + if named_below { ZONE_RIM } else { ZONE_NAME },
                width: zone.width - 2.0 * ZONE_RIM,
                height: zone.height - ZONE_NAME - ZONE_RIM,
            };
            // An instance of a service stays in its capsule, and any other server out of it.
            let (inside, outside) = match self.capsule {
                Some(capsule) if capsule.rect.contains(rect.centre()) => (Some(capsule.room()), None),
                capsule => (None, capsule.map(|capsule| capsule.rect)),
            };
            let within = inside.map_or(within, |inside| Rect { y: inside.y, height: inside.height, ..within });
            let is_free = |moved: &Rect| {
                let room = moved.grown(CLOSE);
                !self.servers.iter().any(|(other, rect)| other != server && rect.overlaps(&room))
                    && outside.is_none_or(|capsule| !capsule.overlaps(&room))
            };
            let moved = (1..=10).rev().map(|tenths| {
                let share = f64::from(tenths) / 10.0;
                rect.moved(Point { x: by.x * share, y: by.y * share }).kept_in(&within)
            });
            if let Some(moved) = moved.into_iter().find(is_free) {
                self.servers.insert(*server, moved);
            }
        }
    }
}

//! The places of the queues at busy servers.

use super::callout::{around, covered};
use super::{Layout, number};
use crate::geometry::Rect;
use crate::scene::Scene;
use crate::service_queue::{PLACES, ServiceQueue};

/// The sizes must match `waits.css`.
const WIDTH: f64 = 88.0;
const ENTRY_HEIGHT: f64 = 16.5;
const DISTANCES: [f64; 3] = [0.0, 18.0, 40.0];

/// Room for a full queue, so that it keeps its place while it grows.
pub(crate) struct QueuePlace<'a> {
    pub(crate) queue: &'a ServiceQueue,
    pub(crate) rect: Rect,
    pub(crate) is_below: bool,
}

impl Layout {
    /// Each queue stands next to its server, where it covers the least.
    pub(crate) fn queues<'a>(&self, scene: &'a Scene, reserved: &[Rect]) -> Vec<QueuePlace<'a>> {
        if scene.queues.is_empty() {
            return Vec::new();
        }
        let mut taken = self.obstacles();
        taken.extend(reserved);
        let points = self.link_points(scene);
        let place = |queue: &'a ServiceQueue| {
            let card = self.node(queue.server.into())?.rect;
            let best = |distance: f64| {
                let all = around(card.grown(distance), (WIDTH, ENTRY_HEIGHT * number(PLACES)));
                let on_stage = all.into_iter().map(|rect| rect.kept_in(&self.bounds.grown(-2.0)));
                let free = on_stage.filter(|rect| !taken.iter().any(|other| other.overlaps(&rect.grown(2.0))));
                free.min_by_key(|rect| covered(rect, &[], &points))
            };
            let rect = DISTANCES.into_iter().find_map(best)?;
            taken.push(rect);
            Some(QueuePlace { queue, rect, is_below: rect.centre().y >= card.centre().y })
        };
        scene.queues.iter().filter_map(place).collect()
    }
}

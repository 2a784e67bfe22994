//! The place of a primary's queue, and of the note on what it waits for.

use replicarium_engine::sim::ServerId;

use super::Layout;
use super::callout::{around, covered};
use crate::geometry::{Point, Rect};
use crate::scene::{Queue, Scene, Waiting};
use crate::words::text_width;

/// The sizes must match `stage.css`.
const QUEUE_HEIGHT: f64 = 30.0;
const LINE_HEIGHT: f64 = 18.0;
/// The distances from its server that are tried for a queue. The second one clears the name of a zone.
const DISTANCES: [f64; 2] = [1.0, 24.0];

/// A box, and what fits into it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WaitingPlace {
    pub(crate) rect: Rect,
    pub(crate) has_queue: bool,
    pub(crate) has_text: bool,
}

impl Layout {
    pub(crate) fn waiting(&self, scene: &Scene) -> Option<WaitingPlace> {
        let waiting = scene.waiting.as_ref()?;
        let with_queue = waiting.queue.as_ref().and_then(|queue| self.queue_place(waiting, queue, scene));
        with_queue.or_else(|| {
            let rect = self.beside(waiting.server, text_width(&waiting.text) * 1.05)?;
            Some(WaitingPlace { rect, has_queue: false, has_text: true })
        })
    }

    /// A queue stays next to its server. The note is wrapped, and then left out, before the queue covers a link.
    fn queue_place(&self, waiting: &Waiting, queue: &Queue, scene: &Scene) -> Option<WaitingPlace> {
        let card = self.node(waiting.server.into())?.rect;
        let taken = self.obstacles();
        let points = self.link_points(scene);
        let queue_width = text_width(&queue.label) + if queue.more > 0 { 104.0 } else { 74.0 };
        let mut best: Option<WaitingPlace> = None;
        let mut fewest = usize::MAX;
        for lines in [2.0, 3.0, 0.0] {
            let has_text = lines > 0.0;
            // Wrapping wastes a part of each line.
            let note_width = if has_text { text_width(&waiting.text) / lines + 40.0 } else { 0.0 };
            let size = (queue_width.max(note_width), QUEUE_HEIGHT + lines * LINE_HEIGHT);
            for rect in DISTANCES.into_iter().flat_map(|distance| around(card.grown(distance), size)) {
                let rect = rect.kept_in(&self.bounds.grown(-2.0));
                if taken.iter().any(|other| other.overlaps(&rect.grown(2.0))) {
                    continue;
                }
                let (_, crossings) = covered(&rect, &[], &points);
                if crossings < fewest {
                    fewest = crossings;
                    best = Some(WaitingPlace { rect, has_queue: true, has_text });
                }
                if crossings == 0 {
                    return best;
                }
            }
        }
        best
    }

    /// A place for a line of text below or above a server, clear of its links; or else for three lines in a corner.
    fn beside(&self, server: ServerId, width: f64) -> Option<Rect> {
        let card = self.node(server.into())?.rect;
        let at = |y: f64| Rect { x: card.centre().x - width / 2.0, y, width, height: 20.0 };
        let routes = self.nodes.iter().filter_map(|node| self.route(server.into(), node.id));
        let points: Vec<Point> =
            routes.flat_map(|route| route.samples().map(|(_, at)| at).collect::<Vec<_>>()).collect();
        let is_clear = |area: &Rect| self.is_free(area) && !points.iter().any(|point| area.contains(*point));
        let (width, height) = (width / 2.4, 52.0);
        let right = self.room.width - width - 4.0;
        let bottom = self.room.height - height - 4.0;
        let left = self.nodes.iter().map(|node| node.rect.x).fold(right, f64::min).min(self.bounds.width / 8.0);
        let corners = [(left, 4.0), (left, bottom), (right, 4.0), (right, bottom)];
        let lines = [at(card.bottom() + 12.0), at(card.y - 30.0)];
        lines.into_iter().chain(corners.map(|(x, y)| Rect { x, y, width, height })).find(is_clear)
    }
}

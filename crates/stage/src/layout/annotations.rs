//! The places of the annotations.

use replicarium_engine::sim::NodeId;

use super::Layout;
use super::callout::around;
use crate::geometry::{Point, Rect};
use crate::scene::{Annotation, Scene};
use crate::words::text_width;

/// The distances from its node that are tried.
const DISTANCES: [u8; 6] = [5, 22, 44, 70, 100, 140];

impl Layout {
    /// A free place near the node of each annotation, across as few links as possible. One without a place is left out.
    pub(crate) fn annotations<'a>(
        &self,
        scene: &'a Scene,
        reserved: &[Rect],
        walls: &[Vec<Point>],
    ) -> Vec<(&'a Annotation, Rect)> {
        let (mut taken, points) = self.obstacles(scene);
        taken.extend_from_slice(reserved);
        if scene.sets.is_some() {
            taken.extend(self.nodes.first().map(|card| Rect {
                x: card.rect.right(),
                width: super::BRACKETS_WIDTH,
                ..self.bounds
            }));
        }
        // A card's own notes rise above it.
        for card in scene.cards.iter().filter(|card| !card.notes.is_empty()) {
            taken.extend(self.node(NodeId::Server(card.id)).map(|node| node.rect.grown(8.0)));
        }
        let mut placed = Vec::new();
        for annotation in &scene.annotations {
            let Some(node) = self.node(annotation.node) else { continue };
            let (length, mut best) = (text_width(&annotation.text) * 0.92, None);
            // Wrapping wastes a part of each line.
            for size in [(length + 12.0, 22.0), (length / 2.0 + 40.0, 36.0), (length / 3.0 + 42.0, 50.0)] {
                for distance in DISTANCES {
                    for rect in around(node.rect.grown(f64::from(distance)), size) {
                        let rect = rect.kept_in(&self.bounds.grown(-2.0));
                        if rect.width + 4.0 > self.bounds.width
                            || taken.iter().any(|other| other.overlaps(&rect.grown(2.0)))
                        {
                            continue;
                        }
                        let (hides_wall, links) = super::callout::covered(&rect, walls, &points);
                        let cost = usize::from(hides_wall) * 100 + links * 6 + usize::from(distance);
                        if best.is_none_or(|(least, _)| cost < least) {
                            best = Some((cost, rect));
                        }
                    }
                }
            }
            if let Some((_, rect)) = best {
                taken.push(rect);
                placed.push((annotation, rect));
            }
        }
        placed
    }
}

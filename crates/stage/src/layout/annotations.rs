//! The places of the annotations.

use super::callout::{around, covered};
use super::{Label, Layout, Node, number};
use crate::geometry::{Point, Rect, cross};
use crate::scene::{Annotation, Scene};
use crate::words::{safe_width, wrapped_lines};

/// The distances from its node that are tried.
const DISTANCES: [f64; 7] = [4.0, 12.0, 24.0, 40.0, 56.0, 76.0, 100.0];
/// An annotation with a longer line no longer looks as if it belongs to its node.
const POINTER_LIMIT: f64 = 130.0;
/// A place that leaves a wall little room is the last choice.
const BLOCKING_COST: f64 = 1_000.0;
/// The sizes must match `quorums.css`.
const TYPE_SIZE: f64 = 12.0;
const LINE_HEIGHT: f64 = 14.0;
const PADDING: f64 = 12.0;

/// An annotation in its place, with a line to the centre of its node.
#[derive(Clone, Copy)]
pub(crate) struct PlacedAnnotation<'a> {
    pub(crate) annotation: &'a Annotation,
    pub(crate) rect: Rect,
    pub(crate) target: Point,
}

impl PlacedAnnotation<'_> {
    pub(crate) fn label(&self) -> Label {
        Label { node: self.annotation.node, rect: self.rect }
    }

    /// The start of its line.
    pub(crate) fn anchor(&self) -> Point {
        let target = Rect { x: self.target.x, y: self.target.y, width: 0.0, height: 0.0 };
        target.kept_in(&self.rect.grown(-8.0)).centre()
    }

    pub(crate) fn points_through(&self, other: &Rect) -> bool {
        other.grown(2.0).is_crossed_by(self.anchor(), self.target)
    }
}

impl Layout {
    /// A free place near the node of each annotation, with a clear line to it, and across as few links as possible.
    /// One without such a place is left out.
    pub(crate) fn annotations<'a>(
        &self,
        scene: &'a Scene,
        reserved: &[Rect],
        results: &[Label],
        walls: &[Vec<Point>],
    ) -> Vec<PlacedAnnotation<'a>> {
        let mut placed: Vec<PlacedAnnotation<'a>> = Vec::new();
        if scene.annotations.is_empty() {
            return placed;
        }
        let points = self.link_points(scene);
        let mut fixed = [self.obstacles(), self.overhangs(scene)].concat();
        if scene.sets.is_some() {
            let brackets = |card: &Node| Rect { x: card.rect.right(), width: super::BRACKETS_WIDTH, ..self.bounds };
            fixed.extend(self.nodes.first().map(brackets));
        }
        let mut labels = reserved.to_vec();
        for annotation in &scene.annotations {
            let Some(node) = self.node(annotation.node) else { continue };
            let foreign = self.all_but(node, scene);
            let earlier: Vec<Label> =
                results.iter().copied().chain(placed.iter().map(PlacedAnnotation::label)).collect();
            let mut best = None;
            let mut least = f64::MAX;
            for rect in self.places_near(node, &annotation.text) {
                let candidate = PlacedAnnotation { annotation, rect, target: node.rect.centre() };
                let length = candidate.anchor().distance(node.rect.edge_towards(candidate.anchor()));
                let is_unusable = length > POINTER_LIMIT.min(least)
                    || fixed.iter().chain(&labels).any(|other| other.overlaps(&rect.grown(2.0)))
                    || foreign.iter().chain(&labels).any(|other| candidate.points_through(other))
                    || placed.iter().any(|earlier| earlier.points_through(&rect));
                if is_unusable {
                    continue;
                }
                let blocking = if self.blocks_wall(candidate.label(), scene, &earlier) { BLOCKING_COST } else { 0.0 };
                let cost = length + blocking + self.penalty(&candidate, walls, &points);
                if cost < least {
                    least = cost;
                    best = Some(candidate);
                }
            }
            best.take_if(|one| least >= BLOCKING_COST && self.hides_wall(one.label(), scene, &earlier));
            labels.extend(best.map(|one| one.rect));
            placed.extend(best);
        }
        placed
    }

    /// The drawbacks of a free place, as the length of line that is worth adding to avoid them.
    fn penalty(&self, placed: &PlacedAnnotation<'_>, walls: &[Vec<Point>], link_points: &[Point]) -> f64 {
        let (hides_wall, links) = covered(&placed.rect, walls, link_points);
        let mut pieces = walls.iter().flat_map(|wall| wall.windows(2));
        let is_beyond_wall = pieces.any(|two| cross((two[0], two[1]), (placed.anchor(), placed.target)));
        // Too close to its own node, it has no visible line. Too close to another, it seems to belong there.
        let too_close = self.nodes.iter().filter(|node| node.rect.grown(10.0).overlaps(&placed.rect)).count();
        number(usize::from(hides_wall || is_beyond_wall) * 100 + too_close * 30 + links * 6) + placed.rect.height / 4.0
    }

    /// The boxes around a node that hold a text in one to about four lines.
    fn places_near(&self, node: &Node, text: &str) -> Vec<Rect> {
        let length = safe_width(text, TYPE_SIZE);
        let longest_word = text.split(' ').map(|word| safe_width(word, TYPE_SIZE)).fold(0.0, f64::max);
        let room = self.bounds.grown(-2.0);
        let mut places = Vec::new();
        // Wrapping wastes a part of each line.
        for width in [length + 1.0, length / 2.0 + 24.0, length / 3.0 + 24.0, length / 4.0 + 20.0] {
            let width = width.max(longest_word);
            let size = (width + PADDING, number(wrapped_lines(text, TYPE_SIZE, width)) * LINE_HEIGHT + 8.0);
            let all = DISTANCES.into_iter().flat_map(|distance| around(node.rect.grown(distance), size));
            places.extend(all.filter(|rect| rect.width <= room.width).map(|rect| rect.kept_in(&room)));
        }
        places
    }

    /// Everything that doesn't belong to a node.
    fn all_but(&self, node: &Node, scene: &Scene) -> Vec<Rect> {
        let cards = scene.cards.iter().filter(|card| node.id != card.id.into());
        let buttons = self.buttons.iter().filter(|(id, ..)| *id != node.id).map(|(.., rect)| *rect);
        let boxes = self.taken().filter(|rect| *rect != node.rect);
        boxes.chain(buttons).chain(cards.flat_map(|card| self.overhangs_of(card, scene))).collect()
    }
}

//! Where the wall of a partition is.

use replicarium_engine::sim::NodeId;

use super::{Layout, Node, Style, boundary, number};
use crate::geometry::{Point, Rect};
use crate::scene::Scene;
use crate::scene::partition::Partition;

/// The room that a wall needs between its two sides.
const PASSAGE: f64 = 13.0;
/// Half of the width of a wall, as it is drawn.
const HALF_WIDTH: f64 = 4.0;

/// A result or an annotation, which belongs on its node's side of a wall.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Label {
    pub(crate) node: NodeId,
    pub(crate) rect: Rect,
}

impl Layout {
    /// The polylines of all walls.
    #[must_use]
    pub fn walls(&self, scene: &Scene) -> Vec<Vec<Point>> {
        scene.partitions.iter().flat_map(|partition| self.wall(partition)).collect()
    }

    /// The polylines of a wall: a straight line in the widest gap between the two sides, or else winding ones. A crowd
    /// has no room for any.
    #[must_use]
    pub fn wall(&self, partition: &Partition) -> Vec<Vec<Point>> {
        self.wall_between(partition, &[])
    }

    /// A wall that goes around these labels, if one of them is in its usual way.
    pub(crate) fn wall_around(&self, partition: &Partition, labels: &[Label]) -> Vec<Vec<Point>> {
        let usual = self.wall(partition);
        let is_hidden =
            |two: &[Point]| labels.iter().any(|label| label.rect.grown(HALF_WIDTH).is_crossed_by(two[0], two[1]));
        if usual.iter().flat_map(|line| line.windows(2)).any(is_hidden) {
            self.wall_between(partition, labels)
        } else {
            usual
        }
    }

    /// Whether a wall runs through this label or one of the others, although it tries to go around them.
    pub(super) fn hides_wall(&self, label: Label, scene: &Scene, others: &[Label]) -> bool {
        let labels = [others, &[label]].concat();
        let mut lines = scene.partitions.iter().flat_map(|partition| self.wall_around(partition, &labels));
        let is_hidden = |two: &[Point]| labels.iter().any(|one| one.rect.is_crossed_by(two[0], two[1]));
        lines.any(|line| line.windows(2).any(is_hidden))
    }

    /// Whether a label leaves a wall too little room between itself and the other side.
    pub(super) fn blocks_wall(&self, label: Label, scene: &Scene, others: &[Label]) -> bool {
        scene.partitions.iter().any(|partition| {
            let across = if partition.side.contains(&label.node) { &partition.others } else { &partition.side };
            self.side(across, others).iter().any(|rect| rect.overlaps(&label.rect.grown(PASSAGE)))
        })
    }

    /// The boxes of these nodes, with their labels and the names of their zones.
    fn side(&self, nodes: &[NodeId], labels: &[Label]) -> Vec<Rect> {
        let own = self.nodes.iter().filter(|node| nodes.contains(&node.id)).map(|node| node.rect);
        let labels = labels.iter().filter(|label| nodes.contains(&label.node)).map(|label| label.rect);
        let is_own = |name: &Rect| self.server_beside(name).is_some_and(|server| nodes.contains(&server));
        own.chain(labels).chain(self.areas.iter().map(|area| area.name).filter(is_own)).collect()
    }

    fn wall_between(&self, partition: &Partition, labels: &[Label]) -> Vec<Vec<Point>> {
        let behind = self.side(&partition.side, labels);
        let before = self.side(&partition.others, labels);
        if behind.is_empty() || before.is_empty() || matches!(self.nodes[0].style, Style::Box | Style::Cell) {
            return Vec::new();
        }
        let is_clear = |line: &Vec<Point>| {
            let mut all = self.nodes.iter().map(|node| node.rect).chain(self.areas.iter().map(|area| area.name));
            !all.any(|rect| rect.grown(HALF_WIDTH).is_crossed_by(line[0], line[1]))
        };
        let winding = || boundary::between(&behind, &before, (self.bounds.width, self.bounds.height));
        straight(&behind, &before, self).filter(is_clear).map_or_else(winding, |line| vec![line])
    }

    /// The server on whose side of a wall a zone's name stays.
    fn server_beside(&self, name: &Rect) -> Option<NodeId> {
        let distance = |node: &&Node| boundary::distance(&node.rect, name.centre());
        let servers = self.nodes.iter().filter(|node| matches!(node.id, NodeId::Server(_)));
        // A name touches its server, and may be as near to the one above it.
        servers.rev().min_by(|one, other| distance(one).total_cmp(&distance(other))).map(|node| node.id)
    }
}

/// The mean of the rectangles' centres.
fn centre(rects: &[Rect]) -> Point {
    let count = number(rects.len());
    let sum =
        rects.iter().map(Rect::centre).fold(Point::default(), |sum, at| Point { x: sum.x + at.x, y: sum.y + at.y });
    Point { x: sum.x / count, y: sum.y / count }
}

/// A straight line in the widest gap between two sides, if there is one.
fn straight(behind: &[Rect], before: &[Rect], layout: &Layout) -> Option<Vec<Point>> {
    let from = centre(behind);
    let to = centre(before);
    let length = from.distance(to).max(1e-6);
    let axes = [
        Point { x: (to.x - from.x) / length, y: (to.y - from.y) / length },
        Point { x: if to.x < from.x { -1.0 } else { 1.0 }, y: 0.0 },
        Point { x: 0.0, y: if to.y < from.y { -1.0 } else { 1.0 } },
    ];
    let far = |rect: &Rect, axis: Point, end: f64| {
        let centre = rect.centre();
        let reach = (axis.x * rect.width / 2.0).abs() + (axis.y * rect.height / 2.0).abs();
        centre.x * axis.x + centre.y * axis.y + reach * end
    };
    let gap = |axis: Point| {
        let near = behind.iter().map(|rect| far(rect, axis, 1.0)).fold(f64::MIN, f64::max);
        let next = before.iter().map(|rect| far(rect, axis, -1.0)).fold(f64::MAX, f64::min);
        (near, next)
    };
    let widest = axes
        .into_iter()
        .map(|axis| (axis, gap(axis)))
        .max_by(|(_, one), (_, other)| (one.1 - one.0).total_cmp(&(other.1 - other.0)));
    let (axis, (near, next)) = widest.filter(|(_, (near, next))| next - near > 14.0)?;
    Some(across(axis, f64::midpoint(near, next), (behind, before), layout))
}

/// A line perpendicular to an axis, slightly longer than both sides are wide.
fn across(axis: Point, offset: f64, (behind, before): (&[Rect], &[Rect]), layout: &Layout) -> Vec<Point> {
    let along = Point { x: -axis.y, y: axis.x };
    let extent = |rects: &[Rect]| {
        let project = |rect: &Rect, end: f64| {
            let centre = rect.centre();
            let reach = (along.x * rect.width / 2.0).abs() + (along.y * rect.height / 2.0).abs();
            centre.x * along.x + centre.y * along.y + reach * end
        };
        let start = rects.iter().map(|rect| project(rect, -1.0)).fold(f64::MAX, f64::min);
        let end = rects.iter().map(|rect| project(rect, 1.0)).fold(f64::MIN, f64::max);
        (start, end)
    };
    let (a, b) = extent(behind);
    let (c, d) = extent(before);
    let start = a.min(c) - 26.0;
    let end = b.max(d) + 26.0;
    let at = |share: f64| Point {
        x: (axis.x * offset + along.x * share).clamp(6.0, (layout.bounds.width - 6.0).max(6.0)),
        y: (axis.y * offset + along.y * share).clamp(6.0, (layout.bounds.height - 6.0).max(6.0)),
    };
    vec![at(start), at(end)]
}

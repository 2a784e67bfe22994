//! The stage's geometry: points, rectangles and paths.

mod route;

use std::cell::RefCell;
use std::collections::BTreeMap;

pub use route::{CORNERS_LIMIT, Route};
use yew::AttrValue;

/// A point of the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[allow(missing_docs, reason = "the fields are coordinates")]
pub struct Point {
    pub x: f64,
    pub y: f64,
}

impl Point {
    /// Interpolates linearly towards another point.
    #[must_use]
    pub fn towards(self, to: Self, share: f64) -> Self {
        Self { x: self.x + (to.x - self.x) * share, y: self.y + (to.y - self.y) * share }
    }

    /// The length of the straight line to another point.
    #[must_use]
    pub fn distance(self, to: Self) -> f64 {
        // `hypot` is several times slower, and stage coordinates are too small to overflow.
        let (x, y) = (to.x - self.x, to.y - self.y);
        (x * x + y * y).sqrt()
    }
}

/// A rectangle of the stage.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
#[allow(missing_docs, reason = "the fields are coordinates")]
pub struct Rect {
    pub x: f64,
    pub y: f64,
    pub width: f64,
    pub height: f64,
}

impl Rect {
    /// Its centre.
    #[must_use]
    pub fn centre(&self) -> Point {
        Point { x: self.x + self.width / 2.0, y: self.y + self.height / 2.0 }
    }

    /// The x of its right edge.
    #[must_use]
    pub fn right(&self) -> f64 {
        self.x + self.width
    }

    /// The y of its bottom edge.
    #[must_use]
    pub fn bottom(&self) -> f64 {
        self.y + self.height
    }

    /// The rectangle, expanded by a margin on each side.
    #[must_use]
    pub fn grown(&self, by: f64) -> Self {
        Self { x: self.x - by, y: self.y - by, width: self.width + 2.0 * by, height: self.height + 2.0 * by }
    }

    /// Whether a point lies strictly inside.
    #[must_use]
    pub fn contains(&self, point: Point) -> bool {
        point.x > self.x && point.x < self.right() && point.y > self.y && point.y < self.bottom()
    }

    /// Whether the two share any area.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        self.x < other.right() && other.x < self.right() && self.y < other.bottom() && other.y < self.bottom()
    }

    /// The smallest rectangle that contains both.
    #[must_use]
    pub fn union(&self, other: &Self) -> Self {
        let (x, y) = (self.x.min(other.x), self.y.min(other.y));
        Self { x, y, width: self.right().max(other.right()) - x, height: self.bottom().max(other.bottom()) - y }
    }

    /// Whether a line segment passes through the interior. Touching an edge doesn't count (Liang and Barsky 1984).
    #[must_use]
    pub fn is_crossed_by(&self, from: Point, to: Point) -> bool {
        let mut enters = 0.0_f64;
        let mut leaves = 1.0_f64;
        let axes = [(from.x, to.x, self.x, self.right()), (from.y, to.y, self.y, self.bottom())];
        for (start, end, low, high) in axes {
            let step = end - start;
            if step.abs() < 1e-9 {
                if start <= low || start >= high {
                    return false;
                }
            } else {
                let one = (low - start) / step;
                let other = (high - start) / step;
                enters = enters.max(one.min(other));
                leaves = leaves.min(one.max(other));
            }
        }
        leaves - enters > 1e-9
    }

    /// The rectangle, shifted by a vector.
    #[must_use]
    pub fn moved(&self, by: Point) -> Self {
        Self { x: self.x + by.x, y: self.y + by.y, ..*self }
    }

    /// The rectangle, moved the shortest distance that puts it inside another.
    #[must_use]
    pub fn kept_in(&self, room: &Self) -> Self {
        let x = self.x.min(room.right() - self.width).max(room.x);
        let y = self.y.min(room.bottom() - self.height).max(room.y);
        Self { x, y, ..*self }
    }

    /// Where a straight line from the centre towards a point leaves the rectangle.
    #[must_use]
    pub fn edge_towards(&self, to: Point) -> Point {
        let centre = self.centre();
        let (dx, dy) = (to.x - centre.x, to.y - centre.y);
        let scale_x = if dx.abs() < 1e-9 { f64::INFINITY } else { self.width / 2.0 / dx.abs() };
        let scale_y = if dy.abs() < 1e-9 { f64::INFINITY } else { self.height / 2.0 / dy.abs() };
        let scale = scale_x.min(scale_y).min(1.0);
        Point { x: centre.x + dx * scale, y: centre.y + dy * scale }
    }
}

/// Whether two line segments cross. An endpoint on the other segment counts as being on one side of it, so that nothing
/// slips through the joint of a polyline.
#[must_use]
pub fn cross((a, b): (Point, Point), (c, d): (Point, Point)) -> bool {
    let is_left = |from: Point, to: Point, point: Point| {
        (to.x - from.x) * (point.y - from.y) - (to.y - from.y) * (point.x - from.x) < 0.0
    };
    is_left(a, b, c) != is_left(a, b, d) && is_left(c, d, a) != is_left(c, d, b)
}

/// The capacity of the length cache. It exceeds what one stage needs.
const CACHE_CAPACITY: usize = 4_096;

thread_local! {
    static LENGTHS: RefCell<BTreeMap<i32, AttrValue>> = const { RefCell::new(BTreeMap::new()) };
}

/// Formats a length as an SVG attribute, with one decimal. The strings are cached, because every render repeats the
/// same few hundred.
#[must_use]
pub fn px(value: f64) -> AttrValue {
    #[allow(clippy::cast_possible_truncation, reason = "the stage is at most some thousands of units wide and high")]
    let tenths = (value * 10.0).round() as i32;
    LENGTHS.with_borrow_mut(|cache| {
        if cache.len() >= CACHE_CAPACITY {
            cache.clear();
        }
        cache.entry(tenths).or_insert_with(|| format!("{:.1}", f64::from(tenths) / 10.0).into()).clone()
    })
}

/// A small count as a length.
#[must_use]
pub fn number(count: usize) -> f64 {
    f64::from(u32::try_from(count).unwrap_or(u32::MAX))
}

/// The distance between two boxes, along the axis on which they are furthest apart.
pub(crate) fn gap(one: Rect, other: Rect) -> f64 {
    (one.x - other.right()).max(other.x - one.right()).max(one.y - other.bottom()).max(other.y - one.bottom())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn segments_cross_or_miss_each_other() {
        let point = |x: f64, y: f64| Point { x, y };
        assert!(cross((point(0.0, 0.0), point(2.0, 2.0)), (point(0.0, 2.0), point(2.0, 0.0))));
        assert!(!cross((point(0.0, 0.0), point(2.0, 2.0)), (point(3.0, 0.0), point(4.0, 9.0))));
    }

    #[test]
    fn a_segment_crosses_a_rectangle_only_through_its_interior() {
        let point = |x: f64, y: f64| Point { x, y };
        let rect = Rect { x: 10.0, y: 10.0, width: 20.0, height: 10.0 };
        assert!(rect.is_crossed_by(point(0.0, 0.0), point(40.0, 30.0)));
        assert!(rect.is_crossed_by(point(15.0, 12.0), point(16.0, 13.0)));
        assert!(!rect.is_crossed_by(point(0.0, 10.0), point(40.0, 10.0)), "it runs along the edge");
        assert!(!rect.is_crossed_by(point(0.0, 0.0), point(9.0, 30.0)));
        assert!(!rect.is_crossed_by(point(0.0, 12.0), point(10.0, 12.0)), "it ends at the edge");
    }
}

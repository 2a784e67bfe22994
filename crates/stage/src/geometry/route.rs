//! The paths of links and messages.

use std::fmt::Write as _;

use super::Point;

/// A cubic Bézier curve.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Curve {
    from: Point,
    to: Point,
    /// The control points, in order.
    controls: [Point; 2],
    /// Cached, because hundreds of messages need it in every frame.
    length: f64,
}

impl Curve {
    fn new(from: Point, controls: [Point; 2], to: Point) -> Self {
        let mut curve = Self { from, to, controls, length: 0.0 };
        let points = [from, curve.at(0.25), curve.at(0.5), curve.at(0.75), to];
        curve.length = points.windows(2).map(|pair| pair[0].distance(pair[1])).sum();
        curve
    }

    fn straight(from: Point, to: Point) -> Self {
        Self::new(from, [from.towards(to, 1.0 / 3.0), from.towards(to, 2.0 / 3.0)], to)
    }

    /// The cubic form of a quadratic curve with this control point.
    fn bow(from: Point, to: Point, bend: Point) -> Self {
        Self::new(from, [from.towards(bend, 2.0 / 3.0), to.towards(bend, 2.0 / 3.0)], to)
    }

    fn reversed(self) -> Self {
        let [first, second] = self.controls;
        Self { from: self.to, to: self.from, controls: [second, first], length: self.length }
    }

    fn at(&self, share: f64) -> Point {
        let (start, end) = self.tangent(share);
        start.towards(end, share)
    }

    /// Two points on the tangent at parameter `share` (de Casteljau's algorithm).
    fn tangent(&self, share: f64) -> (Point, Point) {
        let [first, second] = self.controls;
        let middle = first.towards(second, share);
        (self.from.towards(first, share).towards(middle, share), middle.towards(second.towards(self.to, share), share))
    }
}

/// The maximum number of corners in a path.
pub const CORNERS_LIMIT: usize = 3;
/// Each corner takes a straight segment and an arc, and one more segment leads to the end.
const CURVES_LIMIT: usize = 2 * CORNERS_LIMIT + 1;
/// How far from a corner its rounding begins.
const ROUNDING: f64 = 14.0;

/// The path of a link or a message: a straight line, an arc around an obstacle, or a polyline with rounded corners.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Route {
    /// Each curve starts where the previous one ends.
    curves: [Curve; CURVES_LIMIT],
    count: usize,
}

impl Route {
    fn from_curve(curve: Curve) -> Self {
        let mut route = Self::default();
        route.add(curve);
        route
    }

    fn add(&mut self, curve: Curve) {
        self.curves[self.count] = curve;
        self.count += 1;
    }

    /// A straight line.
    #[must_use]
    pub fn straight(from: Point, to: Point) -> Self {
        Self::from_curve(Curve::straight(from, to))
    }

    /// A quadratic curve with one control point.
    #[must_use]
    pub fn bow(from: Point, to: Point, bend: Point) -> Self {
        Self::from_curve(Curve::bow(from, to, bend))
    }

    /// A polyline with up to [`CORNERS_LIMIT`] rounded corners.
    #[must_use]
    pub fn round(from: Point, corners: &[Point], to: Point) -> Self {
        let mut route = Self::default();
        let mut at = from;
        for (index, corner) in corners.iter().enumerate() {
            let next = corners.get(index + 1).copied().unwrap_or(to);
            let before = ROUNDING.min(at.distance(*corner) / 2.0);
            let after = ROUNDING.min(corner.distance(next) / 2.0);
            let begins = corner.towards(at, before / at.distance(*corner).max(1e-6));
            let ends = corner.towards(next, after / corner.distance(next).max(1e-6));
            route.add(Curve::straight(at, begins));
            route.add(Curve::bow(begins, ends, *corner));
            at = ends;
        }
        route.add(Curve::straight(at, to));
        route
    }

    fn curves(&self) -> &[Curve] {
        &self.curves[..self.count]
    }

    /// Whether it has corners.
    #[must_use]
    pub fn is_round(&self) -> bool {
        self.count > 1
    }

    /// Where it starts.
    #[must_use]
    pub fn from(&self) -> Point {
        self.curves[0].from
    }

    /// The same path in the opposite direction.
    #[must_use]
    pub fn reversed(self) -> Self {
        let mut route = Self::default();
        self.curves().iter().rev().for_each(|curve| route.add(curve.reversed()));
        route
    }

    /// Maps a fraction of the path to a curve's index and a fraction of that curve.
    fn find(&self, share: f64) -> (usize, f64) {
        if self.count <= 1 {
            return (0, share);
        }
        let mut left = self.length() * share;
        for (index, curve) in self.curves().iter().enumerate() {
            if left <= curve.length || index + 1 == self.count {
                return (index, (left / curve.length.max(1e-6)).clamp(0.0, 1.0));
            }
            left -= curve.length;
        }
        (0, share)
    }

    /// The point at a fraction of the path, from 0 to 1.
    #[must_use]
    pub fn at(&self, share: f64) -> Point {
        let (index, share) = self.find(share);
        self.curves[index].at(share)
    }

    /// The point and the unit tangent at a fraction of the path.
    #[must_use]
    pub fn place(&self, share: f64) -> (Point, Point) {
        let (index, share) = self.find(share);
        let (start, end) = self.curves[index].tangent(share);
        let length = start.distance(end).max(1e-6);
        (start.towards(end, share), Point { x: (end.x - start.x) / length, y: (end.y - start.y) / length })
    }

    /// Its length.
    #[must_use]
    pub fn length(&self) -> f64 {
        self.curves().iter().map(|curve| curve.length).sum()
    }

    /// Points along the path with their fractions, dense enough for collision checks.
    pub fn samples(&self) -> impl Iterator<Item = (f64, Point)> {
        const STEPS: u8 = 24;
        (0..=STEPS).map(|step| {
            let share = f64::from(step) / f64::from(STEPS);
            (share, self.at(share))
        })
    }

    /// The `d` attribute of an SVG path.
    #[must_use]
    pub fn path(&self) -> String {
        let from = self.from();
        let mut path = format!("M{:.1} {:.1}", from.x, from.y);
        for Curve { to, controls: [first, second], .. } in self.curves() {
            // Writing to a `String` can't fail.
            let _ =
                write!(path, " C{:.1} {:.1} {:.1} {:.1} {:.1} {:.1}", first.x, first.y, second.x, second.y, to.x, to.y);
        }
        path
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn point(x: f64, y: f64) -> Point {
        Point { x, y }
    }

    #[test]
    fn a_rounded_path_is_smooth_and_passes_near_its_corners() {
        let corners = [point(100.0, 0.0), point(100.0, 80.0)];
        let route = Route::round(point(0.0, 0.0), &corners, point(30.0, 80.0));
        assert!(route.from() == point(0.0, 0.0) && route.at(1.0).distance(point(30.0, 80.0)) < 1e-9);
        for corner in corners {
            assert!((0..=200).any(|step| route.at(f64::from(step) / 200.0).distance(corner) < 6.0));
        }
        let headings: Vec<Point> = (0..=200).map(|step| route.place(f64::from(step) / 200.0).1).collect();
        assert!(headings.windows(2).all(|two| two[0].distance(two[1]) < 0.3), "it has no kink");
    }
}

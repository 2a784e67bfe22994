//! Finds a free place for each label.

/// The distance between the places that are tried, in pixels.
const GRID: f64 = 4.0;
/// A label crosses a line only if that brings it this much closer to its mark.
const CROSSING_COST: f64 = 60.0;

/// The cost of touching another mark or label, to which it would seem to belong.
const CROWDING_COST: f64 = 16.0;

/// A rectangle, by its centre and its size.
#[derive(Clone, Copy, Debug)]
pub(super) struct Area {
    pub x: f64,
    pub y: f64,
    pub width: f64,
    pub height: f64,
}

impl Area {
    pub fn overlaps(self, other: Self) -> bool {
        2.0 * (self.x - other.x).abs() < self.width + other.width
            && 2.0 * (self.y - other.y).abs() < self.height + other.height
    }

    pub fn contains(self, other: Self) -> bool {
        2.0 * (self.x - other.x).abs() + other.width <= self.width
            && 2.0 * (self.y - other.y).abs() + other.height <= self.height
    }

    /// Its point that is nearest to another point.
    pub fn nearest(self, (x, y): (f64, f64)) -> (f64, f64) {
        let within = |value: f64, centre: f64, size: f64| value.max(centre - size / 2.0).min(centre + size / 2.0);
        (within(x, self.x, self.width), within(y, self.y, self.height))
    }

    pub fn distance(self, point: (f64, f64)) -> f64 {
        let (x, y) = self.nearest(point);
        libm::hypot(x - point.0, y - point.1)
    }
}

/// Moves a label from its mark to the nearest place in `frame` that covers nothing in `taken`, if there is one.
pub(super) fn place(label: Area, frame: Area, taken: &[Area], lines: &[Area]) -> Option<Area> {
    let cost = |area: Area| {
        let crossing = if lines.iter().any(|line| line.overlaps(area)) { CROSSING_COST } else { 0.0 };
        let padded = Area { width: area.width + 12.0, height: area.height + 12.0, ..area };
        let is_crowded = taken.iter().any(|other| (other.x - label.x).abs() > 1.0 && other.overlaps(padded));
        let crowding = if is_crowded { CROWDING_COST } else { 0.0 };
        // Among equally near places, one that is in line with the mark is the least ambiguous.
        let offset = (area.x - label.x).abs().min((area.y - label.y).abs());
        area.distance((label.x, label.y)) + crossing + crowding + offset / 4.0
    };
    let steps = || (-36..=36).map(|step| f64::from(step) * GRID);
    steps()
        .flat_map(|down| steps().map(move |left| Area { x: label.x - left, y: label.y + down, ..label }))
        .filter(|area| frame.contains(*area) && !taken.iter().any(|other| other.overlaps(*area)))
        .map(|area| (cost(area), area))
        .min_by(|one, other| one.0.total_cmp(&other.0))
        .map(|(_, area)| area)
}

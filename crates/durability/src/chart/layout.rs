//! The positions of a chart's axes, marks and labels, in pixels.

use super::Chart;
use super::labels::{self, Area};
use crate::Point;

pub(super) const RADIUS: f64 = 6.0;
/// Marks of nearly the same cost are moved this far apart.
const SPACING: f64 = 2.0 * RADIUS + 3.0;
/// At least the mean width of a label's characters in common sans-serif fonts.
const CHARACTER_WIDTH: f64 = 8.4;
/// Below this width the legend gets a line of its own.
const WIDE: f64 = 660.0;

pub(super) struct Axis {
    scale: fn(f64) -> f64,
    low: f64,
    high: f64,
    pub start: f64,
    pub end: f64,
    pub ticks: Vec<f64>,
}

impl Axis {
    fn nines(high: f64, start: f64, end: f64) -> Self {
        let least = high * 22.0 / (start - end);
        let step = [2.0, 5.0, 10.0, 20.0, 50.0].into_iter().find(|step| *step >= least).unwrap_or(100.0);
        let ticks = (0..100).map(|index| f64::from(index) * step).filter(|tick| *tick <= high).collect();
        Self { scale: |nines| nines, low: 0.0, high, start, end, ticks }
    }

    /// A logarithmic scale, because most erasure codes are between 1× and 2×.
    fn storage(high: f64, start: f64, end: f64) -> Self {
        let mut axis = Self { scale: libm::log, low: 0.96, high, start, end, ticks: Vec::new() };
        for tick in [1.0, 2.0, 3.0, 5.0, 10.0, 1.5, 15.0, 4.0, 1.2, 2.5] {
            if tick <= high && axis.ticks.iter().all(|other| (axis.at(*other) - axis.at(tick)).abs() >= 42.0) {
                axis.ticks.push(tick);
            }
        }
        axis
    }

    pub fn at(&self, value: f64) -> f64 {
        let [low, value, high] = [self.low, value, self.high].map(self.scale);
        self.start + (value - low) / (high - low) * (self.end - self.start)
    }
}

pub(super) struct Mark<'a> {
    pub point: &'a Point,
    pub x: f64,
    pub independent: f64,
    pub correlated: Option<f64>,
    /// None if there is no room.
    pub label: Option<Area>,
}

impl Mark<'_> {
    pub fn circles(&self) -> impl Iterator<Item = Area> {
        let heights = [self.independent].into_iter().chain(self.correlated);
        heights.map(|y| Area { x: self.x, y, width: SPACING, height: SPACING })
    }

    fn line(&self) -> Option<Area> {
        let top = self.independent;
        let bottom = self.correlated?;
        Some(Area { x: self.x, y: top.midpoint(bottom), width: 2.0, height: (bottom - top).abs() })
    }
}

pub(super) struct Layout<'a> {
    pub storage: Axis,
    pub nines: Axis,
    pub is_wide: bool,
    pub marks: Vec<Mark<'a>>,
    pub goal_label: Option<Area>,
}

impl<'a> Layout<'a> {
    pub fn new(chart: &Chart<'a>, width: f64, height: f64) -> Self {
        let is_wide = width >= WIDE;
        let top = if is_wide { 22.0 } else { 42.0 };
        let most_storage = chart.points.iter().map(|point| point.overhead).fold(2.0, f64::max);
        let all_nines = chart.points.iter().flat_map(|point| [point.independent_nines, point.nines]);
        let most_nines = all_nines.chain(chart.goal).fold(4.0, f64::max);
        let storage = Axis::storage(most_storage * 1.06, 30.0, width - 12.0);
        let nines = Axis::nines(most_nines, height - 42.0, top + 16.0);
        let mark = |point: &'a Point| Mark {
            point,
            x: storage.at(point.overhead),
            independent: nines.at(point.independent_nines),
            correlated: chart.has_correlated().then(|| nines.at(point.nines)),
            label: None,
        };
        let mut marks: Vec<Mark<'a>> = chart.points.iter().map(mark).collect();
        marks.sort_by(|one, other| one.x.total_cmp(&other.x));
        spread(&mut marks, &storage);

        let x = storage.start.midpoint(width);
        let y = top.midpoint(nines.start);
        let frame = Area { x, y, width: width - storage.start, height: nines.start - top };
        let mut taken: Vec<Area> = marks.iter().flat_map(Mark::circles).collect();
        let goal = chart.goal.map(|goal| Area { y: nines.at(goal), height: 2.0, ..frame });
        let lines: Vec<Area> = marks.iter().filter_map(Mark::line).chain(goal).collect();
        let mut place = |text: &str, x: f64, y: f64| {
            let width = text.chars().fold(4.0, |width, _| width + CHARACTER_WIDTH);
            let area = labels::place(Area { x, y, width, height: 20.0 }, frame, &taken, &lines);
            taken.extend(area);
            area
        };
        for is_current in [true, false] {
            for mark in marks.iter_mut().filter(|mark| mark.point.is_current == is_current) {
                mark.label = place(&mark.point.design.to_string(), mark.x, mark.correlated.unwrap_or(mark.independent));
            }
        }
        let goal_label = goal.and_then(|line| place("goal", width * 0.7, line.y));
        Self { storage, nines, is_wide, marks, goal_label }
    }
}

/// Moves sorted marks apart, so that none covers another. They keep their order.
fn spread(marks: &mut [Mark<'_>], axis: &Axis) {
    for _ in 0..100 {
        for right in 1..marks.len() {
            let shift = (SPACING - (marks[right].x - marks[right - 1].x)).max(0.0) / 2.0;
            marks[right - 1].x = (marks[right - 1].x - shift).max(axis.start + RADIUS);
            marks[right].x = (marks[right].x + shift).min(axis.end);
        }
    }
}

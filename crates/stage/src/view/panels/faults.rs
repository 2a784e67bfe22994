//! The timeline of faults: a row for each server, one for the network, and one for the writes at risk.

use replicarium_engine::notation::Names;
use replicarium_engine::replication::counted;
use replicarium_engine::sim::Span;

use super::{Drawing, LEFT, LETTER, fitted};
use crate::flight::ratio;
use crate::geometry::{Point, Rect};
use crate::layout::number;
use crate::scene::panels::{Fault, FaultKind, Faults, ROW_HEIGHT};
use crate::words::seconds;

const TOP: f64 = 22.0;
const NAMES_WIDTH: f64 = 50.0;
/// The axis grows in steps of so many seconds.
const AXIS_STEP: u64 = 4;
/// More bands across all rows would hide the faults.
const BANDS_LIMIT: usize = 8;
/// A screen reader gets so many of the latest faults.
const SPOKEN_LIMIT: usize = 6;

struct Axis {
    width: f64,
    seconds: u64,
    now: Span,
}

impl Axis {
    fn x(&self, time: Span) -> f64 {
        LEFT + NAMES_WIDTH + self.width * ratio(time.as_micros(), self.seconds * 1_000_000)
    }

    fn bar(&self, row: usize, start: Span, end: Option<Span>) -> Rect {
        let x = self.x(start);
        let width = (self.x(end.unwrap_or(self.now)) - x).max(2.0);
        Rect { x, y: TOP + ROW_HEIGHT * number(row), width, height: ROW_HEIGHT - 3.0 }
    }
}

fn word(kind: FaultKind) -> &'static str {
    match kind {
        FaultKind::Killed => "killed",
        FaultKind::Crashed => "crashed",
        FaultKind::Paused => "paused",
        FaultKind::Wiped => "wiped",
        FaultKind::Cut => "cut",
        FaultKind::BadLink => "flaky",
    }
}

pub(super) fn draw(drawing: &mut Drawing, faults: &Faults, width: f64, names: &Names) {
    let steps = faults.now.as_micros().div_ceil(AXIS_STEP * 1_000_000).max(1);
    let axis = Axis { width: width - 2.0 * LEFT - NAMES_WIDTH, seconds: steps * AXIS_STEP, now: faults.now };
    drawing.title("Faults".to_owned(), String::new());
    let mut rows: Vec<String> = faults.servers.iter().map(|server| names.label(*server)).collect();
    rows.extend(faults.servers.is_empty().then(|| "Servers".to_owned()));
    let network = rows.len();
    rows.extend(faults.shows_network.then(|| "Links".to_owned()));
    rows.extend(faults.shows_exposures.then(|| "1 copy".to_owned()));
    for (row, name) in rows.iter().enumerate() {
        let past = axis.bar(row, Span::ZERO, None);
        drawing.text("muted", LEFT, past.y + 10.5, fitted(name, NAMES_WIDTH - 4.0));
        drawing.rect("track", Rect { y: past.centre().y - 0.5, height: 1.0, width: axis.width, ..past });
        drawing.rect("past", Rect { y: past.centre().y - 1.5, height: 3.0, ..past });
    }
    for tick in (0..AXIS_STEP).map(|index| index * steps) {
        let x = axis.x(Span::from_millis(tick * 1_000));
        drawing.text("muted middle", x, TOP + ROW_HEIGHT * number(rows.len()) + 9.0, format!("{tick} s"));
    }
    let row_of = |fault: &Fault| match fault.server {
        None => Some(network),
        Some(_) if faults.servers.is_empty() => Some(0),
        Some(server) => faults.servers.iter().position(|one| *one == server),
    };
    for row in 0..=network {
        let own: Vec<&Fault> = faults.periods.iter().filter(|fault| row_of(fault) == Some(row)).collect();
        draw_row(drawing, &own, row, &axis);
    }
    for fault in &faults.periods[faults.periods.len().saturating_sub(SPOKEN_LIMIT)..] {
        let name = fault.server.map_or_else(|| "Links".to_owned(), |server| names.label(server));
        let end = fault.end.map_or_else(|| "now".to_owned(), seconds);
        drawing.description.push(format!("{name} {} from {} to {end}", word(fault.kind), seconds(fault.start)));
    }
    if faults.shows_exposures {
        draw_exposures(drawing, faults, &axis);
    }
}

/// A fault's word is inside its bar, or else after it, as far as the next fault leaves room.
fn draw_row(drawing: &mut Drawing, faults: &[&Fault], row: usize, axis: &Axis) {
    for (index, fault) in faults.iter().enumerate() {
        let word = word(fault.kind);
        let bar = axis.bar(row, fault.start, fault.end);
        drawing.rect(&format!("period period-{word}"), bar);
        let length = number(word.len()) * LETTER + 4.0;
        let is_inside = length <= bar.width;
        let x = if is_inside { bar.x } else { bar.right() };
        let limit = faults.get(index + 1).map_or(LEFT + NAMES_WIDTH + axis.width, |next| axis.x(next.start));
        if x + length <= limit {
            if !is_inside {
                drawing.rect("backdrop", Rect { x: x + 1.0, width: length - 1.0, ..bar });
            }
            drawing.text("", x + 2.0, bar.y + 10.5, word.to_owned());
        }
    }
}

fn draw_exposures(drawing: &mut Drawing, faults: &Faults, axis: &Axis) {
    let row = faults.rows() - 1;
    let mut bars: Vec<Rect> = Vec::new();
    for bar in faults.exposures.iter().map(|one| axis.bar(row, one.start, one.end)) {
        match bars.last_mut() {
            Some(last) if last.right() >= bar.x => *last = last.union(&bar),
            _ => bars.push(bar),
        }
    }
    let has_bands = bars.len() <= BANDS_LIMIT;
    for bar in bars {
        if has_bands {
            drawing.rect("danger-band", Rect { y: TOP, height: bar.y - TOP, ..bar });
        }
        drawing.rect("danger-bar", bar);
    }
    let lost: Vec<_> = faults.exposures.iter().filter(|one| one.is_lost).collect();
    for bar in lost.iter().map(|one| axis.bar(row, one.start, one.end)) {
        drawing.rect("frame", Rect { x: bar.right() - 6.0, width: 12.0, ..bar });
        drawing.cross(Point { x: bar.right(), y: bar.centre().y });
    }
    let right = LEFT + NAMES_WIDTH + axis.width;
    let exposed = counted(faults.exposures.len() as u64, "write");
    drawing.description.push(format!("{exposed} acknowledged without a second copy, {} of them lost", lost.len()));
    if faults.exposures.is_empty() {
        drawing.text("end muted", right, 16.0, "No write was acknowledged with just one copy".to_owned());
    } else if lost.is_empty() {
        drawing.text("end danger-bar", right, 16.0, "Shaded: a write had just one copy then".to_owned());
    } else {
        drawing.text("end lost", right, 16.0, "✕ acknowledged, and lost before it was copied".to_owned());
    }
}

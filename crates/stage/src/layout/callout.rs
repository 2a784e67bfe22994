//! The places of the clients' results.

use replicarium_engine::sim::{ClientId, NodeId};

use super::{Layout, number};
use crate::geometry::{Point, Rect};
use crate::scene::{Outcome, Scene};
use crate::words::text_width;

const GAP: f64 = 7.0;
/// Where nothing else fits, the texts are wrapped or cut to these widths.
const NARROW: [f64; 2] = [112.0, 88.0];
const LINE_HEIGHT: f64 = 14.0;

/// A client's result in its place.
#[derive(Clone, Copy, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Callout {
    pub client: ClientId,
    pub rect: Rect,
    /// Whether it has the bigger type.
    pub is_large: bool,
}

impl Callout {
    /// Whether its texts have room for more lines.
    pub(crate) fn wraps(&self, outcome: &Outcome) -> bool {
        self.rect.height > size(outcome, self.is_large).1
    }
}

impl Layout {
    /// A place beside each client that has a result. It covers nothing, and as little of the walls and links as possible. A
    /// client without such a place is left out.
    #[must_use]
    pub fn callouts(&self, scene: &Scene, reserved: Option<Rect>, walls: &[Vec<Point>]) -> Vec<Callout> {
        let mut callouts = Vec::new();
        if self.file_text.is_some() || scene.clients.iter().all(|client| client.outcome.is_none()) {
            return callouts;
        }
        let (mut taken, points) = self.obstacles(scene);
        taken.extend(reserved);
        for (client, outcome) in scene.clients.iter().filter_map(|client| Some((client.id, client.outcome.as_ref()?))) {
            let Some(node) = self.node(NodeId::Client(client)) else { continue };
            let place = |(is_large, widest, distance, may_wrap): (bool, f64, f64, bool)| {
                let (width, height) = size(outcome, is_large);
                let widths = [
                    subject_width(&outcome.subject),
                    marked_width(&outcome.status),
                    outcome.earlier_loss.as_deref().map_or(0.0, marked_width),
                ];
                let more_lines = |width: &f64| ((width / (widest - 12.0)).ceil() - 1.0).max(0.0);
                let height =
                    height + if may_wrap { LINE_HEIGHT * widths.iter().map(more_lines).sum::<f64>() } else { 0.0 };
                let places = around(node.rect.grown(distance), (width.min(widest), height))
                    .map(|rect| rect.kept_in(&self.bounds.grown(-2.0)));
                let free =
                    places.into_iter().filter(|rect| !taken.iter().any(|other| other.overlaps(&rect.grown(2.0))));
                let rect = free.min_by_key(|rect| covered(rect, walls, &points))?;
                Some(Callout { client, rect, is_large })
            };
            let whole = [(self.is_roomy(), f64::MAX, 0.0, false), (false, f64::MAX, 0.0, false)];
            let mut sizes = whole.into_iter().chain(
                [0.0, 12.0, 24.0, 40.0, 60.0, 90.0, 130.0]
                    .into_iter()
                    .flat_map(|distance| {
                        [true, false].map(|may_wrap| NARROW.map(|widest| (false, widest, distance, may_wrap)))
                    })
                    .flatten(),
            );
            if let Some(callout) = sizes.find_map(place) {
                taken.push(callout.rect);
                callouts.push(callout);
            }
        }
        callouts
    }

    /// The boxes that a label must not cover, and points along the links.
    pub(super) fn obstacles(&self, scene: &Scene) -> (Vec<Rect>, Vec<Point>) {
        // The corners of a circle's box are empty.
        let is_circle = |rect: &Rect| self.logs.is_some() && (rect.width - rect.height).abs() < 0.5;
        let bodies = self.taken().map(|rect| if is_circle(&rect) { rect.grown(-rect.width * 0.08) } else { rect });
        let taken: Vec<Rect> = bodies.chain(self.buttons.iter().map(|(.., rect)| *rect)).collect();
        let mut points: Vec<Point> = Vec::new();
        for way in
            scene.links.iter().filter(|link| link.state != "walled").filter_map(|link| self.way(link.from, link.to))
        {
            points.extend(way.samples().map(|(_, at)| at));
        }
        (taken, points)
    }
}

/// Whether a box covers a wall, and how many of the links' points.
pub(super) fn covered(rect: &Rect, walls: &[Vec<Point>], points: &[Point]) -> (bool, usize) {
    let hides_wall = walls.iter().flat_map(|wall| wall.windows(2)).any(|two| rect.is_crossed_by(two[0], two[1]));
    (hides_wall, points.iter().filter(|point| rect.grown(4.0).contains(**point)).count())
}

/// As `stage.css` draws it.
fn size(Outcome { subject, status, earlier_loss, .. }: &Outcome, is_large: bool) -> (f64, f64) {
    let width = subject_width(subject).max(marked_width(status)).max(earlier_loss.as_deref().map_or(0.0, marked_width));
    let height = 35.0 + LINE_HEIGHT * number(usize::from(earlier_loss.is_some()));
    let scale = if is_large { 1.35 } else { 1.0 };
    (((width + 12.0) * scale).ceil(), (height * scale).ceil())
}

fn subject_width(text: &str) -> f64 {
    text_width(text) * 1.16
}

fn marked_width(text: &str) -> f64 {
    (text_width(text) + 18.0) * 0.93
}

/// The places around a box, the preferred one first.
pub(super) fn around(of: Rect, (width, height): (f64, f64)) -> [Rect; 12] {
    let (left, middle, right) = (of.x, of.centre().x - width / 2.0, of.right() - width);
    let (below, above, level) = (of.bottom() + GAP, of.y - GAP - height, of.centre().y - height / 2.0);
    let (before, after) = (of.x - GAP - width, of.right() + GAP);
    let under = [(middle, below), (middle, above), (after, level), (before, level)];
    let shifted = [(left, below), (right, below), (left, above), (right, above)];
    let corners = [(after, below - GAP), (before, below - GAP), (after, above + GAP), (before, above + GAP)];
    let all = [under, shifted, corners];
    std::array::from_fn(|index| Rect { x: all[index / 4][index % 4].0, y: all[index / 4][index % 4].1, width, height })
}

//! The places of the clients' results.

use replicarium_engine::sim::{ClientId, NodeId};

use super::{Label, Layout, number};
use crate::geometry::{Point, Rect, gap};
use crate::scene::{Outcome, Scene};
use crate::words::{BOLD, safe_width, text_width, wrapped_lines};

const GAP: f64 = 7.0;
/// Where nothing else fits, the texts are wrapped or cut to these widths.
const NARROW: [f64; 4] = [144.0, 112.0, 88.0, 74.0];
/// The distances from its client that are tried for a narrow result.
const DISTANCES: [f64; 7] = [0.0, 12.0, 24.0, 40.0, 60.0, 90.0, 130.0];
/// Further from its client, a result could be taken for another client's.
const SHARED_STAGE_DISTANCE: f64 = 40.0;
const LINE_HEIGHT: f64 = 14.0;
/// How far a note stands above its card.
const NOTE_OVERHANG: f64 = 6.0;

/// A client's result in its place.
#[derive(Clone, Copy, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Callout {
    pub client: ClientId,
    pub rect: Rect,
    /// Whether it uses the larger font.
    pub is_large: bool,
    pub(crate) subject: Subject,
    /// Whether it names the server that has answered.
    pub(crate) has_source: bool,
}

impl Callout {
    pub(crate) fn label(&self) -> Label {
        Label { node: NodeId::Client(self.client), rect: self.rect }
    }
}

/// How a result shows the value that was written or read. Its status is always whole, because "write ok, but lost"
/// must never be cut to "write ok".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    Wrapped,
    OneLine,
    Omitted,
}

impl Layout {
    /// A place beside each client that has a result. It covers nothing, and as little of the walls and links as possible. A
    /// client without such a place is left out.
    #[must_use]
    pub fn callouts(&self, scene: &Scene, reserved: &[Rect], walls: &[Vec<Point>]) -> Vec<Callout> {
        let mut callouts = Vec::new();
        if self.file_text.is_some() || scene.clients.iter().all(|client| client.outcome.is_none()) {
            return callouts;
        }
        let mut taken = self.obstacles();
        taken.extend(reserved);
        if self.logs.is_some() {
            taken.extend(self.overhangs(scene));
        } else {
            let noted = scene.cards.iter().filter(|card| !card.notes.is_empty());
            let cards = noted.filter_map(|card| self.node(card.id.into())).map(|node| node.rect);
            taken.extend(cards.map(|card| Rect { y: card.y - NOTE_OVERHANG, height: NOTE_OVERHANG, ..card }));
        }
        let points = self.link_points(scene);
        for (client, outcome) in scene.clients.iter().filter_map(|client| Some((client.id, client.outcome.as_ref()?))) {
            let Some(node) = self.node(NodeId::Client(client)) else { continue };
            let others = self.nodes.iter().filter(|other| matches!(other.id, NodeId::Client(_)) && other.id != node.id);
            let is_own = |rect: &Rect| {
                let distance = gap(*rect, node.rect);
                others
                    .clone()
                    .all(|other| distance <= SHARED_STAGE_DISTANCE && distance <= gap(*rect, other.rect) + 1.0)
            };
            let labels: Vec<Label> = callouts.iter().map(Callout::label).collect();
            let is_free = |rect: &Rect| is_own(rect) && !taken.iter().any(|other| other.overlaps(&rect.grown(2.0)));
            let leaves_wall = |rect: &Rect| !self.blocks_wall(Label { node: node.id, rect: *rect }, scene, &labels);
            let best = |is_usable: &dyn Fn(&Rect) -> bool| {
                self.callout(client, outcome, &|size, distance| {
                    let places =
                        around(node.rect.grown(distance), size).map(|rect| rect.kept_in(&self.bounds.grown(-2.0)));
                    places.into_iter().filter(is_usable).min_by_key(|rect| covered(rect, walls, &points))
                })
            };
            let beside_wall = best(&|rect| is_free(rect) && leaves_wall(rect));
            if let Some(callout) =
                beside_wall.filter(|callout| callout.subject != Subject::Omitted).or_else(|| best(&is_free))
            {
                taken.push(callout.rect);
                callouts.push(callout);
            }
        }
        callouts
    }

    /// The fullest form of a result for which `place` finds a box, given a size and a distance from the client.
    fn callout(&self, client: ClientId, outcome: &Outcome, place: &Place<'_>) -> Option<Callout> {
        let whole = |is_large: bool, has_source: bool| {
            let rect = place(size(outcome, is_large, has_source), 0.0)?;
            Some(Callout { client, rect, is_large, subject: Subject::OneLine, has_source })
        };
        let narrow = |subject: Subject| {
            let at =
                |distance| NARROW.into_iter().find_map(|widest| place(narrow_size(outcome, subject, widest), distance));
            let rect = DISTANCES.into_iter().find_map(at)?;
            Some(Callout { client, rect, is_large: false, subject, has_source: false })
        };
        let callout = whole(self.is_roomy(), true).or_else(|| whole(false, true)).or_else(|| whole(false, false));
        callout.or_else(|| [Subject::Wrapped, Subject::OneLine, Subject::Omitted].into_iter().find_map(narrow))
    }
}

type Place<'a> = dyn Fn((f64, f64), f64) -> Option<Rect> + 'a;

/// Whether a box covers a wall, and how many of the links' points.
pub(super) fn covered(rect: &Rect, walls: &[Vec<Point>], points: &[Point]) -> (bool, usize) {
    let hides_wall = walls.iter().flat_map(|wall| wall.windows(2)).any(|two| rect.is_crossed_by(two[0], two[1]));
    (hides_wall, points.iter().filter(|point| rect.grown(4.0).contains(**point)).count())
}

/// The size of a callout, which must match `symbols.css`.
fn size(
    Outcome { subject, status, earlier_loss, source, .. }: &Outcome,
    is_large: bool,
    has_source: bool,
) -> (f64, f64) {
    let further = earlier_loss.iter().chain(source.iter().filter(|_| has_source));
    let width = further.clone().chain([status]).map(|line| marked_width(line)).fold(subject_width(subject), f64::max);
    let height = 35.0 + LINE_HEIGHT * number(further.count());
    let scale = if is_large { 1.35 } else { 1.0 };
    (((width + 12.0) * scale).ceil(), (height * scale).ceil())
}

fn narrow_size(outcome: &Outcome, subject: Subject, widest: f64) -> (f64, f64) {
    let marked = std::iter::once(&outcome.status).chain(&outcome.earlier_loss);
    let longest_word = outcome.status.split(' ').map(|word| safe_width(word, 11.0 * BOLD)).fold(0.0, f64::max);
    let width = size(outcome, false, false).0.min(widest).max(longest_word + 12.0);
    let room = width - 12.0;
    let subject_lines = match subject {
        Subject::Wrapped => wrapped_lines(&outcome.subject, 13.0 * BOLD, room),
        Subject::OneLine => 1,
        Subject::Omitted => 0,
    };
    let marked_lines: usize = marked.map(|text| wrapped_lines(&format!("✕ {text}"), 11.0 * BOLD, room)).sum();
    (width, 7.0 + LINE_HEIGHT * number(subject_lines + marked_lines))
}

fn subject_width(text: &str) -> f64 {
    text_width(text) * 1.16
}

fn marked_width(text: &str) -> f64 {
    (text_width(text) + 18.0) * 0.93
}

/// The places around a box, the preferred one first.
pub(super) fn around(of: Rect, (width, height): (f64, f64)) -> [Rect; 12] {
    let left = of.x;
    let middle = of.centre().x - width / 2.0;
    let right = of.right() - width;
    let below = of.bottom() + GAP;
    let above = of.y - GAP - height;
    let level = of.centre().y - height / 2.0;
    let before = of.x - GAP - width;
    let after = of.right() + GAP;
    let under = [(middle, below), (middle, above), (after, level), (before, level)];
    let shifted = [(left, below), (right, below), (left, above), (right, above)];
    let corners = [(after, below - GAP), (before, below - GAP), (after, above + GAP), (before, above + GAP)];
    let all = [under, shifted, corners];
    std::array::from_fn(|index| Rect { x: all[index / 4][index % 4].0, y: all[index / 4][index % 4].1, width, height })
}

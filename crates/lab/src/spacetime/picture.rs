//! The layout of a diagram's marks, arrows and labels. It is computed once per window and reused until something
//! changes.

use std::collections::BTreeMap;

use replicarium_engine::sim::{EventId, NodeId, Span, Time};
use replicarium_engine::world::{Importance, LossReason, MessageKind};
use replicarium_session::Session;
use replicarium_session::analysis::{Arrow, Diagram, Fate, Quiet, Sort};

use super::frame::{Frame, Orientation};
use super::labels::{Anchor, Box, Places, Spot};
use super::options::{Filter, Options};

/// A label is left out if the same one is closer than so many pixels.
const REPEAT_DISTANCE: f64 = 240.0;

/// The maximum numbers of messages, marks and labels drawn.
const ARROWS_LIMIT: usize = 260;
const MARKS_LIMIT: usize = 520;
const LABELS_LIMIT: usize = 110;

/// An idle period is collapsed if it would otherwise be longer than this, in pixels.
const MIN_FOLDED_PIXELS: f64 = 90.0;

/// The events on one lane at one time.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Mark {
    pub(crate) at: Time,
    pub(crate) place: Option<NodeId>,
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) sort: Sort,
    pub(crate) importance: Importance,
    /// The event that represents the mark. `events` lists all of them.
    pub(crate) event: EventId,
    pub(crate) events: Vec<EventId>,
    pub(crate) label: String,
}

/// A message as it is drawn.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DrawnArrow {
    pub(crate) arrow: Arrow,
    pub(crate) begins: (f64, f64),
    pub(crate) ends: (f64, f64),
    /// The position of its shape, if there is room for one.
    pub(crate) shape: Option<(f64, f64)>,
}

impl DrawnArrow {
    pub(crate) fn angle(&self) -> f64 {
        (self.ends.1 - self.begins.1).atan2(self.ends.0 - self.begins.0).to_degrees()
    }
}

/// A label and its position.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Label {
    pub(crate) text: String,
    pub(crate) spot: Spot,
    /// The event that it belongs to and is highlighted with.
    pub(crate) event: EventId,
    pub(crate) importance: Importance,
    pub(crate) is_message: bool,
}

/// The parts of the diagram that depend on neither the selection nor the current time.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Picture {
    pub(crate) diagram: Diagram,
    pub(crate) frame: Frame,
    pub(crate) marks: Vec<Mark>,
    pub(crate) arrows: Vec<DrawnArrow>,
    pub(crate) labels: Vec<Label>,
    /// How many heartbeats are in the window.
    pub(crate) heartbeats: usize,
    /// A note that events are omitted, or that there are none.
    pub(crate) left_out: Option<String>,
    /// The visible clock's 0.
    pub(crate) zero: Time,
    /// What the protocol calls an epoch, if it has any.
    pub(crate) epoch_word: Option<&'static str>,
}

impl Picture {
    pub(crate) fn new(diagram: Diagram, options: Options, anchor: Time, session: &Session, room: (f64, f64)) -> Self {
        let zero = session.start();
        let epoch_word = session.description().roles().map(|roles| roles.epoch);
        let folds = if options.fold { folds(&diagram, room) } else { Vec::new() };
        let frame = Frame::new(&diagram, room, &folds);
        let is_heartbeat = |arrow: &&Arrow| arrow.cargo.kind == MessageKind::Heartbeat;
        let heartbeats = diagram.arrows.iter().filter(is_heartbeat).count();
        let (arrows, arrows_left) = arrows(&diagram, &frame, options, anchor);
        let (marks, marks_left) = marks(&diagram, &frame, options, anchor);
        let left_out = left_out(&diagram, (arrows.len(), arrows_left), (marks.len(), marks_left));
        let labels = labels(&frame, &marks, &arrows);
        Self { diagram, frame, marks, arrows, labels, heartbeats, left_out, zero, epoch_word }
    }

    /// The mark of an event.
    pub(crate) fn mark_of(&self, event: EventId) -> Option<&Mark> {
        self.marks.iter().find(|mark| mark.events.contains(&event))
    }

    /// The event nearest to a point, within a touch target's radius.
    pub(crate) fn nearest(&self, x: f64, y: f64) -> Option<EventId> {
        let reach = 22.0;
        let marks = self.marks.iter().map(|mark| ((mark.x, mark.y), mark.event));
        // A message's shape selects its arrival, or its sending if it never arrived.
        let shapes = self.arrows.iter().filter_map(|drawn| {
            let arrived = if drawn.arrow.fate == Fate::Delivered { drawn.arrow.ended } else { None };
            Some((drawn.shape?, arrived.filter(|id| self.mark_of(*id).is_some()).unwrap_or(drawn.arrow.sent)))
        });
        let distance = |(to_x, to_y): (f64, f64)| (to_x - x).hypot(to_y - y);
        marks
            .chain(shapes)
            .map(|(place, event)| (distance(place), event))
            .filter(|(far, _)| *far <= reach)
            .min_by(|(one, _), (other, _)| one.total_cmp(other))
            .map(|(_, event)| event)
    }

    /// The mark nearest to a time, on the given lane or on any.
    pub(crate) fn nearest_in_time(&self, at: Time, on: Option<NodeId>) -> Option<&Mark> {
        let here = self.marks.iter().filter(|mark| mark.place.is_some() && (on.is_none() || mark.place == on));
        here.min_by_key(|mark| (mark.at.since(at).as_micros().max(at.since(mark.at).as_micros()), mark.event))
    }
}

/// The idle periods that are long enough to collapse. If the whole window is idle, nothing is collapsed.
fn folds(diagram: &Diagram, room: (f64, f64)) -> Vec<Quiet> {
    if diagram.quiet.iter().any(|quiet| (quiet.from, quiet.to) == (diagram.from, diagram.to)) {
        return Vec::new();
    }
    let whole = diagram.to.since(diagram.from).as_micros().max(1);
    let pixels = if room.0 < 560.0 { room.1.max(720.0) } else { room.0 };
    #[allow(clippy::cast_precision_loss)]
    let share = |quiet: &Quiet| quiet.to.since(quiet.from).as_micros() as f64 / whole as f64;
    // Keep a margin of idle time on both sides, so that the start and end are visible.
    let margin = Span::from_micros(whole / 100);
    let shrunk = |quiet: Quiet| Quiet { from: quiet.from + margin, to: quiet.to - margin };
    let worth = diagram.quiet.iter().filter(|quiet| share(quiet) * pixels > MIN_FOLDED_PIXELS);
    worth.map(|quiet| shrunk(*quiet)).collect()
}

fn left_out(diagram: &Diagram, arrows: (usize, usize), marks: (usize, usize)) -> Option<String> {
    let window = diagram.is_cut.then_some("The time range was shortened because it has too many events to draw.");
    let nearest = (arrows.1 + marks.1 > 0).then(|| {
        let drawn = arrows.0;
        let all = arrows.0 + arrows.1;
        format!("Showing the {drawn} messages closest to this moment, out of {all}. Zoom in to see the rest.")
    });
    let nothing = (arrows.0 + marks.0 == 0)
        .then_some("Nothing to show so far. Write a file, or press Play, and see what happens.");
    nearest.or(window.or(nothing).map(str::to_owned))
}

/// Keeps the `max_count` items that are nearest to the anchor, in their order; returns how many are left out.
fn nearest<T>(mut items: Vec<T>, max_count: usize, anchor: Time, at: impl Fn(&T) -> Time) -> (Vec<T>, usize) {
    let left = items.len().saturating_sub(max_count);
    if left > 0 {
        let far = |item: &T| at(item).since(anchor).as_micros().max(anchor.since(at(item)).as_micros());
        let mut distances: Vec<u64> = items.iter().map(&far).collect();
        distances.sort_unstable();
        let limit = distances[max_count - 1];
        items.retain(|item| far(item) <= limit);
        items.truncate(max_count);
    }
    (items, left)
}

fn arrows(diagram: &Diagram, frame: &Frame, options: Options, anchor: Time) -> (Vec<DrawnArrow>, usize) {
    let is_wanted = |arrow: &&Arrow| {
        let client = |node: NodeId| matches!(node, NodeId::Client(_));
        (options.heartbeats || arrow.cargo.kind != MessageKind::Heartbeat)
            && (options.filter != Filter::Clients || client(arrow.from) || client(arrow.to))
            && arrow.ended_at >= diagram.from
    };
    let wanted: Vec<&Arrow> = diagram.arrows.iter().filter(is_wanted).collect();
    let (kept, left) = nearest(wanted, ARROWS_LIMIT, anchor, |arrow| arrow.sent_at);
    (kept.into_iter().filter_map(|arrow| drawn(frame, arrow)).collect(), left)
}

fn drawn(frame: &Frame, arrow: &Arrow) -> Option<DrawnArrow> {
    let from = frame.lane(arrow.from)?;
    let to = frame.lane(arrow.to)?;
    let sent = frame.scale.place(arrow.sent_at);
    let ended = frame.scale.place(arrow.ended_at);
    // Estimate how far across the message got. One that was lost immediately is drawn as a stub.
    let (along, share) = match arrow.fate {
        Fate::Delivered => (ended, 1.0),
        Fate::UnderWay => (ended.max(sent + 6.0), 0.55),
        Fate::Lost(LossReason::ReceiverDown | LossReason::DiskFull) => (ended, 0.86),
        Fate::Lost(LossReason::LinkCut | LossReason::BadLink | LossReason::Dropped) => {
            if arrow.ended_at == arrow.sent_at { (sent + 12.0, 0.3) } else { (ended, 0.6) }
        }
    };
    let whole = frame.xy(along, from + (to - from) * share);
    let begins = frame.xy(sent, from);
    let (dx, dy) = (whole.0 - begins.0, whole.1 - begins.1);
    let length = dx.hypot(dy).max(1.0);
    let short = if arrow.fate == Fate::Delivered { 5.0 } else { 0.0 };
    let ends = (whole.0 - dx / length * short, whole.1 - dy / length * short);
    let middle = (begins.0 + dx * 0.52, begins.1 + dy * 0.52);
    let is_inside = frame.along(middle.0, middle.1) > frame.time.0 && frame.along(middle.0, middle.1) < frame.time.1;
    Some(DrawnArrow { arrow: arrow.clone(), begins, ends, shape: (length > 34.0 && is_inside).then_some(middle) })
}

fn marks(diagram: &Diagram, frame: &Frame, options: Options, anchor: Time) -> (Vec<Mark>, usize) {
    let mut marks: BTreeMap<(Time, Option<NodeId>), Mark> = BTreeMap::new();
    for point in &diagram.points {
        let is_client = matches!(point.place, Some(NodeId::Client(_)));
        if (point.is_heartbeat && !options.heartbeats) || (options.filter == Filter::Clients && !is_client) {
            continue;
        }
        let along = frame.scale.place(point.at);
        let across = point.place.map_or(Some(frame.across.0 + 6.0), |node| frame.lane(node));
        let Some(across) = across else { continue };
        let (x, y) = frame.xy(along, across);
        let mark = marks.entry((point.at, point.place)).or_insert_with(|| Mark {
            at: point.at,
            place: point.place,
            x,
            y,
            sort: point.sort,
            importance: point.importance,
            event: point.event,
            events: Vec::new(),
            label: String::new(),
        });
        mark.events.push(point.event);
        let rank = |importance: Importance, label: &str| (!label.is_empty(), importance);
        if rank(point.importance, &point.label) >= rank(mark.importance, &mark.label) {
            mark.event = point.event;
            mark.sort = point.sort;
            mark.importance = point.importance;
            mark.label.clone_from(&point.label);
        }
    }
    nearest(marks.into_values().collect(), MARKS_LIMIT, anchor, |mark| mark.at)
}

fn labels(frame: &Frame, marks: &[Mark], arrows: &[DrawnArrow]) -> Vec<Label> {
    let bounds = frame.rect((frame.time.0, frame.time.1 + 10.0), (frame.across.0 - 2.0, frame.across.1));
    let mut places = Places::new(Box { x: bounds.0, y: bounds.1, width: bounds.2, height: bounds.3 });
    for mark in marks {
        places.take(Box { x: mark.x - 5.0, y: mark.y - 5.0, width: 10.0, height: 10.0 });
    }
    for (x, y) in arrows.iter().filter_map(|drawn| drawn.shape) {
        places.take(Box { x: x - 8.0, y: y - 8.0, width: 16.0, height: 16.0 });
    }
    for (from, to, _) in frame.scale.folds() {
        let (x, y, width, height) = frame.rect((from - 4.0, to + 8.0), frame.across);
        places.take(Box { x, y, width, height });
    }
    let mut labels = Vec::new();
    let mut named: Vec<&Mark> = marks.iter().filter(|mark| !mark.label.is_empty()).collect();
    named.sort_by_key(|mark| (std::cmp::Reverse(mark.importance), mark.at));
    let mut labelled: Vec<&Mark> = Vec::new();
    for mark in named {
        // Each file has its own failover, and one label says it for all.
        let is_repeat =
            |other: &&Mark| other.label == mark.label && (other.x - mark.x).hypot(other.y - mark.y) < REPEAT_DISTANCE;
        if labelled.iter().any(is_repeat) {
            continue;
        }
        if let Some(spot) = places.find(&mark.label, &around(frame.orientation, mark.x, mark.y)) {
            labelled.push(mark);
            let text = mark.label.clone();
            let event = mark.event;
            let importance = mark.importance;
            labels.push(Label { text, spot, event, importance, is_message: false });
        }
        if labels.len() >= LABELS_LIMIT {
            return labels;
        }
    }
    for drawn in arrows.iter().filter(|drawn| !drawn.arrow.label.is_empty()) {
        let Some((x, y)) = drawn.shape else { continue };
        let beside = |x: f64, anchor| Spot { x, y: y + 4.0, anchor };
        let spots = [
            beside(x + 13.0, Anchor::Start),
            beside(x - 13.0, Anchor::End),
            Spot { x, y: y - 13.0, anchor: Anchor::Middle },
        ];
        if let Some(spot) = places.find(&drawn.arrow.label, &spots) {
            let text = drawn.arrow.label.clone();
            let event = drawn.arrow.sent;
            labels.push(Label { text, spot, event, importance: Importance::Routine, is_message: true });
        }
        if labels.len() >= LABELS_LIMIT {
            break;
        }
    }
    labels
}

/// The candidate positions for a mark's label, best first.
fn around(orientation: Orientation, x: f64, y: f64) -> Vec<Spot> {
    let spot = |dx: f64, dy: f64, anchor| Spot { x: x + dx, y: y + dy, anchor };
    match orientation {
        Orientation::Right => vec![
            spot(-2.0, -12.0, Anchor::Start),
            spot(0.0, -12.0, Anchor::Middle),
            spot(2.0, -12.0, Anchor::End),
            spot(-2.0, 22.0, Anchor::Start),
            spot(2.0, 22.0, Anchor::End),
            spot(-2.0, -27.0, Anchor::Start),
            spot(-2.0, 37.0, Anchor::Start),
        ],
        Orientation::Down => vec![
            spot(10.0, 4.0, Anchor::Start),
            spot(-10.0, 4.0, Anchor::End),
            spot(0.0, -12.0, Anchor::Middle),
            spot(0.0, 20.0, Anchor::Middle),
        ],
    }
}

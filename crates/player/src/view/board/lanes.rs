//! The space above the servers, where messages travel. Lengths are percentages of it, so nothing has to be measured.

use replicarium_engine::sim::{NodeId, Time};
use replicarium_engine::world::{MessageKind, MessageView};
use replicarium_stage::hue::hue_index;
use replicarium_stage::view::placed;
use web_sys::Element;
use yew::prelude::*;

use super::styled::Styled;
use crate::board::column::Column;
use crate::board::{Board, lane};
use crate::pace::milliseconds;
use crate::table::Table;

/// With more messages than this, their labels would cover each other.
const LABELS_LIMIT: usize = 4;
const CLIENT: Point = Point { x: 0.0, y: 22.0 };

#[derive(Clone, Copy)]
struct Point {
    x: f64,
    y: f64,
}

/// A cubic Bézier curve between two nodes.
struct Lane([Point; 4]);

fn number(count: usize) -> f64 {
    f64::from(u8::try_from(count).unwrap_or(u8::MAX))
}

/// The middle of a server's column. A client has none.
fn middle(board: &Board, node: NodeId) -> Option<f64> {
    let index = board.columns.iter().position(|column| node == column.id.into())?;
    Some((number(index) + 0.5) * 100.0 / number(board.width()))
}

impl Lane {
    fn between(board: &Board, from: NodeId, to: NodeId) -> Self {
        let width = 100.0 / number(board.width());
        let from_client = |middle: f64| {
            let x = middle - 0.15 * width;
            [CLIENT, Point { x: 0.6 * x, y: CLIENT.y }, Point { x, y: CLIENT.y }, Point { x, y: 100.0 }]
        };
        Self(match (middle(board, from), middle(board, to)) {
            (Some(start), Some(end)) => {
                // A longer lane is higher, so that it passes over the shorter ones.
                let y = 100.0 - 115.0 * ((end - start).abs() / (100.0 - width)).powf(0.7);
                let inset = (end - start) / 8.0;
                [
                    Point { x: start, y: 100.0 },
                    Point { x: start + inset, y },
                    Point { x: end - inset, y },
                    Point { x: end, y: 100.0 },
                ]
            }
            (None, Some(end)) => from_client(end),
            (Some(start), None) => {
                let mut points = from_client(start);
                points.reverse();
                points
            }
            (None, None) => [CLIENT; 4],
        })
    }

    fn path(&self) -> String {
        let [start, first, second, end] = self.0.map(|Point { x, y }| format!("{x:.1} {y:.1}"));
        format!("M{start}C{first} {second} {end}")
    }

    fn at(&self, share: f64) -> Point {
        let rest = 1.0 - share;
        let weights = [rest.powi(3), 3.0 * rest * rest * share, 3.0 * rest * share * share, share.powi(3)];
        let sum =
            |length: fn(&Point) -> f64| self.0.iter().zip(weights).map(|(point, weight)| length(point) * weight).sum();
        Point { x: sum(|point| point.x), y: sum(|point| point.y) }
    }
}

pub(super) fn draw(Table { board, messages, .. }: &Table) -> Html {
    let mut links = board.lanes.clone().unwrap_or_else(|| board.lanes_of_rows());
    links.extend(messages.iter().map(|message| lane(message.from, message.to)));
    let d: String = links.iter().map(|[one, other]| Lane::between(board, *one, *other).path()).collect();
    let has_labels = messages.len() <= LABELS_LIMIT;
    html! {
        <div class="board-lanes" aria-hidden="true">
            <svg viewBox="0 0 100 100" preserveAspectRatio="none"><path {d} vector-effect="non-scaling-stroke" /></svg>
            <div class="board-client">{ "Client" }</div>
            <div>{ for board.columns.iter().filter_map(|column| queue(board, column)) }</div>
            <div class="board-messages">{ for messages.iter().map(|one| message(one, has_labels)) }</div>
        </div>
    }
}

fn queue(board: &Board, column: &Column) -> Option<Html> {
    let queue = column.queue.as_ref()?;
    let x = middle(board, column.id.into())?;
    let text = if queue.updates == 1 { "1 update waits".to_owned() } else { format!("{} updates wait", queue.updates) };
    Some(html! {
        <Styled key={column.id.0} class={classes!("board-queue", format!("hue-{}", hue_index(queue.file)))} property="--x" value={format!("{x:.1}%")} test_id="queue">
            <i />{ text }
        </Styled>
    })
}

fn message(message: &MessageView, has_label: bool) -> Html {
    let label = match message.kind {
        MessageKind::Request => "request",
        MessageKind::Answer => "answer",
        MessageKind::Ack => "ack",
        MessageKind::FullCopy => "copy",
        MessageKind::VoteRequest => "vote request",
        MessageKind::VoteGranted => "vote",
        MessageKind::VoteRefused => "no vote",
        MessageKind::Update => "update",
        _ => "",
    };
    let class = classes!(
        matches!(
            message.kind,
            MessageKind::Ack | MessageKind::Answer | MessageKind::VoteGranted | MessageKind::VoteRefused
        )
        .then_some("is-reply"),
        message.doomed.then_some("is-doomed"),
        message.file.map(|file| format!("hue-{}", hue_index(file))),
    );
    html! {
        <div key={message.id.0} {class}>
            <i>{ (message.kind == MessageKind::Ack).then_some("✓") }</i><small>{ has_label.then_some(label) }</small>
        </div>
    }
}

/// Moves the messages to where they are now. This runs in every frame, so it bypasses Yew.
pub(crate) fn move_messages(root: &Element, Table { board, messages, .. }: &Table, now: Time) {
    let first = root.query_selector(".board-messages > *").ok().flatten();
    for (element, message) in std::iter::successors(first, Element::next_element_sibling).zip(messages) {
        let flown = milliseconds(message.lost.unwrap_or(now).min(now).since(message.sent));
        let whole = milliseconds(message.arrives.since(message.sent)).max(0.001);
        let Point { x, y } = Lane::between(board, message.from, message.to).at((flown / whole).min(1.0));
        placed::set(&element, "inset", &format!("{y:.2}% auto auto {x:.2}%"));
    }
}

//! Draws a [`Picture`]: a column for each server, and the wires in lanes above them.

use std::ops::Range;

use replicarium_engine::sim::NodeId;
use replicarium_stage::geometry::px;
use yew::prelude::*;

use super::picture::{Badge, Border, Cargo, Cell, Column, Picture, Shape, State, Wire};

const WIDTH: f64 = 240.0;
const MARGIN: f64 = 10.0;
/// The top and the bottom of the columns, and the bottom of their plates.
const TOP: f64 = 62.0;
const BOTTOM: f64 = 126.0;
const PLATE: f64 = 78.0;
const WIDEST_COLUMN: f64 = 50.0;
const GAP: f64 = 7.0;
/// The additional gap at a zone's border, or at a partition.
const BORDER: f64 = 8.0;
const LANES: usize = 4;
const LANE: f64 = 8.0;
const CLIENT_LANE: f64 = 18.0;
const CLIENT_WIDTH: f64 = 20.0;

fn length(count: usize) -> f64 {
    f64::from(u16::try_from(count).unwrap_or(u16::MAX))
}

fn rect(class: Classes, (x, y): (f64, f64), (width, height): (f64, f64), radius: f64) -> Html {
    html! { <rect {class} x={px(x)} y={px(y)} width={px(width)} height={px(height)} rx={px(radius)} /> }
}

fn cross(class: &'static str, x: f64, y: f64) -> Html {
    html! { <path {class} d={format!("M{} {}l6 6m0-6l-6 6", px(x - 3.0), px(y - 3.0))} /> }
}

struct Layout<'a> {
    picture: &'a Picture,
    width: f64,
    lefts: Vec<f64>,
}

pub(super) fn draw(picture: &Picture) -> Html {
    let layout = Layout::from_picture(picture);
    let columns = picture.columns.iter().zip(&layout.lefts).map(|(column, left)| layout.column(column, *left));
    html! {
        <>
            <svg viewBox="0 0 240 136">
                { layout.wires() }
                { for (0..picture.clients.len()).map(client) }
                { coordinators(picture) }
                { for columns }
            </svg>
            if let Some(trouble) = &picture.trouble { <small>{ trouble }</small> }
        </>
    }
}

/// The first client is at the left edge, and the second at the right.
fn client_left(index: usize) -> f64 {
    if index == 0 { MARGIN } else { WIDTH - MARGIN - CLIENT_WIDTH }
}

fn client(index: usize) -> Html {
    let d = format!("M{} {}h16v11h-16zm-2 14h20", px(client_left(index) + 2.0), px(CLIENT_LANE - 7.0));
    html! { <path class="mini-client" {d} /> }
}

fn coordinators(picture: &Picture) -> Html {
    let right = client_left(1) + if picture.clients.len() > 1 { -18.0 } else { 12.0 };
    let node = |(index, is_down): (usize, &bool)| {
        let x = right - 19.0 * length(index);
        html! {
            <g class={classes!(is_down.then_some("mini-killed"))}>
                <circle class="mini-coordinator" cx={px(x)} cy={px(CLIENT_LANE)} r="8" />
                if *is_down {
                    { cross("mini-cross", x, CLIENT_LANE) }
                } else {
                    <circle class="mini-light" cx={px(x)} cy={px(CLIENT_LANE)} r="2.5" />
                }
            </g>
        }
    };
    picture.coordinators.iter().enumerate().map(node).collect()
}

impl<'a> Layout<'a> {
    fn from_picture(picture: &'a Picture) -> Self {
        let count = length(picture.columns.len());
        let borders = length(picture.columns.iter().filter(|column| column.border != Border::None).count());
        let gaps = GAP * (count - 1.0) + BORDER * borders;
        let width = WIDEST_COLUMN.min((WIDTH - 2.0 * MARGIN - gaps) / count);
        let mut left = (WIDTH - width * count - gaps) / 2.0;
        let mut lefts = Vec::new();
        for column in &picture.columns {
            if column.border != Border::None {
                left += BORDER;
            }
            lefts.push(left);
            left += width + GAP;
        }
        Self { picture, width, lefts }
    }

    fn column(&self, column: &Column, left: f64) -> Html {
        let centre = left + self.width / 2.0;
        let light = (left + 8.0, f64::midpoint(TOP, PLATE));
        let plate = format!("M{} {PLATE}v-10q0-6 6-6h{}q6 0 6 6v10z", px(left), px(self.width - 12.0));
        let border = format!("M{} {}V{}", px(left - f64::midpoint(GAP, BORDER)), TOP - 6.0, BOTTOM + 4.0);
        let waiting = (0..column.queue).map(|index| {
            html! { <circle class="mini-other" cx={px(centre - 14.0)} cy={px(TOP - 5.0 - 7.0 * length(index))} r="2.8" /> }
        });
        let cells = column.cells.iter().enumerate();
        html! {
            <g class={format!("mini-{}", column.status)}>
                if column.border == Border::Partition { <path class="mini-partition" d={border} /> }
                else if column.border == Border::Zone { <path class="mini-zone" d={border} /> }
                { rect(classes!("mini-server"), (left, TOP), (self.width, BOTTOM - TOP), 6.0) }
                { match column.status {
                    "up" => html! { <><path class="mini-plate" d={plate} /><circle class="mini-light" cx={px(light.0)} cy={px(light.1)} r="2.5" /></> },
                    "paused" => html! { <path class="mini-cross" d={format!("M{} {}v8m5 0v-8", px(centre - 2.5), TOP + 4.0)} /> },
                    "backup" => html! { <path class="mini-cross" d={format!("M{} {}h14m-14 4h14", px(centre - 7.0), TOP + 6.0)} /> },
                    _ => cross("mini-cross", centre, light.1 + 1.0),
                } }
                if let Some(badge) = column.badge {
                    { rect(classes!(if badge == Badge::Primary { "mini-primary" } else { "mini-candidate" }), (left + 14.0, TOP + 5.0), (self.width - 20.0, 6.0), 3.0) }
                }
                { for cells.filter_map(|(row, cell)| Some(self.cell(cell.as_ref()?, left, row))) }
                { for waiting }
            </g>
        }
    }

    fn cell(&self, cell: &Cell, column_left: f64, row: usize) -> Html {
        let rows = self.picture.columns.iter().map(|column| column.cells.len()).max().unwrap_or_default();
        let pitch = (BOTTOM - PLATE - 6.0) / length(rows.max(2));
        let top = PLATE + 4.5 + pitch * length(row);
        let height = pitch - if rows > 4 { 2.0 } else { 3.0 };
        let left = column_left + 5.0;
        let width = self.width - 10.0;
        let state = match cell.state {
            State::Fresh => None,
            State::Faint => Some("mini-faint"),
            State::Behind => Some("mini-behind"),
            State::Wrong => Some("mini-wrong"),
            State::Gone => Some("mini-gone"),
            State::Lost => Some("mini-lost"),
        };
        let hue = if cell.shape == Shape::Instance { "mini-instance".to_owned() } else { format!("hue-{}", cell.hue) };
        let class = classes!("mini-cell", hue, state);
        let part = |left, width, radius| rect(class.clone(), (left, top), (width, height), radius);
        let half = width / 2.0;
        let shape = match cell.shape {
            Shape::Whole => part(left, width, 3.0),
            Shape::Siblings => {
                html! { <>{ part(left, half - 2.0, 3.0) }{ part(left + half + 2.0, half - 2.0, 3.0) }</> }
            }
            Shape::Shard => part(left + half - 6.0, 12.0, 1.0),
            Shape::Instance => part(left, width, height / 2.0),
        };
        let is_marked = matches!(cell.state, State::Wrong | State::Lost);
        html! { <>{ shape }if is_marked { { cross("mini-mark", left + half, top + height / 2.0) } }</> }
    }

    fn column_of(&self, node: NodeId) -> Option<usize> {
        self.picture.columns.iter().position(|column| column.server.map(NodeId::Server) == Some(node))
    }

    fn centre(&self, column: usize) -> f64 {
        self.lefts[column] + self.width / 2.0
    }

    fn wires(&self) -> Html {
        let ends = |wire: &Wire| Some((self.column_of(wire.from)?, self.column_of(wire.to)?));
        let mut between: Vec<_> = self.picture.wires.iter().filter_map(|wire| Some((wire, ends(wire)?))).collect();
        between.sort_by_key(|(_, (from, to))| from.abs_diff(*to));
        let mut taken: Vec<(usize, Range<usize>)> = Vec::new();
        let mut drawn: Vec<Html> = self.picture.wires.iter().filter_map(|wire| self.client_wire(wire)).collect();
        for (wire, (from, to)) in between {
            let span = from.min(to)..from.max(to);
            let overlapping = taken.iter().filter(|(_, other)| other.start < span.end && span.start < other.end);
            let lane = overlapping.map(|(lane, _)| lane + 1).max().unwrap_or_default().min(LANES - 1);
            taken.push((lane, span));
            // A longer wire runs outside a shorter one, so that the two don't cross.
            let direction = if from < to { 1.0 } else { -1.0 };
            let offset = direction * self.width * (0.32 - 0.08 * length(lane));
            let xs = (self.centre(from) + offset, self.centre(to) - offset);
            let y = TOP - 10.0 - LANE * length(lane);
            let turn = 4.0 * direction;
            let d =
                format!("M{} {TOP}V{}q0-4 {turn}-4H{}q{turn} 0 {turn} 4V{TOP}", px(xs.0), px(y + 4.0), px(xs.1 - turn));
            drawn.push(draw_wire(wire, d, xs, y));
        }
        drawn.into_iter().collect()
    }

    /// A link's `from` is its server, because servers sort before clients.
    fn client_wire(&self, wire: &Wire) -> Option<Html> {
        let server = self.centre(self.column_of(wire.from)?);
        let index = self.picture.clients.iter().position(|client| *client == wire.to)?;
        let client = client_left(index) + if index == 0 { CLIENT_WIDTH } else { 0.0 };
        let turn = if client < server { -4.0 } else { 4.0 };
        let y = CLIENT_LANE + 2.0 * length(index);
        let d = format!("M{} {TOP}V{}q0-4 {turn}-4H{}", px(server), px(y + 4.0), px(client));
        Some(draw_wire(wire, d, (server, client), y))
    }
}

/// The messages travel along the level part, which runs from the first to the second of the `xs`.
fn draw_wire(wire: &Wire, d: String, (from, to): (f64, f64), y: f64) -> Html {
    let messages = wire.messages.iter().map(|message| {
        let x = from + (to - from) * (0.15 + 0.07 * f64::from(message.tenths));
        match message.cargo {
            Cargo::Data { hue } => {
                rect(classes!("mini-cell", format!("hue-{hue}")), (x - 6.0, y - 3.0), (12.0, 6.0), 1.5)
            }
            Cargo::Ack => rect(classes!("mini-ack"), (x - 6.0, y - 3.5), (12.0, 7.0), 3.5),
            Cargo::Other => html! { <circle class="mini-other" cx={px(x)} cy={px(y)} r="3.5" /> },
            Cargo::Doomed => cross("mini-mark", x, y),
        }
    });
    html! { <><path class={classes!("mini-wire", format!("mini-{}", wire.state))} {d} />{ for messages }</> }
}

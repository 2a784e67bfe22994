//! Where everything is on the stage. The whole cluster always fits: cards get smaller before links get short.

mod arrangements;
mod column;
mod ring;
mod route;
mod row;
#[cfg(test)]
mod tests;

use replicarium_engine::replication::Description;
use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_stage::geometry::{Rect, Way};

use self::arrangements::{Arrangement, Metrics};
pub(crate) use self::column::BRACKETS_WIDTH;
pub(crate) use self::ring::LOG_TEXT_HEIGHT;
use crate::scene::{Scene, Topology};

/// A card lists at most this many copies by name.
const MOST_ROWS: usize = 4;

/// How a server is drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Style {
    /// A heading and at most so many rows of copies.
    Roomy(usize),
    /// The same, smaller.
    Tight(usize),
    /// One line.
    Line,
    /// One line, with the name of its copy.
    Flat,
    /// Name, shard and button, one above the other.
    Upright { is_roomy: bool },
}

impl Style {
    pub(crate) fn is_roomy(self) -> bool {
        matches!(self, Self::Roomy(_) | Self::Upright { is_roomy: true })
    }
}

fn number(count: usize) -> f64 {
    f64::from(u32::try_from(count).unwrap_or(u32::MAX))
}

/// What a layout depends on.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Input {
    pub(crate) width: f64,
    pub(crate) height: f64,
    pub(crate) topology: Topology,
    pub(crate) protocol: Description,
    /// Each with the number of its copies.
    pub(crate) servers: Vec<(ServerId, usize)>,
    pub(crate) hub: Option<ServerId>,
    pub(crate) clients: Vec<NodeId>,
}

impl Input {
    pub(crate) fn of(scene: &Scene, width: f64, height: f64) -> Self {
        Self {
            width,
            height,
            topology: scene.topology,
            protocol: scene.protocol,
            servers: scene.cards.iter().map(|card| (card.id, card.chips.len())).collect(),
            hub: scene.hub,
            clients: scene.clients.iter().map(|(id, _)| NodeId::Client(*id)).collect(),
        }
    }
}

/// A server or a client in its place.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Node {
    pub(crate) id: NodeId,
    pub(crate) rect: Rect,
    pub(crate) style: Style,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Layout {
    /// The stage, in units.
    pub(crate) bounds: Rect,
    /// CSS pixels per unit; above 1 on a big screen.
    pub(crate) scale: f64,
    pub(crate) nodes: Vec<Node>,
    /// The place of the logs of a ring.
    pub(crate) logs: Option<Rect>,
    /// The place of the text beside a rebuilt file.
    pub(crate) file_text: Option<Rect>,
    /// From the smaller node to the greater.
    ways: Vec<(NodeId, NodeId, Way)>,
}

impl Layout {
    pub(crate) fn new(input: &Input) -> Self {
        let scale = (input.width / 1_300.0).min(input.height / 470.0).clamp(1.0, 1.8);
        // Both are constant in a program without such protocols, which then leaves these layouts out.
        let (has_quorums, has_shards) = (input.protocol.quorums().is_some(), input.protocol.shards_needed().is_some());
        let scale = match input.topology {
            Topology::Column if has_quorums => scale.min(column::largest_scale(input)),
            Topology::Row if has_shards => scale.min(row::largest_scale(input)),
            _ => scale,
        };
        let bounds = Rect { x: 0.0, y: 0.0, width: input.width / scale, height: input.height / scale };
        let with_panel = |(nodes, panel)| (nodes, Some(panel));
        let (nodes, panel) = match input.topology {
            Topology::Ring => with_panel(ring::arrange(input, bounds)),
            Topology::Row if has_shards => with_panel(row::arrange(input, bounds)),
            Topology::Column if has_quorums => (column::arrange(input, bounds), None),
            _ => (choose(input, bounds), None),
        };
        let mut ways = Vec::new();
        for (from, to) in nodes.iter().flat_map(|from| nodes.iter().map(move |to| (from, to))) {
            if from.id < to.id {
                let way = match input.topology {
                    Topology::Ring => ring::way(from, to),
                    Topology::Row if has_shards => row::way(from, to, &nodes),
                    Topology::Column if has_quorums => column::way(from, to, &nodes),
                    _ => route::clear(from, to, &nodes, bounds).unwrap_or_else(|| route::direct(from, to)),
                };
                ways.push((from.id, to.id, way));
            }
        }
        let (logs, file_text) = if input.topology == Topology::Ring { (panel, None) } else { (None, panel) };
        Self { bounds, scale, nodes, logs, file_text, ways }
    }

    /// The node's place; the last client stands for those that aren't drawn.
    pub(crate) fn node(&self, id: NodeId) -> Option<&Node> {
        let is_client = |id: NodeId| matches!(id, NodeId::Client(_));
        let last_client = || self.nodes.iter().rfind(|node| is_client(id) && is_client(node.id));
        self.nodes.iter().find(|node| node.id == id).or_else(last_client)
    }

    pub(crate) fn way(&self, from: NodeId, to: NodeId) -> Option<Way> {
        let (from, to) = (self.node(from)?.id, self.node(to)?.id);
        let (.., way) =
            self.ways.iter().find(|(first, second, _)| (*first, *second) == (from.min(to), from.max(to)))?;
        Some(if from < to { *way } else { way.reversed() })
    }

    /// Whether an area is on the stage and covers no node.
    pub(crate) fn is_free(&self, area: &Rect) -> bool {
        area.kept_in(&self.bounds) == *area && !self.nodes.iter().any(|node| node.rect.overlaps(area))
    }

    /// A place for a line of text below or above a server, clear of its links; or else for three lines in a corner.
    pub(crate) fn beside(&self, server: ServerId, width: f64) -> Option<Rect> {
        let card = self.node(server.into())?.rect;
        let at = |y: f64| Rect { x: card.centre().x - width / 2.0, y, width, height: 20.0 };
        let ways = self.ways.iter().filter(|(from, to, _)| [*from, *to].contains(&server.into()));
        let points: Vec<_> = ways.flat_map(|(.., way)| way.samples()).collect();
        let is_clear = |area: &Rect| self.is_free(area) && !points.iter().any(|(_, point)| area.contains(*point));
        let areas = [at(card.bottom() + 10.0), at(card.y - 30.0)];
        areas.into_iter().chain(self.corner(width / 2.4, 52.0)).find(is_clear)
    }

    /// A free corner of the stage.
    pub(crate) fn corner(&self, width: f64, height: f64) -> Option<Rect> {
        let (right, bottom) = (self.bounds.width - width - 4.0, self.bounds.height - height - 4.0);
        let left = self.nodes.iter().map(|node| node.rect.x).fold(right, f64::min).min(self.bounds.width / 8.0);
        let corners = [(left, 4.0), (left, bottom), (right, 4.0), (right, bottom)];
        corners.into_iter().map(|(x, y)| Rect { x, y, width, height }).find(|area| self.is_free(area))
    }
}

/// The most detailed style that leaves the links long, or else the arrangement with the longest links.
fn choose(input: &Input, bounds: Rect) -> Vec<Node> {
    let long_enough = (bounds.width * 0.2).max(bounds.height * 0.15).clamp(62.0, 135.0);
    // All cards are judged as tall as the tallest, so that the arrangement stays while a copy spreads.
    let copies = input.servers.iter().map(|(_, copies)| *copies).max().unwrap_or(0).max(1);
    let full = Input { servers: input.servers.iter().map(|(id, _)| (*id, copies)).collect(), ..input.clone() };
    let rows = copies.min(MOST_ROWS);
    let styles = [Style::Roomy(rows)].into_iter().chain((1..=rows).rev().map(Style::Tight)).chain([Style::Line]);
    let mut best: Option<(f64, Style, usize)> = None;
    for style in styles {
        for (index, arrangement) in arrangements::all(&full, bounds, Metrics::of(style)).iter().enumerate() {
            let Some(length) = shortest_link(arrangement, bounds) else { continue };
            // Among those that are long enough, the weight counts for more than the length.
            let score = if length * arrangement.weight.min(1.0) < long_enough {
                length * arrangement.weight.min(1.0)
            } else {
                (long_enough + length / 10.0) * arrangement.weight.max(1.0)
            };
            if best.is_none_or(|(best, ..)| score > best) {
                best = Some((score, style, index));
            }
        }
        if best.is_some_and(|(score, ..)| score >= long_enough) {
            break;
        }
    }
    match best {
        Some((_, style, index)) => arrangements::all(input, bounds, Metrics::of(style)).swap_remove(index).nodes,
        None => arrangements::two_columns(input, bounds, Metrics::of(Style::Line)).nodes,
    }
}

/// The length of the shortest link that matters; none if something doesn't fit, or such a link has no clear way.
fn shortest_link(Arrangement { nodes, links, spare_link, .. }: &Arrangement, bounds: Rect) -> Option<f64> {
    for (index, node) in nodes.iter().enumerate() {
        let is_covered = nodes[..index].iter().any(|other| other.rect.grown(1.0).overlaps(&node.rect));
        if is_covered || node.rect.kept_in(&bounds) != node.rect {
            return None;
        }
    }
    let mut shortest = f64::MAX;
    for ((from, to), is_spare) in
        links.iter().map(|link| (link, false)).chain(spare_link.iter().map(|link| (link, true)))
    {
        let (from, to) = (&nodes[*from], &nodes[*to]);
        let way = route::clear(from, to, nodes, bounds)?;
        let length = way.length();
        // A client's link carries less, so it may be shorter; so may one that is only needed after a failover.
        let has_client = [from.id, to.id].iter().any(|id| matches!(id, NodeId::Client(_)));
        // A detour between two servers only hides that they are too close.
        if way.is_round() && !has_client && !is_spare {
            return None;
        }
        shortest = shortest.min(
            length
                * if is_spare {
                    2.0
                } else if has_client {
                    1.3
                } else {
                    1.0
                },
        );
    }
    Some(shortest)
}

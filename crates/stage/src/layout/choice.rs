//! Chooses among the arrangements of a fan, a chain or a service.

use replicarium_engine::sim::NodeId;

use super::arrangements::{self, Arrangement, Metrics};
use super::node::{Input, Node, ROWS_LIMIT, Server, Style};
use super::route;
use crate::geometry::{Rect, number};
use crate::scene::Topology;

/// A stage of this width can name so many copies on a line, each in this width.
const WIDE: f64 = 900.0;
const NAMES_LIMIT: usize = 4;
const NAME_WIDTH: f64 = 80.0;

const SHORTEST_IN_CHAIN: f64 = 56.0;

/// A stage of this width is enlarged so much that its cards and links compete for the room.
const PROJECTOR_WIDTH: f64 = 1_500.0;

fn is_projected(input: &Input) -> bool {
    input.width > PROJECTOR_WIDTH && !input.is_lab
}

/// The most detailed style that leaves the links long, or else the arrangement with the longest links.
/// One in which every copy has its name comes first.
pub(super) fn best(input: &Input, bounds: Rect) -> Option<Vec<Node>> {
    let may_name = input.servers.iter().all(|server| server.copies <= NAMES_LIMIT)
        && bounds.width > WIDE
        && input.topology != Topology::Line;
    let named = if may_name { best_of(input, bounds, true) } else { None };
    named.or_else(|| best_of(input, bounds, false))
}

/// Whether a server's card has room for the names of so many copies.
pub(super) fn has_names(node: &Node, copies: usize) -> bool {
    let (heading, in_rows) = match node.style {
        _ if !matches!(node.id, NodeId::Server(_)) => return true,
        Style::Roomy(rows) | Style::Tight(rows) => (16.0, rows.saturating_sub(1)),
        _ => (150.0, 0),
    };
    node.rect.width - heading >= NAME_WIDTH * number(copies.saturating_sub(in_rows))
}

fn best_of(input: &Input, bounds: Rect, needs_names: bool) -> Option<Vec<Node>> {
    // A small mesh is about which files its cards have.
    let is_small_mesh = input.topology == Topology::Mesh && input.servers.len() <= 3;
    let longest = if is_small_mesh {
        30.0
    } else if input.topology == Topology::Line && is_projected(input) {
        62.0
    } else {
        135.0
    };
    let long_enough = (bounds.width * 0.2).max(bounds.height * 0.15).max(62.0).min(longest);
    // All cards are judged as tall as the tallest, so that the arrangement stays while a copy spreads.
    let copies = input.servers.iter().map(|server| server.copies).max().unwrap_or(0).max(1);
    let full =
        Input { servers: input.servers.iter().map(|server| Server { copies, ..*server }).collect(), ..input.clone() };
    let rows = copies.min(ROWS_LIMIT);
    let styles = [Style::Roomy(rows)].into_iter().chain((1..=rows).rev().map(Style::Tight)).chain([Style::Line]);
    let mut best: Option<(f64, Style, usize)> = None;
    for style in styles {
        for (index, arrangement) in arrangements::all(&full, bounds, Metrics::from_style(style)).iter().enumerate() {
            if needs_names && !arrangement.nodes.iter().all(|node| has_names(node, copies)) {
                continue;
            }
            let Some(length) = shortest_link(arrangement, input, bounds) else { continue };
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
        // A chain's contents matter more than the length of its links.
        let enough =
            if input.topology == Topology::Line && style == Style::Tight(1) { SHORTEST_IN_CHAIN } else { long_enough };
        if best.is_some_and(|(score, ..)| score >= enough) {
            break;
        }
    }
    best.filter(|(score, ..)| !needs_names || *score >= long_enough)
        .map(|(_, style, index)| arrangements::all(input, bounds, Metrics::from_style(style)).swap_remove(index).nodes)
}

/// The length of the shortest important link. Returns `None` if a node doesn't fit, or such a link has no clear route.
fn shortest_link(arrangement: &Arrangement, input: &Input, bounds: Rect) -> Option<f64> {
    let Arrangement { nodes, links, spare_link, .. } = arrangement;
    if !fits(nodes, input.headroom(), bounds) {
        return None;
    }
    let spare_weight = if is_projected(input) { 1.6 } else { 2.0 };
    let mut shortest = f64::MAX;
    for ((from, to), is_spare) in
        links.iter().map(|link| (link, false)).chain(spare_link.iter().map(|link| (link, true)))
    {
        let from = &nodes[*from];
        let to = &nodes[*to];
        let route = route::clear(from, to, nodes, bounds)?;
        let length = route.length();
        // A client's link carries less, so it may be shorter; so may one that is only needed after a failover.
        let has_client = [from.id, to.id].iter().any(|id| matches!(id, NodeId::Client(_)));
        // A detour between two servers only hides that they are too close.
        if route.is_round() && !has_client && !is_spare {
            return None;
        }
        shortest = shortest.min(
            length
                * if is_spare {
                    spare_weight
                } else if has_client {
                    1.3
                } else {
                    1.0
                },
        );
    }
    Some(shortest)
}

/// Whether all nodes are on the stage and apart, with so much room above each server.
pub(super) fn fits(nodes: &[Node], headroom: f64, bounds: Rect) -> bool {
    let body = |Node { id, rect, .. }: &Node| {
        let above = if matches!(id, NodeId::Server(_)) { headroom } else { 0.0 };
        Rect { y: rect.y - above, height: rect.height + above, ..*rect }
    };
    nodes.iter().enumerate().all(|(index, node)| {
        let is_covered = nodes[..index].iter().any(|other| body(other).grown(1.0).overlaps(&body(node)));
        !is_covered && node.rect.kept_in(&bounds) == node.rect
    })
}

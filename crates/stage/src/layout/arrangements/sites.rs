//! Places peers on an ellipse, and each client outside it, beside its own site.

use std::f64::consts::TAU;

use super::{Arrangement, Builder};
use crate::geometry::number;
use crate::geometry::{Point, Rect};

/// The lengths of a client's link that are tried, the preferred one first.
const LINK_LENGTHS: [f64; 2] = [72.0, 34.0];
/// Two sites side by side have room for a file's name beside its timestamp.
const PAIR_WIDTH: f64 = 330.0;

/// `inset` is the share of a client and its link that is kept free at the sides, and at the bottom.
pub(super) fn arrange(mut builder: Builder<'_>, inset: (f64, f64), is_upright: bool) -> Arrangement {
    let input = builder.input;
    let area = builder.area;
    let metrics = builder.metrics;
    let count = input.servers.len();
    let (client_width, client_height) = metrics.client;
    let side = inset.0 * (client_width + 76.0);
    // Upright sites have their clients on the left, which leaves a phone room for wide cards.
    let (left, right) = if is_upright { (client_width + 40.0, 0.0) } else { (side, side) };
    let inner = Rect {
        x: area.x + left,
        width: area.width - left - right,
        height: area.height - inset.1 * (client_height + 38.0),
        ..area
    };
    let width = metrics.width(if is_upright || count == 1 { inner.width } else { inner.width * 0.34 });
    let is_pair = count == 2 && !is_upright;
    let (width, turn) = if is_pair { (width.max((inner.width * 0.34).min(PAIR_WIDTH)), -0.25) } else { (width, 0.0) };
    let directions: Vec<(f64, f64)> =
        (0..count).map(|place| (TAU * (number(place) / number(count) + turn)).sin_cos()).collect();
    let widest = directions.iter().map(|(sin, _)| sin.abs()).fold(0.1, f64::max);
    let (top, bottom) =
        directions.iter().fold((-1.0, 1.0), |(top, bottom): (f64, f64), (_, cos)| (top.max(*cos), bottom.min(*cos)));
    for (index, (sin, cos)) in directions.into_iter().enumerate() {
        let height = metrics.height(input.servers[index].copies.max(1), 46.0);
        let down = if top - bottom < 0.1 { 0.5 } else { (top - cos) / (top - bottom) };
        let x = inner.x + (inner.width - width) * f64::midpoint(1.0, sin / widest);
        builder.arrangement.nodes[index].rect = Rect { x, y: inner.y + (inner.height - height) * down, width, height };
        builder
            .arrangement
            .links
            .extend((count > 1 && index + 1 < count.max(3)).then_some((index, (index + 1) % count)));
    }
    for (index, client) in (count..).zip(&input.clients) {
        let nodes = &builder.arrangement.nodes;
        let used = input
            .uses
            .iter()
            .find(|(one, _)| one == client)
            .and_then(|(_, server)| nodes.iter().position(|node| node.id == *server));
        let site = used.unwrap_or((index - count) * count.saturating_sub(1) % count.max(1));
        let card = nodes[site].rect;
        let outward = if nodes[site].rect.centre().x > inner.centre().x + 1.0 { 1.0 } else { -1.0 };
        let spot = |length: f64, (x, y): (f64, f64)| {
            let by = Point {
                x: x * (f64::midpoint(width, client_width) + length),
                y: y * (f64::midpoint(card.height, client_height) + length),
            };
            Rect {
                x: card.centre().x - client_width / 2.0,
                y: card.centre().y - client_height / 2.0,
                width: client_width,
                height: client_height,
            }
            .moved(by)
        };
        let is_free = |rect: &Rect| {
            let is_crossed = |(from, to): &(usize, usize)| {
                rect.grown(8.0).is_crossed_by(nodes[*from].rect.centre(), nodes[*to].rect.centre())
            };
            rect.kept_in(&area.grown(1.0)) == *rect
                && !nodes[..index].iter().any(|node| node.rect.grown(8.0).overlaps(rect))
                && !builder.arrangement.links.iter().any(is_crossed)
        };
        let sides = [(outward, 0.0), (0.0, 1.0), (-outward, 0.0), (0.0, -1.0)];
        let mut spots = LINK_LENGTHS.into_iter().flat_map(|length| sides.map(|side| spot(length, side)));
        // A client that has no room covers its site, so the layout refuses the arrangement.
        builder.arrangement.nodes[index].rect = spots.find(is_free).unwrap_or(card);
    }
    builder.arrangement
}

//! The areas of the zones, drawn around servers that already have their places.

use replicarium_engine::sim::{NodeId, ZoneId};

use super::node::{Input, Node, ZONE_NAME_HEIGHT};
use crate::geometry::Rect;
use crate::scene::Topology;

const NAME_WIDTH: f64 = 54.0;

/// The area of a zone. A zone whose servers are not side by side has several.
#[derive(Clone, Copy, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Area {
    pub zone: ZoneId,
    pub rect: Rect,
    /// The place of its name.
    pub name: Rect,
}

impl Area {
    pub(super) fn new(input: &Input, zone: ZoneId, rect: Rect) -> Self {
        let width = (input.zone_name_width + 8.0).min(rect.width - 6.0).max(NAME_WIDTH);
        Self { zone, rect, name: Rect { x: rect.x + 3.0, width, height: ZONE_NAME_HEIGHT, ..rect } }
    }
}

/// Groups each zone's servers into few areas, which cover neither another zone's nodes nor the `taken` places.
pub(super) fn around(input: &Input, nodes: &[Node], taken: &[Rect], bounds: Rect) -> Vec<Area> {
    if input.zones.is_empty() {
        return Vec::new();
    }
    let servers = input.servers.iter();
    let servers =
        servers.filter_map(|server| Some((server.zone, nodes.iter().find(|node| node.id == server.id.into())?.rect)));
    let others = nodes.iter().filter(|node| !matches!(node.id, NodeId::Server(_))).map(|node| node.rect);
    let others: Vec<Rect> = others.chain(taken.iter().copied()).collect();
    if input.topology == Topology::Ring {
        let mut taken: Vec<Rect> = nodes.iter().map(|node| node.rect).chain(others).collect();
        let width = (input.zone_name_width + 8.0).clamp(NAME_WIDTH, NAME_WIDTH * 1.7);
        return servers.map(|(zone, circle)| around_circle(zone, circle, width, &mut taken, bounds)).collect();
    }
    let with_name = |rect: Rect| Rect { y: rect.y - ZONE_NAME_HEIGHT, height: rect.height + ZONE_NAME_HEIGHT, ..rect };
    let mut areas: Vec<(ZoneId, Rect)> = servers.map(|(zone, card)| (zone, with_name(card))).collect();
    while let Some((kept, gone)) = mergeable(&areas, &others) {
        areas[kept].1 = areas[kept].1.union(&areas[gone].1);
        areas.remove(gone);
    }
    let padded = |rect: Rect, by: f64| Rect { y: rect.y, height: rect.height + by, ..rect.grown(by) };
    let is_clear = |by: &f64| {
        areas.iter().enumerate().all(|(index, (_, rect))| {
            let rect = padded(*rect, *by);
            let before = areas[..index].iter().map(|(_, other)| padded(*other, by + 1.0));
            rect.kept_in(&bounds) == rect && !before.chain(others.iter().copied()).any(|other| other.overlaps(&rect))
        })
    };
    let padding = [10.0, 6.0, 4.0, 2.0].into_iter().find(is_clear).unwrap_or(1.0);
    areas.into_iter().map(|(zone, rect)| Area::new(input, zone, padded(rect, padding))).collect()
}

/// Two areas of one zone whose union covers nothing that doesn't belong to it.
fn mergeable(areas: &[(ZoneId, Rect)], others: &[Rect]) -> Option<(usize, usize)> {
    let mut pairs = (0..areas.len()).flat_map(|second| (0..second).map(move |first| (first, second)));
    pairs.find(|(first, second)| {
        let zone = areas[*first].0;
        let union = areas[*first].1.union(&areas[*second].1);
        let foreign = areas.iter().filter(|(other, _)| *other != zone).map(|(_, rect)| rect);
        zone == areas[*second].0 && !foreign.chain(others).any(|other| other.overlaps(&union))
    })
}

/// A halo, with the name on a side that is free.
fn around_circle(zone: ZoneId, circle: Rect, width: f64, taken: &mut Vec<Rect>, bounds: Rect) -> Area {
    let at = |(x, y): (f64, f64)| Rect { x, y, width, height: ZONE_NAME_HEIGHT };
    let (x, y) = (circle.centre().x - width / 2.0, circle.centre().y - ZONE_NAME_HEIGHT / 2.0);
    let above = (x, circle.y - ZONE_NAME_HEIGHT - 3.0);
    let below = (x, circle.bottom() + 3.0);
    let left = (circle.x - width - 3.0, y);
    let right = (circle.right() + 3.0, y);
    let sides = [above, left, right, below].map(at);
    let is_free = |name: &Rect| name.kept_in(&bounds) == *name && !taken.iter().any(|other| other.overlaps(name));
    let name = sides.into_iter().find(is_free).unwrap_or(sides[0]);
    taken.push(name);
    Area { zone, rect: circle.grown(7.0), name }
}

//! What a label must not cover.

use replicarium_engine::sim::NodeId;

use super::{Layout, Node, Side};
use crate::geometry::{Point, Rect};
use crate::scene::{Card, Scene};
use crate::words::{BOLD, safe_width};

/// The side of a circle that is too close to the stage's edge or to the logs for its value to hang over it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Edge {
    Left,
    Right,
}

impl Layout {
    /// The nodes, buttons, panels and names of zones.
    pub(super) fn obstacles(&self) -> Vec<Rect> {
        // The corners of a circle's box are empty.
        let is_circle = |rect: &Rect| self.logs.is_some() && (rect.width - rect.height).abs() < 0.5;
        let bodies = self.taken().map(|rect| if is_circle(&rect) { rect.grown(-rect.width * 0.08) } else { rect });
        bodies.chain(self.buttons.iter().map(|(.., rect)| *rect)).collect()
    }

    /// Points along the visible links.
    pub(super) fn link_points(&self, scene: &Scene) -> Vec<Point> {
        let visible = scene.links.iter().filter(|link| link.state != "walled");
        let mut points = Vec::new();
        for route in visible.filter_map(|link| self.route(link.from, link.to)) {
            points.extend(route.samples().map(|(_, at)| at));
        }
        points
    }

    /// The notes and values that stick out of all servers.
    pub(crate) fn overhangs(&self, scene: &Scene) -> Vec<Rect> {
        scene.cards.iter().flat_map(|card| self.overhangs_of(card, scene)).collect()
    }

    /// The note and the value that stick out of a server, as `stage.css` draws them.
    pub(super) fn overhangs_of(&self, card: &Card, scene: &Scene) -> Vec<Rect> {
        let Some(node) = self.node(card.id.into()) else { return Vec::new() };
        let rect = node.rect;
        let has_note = !card.notes.is_empty();
        if self.logs.is_none() {
            return if has_note || card.countdown.is_some() { vec![rect.grown(8.0)] } else { Vec::new() };
        }
        let rim = if self.button_side(node.id, scene) == Side::Below { rect.y - 7.0 } else { rect.bottom() - 9.0 };
        let on_rim = |x: f64, width: f64| Rect { x, y: rim, width, height: 16.0 };
        let mut all = Vec::new();
        if has_note {
            let width = safe_width(&card.notes.join(", "), 11.0) + 10.0;
            all.push(on_rim(rect.centre().x - width / 2.0, width));
        }
        if let Some(width) = value_width(card, node) {
            let x = match self.edge_beside(rect) {
                Some(Edge::Left) => rect.x,
                Some(Edge::Right) => rect.right() - width,
                None => rect.centre().x - width / 2.0,
            };
            if node.style.is_roomy() {
                all.push(Rect { x, y: rect.centre().y + 3.0, width, height: 20.0 });
            } else if !has_note {
                all.push(on_rim(x, width));
            }
        }
        all
    }

    /// A circle's value and note keep away from this side. The lab has menus in place of buttons.
    pub(crate) fn button_side(&self, node: NodeId, scene: &Scene) -> Side {
        if scene.detail.is_full {
            return Side::Below;
        }
        self.buttons.iter().find(|(one, ..)| *one == node).map_or(Side::Below, |(_, side, _)| *side)
    }

    pub(crate) fn edge_beside(&self, circle: Rect) -> Option<Edge> {
        // A value can be almost twice as wide as its circle.
        let overhang = circle.width / 2.0;
        let logs_beside = self.logs.filter(|logs| logs.x >= circle.right());
        let right_end = logs_beside.map_or(self.room.right(), |logs| logs.x);
        if circle.x - self.bounds.x < overhang {
            Some(Edge::Left)
        } else {
            (right_end - circle.right() < overhang).then_some(Edge::Right)
        }
    }
}

fn value_width(card: &Card, circle: &Node) -> Option<f64> {
    let chip = card.featured_chip()?;
    let text = chip.values.last().and_then(|value| value.text.as_deref()).unwrap_or("v10");
    let size = BOLD * if circle.style.is_roomy() { 13.0 } else { 11.0 };
    Some((safe_width(text, size) + safe_width(chip.word(), size) + 14.0).min(circle.rect.width * 1.9))
}

//! Where the names of the zones stand: where no line runs through them, and no message over them.

use replicarium_engine::sim::NodeId;

use super::{Density, Layout, Rect, Way};

/// The room of a name, and how far it keeps from the sides of its zone.
const SIZE: (f64, f64) = (66.0, 22.0);
const INSET: f64 = 10.0;
/// How far it keeps from the upper or lower edge.
const EDGE: f64 = 5.0;

/// Where the name of a zone stands at first: on the left, above its servers, or below them where lines come from above.
pub(super) fn place(zone: &Rect, is_below: bool) -> Rect {
    let (width, height) = SIZE;
    let y = if is_below { zone.bottom() - EDGE - height } else { zone.y + EDGE };
    Rect { x: zone.x + INSET, y, width, height }
}

impl Layout {
    /// Moves each name to the corner of its zone at which the fewest lines cross it, and leads the rest of the lines round
    /// it.
    pub(super) fn settle_names(&mut self) {
        if self.density != Density::Full {
            return;
        }
        for (id, zone) in self.zones.clone() {
            let Some(name) = self.names.get(&id).copied() else { continue };
            let right = |name: Rect| Rect { x: zone.right() - INSET - name.width, ..name };
            // The other edge has no room of its own for a name, but often there is some.
            let other = place(&zone, name.y < zone.centre().y);
            let is_free = |name: &Rect| !self.nodes().any(|(_, node)| node.grown(EDGE).overlaps(name));
            let others = [other, right(other)].into_iter().filter(is_free);
            let crossed = |name: &Rect| self.ways.values().filter(|way| runs_through(way, name)).count();
            if let Some(best) = [name, right(name)].into_iter().chain(others).min_by_key(crossed) {
                self.names.insert(id, best);
            }
        }
        let names: Vec<Rect> = self.names.values().copied().collect();
        let through: Vec<(NodeId, NodeId)> = self
            .ways
            .iter()
            .filter(|(_, way)| names.iter().any(|name| runs_through(way, name)))
            .map(|(ends, _)| *ends)
            .collect();
        let obstacles = self.obstacles(&names);
        for (first, second) in through {
            let (way, is_clear) = self.way_round((first, second), &obstacles);
            if is_clear {
                self.ways.insert((first, second), way);
                self.blocked.remove(&(first, second));
            }
        }
    }
}

fn runs_through(way: &Way, name: &Rect) -> bool {
    way.samples().any(|(_, at)| name.contains(at))
}

//! The nodes of the coordinator go side by side into a free place at the stage's edge.

use super::node::{Input, Node, Style};
use crate::geometry::{Rect, number};

const HEIGHT: f64 = 40.0;
/// The height of a strip that is kept free for them, with room for heartbeats to be seen.
pub(super) const STRIP: f64 = 62.0;

/// Their places; none if every place overlaps something for which `is_taken` holds.
pub(super) fn place(
    input: &Input,
    bounds: Rect,
    has_strip: bool,
    is_taken: &dyn Fn(&Rect) -> bool,
) -> Option<Vec<Node>> {
    let count = number(input.coordinators.len());
    if count < 1.0 {
        return Some(Vec::new());
    }
    let pitch = ((bounds.width - 8.0) / count).min(132.0);
    // A lone node has room for "suspects" and a name.
    let width =
        if count < 2.0 { (input.server_name_width + 70.0).clamp(116.0, 150.0) } else { (pitch - 6.0).min(100.0) };
    let whole = pitch * (count - 1.0) + width;
    let middle = (bounds.width - whole) / 2.0;
    let right = bounds.width - whole - 4.0;
    // Without a strip the replicas are on the right, and heartbeats would pass behind them.
    let across = if has_strip { [middle, right, right] } else { [middle, bounds.width * 0.3 - whole / 2.0, 4.0] };
    let places = [3.0, bounds.height - HEIGHT - 3.0].into_iter().flat_map(|y| across.map(|x| (x, y)));
    let mut blocks = places.map(|(x, y)| Rect { x, y, width: whole, height: HEIGHT }.kept_in(&bounds));
    let block = blocks.find(|block| !is_taken(block))?;
    let nodes = input.coordinators.iter().enumerate().map(|(place, id)| Node {
        id: *id,
        rect: Rect { x: block.x + pitch * number(place), width, ..block },
        style: Style::Line,
    });
    Some(nodes.collect())
}

//! The panels take a strip at the right or at the bottom, and the cluster gets the rest.

use super::node::Input;
use crate::geometry::Rect;
use crate::scene::Topology;

const MARGIN: f64 = 6.0;
/// The largest share of the stage's width that the strip takes.
const WIDEST_SHARE: f64 = 0.46;
const USUAL: Limits = Limits { tallest_share: 0.54, smallest_scale: 0.78 };
/// A story's first panel is what its captions are about, so on a phone the cluster makes room for it.
const LAST_RESORT: Limits = Limits { tallest_share: 0.7, smallest_scale: 0.72 };
/// The least width of a panel that prefers the bottom.
const FLAT_WIDTH: f64 = 350.0;
/// The room that the lab's cluster keeps for its zones and menus.
const LAB_CLUSTER: (f64, f64) = (420.0, 340.0);
/// The room in which three or more sites can still show their values.
const SITES_CLUSTER: (f64, f64) = (600.0, 480.0);

#[derive(Clone, Copy)]
struct Limits {
    /// The largest share of the stage's height that the strip takes.
    tallest_share: f64,
    /// Below this scale the panels' text is too small.
    smallest_scale: f64,
}

/// The places of the panels and the size that is left for the cluster, in CSS pixels.
pub(super) struct Split {
    pub(super) panels: Vec<Rect>,
    pub(super) cluster: (f64, f64),
}

/// Places as many of the first panels as stay readable.
pub(super) fn split(input: &Input) -> Split {
    let mut splits = (1..=input.panels.len()).rev().filter_map(|count| place(input, &input.panels[..count], USUAL));
    let last_resort = || place(input, input.panels.get(..1).filter(|_| !input.is_lab)?, LAST_RESORT);
    splits.next().or_else(last_resort).unwrap_or(Split { panels: Vec::new(), cluster: (input.width, input.height) })
}

fn place(input: &Input, sizes: &[(f64, f64)], limits: Limits) -> Option<Split> {
    let Input { width, height, .. } = *input;
    let widest = sizes.iter().map(|size| size.0).fold(0.0, f64::max);
    let stacked: f64 = sizes.iter().map(|size| size.1 + MARGIN).sum();
    let largest = (width / 1_000.0).min(height / 320.0).clamp(1.0, 2.2);
    let kept = if input.topology == Topology::Sites && input.servers.len() > 2 {
        SITES_CLUSTER
    } else if input.is_lab {
        LAB_CLUSTER
    } else {
        (0.0, 0.0)
    };
    let strip = ((width * WIDEST_SHARE).min(width - kept.0), (height * limits.tallest_share).min(height - kept.1));
    let beside = ((strip.0 - MARGIN) / widest).min(height / stacked).min(largest);
    let below = ((width - MARGIN) / widest).min(strip.1 / stacked).min(largest);
    // A wide, low panel would leave most of a strip at the side empty.
    let is_flat = widest >= FLAT_WIDTH && stacked < height * 0.32 && width < height * 2.6;
    let is_beside = !is_flat && beside * if width > height * 1.6 { 1.15 } else { 0.9 } > below;
    let below =
        if is_flat { ((width - MARGIN) / widest).min(strip.1 * 0.7 / stacked).min(largest * 1.4) } else { below };
    let scale = Some(if is_beside { beside } else { below }).filter(|scale| *scale >= limits.smallest_scale)?;
    let (cluster, middle, mut y) = if is_beside {
        let left = width - widest * scale - MARGIN;
        ((left - MARGIN, height), left + widest * scale / 2.0, (height - (stacked - MARGIN) * scale) / 2.0)
    } else {
        let top = height - stacked * scale;
        ((width, top), width / 2.0, top + MARGIN * scale / 2.0)
    };
    let rect = |size: &(f64, f64)| {
        let rect = Rect { x: middle - size.0 * scale / 2.0, y, width: size.0 * scale, height: size.1 * scale };
        y = rect.bottom() + MARGIN * scale;
        rect
    };
    Some(Split { panels: sizes.iter().map(rect).collect(), cluster })
}

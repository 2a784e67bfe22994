//! The capsule of a service: one frame round all its instances, across the zones in which they stand.

use replicarium_engine::sim::ServerId;

use super::{Layout, Rect};

/// The height of a service's figures, and of the head of its capsule.
pub(super) const FIGURES: f64 = 46.0;
pub(super) const HEAD: f64 = 42.0;

/// What is drawn round the instances of services.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Capsule {
    pub(crate) rect: Rect,
    /// Where the figures of the services stand.
    pub(crate) figures: Rect,
}

impl Capsule {
    /// Where the instances can stand: between the head and the figures.
    pub(crate) fn room(&self) -> Rect {
        let y = self.rect.y + HEAD - 2.0;
        Rect { y, height: self.figures.y - y, ..self.rect }
    }
}

/// What encloses all instances, with room for a head above them and the figures below; nothing where it would enclose
/// another server too.
pub(super) fn round(instances: &[ServerId], layout: &Layout, pad: f64) -> Option<Capsule> {
    let places: Vec<Rect> = instances.iter().filter_map(|id| layout.servers.get(id).copied()).collect();
    let edge = |pick: fn(&Rect) -> f64, choose: fn(f64, f64) -> f64| places.iter().map(pick).reduce(choose);
    let (left, right) = (edge(|rect| rect.x, f64::min)?, edge(Rect::right, f64::max)?);
    let (top, bottom) = (edge(|rect| rect.y, f64::min)?, edge(Rect::bottom, f64::max)?);
    let side = pad.min(14.0) - 2.0;
    let rect = Rect {
        x: left - side,
        y: top - HEAD,
        width: right - left + 2.0 * side,
        height: bottom - top + HEAD + FIGURES + 8.0,
    };
    let figures = Rect { x: left, y: bottom + 6.0, width: right - left, height: FIGURES };
    let is_clear = !layout.servers.iter().any(|(id, other)| !instances.contains(id) && other.overlaps(&rect));
    is_clear.then_some(Capsule { rect, figures })
}

//! Keeps travelling labels from covering anything. Each gives way gradually as it comes near, so that it doesn't jump.

use replicarium_stage::geometry::Point;
use web_sys::{DomRect, Element};

#[derive(Clone, Copy)]
pub(super) struct Label {
    pub(super) centre: Point,
    pub(super) width: f64,
    pub(super) height: f64,
}

/// 1 up to the distance at which two boxes touch, and 0 once there is this much room between them.
fn closeness(distance: f64, touching: f64, room: f64) -> f64 {
    (1.0 - (distance.abs() - touching) / room.max(1.0)).clamp(0.0, 1.0)
}

impl Label {
    pub(super) fn from_element(element: &Element) -> Self {
        let rect = element.get_bounding_client_rect();
        let centre = Point { x: rect.left().midpoint(rect.right()), y: rect.top().midpoint(rect.bottom()) };
        Self { centre, width: rect.width(), height: rect.height() }
    }

    pub(super) fn keep_within(&mut self, frame: &DomRect) {
        self.centre.x = self.centre.x.min(frame.right() - self.width / 2.0).max(frame.left() + self.width / 2.0);
        self.centre.y = self.centre.y.max(frame.top() + self.height / 2.0);
    }

    /// Passes on the right of another box.
    pub(super) fn pass_beside(&mut self, other: &Self) {
        let overlap = self.width.midpoint(other.width) - (self.centre.x - other.centre.x);
        let share = closeness(self.centre.y - other.centre.y, self.height.midpoint(other.height), self.height);
        self.centre.x += overlap.max(0.0) * share;
    }

    fn pass_below(&mut self, other: &Self) {
        let overlap = self.height.midpoint(other.height) - (self.centre.y - other.centre.y);
        let share = closeness(self.centre.x - other.centre.x, self.width.midpoint(other.width), self.height / 2.0);
        self.centre.y += overlap.max(0.0) * share;
    }
}

/// Of two labels that meet, the lower one moves down.
pub(super) fn stack(labels: &mut [Label]) {
    let mut open: Vec<&mut Label> = labels.iter_mut().collect();
    while let Some(index) = (0..open.len()).min_by(|one, other| open[*one].centre.y.total_cmp(&open[*other].centre.y)) {
        let highest = *open.remove(index);
        for label in &mut open {
            label.pass_below(&highest);
        }
    }
}

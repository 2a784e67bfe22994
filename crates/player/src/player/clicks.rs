//! A click can change what lies under the pointer: *Kill* becomes *Restart*, the offer changes, or a dialog opens or
//! closes. The second click of a double click must not reach that other control.

use replicarium_stage::geometry::Point;

/// Not every phone counts taps, so two that are this close in time and place are a double tap.
const DOUBLE_TAP_MS: f64 = 400.0;
const DOUBLE_TAP_PIXELS: f64 = 20.0;

pub(crate) struct Click {
    /// The name and the label of what was hit.
    pub(crate) control: String,
    /// Its number in a quick series, as the browser counts it. It is 0 for a key.
    pub(crate) count: i32,
    pub(crate) is_tap: bool,
    pub(crate) at_ms: f64,
    pub(crate) point: Point,
}

#[derive(Default)]
pub(crate) struct ClickGuard {
    last: Option<Click>,
}

impl ClickGuard {
    /// Whether a click may take effect. A control that stays the same, such as + or *Undo*, takes every click.
    pub(crate) fn admits(&mut self, click: Click) -> bool {
        let is_stray = self.last.as_ref().is_some_and(|last| click.repeats(last) && click.control != last.control);
        if !is_stray {
            self.last = Some(click);
        }
        !is_stray
    }
}

impl Click {
    fn repeats(&self, last: &Self) -> bool {
        let is_close = self.at_ms - last.at_ms < DOUBLE_TAP_MS && self.point.distance(last.point) < DOUBLE_TAP_PIXELS;
        self.count > 1 || (self.count == 1 && self.is_tap && is_close)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn tap(control: &str, at_ms: f64, x: f64) -> Click {
        Click { control: control.to_owned(), count: 1, is_tap: true, at_ms, point: Point { x, y: 0.0 } }
    }

    #[test]
    fn only_a_repeated_click_on_another_control_is_ignored() {
        let after_kill = |click| {
            let mut guard = ClickGuard::default();
            assert!(guard.admits(tap("Kill", 0.0, 0.0)));
            guard.admits(click)
        };
        assert!(!after_kill(tap("Restart", 200.0, 5.0)));
        assert!(!after_kill(Click { count: 2, is_tap: false, ..tap("Restart", 700.0, 0.0) }));
        assert!(after_kill(tap("Kill", 200.0, 5.0)));
        assert!(after_kill(tap("Restart", 500.0, 5.0)));
        assert!(after_kill(tap("Restart", 200.0, 50.0)));
        assert!(after_kill(Click { count: 0, ..tap("Restart", 200.0, 0.0) }));
    }
}

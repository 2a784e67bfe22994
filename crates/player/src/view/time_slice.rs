//! The time that long work gets before the browser has its turn again.

use std::rc::Rc;
use std::time::Duration;

use yew::platform::{spawn_local, time::sleep};

const SLICE_MS: f64 = 25.0;

fn now_ms() -> f64 {
    web_sys::window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now())
}

/// Begins a slice of time. The result says whether any of it is left.
pub(super) fn time_slice() -> impl FnMut() -> bool {
    let ends_ms = now_ms() + SLICE_MS;
    move || now_ms() < ends_ms
}

/// A slice that waits for its turn. Dropping this cancels it.
pub(super) struct NextSlice {
    _is_wanted: Rc<()>,
}

impl NextSlice {
    /// After a long update, Yew sets a timer for its remaining work, and does updates before `rendered`. A timer set
    /// during the update would always come first, so that no stage was laid out until the last slice.
    pub(super) fn new(begin: impl FnOnce() + 'static) -> Self {
        let is_wanted = Rc::new(());
        let owner = Rc::downgrade(&is_wanted);
        spawn_local(async move {
            sleep(Duration::ZERO).await;
            if owner.strong_count() > 0 {
                begin();
            }
        });
        Self { _is_wanted: is_wanted }
    }
}

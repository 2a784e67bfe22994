//! The time that long work gets before the browser has its turn again.

const SLICE_MS: f64 = 25.0;

fn now_ms() -> f64 {
    web_sys::window().and_then(|window| window.performance()).map_or(0.0, |performance| performance.now())
}

/// Begins a slice of time. The result says whether any of it is left.
pub(super) fn time_slice() -> impl FnMut() -> bool {
    let ends_ms = now_ms() + SLICE_MS;
    move || now_ms() < ends_ms
}

//! A bar that fills or drains as virtual time passes. It moves in every frame, so its width bypasses Yew: the owner
//! calls [`advance`] after each rendering too.

use std::ops::Range;

use replicarium_engine::sim::Time;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

use crate::flight::ratio;

/// An SVG rectangle that is empty at the start of `period`, and fills its parent at the end.
pub(crate) fn filling(period: &Range<Time>) -> Html {
    bar(period.end, period.start)
}

/// The reverse of [`filling`].
pub(crate) fn draining(period: &Range<Time>) -> Html {
    bar(period.start, period.end)
}

fn bar(full: Time, empty: Time) -> Html {
    let full = full.as_micros();
    let empty = empty.as_micros();
    html! { <rect class="progress" height="100%" data-full={full.to_string()} data-empty={empty.to_string()} /> }
}

fn width(full: u64, empty: u64, now: Time) -> String {
    let now = now.as_micros().clamp(full.min(empty), full.max(empty));
    percent(ratio(now.abs_diff(empty), full.abs_diff(empty).max(1)))
}

pub(crate) fn percent(share: f64) -> String {
    format!("{:.2}%", share * 100.0)
}

/// Brings all bars inside an element up to date.
pub fn advance(root: &Element, now: Time) {
    let Ok(bars) = root.query_selector_all("[data-full]") else { return };
    for bar in (0..bars.length()).filter_map(|index| bars.get(index)) {
        let bar: Element = bar.unchecked_into();
        let time = |name| bar.get_attribute(name)?.parse().ok();
        if let Some((full, empty)) = time("data-full").zip(time("data-empty")) {
            bar.set_attribute("width", &width(full, empty, now)).ok();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bar_moves_only_within_its_period() {
        let times = [0, 125, 300].map(Time::from_micros);
        assert_eq!(times.map(|now| width(200, 100, now)), ["0.00%", "25.00%", "100.00%"]);
        assert_eq!(times.map(|now| width(100, 200, now)), ["100.00%", "75.00%", "0.00%"]);
    }
}

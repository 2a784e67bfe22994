//! Puts elements in their places through the CSS object model, which a content security policy allows.

use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};

use crate::geometry::Rect;

/// The value of the attribute `data-box`, which puts an element of the stage at this place.
#[must_use]
pub fn data_box(Rect { x, y, width, height }: Rect) -> String {
    #[allow(clippy::cast_possible_truncation, reason = "a stage has some thousand units")]
    let [x, y, width, height] = [x, y, width, height].map(|length| length.round() as i32);
    format!("{x} {y} {width} {height}")
}

/// Moves each element whose `data-box` has changed.
pub(super) fn place_all(parent: &Element) {
    let Ok(all) = parent.query_selector_all("[data-box]") else { return };
    for element in (0..all.length()).filter_map(|index| all.get(index)) {
        let element: Element = element.unchecked_into();
        let wanted = element.get_attribute("data-box").unwrap_or_default();
        if element.get_attribute("data-placed").as_ref() != Some(&wanted) {
            // Set here, so that the stage never grows with its own drawing.
            set(&element, "position", "absolute");
            for (name, value) in ["left", "top", "width", "height"].into_iter().zip(wanted.split(' ')) {
                set(&element, name, &format!("{value}px"));
            }
            element.set_attribute("data-placed", &wanted).ok();
        }
    }
}

/// Like [`place_all`], but no card slides from its old place.
pub(super) fn place_all_at_once(parent: &Element) {
    set(parent, "--slide", "0s");
    place_all(parent);
    // Reading a size makes the browser apply the new places now, before sliding is turned on again.
    parent.client_width();
    set(parent, "--slide", "");
}

/// Sets a property of an element's style.
pub fn set(element: &Element, name: &str, value: &str) {
    element.unchecked_ref::<HtmlElement>().style().set_property(name, value).ok();
}

//! How an open menu goes away: by Escape, wherever the focus is, and by a press elsewhere.

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use yew::Callback;

use super::dom;

/// Listens, for as long as it lives, for what closes a menu.
pub(crate) struct Dismiss {
    _listeners: [EventListener; 2],
}

impl Dismiss {
    /// Closes the menu that, with its button, matches `own`; after Escape the focus is on what matches `opener`.
    pub(crate) fn new(own: &'static str, opener: String, close: Callback<()>) -> Option<Self> {
        let document = dom::document()?;
        // Before anything else hears of it: Escape closes the menu, and nothing behind it.
        let first = EventListenerOptions::run_in_capture_phase();
        let elsewhere = close.clone();
        let press = EventListener::new_with_options(&document, "pointerdown", first, move |event| {
            let pressed = event.target().and_then(|target| target.dyn_into::<Element>().ok());
            if pressed.is_none_or(|element| element.closest(own).ok().flatten().is_none()) {
                elsewhere.emit(());
            }
        });
        let key = EventListener::new_with_options(&document, "keydown", first, move |event| {
            if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| event.key() == "Escape") {
                event.stop_propagation();
                dom::focus(&opener);
                close.emit(());
            }
        });
        Some(Self { _listeners: [press, key] })
    }
}

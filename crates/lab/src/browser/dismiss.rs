//! Closes an open menu on Escape, wherever the focus is, and on a press outside it.

use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast;
use web_sys::{Element, KeyboardEvent};
use yew::Callback;

use super::dom;

/// Listens for the events that close a menu, until it is dropped.
pub(crate) struct Dismiss {
    _listeners: [EventListener; 2],
}

impl Dismiss {
    /// `own` matches the menu and its button. After Escape, the focus moves to the element that matches `opener`.
    pub(crate) fn new(own: &'static str, opener: String, close: Callback<()>) -> Option<Self> {
        let document = dom::document()?;
        // Use the capture phase, so that Escape closes the menu and nothing behind it.
        let first = EventListenerOptions::run_in_capture_phase();
        let press = on_press_outside(own, close.clone())?;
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

/// Listens for a press on anything that doesn't match `own`.
pub(crate) fn on_press_outside(own: &'static str, close: Callback<()>) -> Option<EventListener> {
    let first = EventListenerOptions::run_in_capture_phase();
    Some(EventListener::new_with_options(&*dom::document()?, "pointerdown", first, move |event| {
        let pressed = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if pressed.is_none_or(|element| element.closest(own).ok().flatten().is_none()) {
            close.emit(());
        }
    }))
}

//! The browser's Back undoes a remedy. Reopening the earlier address would drop the warnings about a pasted file.

use std::cell::Cell;

use gloo::events::EventListener;
use wasm_bindgen::JsValue;
use yew::Callback;

thread_local! {
    /// Set by `popstate`, for the `hashchange` that follows it.
    static IS_UNDO: Cell<bool> = const { Cell::new(false) };
}

pub(super) fn history() -> Option<web_sys::History> {
    web_sys::window()?.history().ok()
}

/// Adds an entry to the history, and calls `undo` when the browser returns from it.
pub(super) fn on_back(undo: Callback<()>) -> Option<EventListener> {
    let window = web_sys::window()?;
    let location = window.location();
    let fragment = location.hash();
    history()?.push_state(&JsValue::NULL, "").ok()?;
    Some(EventListener::new(&window, "popstate", move |_| {
        if location.hash() == fragment {
            IS_UNDO.set(true);
            undo.emit(());
        }
    }))
}

/// Whether the database page has handled this change of the address. It answers once.
pub(in crate::view) fn take_undo() -> bool {
    IS_UNDO.take()
}

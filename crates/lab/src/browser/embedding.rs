//! The interface to the embedding script (`static/embed/page.js`): the events sent to it, and the state that an
//! embedding page stores in the frame's name.

use web_sys::{CustomEvent, CustomEventInit};

use crate::browser::dom;

/// Dispatches a custom event on the window, with the text as its detail.
pub(crate) fn emit(event: &str, text: &str) {
    let Some(window) = dom::window() else { return };
    let details = CustomEventInit::new();
    details.set_detail(&text.into());
    if let Ok(event) = CustomEvent::new_with_event_init_dict(event, &details) {
        window.dispatch_event(&event).ok();
    }
}

/// Whether this page is in a frame whose parent may not read the browser's progress. `page.js` marks one that may.
pub(crate) fn has_untrusted_parent() -> bool {
    dom::exists("html[data-embedded]:not([data-trusted-parent])")
}

/// The text that an embedding page put into this frame's name, if it has this prefix. The name survives a reload.
pub(crate) fn held(beginning: &str) -> Option<String> {
    dom::window()?.name().ok().filter(|name| name.starts_with(beginning))
}

/// Replaces the text in the frame's name.
pub(crate) fn hold(text: &str) {
    if let Some(window) = dom::window() {
        window.set_name(text).ok();
    }
}

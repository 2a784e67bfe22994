//! What the page tells the script beside it that speaks to an embedding page (`static/embed/page.js`), and the place
//! where a frame keeps what the embedding page holds for it.

use web_sys::{CustomEvent, CustomEventInit};

use crate::browser::dom;

/// Tells the window that something happened, with a text that says what.
pub(crate) fn tell(event: &str, text: &str) {
    let details = CustomEventInit::new();
    details.set_detail(&text.into());
    if let Some(window) = dom::window()
        && let Ok(event) = CustomEvent::new_with_event_init_dict(event, &details)
    {
        window.dispatch_event(&event).ok();
    }
}

/// The text that an embedding page put into the name of this frame, where it stays over a reload, if it begins so.
pub(crate) fn held(beginning: &str) -> Option<String> {
    dom::window()?.name().ok().filter(|name| name.starts_with(beginning))
}

/// Puts a text in the place of the one that is held.
pub(crate) fn hold(text: &str) {
    if let Some(window) = dom::window() {
        window.set_name(text).ok();
    }
}

//! Hands a file to the user. `static/workshop/copy-dialog.js` listens for the events.

use gloo::file::{Blob, ObjectUrl};
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast as _;
use web_sys::{CustomEvent, CustomEventInit, File, HtmlAnchorElement};

/// Downloads a blob under this file name. In a frame that may block downloads, the page also offers to copy it.
#[must_use]
pub fn download(name: &str, blob: Blob) -> Option<()> {
    dispatch("replicarium-download", name, &blob)?;
    let url = ObjectUrl::from(blob);
    let document = web_sys::window()?.document()?;
    let anchor: HtmlAnchorElement = document.create_element("a").ok()?.unchecked_into();
    anchor.set_href(&url);
    anchor.set_download(name);
    document.body()?.append_child(&anchor).ok()?;
    anchor.click();
    anchor.remove();
    // The browser reads the URL after this call returns, so keep it valid for a while.
    Timeout::new(20_000, move || drop(url)).forget();
    Some(())
}

/// Shows a file's text in a dialog, from which it can be copied.
pub fn show_to_copy(name: &str, text: &str) {
    dispatch("replicarium-copy", name, &Blob::new(text));
}

fn dispatch(event: &str, name: &str, blob: &Blob) -> Option<()> {
    let file = File::new_with_blob_sequence(&js_sys::Array::of1(blob.as_ref()), name).ok()?;
    let options = CustomEventInit::new();
    options.set_detail(&file);
    let event = CustomEvent::new_with_event_init_dict(event, &options).ok()?;
    web_sys::window()?.dispatch_event(&event).ok().map(drop)
}

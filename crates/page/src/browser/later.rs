//! The second part of the program, which the browser fetches when somebody is about to do more than watch. Until it is there
//! the page hears only what works without it: whatever else is done is held back, and done when all is there.
//!
//! The build splits the Wasm in two (`xtask/src/split`). The page opens with the first part; `static/later.js`, which stands in
//! `index.html`, fetches the other one as soon as somebody reaches for a control, and links the two. A program that was not
//! split is whole from the beginning.

use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;

#[wasm_bindgen]
extern "C" {
    /// Hands over what the first part exports.
    #[wasm_bindgen(js_namespace = laterPart, js_name = prepare)]
    fn hand_over(exports: &JsValue);

    /// Fetches the second part: in the background, or at once, while everything else waits.
    ///
    /// The build knows it by its name, and has it called where a function is needed that is not there yet.
    #[wasm_bindgen(js_namespace = laterPart)]
    fn load_later_part(now: bool);

    #[wasm_bindgen(js_namespace = laterPart, js_name = isThere)]
    fn there() -> bool;

    #[wasm_bindgen(js_namespace = laterPart, js_name = isExpected)]
    fn expected() -> bool;

    #[wasm_bindgen(js_namespace = laterPart)]
    fn arrival() -> Promise;

    #[wasm_bindgen(js_namespace = laterPart, js_name = awaited)]
    fn awaited_arrival() -> Promise;

    #[wasm_bindgen(js_namespace = laterPart, js_name = isKept)]
    fn kept() -> Promise;
}

/// Gets ready for the second part, and begins to fetch it for those who did more than watch before.
pub(crate) fn prepare() {
    hand_over(&wasm_bindgen::exports());
    if expected() {
        load_later_part(false);
    }
}

/// Whether the whole program is there.
pub(crate) fn is_there() -> bool {
    there()
}

/// Waits for the second part; tells whether it came. If it didn't, the next call tries again.
pub(crate) async fn arrived() -> bool {
    JsFuture::from(arrival()).await.is_ok()
}

/// The same for something that a person waits for, who is told so, and also if the second part can't be had.
pub(crate) async fn awaited() -> bool {
    JsFuture::from(awaited_arrival()).await.is_ok_and(|has_come| has_come.is_truthy())
}

/// Whether the second part is on this machine, so that it is there at once.
pub(crate) async fn is_kept() -> bool {
    JsFuture::from(kept()).await.is_ok_and(|kept| kept.is_truthy())
}

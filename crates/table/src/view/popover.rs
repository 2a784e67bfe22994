//! Closes the popover around a control.

use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::Request;

pub(super) fn close_around(control: &Element) {
    if let Ok(Some(popover)) = control.closest("[popover]") {
        popover.unchecked_into::<HtmlElement>().hide_popover().ok();
    }
}

/// The handler of a menu's item. `popovertargetaction` would come too late for an item that its own request removes.
pub(super) fn choose(request: Request, send: &Callback<Request>) -> Callback<MouseEvent> {
    send.reform(move |event: MouseEvent| {
        close_around(&event.target_unchecked_into());
        request.clone()
    })
}

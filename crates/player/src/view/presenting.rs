//! The controls of a demo that has the whole page: the full screen, and the ways to its handout.

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

use super::share::Page;

/// None where the browser has no full screen, as on an iPhone. The style sheet shows the label that applies.
pub(super) fn full_screen_button(page: &NodeRef) -> Option<Html> {
    let page = page.clone();
    let onclick = move |_| {
        if document().fullscreen_element().is_some() {
            document().exit_fullscreen();
        } else if let Some(page) = page.cast::<Element>() {
            page.request_fullscreen().ok();
        }
    };
    document().fullscreen_enabled().then(|| {
        html! {
            <button type="button" class="full-screen" title="Full screen" data-testid="full-screen" {onclick}>
                { icon("M2 6V2h4M10 2h4v4M14 10v4h-4M6 14H2v-4") }
                <span class="enter">{ "Full screen" }</span><span class="exit">{ "Exit full screen" }</span>
            </button>
        }
    })
}

pub(super) fn handout_button(onclick: &Callback<MouseEvent>) -> Html {
    html! {
        <button type="button" class="open-handout" title={Page::Handout.title()} data-testid="handout-open" {onclick}>
            { icon("M4 6V2h8v4M4 12H1.5V6h13v6H12M4 9.5h8v5H4z") }<span>{ Page::Handout.title() }</span>
        </button>
    }
}

fn icon(d: &'static str) -> Html {
    html! { <svg viewBox="0 0 16 16" aria-hidden="true"><path {d} /></svg> }
}

/// Takes Ctrl+P and Cmd+P from the browser, which would print only the present step.
pub(super) fn on_print_key(print: Callback<()>) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&window(), "keydown", options, move |event| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
        if (event.ctrl_key() || event.meta_key()) && !event.shift_key() && event.key() == "p" {
            event.prevent_default();
            print.emit(());
        }
    })
}

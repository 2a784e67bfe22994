//! What reaches the page from outside its elements: keys, files, the window's size, the link in the address.

use std::cell::RefCell;

use gloo::events::{EventListener, EventListenerOptions};
use replicarium_engine::sim::ServerId;
use wasm_bindgen::JsCast;
use web_sys::{DragEvent, Element, KeyboardEvent};
use yew::Callback;

use crate::act::{Act, BranchAct};
use crate::browser::crash;
use crate::browser::dom;
use crate::browser::folder;
use crate::browser::history;
use crate::course::CourseAct;
use crate::keys::{self, Focus};

/// How long a list waits for the next letter of what somebody types to find in it, in milliseconds.
const TYPING_MS: f64 = 1_000.0;

/// The list in which somebody typed a letter last, and when that was, in milliseconds since the page was opened.
type Typing = RefCell<Option<(Element, f64)>>;

/// Listens to the window for as long as the list that it returns lives.
pub(crate) fn listen(act: &Callback<Act>) -> Vec<EventListener> {
    let Some(window) = dom::window() else { return Vec::new() };
    let preventing = EventListenerOptions::enable_prevent_default();
    let mut listeners = Vec::new();
    for (name, make) in [("resize", measure as fn() -> Act), ("hashchange", || Act::HashChanged)] {
        let act = act.clone();
        listeners.push(EventListener::new(&window, name, move |_| emit(&act, make())));
    }
    let visits = act.clone();
    listeners.push(EventListener::new(&window, "popstate", move |_| {
        if let Some(branch) = history::present() {
            emit(&visits, Act::Branch(BranchAct::Visit(branch)));
        }
    }));
    for query in ["(prefers-color-scheme: dark)", "(prefers-reduced-motion: reduce)"] {
        if let Ok(Some(list)) = window.match_media(query) {
            let act = act.clone();
            listeners.push(EventListener::new(&list, "change", move |_| emit(&act, Act::Measure)));
        }
    }
    let (keys, typing) = (act.clone(), Typing::default());
    listeners.push(EventListener::new_with_options(&window, "keydown", preventing, move |event| {
        if let Some(event) = event.dyn_ref::<KeyboardEvent>() {
            on_key(&keys, event, &typing);
        }
    }));
    for name in ["dragover", "dragleave", "drop"] {
        let act = act.clone();
        listeners.push(EventListener::new_with_options(&window, name, preventing, move |event| {
            if let Some(event) = event.dyn_ref::<DragEvent>() {
                on_drag(&act, name, event);
            }
        }));
    }
    listeners
}

fn measure() -> Act {
    Act::Measure
}

/// After a panic nothing is dispatched any more.
fn emit(act: &Callback<Act>, message: Act) {
    if !crash::stopped() {
        act.emit(message);
    }
}

fn on_key(act: &Callback<Act>, event: &KeyboardEvent, typing: &Typing) {
    // What stands behind a dialog hears nothing, and a lesson has no shortcuts.
    if event.alt_key() || event.default_prevented() || dom::is_there("dialog[open], main.lesson") {
        return;
    }
    let element = dom::focused();
    let focus = element.as_ref().map_or(Focus::Page, focus_of);
    let has_control = event.ctrl_key() || event.meta_key();
    if focus == Focus::List && !has_control && element.is_some_and(|list| is_sought(list, &event.key(), typing)) {
        return;
    }
    let message = if has_control {
        keys::interpret_with_control(&event.key(), event.shift_key(), focus)
    } else {
        keys::interpret(&event.key(), focus)
    };
    if let Some(message) = message {
        event.prevent_default();
        emit(act, message);
    }
}

/// Whether a letter is for a list, which goes to the choice that begins with what is typed: the first letter finds one, and
/// the others follow soon.
fn is_sought(list: Element, key: &str, typing: &Typing) -> bool {
    if key.chars().count() != 1 {
        return false;
    }
    let now_ms = dom::now_ms();
    let begins = |choice: &str| choice.trim().to_lowercase().starts_with(&key.to_lowercase());
    let goes_on = typing.borrow().as_ref().is_some_and(|(last, at_ms)| *last == list && now_ms - at_ms < TYPING_MS);
    let is_sought = goes_on
        || list.query_selector_all("option").is_ok_and(|choices| {
            (0..choices.length()).filter_map(|at| choices.get(at)?.text_content()).any(|choice| begins(&choice))
        });
    if is_sought {
        typing.replace(Some((list, now_ms)));
    }
    is_sought
}

fn focus_of(element: &Element) -> Focus {
    let within = |selector: &str| element.closest(selector).ok().flatten();
    let is = |selector: &str| element.matches(selector).unwrap_or(false);
    if is("input[type=range]") {
        return Focus::Slider;
    }
    if is("input[type=checkbox], input[type=radio], input[type=file]") {
        return Focus::Button;
    }
    if is("input, textarea, [contenteditable]") {
        return Focus::Text;
    }
    if is("select") {
        return Focus::List;
    }
    if is("[role=tab]") {
        return Focus::Tab;
    }
    if let Some(number) = element.get_attribute("data-server").and_then(|number| number.parse().ok()) {
        return Focus::Server(ServerId(number));
    }
    // In the popover the keys are those of its server, as written beside the actions.
    let popover = within("[data-actions-of]").and_then(|popover| popover.get_attribute("data-actions-of"));
    if let Some(number) = popover.and_then(|number| number.parse().ok()) {
        return Focus::Server(ServerId(number));
    }
    if within("button, a, summary, [role=button]").is_some() { Focus::Button } else { Focus::Page }
}

fn on_drag(act: &Callback<Act>, name: &str, event: &DragEvent) {
    event.prevent_default();
    match name {
        "dragover" => emit(act, Act::DragOver(true)),
        // Leaving one element for another is no leaving; leaving the window has no other element.
        "dragleave" if event.related_target().is_none() => emit(act, Act::DragOver(false)),
        "drop" => {
            emit(act, Act::DragOver(false));
            let folder = event.data_transfer().filter(|_| dom::is_there("main.course"));
            if let Some((name, files)) = folder.and_then(|transfer| folder::dropped(&transfer)) {
                let act = act.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    emit(&act, Act::Course(CourseAct::OpenFiles(Some(name), files.await)));
                });
                return;
            }
            let files = event.data_transfer().and_then(|transfer| transfer.files());
            let files =
                files.map(|list| (0..list.length()).filter_map(|at| list.get(at)).collect()).unwrap_or_default();
            emit(act, Act::Drop(files));
        }
        _ => {}
    }
}

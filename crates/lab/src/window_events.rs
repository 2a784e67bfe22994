//! Window-level events: keys, dropped files, resizing and URL changes.

use std::cell::RefCell;

use gloo::events::{EventListener, EventListenerOptions};
use replicarium_engine::sim::ServerId;
use replicarium_player::view::keyboard::{press_next, press_undo};
use replicarium_table::view::DRAGGED_COPY;
use wasm_bindgen::JsCast;
use web_sys::{DragEvent, Element, KeyboardEvent};
use yew::Callback;

use crate::act::{Act, ImportAct, SavedRunsAct};
use crate::browser::{crash, dom, folder, history, shortcuts};
use crate::course::CourseAct;
use crate::keys;
use crate::keys::Focus;

/// How long type-ahead in a drop-down list waits for the next letter, in milliseconds.
const TYPING_MS: f64 = 1_000.0;

/// The list that last received a letter, and when, in milliseconds since the page was opened.
type Typing = RefCell<Option<(Element, f64)>>;

/// Listens to the window until the returned listeners are dropped.
pub(crate) fn listen(act: &Callback<Act>) -> Vec<EventListener> {
    let Some(window) = dom::window() else { return Vec::new() };
    let preventing = EventListenerOptions::enable_prevent_default();
    let mut listeners = Vec::new();
    let storage_changed = || Act::Course(CourseAct::StorageChanged);
    let simple =
        [("resize", measure as fn() -> Act), ("hashchange", || Act::HashChanged), ("storage", storage_changed)];
    for (name, make) in simple {
        let act = act.clone();
        listeners.push(EventListener::new(&window, name, move |_| emit(&act, make())));
    }
    let visits = act.clone();
    listeners.push(EventListener::new(&window, "popstate", move |_| {
        if let Some(visit) = history::present() {
            emit(&visits, Act::SavedRuns(SavedRunsAct::Visit(visit)));
        }
    }));
    for query in ["(prefers-color-scheme: dark)", "(prefers-reduced-motion: reduce)"] {
        if let Ok(Some(list)) = window.match_media(query) {
            let act = act.clone();
            listeners.push(EventListener::new(&list, "change", move |_| emit(&act, Act::Measure)));
        }
    }
    let keys = act.clone();
    let typing = Typing::default();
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

/// Dispatches an action, unless the page has panicked.
fn emit(act: &Callback<Act>, message: Act) {
    if !crash::stopped() {
        act.emit(message);
    }
}

fn on_key(act: &Callback<Act>, event: &KeyboardEvent, typing: &Typing) {
    if let Some(exercise) = dom::find("main.lesson") {
        press_next(event, &exercise);
        // A challenge has no Redo, so a key that is held down must not take back the whole attempt.
        if !event.repeat() {
            press_undo(event, &exercise);
        }
    }
    // Shortcuts are off behind a dialog and in a lesson.
    if event.alt_key() || event.default_prevented() || dom::exists("dialog[open], main.lesson") {
        return;
    }
    // The browser closes a popover, unless the key is taken.
    if event.key() == "Escape" && dom::exists(":popover-open") {
        return;
    }
    let element = dom::focused();
    let focus = element.as_ref().map_or(Focus::Page, focus_of);
    let has_control = event.ctrl_key() || event.meta_key();
    if focus == Focus::List && !has_control && element.is_some_and(|list| is_type_ahead(list, &event.key(), typing)) {
        return;
    }
    let message = if has_control {
        keys::interpret_with_control(&event.key(), event.shift_key(), focus)
    } else if event.key().trim().chars().count() == 1 && !shortcuts::are_on() {
        None
    } else {
        keys::interpret(&event.key(), focus)
    };
    if let Some(message) = message {
        event.prevent_default();
        emit(act, message);
    }
}

/// Whether a key belongs to a list's type-ahead: it starts one of the options, or closely follows a key that did.
fn is_type_ahead(list: Element, key: &str, typing: &Typing) -> bool {
    if key.chars().count() != 1 {
        return false;
    }
    let now_ms = dom::now_ms();
    let begins = |choice: &str| choice.trim().to_lowercase().starts_with(&key.to_lowercase());
    let continues = typing.borrow().as_ref().is_some_and(|(last, at_ms)| *last == list && now_ms - at_ms < TYPING_MS);
    let is_type_ahead = continues
        || list.query_selector_all("option").is_ok_and(|choices| {
            (0..choices.length()).filter_map(|at| choices.get(at)?.text_content()).any(|choice| begins(&choice))
        });
    if is_type_ahead {
        typing.replace(Some((list, now_ms)));
    }
    is_type_ahead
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
    // In a server's popover, the server's shortcuts apply, as listed beside the actions.
    let popover = within("[data-actions-of]").and_then(|popover| popover.get_attribute("data-actions-of"));
    if let Some(number) = popover.and_then(|number| number.parse().ok()) {
        return Focus::Server(ServerId(number));
    }
    if within("button, a, summary, [role=button]").is_some() { Focus::Button } else { Focus::Page }
}

fn on_drag(act: &Callback<Act>, name: &str, event: &DragEvent) {
    event.prevent_default();
    if event.data_transfer().is_some_and(|transfer| transfer.types().includes(&DRAGGED_COPY.into(), 0)) {
        return;
    }
    match name {
        "dragover" => emit(act, Act::Import(ImportAct::DragOver(true))),
        // `dragleave` also fires between elements. It has no related target only when the drag leaves the window.
        "dragleave" if event.related_target().is_none() => emit(act, Act::Import(ImportAct::DragOver(false))),
        "drop" => {
            emit(act, Act::Import(ImportAct::DragOver(false)));
            let folder = if dom::exists("main.course") { event.data_transfer() } else { None };
            if let Some((name, files)) = folder.and_then(|transfer| folder::dropped(&transfer)) {
                let act = act.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    emit(&act, Act::Course(CourseAct::OpenFiles(Some(name), files.await)));
                });
                return;
            }
            let files = event.data_transfer().and_then(|transfer| transfer.files());
            let files = files.map_or_default(|list| (0..list.length()).filter_map(|at| list.get(at)).collect());
            emit(act, Act::Import(ImportAct::Drop(files)));
        }
        _ => {}
    }
}

//! What a keyboard user needs in free play and in the course: keys for the next step and for *Undo*, and a focus that is never lost.

use std::cell::Cell;

use wasm_bindgen::JsCast as _;
use web_sys::{Document, Element, FocusOptions, HtmlElement, KeyboardEvent};

use super::run_controls::UndoStep;
use crate::next_step::NEXT_KEY;

/// Where the key is not a shortcut. On a Mac it types a tilde.
const TYPING_OR_MODAL: &str = "textarea, input:not([type=radio], [type=checkbox], [type=range], [type=file]), dialog";

/// Presses the next step's control below `root` if the event is its key. The focus stays where it is.
pub fn press_next(event: &KeyboardEvent, root: &Element) {
    let is_letter = event.key().eq_ignore_ascii_case("n")
        || (event.code() == "KeyN" && !matches!(event.key().as_bytes(), [letter] if letter.is_ascii_alphabetic()));
    if !is_letter || !event.alt_key() || event.ctrl_key() || event.meta_key() || event.shift_key() || event.repeat() {
        return;
    }
    press(event, root, NEXT_KEY);
}

/// The same for *Undo* and *Redo*.
pub fn press_undo(event: &KeyboardEvent, root: &Element) {
    let has_control = (event.ctrl_key() || event.meta_key()) && !event.alt_key();
    if has_control && let Some(step) = UndoStep::from_key(&event.key(), event.shift_key()) {
        press(event, root, step.shortcut());
    }
}

fn press(event: &KeyboardEvent, root: &Element, shortcut: &str) {
    let mut path = event.composed_path().into_iter().filter_map(|target| target.dyn_into::<Element>().ok());
    if event.default_prevented() || path.any(|element| element.matches(TYPING_OR_MODAL) == Ok(true)) {
        return;
    }
    let control = find(root, &format!("[aria-keyshortcuts='{shortcut}']"));
    if let Some(control) = control.filter(|control| control.offset_width() > 0) {
        event.prevent_default();
        control.click();
    }
}

/// Moves the focus to a stable element when a rendering removes or disables the one that had it.
#[derive(Default)]
pub struct FocusKeeper(Cell<Option<Element>>);

impl FocusKeeper {
    /// Call this before a rendering.
    pub fn note(&self) {
        self.0.set(focused().or(self.0.take()));
    }

    /// Call this after it. The first of the `fallbacks` that matches an element below `root` gets a lost focus.
    pub fn restore(&self, root: Option<Element>, fallbacks: &[&str]) {
        let is_gone = |element: &Element| !element.is_connected() || element.matches(":disabled") == Ok(true);
        let is_lost = self.0.take().as_ref().is_some_and(is_gone) && focused().as_ref().is_none_or(is_gone);
        // A frame must not take the focus from the page around it.
        if is_lost
            && document().is_some_and(|document| document.has_focus() == Ok(true))
            && let Some(element) = root.and_then(|root| fallbacks.iter().find_map(|selector| find(&root, selector)))
        {
            // On a phone, scrolling would take the picture off the screen.
            let options = FocusOptions::new();
            options.set_prevent_scroll(true);
            element.focus_with_options(&options).ok();
        }
    }
}

pub(super) fn find(root: &Element, selector: &str) -> Option<HtmlElement> {
    root.query_selector(selector).ok()??.dyn_into().ok()
}

/// There is none in native tests, which render components too.
fn document() -> Option<Document> {
    if cfg!(target_arch = "wasm32") { web_sys::window()?.document() } else { None }
}

/// The focused element, in whichever shadow tree it is.
fn focused() -> Option<Element> {
    let outermost = document()?.active_element().filter(|element| element.tag_name() != "BODY");
    std::iter::successors(outermost, |host| host.shadow_root()?.active_element()).last()
}

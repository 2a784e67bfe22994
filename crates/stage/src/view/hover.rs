//! Tracks whether the pointer is on a server's button. A failover must not put another server's button under it.

use std::cell::Cell;
use std::rc::Rc;

use web_sys::Element;
use yew::prelude::*;

#[derive(Clone, Default)]
pub(super) struct Hover {
    is_on_button: Rc<Cell<bool>>,
    /// Called when the pointer leaves a button.
    pub(super) left: Callback<()>,
}

impl Hover {
    pub(super) fn is_on_button(&self) -> bool {
        self.is_on_button.get()
    }

    /// The listener for `pointerover` and `pointerout`.
    pub(super) fn listener(&self) -> Callback<PointerEvent> {
        let hover = self.clone();
        Callback::from(move |event: PointerEvent| {
            let is_button = |target: Element| target.matches(".server-button") == Ok(true);
            let is_on_button = event.type_() == "pointerover" && event.target_dyn_into().is_some_and(is_button);
            if hover.is_on_button.replace(is_on_button) && !is_on_button {
                hover.left.emit(());
            }
        })
    }
}

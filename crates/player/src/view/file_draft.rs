//! Keeps what was last typed into the file form, so that closing the form doesn't lose it.

use std::cell::RefCell;

use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

#[derive(Clone, PartialEq)]
pub(super) struct Fields {
    pub(super) name: String,
    pub(super) text: String,
}

struct Draft {
    /// The name with which its form opened.
    form: String,
    typed: Fields,
}

thread_local! {
    static DRAFT: RefCell<Option<Draft>> = const { RefCell::new(None) };
}

/// What a form opens with.
pub(super) fn resume(proposed: &Fields) -> Fields {
    DRAFT.with_borrow(|draft| {
        draft.as_ref().filter(|draft| draft.form == proposed.name).map_or(proposed, |draft| &draft.typed).clone()
    })
}

/// Keeps a form's fields at each input.
pub(super) fn keeper(proposed: Fields, name: NodeRef, text: NodeRef) -> Callback<InputEvent> {
    Callback::from(move |_| {
        let typed = Fields {
            name: name.cast::<HtmlInputElement>().map_or_else(|| proposed.name.clone(), |field| field.value()),
            text: text.cast::<HtmlTextAreaElement>().map_or_default(|field| field.value()),
        };
        DRAFT.set((typed != proposed).then(|| Draft { form: proposed.name.clone(), typed }));
    })
}

pub(super) fn discard() {
    DRAFT.set(None);
}

/// Says that a form has opened with a draft, and offers to discard that.
pub(super) fn note(proposed: &Fields, first: &UseStateHandle<Fields>, name: UseStateSetter<String>) -> Option<Html> {
    let proposed = Some(proposed).filter(|proposed| **proposed != **first)?.clone();
    let first = first.setter();
    let onclick = move |_| {
        discard();
        name.set(proposed.name.clone());
        first.set(proposed.clone());
    };
    Some(html! {
        <p class="file-draft">
            { "You typed this earlier, and it has not been written." }
            <button type="button" data-testid="file-discard" {onclick}>{ "Discard it" }</button>
        </p>
    })
}

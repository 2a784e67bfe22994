//! The form that names a server or a zone.

use replicarium_engine::notation::NAME_LIMIT_CHARACTERS;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::popover;

/// The field has no value of its own, because the table is drawn again while the user types.
pub fn draw(present: &str, rename: Callback<String>) -> Html {
    let onsubmit = move |event: SubmitEvent| {
        event.prevent_default();
        let form: Element = event.target_unchecked_into();
        let Ok(Some(field)) = form.query_selector("input") else { return };
        let field: HtmlInputElement = field.unchecked_into();
        let name = field.value().trim().to_owned();
        if name.is_empty() {
            return;
        }
        field.set_value("");
        popover::close_around(&form);
        rename.emit(name);
    };
    html! {
        <form class="name-form" {onsubmit}>
            <label>
                { "Name" }
                <input required=true dir="auto" autocomplete="off" maxlength={NAME_LIMIT_CHARACTERS.to_string()} placeholder={present.to_owned()} data-testid="name-field" />
            </label>
            <button type="submit" data-testid="name-save">{ "Rename" }</button>
        </form>
    }
}

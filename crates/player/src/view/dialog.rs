//! The modal dialog of every page, with its title and its Close button.

use replicarium_table::view::verbatim::verbatim;
use yew::prelude::*;

use super::modal::Modal;

/// The properties of a [`Dialog`].
#[derive(Debug, PartialEq, Properties)]
pub struct Props {
    /// Its heading.
    pub title: AttrValue,
    /// The classes of its element.
    #[prop_or_default]
    pub class: Classes,
    /// A stray click beside a form must not discard what was typed.
    #[prop_or_default]
    pub is_form: bool,
    /// Asks the owner to remove it.
    pub closed: Callback<()>,
    /// Called once the dialog is removed and the focus is restored.
    #[prop_or_default]
    pub removed: Callback<()>,
    /// Its content.
    pub children: Html,
}

/// A dialog that is open for as long as it is drawn.
#[function_component]
pub fn Dialog(Props { title, class, is_form, closed, removed, children }: &Props) -> Html {
    html! {
        <Modal label={title} class={class.clone()} {closed} {removed} has_closing_backdrop={!is_form}>
            <div class="sheet">
                <div class="title">
                    <h2>{ verbatim(title) }</h2>
                    <button type="button" data-testid="close" onclick={closed.reform(drop)}>{ "Close" }</button>
                </div>
                { children.clone() }
            </div>
        </Modal>
    }
}

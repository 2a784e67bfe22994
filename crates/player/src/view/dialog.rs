//! A modal dialog of the front page.

use replicarium_table::view::verbatim::verbatim;
use yew::prelude::*;

use super::modal::Modal;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) title: AttrValue,
    #[prop_or_default]
    pub(super) class: Classes,
    /// A stray click beside a form must not discard what was typed.
    #[prop_or_default]
    pub(super) is_form: bool,
    pub(super) closed: Callback<()>,
    pub(super) children: Html,
}

#[function_component]
pub(super) fn Dialog(Props { title, class, is_form, closed, children }: &Props) -> Html {
    html! {
        <Modal label={title} class={class.clone()} {closed} has_closing_backdrop={!is_form}>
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

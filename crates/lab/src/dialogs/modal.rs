//! The frame shared by all dialogs.

use replicarium_player::view::modal;
use yew::prelude::*;

use crate::act::Act;
use crate::browser::dom;
use crate::names;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ModalProps {
    pub(crate) title: String,
    pub(crate) act: Callback<Act>,
    pub(crate) children: Html,
    #[prop_or_default]
    pub(crate) wide: bool,
    /// Whether the dialog may show another run, so that this run's server names must not be applied.
    #[prop_or_default]
    pub(crate) is_foreign: bool,
}

#[function_component]
pub(crate) fn Modal(ModalProps { title, act, children, wide, is_foreign }: &ModalProps) -> Html {
    let closed = act.reform(|()| Act::CloseDialog);
    let content = html! {
        <>
            <header>
                <h2>{ title }</h2>
                <button class="icon quiet" aria-label="Close" onclick={closed.reform(drop)}>{ "✕" }</button>
            </header>
            { children.clone() }
        </>
    };
    let (label, content) =
        if *is_foreign { (title.clone(), content) } else { (names::text(title), names::shown(content)) };
    let removed = |()| {
        if dom::focused().is_none_or(|element| element.tag_name() == "BODY") {
            dom::focus_later("[data-testid=stage]".to_owned());
        }
    };
    html! { <modal::Modal {label} class={classes!("modal", wide.then_some("wide"))} {closed} {removed}>{ content }</modal::Modal> }
}

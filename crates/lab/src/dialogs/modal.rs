//! The frame shared by all dialogs.

use replicarium_player::view::dialog::Dialog;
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
    let (title, content) = if *is_foreign {
        (title.clone(), children.clone())
    } else {
        (names::text(title), names::shown(children.clone()))
    };
    let removed = |()| {
        if dom::focused().is_none_or(|element| element.tag_name() == "BODY") {
            dom::focus_later("[data-testid=stage]".to_owned());
        }
    };
    html! { <Dialog {title} is_form=true class={classes!("modal", wide.then_some("wide"))} {closed} {removed}>{ content }</Dialog> }
}

//! The browser's modal dialog, which traps the focus and closes on Escape.

use web_sys::HtmlDialogElement;
use yew::prelude::*;

/// The properties of a [`Modal`].
#[derive(Debug, PartialEq, Properties)]
pub(super) struct Props {
    /// Its name for a screen reader.
    pub(super) label: AttrValue,
    /// The classes of its element.
    pub(super) class: Classes,
    /// Asks the owner to remove it.
    pub(super) closed: Callback<()>,
    /// Whether a click beside it closes it.
    #[prop_or_default]
    pub(super) has_closing_backdrop: bool,
    /// Called once the dialog is removed and the focus is restored.
    #[prop_or_default]
    pub(super) removed: Callback<()>,
    /// Its content.
    pub(super) children: Html,
}

/// A dialog that is open for as long as it is drawn.
#[derive(Debug, Default)]
pub(super) struct Modal {
    node: NodeRef,
}

impl Component for Modal {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    fn rendered(&mut self, _: &Context<Self>, first_render: bool) {
        if first_render && let Some(dialog) = self.node.cast::<HtmlDialogElement>() {
            dialog.show_modal().ok();
        }
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        // Native tests render dialogs too, and have no browser to call.
        if cfg!(not(target_arch = "wasm32")) {
            return;
        }
        if let Some(dialog) = self.node.cast::<HtmlDialogElement>() {
            // Only `close` returns the focus to the element that had it before.
            dialog.close();
        }
        ctx.props().removed.emit(());
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { label, class, closed, has_closing_backdrop, children, .. } = ctx.props();
        let node = self.node.clone();
        let close = closed.clone();
        let onclick = has_closing_backdrop.then_some(move |event: MouseEvent| {
            if event.target().is_some_and(|target| node.get().is_some_and(|dialog| *dialog == target)) {
                close.emit(());
            }
        });
        html! {
            <dialog class={class.clone()} aria-label={label} ref={self.node.clone()} onclose={closed.reform(drop)} {onclick}>
                { children.clone() }
            </dialog>
        }
    }
}

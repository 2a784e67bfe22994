//! A modal dialog of the front page.

use web_sys::HtmlDialogElement;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) title: AttrValue,
    #[prop_or_default]
    pub(super) class: Classes,
    pub(super) closed: Callback<()>,
    pub(super) children: Html,
}

#[function_component]
pub(super) fn Dialog(Props { title, class, closed, children }: &Props) -> Html {
    let node = use_node_ref();
    use_effect_with(node.clone(), |node| drop(node.cast::<HtmlDialogElement>().map(|dialog| dialog.show_modal())));
    // The browser's own closing gives the focus back to the button that opened it.
    let close = {
        let node = node.clone();
        Callback::from(move |_: MouseEvent| {
            node.cast::<HtmlDialogElement>().into_iter().for_each(|dialog| dialog.close());
        })
    };
    let on_backdrop = {
        let (node, close) = (node.clone(), close.clone());
        Callback::from(move |event: MouseEvent| {
            if event.target().is_some_and(|target| node.get().is_some_and(|dialog| *dialog == target)) {
                close.emit(event);
            }
        })
    };
    html! {
        <dialog class={class.clone()} aria-labelledby="dialog-title" ref={node} onclose={closed.reform(|_| ())} onclick={on_backdrop}>
            <div class="sheet">
                <div class="title">
                    <h2 id="dialog-title">{ title }</h2>
                    <button type="button" data-testid="close" onclick={close}>{ "Close" }</button>
                </div>
                { children.clone() }
            </div>
        </dialog>
    }
}

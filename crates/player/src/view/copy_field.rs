//! A text to copy.

use wasm_bindgen_futures::JsFuture;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub id: &'static str,
    pub label: &'static str,
    pub text: String,
}

/// A text with a button that copies it.
#[function_component]
pub(super) fn Field(Props { id, label, text }: &Props) -> Html {
    let field = use_node_ref();
    let outcome = use_state(|| "");
    let onclick = {
        let field = field.clone();
        let text = text.clone();
        let outcome = outcome.clone();
        Callback::from(move |_| {
            field.cast::<HtmlTextAreaElement>().into_iter().for_each(|field| field.select());
            let text = text.clone();
            let outcome = outcome.clone();
            wasm_bindgen_futures::spawn_local(async move {
                outcome.set(if copy(&text).await { "Copied." } else { "It is selected. Copy it from the field." });
            });
        })
    };
    html! {
        <div class="copy-field">
            <label for={*id}>{ *label }</label><span role="status">{ *outcome }</span>
            <textarea id={*id} readonly=true rows={if *id == "link" { "1" } else { "3" }} value={text.clone()}
                data-testid={format!("share-{id}")} ref={field} />
            <button type="button" aria-label={format!("Copy the {id}")} {onclick}>{ "Copy" }</button>
        </div>
    }
}

async fn copy(text: &str) -> bool {
    // Outside a secure context there is no clipboard, though its type says otherwise.
    let Some(window) = web_sys::window().filter(web_sys::Window::is_secure_context) else { return false };
    JsFuture::from(window.navigator().clipboard().write_text(text)).await.is_ok()
}

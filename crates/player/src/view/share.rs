//! The link to a run, and the two snippets that embed it.

use replicarium_session::Session;
use replicarium_stage::snippet::Snippets;
use wasm_bindgen_futures::JsFuture;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use crate::story::{list, short_name};

/// The content of the dialog, for the page at this address.
pub(super) fn draw(session: &Session, address: &str) -> Html {
    let link = match session.to_checked_link() {
        Ok(link) => link,
        Err(error) => return html! { <p>{ format!("This run can't be shared: {error}.") }</p> },
    };
    let scenario = session.scenario();
    let folder = address.rsplit_once('/').map_or(address, |(folder, _)| folder);
    let (link, snippets) = if scenario.is_built_in() && session.commands().is_empty() && session.seed() == scenario.seed
    {
        // This page has the story's link preview, and forwards to it.
        (format!("{folder}/example/{}.html", scenario.slug), Snippets::new(address, "scenario", &scenario.slug))
    } else {
        (format!("{address}#/view/{link}"), Snippets::new(address, "link", &link))
    };
    let big: Vec<String> = session.stand_ins().iter().map(|name| short_name(name)).collect();
    html! {
        <>
            <Field id="link" label="A link that replays this run" text={link} />
            <Field id="element" label="A live figure for your own page" text={snippets.element} />
            <Field id="iframe" label="The same figure as an iframe" text={snippets.iframe} />
            if !big.is_empty() {
                <p>{ format!("Large files don't fit into a link. It has a placeholder for {}.", list(&big, 3, "files")) }</p>
            }
        </>
    }
}

pub(super) fn settings(address: &str) -> Html {
    html! { <Field id="address" label="The address of these settings and their answer" text={address.to_owned()} /> }
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub id: &'static str,
    pub label: &'static str,
    pub text: String,
}

/// A text with a button that copies it.
#[function_component]
pub(super) fn Field(Props { id, label, text }: &Props) -> Html {
    let (field, outcome) = (use_node_ref(), use_state(|| ""));
    let onclick = {
        let (field, text, outcome) = (field.clone(), text.clone(), outcome.clone());
        Callback::from(move |_| {
            field.cast::<HtmlTextAreaElement>().into_iter().for_each(|field| field.select());
            let (text, outcome) = (text.clone(), outcome.clone());
            wasm_bindgen_futures::spawn_local(async move {
                outcome.set(if copy(&text).await { "Copied." } else { "It is selected. Copy it from the field." });
            });
        })
    };
    html! {
        <div class="field">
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

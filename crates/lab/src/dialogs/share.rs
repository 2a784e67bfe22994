//! The dialog with the link to a run, or why there is none.

use replicarium_scenario::Scenario;
use replicarium_stage::snippet::{FIGURE_SERVERS_LIMIT, Snippets};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::modal::Modal;
use crate::act::Act;

/// The link that replays this run.
pub(crate) fn draw(link: &str, copied: Option<bool>, stand_ins: &[String], act: &Callback<Act>) -> Html {
    let onfocus = Callback::from(|event: FocusEvent| {
        // A text area also has `select`, and JavaScript looks the method up by name.
        let field: HtmlInputElement = event.target_unchecked_into();
        field.select();
    });
    let state = match copied {
        None => "…",
        Some(true) => "Copied to the clipboard.",
        Some(false) => "The browser didn't allow copying. Copy the link from the field.",
    };
    let snippets = Snippets::new(link, "link", link.rsplit('#').next().unwrap_or_default());
    let snippet = |label: &'static str, id: &'static str, text: String| {
        html! {
            <label class="snippet">{ label }
                <textarea class="link-field" readonly=true rows="3" data-testid={id} value={text} onfocus={onfocus.clone()} />
            </label>
        }
    };
    html! {
        <Modal key="share" title="Share this run" act={act.clone()}>
            <p>{ "This link replays the run with the same scenario, seed and actions." }</p>
            <input class="link-field" readonly=true aria-label="Link" data-testid="share-link" value={link.to_owned()} onfocus={onfocus.clone()} />
            <p class="state" role="status">{ state }</p>
            if !stand_ins.is_empty() {
                <p class="note">{ format!("Too big for a link: {}. The link has placeholders of the same size, so only the contents differ.", stand_ins.join(", ")) }</p>
            }
            { snippet("A live figure for your own page", "share-element", snippets.element) }
            { snippet("The same figure as an iframe", "share-iframe", snippets.iframe) }
            <p class="note">{ format!("A figure shows up to {FIGURE_SERVERS_LIMIT} servers.") }</p>
        </Modal>
    }
}

/// The dialog for a run that can't be shared as a link.
pub(crate) fn no_link(reason: &str, scenario: &Scenario, act: &Callback<Act>) -> Html {
    let instead = if scenario.is_built_in() {
        "Go back to an earlier moment and share that one.".to_owned()
    } else {
        format!(
            "Go back to an earlier moment and share that one, or send the file {} and the seed.",
            scenario.file_name()
        )
    };
    html! {
        <Modal key="no-link" title="No link for this run" act={act.clone()}>
            <p data-testid="no-link">{ format!("This run can't be put into a link: {reason}.") }</p>
            <p class="note">{ instead }</p>
        </Modal>
    }
}

//! The link to a run, the HTML that embeds it, and its preview.

use gloo::events::EventListener;
use js_sys::Reflect;
use replicarium_session::{LinkError, Session};
use replicarium_stage::snippet::FIGURE_SERVERS_LIMIT;
use replicarium_stage::words::{list, short_name};
use replicarium_table::origin::suits;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::{Element, HtmlDialogElement};
use yew::prelude::*;

use super::consent::{Choice, Consent};
use super::props::{Host, Page, Props};
use crate::demo::snippet::{Site, Target};
use crate::options::STORY_SERVERS_LIMIT;
use crate::privacy::{PrivateFile, private_files, redacted_link};
use crate::view::copy_field::Field;

pub(in crate::view) fn site() -> Site {
    Site::new(&web_sys::window().and_then(|window| window.location().href().ok()).unwrap_or_default())
}

pub(super) fn is_local() -> bool {
    let host = web_sys::window().and_then(|window| window.location().hostname().ok()).unwrap_or_default();
    ["localhost", "127.0.0.1", "[::1]"].contains(&host.as_str())
}

fn story(link: String, is_table: bool) -> Target {
    if is_table { Target::TableStory(link) } else { Target::Story(link) }
}

fn no_link(error: &LinkError) -> Html {
    let text = format!("This run can't be put into a link: {error}. Go back to an earlier moment and share that one.");
    html! { <p class="share-warning" data-testid="no-link">{ text }</p> }
}

fn fits_story(session: &Session) -> bool {
    session.view().servers.len() <= STORY_SERVERS_LIMIT
}

fn handout_row(subject: &'static str, open: &Callback<()>) -> Html {
    html! { <div class="save-row"><p>{ subject }</p>{ Page::Handout.button(&open.reform(drop)) }</div> }
}

fn shared_link(session: &Session, choice: &Choice) -> Result<String, LinkError> {
    redacted_link(&session.to_checked_link()?, &choice.withheld)
}

/// The fields for a run as it is.
pub(super) fn for_run(props: &Props, demo_controls: Html, on_include: Callback<Vec<PrivateFile>>) -> Html {
    let files = private_files(&[&props.run.session]);
    let props = props.clone();
    let draw = Callback::from(move |choice| run_fields(&props, choice, demo_controls.clone()));
    html! { <Consent {files} {draw} {on_include} /> }
}

/// The fields that share a run as a story with steps.
pub(super) fn for_story(
    session: &Session,
    is_table: bool,
    props: &Props,
    demo_controls: Html,
    on_include: Callback<Vec<PrivateFile>>,
) -> Html {
    let files = private_files(&[session]);
    let session = session.clone();
    let props = props.clone();
    let draw = Callback::from(move |choice| story_fields(&session, is_table, &props, choice, demo_controls.clone()));
    html! { <Consent {files} {draw} {on_include} /> }
}

fn run_fields(props: &Props, choice: Choice, demo_controls: Html) -> Html {
    let Props { run, host, exports, .. } = props;
    let session = &run.session;
    let host = *host;
    let link = match shared_link(session, &choice) {
        Ok(link) => link,
        Err(error) => {
            return html! { <>{ no_link(&error) }{ choice.checkboxes }{ exports.clone() }{ demo_controls }</> };
        }
    };
    let scenario = session.scenario();
    let is_example = scenario.is_built_in() && session.commands().is_empty() && session.seed() == scenario.seed;
    let target = if is_example && host == Host::Front {
        Target::Example(scenario.slug.clone())
    } else if run.is_table {
        Target::TableRun(link.clone())
    } else {
        Target::Run(link.clone())
    };
    let address = match &target {
        _ if host != Host::Front => site().lab_link(&link),
        // Free play opens in the table anyway.
        Target::TableRun(link) if suits(session) => site().link(&Target::Run(link.clone())),
        _ => site().link(&target),
    };
    let big: Vec<String> = session.stand_ins().iter().map(|name| short_name(name)).collect();
    html! {
        <>
            <Field id="link" label="A link that replays this run" text={address} />
            <>{ choice.checkboxes }</>
            if !big.is_empty() {
                <p class="share-warning">{ format!("Large files don't fit into a link. It has a placeholder for {}.", list(&big, big.len(), "files")) }</p>
            }
            <>{ exports.clone() }</>
            if let Some(open) = &props.page_handout {
                { handout_row("A picture of each step of this page's demo", open) }
            } else if host == Host::Lab && !session.steps().is_empty() && fits_story(session) {
                { handout_row("A picture of each step of this story", &props.open.reform(|()| Page::Handout)) }
            }
            { demo_controls }
            { snippets(session, &target) }
        </>
    }
}

fn story_fields(session: &Session, is_table: bool, props: &Props, choice: Choice, demo_controls: Html) -> Html {
    let link = match shared_link(session, &choice) {
        Ok(link) => link,
        Err(error) => {
            return html! { <>{ no_link(&error) }{ choice.checkboxes }{ props.exports.clone() }{ demo_controls }</> };
        }
    };
    let target = story(link.clone(), is_table);
    let fits = fits_story(session);
    let address = if fits { site().link(&target) } else { site().lab_link(&link) };
    html! {
        <>
            <Field id="link" label="A link to your demo" text={address} />
            <>{ choice.checkboxes }</>
            <>{ props.exports.clone() }</>
            if fits { { handout_row("A picture of each step of your demo", &props.open.reform(|()| Page::Handout)) } }
            { demo_controls }
            { snippets(session, &target) }
        </>
    }
}

fn snippets(session: &Session, target: &Target) -> Html {
    let servers = session.view().servers.len();
    let limit = if session.steps().is_empty() { FIGURE_SERVERS_LIMIT } else { STORY_SERVERS_LIMIT };
    html! {
        <>
            if servers > limit {
                <p class="share-note">{ format!("There is no HTML for this run. It has {servers} servers, and a figure shows at most {limit}.") }</p>
            } else {
                <Field id="element" label="HTML to paste into your own page" text={site().element(target)} />
                <Field id="iframe" label="The same as an iframe, for pages that allow no scripts" text={site().iframe(target)} />
            }
            if is_local() {
                <p class="share-note">{ "This site runs on your computer, so these addresses work only here. To publish the HTML, copy the site’s folder figure/ to your web server and change the address." }</p>
            }
        </>
    }
}

/// The very figure that the HTML embeds.
pub(super) fn preview(session: &Session, is_table: bool) -> Html {
    frame(session, is_table, "", "Your demo as a reader sees it", "demo-frame")
}

/// The figure's program draws the steps, so the lab needs no copy of it.
pub(super) fn handout(session: &Session, is_table: bool) -> Html {
    frame(session, is_table, "&handout", "The steps as pictures", "handout-frame")
}

fn frame(session: &Session, is_table: bool, parameters: &str, title: &'static str, id: &'static str) -> Html {
    let link = match session.to_checked_link() {
        Ok(link) => link,
        Err(error) => return no_link(&error),
    };
    let theme = web_sys::window().and_then(|window| window.document()?.document_element()?.get_attribute("data-theme"));
    let address = site().frame_address(&story(link, is_table));
    let src = format!("{address}{parameters}&theme={}", theme.as_deref().unwrap_or("auto"));
    html! { <iframe key={src.clone()} class="demo-frame" {title} data-testid={id} src={src.clone()} onload={|loaded| close_on_escape(&loaded)} /> }
}

/// A dialog doesn't get the keys that are pressed in its frame.
fn close_on_escape(loaded: &Event) {
    let Some(frame) = loaded.target_dyn_into::<Element>() else { return };
    let Some(dialog) = frame.closest("dialog").ok().flatten() else { return };
    let Some(document) = Reflect::get(&frame, &"contentDocument".into()).ok().filter(JsValue::is_object) else {
        return;
    };
    // The frame's objects have classes of their own, so a checked cast would fail.
    let on_key = move |event: &Event| {
        let is_escape = event.unchecked_ref::<KeyboardEvent>().key() == "Escape" && !event.default_prevented();
        let focused: Element = event.composed_path().get(0).unchecked_into();
        if is_escape && matches!(focused.closest("dialog, .menu, details[open]"), Ok(None)) {
            dialog.unchecked_ref::<HtmlDialogElement>().close();
        }
    };
    EventListener::new(document.unchecked_ref(), "keydown", on_key).forget();
}

//! Saves the picture of a run as a file.

use replicarium_stage::export::{self, Drawing};
use replicarium_table::opening::NOT_LOADED;
use wasm_bindgen::JsCast as _;
use web_sys::{Blob, Element, HtmlElement};
use yew::prelude::*;

use super::shared_run::SharedRun;
use crate::parts::NotLoaded;

const NOT_DRAWN: &str = "There is no picture to save, because the figure isn't displayed.";
const NO_PNG: &str = "The browser can't create the PNG. A content security policy must allow img-src blob:.";

/// A file format for pictures.
#[derive(Clone, Copy, Debug)]
pub enum Format {
    /// Pixels.
    Png,
    /// Shapes and text.
    Svg,
}

impl Format {
    pub(super) const ALL: [Self; 2] = [Self::Png, Self::Svg];

    pub(super) fn extension(self) -> &'static str {
        match self {
            Self::Png => "png",
            Self::Svg => "svg",
        }
    }

    pub(super) fn label(self) -> &'static str {
        match self {
            Self::Png => "Save as PNG",
            Self::Svg => "Save as SVG",
        }
    }

    pub(super) async fn encode(self, picture: &Drawing) -> Result<Blob, &'static str> {
        match self {
            Self::Png => picture.to_png().await.ok_or(NO_PNG),
            Self::Svg => Ok(picture.to_svg().into()),
        }
    }
}

pub(crate) async fn file(run: &SharedRun, format: Format) -> Result<Blob, &'static str> {
    let picture = run.picture().await.map_err(|NotLoaded| NOT_LOADED)?.ok_or(NOT_DRAWN)?;
    format.encode(&picture).await
}

/// Returns the message to show.
pub(super) fn download(name: &str, file: gloo::file::Blob) -> String {
    match export::download(name, file) {
        Some(()) => format!("Saved {name}."),
        None => format!("The browser can't save {name}."),
    }
}

/// Saves the run's picture in a format. `done` gets the message to show.
fn saver(run: &SharedRun, done: Callback<String>) -> Callback<Format> {
    let run = run.clone();
    Callback::from(move |format: Format| {
        let name = format!("{}.{}", run.slug(), format.extension());
        let run = run.clone();
        let done = done.clone();
        done.emit(format!("Preparing {name}…"));
        wasm_bindgen_futures::spawn_local(async move {
            done.emit(file(&run, format).await.map_or_else(str::to_owned, |file| download(&name, file.into())));
        });
    })
}

fn buttons(save: &Callback<Format>) -> Html {
    let button = |format: Format| {
        let onclick = save.reform(move |_| format);
        html! { <button type="button" data-testid={format!("save-{}", format.extension())} {onclick}>{ format.label() }</button> }
    };
    Format::ALL.into_iter().map(button).collect()
}

/// The Share dialog's row for a picture.
pub fn row(save: &Callback<Format>, status: &str) -> Html {
    html! {
        <div class="save-row" role="group" aria-labelledby="save-label">
            <p id="save-label">{ "A picture of this moment" }</p>
            { buttons(save) }
            <span role="status">{ status }</span>
        </div>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) run: SharedRun,
    /// Gets the message to show. With it, the formats are in a menu; without, they are a row of the Share dialog.
    #[prop_or_default]
    pub(super) notify: Option<Callback<String>>,
}

#[function_component]
pub(super) fn Save(Props { run, notify }: &Props) -> Html {
    let toggle = use_node_ref();
    let is_open = use_state(|| false);
    let outcome = use_state(String::new);
    let Some(notify) = notify.clone() else {
        let status = (*outcome).clone();
        return row(&saver(run, Callback::from(move |text| outcome.set(text))), &status);
    };
    let close = {
        let toggle = toggle.clone();
        let is_open = is_open.clone();
        Callback::from(move |()| {
            is_open.set(false);
            toggle.cast::<HtmlElement>().and_then(|toggle| toggle.focus().ok());
        })
    };
    let onkeydown = {
        let close = close.clone();
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                close.emit(());
            }
        })
    };
    let done = Callback::from(move |text| {
        close.emit(());
        notify.emit(text);
    });
    let onfocusout = {
        let is_open = is_open.clone();
        Callback::from(move |event: FocusEvent| {
            let next =
                event.related_target().and_then(|next| next.unchecked_into::<Element>().closest(".save").ok()?);
            if next.is_none() {
                is_open.set(false);
            }
        })
    };
    // Safari doesn't focus a clicked button, so the menu would close before the click.
    let onmousedown = Callback::from(|event: MouseEvent| event.prevent_default());
    let is_shown = *is_open;
    html! {
        <div class="save" {onkeydown} {onfocusout}>
            <button type="button" class="is-quiet" data-testid="save" aria-expanded={is_shown.to_string()} ref={toggle}
                onclick={move |_| is_open.set(!is_shown)}>{ "Save" }</button>
            <div class="menu" hidden={!is_shown} {onmousedown}>{ buttons(&saver(run, done)) }</div>
        </div>
    }
}

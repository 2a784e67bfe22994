//! A file's contents, which look the same in a cell, in a queue and on their way.

use replicarium_engine::sim::{Content, FileId};
use replicarium_stage::excerpt::Excerpt;
use replicarium_stage::hue::hue_index;
use replicarium_stage::media::media_type;
use replicarium_stage::view::Thumbnail;
use replicarium_stage::words::size;
use yew::prelude::*;

use crate::payload::Payload;

/// The narrowest cell wraps a text of this length instead of cutting it.
const WRAPPED_CHARACTERS: usize = 14;

/// The class with a file's colour.
pub(super) fn hue(file: FileId) -> String {
    format!("hue-{}", hue_index(file))
}

/// A text that is cut keeps the words in which it differs from the `recent` contents.
pub(super) fn preview(content: &Content, recent: &[Content]) -> Html {
    if media_type(content.bytes()).is_some() {
        return html! { <><Thumbnail content={content.clone()} /><span class="unseen">{ "a picture" }</span></> };
    }
    let text: Html = match Excerpt::of(content, recent) {
        Some(excerpt) => excerpt.if_within(WRAPPED_CHARACTERS).map_or_else(|| excerpt.draw(), Html::from),
        None => size(content.size_bytes()).into(),
    };
    html! { <b dir="auto" translate="no">{ text }</b> }
}

pub(super) fn chip(payload: &Payload, recent: &[Content]) -> Html {
    let word = |class: &'static str, text: &'static str| html! { <small {class}>{ text }</small> };
    match payload {
        Payload::Content(content) => html! { <span class="table-chip">{ preview(content, recent) }</span> },
        Payload::Deletion => html! { <span class="table-chip is-deletion"><b>{ "✗ delete" }</b></span> },
        Payload::Ack => word("table-ack is-filled", "ack"),
        Payload::Ok => word("table-ack is-filled", "ok"),
        Payload::Role(role) => word("table-badge", role),
        Payload::Other("") => mark(payload),
        Payload::Other(name) => word("table-chip", name),
    }
}

/// What stands for a payload among many.
pub(super) fn mark(payload: &Payload) -> Html {
    html! { <i class={classes!("table-mark", payload.is_data().then_some("is-data"))} /> }
}

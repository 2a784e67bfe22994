//! A file's contents, which look the same in a cell, in a queue and on their way.

use replicarium_engine::sim::{Content, FileId};
use replicarium_session::STAND_IN_ABOVE_BYTES;
use replicarium_stage::excerpt::Excerpt;
use replicarium_stage::hue::hue_index;
use replicarium_stage::media::media_type;
use replicarium_stage::view::Thumbnail;
use replicarium_stage::words::size;
use yew::prelude::*;

use crate::payload::Payload;

/// The narrowest cell wraps a text of this length instead of cutting it.
const WRAPPED_CHARACTERS: usize = 14;

/// A link repeats this text in the place of a large file.
const STAND_IN: &[u8] = b"This file was too big for the link. ";

fn is_stand_in(content: &Content) -> bool {
    content.size_bytes() > STAND_IN_ABOVE_BYTES && content.bytes().starts_with(STAND_IN)
}

/// The class with a file's colour.
pub(super) fn hue(file: FileId) -> String {
    format!("hue-{}", hue_index(file))
}

/// A text that is cut keeps the words in which it differs from the `recent` contents.
pub(super) fn preview(content: &Content, recent: &[Content]) -> Html {
    if media_type(content.bytes()).is_some() {
        return html! { <><Thumbnail content={content.clone()} /><span class="unseen">{ "a picture" }</span></> };
    }
    if is_stand_in(content) {
        return html! { <b title="This file was too big for the link.">{ "not in link" }</b> };
    }
    let text: Html = match Excerpt::new(content, recent) {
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

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_engine::world::{Command, Placement};
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;

    use super::*;

    #[test]
    fn the_stand_in_of_a_link_is_recognized() {
        let content = Content::new(&[0xff; 9_000]);
        assert!(!is_stand_in(&content));
        let mut session = Session::new(&Arc::new(Scenario::free_play()), 61);
        session
            .apply(Command::Write { file: "cat.jpg".to_owned(), content, placement: Placement::EveryServer })
            .unwrap();
        let mut command = Session::from_link(&session.to_link()).unwrap().commands()[0].command.clone();
        assert!(is_stand_in(command.content_mut().unwrap()));
    }
}

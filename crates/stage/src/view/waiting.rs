//! A primary's queue, and the note on what it waits for.

use yew::prelude::*;

use super::placed::data_box;
use crate::hue::hue_index;
use crate::layout::WaitingPlace;
use crate::scene::{Queue, Waiting};

pub(super) fn draw(waiting: &Waiting, place: WaitingPlace) -> Html {
    html! {
        <div class={classes!("wait", place.has_queue.then_some("with-queue"))} data-testid="waiting" data-box={data_box(place.rect)}>
            if place.has_queue { { for waiting.queue.iter().map(queue) } }
            if place.has_text { <span>{ waiting.text.clone() }</span> }
        </div>
    }
}

fn queue(Queue { file, label, more }: &Queue) -> Html {
    html! {
        <span class="update-queue" data-testid="update-queue">
            { "Queue" }
            <b class={format!("hue-{}", hue_index(*file))} dir="auto">{ label.clone() }</b>
            if *more > 0 { { format!("+{more}") } }
        </span>
    }
}

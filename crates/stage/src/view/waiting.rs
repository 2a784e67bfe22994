//! The servers' queues, and the note on what a primary waits for.

use yew::prelude::*;

use super::placed::data_box;
use crate::hue::hue_index;
use crate::layout::{QueuePlace, WaitingPlace};
use crate::scene::{Queue, Waiting};

pub(super) fn draw(waiting: &Waiting, place: WaitingPlace) -> Html {
    html! {
        <div class={classes!("wait", place.has_queue.then_some("with-queue"))} data-testid="waiting" data-box={data_box(place.rect)}>
            if place.has_queue { { for waiting.queue.iter().map(queue) } }
            if place.has_text { <span>{ waiting.text.clone() }</span> }
        </div>
    }
}

pub(super) fn service_queue(QueuePlace { queue, rect, is_below }: &QueuePlace<'_>) -> Html {
    html! {
        <div key={queue.server.0} class={classes!("queue-place", is_below.then_some("is-below"))} data-box={data_box(*rect)}>{ queue.draw() }</div>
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

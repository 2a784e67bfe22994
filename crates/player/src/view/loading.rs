//! The placeholder for a part of the program that is still being downloaded.

use replicarium_table::opening::NOT_LOADED;
use yew::prelude::*;

use crate::parts::{Download, Part};

/// Downloads a part, says so, and offers to try again after a failure. `done` is called once the part is there.
pub fn wait_for<T: Copy>(part: &'static Part<T>, done: Callback<()>) -> Html {
    let start = Callback::from(move |()| -> Download<()> { Box::pin(async { part.load().await.map(drop) }) });
    // Without a key, the placeholder of one part would stay for the next, and never start that download.
    html! { <Loading key={std::ptr::from_ref(part).addr()} {start} {done} /> }
}

/// A new deployment removes the parts of the old program. Free play keeps its run through a reload.
fn reload() -> Option<()> {
    web_sys::window()?.location().reload().ok()
}

#[derive(PartialEq, Properties)]
struct Props {
    start: Callback<(), Download<()>>,
    done: Callback<()>,
}

enum Message {
    Start,
    Ended { is_loaded: bool },
}

struct Loading {
    has_failed: bool,
}

impl Component for Loading {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        ctx.link().send_message(Message::Start);
        Self { has_failed: false }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        self.has_failed = matches!(message, Message::Ended { is_loaded: false });
        match message {
            Message::Start => {
                let download = ctx.props().start.emit(());
                ctx.link().send_future(async { Message::Ended { is_loaded: download.await.is_ok() } });
            }
            Message::Ended { is_loaded: true } => ctx.props().done.emit(()),
            Message::Ended { is_loaded: false } => {}
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        html! {
            <div class="loading" data-testid="loading">
                if self.has_failed {
                    <p role="alert">{ NOT_LOADED }</p>
                    <button type="button" onclick={ctx.link().callback(|_| Message::Start)}>{ "Try again" }</button>
                    <button type="button" data-testid="reload" onclick={|_| reload().unwrap_or_default()}>{ "Reload the page" }</button>
                } else {
                    <p role="status">{ "Loading…" }</p>
                    <progress aria-label="Loading" />
                }
            </div>
        }
    }
}

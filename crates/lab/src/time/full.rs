//! The notice above the track when a run has reached its size limit, with buttons to go back or start over.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::Session;
use yew::prelude::*;

use crate::act::{Act, PlaybackAct, RestartAct};
use crate::labels;

/// How far "Go back" rewinds, which is enough to try something else.
const BACK: Span = Span::from_millis(1_000);

/// The notice, if the run is full.
pub(crate) fn draw(session: &Session, act: &Callback<Act>) -> Option<Html> {
    let full = session.check_room().err()?;
    let start = session.start();
    let now = session.now();
    let back = Time::max(start, now - BACK.min(now.since(start)));
    let send = |make: Box<dyn Fn() -> Act>| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(make()))
    };
    let seed = session.seed();
    Some(html! {
        <div key="full" class="full" role="status" data-testid="full">
            <p><b>{ "The run has reached its size limit. " }</b>{ "Go back and try something else, or start over." }
                <small>{ labels::sentence(&full.to_string()) }</small></p>
            if back < now {
                <button key="back" class="next" data-testid="full-back" onclick={send(Box::new(move || Act::Playback(PlaybackAct::Seek(back))))}>{ "Go back" }</button>
            }
            <button key="again" data-testid="full-again" onclick={send(Box::new(move || Act::Restart(RestartAct::WithSeed(seed))))}>{ "Start over" }</button>
        </div>
    })
}

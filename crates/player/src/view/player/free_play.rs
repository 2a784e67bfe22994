//! Draws free play: the guide's bar, the caption with its offer, the table and the controls.

use yew::prelude::*;

use super::screen::Screen;
use super::transport;
use crate::free_play::guide::Topic;
use crate::free_play::{FreePlay, Picture};
use crate::player::free_play::toolbar;
use crate::player::message::Message;
use crate::view::board;
use crate::view::caption::parts_with;
use crate::view::terms::explained;

pub(super) fn draw(screen: &Screen<'_>, free_play: &FreePlay) -> Html {
    let player = screen.player;
    let picture = free_play.picture();
    let [write, back_up, search] = toolbar().map(|control| screen.button(control, false));
    html! {
        <>
            { prompt(screen, picture) }
            { screen.table(&picture.table, true) }
            <div class="notices" role="status">{ screen.notice() }</div>
            <div class="unsaved" aria-live="polite">
                if let Some(warning) = player.saved().warning() { <p data-testid="unsaved">{ warning }</p> }
            </div>
            <div class={classes!("controls", player.shows_all_controls().then_some("shows-all"))}>
                <div class="actions">{ write }{ screen.upload_button("Add a file", false) }{ back_up }{ search }</div>
                { transport::draw(screen, &player.options().buttons, false) }
            </div>
        </>
    }
}

fn prompt(screen: &Screen<'_>, picture: &Picture) -> Html {
    let explain = screen.callback(Message::Notice);
    let advice = &picture.table.advice;
    html! {
        <div class="prompt">
            <p class="caption">
                <span aria-live="polite" aria-atomic="true" data-testid="caption">{ parts_with(&picture.caption(), |text| explained(text, &explain)) }</span>
                { " " }
                <strong aria-live="polite" aria-atomic="true" data-testid="suggestion">{ explained(&advice.text, &explain) }</strong>
            </p>
            { bar(screen, picture.topic) }
            <div class="offer" tabindex="-1" ref={&screen.nodes.offer_place}>{ board::offer(advice, &screen.callback(Message::Follow)) }</div>
        </div>
    }
}

fn bar(screen: &Screen<'_>, topic: Topic) -> Option<Html> {
    let place = format!("{} of {}: {}", topic.number()?, Topic::STEPS.len(), topic.title());
    Some(html! {
        <div class="guide" role="group" aria-label="Guide">
            <div aria-hidden="true">{ for Topic::STEPS.map(|step| html! { <i class={(step <= topic).then_some("is-reached")} /> }) }</div>
            <span aria-live="polite" data-testid="guide-step">{ place }</span>
            <button type="button" aria-label="Skip the guide" data-testid="guide-skip" onclick={screen.sends(Message::SkipGuide)}>{ "Skip" }</button>
        </div>
    })
}

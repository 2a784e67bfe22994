//! Draws free play: the guide's bar, the caption with its offer, the table and the controls.

use replicarium_stage::words::short_name;
use replicarium_table::advice::Offer;
use replicarium_table::view::caption::parts_with;
use replicarium_table::view::verbatim::{verbatim, verbatim_with};
use yew::prelude::*;

use super::screen::Screen;
use super::transport;
use crate::free_play::FreePlay;
use crate::free_play::guide::Topic;
use crate::next_step::NEXT_KEY;
use crate::player::free_play::{attack_controls, toolbar};
use crate::player::message::{Control, FreePlayMessage};
use crate::view::keyboard;
use crate::view::terms::{definitions, explained};

/// It gets the focus from a control that disappears. A button would take the next Enter for a command.
pub(super) const CAPTION: &str = ".prompt .caption";

pub(super) fn draw(screen: &Screen<'_>, free_play: &FreePlay) -> Html {
    let player = screen.player;
    let picture = free_play.picture();
    let announcer = free_play.announcer();
    let [write, back_up, search] = toolbar();
    let [write, back_up] = [write, back_up].map(|control| screen.button(control, false));
    html! {
        <>
            { prompt(screen, free_play) }
            { screen.table(&picture.table, true) }
            <div class="announcements" aria-live="polite">
                <div class="unseen" data-testid="announcement"><p key={announcer.count()}>{ verbatim(announcer.text()) }</p></div>
                <div class="notices">{ screen.notice() }</div>
                { definitions() }
                if let Some(warning) = player.saved().warning() { <p class="unsaved" data-testid="unsaved">{ warning }</p> }
            </div>
            <div class={classes!("controls", player.shows_all_controls().then_some("shows-all"))}>
                <div class="actions">{ write }{ screen.upload_button("Add a file", false) }{ back_up }{ attack_button(screen, search) }</div>
                { transport::draw(screen, &player.options().buttons, false) }
            </div>
        </>
    }
}

/// The offer leads through the attack, so it gets the focus.
fn attack_button(screen: &Screen<'_>, Control { id, label, message }: Control) -> Html {
    let root = screen.nodes.root.clone();
    let onclick = screen.sends(message).reform(move |_: MouseEvent| {
        root.cast().and_then(|root| keyboard::find(&root, ".prompt-offer")?.focus().ok());
    });
    html! { <button type="button" class={id} data-testid={id} {onclick}>{ label }</button> }
}

fn prompt(screen: &Screen<'_>, free_play: &FreePlay) -> Html {
    let picture = free_play.picture();
    let advice = &picture.table.advice;
    let names: Vec<String> = picture.table.grid.rows.iter().map(|row| short_name(&row.name)).collect();
    let text = |text: &str| verbatim_with(text, &names, explained);
    html! {
        <div class="prompt">
            <>{ attack_bar(screen, free_play).or_else(|| bar(screen, picture.shown_topic)) }</>
            <p class="caption" tabindex="-1">
                <span data-testid="caption">{ parts_with(&picture.caption(), text) }</span>
                { " " }
                <strong data-testid="suggestion">{ text(&advice.text) }</strong>
                </p>
            { offer(screen, advice.offer.clone()) }
        </div>
    }
}

/// The button stays between two offers, so that it keeps the focus. Even without the focus it stays, because Orca takes
/// its removal for that of the focused button.
fn offer(screen: &Screen<'_>, offer: Option<Offer>) -> Html {
    let is_idle = offer.is_none();
    let label = offer.as_ref().map_or_else(|| "Watch the table".to_owned(), |offer| offer.label.clone());
    let onclick = offer.map(|offer| screen.sends(FreePlayMessage::Follow(offer.step)));
    // A key that is held down must not accept the next offer too.
    let onkeydown = |event: KeyboardEvent| {
        if event.repeat() && event.key() == "Enter" {
            event.prevent_default();
        }
    };
    html! {
        <button type="button" class={classes!("prompt-offer", (!is_idle).then_some("next"))} aria-disabled={is_idle.then_some("true")}
            tabindex={is_idle.then_some("-1")} aria-keyshortcuts={NEXT_KEY} data-testid={(!is_idle).then_some("offer")} {onclick} {onkeydown}><span>{ verbatim(&label) }</span></button>
    }
}

/// It takes the place of the guide's bar.
fn attack_bar(screen: &Screen<'_>, free_play: &FreePlay) -> Option<Html> {
    let button = |control: Control| html! { <key={control.id}>{ screen.button(control.clone(), false) }</> };
    free_play.shows_attack().then(|| {
        html! { <div class="attack-bar" role="group" aria-label="Attack">{ for attack_controls(free_play).into_iter().map(button) }</div> }
    })
}

fn bar(screen: &Screen<'_>, topic: Topic) -> Option<Html> {
    let place = topic.heading()?;
    Some(html! {
        <div class={classes!("guide", (!topic.is_of_website()).then_some("is-first"))} role="group" aria-label="Guide">
            <div aria-hidden="true">{ for topic.steps().map(|step| html! { <i class={(step <= topic).then_some("is-reached")} /> }) }</div>
            <span data-testid="guide-step">{ place }</span>
            <button type="button" aria-label="Skip the guide" data-testid="guide-skip" onclick={screen.sends(FreePlayMessage::SkipGuide)}>{ "Skip" }</button>
        </div>
    })
}

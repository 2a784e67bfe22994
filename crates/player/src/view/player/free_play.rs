//! Draws free play: the guide's bar, the caption with its offer, the table and the controls.

use replicarium_stage::style::Icon;
use replicarium_stage::words::short_name;
use replicarium_table::Table;
use replicarium_table::advice::Offer;
use replicarium_table::view::caption::lines;
use replicarium_table::view::verbatim::{verbatim, verbatim_with};
use yew::prelude::*;

use super::screen::Screen;
use super::transport;
use crate::free_play::step::Step;
use crate::free_play::{FreePlay, Picture};
use crate::next_step::NEXT_KEY;
use crate::player::free_play::attack_controls;
use crate::player::message::{Control, FreePlayMessage, Message, SearchMessage};
use crate::view::keyboard;
use crate::view::terms::{definitions, explained};

/// It gets the focus from a control that disappears. A button would take the next Enter for a command.
pub(super) const CAPTION: &str = ".prompt .caption";

pub(super) fn draw(screen: &Screen<'_>, free_play: &FreePlay) -> Html {
    let player = screen.player;
    let picture = free_play.picture();
    let announcer = free_play.announcer();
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
            { run_bar(screen, &picture.table) }
        </>
    }
}

/// The controls that concern the whole run.
fn run_bar(screen: &Screen<'_>, table: &Table) -> Html {
    let shows_all = screen.player.shows_all_controls();
    html! {
        <div class={classes!("run-bar", shows_all.then_some("shows-all"))}>
            { transport::undo_and_redo(screen) }
            { transport::play(screen, true) }
            <>{ transport::timeline(screen) }</>
            { transport::speed(screen) }
            <span class="spacer" />
            <>{ screen.write_rules(table) }</>
            if table.grid.write_rules.is_some() {
                <button type="button" class="table-setting is-quiet" aria-label="Compare writes with and without acks"
                    data-testid="compare-acks" onclick={screen.sends(FreePlayMessage::CompareAcks)}>{ "Compare" }</button>
            }
            { attack_button(screen) }
            { transport::start_over(screen, Some("is-quiet")) }
            <button type="button" class="all-controls is-quiet" aria-label="More controls" aria-expanded={shows_all.to_string()}
                data-testid="all-controls" onclick={screen.sends(Message::ToggleControls)}>{ Icon::Ellipsis.draw() }</button>
        </div>
    }
}

/// The offer leads through the attack, so it gets the focus.
fn attack_button(screen: &Screen<'_>) -> Html {
    let root = screen.nodes.root.clone();
    let onclick = screen.sends(SearchMessage::Begin).reform(move |_: MouseEvent| {
        root.cast().and_then(|root| keyboard::find(&root, ".prompt-offer")?.focus().ok());
    });
    html! { <button type="button" class="search" data-testid="search" {onclick}>{ "Try to break it" }</button> }
}

fn prompt(screen: &Screen<'_>, free_play: &FreePlay) -> Html {
    let picture = free_play.picture();
    let advice = &picture.advice;
    let names: Vec<String> = picture.table.grid.rows.iter().map(|row| short_name(&row.name)).collect();
    let text = |text: &str| verbatim_with(text, &names, explained);
    html! {
        <div class="prompt">
            <>{ attack_bar(screen, free_play).or_else(|| bar(screen, picture)) }</>
            <p class="caption" tabindex="-1">
                <span data-testid="caption">{ lines(&picture.caption(), text) }</span>
                { " " }
                <strong data-testid="suggestion">{ text(&advice.text) }</strong>
                </p>
            { offer(screen, advice.offer.clone()) }
            if let Some(cost) = free_play.cost_beside_offer() { <small class="fix-cost" data-testid="fix-cost">{ cost.to_owned() }</small> }
        </div>
    }
}

/// The button stays between two offers, so that it keeps the focus. Even without the focus it stays, because Orca takes
/// its removal for that of the focused button.
fn offer(screen: &Screen<'_>, offer: Option<Offer<Step>>) -> Html {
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

fn bar(screen: &Screen<'_>, picture: &Picture) -> Option<Html> {
    let topic = picture.shown_topic;
    let place = topic.heading()?;
    Some(html! {
        <div class="guide" role="group" aria-label="Guide">
            <div aria-hidden="true">{ for topic.steps().iter().map(|step| html! { <i class={(*step <= topic).then_some("is-reached")} /> }) }</div>
            <button type="button" class="guide-step" aria-haspopup="dialog" data-testid="guide-step" onclick={screen.sends(FreePlayMessage::ShowSteps)}>{ place }</button>
            <button type="button" aria-label="Skip the guide" data-testid="guide-skip" onclick={screen.sends(FreePlayMessage::SkipGuide)}>{ "Skip" }</button>
            if picture.has_hints() {
                <button type="button" class="guide-hint" data-testid="guide-hint" onclick={screen.sends(FreePlayMessage::Hint)}>{ "Hint" }</button>
            }
        </div>
    })
}

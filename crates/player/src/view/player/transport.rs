//! The controls that move a run through time, or take it elsewhere.

use replicarium_stage::style::Icon;
use replicarium_stage::view::placed;
use replicarium_table::time::milliseconds;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::screen::Screen;
use crate::action::Button;
use crate::player::message::{Message, RunMessage};
use crate::timeline::Timeline;
use crate::view::lab_link::LabLink;
use crate::view::run_controls::{PlayAction, Speeds, UndoStep};
use crate::view::save::Save;

const TIMELINE_STEPS: f64 = 200.0;
const MARKS_LIMIT: usize = 40;

pub(super) fn draw(screen: &Screen<'_>, buttons: &[Button], suggests_replay: bool) -> Html {
    let player = screen.player;
    let has = |button| buttons.contains(&button);
    let site = player.options().site.clone().filter(|_| has(Button::Open));
    html! {
        <div class="transport">
            if has(Button::Play) { { play(screen, false) } }
            if has(Button::Timeline) { { timeline(screen) } }
            if has(Button::Speed) { { speed(screen) } }
            if has(Button::Undo) { { undo_and_redo(screen) } }
            if has(Button::Replay) { { start_over(screen, suggests_replay.then_some("next")) } }
            if has(Button::Save) { <Save run={screen.run.clone()} notify={screen.callback(Message::Notice)} /> }
            if site.is_some() {
                <LabLink run={screen.run.clone()} {site} warn={screen.callback(Message::Notice)}>
                    { "Open" }<span class="unseen">{ " in the lab" }</span><span aria-hidden="true">{ " ↗" }</span>
                </LabLink>
            }
        </div>
    }
}

pub(super) fn play(screen: &Screen<'_>, is_quiet: bool) -> Html {
    let player = screen.player;
    let action = if !player.is_playing() && player.mode().is_over() {
        PlayAction::Replay
    } else {
        PlayAction::toggle(player.is_playing())
    };
    action.button("play", is_quiet, screen.sends(RunMessage::Play(!player.is_playing())))
}

pub(super) fn undo_and_redo(screen: &Screen<'_>) -> Html {
    let mode = screen.player.mode();
    html! {
        <>
            { UndoStep::Undo.button(None, mode.can_undo().then(|| screen.sends(RunMessage::Undo))) }
            { UndoStep::Redo.button(None, mode.can_redo().then(|| screen.sends(RunMessage::Redo))) }
        </>
    }
}

pub(super) fn start_over(screen: &Screen<'_>, weight: Option<&'static str>) -> Html {
    html! {
        <button type="button" class={classes!("replay", weight)} data-testid="replay" onclick={screen.sends(RunMessage::Replay)}>
            { Icon::RotateCcw.draw() }{ "Start over" }
        </button>
    }
}

pub(super) fn speed(screen: &Screen<'_>) -> Html {
    let speeds = Speeds { named: [0, 1, 2], exact: Vec::new(), chosen: screen.player.playback().speed };
    speeds.draw(&screen.callback(Message::Speed))
}

pub(super) fn timeline(screen: &Screen<'_>) -> Option<Html> {
    let timeline = screen.player.mode().timeline()?;
    let oninput = screen.callback(|event: InputEvent| {
        Message::Run(RunMessage::Seek(
            event.target_unchecked_into::<HtmlInputElement>().value_as_number() / TIMELINE_STEPS,
        ))
    });
    let mark = |at| html! { <circle cx={format!("{:.1}%", timeline.share(at) * 100.0)} cy="50%" r="5" /> };
    Some(html! {
        <div class="timeline">
            <input type="range" min="0" max={TIMELINE_STEPS.to_string()} aria-label="Time" data-testid="timeline"
                ref={&screen.nodes.timeline} {oninput} />
            <svg aria-hidden="true">{ for timeline.faults().into_iter().take(MARKS_LIMIT).map(mark) }</svg>
        </div>
    })
}

pub(super) fn move_playhead(input: &NodeRef, timeline: Timeline<'_>) {
    if let Some(input) = input.cast::<HtmlInputElement>() {
        let share = timeline.share(timeline.session.now());
        input.set_value_as_number((share * TIMELINE_STEPS).round());
        let elapsed = timeline.session.now().since(timeline.session.start());
        input.set_attribute("aria-valuetext", &format!("{:.2} s", milliseconds(elapsed) / 1_000.0)).ok();
        placed::set(&input, "--done", &format!("{:.1}%", share * 100.0));
    }
}

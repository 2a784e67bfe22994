//! The steps of a story that has times for all of them, such as a search's find. The text follows the run's clock.

use replicarium_engine::sim::Time;
use replicarium_player::view::share::{Page, TimedCaption, edited_captions};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use yew::prelude::*;

use crate::act::{Act, PlaybackAct};

fn is_own(scenario: &Scenario) -> bool {
    Scenario::by_slug(scenario.slug()).is_none_or(|built_in| built_in.source != scenario.source)
}

/// The time of the first step, if all steps have times.
pub(crate) fn first_moment(session: &Session) -> Option<Time> {
    TimedCaption::from_session(session)?.first().map(|first| session.start() + first.at)
}

/// Whether the run has steps with times, and the user has not acted in it.
pub(crate) fn are_followed(session: &Session) -> bool {
    session.given() == 0 && first_moment(session).is_some()
}

/// None for a built-in story, which is among the examples.
fn preview_button(scenario: &Scenario, act: &Callback<Act>) -> Option<Html> {
    let onclick = act.reform(|_| Act::Share(Page::Preview));
    is_own(scenario)
        .then(|| html! { <button type="button" data-testid="story-preview" {onclick}>{ "Preview and edit" }</button> })
}

/// The steps of the last moment that has passed, with buttons for the moments before and after it.
pub(crate) fn draw(session: &Session, act: &Callback<Act>) -> Option<Html> {
    if session.steps().is_empty() {
        return None;
    }
    let edited = if is_own(session.scenario()) { edited_captions(session) } else { None };
    let Some(steps) = edited.or_else(|| TimedCaption::from_session(session)) else {
        let preview = preview_button(session.scenario(), act)?;
        return Some(
            html! { <div key="steps" class="steps-bar"><p>{ "This scenario tells a story in steps." }</p>{ preview }</div> },
        );
    };
    let now = session.now();
    let time = |step: &TimedCaption| session.start() + step.at;
    let passed = steps.partition_point(|step| time(step) <= now);
    let current = steps[..passed].last().map(|step| step.at);
    let first = steps.partition_point(|step| Some(step.at) < current);
    let text: Vec<&str> = steps[first..passed].iter().map(|step| step.text.as_str()).collect();
    let moments = |steps: &[TimedCaption]| steps.chunk_by(|one, other| one.at == other.at).count();
    let before = steps[..first].last().map(time).or((now > session.start()).then(|| session.start()));
    let button = |id: &'static str, label: &'static str, to: Option<Time>| {
        let onclick = to.map(|to| act.reform(move |_| Act::Playback(PlaybackAct::ShowStep(to))));
        html! { <button type="button" data-testid={id} aria-disabled={to.is_none().to_string()} {onclick}>{ label }</button> }
    };
    Some(html! {
        <div key="steps" class="steps-bar" data-testid="lab-steps" role="group" aria-label="Steps">
            <p role="status"><b>{ if text.is_empty() { "The first step is still ahead.".to_owned() } else { text.join(" ") } }</b></p>
            { button("step-back", "Back", before) }
            <span>{ format!("Step {} of {}", moments(&steps[..passed]), moments(&steps)) }</span>
            { button("step-next", "Next", steps.get(passed).map(time)) }
            { preview_button(session.scenario(), act) }
        </div>
    })
}

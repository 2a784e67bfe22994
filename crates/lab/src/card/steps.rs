//! The steps of a story that has times for all of them, such as a search's find. The text follows the run's clock.

use replicarium_engine::sim::Time;
use replicarium_player::view::share::{Page, edited_steps};
use replicarium_scenario::{Scenario, StepMoment, StoryStep};
use replicarium_session::Session;
use yew::prelude::*;

use crate::act::{Act, PlaybackAct};

/// The steps with their times; none if they have conditions, which only the simple view checks.
fn timed<'a>(session: &Session, steps: &'a [StoryStep]) -> Option<Vec<(Time, &'a StoryStep)>> {
    let at = |step: &StoryStep| match step.moment {
        StepMoment::Time(span) if step.variation.is_none() && step.conditions.is_empty() => {
            Some(session.start() + span)
        }
        _ => None,
    };
    steps.iter().map(|step| Some((at(step)?, step))).collect()
}

fn is_own(scenario: &Scenario) -> bool {
    Scenario::by_slug(scenario.slug()).is_none_or(|built_in| built_in.source != scenario.source)
}

/// The time of the first step, if all steps have times.
pub(crate) fn first_moment(session: &Session) -> Option<Time> {
    timed(session, session.steps())?.first().map(|(at, _)| *at)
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
    let edited = if is_own(session.scenario()) { edited_steps(session) } else { None };
    let Some(steps) = timed(session, edited.as_deref().unwrap_or(session.steps())) else {
        let preview = preview_button(session.scenario(), act)?;
        return Some(
            html! { <div key="steps" class="steps-bar"><p>{ "This scenario tells a story in steps." }</p>{ preview }</div> },
        );
    };
    let now = session.now();
    let passed = steps.partition_point(|(at, _)| *at <= now);
    let current = passed.checked_sub(1).map(|last| steps[last].0);
    let first = steps.partition_point(|(at, _)| Some(*at) < current);
    let text: Vec<String> = steps[first..passed].iter().map(|(_, step)| step.text()).collect();
    let moments = |steps: &[(Time, &StoryStep)]| steps.chunk_by(|one, other| one.0 == other.0).count();
    let before =
        first.checked_sub(1).map(|before| steps[before].0).or((now > session.start()).then(|| session.start()));
    let button = |id: &'static str, label: &'static str, to: Option<Time>| {
        let onclick = to.map(|to| act.reform(move |_| Act::Playback(PlaybackAct::ShowStep(to))));
        html! { <button type="button" data-testid={id} aria-disabled={to.is_none().to_string()} {onclick}>{ label }</button> }
    };
    Some(html! {
        <div key="steps" class="steps-bar" data-testid="lab-steps" role="group" aria-label="Steps">
            <p role="status"><b>{ if text.is_empty() { "The first step is still ahead.".to_owned() } else { text.join(" ") } }</b></p>
            { button("step-back", "Back", before) }
            <span>{ format!("Step {} of {}", moments(&steps[..passed]), moments(&steps)) }</span>
            { button("step-next", "Next", steps.get(passed).map(|(at, _)| *at)) }
            { preview_button(session.scenario(), act) }
        </div>
    })
}

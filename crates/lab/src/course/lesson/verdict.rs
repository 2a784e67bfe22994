//! What a task says about a move: one verdict in the caption, and a mark for each goal.

use replicarium_course::{GoalResult, GoalState};
use replicarium_engine::notation::shown as shown_span;
use replicarium_player::next_step;
use replicarium_table::caption::Caption;
use replicarium_table::view::caption;
use yew::prelude::*;

use super::playback::{Outcome, Playback};
use crate::markdown::plain;

/// The caption, which narrates a move while it plays.
pub(super) fn shown(playback: &Playback) -> Html {
    let Some(outcome) = playback.outcome() else {
        return html! { <div class="moving">{ for playback.narration().as_ref().map(caption::parts) }</div> };
    };
    let class = match outcome {
        Outcome::Solved(_) => Some("good"),
        Outcome::Failed(_) => Some("bad"),
        Outcome::NotYet(_) => None,
    };
    html! { <><b {class}>{ outcome.verdict() }</b>{ " " }{ plain(outcome.reason()) }</> }
}

/// The caption and the marks for a screen reader. `next` is the label of the button that follows a solved task.
pub(super) fn spoken(playback: &Playback, next: &str) -> String {
    let Some(outcome) = playback.outcome() else {
        let next = playback.move_pause().and_then(|pause| pause.action.as_deref()).map(next_step::sentence);
        return playback.narration().as_ref().map(Caption::text).into_iter().chain(next).collect::<Vec<_>>().join(" ");
    };
    let mut sentences = vec![outcome.verdict().to_owned(), outcome.reason().to_owned()];
    sentences.extend(playback.run.outage_sentences());
    let missed = playback.goals().iter().filter(|goal| goal.state == GoalState::Missed);
    sentences.extend(missed.map(|goal| format!("Missed goal: {}.", goal.title)));
    if matches!(outcome, Outcome::Solved(_)) {
        sentences.push(next_step::sentence(next));
    }
    sentences.join(" ")
}

pub(super) fn goals(playback: &Playback) -> Html {
    let goals = playback.goals();
    html! {
        if !goals.is_empty() {
            <ul class="lesson-goals" aria-label="Goals" data-testid="goals">{ for goals.iter().map(goal) }</ul>
        }
    }
}

fn goal(goal: &GoalResult) -> Html {
    let (state, mark) = match goal.state {
        GoalState::Open => ("open", "○"),
        GoalState::Met => ("met", "✓"),
        GoalState::Missed => ("missed", "✕"),
    };
    html! {
        <li data-state={state}>
            <b role="img" aria-label={state}>{ mark }</b>
            <span>{ plain(&goal.title) }</span>
            <span>{ goal.latency.map_or_default(shown_span) }</span>
        </li>
    }
}

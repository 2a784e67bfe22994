//! A question with its options, and the verdict on the answer.

use replicarium_course::Question;
use replicarium_engine::sim::Span;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::Act;
use crate::act::course::ExerciseAct;
use crate::course::CourseAct;
use crate::course::opened::Opened;
use crate::markdown::{plain, with_non_breaking_units};

/// A question that is unanswered, or answered but not yet checked. `pick_now` selects the time shown on the stage.
pub(crate) fn form(
    question: &Question,
    opened: &Opened,
    submit: &str,
    pick_now: Callback<MouseEvent>,
    act: &Callback<Act>,
) -> Html {
    let id = question.id.clone();
    let picked = opened.picked.get(&id).map(String::as_str);
    let is_locked = opened.answers.contains_key(&id);
    let onsubmit = {
        let id = id.clone();
        act.reform(move |event: SubmitEvent| {
            event.prevent_default();
            Act::Course(CourseAct::Exercise(ExerciseAct::Lock(id.clone())))
        })
    };
    let options = question.order(opened.exercise.seed).into_iter().filter_map(|index| question.answers.get(index));
    // Hide the options that can no longer be chosen, to make room for the next question.
    let options = options.filter(|answer| !is_locked || picked == Some(&answer.id)).map(|answer| {
        let is_picked = picked == Some(&answer.id);
        let act = act.clone();
        let question = id.clone();
        let chosen = answer.id.clone();
        let onchange = Callback::from(move |event: Event| {
            if event.target_unchecked_into::<HtmlInputElement>().checked() {
                act.emit(Act::Course(CourseAct::Exercise(ExerciseAct::Pick(question.clone(), chosen.clone()))));
            }
        });
        html! {
            <label key={answer.id.clone()} class={classes!("answer", is_picked.then_some("picked"))} data-testid={format!("answer-{}", answer.id)}>
                <input key="radio" type="radio" name={id.clone()} checked={is_picked} {onchange} />
                <span key="text">{ plain(&answer.text) }</span>
            </label>
        }
    });
    html! {
        <form key={id.clone()} class="ask" data-testid={format!("ask-{id}")} {onsubmit}>
            <fieldset key="answers" disabled={is_locked}>
                <legend key="ask">{ plain(&question.ask) }</legend>
                if question.moment.is_some() { { moment(&id, picked, pick_now) } } else { { for options } }
            </fieldset>
            if is_locked {
                <p key="locked" class="quiet-note">{ "Locked in." }</p>
            } else {
                <button key="lock" class="next" type="submit" disabled={picked.is_none()} data-testid={format!("lock-{id}")}>{ submit }</button>
            }
        </form>
    }
}

/// The learner selects a moment by seeking to it.
fn moment(id: &str, picked: Option<&str>, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <div class="moment">
            <p key="how">{ "Move to the moment on the timeline, and select it." }</p>
            <button key="take" type="button" data-testid={format!("moment-{id}")} {onclick}>{ "Select the current moment" }</button>
            <p key="taken" class="taken" data-testid="taken">{ picked.map_or("No moment selected yet.".to_owned(), |at| format!("Selected: {at}")) }</p>
        </div>
    }
}

/// The verdict on a locked-in answer. After a wrong one, `see` shows the moment that contradicts it.
pub(crate) fn verdict(question: &Question, opened: &Opened, see: &Callback<Span>) -> Html {
    let given = opened.given(question).unwrap_or_default();
    let Some(verdict) = opened.verdicts.get(&question.id) else {
        return html! {
            <div key={question.id.clone()} class="judged">
                <p key="ask" class="asked">{ plain(&question.ask) }</p>
                <p key="given">{ "Checking your answer…" }</p>
            </div>
        };
    };
    let (class, mark) = if verdict.is_right { ("right", "✓ Correct: ") } else { ("wrong", "✕ Your answer: ") };
    let see = if verdict.is_right { None } else { verdict.see.map(|at| see.reform(move |_: MouseEvent| at)) };
    html! {
        <div key={question.id.clone()} class={classes!("judged", class)} tabindex="-1" data-testid={format!("judged-{}", question.id)} data-right={verdict.is_right.to_string()}>
            <p key="ask" class="asked">{ plain(&question.ask) }</p>
            <p key="given"><b>{ mark }{ plain(&given) }</b></p>
            <p key="because" class="because">
                { with_non_breaking_units(&verdict.because) }
                if let Some(onclick) = see {
                    { " " }<button class="link" data-testid={format!("see-{}", question.id)} {onclick}>{ "Show me" }</button>
                }
            </p>
            if let Some((answer, because)) = &verdict.correction {
                <div key="correction" class="correction" data-testid={format!("correct-{}", question.id)}>
                    <p><b>{ "✓ Correct answer: " }{ plain(answer) }</b></p>
                    if *because != verdict.because { <p class="because">{ plain(because) }</p> }
                </div>
            }
        </div>
    }
}

//! Shows the grade of an attempt.

use replicarium_course::{Entry, Grade, Kind};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::Act;
use crate::course::CourseAct;
use crate::course::state::Opened;
use crate::course::{address, assignment};
use crate::markdown::{markdown, with_non_breaking_units};

/// The grade, or the grading progress.
pub(super) fn draw(opened: &Opened, name: Option<&str>, onward: Option<&Entry>, act: &Callback<Act>) -> Html {
    let emit = |make: fn() -> CourseAct| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Course(make())))
    };
    if let Some((done, total)) = opened.graded {
        return html! {
            <div class="grading" data-testid="grading">
                <label>{ "Running your attempt…" }<progress max={total.to_string()} value={done.to_string()}></progress></label>
                <button data-testid="grading-stop" onclick={emit(|| CourseAct::StopGrading)}>{ "Cancel" }</button>
            </div>
        };
    }
    let Some(grade) = &opened.grade else { return Html::default() };
    let exercise = &opened.exercise;
    let takeaway = exercise.explain.as_ref().or(exercise.teacher.as_ref().map(|teacher| &teacher.teaches));
    html! {
        <section class={classes!("grade", if grade.passed { "passed" } else { "missed" })} aria-label="Your result" data-testid="grade" data-passed={grade.passed.to_string()}>
            <h2 key="score" tabindex="-1">{ headline(grade) }</h2>
            if let Some(refusal) = &grade.refusal {
                <p key="refusal" class="refusal" data-testid="refusal">{ refusal }</p>
            }
            <ul key="criteria">
                { for grade.criteria.iter().filter(|_| grade.refusal.is_none()).map(|one| html! {
                    <li key={one.id.clone()} class={if one.passed { "met" } else { "unmet" }}>
                        <b key="title">{ if one.passed { "✓ " } else { "✕ " } }{ &one.title }</b>
                        <span key="points" class="points">{ format!("{} of {}", one.score, one.maximum) }</span>
                        if !one.feedback.is_empty() && !opened.verdicts.contains_key(&one.id) {
                            <p key="feedback">{ with_non_breaking_units(&one.feedback) }</p>
                        }
                        if !one.found.is_empty() { <p key="found"><small>{ with_non_breaking_units(&one.found) }</small></p> }
                        if opened.counterexamples.contains_key(&one.id) {
                            { counterexample(&one.id, act) }
                        }
                    </li>
                }) }
            </ul>
            { for grade.notes.iter().enumerate().map(|(index, note)| html! { <p key={index} class="quiet-note">{ note }</p> }) }
            if opened.is_revealed {
                <p key="revealed" class="quiet-note" data-testid="revealed">{ "You had already seen this variant's answers, so this doesn't count as a first try." }</p>
            }
            if let Some(takeaway) = takeaway.filter(|_| grade.passed) {
                <div key="teaches" data-testid="teaches">{ markdown(takeaway) }</div>
            }
            if grade.passed && opened.submitted.is_none() {
                { for onward.map(|entry| next(entry, "primary")) }
            }
            if opened.submitted.is_none() {
            <div key="ways" class="ways">
                <label key="name" class="own-name">{ "Your name (optional)" }
                    <input type="text" maxlength="80" autocomplete="name" value={name.unwrap_or_default().to_owned()} data-testid="submission-name" onchange={named(act)} /></label>
                <button key="download" data-testid="submission" onclick={emit(|| CourseAct::Download)}>{ "Save the submission" }</button>
                if assignment::key().is_none() && exercise.another(0).is_some() {
                    <button key="variant" data-testid="variant" onclick={emit(|| CourseAct::Variant)}>{ "Another variant" }</button>
                }
            </div>
            }
        </section>
    }
}

/// The link to the next exercise.
fn next(entry: &Entry, class: &'static str) -> Html {
    let what = if entry.kind == Kind::Lesson { "Next lesson" } else { "Next challenge" };
    html! { <a key="onward" class={classes!("button", class)} data-testid="onward" href={address(Some(&entry.id))}>{ format!("{what}: {}", entry.title) }</a> }
}

/// The change handler of the name field.
fn named(act: &Callback<Act>) -> Callback<Event> {
    act.reform(|event: Event| Act::Course(CourseAct::Name(event.target_unchecked_into::<HtmlInputElement>().value())))
}

/// The button that shows a criterion's counterexample.
fn counterexample(id: &str, act: &Callback<Act>) -> Html {
    let (act, shown) = (act.clone(), id.to_owned());
    let onclick =
        Callback::from(move |_: MouseEvent| act.emit(Act::Course(CourseAct::ShowCounterexample(shown.clone()))));
    html! { <button key="show" data-testid={format!("show-{id}")} {onclick}>{ "Show me the run" }</button> }
}

fn headline(grade: &Grade) -> String {
    let points = if grade.maximum == 1 { "point" } else { "points" };
    let word = if grade.passed { "Solved" } else { "Not solved yet" };
    format!("{word}: {} of {} {points}", grade.score, grade.maximum)
}

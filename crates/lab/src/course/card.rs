//! A challenge's task beside the lab's stage, and the parts of a task that the challenge's own view shows too.
//!
//! The lab only changes the attempt. Questions are answered and results shown in that view.

use replicarium_course::Submission;
use yew::prelude::*;

use crate::act::Act;
use crate::act::course::ExerciseAct;
use crate::course::opened::Opened;
use crate::course::{CourseAct, allowance, assignment, task};
use crate::markdown::plain;
use crate::names;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) opened: Opened,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn Card(Props { opened, act }: &Props) -> Html {
    let exercise = &opened.exercise;
    let back = |label| button(label, "to-challenge", "next", || CourseAct::InLab(false), act);
    names::shown(html! {
        <section class="story exercise" aria-label="Exercise" data-testid="exercise" data-step={opened.step.word()}>
            <h1 key="title" tabindex="-1">{ &exercise.title }</h1>
            <p key="goal" class="goal">{ &exercise.goal }</p>
            <div key="submitted">{ for opened.submitted.iter().map(|submission| submitted(submission, act)) }</div>
            { task::draw(&exercise.text) }
            <div key="step" class="step-body" role="group" tabindex="-1" aria-label={opened.step.title()} data-testid="step-body">
                if opened.submitted.is_some() || opened.is_answered() && !exercise.questions.is_empty() {
                    { back("See the result") }
                } else if exercise.questions.is_empty() {
                    <div key="criteria" class="card">
                        <h2 key="head">{ "Grading criteria" }</h2>
                        { criteria(opened) }
                        { allowance::draw(opened, act) }
                        { button("Submit", "hand-in", "next", || CourseAct::Exercise(ExerciseAct::Submit), act) }
                        { button("Start over", "again", "", || CourseAct::Exercise(ExerciseAct::Again), act) }
                    </div>
                } else {
                    <ul key="questions" class="criteria">{ for exercise.questions.iter().map(|question| html! { <li>{ &question.ask }</li> }) }</ul>
                    { back("Answer") }
                }
            </div>
        </section>
    })
}

/// The note shown while someone else's submission is open.
pub(crate) fn submitted(submission: &Submission, act: &Callback<Act>) -> Html {
    let whose = submission.name.as_ref().map_or_else(String::new, |name| format!(" from {name}"));
    let revision = submission.revision;
    html! {
        <div key="submitted" class="card aside" role="note" data-testid="submitted">
            <p key="what">{ format!("This is the submission{whose}, replayed and graded against revision {revision} of the exercise, for which it was made. Your own progress is not affected.") }</p>
            { button("Try it yourself", "submitted-end", "", || CourseAct::Exercise(ExerciseAct::Again), act) }
        </div>
    }
}

pub(crate) fn button(
    label: &str,
    test: &'static str,
    class: &'static str,
    make: fn() -> CourseAct,
    act: &Callback<Act>,
) -> Html {
    let act = act.clone();
    let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Course(make())));
    html! { <button key={test} {class} data-testid={test} {onclick}>{ label }</button> }
}

/// The criteria, with their points.
pub(crate) fn criteria(opened: &Opened) -> Html {
    html! {
        <ul key="list" class="criteria" aria-label="Grading criteria">
            { for opened.exercise.criteria.iter().map(|criterion| html! {
                <li key={criterion.id.clone()}><span>{ plain(&criterion.title) }</span><span class="points">{ points(criterion.points) }</span></li>
            }) }
        </ul>
    }
}

/// The hints so far, and the button for the next one.
pub(crate) fn hints(opened: &Opened, act: &Callback<Act>) -> Html {
    if assignment::is_assessment() {
        return html! { <p key="hints" class="quiet-note" data-testid="assessment">{ "This is an assessment, so there are no hints." }</p> };
    }
    let all = &opened.exercise.hints;
    html! {
        <div key="hints" class="hints">
            if opened.hints > 0 {
                <ol key="list">{ for all.iter().take(opened.hints).enumerate().map(|(index, hint)| html! { <li key={index}>{ hint }</li> }) }</ol>
            }
            if opened.hints < all.len() && opened.grade.as_ref().is_none_or(|grade| !grade.passed) {
                { button(if opened.hints == 0 { "Show a hint" } else { "Show another hint" }, "hint-more", "is-quiet", || CourseAct::Exercise(ExerciseAct::Hint), act) }
            }
        </div>
    }
}

fn points(points: u32) -> String {
    if points == 1 { "1 point".to_owned() } else { format!("{points} points") }
}

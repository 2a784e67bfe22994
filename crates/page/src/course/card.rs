//! The challenge card in the lab: its text, its questions or criteria, and the result.

use replicarium_course::{Entry, Submission};
use yew::prelude::*;

use crate::act::Act;
use crate::course::CourseAct;
use crate::course::state::Opened;
use crate::course::{allowance, ask, assignment, graded};
use crate::markdown::markdown;
use crate::names;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) opened: Opened,
    /// Whether a counterexample is shown instead of the learner's run.
    pub(crate) is_aside: bool,
    /// The name to put in submissions.
    pub(crate) name: Option<String>,
    /// The exercise that comes next.
    pub(crate) onward: Option<Entry>,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct Card;

impl Component for Card {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { opened, is_aside, name, onward, act } = ctx.props();
        let exercise = &opened.exercise;
        names::shown(html! {
            <section class="story exercise" aria-label="Exercise" data-testid="exercise" data-step={opened.step.word()}>
                <h1 key="title" tabindex="-1">{ &exercise.title }</h1>
                <p key="goal" class="goal">{ &exercise.goal }</p>
                if *is_aside {
                    <div key="aside" class="card aside" role="note" data-testid="aside">
                        <p key="what">{ "The stage shows a run in which your attempt fails. Replay it to find out why." }</p>
                        { button("Back to your run", "aside-end", "primary", || CourseAct::EndCounterexample, act) }
                    </div>
                }
                if let Some(submission) = &opened.submitted {
                    { submitted(submission, act) }
                }
                <div key="text">{ markdown(&exercise.text) }</div>
                <div key="step" class="step-body" role="group" tabindex="-1" aria-label={opened.step.title()} data-testid="step-body">{ work(opened, name.as_deref(), onward.as_ref(), act) }</div>
            </section>
        })
    }
}

/// The note shown while someone else's submission is open.
pub(crate) fn submitted(submission: &Submission, act: &Callback<Act>) -> Html {
    let whose = submission.name.as_ref().map_or_else(String::new, |name| format!(" from {name}"));
    html! {
        <div key="submitted" class="card aside" role="note" data-testid="submitted">
            <p key="what">{ format!("This is the submission{whose}, replayed and graded. Your own progress is not affected.") }</p>
            { button("Try it yourself", "submitted-end", "", || CourseAct::Again, act) }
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

fn work(opened: &Opened, name: Option<&str>, onward: Option<&Entry>, act: &Callback<Act>) -> Html {
    let exercise = &opened.exercise;
    let has_questions = !exercise.questions.is_empty();
    html! {
        <>
            if has_questions {
                <div key="questions" class="card">
                    { for exercise.questions.iter().map(|question| {
                        let id = question.id.clone();
                        if opened.is_answered() {
                            ask::verdict(question, opened, &act.reform(|at| Act::Course(CourseAct::See(at))))
                        } else {
                            ask::form(question, opened, "Lock in", act.reform(move |_| Act::Course(CourseAct::PickNow(id.clone()))), act)
                        }
                    }) }
                </div>
            } else {
                <div key="criteria" class="card">
                    <h2 key="head">{ "Grading criteria" }</h2>
                    { criteria(opened) }
                    { allowance::draw(opened, act) }
                    if opened.graded.is_none() {
                        { button("Submit", "hand-in", "primary", || CourseAct::Submit, act) }
                    }
                    { button("Start over", "again", "", || CourseAct::Again, act) }
                </div>
            }
            <div key="grade">{ graded::draw(opened, name, onward, act) }</div>
            { hints(opened, act) }
        </>
    }
}

/// The criteria, with their points.
pub(crate) fn criteria(opened: &Opened) -> Html {
    html! {
        <ul key="list" class="criteria" aria-label="Grading criteria">
            { for opened.exercise.criteria.iter().map(|criterion| html! {
                <li key={criterion.id.clone()}>{ &criterion.title }<span class="points">{ points(criterion.points) }</span></li>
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
                { button(if opened.hints == 0 { "Show a hint" } else { "Show another hint" }, "hint-more", "quiet", || CourseAct::Hint, act) }
            }
        </div>
    }
}

fn points(points: u32) -> String {
    if points == 1 { "1 point".to_owned() } else { format!("{points} points") }
}

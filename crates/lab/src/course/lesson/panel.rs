//! The panel beside a lesson's stage: the current step and its buttons.

use replicarium_course::{Practice, Question};
use replicarium_player::next_step::NEXT_KEY;
use yew::prelude::*;

use super::playback::{Outcome, Playback};
use super::{Message, Props, verdict};
use crate::act::Act;
use crate::act::course::ExerciseAct;
use crate::course::opened::Step;
use crate::course::{CourseAct, address, ask, hand_in, next_exercise_label};
use crate::markdown::{markdown, plain};

/// The ID of a step's main text, which a screen reader reads when the step gets the focus.
const LEAD: &str = "lesson-lead";

/// The highlighted button is the next step.
fn next_key(class: &str) -> Option<&'static str> {
    class.contains("next").then_some(NEXT_KEY)
}

pub(super) struct Panel<'a> {
    pub(super) props: &'a Props,
    pub(super) playback: &'a Playback,
    pub(super) shows_hint: bool,
    pub(super) send: &'a Callback<Message>,
}

impl Panel<'_> {
    pub(super) fn draw(&self) -> Html {
        let opened = &self.props.opened;
        let number = opened.step.number();
        let steps = if self.has_task() { 4 } else { 3 };
        let body = match opened.step {
            Step::Predict | Step::Work => self.predict(),
            Step::Observe => self.observe(),
            Step::Happened => self.question(),
            Step::Challenge if self.has_task() => {
                self.playback.plan.practice.iter().map(|task| self.task(task)).collect()
            }
            Step::Why | Step::Challenge => self.explanation(),
        };
        html! {
            <section class="lesson-panel" aria-label="Lesson">
                <p class="lesson-step">{ format!("Step {} of {steps} · {}", number.min(steps), opened.step.title()) }</p>
                <h1 tabindex="-1" aria-describedby={LEAD}>{ &opened.exercise.title }</h1>
                if let Some(submission) = &opened.submitted {
                    <p class="quiet-note" data-testid="submitted">
                        { format!("These are the answers of {}. Your own progress is not affected.", submission.name.as_deref().unwrap_or("a submission")) }
                    </p>
                }
                <>
                    <div key={opened.step.word()} class="lesson-body" role="group" tabindex="-1" aria-label={opened.step.title()}
                        aria-describedby={(!matches!(opened.step, Step::Predict | Step::Why)).then_some(LEAD)} data-testid="step-body">{ body }</div>
                </>
                if opened.submitted.is_none() && matches!(opened.step, Step::Why | Step::Challenge) {
                    <div class="button-row lesson-hand-in">{ hand_in::one_exercise(opened, self.props.name.as_deref(), &self.props.act) }</div>
                }
                // Any earlier, they would give the prediction away.
                if matches!(opened.step, Step::Why | Step::Challenge) && let Some(related) = self.props.related {
                    <nav class="lesson-related" aria-label="More on this subject">
                        <a href={format!("#/example/{}", related.story())} data-testid="to-story">{ "Watch an example" }</a>
                        <a href={related.manual_address()} data-testid="to-manual">{ "Read more in the manual" }</a>
                    </nav>
                }
            </section>
        }
    }

    fn has_task(&self) -> bool {
        self.playback.plan.practice.is_some()
    }

    fn button(&self, label: &str, test: &str, class: &'static str, message: Message) -> Html {
        let onclick = self.send.reform(move |_: MouseEvent| message.clone());
        html! { <button type="button" {class} aria-keyshortcuts={next_key(class)} data-testid={test.to_owned()} {onclick}>{ label }</button> }
    }

    fn course_button(&self, label: &str, test: &'static str, class: &'static str, make: fn() -> CourseAct) -> Html {
        let onclick = self.props.act.reform(move |_: MouseEvent| Act::Course(make()));
        html! { <button type="button" {class} aria-keyshortcuts={next_key(class)} data-testid={test} {onclick}>{ label }</button> }
    }

    fn ask(&self, question: &Question, submit: &str) -> Html {
        let id = question.id.clone();
        let pick_now = self.send.reform(move |_| Message::PickNow(id.clone()));
        ask::form(question, &self.props.opened, submit, pick_now, &self.props.act)
    }

    fn predict(&self) -> Html {
        let exercise = &self.props.opened.exercise;
        let action = self.playback.plan.opening_action().and_then(|pause| pause.action.as_deref());
        let submit = action.map_or_else(|| "Find out".to_owned(), |action| format!("Find out: {action}"));
        html! { <><div id={LEAD}>{ markdown(&exercise.text) }</div>{ for exercise.predict.iter().map(|question| self.ask(question, &submit)) }</> }
    }

    fn observe(&self) -> Html {
        let opened = &self.props.opened;
        let playback = self.playback;
        let predicted =
            opened.exercise.predict.as_ref().and_then(|question| Some((&question.ask, opened.given(question)?)));
        // It stays the same element, so that it keeps the focus from pause to pause.
        let button = match playback.pause() {
            None => self.button("Skip ahead", "to-bound", "lesson-go", Message::Skip),
            Some(pause) => {
                self.button(pause.action.as_deref().unwrap_or("Continue"), "go-on", "lesson-go next", Message::Proceed)
            }
        };
        let unscripted = if playback.plan.has_captions { None } else { opened.exercise.observation.as_ref() };
        html! {
            <>
                <div class="lesson-recap">
                    { markdown(unscripted.map_or(&opened.exercise.text, |observation| &observation.text)) }
                </div>
                if let Some((ask, answer)) = predicted {
                    <p class="lesson-predicted"><span>{ plain(ask) }</span>{ "You predicted: " }<b>{ plain(&answer) }</b></p>
                }
                <div class="lesson-way">{ button }</div>
            </>
        }
    }

    fn question(&self) -> Html {
        let opened = &self.props.opened;
        let open = opened.exercise.happened.iter().find(|question| !opened.answers.contains_key(&question.id));
        html! { <div id={LEAD}>{ for open.map(|question| self.ask(question, "Check my answer")) }</div> }
    }

    fn explanation(&self) -> Html {
        let opened = &self.props.opened;
        let verdict = |question: &Question| {
            let id = question.id.clone();
            ask::verdict(question, opened, &self.send.reform(move |at| Message::See(id.clone(), at)))
        };
        let questions = || opened.exercise.predict.iter().chain(&opened.exercise.happened);
        // A screen reader reads them and the explanation as they get the focus, so that waits for the last verdict.
        let lead = questions().all(|question| opened.verdicts.contains_key(&question.id)).then_some(LEAD);
        html! {
            <>
                <div id={lead} class="lesson-verdicts" tabindex="-1">
                    <>{ for questions().map(verdict) }</>
                    <div class="explain" data-testid="explain">{ for opened.exercise.explain.as_deref().map(markdown) }</div>
                </div>
                <div class="lesson-way">
                    if self.has_task() {
                        { self.course_button("Try it yourself", "go-on", "next", || CourseAct::Exercise(ExerciseAct::NextStep)) }
                    } else {
                        { self.next_exercise(true) }
                    }
                </div>
            </>
        }
    }

    fn task(&self, task: &Practice) -> Html {
        let playback = self.playback;
        let is_solved = matches!(playback.outcome(), Some(Outcome::Solved(_)));
        let moves = task.actions.iter().enumerate().map(|(index, action)| {
            let is_chosen = playback.chosen() == Some(index);
            let pressed = action.design.is_some().then(|| is_chosen.to_string());
            html! {
                <button type="button" class={classes!(is_chosen.then_some("chosen"))} aria-pressed={pressed} data-testid={format!("move-{}", action.id)}
                    onclick={self.send.reform(move |_| Message::Move(index))}>{ &action.label }</button>
            }
        });
        // A button that has no use now keeps its place, so that the others don't move.
        let quiet = |is_useful| if is_useful { "is-quiet" } else { "is-quiet is-unused" };
        html! {
            <>
                <div id={LEAD}>{ markdown(&task.text) }</div>
                <>{ verdict::goals(playback) }</>
                <div class="lesson-moves" data-testid="moves" data-solved={is_solved.to_string()}>{ for moves }</div>
                <div class="lesson-extras">
                    { self.course_button("Explanation", "step-why", "is-quiet", || CourseAct::Exercise(ExerciseAct::Back(Step::Why))) }
                    if task.hint.is_some() { { self.button("Show a hint", "hint-more", "is-quiet", Message::Hint) } }
                    { self.button("Start over", "task-reset", quiet(playback.chosen().is_some()), Message::RestartTask) }
                    { self.button("Skip ahead", "to-bound", quiet(playback.run.is_moving()), Message::Skip) }
                </div>
                if self.shows_hint && let Some(hint) = task.hint.as_deref() {
                    <p class="lesson-hint" tabindex="-1" data-testid="task-hint">{ plain(hint) }</p>
                }
                <div class="lesson-way">
                    if let Some(label) = playback.move_pause().and_then(|pause| pause.action.as_deref()) {
                        { self.button(label, "resume-move", "next", Message::ResumeMove) }
                    } else {
                        { self.next_exercise(is_solved) }
                    }
                </div>
            </>
        }
    }

    /// The links to the next lesson and to the lesson's challenge.
    fn next_exercise(&self, is_due: bool) -> Html {
        let class = classes!("button", is_due.then_some("next"));
        html! {
            <>
                if let Some(entry) = &self.props.next_exercise {
                    <a {class} aria-keyshortcuts={is_due.then_some(NEXT_KEY)} data-testid="onward" href={address(Some(&entry.id))}>{ next_exercise_label(entry) }</a>
                } else {
                    { self.course_button("Finish", "finish", if is_due { "next" } else { "" }, || CourseAct::Map) }
                }
                if is_due && let Some(id) = self.props.challenge.as_deref() {
                    <a class="button" data-testid="open-challenge" href={address(Some(id))}>{ "Try the challenge" }</a>
                }
            </>
        }
    }
}

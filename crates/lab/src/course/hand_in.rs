//! The controls that save one exercise's submission, or one file for the whole course.

use replicarium_course::progress::{Learner, Progress, Score};
use replicarium_course::{Course, Entry};
use replicarium_engine::text::counted;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use crate::act::Act;
use crate::act::course::{Delivery, ExerciseAct};
use crate::browser::dom;
use crate::course::opened::Opened;
use crate::course::{CourseAct, assignment, source};

/// With more unanswered exercises than this, only their number is shown.
const TITLES_LIMIT: usize = 5;

/// Whether a teacher has led the student here: by a link, a course of their own or a learning platform.
fn has_teacher() -> bool {
    assignment::key().is_some()
        || assignment::is_assessment()
        || source::is_course_site()
        || dom::exists("html[data-embedded]")
        || !source::is_built_in()
}

/// The field for the student's name, and the buttons that save the open exercise. Without a teacher they are folded.
pub(crate) fn one_exercise(opened: &Opened, name: Option<&str>, act: &Callback<Act>) -> Html {
    let hand_in =
        |delivery| act.reform(move |_: MouseEvent| Act::Course(CourseAct::Exercise(ExerciseAct::HandIn(delivery))));
    let controls = html! {
        <key="hand-in">
            if let Some(warning) = streak_warning(opened) {
                <p key="warning" class="streak-warning" data-testid="submission-warning">{ warning }</p>
            }
            <NameField key="name" name={name.map(str::to_owned)} act={act.clone()} />
            <button key="download" data-testid="submission" onclick={hand_in(Delivery::Download)}>{ "Save the submission" }</button>
            <button key="text" data-testid="submission-text" onclick={hand_in(Delivery::Text)}>{ "Copy as text" }</button>
        </>
    };
    if has_teacher() {
        return controls;
    }
    let ontoggle = |event: Event| {
        let details = event.target_unchecked_into::<Element>();
        if details.has_attribute("open") {
            dom::show_end(&details);
        }
    };
    html! {
        <details key="hand-in" class="save-answers" {ontoggle}>
            <summary data-testid="save-answers">{ "Save or hand in" }</summary>
            <div class="button-row">{ controls }</div>
        </details>
    }
}

/// Says that the submission earns nothing while its streak is incomplete.
fn streak_warning(opened: &Opened) -> Option<String> {
    let (length, needed) = opened.open_streak().filter(|_| opened.standing.score().is_some_and(Score::is_zero))?;
    let missing = counted((needed - length).into(), "more variant");
    Some(format!("This submission earns 0 points. For the points, get {missing} right in a row."))
}

/// The controls in the map's footer. They promise only what the file holds.
pub(super) fn whole_course(course: &Course, progress: &Progress, learner: &Learner, act: &Callback<Act>) -> Html {
    let open = unanswered(course, progress, learner);
    let all = course.entries.len();
    if open.len() == all {
        return Html::default();
    }
    let hand_in = |delivery| act.reform(move |_: MouseEvent| Act::Course(CourseAct::HandInAll(delivery)));
    html! {
        <section class="hand-in" aria-label="Save or hand in">
            <p data-testid="hand-in-contents">
                { format!("One file with your answers to {} of {all} exercises.", all - open.len()) }
                if (1..=TITLES_LIMIT).contains(&open.len()) { { format!(" Not answered yet: {}.", titles(&open)) } }
            </p>
            <div class="button-row">
                <NameField key="name" name={progress.name(learner).map(str::to_owned)} act={act.clone()} />
                <button key="all" class={open.is_empty().then_some("next")} data-testid="hand-in-all" onclick={hand_in(Delivery::Download)}>{ "Save all answers" }</button>
                <button key="text" class="is-quiet" data-testid="hand-in-text" onclick={hand_in(Delivery::Text)}>{ "Copy as text" }</button>
            </div>
        </section>
    }
}

fn unanswered<'a>(course: &'a Course, progress: &Progress, learner: &Learner) -> Vec<&'a Entry> {
    course.entries.iter().filter(|entry| progress.standing(learner, &entry.id).answers().next().is_none()).collect()
}

/// The student's ID, and a warning about the answers that `grade --assignment-key` would refuse.
pub(super) fn under_assignment(course: &Course, progress: &Progress, learner: &Learner, act: &Callback<Act>) -> Html {
    let Some(notice) = assignment::notice(learner, act) else { return Html::default() };
    let mut foreign = unanswered(course, progress, learner);
    foreign.retain(|entry| progress.standing(learner, &entry.id).is_answered_elsewhere());
    html! {
        <>
            <>{ notice }</>
            if !foreign.is_empty() {
                <p class="alarm" data-testid="hand-in-foreign">
                    { format!("You answered these outside this assignment, so answer them again here: {}. ", titles(&foreign)) }
                    { "Your earlier answers stay saved." }
                </p>
            }
        </>
    }
}

fn titles(entries: &[&Entry]) -> String {
    entries.iter().map(|entry| format!("“{}”", entry.title)).collect::<Vec<_>>().join(", ")
}

#[derive(PartialEq, Properties)]
struct NameProps {
    name: Option<String>,
    act: Callback<Act>,
}

/// A component of its own, so that drawing the page again doesn't undo the typing.
#[component]
fn NameField(NameProps { name, act }: &NameProps) -> Html {
    let onchange = act.reform(|event: Event| {
        Act::Course(CourseAct::Exercise(ExerciseAct::Name(event.target_unchecked_into::<HtmlInputElement>().value())))
    });
    html! {
        <label class="field own-name"><span>{ "Your name (optional)" }</span>
            <input type="text" maxlength="80" autocomplete="name" placeholder="Your name" value={name.clone().unwrap_or_default()} data-testid="submission-name" {onchange} /></label>
    }
}

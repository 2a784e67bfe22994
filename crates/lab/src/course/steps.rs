//! The bar above an exercise, with its name and the buttons to leave it.

use replicarium_course::{Course, Kind};
use yew::prelude::*;

use crate::act::Act;
use crate::act::course::ExerciseAct;
use crate::course::CourseAct;
use crate::course::locked::Locked;
use crate::course::opened::{Opened, Step};

/// Whether a course numbers its lessons and challenges together.
fn is_mixed(course: &Course) -> bool {
    course.is_sequence() && course.lessons().count() < course.entries.len()
}

/// A label such as "Exercise 3 of 4", if the course numbers all its exercises together.
pub(crate) fn position_label(course: &Course, id: &str) -> Option<String> {
    if !is_mixed(course) {
        return None;
    }
    let index = course.entries.iter().position(|entry| entry.id == id)?;
    Some(format!("Exercise {} of {}", index + 1, course.entries.len()))
}

/// The bar. For a draft, it links back to the editor.
pub(crate) fn draw(
    opened: &Opened,
    course: Option<&Course>,
    is_draft: bool,
    is_in_lab: bool,
    act: &Callback<Act>,
) -> Html {
    let emit = |make: fn() -> CourseAct| act.reform(move |_: MouseEvent| Act::Course(make()));
    let exercise = &opened.exercise;
    let in_sequence = course.and_then(|course| position_label(course, &exercise.id));
    let back = if is_draft { "Back to the editor" } else { "Course map" };
    let place = match exercise.kind {
        Kind::Lesson => {
            let number = course.and_then(|course| {
                let index = course.lessons().position(|entry| entry.id == exercise.id)?;
                Some(format!("Lesson {} of {}", index + 1, course.lessons().count()))
            });
            return html! {
                <section key="lesson" class="lesson-head" aria-label="Toolbar" data-testid="steps">
                    <span>{ in_sequence.or(number).unwrap_or_else(|| "Lesson".to_owned()) }</span>
                    if opened.step != Step::Predict {
                        <button class="is-quiet" data-testid="again" onclick={emit(|| CourseAct::Exercise(ExerciseAct::Again))}>{ "Retake" }<span>{ " the lesson" }</span></button>
                    }
                    if opened.step >= Step::Why && exercise.another(0).is_some() {
                        <button class="is-quiet" data-testid="variant" onclick={emit(|| CourseAct::Variant)}>{ "Another variant" }</button>
                    }
                    <button class="is-quiet" data-testid="course-map" onclick={emit(|| CourseAct::Map)}>{ back }</button>
                </section>
            };
        }
        Kind::Build => "Build it",
        Kind::Break => "Break it",
        Kind::Diagnose => "Diagnose it",
        Kind::Order => "Order it",
    };
    if !is_in_lab {
        return html! {
            <section key="simple" class="lesson-head" aria-label="Toolbar" data-testid="steps">
                <span>{ format!("{} · {place}", in_sequence.as_deref().unwrap_or("Challenge")) }</span>
                <button class="is-quiet" data-testid="course-map" onclick={emit(|| CourseAct::Map)}>{ back }</button>
                <button data-testid="open-lab" onclick={emit(|| CourseAct::InLab(true))}>{ "Solve in the lab" }</button>
            </section>
        };
    }
    html! {
        <nav key="challenge" class="lesson-bar" aria-label="Challenge" data-testid="steps">
            <span key="place" class="place">{ place }</span>
            <span key="title" class="exercise-title">{ &exercise.title }</span>
            <span key="minutes" class="minutes">{ format!("about {} min", exercise.minutes) }</span>
            if exercise.kind.is_of_questions() {
                <Locked key="locked" />
            }
            <button key="map" data-testid="course-map" onclick={emit(|| CourseAct::Map)}>{ back }</button>
            <button key="simple" data-testid="close-lab" onclick={emit(|| CourseAct::InLab(false))}>{ "Simple view" }</button>
            <button key="leave" data-testid="course-leave" onclick={emit(|| CourseAct::Leave)}>{ "Leave" }</button>
        </nav>
    }
}

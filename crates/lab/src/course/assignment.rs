//! Which variant a student starts with: a random one, the first one, or the one that an assignment gives to their ID.

use replicarium_course::Exercise;
use replicarium_course::progress::{Learner, Standing};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::Act;
use crate::act::course::CourseAct;
use crate::browser::dom::{self, parameter};

/// Random seeds are below this, so that one can be read aloud.
const SEEDS: f64 = 100_000.0;
const ID_LIMIT_CHARACTERS: usize = 80;

/// The key in `?assignment=KEY`.
pub(crate) fn key() -> Option<String> {
    parameter("assignment")
}

/// Whether the address has `?feedback=assessment`, so that a challenge gives no hints and no advice.
pub(crate) fn is_assessment() -> bool {
    parameter("feedback").as_deref() == Some("assessment")
}

/// A student ID as it is stored; `None` if nothing was typed.
pub(crate) fn student_id(typed: &str) -> Option<String> {
    Some(typed.trim().chars().take(ID_LIMIT_CHARACTERS).collect::<String>()).filter(|id| !id.is_empty())
}

/// The student's ID under an assignment: the one in the address, or else the one that was typed.
pub(crate) fn student(typed: Option<&str>) -> Option<String> {
    key()?;
    student_id(parameter("student").as_deref().or(typed)?)
}

#[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is below SEEDS")]
pub(crate) fn random_seed() -> u64 {
    (dom::random() * SEEDS) as u64
}

/// The seed with which an exercise opens, given the student's progress in it.
pub(crate) fn seed(exercise: &Exercise, standing: &Standing) -> u64 {
    let is_first = parameter("variant").as_deref() == Some("first");
    standing.opening_seed(exercise).unwrap_or_else(|| if is_first { exercise.first_seed } else { random_seed() })
}

/// The form that asks for the student's ID.
pub(crate) fn form(typed: Option<&str>, act: &Callback<Act>) -> Html {
    let field = NodeRef::default();
    let onsubmit = {
        let field = field.clone();
        act.reform(move |event: SubmitEvent| {
            event.prevent_default();
            Act::Course(CourseAct::Student(field.cast::<HtmlInputElement>().map_or_default(|field| field.value())))
        })
    };
    html! {
        <main key="student" class="student">
            <form {onsubmit}>
                <h1>{ "Enter your student ID" }</h1>
                <p>{ "Each student gets a different variant of this assignment. Use the ID that your teacher has on the class list. It is saved in this browser and in your submission." }</p>
                <label>{ "Student ID" }
                    <input ref={field} type="text" required=true maxlength={ID_LIMIT_CHARACTERS.to_string()} autocomplete="off" placeholder={typed.map(str::to_owned)} data-testid="student-id" /></label>
                <button class="next" type="submit" data-testid="student-submit">{ "Start" }</button>
            </form>
        </main>
    }
}

/// The line that says whose work this is, and warns if the address has lost the assignment's key.
pub(crate) fn notice(learner: &Learner, act: &Callback<Act>) -> Option<Html> {
    let student = learner.student()?;
    if !learner.is_assigned() {
        return Some(html! {
            <p key="assignment" class="origin alarm" data-testid="outside-assignment">
                { format!("This browser holds work that the student ID {student} did for an assignment. ") }
                { "New answers count for it only if you open your teacher's link, which this page is not." }
            </p>
        });
    }
    let onclick = act.reform(|_: MouseEvent| Act::Course(CourseAct::AskStudent));
    Some(html! {
        <p key="assignment" class="origin" data-testid="assignment">
            { format!("You are working under the student ID {student}. ") }
            if parameter("student").is_none() { <button class="link" data-testid="student-change" {onclick}>{ "Change the ID" }</button> }
        </p>
    })
}

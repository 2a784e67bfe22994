//! A course's workshop task: the workshop's own page in a frame. `static/workshop/course.js` is the other half.

use gloo::events::EventListener;
use replicarium_course::progress::Standing;
use replicarium_course::{CriterionGrade, Entry, Exercise, Finding, Grade, Remark};
use serde::Deserialize;
use wasm_bindgen::JsCast as _;
use web_sys::CustomEvent;
use yew::prelude::*;

use crate::act::Act;
use crate::browser::dom;
use crate::course::{CourseAct, address, assignment, next_exercise_label};
use crate::labels::Shared;

/// What the frame reports once it has checked the code.
#[derive(Deserialize)]
pub(crate) struct Checked {
    pub(crate) source: String,
    criteria: Vec<CheckResult>,
}

#[derive(Deserialize)]
struct CheckResult {
    passed: bool,
    score: u32,
    found: String,
    advice: String,
}

impl Checked {
    pub(crate) fn grade(self, exercise: &Exercise, name: Option<String>) -> Grade {
        let score = self.criteria.iter().map(|result| result.score).sum();
        let criteria = exercise.criteria.iter().zip(self.criteria).map(|(criterion, result)| CriterionGrade {
            id: criterion.id.clone(),
            title: criterion.title.clone(),
            score: result.score,
            maximum: criterion.points,
            passed: result.passed,
            feedback: result.advice,
            finding: Finding::from_iter([Remark::check(&result.found)]),
            found: result.found,
        });
        Grade {
            exercise: exercise.id.clone(),
            title: exercise.title.clone(),
            seed: exercise.seed,
            name,
            score,
            maximum: exercise.maximum(),
            passed: score == exercise.maximum(),
            refusal: None,
            criteria: criteria.collect(),
            notes: Vec::new(),
        }
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) exercise: Shared<Exercise>,
    /// The task's number in its course, as a label.
    pub(crate) position: Option<String>,
    pub(crate) drafts_scope: Option<String>,
    pub(crate) drafts_student: Option<String>,
    pub(crate) standing: Standing,
    pub(crate) name: Option<String>,
    pub(crate) next_exercise: Option<Entry>,
    /// Shown below the toolbar.
    pub(crate) notices: Html,
    pub(crate) act: Callback<Act>,
}

/// The parameters that the frame inherits. `static/site/platform-links.js` explains `platform`.
fn frame_query() -> String {
    let mut parameters = Vec::new();
    if assignment::is_assessment() {
        parameters.push("feedback=assessment".to_owned());
    }
    if let Some(platform) = dom::parameter("platform") {
        parameters.push(format!("platform={}", js_sys::encode_uri_component(&platform)));
    }
    if parameters.is_empty() { String::new() } else { format!("?{}", parameters.join("&")) }
}

#[component]
pub(crate) fn WorkshopTask(props: &Props) -> Html {
    let Props { exercise, position, drafts_scope, drafts_student, standing, name, next_exercise, notices, act } = props;
    use_effect_with(act.clone(), |act| {
        let act = act.clone();
        let report = move |event: &Event| {
            if let Some(json) = event.dyn_ref::<CustomEvent>().and_then(|event| event.detail().as_string()) {
                act.emit(Act::Course(CourseAct::CodeChecked(json)));
            }
        };
        let listener = dom::window().map(|window| EventListener::new(&window, "replicarium-checked", report));
        move || drop(listener)
    });
    let summary = standing.score().map_or_else(
        || "Your code counts once you press “Try to break it”.".to_owned(),
        |score| format!("Your best code has {score}, and counts for the course."),
    );
    let code = standing.best_submission(None).and_then(|best| best.code());
    let query = frame_query();
    html! {
        <div class="page on-lesson">
            <div class="top">
                <section class="lesson-head" aria-label="Toolbar" data-testid="steps">
                    <span>{ position.as_deref().unwrap_or("Challenge · Program it") }</span>
                    <button data-testid="course-map" onclick={act.reform(|_| Act::Course(CourseAct::Map))}>{ "All exercises" }</button>
                </section>
                { notices.clone() }
                <p class="workshop-standing" role="status" data-testid="workshop-standing">
                    { summary }{ " " }
                    if let Some(entry) = next_exercise {
                        <a href={address(Some(&entry.id))} data-testid="onward">{ next_exercise_label(entry) }</a>
                    }
                </p>
            </div>
            <iframe class="workshop-frame" title={exercise.title.clone()} data-testid="workshop" allow="clipboard-write"
                data-id={exercise.id.clone()} data-exercise={exercise.source.to_string()} data-code={code} data-name={name.clone()}
                data-course={drafts_scope.clone()} data-learner={drafts_student.clone()} src={format!("workshop/index.html{query}#{}", exercise.id)} />
        </div>
    }
}

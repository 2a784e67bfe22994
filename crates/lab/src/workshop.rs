//! The functions that `static/workshop/worker.js` calls. Results are JSON, and errors are sentences.

use std::sync::Arc;

use replicarium_consistency::Verdict;
use replicarium_course::{
    Attempt, Criterion, Exercise, ExerciseError, Grading, Secret, Submission, code_of, code_overrides,
};
use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand};
use replicarium_session::{InterpreterTimeouts, Session};
use replicarium_table::opening::NOT_LOADED;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;

use crate::parts::part;

#[derive(Clone, Copy)]
struct Checks {
    start: fn(&mut WorkshopExercise, &str, bool) -> Result<(), String>,
    step: fn(&mut Grading) -> Result<Option<usize>, String>,
    finish: fn(Grading) -> String,
}

part!(CHECKS: Checks in grading = Checks { start, step, finish });

/// Downloads what grading needs. Returns whether that has arrived.
#[wasm_bindgen(js_name = loadChecks)]
pub async fn load_checks() -> bool {
    CHECKS.load().await.is_ok()
}

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
fn text(error: impl ToString) -> String {
    error.to_string()
}

/// The interpreter remembers a timeout, so on the page only a reload tries the same code again.
fn grading_error(error: ExerciseError) -> String {
    match error {
        ExerciseError::OutOfTime => {
            format!("Your code was {error}. Reload the page before you try the same code again.")
        }
        other => text(other),
    }
}

/// The link to the start of a run, and the first error of its handlers.
fn outcome(session: &Session) -> Value {
    let error = session.violations().first().map(|violation| &violation.sentence);
    let mut rewound = session.clone();
    rewound.seek(session.start());
    json!({ "link": rewound.to_link(), "error": error })
}

/// One exercise of the workshop.
#[wasm_bindgen]
pub struct WorkshopExercise {
    exercise: Exercise,
    grading: Option<Grading>,
}

#[wasm_bindgen]
impl WorkshopExercise {
    /// Reads an exercise's file.
    #[wasm_bindgen(constructor)]
    pub fn new(file: &str, source: &str) -> Result<Self, String> {
        Ok(Self { exercise: Exercise::parse(file, source).map_err(text)?, grading: None })
    }

    /// The exercise as the page shows it, in JSON.
    pub fn description(&self) -> String {
        let Exercise { title, text, hints, criteria, scenario, .. } = &self.exercise;
        let check = |one: &Criterion| json!({ "title": one.title, "maximum": one.points, "already": one.already });
        let criteria: Value = criteria.iter().map(check).collect();
        let condition = self.exercise.condition_for_points();
        json!({ "title": title, "text": text, "hints": hints, "criteria": criteria, "condition": condition, "starter": code_of(scenario) })
            .to_string()
    }

    /// Plays the exercise's own scenario with this code.
    pub fn run(&self, source: &str) -> Result<String, String> {
        let scenario = self.exercise.varied(&code_overrides(source)).map_err(text)?;
        let timeouts = InterpreterTimeouts::watch();
        let mut result = outcome(&Attempt::run(&scenario, self.exercise.seed, &[]).session);
        result["isOutOfTime"] = timeouts.have_occurred().into();
        Ok(result.to_string())
    }

    /// The file to hand in.
    pub fn submission(&self, source: &str, name: Option<String>) -> Option<String> {
        Submission { name, ..Submission::with_code(&self.exercise, source) }.saved_text()
    }

    /// Starts to grade this code.
    #[wasm_bindgen(js_name = startGrading)]
    pub fn start_grading(&mut self, source: &str, is_assessment: Option<bool>) -> Result<(), String> {
        (CHECKS.get().ok_or(NOT_LOADED)?.start)(self, source, is_assessment == Some(true))
    }

    /// Does one slice of grading. Returns the number of criteria that are done, or none at the end.
    #[wasm_bindgen(js_name = stepGrading)]
    pub fn step_grading(&mut self) -> Result<Option<usize>, String> {
        let Some(grading) = &mut self.grading else { return Ok(None) };
        (CHECKS.get().ok_or(NOT_LOADED)?.step)(grading)
    }

    /// How far the search is, in a few words, if one is at work.
    #[wasm_bindgen(js_name = searchProgress)]
    pub fn search_progress(&self) -> Option<String> {
        Some(match self.grading.as_ref()?.search_progress()? {
            (_, true) => "Found a failure, and making it shorter".to_owned(),
            (progress, false) => format!("Tried {} of {} schedules", progress.done, progress.total),
        })
    }

    /// The result of each criterion, with a link to the run that fails it.
    #[wasm_bindgen(js_name = finishGrading)]
    pub fn finish_grading(&mut self) -> Option<String> {
        Some((CHECKS.get()?.finish)(self.grading.take()?))
    }
}

fn start(task: &mut WorkshopExercise, source: &str, is_assessment: bool) -> Result<(), String> {
    let submission = Submission::with_code(&task.exercise, source);
    let grading = Grading::new(&task.exercise, &submission, &Secret::default()).map_err(grading_error)?;
    task.grading = Some(grading.assessing(is_assessment));
    Ok(())
}

fn step(grading: &mut Grading) -> Result<Option<usize>, String> {
    Ok(grading.step().map_err(grading_error)?.map(|progress| progress.done))
}

fn finish(mut grading: Grading) -> String {
    let runs = grading.take_counterexamples();
    let grade = grading.finish();
    let criteria = grade.criteria.iter().map(|one| {
        let run = runs.iter().find(|(id, _)| *id == one.id).map(|(_, run)| &run.session);
        json!({
            "title": one.title,
            "passed": one.passed,
            "found": one.found,
            "score": one.score,
            "maximum": one.maximum,
            "advice": one.feedback,
            "run": run.map(outcome),
            "isFind": run.is_some() && one.id == "search",
        })
    });
    criteria.collect::<Value>().to_string()
}

/// The code in a link; none if its protocol is built in.
#[wasm_bindgen(js_name = workshopSource)]
pub fn workshop_source(link: &str) -> Result<Option<String>, String> {
    Ok(code_of(Session::from_link(link).map_err(text)?.scenario()))
}

/// Repeats the faults and requests of a search's find with other code. The result has a `failure` if it still fails.
#[wasm_bindgen(js_name = workshopRepeat)]
pub fn workshop_repeat(link: &str, source: &str) -> Result<String, String> {
    let found = Session::from_link(link).map_err(text)?;
    let original = found.scenario();
    // Changed code has different timing, so the last requests get time to finish. The steps described the old code.
    let patience = original.settings.clients.iter().map(|client| client.time_out).max().unwrap_or_default();
    let until = format!("\"{} us\"", (original.until + patience + patience).as_micros());
    let story = "\"The faults and requests of an earlier find, with other code.\"";
    let changes = [("until", until.as_str()), ("step", "[]"), ("expect", "[]"), ("story", story), ("teaches", story)];
    let mut overrides = code_overrides(source);
    overrides.extend(changes.map(|(key, value)| Override { key: key.to_owned(), value: value.to_owned() }));
    let scenario = Scenario::parse_with(&original.file_name(), &original.source, &overrides).map_err(text)?;
    let session = Attempt::run(&Arc::new(scenario), found.seed(), &[]).session;
    let keys = session.consistency().report.keys;
    let anomaly =
        keys.iter().find_map(|key| if let Verdict::No(blame) = &key.verdict { Some(&blame.sentence) } else { None });
    // A find without an expectation is an outage. It ends with the request that failed, unless it needed no fault.
    let time = |timed: &TimedCommand| session.start() + timed.at.since(Time::ZERO);
    let view = session.view();
    let is_served = |at: Time| {
        view.operations.iter().filter(move |one| one.started == at).map(|one| session.failure(one.id).is_none())
    };
    let outage = if !original.expectations.is_empty() {
        None
    } else if original.plan.iter().any(|timed| timed.command.is_fault()) {
        let is_down = original.plan.last().is_some_and(|last| !is_served(time(last)).any(|is| is));
        is_down.then_some("The last request fails, although all faults have ended.")
    } else {
        // A server may refuse a request that is only for it.
        let pinned =
            original.plan.iter().filter(|timed| matches!(timed.command, Command::ByClient { via: Some(_), .. }));
        let failed =
            view.operations.iter().filter(|one| one.started >= session.start() && session.failure(one.id).is_some());
        (failed.count() > pinned.count()).then_some("A request fails, although there is no fault.")
    };
    let mut result = outcome(&session);
    let outage = outage.map(str::to_owned);
    result["failure"] = result["error"].as_str().map(str::to_owned).or(anomaly.cloned()).or(outage).into();
    Ok(result.to_string())
}

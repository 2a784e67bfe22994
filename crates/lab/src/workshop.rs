//! What the workshop's worker calls: `static/workshop/worker.js`. Results are JSON, and errors are sentences.

use std::sync::Arc;

use replicarium_consistency::Verdict;
use replicarium_course::{Attempt, Exercise, Grading, Secret, Submission};
use replicarium_engine::sim::Time;
use replicarium_scenario::{Override, Scenario, toml_string};
use replicarium_session::Session;
use serde_json::{Value, json};
use wasm_bindgen::prelude::*;

const SOURCE: &str = "protocol.source";

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
fn text(error: impl ToString) -> String {
    error.to_string()
}

fn with_source(source: &str) -> Vec<Override> {
    vec![Override { key: SOURCE.to_owned(), value: toml_string(source) }]
}

fn source_of(scenario: &Scenario) -> Option<String> {
    let value = scenario.settings.policy.value("source").filter(|_| scenario.settings.needs_interpreter())?;
    serde_json::from_str(&value.to_string()).ok()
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

    /// What the page shows of it.
    pub fn description(&self) -> String {
        let Exercise { title, text, hints, criteria, scenario, .. } = &self.exercise;
        let criteria: Vec<&String> = criteria.iter().map(|criterion| &criterion.title).collect();
        json!({ "title": title, "text": text, "hints": hints, "criteria": criteria, "starter": source_of(scenario) })
            .to_string()
    }

    /// Plays the exercise's own scenario with this code.
    pub fn run(&self, source: &str) -> Result<String, String> {
        let scenario = self.exercise.varied(&with_source(source)).map_err(text)?;
        Ok(outcome(&Attempt::run(&scenario, self.exercise.seed, &[]).session).to_string())
    }

    /// The file to hand in.
    pub fn submission(&self, source: &str, name: Option<String>) -> Option<String> {
        Submission { name, overrides: with_source(source), ..Submission::new(&self.exercise) }.text()
    }

    /// Starts to grade this code.
    #[wasm_bindgen(js_name = startGrading)]
    pub fn start_grading(&mut self, source: &str) -> Result<(), String> {
        let submission = Submission { overrides: with_source(source), ..Submission::new(&self.exercise) };
        self.grading = Some(Grading::new(&self.exercise, &submission, &Secret::default()).map_err(text)?);
        Ok(())
    }

    /// Does one slice of grading. Returns the number of criteria that are done, or none at the end.
    #[wasm_bindgen(js_name = stepGrading)]
    pub fn step_grading(&mut self) -> Result<Option<usize>, String> {
        let Some(grading) = &mut self.grading else { return Ok(None) };
        Ok(grading.step().map_err(text)?.map(|progress| progress.done))
    }

    /// The result of each criterion, with a link to the run that fails it.
    #[wasm_bindgen(js_name = finishGrading)]
    pub fn finish_grading(&mut self) -> Option<String> {
        let mut grading = self.grading.take()?;
        let runs = grading.take_counterexamples();
        let grade = grading.finish();
        let criteria = grade.criteria.iter().map(|one| {
            let run = runs.iter().find(|(id, _)| *id == one.id).map(|(_, run)| &run.session);
            json!({
                "title": one.title,
                "passed": one.passed,
                "found": one.found,
                "advice": if one.passed { "" } else { &one.feedback },
                "run": run.map(outcome),
                "isFind": run.is_some_and(|run| !run.steps().is_empty()),
            })
        });
        Some(criteria.collect::<Value>().to_string())
    }
}

/// The code in a link; none if its protocol is built in.
#[wasm_bindgen(js_name = workshopSource)]
pub fn workshop_source(link: &str) -> Result<Option<String>, String> {
    Ok(source_of(Session::from_link(link).map_err(text)?.scenario()))
}

/// Repeats the faults and requests of a search's find with other code. The result has a `failure` if it still fails.
#[wasm_bindgen(js_name = workshopRepeat)]
pub fn workshop_repeat(link: &str, source: &str) -> Result<String, String> {
    let found = Session::from_link(link).map_err(text)?;
    let original = found.scenario();
    // Other code takes other times, so the last requests get the time to end. The steps told of the old code.
    let patience = original.settings.clients.iter().map(|client| client.time_out).max().unwrap_or_default();
    let until = format!("\"{} us\"", (original.until + patience + patience).as_micros());
    let told = "\"The faults and requests of an earlier find, with other code.\"";
    let changes = [("until", until.as_str()), ("step", "[]"), ("expect", "[]"), ("story", told), ("teaches", told)];
    let mut overrides = with_source(source);
    overrides.extend(changes.map(|(key, value)| Override { key: key.to_owned(), value: value.to_owned() }));
    let scenario = Scenario::parse_with(&original.file_name(), &original.source, &overrides).map_err(text)?;
    let session = Attempt::run(&Arc::new(scenario), found.seed(), &[]).session;
    let keys = session.consistency().report.keys;
    let anomaly =
        keys.iter().find_map(|key| if let Verdict::No(blame) = &key.verdict { Some(&blame.sentence) } else { None });
    // A find without an expectation is an outage, which ends with the request that failed.
    let last =
        original.plan.last().map_or(Time::ZERO, |timed| timed.at).since(Time::ZERO) + session.start().since(Time::ZERO);
    let view = session.view();
    let mut probes = view.operations.iter().filter(|one| one.started.since(Time::ZERO) >= last);
    let is_down = original.expectations.is_empty() && !probes.any(|one| session.failure(one.id).is_none());
    let mut result = outcome(&session);
    let outage = is_down.then(|| "The last request fails, although all faults have ended.".to_owned());
    result["failure"] = result["error"].as_str().map(str::to_owned).or(anomaly.cloned()).or(outage).into();
    Ok(result.to_string())
}

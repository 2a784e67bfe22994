//! The built-in exercises are valid, and the course lists all of them.

use std::sync::OnceLock;

use replicarium_course::{BUILT_IN, Exercise, Linting, Manuscript, Submission};
use wasm_bindgen_test::wasm_bindgen_test;

#[cfg(not(target_arch = "wasm32"))]
mod credit;
#[cfg(not(target_arch = "wasm32"))]
mod designs;
#[cfg(not(target_arch = "wasm32"))]
mod files;
#[cfg(not(target_arch = "wasm32"))]
mod guessing;
#[cfg(not(target_arch = "wasm32"))]
mod lessons;
#[cfg(not(target_arch = "wasm32"))]
mod prerequisites;
mod rules;
#[cfg(not(target_arch = "wasm32"))]
mod safety;
#[cfg(not(target_arch = "wasm32"))]
mod searched;
#[cfg(not(target_arch = "wasm32"))]
mod stated_numbers;
#[cfg(not(target_arch = "wasm32"))]
mod tasks;

fn all() -> Vec<Exercise> {
    static PARSED: OnceLock<Vec<Exercise>> = OnceLock::new();
    let parse = |(id, text): &(&str, &str)| Exercise::parse(&format!("{id}.toml"), text).expect("it reads well");
    PARSED.get_or_init(|| BUILT_IN.iter().map(parse).collect()).clone()
}

/// Solutions pass, wrong attempts fail exactly their listed criteria, and each variant of a question has one right
/// answer.
#[wasm_bindgen_test(unsupported = test)]
#[ignore = "slow"]
fn every_exercise_passes_the_lint() {
    let is_known = |id: &str| BUILT_IN.iter().any(|(known, _)| *known == id);
    let complaints = crate::parallel::map(all(), |exercise| {
        let mut complaints = Vec::new();
        let mut linting = Linting::new(exercise.clone(), &is_known);
        // The search of neighbouring designs takes most of the time. `tests/cli/fairness.rs` tests that search.
        if !crate::depth::is_deep() {
            linting = linting.without_neighbours();
        }
        while linting.step().is_some() {}
        let found = linting.finish();
        assert!(found.graded > 0, "{}: nothing was graded", exercise.id);
        complaints.extend(found.complaints.iter().map(|one| format!("{}: {}: {}", exercise.id, one.part, one.message)));
        complaints
    });
    let complaints = complaints.concat();
    assert!(complaints.is_empty(), "{}", complaints.join("\n"));
}

/// Opening an exercise in the editor and saving it again doesn't change it.
#[wasm_bindgen_test]
fn every_exercise_round_trips_through_the_editor() {
    for exercise in all() {
        let manuscript = Manuscript::read(&exercise.file, &exercise.source).expect("it is TOML");
        let written = manuscript.text();
        for seed in [exercise.seed, 7] {
            let before = exercise.drawn(seed).expect("it reads well");
            let after = Exercise::parse(&exercise.file, &written).and_then(|after| after.drawn(seed));
            let after = after.unwrap_or_else(|error| panic!("{error}\n{written}"));
            assert_eq!(Exercise { source: before.source.clone(), ..after }, before, "{written}");
        }
    }
}

/// Three servers and one client. Writes continue under any single fault, except a cut of the client's own link.
const KEPT: &str = r#"version = 1
kind = "build"
title = "Writes go on"
summary = "One line."
goal = "One sentence."
minutes = 5
text = "Text."

[scenario]
name = "ack-all-window"

[allow]
settings = ["policy"]
because = "Only the rules."

[limits]
time = "1 s"

[[criterion]]
id = "goes-on"
title = "No single fault stops writes"
audit = { time = "1 s", keeps = ["writes"], faults = 1 }
"#;

#[wasm_bindgen_test(unsupported = test)]
fn a_clients_own_link_counts_only_on_request() {
    let graded = |text: &str| {
        let exercise = Exercise::parse("kept.toml", text).expect("it reads well");
        exercise.check_try(&Submission::new(&exercise)).expect("it can be graded")
    };
    let whole = graded(KEPT);
    assert!(whole.passed, "{:?}", whole.criteria);
    let each = graded(&KEPT.replace("faults = 1", "faults = 1, own_links = true"));
    assert!(!each.passed && each.criteria[0].told().contains("C1"), "{:?}", each.criteria);
}

#[wasm_bindgen_test(unsupported = test)]
fn nothing_counts_after_the_time_is_up() {
    let text = KEPT.replace("settings = [\"policy\"]", "commands = [\"kill\"]");
    let exercise = Exercise::parse("kept.toml", &text).expect("it reads well");
    for (time, is_allowed) in [("1 s", true), ("1001 ms", false)] {
        let text = format!(
            "{}\n[[at]]\ntime = \"{time}\"\nkill = \"S3\"\n",
            Submission::new(&exercise).text().expect("it has one")
        );
        let submission = Submission::read("a.toml", &text).expect("it reads well");
        let refusal = exercise.check_try(&submission).expect("it can be graded").refusal.unwrap_or_default();
        assert_eq!(!refusal.contains("commands may be given up to 1.000 s here"), is_allowed, "{refusal}");
    }
}

//! Rules for every exercise: its variants differ, doing nothing scores nothing, and the lint enforces that.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_course::{Attempt, Exercise, Grade, Kind, Submission, lint};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{KEPT, all};

/// Students can't share an answer key: almost every seed gives a different variant, and no answer is nearly always
/// right.
#[wasm_bindgen_test(unsupported = test)]
#[ignore = "slow"]
fn there_is_no_key_to_copy() {
    const SEEDS: usize = 60;
    crate::parallel::for_each(
        all().into_iter().filter(|exercise| matches!(exercise.kind, Kind::Diagnose | Kind::Order)),
        |exercise| {
            let variants: Vec<Exercise> =
                (100..).take(SEEDS).map(|seed| exercise.drawn(seed).expect("it reads well")).collect();
            let wording = |one: &Exercise| format!("{}{:?}{:?}", one.text, one.questions, one.scenario.plan);
            let different: BTreeSet<String> = variants.iter().map(wording).collect();
            assert!(different.len() > SEEDS * 9 / 10, "{}: {} of {SEEDS} differ", exercise.id, different.len());
            let mut answers: BTreeMap<String, usize> = BTreeMap::new();
            for variant in &variants {
                let own = Attempt::run(&variant.scenario, variant.seed, &[]);
                let first = variant.questions.first().expect("it asks something");
                let right = first.right(variant, &own).expect("it can be judged");
                *answers.entry(first.solution(&right).expect("one is right")).or_default() += 1;
            }
            assert!(answers.values().all(|often| *often < SEEDS * 4 / 5), "{}: {answers:?}", exercise.id);
        },
    );
}

#[wasm_bindgen_test]
fn an_empty_submission_scores_zero() {
    for exercise in all() {
        let grade = exercise.check_try(&Submission::new(&exercise)).expect("it can be graded");
        assert_eq!(grade.score, 0, "{}: {:?}", exercise.id, grade.criteria);
    }
}

/// An exercise with one criterion that needs an action, and one that holds if the student does nothing.
fn two_sided(mark: &str) -> Exercise {
    let text = KEPT.replace("settings = [\"policy\"]", "commands = [\"write\"]");
    let text = text.replace("id = \"goes-on\"\n", &format!("id = \"goes-on\"\n{mark}"));
    let written = "\n[[criterion]]\nid = \"written\"\ntitle = \"The notes are changed\"\nbecause = \"Nobody wrote.\"\n\
                   expect = [{ file = \"notes.txt\", text = \"New.\", server = \"S1\" }]\n";
    Exercise::parse("kept.toml", &(text + written)).expect("it reads well")
}

fn graded(exercise: &Exercise, commands: &str) -> Grade {
    let text = Submission::new(exercise).text().expect("it has one") + commands;
    exercise.check_try(&Submission::read("a.toml", &text).expect("it reads well")).expect("it can be graded")
}

const WRITE: &str = "\n[[at]]\ntime = \"0.5 s\"\nwrite = { file = \"notes.txt\", text = \"New.\" }\n";

#[wasm_bindgen_test(unsupported = test)]
fn a_criterion_that_already_holds_scores_only_with_the_others() {
    let exercise = two_sided("already = true\n");
    let points = |grade: &Grade| grade.criteria.iter().map(|one| (one.passed, one.score)).collect::<Vec<_>>();
    let undone = graded(&exercise, "");
    assert_eq!(points(&undone), [(true, 0), (false, 0)]);
    assert!(undone.criteria[0].told().starts_with("This counts only once you also meet “"), "{:?}", undone.criteria);
    // The reason comes first, and then the finding.
    assert!(undone.criteria[1].told().starts_with("Nobody wrote. notes.txt on S1 contains "), "{:?}", undone.criteria);
    let done = graded(&exercise, WRITE);
    assert_eq!((points(&done), done.passed), (vec![(true, 1), (true, 1)], true));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_lint_finds_criteria_that_hold_without_any_action() {
    let of = |mark| lint(&two_sided(mark), &|_| true).complaints;
    let says = |mark, part: &str, said: &str| of(mark).iter().any(|one| one.part == part && one.message.contains(said));
    assert!(says("", "criterion goes-on", "it holds when nothing is done"), "{:?}", of(""));
    assert!(!says("already = true\n", "criterion goes-on", "it holds"), "{:?}", of("already = true\n"));
    let wrong = two_sided("").source.replace("id = \"written\"\n", "id = \"written\"\nalready = true\n");
    let wrong = lint(&Exercise::parse("kept.toml", &wrong).expect("it reads well"), &|_| true).complaints;
    let is_told = wrong.iter().any(|one| one.part == "criterion written" && one.message.contains("does not hold"));
    assert!(is_told, "{wrong:?}");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_refusal_is_reported_once() {
    let exercise = two_sided("");
    let refused = graded(&exercise, "\n[[at]]\ntime = \"0.5 s\"\nkill = \"S1\"\n");
    let refusal = refused.refusal.as_deref().unwrap_or_default();
    assert!(refusal.starts_with("Nothing is graded: the command kill is locked"), "{refusal}");
    assert!(refused.criteria.iter().all(|one| !one.passed && one.told().is_empty()), "{:?}", refused.criteria);
}

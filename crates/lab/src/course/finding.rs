//! What a criterion found, worded as the page shows it.

use std::collections::BTreeMap;

use replicarium_course::{Counterexample, Exercise, Grade, Kind, Submission};
use replicarium_player::moments::in_caption_words;

use crate::course::rounding::rounded;

/// One plain reason, and the rest.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Finding {
    pub(super) reason: String,
    pub(super) details: String,
}

impl Finding {
    /// The grader puts its reason first, after the name of the run if a challenge has several.
    pub(super) fn of(found: &str) -> Self {
        let found = rounded(found);
        let is_run = |(run, _): &(&str, &str)| run.starts_with("In a rerun with") || *run == "In your own run";
        let (run, found) = found.split_once(": ").filter(is_run).unwrap_or(("", &found));
        // The criterion's title already states this goal.
        let found = &without_fault_count(found).replace(" The goal is to lose one.", "");
        let is_quoted = |end: usize| found[..end].rfind('“') > found[..end].rfind('”');
        let mut ends = found.match_indices(". ").map(|(end, _)| end + 1).filter(|end| !is_quoted(*end));
        let end = ends.nth(usize::from(begins_with_outcome(found)));
        let (reason, rest) = found.split_at(end.unwrap_or(found.len()));
        let rerun = run.strip_prefix("In a rerun").map(|settings| format!(" This was a rerun{settings}."));
        Self { reason: reason.to_owned(), details: format!("{rest}{}", rerun.unwrap_or_default()).trim().to_owned() }
    }
}

/// Whether the first sentence says only what happened, and leaves the reason to the second.
fn begins_with_outcome(found: &str) -> bool {
    found.starts_with("An acknowledged write to ") || found.starts_with("No files lost ")
}

/// The search counts its faults from those of the criterion, which the student doesn't see.
fn without_fault_count(found: &str) -> String {
    match found.split_once(", an acknowledged write to ") {
        Some((count, rest)) if count.starts_with("With ") && count.trim_end_matches('s').ends_with(" fault") => {
            format!("An acknowledged write to {rest}")
        }
        _ => found.to_owned(),
    }
}

/// Names writes and clients as the captions do, in every finding that is about one run.
pub(super) fn use_caption_words(
    grade: &mut Grade,
    exercise: &Exercise,
    submission: &Submission,
    counterexamples: &BTreeMap<String, Counterexample>,
) {
    for (criterion, graded) in exercise.criteria.iter().zip(&mut grade.criteria) {
        let is_own_run = exercise.kind == Kind::Break && graded.passed && criterion.seeds.is_none();
        let run = match counterexamples.get(&criterion.id) {
            Some(run) => Some(run.session.clone()),
            None if is_own_run => exercise.graded_run(submission, criterion).ok(),
            None => None,
        };
        if let Some(run) = run {
            graded.found = in_caption_words(&graded.found, &run);
        }
    }
}

#[cfg(test)]
mod tests {
    use replicarium_course::{Grading, Secret, text_of};

    use super::*;

    #[test]
    fn the_reason_is_one_sentence_and_the_rerun_is_a_detail() {
        let Finding { reason, details } = Finding::of("In a rerun with acks = 1: “Hi. Ann” was lost. S1 had it.");
        assert_eq!((&*reason, &*details), ("“Hi. Ann” was lost.", "S1 had it. This was a rerun with acks = 1."));
        assert_eq!(Finding::of("At 1 s: It failed.").reason, "At 1 s: It failed.");
    }

    #[test]
    fn a_loss_that_the_search_found_comes_with_its_cause() {
        let found = Finding::of("With 2 further faults, an acknowledged write to a is lost. Only S1 had it. S1 died.");
        assert_eq!(found.reason, "An acknowledged write to a is lost. Only S1 had it.");
    }

    #[test]
    fn a_result_names_a_write_by_its_text() {
        let exercise = Exercise::parse("lose-an-ok.toml", text_of("lose-an-ok").unwrap()).unwrap();
        let found = |trial| {
            let submission = Submission::of(&exercise, trial);
            let mut grading = Grading::new(&exercise, &submission, &Secret::default()).unwrap();
            while grading.step().unwrap().is_some() {}
            let counterexamples = grading.take_counterexamples().into_iter().collect();
            let mut grade = grading.finish();
            use_caption_words(&mut grade, &exercise, &submission, &counterexamples);
            Finding::of(&grade.criteria[0].found)
        };
        assert_eq!(found(exercise.solutions.first()).reason, "“Meet at 9” was lost.");
        let survived = found(exercise.wrong.get(1)).reason;
        assert!(survived.ends_with("“Meet at 8” is on S2 and S3."), "{survived}");
    }
}

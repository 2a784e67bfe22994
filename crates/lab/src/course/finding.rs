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
    pub(super) fn from_found(found: &str) -> Self {
        let found = rounded(found);
        let is_run = |(run, _): &(&str, &str)| run.starts_with("In a rerun with") || *run == "In your own run";
        let (run, found) = found.split_once(": ").filter(is_run).unwrap_or(("", &found));
        // The criterion's title already states this goal.
        let found = &found.replace(" The goal is to lose one.", "");
        let is_quoted = |end: usize| found[..end].rfind('“') > found[..end].rfind('”');
        let end = found.match_indices(". ").map(|(end, _)| end + 1).find(|end| !is_quoted(*end));
        let (reason, rest) = found.split_at(end.unwrap_or(found.len()));
        let rest = without_fault_count(rest.trim());
        let rerun = run.strip_prefix("In a rerun").map(|settings| format!(" This was a rerun{settings}."));
        Self { reason: reason.to_owned(), details: format!("{rest}{}", rerun.unwrap_or_default()).trim().to_owned() }
    }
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
        let Finding { reason, details } =
            Finding::from_found("In a rerun with acks = 1: “Hi. Ann” was lost. S1 had it.");
        assert_eq!((&*reason, &*details), ("“Hi. Ann” was lost.", "S1 had it. This was a rerun with acks = 1."));
        assert_eq!(Finding::from_found("At 1 s: It failed.").reason, "At 1 s: It failed.");
    }

    #[test]
    fn the_details_leave_out_how_many_faults_the_search_added() {
        let found = Finding::from_found("Only S1 had it. With 2 further faults, an acknowledged write to a is lost.");
        assert_eq!(found.details, "An acknowledged write to a is lost.");
    }

    #[test]
    fn a_result_names_a_write_by_its_text() {
        let exercise = Exercise::parse("lose-an-ok.toml", text_of("lose-an-ok").unwrap()).unwrap();
        let found = |trial| {
            let submission = Submission::from_exercise(&exercise, trial);
            let mut grading = Grading::new(&exercise, &submission, &Secret::default()).unwrap();
            while grading.step().unwrap().is_some() {}
            let counterexamples = grading.take_counterexamples().into_iter().collect();
            let mut grade = grading.finish();
            use_caption_words(&mut grade, &exercise, &submission, &counterexamples);
            Finding::from_found(&grade.criteria[0].found)
        };
        let lost = found(exercise.solutions.first()).reason;
        assert!(lost.starts_with("S1 waited for no replica, so only S1 had “Meet at 9”"), "{lost}");
        let survived = found(exercise.wrong.get(1)).reason;
        assert!(survived.starts_with("S2 and S3 already had “Meet at 8” on disk"), "{survived}");
    }
}

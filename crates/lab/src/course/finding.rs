//! What a criterion found, worded as the page shows it.

use std::collections::BTreeMap;

use replicarium_course::{Counterexample, Exercise, Grade, Kind, Submission};
use replicarium_player::moments::in_caption_words;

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
            for remark in graded.finding.remarks_mut() {
                remark.sentence = in_caption_words(&remark.sentence, &run);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use replicarium_course::{Grading, Secret, text_of};

    use super::*;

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
            grade.criteria[0].finding.headline_text()
        };
        let lost = found(exercise.solutions.first());
        assert!(lost.contains("“Meet at 9” was lost"), "{lost}");
        let survived = found(exercise.wrong.get(1));
        assert!(survived.contains("“Meet at 8” is on S2 and S3"), "{survived}");
    }
}

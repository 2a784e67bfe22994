//! The wrong beliefs that a submission suggests, in the words of the exercise's author.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use replicarium_course::{Exercise, Submission, Trial};
use replicarium_report::GradeReport;
use replicarium_scenario::{Override, modern_key};

/// The beliefs behind the wrong answers, and behind the closest wrong try that misses the same criteria.
pub fn beliefs(exercise: &Exercise, submission: &Submission, grade: &GradeReport) -> Vec<String> {
    let missed: BTreeSet<&String> = grade.criteria.iter().filter(|one| !one.passed).map(|one| &one.id).collect();
    let answers = exercise.asked().filter(|question| missed.contains(&question.id)).filter_map(|question| {
        let given = submission.answers.get(&question.id)?;
        question.answers.iter().find(|answer| answer.id == *given)?.belief.clone()
    });
    let similar = exercise.wrong.iter().filter(|trial| trial.misses.iter().collect::<BTreeSet<_>>() == missed);
    let similar = similar.filter_map(|trial| Some((distance(trial, submission)?, trial)));
    let closest = similar.min_by_key(|(distance, trial)| (*distance, Reverse(trial.overrides.len())));
    let beliefs: BTreeSet<String> = answers.chain(closest.and_then(|(_, trial)| trial.belief.clone())).collect();
    beliefs.into_iter().collect()
}

/// The total time between the try's faults and the submission's, in microseconds. `None` unless the submission has all
/// the try's settings and faults.
fn distance(trial: &Trial, submission: &Submission) -> Option<u64> {
    let value = |setting: &Override| setting.value.replace(['"', '\'', ' '], "");
    let is_same = |a: &Override, b: &Override| modern_key(&a.key) == modern_key(&b.key) && value(a) == value(b);
    let has_settings = trial.overrides.iter().all(|one| submission.overrides.iter().any(|own| is_same(one, own)));
    let faults: Vec<_> = trial.commands.iter().filter(|timed| timed.command.is_fault()).collect();
    // A try with neither settings nor faults would match any submission, so its commands must match exactly.
    let is_specific = !trial.overrides.is_empty()
        || !faults.is_empty()
        || (submission.overrides.is_empty() && submission.commands == trial.commands);
    if !has_settings || !is_specific {
        return None;
    }
    let gaps = faults.iter().map(|fault| {
        let same = submission.commands.iter().filter(|own| own.command == fault.command);
        same.map(|own| own.at.as_micros().abs_diff(fault.at.as_micros())).min()
    });
    gaps.sum()
}

//! Reads the scores and submissions that learning platforms stored beside progress of version 1.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::version_1::graded_try;
use super::{GradedTry, NOBODY, Progress, Score, StoredProgress};

#[derive(Deserialize)]
struct RecordForm {
    /// The share of the points in the best try at each exercise.
    best: BTreeMap<String, f64>,
    /// Only Open edX has them.
    #[serde(default)]
    submissions: BTreeMap<String, SubmissionForm>,
}

#[derive(Deserialize)]
struct SubmissionForm {
    share: f64,
    text: String,
}

/// `None` if the text is not such a record's JSON.
pub(super) fn read(text: &str) -> Option<StoredProgress> {
    let form: RecordForm = serde_json::from_str(text).ok()?;
    let mut progress = Progress::default();
    for (id, share) in form.best {
        let one = GradedTry { score: Some(Score::from_share(share)), ..GradedTry::default() };
        progress.record_mut(&id, NOBODY).add([one]);
    }
    for (id, SubmissionForm { share, text }) in form.submissions {
        progress.record_mut(&id, NOBODY).add([graded_try(&text, Some(Score::from_share(share)))]);
    }
    Some(StoredProgress { progress, is_whole: true, is_version_1: true })
}

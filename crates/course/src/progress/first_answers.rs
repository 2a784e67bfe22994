//! Imports a file into progress that a learning platform holds, where a first answer must stay the first.

use std::collections::BTreeMap;

use super::record::Record;
use super::{Draft, GradedTry, Progress};

impl Progress {
    /// Like [`Self::import`], but leaves out each answer that would replace one that was given here. Returns the short
    /// names of the exercises at which it left out all answers.
    pub fn import_keeping_answers(&mut self, mut other: Self) -> Vec<String> {
        let mut unchanged = Vec::new();
        for (id, imported) in &mut other.records {
            let Some(held) = self.records.get(id) else { continue };
            let held = Held::from_records(held);
            let mut is_left_out = false;
            imported.retain(|_, record| {
                let is_kept = held.reduce(record);
                is_left_out |= !is_kept;
                is_kept
            });
            if is_left_out && imported.is_empty() {
                unchanged.push(id.clone());
            }
        }
        self.import(other);
        unchanged
    }
}

/// What the student has answered in one exercise.
struct Held<'a> {
    tries: Vec<&'a GradedTry>,
    /// A draft with answers that are locked in.
    draft: Option<&'a Draft>,
}

impl<'a> Held<'a> {
    fn from_records(records: &'a BTreeMap<String, Record>) -> Self {
        let drafts = records.values().filter_map(|record| record.draft.as_ref());
        Self {
            tries: records.values().flat_map(|record| &record.graded).collect(),
            draft: drafts.filter(|draft| !draft.answers.is_empty()).max(),
        }
    }

    /// Removes what would replace an answer. Returns false if none of the record's tries remains.
    fn reduce(&self, record: &mut Record) -> bool {
        let had_tries = !record.graded.is_empty();
        record.graded.retain(|one| self.allows(one));
        if had_tries && record.graded.is_empty() {
            return false;
        }
        if let Some(locked) = self.draft {
            let continues = |draft: &Draft| {
                locked.answers.iter().all(|(question, answer)| draft.answers.get(question) == Some(answer))
            };
            record.draft = record.draft.take().filter(continues);
        }
        true
    }

    fn allows(&self, imported: &GradedTry) -> bool {
        // Designs, attacks and code may be submitted again and again.
        if imported.submission.is_some() || self.tries.contains(&imported) {
            return true;
        }
        let is_superseded = |one: &&&GradedTry| one.revision.is_some() && one.revision < imported.revision;
        let rivals: Vec<&GradedTry> = self.tries.iter().filter(|one| !is_superseded(one)).copied().collect();
        let Some(furthest) = rivals.iter().max_by_key(|one| (one.revision, one.position())) else {
            return self.draft.is_none_or(|draft| agrees_with(imported, draft));
        };
        // The platform had room only for the score, and the file has the answer behind it.
        let only_adds_answer = rivals.iter().all(|one| !one.has_answer())
            && rivals.iter().any(|one| one.revision == imported.revision && one.share() >= imported.share());
        let continues = match (&imported.streak, &furthest.streak) {
            (Some(later), Some(earlier)) => imported.revision == furthest.revision && later.continues(earlier),
            _ => false,
        };
        only_adds_answer || continues
    }
}

/// Whether a first try has the answers that were locked in before it was complete.
fn agrees_with(imported: &GradedTry, draft: &Draft) -> bool {
    if draft.revision.is_some() && draft.revision < imported.revision {
        return true;
    }
    let answers = imported.streak.as_ref().map_or(Some(&imported.answers), |streak| streak.answers_to(0));
    let differs = |(question, answer)| draft.answers.get(question).is_some_and(|locked| locked != answer);
    !answers.into_iter().flatten().any(differs)
}

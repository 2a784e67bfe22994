//! A student's progress in a course: the graded tries, which are facts, and the drafts, which are work in progress.
//!
//! Progress is a state-based CRDT. [`Progress::merge`] is commutative, associative and idempotent, so tabs, imported
//! files and learning platforms combine their copies in any order without losing a try that counts. [`Standing`] alone
//! decides which tries count, and what the mark is.

mod counting;
pub(crate) mod course_submission;
mod draft;
mod excerpt;
mod first_answers;
mod format;
mod graded_try;
mod learner;
mod mark;
mod ownership;
mod platform_record;
mod record;
mod register;
mod score;
mod shortening;
mod standing;
mod step;
mod unreadable;
mod version_1;

use std::collections::BTreeMap;

pub use self::draft::Draft;
pub use self::excerpt::anonymous_submission;
pub use self::graded_try::GradedTry;
pub use self::learner::Learner;
pub use self::mark::{Assigned, Mark};
use self::record::Record;
use self::register::Register;
pub use self::score::{Score, rescaled};
pub use self::shortening::Shortening;
pub use self::standing::Standing;
pub use self::step::Step;
pub use self::unreadable::DividedText;

/// The owner of the work that was done outside an assignment.
const NOBODY: &str = "";

/// Seconds since 1970, by the student's own clock.
pub type Timestamp = u64;

/// The progress in a course, of every student who has used one browser.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// How often it was erased. A merge drops the copy from before an erasure.
    generation: u32,
    /// The exercise that was open last.
    last: Register,
    /// The ID that was given last for an assignment.
    student: Register,
    /// The ID that was given first. That student also did the work that has no ID.
    first_student: Register,
    /// The names to put in submissions, by owner.
    names: BTreeMap<String, Register>,
    /// By exercise, and then by owner.
    records: BTreeMap<String, BTreeMap<String, Record>>,
}

/// Progress as it was read.
#[derive(Clone, Debug, Default)]
pub struct StoredProgress {
    /// All that could be read.
    pub progress: Progress,
    /// Whether that is everything. Otherwise the text must be kept.
    pub is_whole: bool,
    /// Whether it is of version 1, which doesn't say how often it was erased.
    pub is_version_1: bool,
}

impl Progress {
    /// Adds what another copy holds.
    pub fn merge(&mut self, other: Self) {
        if other.generation != self.generation {
            if other.generation > self.generation {
                *self = other;
            }
            return;
        }
        self.last.keep_latest(other.last);
        self.student.keep_latest(other.student);
        self.first_student.keep_earliest(other.first_student);
        for (owner, name) in other.names {
            self.names.entry(owner).or_default().keep_latest(name);
        }
        for (id, records) in other.records {
            for (owner, record) in records {
                self.record_mut(&id, &owner).merge(record);
            }
        }
    }

    /// Merges a copy from elsewhere, whose erasures are not this one's. The student here keeps their ID.
    pub fn import(&mut self, mut other: Self) {
        other.generation = self.generation;
        if self.student().is_some() {
            other.student = Register::default();
            other.first_student = Register::default();
        }
        self.merge(other);
    }

    /// How often it was erased.
    #[must_use]
    pub fn generation(&self) -> u32 {
        self.generation
    }

    /// The exercise that was open last.
    #[must_use]
    pub fn last(&self) -> Option<&str> {
        self.last.value()
    }

    /// Notes the exercise that is open.
    pub fn set_last(&mut self, id: &str, now: Timestamp) {
        self.last.set(id, now);
    }

    /// The ID that was given last for an assignment.
    #[must_use]
    pub fn student(&self) -> Option<&str> {
        self.student.value()
    }

    /// Switches to the student with this ID.
    pub fn set_student(&mut self, id: &str, now: Timestamp) {
        self.student.set(id, now);
        if self.first_student.value().is_none() {
            self.first_student.set(id, now);
        }
    }

    /// The name to put in a student's submissions, if one was typed.
    #[must_use]
    pub fn name(&self, learner: &Learner) -> Option<&str> {
        self.owners(learner).iter().filter_map(|owner| self.names.get(owner)).max()?.value()
    }

    /// Sets a student's name, or removes it if it is empty.
    pub fn set_name(&mut self, learner: &Learner, name: &str, now: Timestamp) {
        let latest = self.owners(learner).iter().filter_map(|owner| self.names.get(owner)).max().cloned();
        let mut register = latest.unwrap_or_default();
        register.set(name, now);
        self.names.insert(learner.student_key().unwrap_or_default(), register);
    }

    /// Whether anyone has finished or submitted anything.
    #[must_use]
    pub fn has_work(&self) -> bool {
        self.records.values().flat_map(BTreeMap::values).any(|record| record.is_done || record.tries > 0)
    }

    fn record_mut(&mut self, id: &str, owner: &str) -> &mut Record {
        let records = self.records.entry(id.to_owned()).or_default();
        records.entry(owner.to_owned()).or_insert_with(|| Record { is_assigned: owner != NOBODY, ..Record::default() })
    }
}

//! Whose work is whose, in a browser that several students share. A backup and an erasure reach only one student's.

use super::record::Record;
use super::register::Register;
use super::{GradedTry, Learner, NOBODY, Progress, learner};

impl Progress {
    /// A student's tries, drafts and name, and nothing of anyone else.
    #[must_use]
    pub fn backup(&self, learner: &Learner) -> Self {
        let mut backup = Self { last: self.last.clone(), ..self.without_work(learner) };
        let owners = self.owners(learner);
        for (id, records) in &self.records {
            for (owner, record) in records {
                if owners.contains(owner) {
                    backup.record_mut(id, owner).merge(record.clone());
                    continue;
                }
                for one in record.graded.iter().filter(|one| one.is_assigned_to(learner, id)) {
                    backup.record_mut(id, &learner.owner()).add([one.clone()]);
                }
            }
        }
        backup
    }

    /// Forgets a student's work, also in the copies that are merged later.
    pub fn erase(&mut self, learner: &Learner) {
        let owners = self.owners(learner);
        self.generation = self.generation.saturating_add(1);
        self.last = Register::default();
        self.student = Register::default();
        self.names.retain(|owner, _| !owners.contains(owner));
        for (id, records) in &mut self.records {
            records.retain(|owner, _| !owners.contains(owner));
            for Record { graded, .. } in records.values_mut() {
                graded.retain(|one| !one.is_assigned_to(learner, id));
            }
        }
        self.records.retain(|_, records| !records.is_empty());
        // While others have work here, none of them may take the first student's place.
        if self.records.is_empty() {
            self.first_student = Register::default();
        }
    }

    /// Whether the work that has no ID is this student's.
    #[must_use]
    pub fn is_first_student(&self, learner: &Learner) -> bool {
        let first = self.first_student.value().map(learner::key_of);
        first.is_none() || first == learner.student_key()
    }

    /// The owners whose work is this student's.
    pub(super) fn owners(&self, learner: &Learner) -> Vec<String> {
        let owns_anonymous = !learner.is_assigned() || self.is_first_student(learner);
        learner.student_key().into_iter().chain(owns_anonymous.then(|| NOBODY.to_owned())).collect()
    }

    /// The start of a file that leaves the browser: the student's ID and name.
    pub(super) fn without_work(&self, learner: &Learner) -> Self {
        let student = Register::new(learner.student().map(str::to_owned), 0);
        let mut file = Self { first_student: student.clone(), student, ..Self::default() };
        if let Some(name) = self.name(learner) {
            file.names.insert(learner.student_key().unwrap_or_default(), Register::new(Some(name.to_owned()), 0));
        }
        file
    }
}

impl GradedTry {
    /// An assigned variant follows from the ID, so it shows whose try this is.
    fn is_assigned_to(&self, learner: &Learner, id: &str) -> bool {
        self.first_seed().is_some() && self.first_seed() == learner.assigned_seed(id)
    }
}

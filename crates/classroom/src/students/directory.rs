//! Looks students up by name, ID, username or email address.

use std::collections::{BTreeMap, BTreeSet};

use super::{Roster, names};

/// Lines of the roster.
pub type Lines = BTreeSet<usize>;

pub struct Directory<'a> {
    pub roster: &'a Roster,
    by_key: BTreeMap<String, Lines>,
}

impl<'a> Directory<'a> {
    pub fn new(roster: &'a Roster) -> Self {
        let mut by_key: BTreeMap<String, Lines> = BTreeMap::new();
        for (line, student) in roster.students.iter().enumerate() {
            let mailbox = student.email.split('@').next().unwrap_or_default();
            let ids = [student.id.as_str(), &student.login, &student.email, mailbox].map(names::key);
            for key in names::keys(&student.name).into_iter().chain(ids).filter(|key| !key.is_empty()) {
                by_key.entry(key).or_default().insert(line);
            }
        }
        Self { roster, by_key }
    }

    pub fn find(&self, text: &str) -> Lines {
        self.by_key(&names::key(text))
    }

    pub fn by_key(&self, key: &str) -> Lines {
        self.by_key.get(key).cloned().unwrap_or_default()
    }
}

//! Divides progress that can't be read between the students who share a browser.
//!
//! Such text may not be valid TOML, so this goes by its lines. A later format must keep the lines `student = "ID"`.

use std::collections::{BTreeMap, BTreeSet};

use super::register::Register;
use super::{Learner, NOBODY, Progress, learner};

/// The tables that hold work without an ID if they name no student.
const OWNED_TABLES: [&str; 2] = ["name", "record"];

/// An unreadable text, divided so that every line is in at least one part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DividedText {
    /// The student's own work.
    pub own: String,
    /// What belongs to others, or to nobody who can be identified.
    pub rest: Option<String>,
}

/// A top-level table with its subtables, or the lines before the first table.
#[derive(Default)]
struct Section<'a> {
    table: &'a str,
    text: String,
}

impl Progress {
    /// Separates a student's part of an unreadable text from the rest. `None` if no part is known to be theirs.
    #[must_use]
    pub fn divide_unreadable(&self, text: &str, learner: &Learner) -> Option<DividedText> {
        let first = ids(text, "first_student").chain(ids(text, "student")).next();
        let first_student = first.map_or_else(|| self.first_student.clone(), |id| Register::new(Some(id), 0));
        let owners = Self { first_student, ..Self::default() }.owners(learner);
        let mut named = ids(text, "student").chain(ids(text, "first_student")).chain([NOBODY.to_owned()]);
        if named.all(|id| owners.contains(&id)) {
            return Some(DividedText { own: text.to_owned(), rest: None });
        }
        let (own, rest): (Vec<_>, Vec<_>) =
            sections(text).into_iter().partition(|section| section.owner().is_some_and(|id| owners.contains(&id)));
        if own.is_empty() {
            return None;
        }
        let version = text.split_inclusive('\n').next().filter(|line| line.starts_with("progress = "));
        let own = version.into_iter().chain(own.iter().map(|section| section.text.as_str())).collect();
        let rest = rest.into_iter().map(|section| section.text).collect();
        Some(DividedText { own, rest: Some(rest) })
    }
}

impl Section<'_> {
    /// `None` if that is in doubt, as when damage has joined the tables of two students.
    fn owner(&self) -> Option<String> {
        let mut named: BTreeSet<String> = ids(&self.text, "student").collect();
        match named.len() {
            0 if OWNED_TABLES.contains(&self.table) => Some(NOBODY.to_owned()),
            1 if !self.table.is_empty() => named.pop_first(),
            _ => None,
        }
    }
}

fn sections(text: &str) -> Vec<Section<'_>> {
    let mut sections = Vec::new();
    let mut current = Section::default();
    for line in text.split_inclusive('\n') {
        if line.starts_with('[') {
            let table = line.trim_end().trim_matches(['[', ']']);
            let is_subtable = table.split_once('.').is_some_and(|(parent, _)| parent == current.table);
            if !is_subtable {
                sections.push(std::mem::replace(&mut current, Section { table, text: String::new() }));
            }
        }
        current.text += line;
    }
    sections.push(current);
    sections
}

/// The IDs in the lines that set this key. A damaged line stands for an unknown student.
fn ids<'a>(text: &'a str, key: &'a str) -> impl Iterator<Item = String> + 'a {
    let sets_key = move |line: &&str| line.split('=').next().is_some_and(|name| name.trim() == key);
    text.lines().filter(sets_key).map(move |line| {
        let id = toml::from_str::<BTreeMap<String, String>>(line).ok().and_then(|mut fields| fields.remove(key));
        learner::key_of(id.as_deref().unwrap_or(line))
    })
}

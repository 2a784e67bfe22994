//! A course's index: its exercises in order, with enough detail to list them without parsing their files.

use std::fmt::Write as _;

use replicarium_scenario::toml_string;
use serde::Deserialize;

use crate::exercise::{Exercise, Kind};

/// The maximum number of exercises in a course.
pub(crate) const EXERCISES_LIMIT: usize = 200;

/// A course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Course {
    /// Its title.
    pub title: String,
    /// A description in a sentence or two.
    pub about: String,
    /// Its parts, in their order.
    pub parts: Vec<Part>,
    /// Its exercises, in their order.
    pub entries: Vec<Entry>,
}

/// A part of a course.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub struct Part {
    /// Its name, by which lessons refer to it.
    pub name: String,
    /// What it is about, in a few words.
    pub about: String,
}

/// An exercise's entry in the index.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its short name, which is the name of its file.
    pub id: String,
    /// Its kind.
    pub kind: Kind,
    /// Its title.
    pub title: String,
    /// A summary of the task.
    pub summary: String,
    /// The part of the course that a lesson belongs to.
    pub part: Option<String>,
    /// How long it takes, in minutes.
    pub minutes: u8,
}

impl Course {
    /// The exercise with this short name.
    #[must_use]
    pub fn entry(&self, id: &str) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.id == id)
    }

    /// The lessons, in their order.
    pub fn lessons(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| entry.kind == Kind::Lesson)
    }

    /// Whether students take all exercises in order. Otherwise the challenges are listed apart from the lessons.
    #[must_use]
    pub fn is_sequence(&self) -> bool {
        self.entries.iter().all(|entry| entry.part.is_some())
    }

    /// The course with these exercises.
    #[must_use]
    pub fn with(&self, exercises: &[Exercise]) -> Self {
        Self { entries: exercises.iter().map(Entry::from_exercise).collect(), ..self.clone() }
    }

    /// The text of its index file.
    #[must_use]
    pub fn text(&self) -> String {
        self.text_with(|_| String::new())
    }

    /// The text of its index file, with further lines for each exercise.
    pub(crate) fn text_with(&self, lines: impl Fn(&Entry) -> String) -> String {
        let mut text =
            format!("version = 1\ntitle = {}\nabout = {}\n", toml_string(&self.title), toml_string(&self.about));
        for Part { name, about } in &self.parts {
            let _ = write!(text, "\n[[part]]\nname = {}\nabout = {}\n", toml_string(name), toml_string(about));
        }
        for entry in &self.entries {
            let id = toml_string(&entry.id);
            let kind = toml_string(entry.kind.word());
            let title = toml_string(&entry.title);
            let summary = toml_string(&entry.summary);
            let _ = write!(text, "\n[[exercise]]\nid = {id}\nkind = {kind}\ntitle = {title}\nsummary = {summary}\n");
            if let Some(part) = &entry.part {
                let _ = writeln!(text, "part = {}", toml_string(part));
            }
            let _ = writeln!(text, "minutes = {}", entry.minutes);
            text.push_str(&lines(entry));
        }
        text
    }
}

impl Entry {
    pub(crate) fn from_exercise(exercise: &Exercise) -> Self {
        Self {
            id: exercise.id.clone(),
            kind: exercise.kind,
            title: exercise.title.clone(),
            summary: exercise.summary.clone(),
            part: exercise.part.clone(),
            minutes: exercise.minutes,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_course_round_trips() {
        let source = "version = 1\ntitle = \"T\"\nabout = \"A\"\n[[part]]\nname = \"One\"\nabout = \"first\"\n\
                      [[exercise]]\nid = \"a\"\nkind = \"lesson\"\ntitle = \"A \\\"b\\\"\"\nsummary = \"S\"\npart = \"One\"\n\
                      minutes = 5\n";
        let course = Course::read("course.toml", source).expect("the input is valid");
        assert_eq!(Course::read("course.toml", &course.text()), Ok(course));
        let error =
            Course::read("course.toml", &source.replace("part = \"One\"", "part = \"Two\"")).expect_err("wrong");
        assert_eq!(error.to_string(), "course.toml, line 12, exercise[1].part: there is no [[part]] \"Two\"");
    }
}

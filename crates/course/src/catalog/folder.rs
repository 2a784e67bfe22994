//! Builds a course from a folder of exercises, with or without an index file.

use replicarium_engine::text::quoted;
use replicarium_scenario::{ScenarioError, ScenarioPlace};

use crate::catalog::index::{Course, EXERCISES_LIMIT, Part};
use crate::catalog::outline::Outline;
use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::id::short_name;

/// The name of a course's index file.
pub const COURSE_FILE: &str = "course.toml";
/// The maximum total size of a course's files.
pub const COURSE_SIZE_LIMIT_BYTES: usize = 2 << 20;

impl Course {
    /// Builds a course from a folder's files, given as pairs of base name and text. The index is `course.toml`. Without
    /// it, the exercises are sorted by name and the folder's name is the title. Every exercise is parsed.
    ///
    /// # Errors
    /// If there are no exercises or too many, if one is invalid, or if the index lists one that is missing.
    pub fn gather(folder: &str, files: &[(String, String)]) -> Result<Self, ExerciseError> {
        let whole = |message: String| {
            let file = folder.to_owned();
            ExerciseError::from(ScenarioError { file, place: ScenarioPlace::Whole, field: String::new(), message })
        };
        let mut texts: Vec<&(String, String)> = files.iter().filter(|(name, _)| name != COURSE_FILE).collect();
        texts.sort_unstable();
        let size: usize = files.iter().map(|(_, text)| text.len()).sum();
        if size > COURSE_SIZE_LIMIT_BYTES {
            return Err(ExerciseError::TooBig { file: folder.to_owned(), size, limit: COURSE_SIZE_LIMIT_BYTES });
        }
        if texts.is_empty() || texts.len() > EXERCISES_LIMIT {
            let count = texts.len();
            return Err(whole(format!(
                "expected 1 to {EXERCISES_LIMIT} exercises, files that end in .toml, not {count}"
            )));
        }
        let mut exercises: Vec<Exercise> = Vec::new();
        for (name, text) in &texts {
            let id = short_name(name);
            if let Some(earlier) = exercises.iter().position(|exercise| exercise.id == id) {
                let earlier = quoted(&texts[earlier].0);
                let name = quoted(name);
                return Err(whole(format!("{earlier} and {name} have the same short name, {id}; rename one of them")));
            }
            exercises.push(Exercise::parse(&format!("{id}.toml"), text)?);
        }
        let Some((_, map)) = files.iter().find(|(name, _)| name == COURSE_FILE) else {
            return Ok(Self::new(folder, &exercises));
        };
        let outline = Outline::read(COURSE_FILE, map)?;
        if let Some(id) = outline.ids().find(|id| !exercises.iter().any(|exercise| exercise.id == *id)) {
            return Err(whole(format!("{COURSE_FILE} names {id}, and there is no {id}.toml")));
        }
        outline.course(&exercises)
    }

    /// A course of these exercises, in their order.
    #[must_use]
    pub fn new(title: &str, exercises: &[Exercise]) -> Self {
        let mut parts: Vec<Part> = Vec::new();
        for name in exercises.iter().filter_map(|exercise| exercise.part.as_ref()) {
            if !parts.iter().any(|part| part.name == *name) {
                parts.push(Part { name: name.clone(), about: String::new() });
            }
        }
        let empty = Self { title: title.to_owned(), about: String::new(), parts, entries: Vec::new() };
        empty.with(exercises)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXERCISE: &str = include_str!("../../../../exercises/lose-an-ok.toml");

    fn file(name: &str, text: &str) -> (String, String) {
        (name.to_owned(), text.to_owned())
    }

    #[test]
    fn a_folder_of_exercises_is_a_course() {
        let lesson = file("one-copy.toml", include_str!("../../../../exercises/one-copy.toml"));
        let course = Course::gather("mine", &[lesson, file("B 1.toml", EXERCISE)]).unwrap();
        let ids: Vec<&str> = course.entries.iter().map(|entry| entry.id.as_str()).collect();
        assert_eq!((course.title.as_str(), ids.as_slice()), ("mine", ["b-1", "one-copy"].as_slice()));
        assert_eq!(course.parts.len(), 1);
    }

    #[test]
    fn folder_errors_report_their_location() {
        let map = "version = 1\ntitle = \"T\"\nabout = \"\"\n[[exercise]]\nid = \"gone\"\nkind = \"break\"\ntitle = \"G\"\n\
                   summary = \"\"\nminutes = 5\n";
        let wrong = EXERCISE.replace("minutes = 6", "minutes = 600");
        for (files, expected) in [
            (vec![], "mine, the whole file: expected 1 to 200 exercises"),
            (vec![file("Über.toml", EXERCISE), file("uber.toml", EXERCISE)], "have the same short name, uber"),
            (vec![file("a.toml", &wrong)], "a.toml, line 7, minutes: "),
            (vec![file("a.toml", EXERCISE), file("course.toml", map)], "there is no gone.toml"),
            (vec![file("a.toml", &"#".repeat(COURSE_SIZE_LIMIT_BYTES + 1))], "expected at most 2097152 bytes"),
        ] {
            let error = Course::gather("mine", &files).unwrap_err().to_string();
            assert!(error.contains(expected) && !error.contains('\n'), "{error}");
        }
    }
}

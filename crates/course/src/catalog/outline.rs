//! `course.toml` as a teacher writes it. Whatever it leaves out comes from the exercises' own files.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use replicarium_engine::notation::{Natural, Whole};
use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::{Document, Problem};
use replicarium_scenario::{ScenarioError, ScenarioPlace, toml_string};
use serde::Deserialize;

use crate::catalog::index::{Course, EXERCISES_LIMIT, Entry, Part};
use crate::error::ExerciseError;
use crate::exercise::{Exercise, Kind};
use crate::format::fields::{at_most, check_version};
use crate::id::{check_id, short_name};
use crate::limits::{ENTRIES_LIMIT, EXERCISE_SIZE_LIMIT_BYTES};

/// The heading of the exercises that are in no part.
const DEFAULT_PART: &str = "Exercises";

/// A course's title, and its exercises in order.
#[derive(Clone, Debug, Default)]
pub struct Outline {
    file: String,
    title: String,
    about: String,
    parts: Vec<Part>,
    items: Vec<Item>,
    weights: BTreeMap<String, u32>,
    needs: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default)]
struct Item {
    /// Where the file lists it.
    field: String,
    id: String,
    kind: Option<Kind>,
    title: Option<String>,
    summary: Option<String>,
    part: Option<String>,
    minutes: Option<u8>,
    points: Option<u32>,
    revision: Option<u32>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
struct CourseForm {
    #[expect(dead_code, reason = "deserializing validates it")]
    version: Whole<u32, 1, 1>,
    title: String,
    #[serde(default)]
    about: String,
    #[serde(default)]
    exercises: Vec<String>,
    #[serde(default)]
    part: Vec<PartForm>,
    #[serde(default)]
    exercise: Vec<EntryForm>,
    #[serde(default)]
    weights: BTreeMap<String, Whole<u32, 0, 100>>,
    #[serde(default)]
    needs: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
struct PartForm {
    name: String,
    #[serde(default)]
    about: String,
    #[serde(default)]
    exercises: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
struct EntryForm {
    id: String,
    kind: Option<String>,
    title: Option<String>,
    summary: Option<String>,
    part: Option<String>,
    minutes: Option<Whole<u8, 1, 60>>,
    computed_points: Option<Natural>,
    computed_revision: Option<Natural>,
}

impl Outline {
    /// Reads the file of a course.
    ///
    /// # Errors
    /// If it is too big, or has a field that is missing, unknown or wrong.
    pub fn read(file: &str, source: &str) -> Result<Self, ExerciseError> {
        let limit = EXERCISE_SIZE_LIMIT_BYTES;
        if source.len() > limit {
            return Err(ExerciseError::TooBig { file: file.to_owned(), size: source.len(), limit });
        }
        let document = Document::parse(file, source, &[], &[])?;
        check_version(&document, 1)?;
        let form: CourseForm = document.read()?;
        Ok(form.outline(file).map_err(|problem| document.locate(problem))?)
    }

    /// The outline of a folder that has no such file.
    ///
    /// # Errors
    /// If there are too many exercises.
    pub fn new(title: &str, ids: &[String]) -> Result<Self, ExerciseError> {
        let items = listed("exercises", ids, None);
        let outline = Self { file: title.to_owned(), title: title.to_owned(), items, ..Self::default() };
        outline.check().map_err(|problem| outline.error(problem.message))?;
        Ok(outline)
    }

    /// The course's title.
    #[must_use]
    pub fn title(&self) -> &str {
        &self.title
    }

    /// The short names of its exercises.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.items.iter().map(|item| item.id.as_str())
    }

    /// How many times an exercise's points count.
    #[must_use]
    pub fn weight(&self, id: &str) -> u32 {
        self.weights.get(id).copied().unwrap_or(1)
    }

    /// The short name of the lesson that explains what a challenge needs.
    #[must_use]
    pub fn needs(&self, id: &str) -> Option<&str> {
        self.needs.get(id).map(String::as_str)
    }

    /// An exercise's weighted points, if this is the file that [`Self::published`] wrote.
    #[must_use]
    pub fn points(&self, id: &str) -> Option<u32> {
        self.items.iter().find(|item| item.id == id)?.points
    }

    /// An exercise's revision, if this is the file that [`Self::published`] wrote, and that is not the first.
    #[must_use]
    pub fn revision(&self, id: &str) -> Option<u32> {
        self.items.iter().find(|item| item.id == id)?.revision
    }

    /// Whether it describes every exercise in full, so that [`Self::course`] needs none of them.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.items.iter().all(|item| item.entry().is_some())
    }

    /// The course, with the details of these exercises.
    ///
    /// # Errors
    /// If it needs an exercise that is not among them.
    pub fn course(&self, exercises: &[Exercise]) -> Result<Course, ExerciseError> {
        let entries: Vec<Entry> = match self.items.iter().map(Item::entry).collect() {
            Some(entries) => entries,
            None => self.items.iter().map(|item| self.completed(item, exercises)).collect::<Result<_, _>>()?,
        };
        let mut parts = self.parts.clone();
        if !self.has_part(DEFAULT_PART) && entries.iter().any(|entry| entry.part.as_deref() == Some(DEFAULT_PART)) {
            parts.insert(0, Part { name: DEFAULT_PART.to_owned(), about: String::new() });
        }
        Ok(Course { title: self.title.clone(), about: self.about.clone(), parts, entries })
    }

    /// The complete file for a site, with the weights and the weighted points of each exercise.
    ///
    /// # Errors
    /// As [`Self::course`].
    pub fn published(&self, exercises: &[Exercise]) -> Result<String, ExerciseError> {
        let mut text = self.course(exercises)?.text_with(|entry| {
            let exercise = exercises.iter().find(|exercise| exercise.id == entry.id);
            let points = exercise.map_or(0, Exercise::maximum) * self.weight(&entry.id);
            let revised = exercise.filter(|exercise| exercise.revision > 1);
            let revision = revised.map(|exercise| format!("computed_revision = {}\n", exercise.revision));
            format!("computed_points = {points}\n{}", revision.unwrap_or_default())
        });
        if !self.weights.is_empty() {
            text.push_str("\n[weights]\n");
        }
        for (id, weight) in &self.weights {
            let _ = writeln!(text, "{} = {weight}", toml_string(id));
        }
        if !self.needs.is_empty() {
            text.push_str("\n[needs]\n");
        }
        for (id, lesson) in &self.needs {
            let _ = writeln!(text, "{} = {}", toml_string(id), toml_string(lesson));
        }
        Ok(text)
    }

    fn completed(&self, item: &Item, exercises: &[Exercise]) -> Result<Entry, ExerciseError> {
        let id = &item.id;
        let exercise = exercises.iter().find(|exercise| exercise.id == *id);
        let own = Entry::from_exercise(
            exercise.ok_or_else(|| self.error(format!("the details of {id} need its file, {id}.toml")))?,
        );
        let part = item.part.clone().or(own.part.filter(|part| self.has_part(part)));
        Ok(Entry {
            id: own.id,
            kind: own.kind,
            title: item.title.clone().unwrap_or(own.title),
            summary: item.summary.clone().unwrap_or(own.summary),
            part: Some(part.unwrap_or_else(|| DEFAULT_PART.to_owned())),
            minutes: item.minutes.unwrap_or(own.minutes),
        })
    }

    fn has_part(&self, name: &str) -> bool {
        self.parts.iter().any(|part| part.name == name)
    }

    fn check(&self) -> Result<(), Problem> {
        at_most("exercises", self.items.len(), EXERCISES_LIMIT)?;
        // A site's file may have gained the default part.
        at_most("part", self.parts.iter().filter(|part| part.name != DEFAULT_PART).count(), ENTRIES_LIMIT)?;
        for (index, item) in self.items.iter().enumerate() {
            if let Some(part) = item.part.as_ref().filter(|part| !self.has_part(part)) {
                let message = format!("there is no [[part]] {}", quoted(part));
                return Err(Problem::new(format!("{}.part", item.field), message));
            }
            // Earlier releases let a complete file repeat an exercise.
            if let Some(earlier) = self.items[..index].iter().find(|earlier| earlier.id == item.id)
                && !self.is_complete()
            {
                let message = format!("{} is also listed as {}; list each exercise once", item.id, earlier.field);
                return Err(Problem::new(item.field.clone(), message));
            }
        }
        if !self.weights.is_empty() && self.ids().all(|id| self.weight(id) == 0) {
            return Err(Problem::new("weights", "expected at least one exercise with a weight above 0"));
        }
        Ok(())
    }

    fn error(&self, message: String) -> ExerciseError {
        ScenarioError { file: self.file.clone(), place: ScenarioPlace::Whole, field: String::new(), message }.into()
    }
}

impl Course {
    /// Reads a course's file that describes every exercise in full. [`Outline`] also reads one that only lists them.
    ///
    /// # Errors
    /// If it is too big, or has a field that is missing, unknown or wrong.
    pub fn read(file: &str, source: &str) -> Result<Self, ExerciseError> {
        Outline::read(file, source)?.course(&[])
    }
}

impl Item {
    fn entry(&self) -> Option<Entry> {
        Some(Entry {
            id: self.id.clone(),
            kind: self.kind?,
            title: self.title.clone()?,
            summary: self.summary.clone()?,
            part: self.part.clone(),
            minutes: self.minutes?,
        })
    }
}

/// A file's name, such as `Week 3.toml`, works in place of its short name.
fn listed(field: &str, names: &[String], part: Option<&str>) -> Vec<Item> {
    let item = |(number, name): (usize, &String)| Item {
        field: format!("{field}[{number}]"),
        id: short_name(name),
        part: part.map(str::to_owned),
        ..Item::default()
    };
    (1..).zip(names).map(item).collect()
}

impl CourseForm {
    fn outline(self, file: &str) -> Result<Outline, Problem> {
        let mut items = listed("exercises", &self.exercises, None);
        for (number, part) in (1..).zip(&self.part) {
            items.extend(listed(&format!("part[{number}].exercises"), &part.exercises, Some(&part.name)));
        }
        if !items.is_empty() && !self.exercise.is_empty() {
            return Err(Problem::new("exercise", "expected either lists of `exercises` or [[exercise]], and not both"));
        }
        for (number, form) in (1..).zip(self.exercise) {
            items.push(form.item(format!("exercise[{number}]"))?);
        }
        let mut weights = BTreeMap::new();
        for (name, weight) in &self.weights {
            let id = short_name(name);
            if !items.iter().any(|item| item.id == id) {
                let message = format!("the course has no exercise {}; list it, or remove its weight", quoted(name));
                return Err(Problem::new(format!("weights.{name}"), message));
            }
            weights.insert(id, weight.0);
        }
        let mut needs = BTreeMap::new();
        for (name, lesson) in &self.needs {
            let is_unknown = |name: &&String| items.iter().all(|item| item.id != short_name(name));
            if let Some(unknown) = [name, lesson].into_iter().find(is_unknown) {
                let message = format!("the course has no exercise {}; list it, or remove this line", quoted(unknown));
                return Err(Problem::new(format!("needs.{name}"), message));
            }
            needs.insert(short_name(name), short_name(lesson));
        }
        let parts = self.part.into_iter().map(|part| Part { name: part.name, about: part.about }).collect();
        let outline =
            Outline { file: file.to_owned(), title: self.title, about: self.about, parts, items, weights, needs };
        outline.check()?;
        Ok(outline)
    }
}

impl EntryForm {
    fn item(self, field: String) -> Result<Item, Problem> {
        check_id(&field, &self.id)?;
        let kind = self.kind.map(|word| Kind::read(&format!("{field}.kind"), &word)).transpose()?;
        let minutes = self.minutes.map(|minutes| minutes.0);
        let points = self.computed_points.map(|points| points.0);
        Ok(Item {
            field,
            id: self.id,
            kind,
            title: self.title,
            summary: self.summary,
            part: self.part,
            minutes,
            points,
            revision: self.computed_revision.map(|revision| revision.0),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(fields: &str) -> Result<Outline, ExerciseError> {
        Outline::read("course.toml", &format!("version = 1\ntitle = 'T'\n{fields}"))
    }

    #[test]
    fn short_names_are_enough() {
        let text = include_str!("../../../../exercises/lose-an-ok.toml");
        let exercises = ["a.toml", "week-3.toml"].map(|file| Exercise::parse(file, text).unwrap());
        for fields in [
            "exercises = ['Week 3.toml', 'a']",
            "exercises = ['week-3']\n[[part]]\nname = 'P'\nexercises = ['a']",
            "[[exercise]]\nid = 'week-3'\n[[exercise]]\nid = 'a'",
        ] {
            let outline = read(fields).unwrap();
            let course = outline.course(&exercises).unwrap();
            assert!(course.entries.iter().map(|entry| &entry.id).eq(["week-3", "a"]), "{fields}");
            assert_eq!(course.entries[0].title, exercises[1].title);
            assert!(course.is_sequence());
            assert_eq!(Course::read("course.toml", &outline.published(&exercises).unwrap()), Ok(course));
        }
    }

    #[test]
    fn a_mistake_is_reported_with_its_place() {
        for (fields, message) in [
            ("exercises = ['a', 'a']", "line 3, exercises[2]: a is also listed as exercises[1]"),
            ("exercises = ['a']\n[weights]\nb = 2", "line 5, weights.b: the course has no exercise \"b\""),
            ("exercises = ['a']\n[weights]\na = 1.5", "a whole number from 0 to 100"),
            ("exercises = ['a']\n[needs]\na = 'b'", "line 5, needs.a: the course has no exercise \"b\""),
            ("exercises = ['a']\n[weights]\na = 0", "a weight above 0"),
            ("exercises = ['a']\n[[exercise]]\nid = 'b'", "and not both"),
        ] {
            let error = read(fields).unwrap_err().to_string();
            assert!(error.contains(message), "{error}");
        }
    }
}

//! The files of a built site, with the exercises that are assigned.

pub mod selection;

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use replicarium_course::{Course, Exercise, Outline, Part};
use replicarium_engine::text::quoted;

use crate::exercises::Catalog;
use crate::host::Host;
use crate::text::quoted_path;

/// Every built site has these files.
const REQUIRED: [&str; 3] = ["index.html", MAP, "embed/scorm.html"];
/// The course map.
pub const MAP: &str = "exercises/course.toml";
const WORKSHOP_PAGE: &str = "workshop/index.html";
/// How the main page begins in the site of one course.
const COURSE_TAG: &str = "<html data-course ";
/// The workshop's page needs at least one task, and this one leaves the design to the visitor.
const OPEN_TASK: &str = "own-protocol";

/// Files by their paths within the site.
#[derive(Clone)]
pub struct Site(BTreeMap<String, Vec<u8>>);

impl Site {
    pub fn read(host: &dyn Host, folder: &Path) -> Result<Self> {
        let is_file = |path: &Path| host.metadata(path).is_ok() && !host.is_folder(path);
        if let Some(missing) = REQUIRED.iter().find(|path| !is_file(&folder.join(path))) {
            let folder = quoted_path(folder);
            bail!(
                "{folder} is not a built site: it has no {missing} (`cargo xtask build` builds one into `dist`; name that folder first)"
            );
        }
        let mut files = BTreeMap::new();
        collect(host, folder, "", &mut files)?;
        Ok(Self(files))
    }

    pub fn files(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.0.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice()))
    }

    pub fn file(&self, path: &str) -> Option<&[u8]> {
        self.0.get(path).map(Vec::as_slice)
    }

    pub fn insert(&mut self, path: &str, text: String) {
        self.0.insert(path.to_owned(), text.into_bytes());
    }

    pub fn remove(&mut self, is_unwanted: impl Fn(&str) -> bool) {
        self.0.retain(|path, _| !is_unwanted(path));
    }

    /// Removes the service worker, and the version with which the page would ask for it.
    pub fn remove_service_worker(&mut self) {
        self.0.remove("offline.js");
        let list = self.0.remove("offline.json").unwrap_or_default();
        let list: serde_json::Value = serde_json::from_slice(&list).unwrap_or_default();
        if let Some(version) = list["version"].as_str() {
            self.edit("index.html", |page| page.replace(version, "no-version"));
        }
    }

    pub fn is_of_one_course(&self) -> bool {
        self.file("index.html").is_some_and(|page| String::from_utf8_lossy(page).contains(COURSE_TAG))
    }

    /// The file name and the text of each exercise that the course's page can open.
    pub fn exercises(&self) -> impl Iterator<Item = (&str, &str)> {
        self.files().filter(|(path, _)| *path != MAP).filter_map(|(path, bytes)| {
            let name = path.strip_prefix("exercises/").filter(|name| !name.contains('/'))?;
            name.strip_suffix(".toml")?;
            Some((name, str::from_utf8(bytes).ok()?))
        })
    }

    pub fn has_exercise(&self, id: &str) -> bool {
        self.0.contains_key(&exercise_path(id))
    }

    /// Keeps only these exercises, if there are any, and returns the course map. A lesson keeps its challenge.
    pub fn assign(&mut self, exercises: &[Exercise], catalog: &Catalog<'_>) -> Result<Course> {
        let map = self.0.get(MAP).and_then(|map| str::from_utf8(map).ok());
        let course = Course::read(MAP, map.with_context(|| format!("{MAP} is not text"))?)?;
        if exercises.is_empty() {
            return Ok(course);
        }
        let mut texts = student_copies(exercises)?;
        for id in exercises.iter().filter_map(|exercise| exercise.challenge.as_deref()) {
            let path = exercise_path(id);
            let mut text = texts.get(&path).or(self.0.get(&path)).cloned();
            if text.is_none() && catalog.built_in_text(id).is_some() {
                text = Some(catalog.load(id)?.student_copy()?.into_bytes());
            }
            let missing = || format!("a lesson leads to the challenge {}; name that file too", quoted(id));
            texts.insert(path, text.with_context(missing)?);
        }
        let course = with_used_parts(course.with(exercises));
        self.replace_exercises(texts, course.text());
        Ok(course)
    }

    /// Makes this the site of one course, and returns its map.
    pub fn assign_course(&mut self, outline: &Outline, exercises: &[Exercise]) -> Result<Course> {
        self.replace_exercises(student_copies(exercises)?, outline.published(exercises)?);
        self.edit("index.html", |page| page.replacen("<html ", COURSE_TAG, 1));
        Ok(outline.course(exercises)?)
    }

    fn replace_exercises(&mut self, texts: BTreeMap<String, Vec<u8>>, map: String) {
        let has_task = |id: &str| id == OPEN_TASK || texts.contains_key(&exercise_path(id));
        self.0.retain(|path, _| {
            let task = path.strip_prefix("exercises/workshop/").and_then(|name| name.strip_suffix(".toml"));
            !path.starts_with("exercises/") || task.is_some_and(has_task)
        });
        self.edit(WORKSHOP_PAGE, |page| {
            page.split_inclusive('\n').filter(|line| offered_task(line).is_none_or(has_task)).collect()
        });
        self.0.extend(texts);
        self.0.insert(MAP.to_owned(), map.into_bytes());
    }

    pub fn edit(&mut self, path: &str, change: impl FnOnce(&str) -> String) {
        if let Some(bytes) = self.0.get_mut(path) {
            *bytes = change(&String::from_utf8_lossy(bytes)).into_bytes();
        }
    }
}

/// The task that a line of the workshop's page offers in its menu.
fn offered_task(line: &str) -> Option<&str> {
    line.trim_start().strip_prefix("<option value=\"")?.split('"').next()
}

fn student_copies(exercises: &[Exercise]) -> Result<BTreeMap<String, Vec<u8>>> {
    exercises.iter().map(|one| Ok((exercise_path(&one.id), one.student_copy()?.into_bytes()))).collect()
}

pub fn exercise_path(id: &str) -> String {
    format!("exercises/{id}.toml")
}

/// The course with exactly the parts that its lessons name.
fn with_used_parts(mut course: Course) -> Course {
    let named: Vec<String> = course.entries.iter().filter_map(|entry| entry.part.clone()).collect();
    course.parts.retain(|part| named.contains(&part.name));
    for name in named {
        if !course.parts.iter().any(|part| part.name == name) {
            course.parts.push(Part { name, about: String::new() });
        }
    }
    course
}

fn collect(host: &dyn Host, folder: &Path, prefix: &str, files: &mut BTreeMap<String, Vec<u8>>) -> Result<()> {
    let unreadable = |path: &Path| format!("{} can't be read", quoted_path(path));
    for name in host.list(folder).with_context(|| unreadable(folder))? {
        let path = folder.join(&name);
        let relative = format!("{prefix}{}", name.to_string_lossy());
        if host.is_folder(&path) {
            collect(host, &path, &format!("{relative}/"), files)?;
        } else {
            files.insert(relative, host.read(&path, usize::MAX).with_context(|| unreadable(&path))?);
        }
    }
    Ok(())
}

//! The files of a built page, with the exercises that are assigned.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use replicarium::exercise::{Course, Exercise, Part, text_of};
use replicarium::text::quoted;

use crate::exercise;

/// What a built page has in any case.
const NEEDED: [&str; 3] = ["index.html", MAP, "embed/scorm.html"];
/// The map of the course.
const MAP: &str = "exercises/course.toml";
/// What belongs to a site of its own only: a platform keeps its own packages.
const LEFT_OUT: [&str; 2] = ["offline.js", "offline.json"];

/// Files by their addresses within the site.
pub(super) struct Site(BTreeMap<String, Vec<u8>>);

impl Site {
    /// Reads the folder of a built page.
    pub(super) fn read(folder: &Path) -> Result<Self> {
        if let Some(missing) = NEEDED.iter().find(|path| !folder.join(path).is_file()) {
            let folder = quoted(&folder.display().to_string());
            bail!("{folder} is no folder of a built page: it has no {missing} (`cargo xtask build` makes one, `dist`)");
        }
        let mut files = BTreeMap::new();
        gather(folder, "", &mut files)?;
        files.retain(|path, _| !LEFT_OUT.contains(&path.as_str()));
        Ok(Self(files))
    }

    /// The files with their addresses.
    pub(super) fn files(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.0.iter().map(|(path, bytes)| (path.as_str(), bytes.as_slice()))
    }

    /// Leaves only these exercises on the map, if any are named, and gives back the map. A lesson keeps the challenge to
    /// which it leads.
    pub(super) fn assign(&mut self, named: &[String]) -> Result<Course> {
        let map = String::from_utf8(self.0[MAP].clone()).with_context(|| format!("{MAP} is no text"))?;
        let course = Course::read(MAP, &map)?;
        if named.is_empty() {
            return Ok(course);
        }
        let exercises = named.iter().map(|name| exercise::load(name)).collect::<Result<Vec<Exercise>>>()?;
        let mut texts = BTreeMap::new();
        for exercise in &exercises {
            if texts.insert(address(&exercise.id), exercise.source.as_bytes().to_vec()).is_some() {
                bail!("the exercise {} is named twice", exercise.id);
            }
        }
        for id in exercises.iter().filter_map(|exercise| exercise.challenge.as_deref()) {
            let address = address(id);
            let text = self.0.get(&address).cloned().or_else(|| text_of(id).map(|text| text.as_bytes().to_vec()));
            let text =
                text.with_context(|| format!("there is no challenge {}, to which a lesson leads", quoted(id)))?;
            texts.entry(address).or_insert(text);
        }
        let course = with_parts(course.with(&exercises));
        self.0.retain(|path, _| !path.starts_with("exercises/"));
        self.0.append(&mut texts);
        self.0.insert(MAP.to_owned(), course.text().into_bytes());
        Ok(course)
    }
}

fn address(id: &str) -> String {
    format!("exercises/{id}.toml")
}

/// The same course with the parts that its lessons name, and no others.
fn with_parts(mut course: Course) -> Course {
    let named: Vec<String> = course.entries.iter().filter_map(|entry| entry.part.clone()).collect();
    course.parts.retain(|part| named.contains(&part.name));
    for name in named {
        if !course.parts.iter().any(|part| part.name == name) {
            course.parts.push(Part { name, about: String::new() });
        }
    }
    course
}

fn gather(folder: &Path, address: &str, files: &mut BTreeMap<String, Vec<u8>>) -> Result<()> {
    let told = |path: &Path| format!("{} can't be read", quoted(&path.display().to_string()));
    for entry in fs::read_dir(folder).with_context(|| told(folder))? {
        let path = entry.with_context(|| told(folder))?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let address = format!("{address}{name}");
        if path.is_dir() {
            gather(&path, &format!("{address}/"), files)?;
        } else {
            files.insert(address, fs::read(&path).with_context(|| told(&path))?);
        }
    }
    Ok(())
}

//! Finding and reading the exercises and other text files that the user names.

use std::path::Path;

use anyhow::{Context as _, Result, bail, ensure};
use replicarium_course::{
    COURSE_FILE, EXERCISE_SIZE_LIMIT_BYTES, Exercise, REVISIONS_FOLDER, revision_name, short_name,
};
use replicarium_engine::text::quoted;
use replicarium_scenario::decode_text;
use strsim::normalized_damerau_levenshtein;

use crate::host::Host;
use crate::text::{has_extension, quoted_path};

/// How similar a name must be to be suggested, from 0 to 1.
const SIMILARITY_MIN: f64 = 0.7;
const WORKSHOP_FOLDER: &str = "workshop/";
/// The most earlier revisions to look for.
const REVISIONS_LIMIT: u32 = 100;

/// The built-in exercises, and access to those in files.
pub struct Catalog<'a> {
    host: &'a dyn Host,
    pub built_in: Vec<(String, String)>,
    earlier_revisions: Vec<(String, String)>,
    /// They are not part of the course, so only their names select them.
    workshop: Vec<(String, String)>,
}

impl<'a> Catalog<'a> {
    pub fn new(host: &'a dyn Host) -> Result<Self> {
        let all = host.built_in_exercises().context("the built-in exercises can't be read")?;
        let is_earlier =
            |(name, _): &(String, String)| name.trim_start_matches(WORKSHOP_FOLDER).starts_with(REVISIONS_FOLDER);
        let (earlier_revisions, all): (_, Vec<_>) = all.into_iter().partition(is_earlier);
        let (workshop, built_in) = all.into_iter().partition(|(name, _)| name.starts_with(WORKSHOP_FOLDER));
        Ok(Self { host, built_in, earlier_revisions, workshop })
    }

    /// The earlier revisions of an exercise that [`Self::load`] gave for this name. Those of a file are beside it, as
    /// `revisions/1/NAME.toml`.
    pub fn earlier_revisions(&self, name: &str, exercise: &Exercise) -> Result<Vec<Exercise>> {
        let mut found = Vec::new();
        for revision in exercise.revision.saturating_sub(REVISIONS_LIMIT)..exercise.revision {
            let earlier = if self.built_in_text(name).is_some() {
                let wanted = revision_name(name, revision);
                let Some((_, text)) = self
                    .earlier_revisions
                    .iter()
                    .find(|(known, _)| known.trim_start_matches(WORKSHOP_FOLDER) == wanted)
                else {
                    continue;
                };
                Exercise::parse(&format!("{wanted}.toml"), text)?
            } else {
                let file = Path::new(name);
                let path = file
                    .with_file_name(REVISIONS_FOLDER)
                    .join(revision.to_string())
                    .join(file.file_name().unwrap_or_default());
                if self.host.metadata(&path).is_err() {
                    continue;
                }
                Exercise::parse(&path.display().to_string(), &read_text(self.host, &path, EXERCISE_SIZE_LIMIT_BYTES)?)?
            };
            ensure!(
                earlier.revision == revision,
                "{} must say revision = {revision}",
                quoted_path(earlier.file.as_ref())
            );
            found.push(earlier);
        }
        Ok(found)
    }

    pub fn built_in_text(&self, id: &str) -> Option<&str> {
        let mut all = self.built_in.iter().chain(&self.workshop);
        all.find(|(known, _)| known.trim_start_matches(WORKSHOP_FOLDER) == id).map(|(_, text)| text.as_str())
    }

    /// The short names of the built-in workshop tasks.
    pub fn workshop_ids(&self) -> impl Iterator<Item = &str> {
        self.workshop.iter().map(|(name, _)| name.trim_start_matches(WORKSHOP_FOLDER))
    }

    /// The short names of all built-in exercises.
    pub fn ids(&self) -> impl Iterator<Item = &str> {
        self.built_in.iter().map(|(id, _)| id.as_str()).chain(self.workshop_ids())
    }

    /// Advice for a name that is neither built in nor among the teacher's own.
    pub fn hint(&self, name: &str, own: &[String]) -> String {
        let known = self.ids().chain(own.iter().map(String::as_str));
        let scored = known.map(|id| (normalized_damerau_levenshtein(name, id), id));
        let nearest = scored.filter(|(score, _)| *score >= SIMILARITY_MIN).max_by(|a, b| a.0.total_cmp(&b.0));
        nearest.map_or_else(
            || "`replicarium lint` lists the built-in exercises".to_owned(),
            |(_, id)| format!("did you mean {id}?"),
        )
    }

    /// The built-in exercise with this short name, or else the exercise in this file.
    pub fn load(&self, name: &str) -> Result<Exercise> {
        if let Some(text) = self.built_in_text(name) {
            return Ok(Exercise::parse(&format!("{name}.toml"), text)?);
        }
        let path = Path::new(name);
        if self.host.metadata(path).is_err() {
            let hint = self.hint(name, &[]);
            bail!("{} is neither a built-in exercise nor a file; {hint}", quoted(name));
        }
        Ok(Exercise::parse(name, &read_text(self.host, path, EXERCISE_SIZE_LIMIT_BYTES)?)?)
    }
}

/// The exercise under its short name, as in a package or a course. Variants depend on the name, so they may differ from
/// the file's.
pub fn with_short_name(exercise: &Exercise) -> Result<Exercise> {
    let id = short_name(&exercise.file);
    if id == exercise.id {
        return Ok(exercise.clone());
    }
    Ok(Exercise::parse(&format!("{id}.toml"), &exercise.source)?)
}

/// The folder that holds a file.
pub fn folder_of(file: &Path) -> &Path {
    file.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// The sorted names of a folder's TOML files, except the course's own.
pub fn exercise_files(host: &dyn Host, folder: &Path) -> Result<Vec<String>> {
    let names = host.list(folder).with_context(|| format!("the folder {} can't be read", quoted_path(folder)))?;
    let mut names: Vec<String> = names.iter().map(|name| name.to_string_lossy().into_owned()).collect();
    names.retain(|name| has_extension(name, "toml") && !name.starts_with('.') && name != COURSE_FILE);
    names.sort();
    Ok(names)
}

/// The short names of the exercises in the same folder as this file, if that can be listed.
pub fn ids_beside(host: &dyn Host, file: &Path) -> Vec<String> {
    exercise_files(host, folder_of(file)).unwrap_or_default().iter().map(|name| short_name(name)).collect()
}

/// The bytes of a file of at most `limit` bytes.
pub fn read_bytes(host: &dyn Host, path: &Path, limit: usize) -> Result<Vec<u8>> {
    let name = quoted_path(path);
    let bytes = host.read(path, limit + 1).with_context(|| format!("{name} can't be read"))?;
    ensure!(bytes.len() <= limit, "{name} has more than {limit} bytes, which is the limit");
    Ok(bytes)
}

pub fn read_text(host: &dyn Host, path: &Path, limit: usize) -> Result<String> {
    Ok(decode_text(&quoted_path(path), &read_bytes(host, path, limit)?)?)
}

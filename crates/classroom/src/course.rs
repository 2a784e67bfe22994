//! A teacher's course: a folder with a `course.toml`, exercise files, or both.

use std::path::Path;

use anyhow::{Result, bail, ensure};
use replicarium_course::{COURSE_FILE, EXERCISE_SIZE_LIMIT_BYTES, Outline, short_name};
use replicarium_engine::text::quoted;

use crate::exercises::{Catalog, exercise_files, folder_of, read_text};
use crate::host::Host;
use crate::text::{list, quoted_path};

pub struct CourseFolder {
    pub outline: Outline,
    /// For each exercise in order, the path or the built-in name by which the catalog loads it.
    pub names: Vec<String>,
}

impl CourseFolder {
    /// The course that an argument names by its folder or its `course.toml`. `None` if it names neither.
    pub fn open(host: &dyn Host, catalog: &Catalog<'_>, argument: &str) -> Result<Option<Self>> {
        let path = Path::new(argument);
        let folder = if path.ends_with(COURSE_FILE) && host.metadata(path).is_ok() { folder_of(path) } else { path };
        let index = folder.join(COURSE_FILE);
        let has_index = host.metadata(&index).is_ok();
        // A folder with the name of a built-in exercise usually holds the submissions to it.
        if !has_index && (!host.is_folder(folder) || catalog.built_in_text(argument).is_some()) {
            return Ok(None);
        }
        let files = exercise_files(host, folder)?;
        let own_ids: Vec<String> = files.iter().map(|file| short_name(file)).collect();
        for (position, id) in own_ids.iter().enumerate() {
            if let Some(earlier) = own_ids[..position].iter().position(|earlier| earlier == id) {
                let [first, second] = [earlier, position].map(|index| quoted(&files[index]));
                bail!("{first} and {second} have the same short name, {id}; rename one of them");
            }
        }
        let outline = if has_index {
            Outline::read(&index.display().to_string(), &read_text(host, &index, EXERCISE_SIZE_LIMIT_BYTES)?)?
        } else {
            Outline::new(&folder.file_name().map_or("Course".into(), |name| name.to_string_lossy()), &own_ids)?
        };
        let mut names = Vec::new();
        for id in outline.ids() {
            let name = match own_ids.iter().position(|own| own == id) {
                Some(position) => folder.join(&files[position]).display().to_string(),
                None if catalog.built_in_text(id).is_some() => id.to_owned(),
                None => bail!(
                    "{} lists {id}, which is neither built in nor a file beside it; {}",
                    quoted_path(&index),
                    catalog.hint(id, &own_ids)
                ),
            };
            ensure!(!names.contains(&name), "{} lists {id} twice; list each exercise once", quoted_path(&index));
            names.push(name);
        }
        ensure!(
            !names.is_empty(),
            "the course has no exercises; list them in {}, as in exercises = [\"one-copy\"]",
            quoted_path(&index)
        );
        let unlisted: Vec<String> =
            files.into_iter().filter(|file| !outline.ids().any(|id| id == short_name(file))).collect();
        if !unlisted.is_empty() {
            host.note(&format!("not listed in {COURSE_FILE}, and so not part of the course: {}", list(&unlisted)));
        }
        Ok(Some(Self { outline, names }))
    }
}

//! Takes the solutions, wrong tries and teacher's notes out of the built site's exercises.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::system::files;

// A dependency on that crate would compile the engine before the first task can start.
#[path = "../../../crates/course/src/format/redaction.rs"]
mod redaction;

/// Replaces each exercise in this folder and below it with the student's copy.
pub fn replace_exercises(folder: &Path) -> Result<()> {
    for entry in fs::read_dir(folder).with_context(|| format!("{} can't be read", folder.display()))? {
        let path = entry?.path();
        if path.is_dir() {
            replace_exercises(&path)?;
        } else if path.extension().is_some_and(|extension| extension == "toml") && !path.ends_with("course.toml") {
            let copy = redaction::redact(&files::read_text(&path)?);
            files::write(&path, copy.with_context(|| format!("{} is not valid TOML", path.display()))?)?;
        }
    }
    Ok(())
}

//! Takes the solutions, wrong tries and teacher's notes out of the built site's exercises.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

/// This first line tells the lint that the sections are missing on purpose.
const HEADER: &str = "# Student copy\n";
/// These sections come last in every built-in exercise; `tests/portable/exercises` checks that.
const PRIVATE: [&str; 3] = ["\n[[solution]]", "\n[[wrong]]", "\n[teacher]"];

/// Replaces each exercise in this folder and below it with the student's copy.
pub fn replace_exercises(folder: &Path) -> Result<()> {
    for entry in fs::read_dir(folder).with_context(|| format!("{} can't be read", folder.display()))? {
        let path = entry?.path();
        if path.is_dir() {
            replace_exercises(&path)?;
            continue;
        }
        let text = fs::read_to_string(&path).with_context(|| format!("{} can't be read", path.display()))?;
        if let Some(end) = PRIVATE.iter().filter_map(|section| text.find(section)).min() {
            fs::write(&path, format!("{HEADER}{}", &text[..end]))
                .with_context(|| format!("{} can't be written", path.display()))?;
        }
    }
    Ok(())
}

//! The duration of an exercise's run, which the file has as one of its scenario's settings.

use replicarium_course::{Field, Manuscript};

const SETTINGS: &str = "scenario.set";
const PREFIX: &str = "until = ";

/// Empty if the scenario's own duration applies.
pub(super) fn text(manuscript: &Manuscript) -> &str {
    manuscript.entries(SETTINGS).iter().rev().find_map(|line| line.said().strip_prefix(PREFIX)).unwrap_or_default()
}

pub(super) fn set(manuscript: &mut Manuscript, text: &str) {
    let lines = manuscript.entries(SETTINGS);
    let index = lines.iter().rposition(|line| line.said().starts_with(PREFIX)).unwrap_or(lines.len());
    let path = format!("{SETTINGS}[{}]", index + 1);
    if text.is_empty() {
        manuscript.remove(&path);
    } else {
        manuscript.set(&path, Field::Text(format!("{PREFIX}{text}")));
    }
}

//! Adds to the manual's pages what a reader without a checkout can't look up: the teacher's notes and the changelog.

use std::fmt::Write as _;
use std::path::Path;

use anyhow::{Context as _, Result};
use toml_edit::{DocumentMut, Item, Value};

use super::links;
use crate::system::files;

/// Who reads a copy of the manual.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// The site, which also becomes each course's site and package.
    Students,
    /// The Markdown files in the npm package.
    Teachers,
}

/// Reads the page at `path` as it is published.
pub fn read(docs: &Path, path: &Path, audience: Audience) -> Result<String> {
    let root = docs.parent().context("the manual is not in a checkout")?;
    let page = files::read_text(path)?.replace("\r\n", "\n");
    if path.ends_with("teaching/lessons.md") {
        with_notes(&page, &root.join("exercises"), audience)
    } else if path.ends_with("reference/upgrading.md") {
        with_changelog(&page, &files::read_text(&root.join("CHANGELOG.md"))?)
    } else {
        Ok(page)
    }
}

fn with_changelog(page: &str, changelog: &str) -> Result<String> {
    let (_, sections) = changelog.split_once("\n## ").context("CHANGELOG.md has no section")?;
    let sections = links::retarget(sections, |target| {
        Some(target.strip_prefix("docs/").map_or_else(|| target.to_owned(), |page| format!("../{page}")))
    });
    Ok(format!("{page}\n## {sections}"))
}

/// Ends each section with the notes on the exercises whose addresses it lists.
fn with_notes(page: &str, exercises: &Path, audience: Audience) -> Result<String> {
    let mut sections = Vec::new();
    for section in page.split("\n## ") {
        let mut text = section.to_owned();
        for id in section.split('`').filter_map(|code| code.strip_prefix("#/course/")) {
            let path = exercises.join(format!("{id}.toml"));
            text += &notes(id, &files::read_text(&path)?, audience)
                .with_context(|| format!("the teacher's notes in {} can't be read", path.display()))?;
        }
        sections.push(text);
    }
    Ok(sections.join("\n## "))
}

fn notes(id: &str, source: &str, audience: Audience) -> Result<String> {
    let exercise: DocumentMut = source.parse()?;
    let title = exercise.get("title").and_then(Item::as_str).context("`title` is missing")?;
    let goal = exercise.get("goal").and_then(Item::as_str).context("`goal` is missing")?;
    let mut text = format!("\n### {title}\n\n`#/course/{id}`\n\n- **Goal**: {goal}\n");
    if audience == Audience::Students {
        return Ok(text);
    }
    let teacher = exercise.get("teacher").context("`[teacher]` is missing")?;
    let teaches = teacher.get("teaches").and_then(Item::as_str).context("`teaches` is missing")?;
    writeln!(text, "- **Teaches**: {teaches}")?;
    for belief in teacher.get("beliefs").and_then(Item::as_array).into_iter().flatten().filter_map(Value::as_str) {
        writeln!(text, "- **Misconception**: {belief}")?;
    }
    if let Some(simplified) = teacher.get("simplified").and_then(Item::as_str) {
        writeln!(text, "- **Simplified**: {simplified}")?;
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn published(name: &str, audience: Audience) -> String {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs");
        read(&docs, &docs.join(name), audience).unwrap()
    }

    #[test]
    fn each_listed_exercise_gets_its_notes() {
        let page = published("teaching/lessons.md", Audience::Teachers);
        assert_eq!(page.matches("- **Teaches**: ").count(), page.matches("| `#/course/").count());
        assert!(page.contains("- **Misconception**: ") && page.contains("- **Simplified**: "));
        assert!(!page.contains("{{"), "a title or a note has a variant's placeholder");
    }

    #[test]
    fn students_get_each_goal_and_none_of_the_teachers_notes() {
        let page = published("teaching/lessons.md", Audience::Students);
        let exercises = page.matches("| `#/course/").count();
        assert_eq!(page.matches("- **Goal**: ").count(), exercises);
        assert_eq!(page.matches("\n- ").count(), exercises);
    }

    #[test]
    fn the_page_on_upgrading_gets_the_changelog_with_links_into_the_manual() {
        let page = published("reference/upgrading.md", Audience::Students);
        assert!(page.contains("\n## 0.1.1\n"));
        assert!(page.contains("](../teaching/grading.md#revisions)") && !page.contains("](docs/"));
    }
}

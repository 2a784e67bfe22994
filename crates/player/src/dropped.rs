//! The name under which a file from the user's computer is stored.

use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{FILE_NAME_LIMIT, OperationKind, View};

/// The end of the name of a picture that was scaled down.
pub(crate) const SCALED_SUFFIX: &str = "-scaled.jpg";

/// Whether a write under this name would replace a file.
#[must_use]
pub fn is_taken(name: &str, view: &View) -> bool {
    let exists = view.ledger.rows.iter().any(|row| row.name == name && row.verdict != Verdict::Deleted);
    let mut writes = view.operations.iter().filter(|operation| operation.kind == OperationKind::Write);
    exists || writes.any(|write| *write.name == *name && write.ended.is_none())
}

/// A name like "diary (2).txt" that replaces no file.
#[must_use]
pub fn free_name(name: &str, view: &View) -> String {
    let mut candidate = name.to_owned();
    let mut number = 1;
    while is_taken(&candidate, view) {
        number += 1;
        candidate = numbered(name, number);
    }
    candidate
}

/// The name without its control characters, and shortened to the limit.
pub(crate) fn valid_name(name: &str) -> String {
    fitted(&name.replace(char::is_control, ""), "")
}

fn numbered(name: &str, number: usize) -> String {
    fitted(name, &format!(" ({number})"))
}

/// Inserts a mark before the extension, and shortens the stem as far as the limit requires.
fn fitted(name: &str, mark: &str) -> String {
    let dot = || name.rfind('.').filter(|dot| *dot > 0 && name.len() - dot <= SCALED_SUFFIX.len());
    let (stem, extension) =
        name.split_at(name.strip_suffix(SCALED_SUFFIX).map(str::len).or_else(dot).unwrap_or(name.len()));
    let ending = format!("{mark}{extension}");
    let stem: String = stem.chars().take(FILE_NAME_LIMIT - ending.chars().count()).collect();
    stem + &ending
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_keeps_the_extension_and_the_limit() {
        let names = ["diary.txt", "cat-scaled.jpg", ".profile", "Makefile"].map(|name| numbered(name, 2));
        assert_eq!(names, ["diary (2).txt", "cat (2)-scaled.jpg", ".profile (2)", "Makefile (2)"]);
        for longest in [format!("{}.txt", "é".repeat(56)), format!("a.{}", "é".repeat(58))] {
            assert_eq!(numbered(&longest, 10).chars().count(), FILE_NAME_LIMIT);
        }
    }
}

//! The glossary shared by the page, the docs and the course.

/// A list of terms, each with a sentence or two.
const SOURCE: &str = include_str!(env!("GLOSSARY"));

/// Every term with its definition, in alphabetical order.
pub fn entries() -> impl Iterator<Item = (&'static str, &'static str)> {
    SOURCE.lines().filter_map(|line| line.strip_prefix("- **")?.split_once("**: "))
}

/// The definition of a term.
#[must_use]
pub fn meaning(term: &str) -> Option<&'static str> {
    entries().find(|(known, _)| *known == term).map(|(_, meaning)| meaning)
}

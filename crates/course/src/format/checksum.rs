//! The checksum that reveals an edit to a file that the page has saved.
//!
//! It covers the values and not their spelling, so a file may change its encoding, quotes and comments. It has no
//! secret, because the page runs on the student's computer.

use replicarium_scenario::embedding::{Problem, with_lf};
use toml::de::{DeTable, DeValue};

const KEY: &str = "checksum";
/// A student or a teacher may correct the name by hand, and a claimed score is ignored.
const UNCOVERED: [&str; 3] = [KEY, "name", "score"];
const DIGITS: usize = 8;

/// Adds a checksum to the text of a submission or of progress, before its first blank line.
#[must_use]
pub fn with_checksum(mut text: String) -> String {
    if let Some(checksum) = checksum(&text) {
        let end = text.find("\n\n").map_or(text.len(), |blank| blank + 1);
        text.insert_str(end, &format!("{KEY} = \"{checksum}\"\n"));
    }
    text
}

/// Accepts a file without a checksum, as earlier releases and other programs write it.
pub(crate) fn verify(source: &str, claimed: Option<&str>) -> Result<(), Problem> {
    if claimed.is_none() || claimed == checksum(source).as_deref() {
        return Ok(());
    }
    Err(edited())
}

pub(crate) fn edited() -> Problem {
    Problem::new(KEY, "the file was edited after it was saved; save it again on the page")
}

fn checksum(text: &str) -> Option<String> {
    let text = with_lf(text);
    let root = DeTable::parse(&text).ok()?;
    let mut hasher = blake3::Hasher::new();
    hash_table(&mut hasher, root.get_ref(), &UNCOVERED);
    Some(hasher.finalize().to_hex()[..DIGITS].to_owned())
}

fn hash_table(hasher: &mut blake3::Hasher, table: &DeTable<'_>, skipped: &[&str]) {
    let mut entries: Vec<(&str, &DeValue<'_>)> =
        table.iter().map(|(key, value)| (key.get_ref().as_ref(), value.get_ref())).collect();
    entries.retain(|(key, _)| !skipped.contains(key));
    entries.sort_unstable_by_key(|(key, _)| *key);
    hasher.update(b"{");
    for (key, value) in entries {
        hash_text(hasher, key);
        hash_value(hasher, value);
    }
    hasher.update(b"}");
}

fn hash_value(hasher: &mut blake3::Hasher, value: &DeValue<'_>) {
    match value {
        DeValue::String(text) => hash_text(hasher, text),
        DeValue::Integer(number) => hash_text(hasher, &number.to_string()),
        DeValue::Float(number) => hash_text(hasher, number.as_str()),
        DeValue::Boolean(is_true) => hash_text(hasher, if *is_true { "true" } else { "false" }),
        DeValue::Datetime(time) => hash_text(hasher, &time.to_string()),
        DeValue::Table(table) => hash_table(hasher, table, &[]),
        DeValue::Array(values) => {
            hasher.update(b"[");
            for value in values {
                hash_value(hasher, value.get_ref());
            }
            hasher.update(b"]");
        }
    }
}

fn hash_text(hasher: &mut blake3::Hasher, text: &str) {
    hasher.update(format!("{}:{text}", text.len()).as_bytes());
}

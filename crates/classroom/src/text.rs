//! Text for people to read.

use std::fmt::Display;
use std::path::Path;

use anyhow::Result;
use replicarium_engine::text::{SHOWN_LIMIT_CHARACTERS, counted, quoted, visible};
use serde::Serialize;

/// The most items that a message lists.
const LIST_LIMIT: usize = 10;

/// Lines for a terminal, with control characters escaped.
#[derive(Default)]
pub struct Lines(String);

impl Lines {
    pub fn add(&mut self, line: impl Display) {
        self.0.push_str(&visible(&line.to_string()));
        self.0.push('\n');
    }

    pub fn finish(self) -> String {
        self.0
    }
}

pub fn json(value: &impl Serialize) -> Result<String> {
    Ok(serde_json::to_string_pretty(value)? + "\n")
}

/// A number with its noun, such as `1 file` or `2 files`.
pub fn count(number: usize, noun: &str) -> String {
    counted(number as u64, noun)
}

/// The first few items, and how many more there are.
pub fn list(items: &[String]) -> String {
    list_of(items.iter().map(String::as_str), items.len())
}

/// Like [`list`], but reads only the items that it shows.
pub fn list_of<'a>(items: impl Iterator<Item = &'a str>, total: usize) -> String {
    let items: Vec<&str> = items.take(LIST_LIMIT).collect();
    // A name may be written as "Lee, Sam".
    let separator = if items.iter().any(|item| item.contains(',')) { "; " } else { ", " };
    let shown = items.join(separator);
    match total.saturating_sub(LIST_LIMIT) {
        0 => shown,
        more => format!("{shown} and {more} more"),
    }
}

/// A path in quotation marks. A long one loses its beginning, since paths differ at their ends.
#[must_use]
pub fn quoted_path(path: &Path) -> String {
    let path = path.to_string_lossy();
    let characters = path.chars().count();
    if characters <= SHOWN_LIMIT_CHARACTERS {
        return quoted(&path);
    }
    let end: String = path.chars().skip(characters - SHOWN_LIMIT_CHARACTERS).collect();
    format!("\"…{} ({characters} characters)", &quoted(&end)[1..])
}

/// Whether a file name ends with this extension, in any case.
pub fn has_extension(name: &str, extension: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, found)| found.eq_ignore_ascii_case(extension))
}

pub fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

//! Formats an exercise's file as an author would, with multi-line strings and a section for each part.

use core::fmt::Write as _;

use replicarium_scenario::toml_string;
use toml_writer::{ToTomlKey as _, ToTomlValue as _, TomlStringBuilder};

use super::Field;
use super::comments::{Comments, child_path};

/// The line length above which a list is split over several lines.
const LINE_CHARACTERS: usize = 110;

/// The keys that are written as sections, at any depth.
const SECTIONS: [&str; 18] = [
    "draw",
    "scenario",
    "predict",
    "observe",
    "happened",
    "question",
    "task",
    "allow",
    "limits",
    "criterion",
    "solution",
    "wrong",
    "teacher",
    "answer",
    "moment",
    "pause",
    "action",
    "caption",
];

/// The order of a section's fields, as in the built-in exercises.
const ORDER: [&str; 43] = [
    "version",
    "revision",
    "kind",
    "id",
    "name",
    "title",
    "belief",
    "points",
    "already",
    "counts_with",
    "part",
    "summary",
    "goal",
    "minutes",
    "seed",
    "streak",
    "ask",
    "time",
    "text",
    "note",
    "until",
    "speed",
    "then",
    "set",
    "seeds",
    "moments",
    "worst_moment",
    "at",
    "expect",
    "invariants",
    "tolerates",
    "audit",
    "search",
    "because",
    "see",
    "misses",
    "challenge",
    "hints",
    "explain",
    "explained",
    "settings",
    "commands",
    "zones",
];

pub(super) fn file(root: &Field, mut comments: Comments) -> String {
    let mut text = String::new();
    section("", "", root, &mut comments, &mut text);
    text + &comments.into_rest()
}

/// `name` is the section's header, and `path` also has the numbers of list entries.
fn section(name: &str, path: &str, field: &Field, comments: &mut Comments, text: &mut String) {
    let Field::Table(fields) = field else { return };
    let (mut parts, mut own): (Vec<_>, Vec<_>) = fields.iter().partition(|(key, child)| is_section(name, key, child));
    own.sort_by_key(|(key, _)| rank(&ORDER, key));
    parts.sort_by_key(|(key, _)| rank(&SECTIONS, key));
    for (key, child) in own {
        text.push_str(&comments.take_nested(&child_path(path, key)));
        // Writing to a `String` can't fail.
        let _ = writeln!(text, "{} = {}", key.to_toml_key(), value(child));
    }
    for (key, child) in parts {
        let inner = if name.is_empty() { key.to_toml_key() } else { format!("{name}.{}", key.to_toml_key()) };
        let (head, entries) = match child {
            Field::List(entries) => (format!("[[{inner}]]\n"), entries.as_slice()),
            Field::Table(_) | Field::Text(_) | Field::Plain(_) => {
                (format!("[{inner}]\n"), core::slice::from_ref(child))
            }
        };
        let path = child_path(path, key);
        for (number, entry) in (1..).zip(entries) {
            if !text.is_empty() {
                text.push('\n');
            }
            let entry_path = if matches!(child, Field::List(_)) { format!("{path}[{number}]") } else { path.clone() };
            text.push_str(&comments.take(&entry_path));
            text.push_str(&comments.take(&path));
            text.push_str(&head);
            section(&inner, &entry_path, entry, comments, text);
        }
    }
}

/// Whether a field is written as a section. Under `[draw]`, only lists of tables are.
fn is_section(outer: &str, key: &str, field: &Field) -> bool {
    let is_table = |field: &Field| matches!(field, Field::Table(_));
    let is_list = !field.entries().is_empty() && field.entries().iter().all(is_table);
    if outer == "draw" { is_list } else { SECTIONS.contains(&key) && (is_table(field) || is_list) }
}

/// A key's sort position. Unknown keys come last.
fn rank(order: &[&str], key: &str) -> usize {
    order.iter().position(|known| *known == key).unwrap_or(order.len())
}

/// Formats a value, over several lines if it is a multi-line string or a long list.
fn value(field: &Field) -> String {
    let line = inline(field);
    match field {
        Field::Text(text) if text.contains('\n') => TomlStringBuilder::new(text).as_ml_basic().to_toml_value(),
        Field::List(entries) if line.chars().count() > LINE_CHARACTERS => {
            let entries: Vec<String> = entries.iter().map(inline).collect();
            format!("[\n  {},\n]", entries.join(",\n  "))
        }
        Field::Text(_) | Field::Plain(_) | Field::List(_) | Field::Table(_) => line,
    }
}

fn inline(field: &Field) -> String {
    match field {
        Field::Text(text) => toml_string(text),
        Field::Plain(text) => text.clone(),
        Field::List(entries) => format!("[{}]", entries.iter().map(inline).collect::<Vec<_>>().join(", ")),
        Field::Table(fields) if fields.is_empty() => "{}".to_owned(),
        Field::Table(fields) => format!("{{ {} }}", between_braces(fields)),
    }
}

/// The fields of a table in one line.
pub(super) fn between_braces(fields: &[(String, Field)]) -> String {
    let fields = fields.iter().map(|(key, child)| format!("{} = {}", key.to_toml_key(), inline(child)));
    fields.collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Manuscript;

    #[test]
    fn every_string_round_trips() {
        for text in
            ["", "a", "two\nlines\n", "a \"b\"\n\"\"\"c\"\"\"\" d\"\n", "\\ \t \u{1}\n\\\"x\\\\\"", "ends\r\nso\""]
        {
            let manuscript = Manuscript::new([("text", Field::text(text)), ("a b", Field::Plain("1.5".to_owned()))]);
            let written = manuscript.text();
            let read = Manuscript::read("x.toml", &written).unwrap();
            assert_eq!(read.said("text"), text, "{written}");
            assert_eq!(read.said("a b"), "1.5");
        }
    }
}

//! Formats an exercise's file as an author would, with multi-line strings and a section for each part.

use core::fmt::Write as _;

use replicarium_scenario::toml_string;

use super::Field;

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

pub(super) fn file(root: &Field) -> String {
    let mut text = String::new();
    section("", root, &mut text);
    text
}

fn section(name: &str, field: &Field, text: &mut String) {
    let Field::Table(fields) = field else { return };
    let (mut parts, mut own): (Vec<_>, Vec<_>) = fields.iter().partition(|(key, of)| is_section(name, key, of));
    own.sort_by_key(|(key, _)| rank(&ORDER, key));
    parts.sort_by_key(|(key, _)| rank(&SECTIONS, key));
    for (key, of) in own {
        // Writing to a `String` can't fail.
        let _ = writeln!(text, "{} = {}", key_text(key), value(of));
    }
    for (key, of) in parts {
        let inner = if name.is_empty() { key_text(key) } else { format!("{name}.{}", key_text(key)) };
        let (head, entries) = match of {
            Field::List(entries) => (format!("[[{inner}]]\n"), entries.as_slice()),
            Field::Table(_) | Field::Text(_) | Field::Plain(_) => (format!("[{inner}]\n"), core::slice::from_ref(of)),
        };
        for entry in entries {
            if !text.is_empty() {
                text.push('\n');
            }
            text.push_str(&head);
            section(&inner, entry, text);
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

fn key_text(key: &str) -> String {
    let is_bare = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_';
    if !key.is_empty() && key.bytes().all(is_bare) { key.to_owned() } else { toml_string(key) }
}

/// Formats a value, over several lines if it is a multi-line string or a long list.
fn value(field: &Field) -> String {
    let line = inline(field);
    match field {
        Field::Text(text) if text.contains('\n') => lines(text),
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
    let fields = fields.iter().map(|(key, of)| format!("{} = {}", key_text(key), inline(of)));
    fields.collect::<Vec<_>>().join(", ")
}

/// Formats a multi-line string in triple quotes.
fn lines(text: &str) -> String {
    let escaped = |part: &str| toml_string(part).trim_matches('"').to_owned();
    let one = |line: &str| {
        let mut parts = line.split('"');
        let mut written = parts.next().map(escaped).unwrap_or_default();
        for part in parts {
            // A quote could close the string only before another quote or at the end of the line.
            written.push_str(if part.is_empty() { "\\\"" } else { "\"" });
            written.push_str(&escaped(part));
        }
        written
    };
    format!("\"\"\"\n{}\"\"\"", text.split('\n').map(one).collect::<Vec<_>>().join("\n"))
}

#[cfg(test)]
mod tests {
    use super::super::Manuscript;
    use super::*;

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

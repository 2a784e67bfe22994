//! Removes from an exercise's file what students must not see.
//!
//! The site's build includes this file too, so it uses nothing but the TOML parser.

use toml_parser::Source;
use toml_parser::lexer::TokenKind;
use toml_parser::parser::{Event, EventKind, parse_document};

/// The first line of a student's copy. It tells the lint that the sections are missing on purpose.
pub(crate) const HEADER: &str = "# Student copy";
const PRIVATE_KEYS: [&str; 3] = ["solution", "wrong", "teacher"];

/// The text without solutions, wrong tries, teacher's notes and comments. `None` if it is not TOML.
///
/// All other values keep their spelling, because a drawn value is pasted between the author's own quotes.
pub(crate) fn redact(text: &str) -> Option<String> {
    let source = Source::new(text);
    let mut events: Vec<Event> = Vec::new();
    let mut error = None;
    parse_document(&source.lex().into_vec(), &mut events, &mut error);
    if error.is_some() {
        return None;
    }
    let mut copy = String::new();
    let mut section = None;
    for statement in statements(&events) {
        let key = first_key(source, statement);
        if statement.iter().any(|event| matches!(event.kind(), EventKind::StdTableOpen | EventKind::ArrayTableOpen)) {
            section.clone_from(&key);
        }
        let top_level_key = section.as_deref().or(key.as_deref());
        if !top_level_key.is_some_and(|key| PRIVATE_KEYS.contains(&key)) {
            let kept = statement.iter().filter(|event| event.kind() != EventKind::Comment);
            let is_scenario = top_level_key == Some("scenario") || key.as_deref() == Some("scenario");
            for raw in kept.filter_map(|event| source.get(event)) {
                let cleaned = if is_scenario { without_inner_comments(raw.as_str()) } else { None };
                copy.push_str(cleaned.as_deref().unwrap_or(raw.as_str()));
            }
        }
    }
    Some(format!("{HEADER}\n{}\n", copy.trim()))
}

/// A multi-line string of TOML without that TOML's comments. `None` for any other token, and if escapes hide where the
/// inner strings end.
fn without_inner_comments(literal: &str) -> Option<String> {
    let quotes = if literal.starts_with('"') && !literal.contains('\\') { "\"\"\"" } else { "'''" };
    let inner = Source::new(literal.strip_prefix(quotes)?.strip_suffix(quotes)?);
    let tokens = inner.lex().filter(|token| token.kind() != TokenKind::Comment);
    let kept: String = tokens.filter_map(|token| inner.get(token)).map(|raw| raw.as_str()).collect();
    Some(format!("{quotes}{kept}{quotes}"))
}

/// The events of each table header, assignment and empty line.
fn statements(events: &[Event]) -> impl Iterator<Item = &[Event]> {
    let mut depth = 0_usize;
    events.split_inclusive(move |event| {
        match event.kind() {
            EventKind::ArrayOpen | EventKind::InlineTableOpen => depth += 1,
            EventKind::ArrayClose | EventKind::InlineTableClose => depth -= 1,
            _ => {}
        }
        event.kind() == EventKind::Newline && depth == 0
    })
}

fn first_key(source: Source<'_>, statement: &[Event]) -> Option<String> {
    let event = statement.iter().find(|event| event.kind() == EventKind::SimpleKey)?;
    let mut key = String::new();
    source.get(event)?.decode_key(&mut key, &mut ());
    Some(key)
}

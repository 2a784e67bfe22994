//! JSON text, and the clients' values and requests that occur in it.
//!
//! The user's code passes a value around as a plain string. Each piece of JSON remembers which write a string in it came
//! from, so that the ledger can find the copies, and the history can say which write a read returned.

use core::fmt::Write as _;
use std::sync::Arc;

use crate::replication::{Copy, FileMap};
use crate::sim::{FileId, NodeId, OperationId, SharedMap};
use crate::text::shortened;

/// What a string stands for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Reference {
    Value(FileId, Copy),
    /// The ID of a request; `write` is none for a read.
    Request {
        client: NodeId,
        operation: OperationId,
        file: FileId,
        write: Option<Copy>,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Json {
    text: Arc<str>,
    /// Each with its string literal.
    references: Arc<[(Arc<str>, Reference)]>,
}

impl Json {
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Its beginning, for a sentence; empty for `null`.
    pub fn excerpt(&self) -> String {
        if self.text() == "null" { String::new() } else { shortened(self.text()).to_string() }
    }

    pub fn references(&self) -> impl Iterator<Item = &Reference> {
        self.references.iter().map(|(_, reference)| reference)
    }

    /// Whether the whole text is one known string, and doesn't merely contain one.
    pub fn is_known_string(&self) -> bool {
        self.references.iter().any(|(literal, _)| *literal == self.text)
    }

    pub fn copies(&self) -> impl Iterator<Item = (FileId, &Copy)> {
        self.references()
            .filter_map(|one| if let Reference::Value(file, copy) = one { Some((*file, copy)) } else { None })
    }
}

/// The copy with the highest version of each file.
pub(super) fn newest<'a>(copies: impl Iterator<Item = (FileId, &'a Copy)>) -> FileMap {
    let mut files = FileMap::default();
    for (file, copy) in copies {
        if files.get(&file).is_none_or(|known| known.version < copy.version) {
            files.insert(file, copy.clone());
        }
    }
    files
}

/// What one server knows about string literals.
#[derive(Clone, Debug, Default)]
pub(super) struct Known(SharedMap<Arc<str>, Vec<Reference>>);

impl Known {
    /// A text that was written to a file several times stands for the last of those writes.
    pub fn learn(&mut self, literal: &Arc<str>, reference: Reference) {
        if self.0.get(literal).is_some_and(|known| known.contains(&reference)) {
            return;
        }
        let known = self.0.get_or_insert_default(literal);
        if let Reference::Value(file, new) = &reference {
            let is_later = |other: &Reference| matches!(other, Reference::Value(of, old) if of == file && old.version > new.version);
            if known.iter().any(is_later) {
                return;
            }
            known.retain(|other| !matches!(other, Reference::Value(of, _) if of == file));
        }
        known.push(reference);
    }

    pub fn learn_all(&mut self, json: &Json) {
        for (literal, reference) in json.references.iter() {
            self.learn(literal, reference.clone());
        }
    }

    pub fn json(&self, text: &str) -> Json {
        let mut references = Vec::new();
        self.find_references(text, &mut references);
        Json { text: text.into(), references: references.into() }
    }

    /// Also looks inside strings that hold JSON, as `JSON.stringify` makes them.
    fn find_references(&self, text: &str, found: &mut Vec<(Arc<str>, Reference)>) {
        for literal in literals(text) {
            if let Some(known) = self.0.get(literal) {
                found.extend(known.iter().map(|reference| (literal.into(), reference.clone())));
            } else if literal.contains("\\\"") {
                self.find_references(&unquoted(literal), found);
            }
        }
    }
}

/// A string literal's content, with its quotes and backslashes unescaped.
fn unquoted(literal: &str) -> String {
    let parts = literal[1..literal.len() - 1].split("\\\\");
    parts.map(|part| part.replace("\\\"", "\"")).collect::<Vec<_>>().join("\\")
}

/// The string literals in JSON text, with their quotes.
fn literals(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = text;
    core::iter::from_fn(move || {
        rest = &rest[rest.find('"')?..];
        let mut end = 1;
        while *rest.as_bytes().get(end)? != b'"' {
            end += if rest.as_bytes()[end] == b'\\' { 2 } else { 1 };
        }
        let literal;
        (literal, rest) = rest.split_at(end + 1);
        Some(literal)
    })
}

/// A string exactly as `JSON.stringify` writes it.
pub(super) fn literal(text: &str) -> String {
    let mut literal = String::from('"');
    for letter in text.chars() {
        match "\"\\\u{8}\u{c}\n\r\t".find(letter) {
            Some(place) => literal.extend(['\\', char::from(b"\"\\bfnrt"[place])]),
            None if letter < ' ' => write!(literal, "\\u{:04x}", u32::from(letter)).unwrap_or_default(),
            None => literal.push(letter),
        }
    }
    literal + "\""
}

//! Names and lists as the stage and its captions write them.

use std::fmt::Display;

use replicarium_engine::notation::Names;
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{ClientId, CoordinatorId, NodeId, Span};
use replicarium_engine::text::{listed, visible};
use replicarium_engine::world::{OperationKind, View};

const NAME_LIMIT_CHARACTERS: usize = 22;
/// The width of a letter in the small texts on the stage, about.
const LETTER: f64 = 7.4;

/// The width of a small text on the stage, about.
#[must_use]
pub fn text_width(text: &str) -> f64 {
    // East Asian scripts and emoji are twice as wide.
    let letters: u32 = text.chars().map(|letter| if letter >= '\u{2e80}' { 2 } else { 1 }).sum();
    f64::from(letters) * LETTER
}

/// How much wider bold type is.
pub(crate) const BOLD: f64 = 1.14;

/// Formats a size: `512 bytes`, `3.4 kB`, `1.2 MB`.
#[must_use]
pub fn size(bytes: u64) -> String {
    match bytes {
        1 => "1 byte".to_owned(),
        0..=999 => format!("{bytes} bytes"),
        1_000..=999_999 => format!("{}.{} kB", bytes / 1_000, bytes % 1_000 / 100),
        _ => format!("{}.{} MB", bytes / 1_000_000, bytes % 1_000_000 / 100_000),
    }
}

/// A width that holds a text of this type size even in a wide font such as Verdana.
pub(crate) fn safe_width(text: &str, type_size: f64) -> f64 {
    let ems = |letter: char| match letter {
        'i' | 'j' | 'l' | '\'' => 0.29,
        ' ' | '.' | ',' | ':' => 0.34,
        'f' | 'r' | 't' | 'I' | '-' | '(' | ')' => 0.42,
        'c' | 's' | 'z' => 0.55,
        'm' | 'w' | 'M' | 'W' | '%' | '@' | '…' => 1.0,
        'a'..='z' | '0'..='9' => 0.64,
        '\u{2e80}'.. => 1.25,
        _ => 0.8,
    };
    text.chars().map(ems).sum::<f64>() * type_size
}

/// How many lines of this width a text takes at most.
pub(crate) fn wrapped_lines(text: &str, type_size: f64, width: f64) -> usize {
    let mut lines = 0;
    let mut used = f64::INFINITY;
    for word in text.split(' ').map(|word| safe_width(word, type_size)) {
        used += safe_width(" ", type_size) + word;
        if used > width {
            lines += 1;
            used = word;
        }
    }
    lines
}

/// A file's name, shortened in the middle so that its ending stays.
#[must_use]
pub fn short_name(name: &str) -> String {
    let letters: Vec<char> = visible(name).chars().collect();
    if letters.len() <= NAME_LIMIT_CHARACTERS {
        return letters.into_iter().collect();
    }
    letters[..NAME_LIMIT_CHARACTERS - 8].iter().chain(&['…']).chain(&letters[letters.len() - 7..]).collect()
}

/// The beginning of a text, in at most so many characters.
#[must_use]
pub fn shortened(text: &str, limit: usize) -> String {
    if text.chars().count() <= limit { text.to_owned() } else { text.chars().take(limit - 1).chain(['…']).collect() }
}

/// "S1", "S1 and S2", "S1, S2 and S3"; more than `limit` are counted as `plural`.
pub fn list<T: Display>(items: &[T], limit: usize, plural: &str) -> String {
    if items.len() > limit.max(1) { format!("{} {plural}", items.len()) } else { listed(items) }
}

/// "5.80 s". The width stays the same while the time runs.
pub(crate) fn seconds(span: Span) -> String {
    let hundredths = span.as_micros() / 10_000;
    format!("{}.{:02} s", hundredths / 100, hundredths % 100)
}

/// "120 ms", or "1.25 s" from one second on.
pub(crate) fn duration(span: Span) -> String {
    match (span.as_micros() + 500) / 1_000 {
        0 => "under 1 ms".to_owned(),
        millis @ ..1_000 => format!("{millis} ms"),
        _ => seconds(span + Span::from_millis(5)),
    }
}

pub(crate) fn operation_noun(kind: OperationKind) -> &'static str {
    match kind {
        OperationKind::Write => "write",
        OperationKind::Read => "read",
        OperationKind::Delete => "deletion",
        OperationKind::Call => "call",
    }
}

/// What the simple view calls a client.
#[must_use]
pub fn client_name(client: ClientId, view: &View, names: &Names) -> String {
    match names.get(client) {
        Some(name) => name.to_owned(),
        None if view.clients.len() == 1 => "Client".to_owned(),
        // The workshop's code and checks use IDs.
        None if view.policy.description().has(Property::Opaque) => client.to_string(),
        None => format!("Client {}", client.0),
    }
}

/// A node in one word: `S1`, `C1`, `coordinator`, `coordinator-2`.
#[must_use]
pub fn node_slug(node: NodeId) -> String {
    match node {
        NodeId::Coordinator(CoordinatorId(1)) => "coordinator".to_owned(),
        NodeId::Coordinator(node) => format!("coordinator-{}", node.0),
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_keeps_its_ending() {
        assert_eq!(short_name("notes.txt"), "notes.txt");
        assert_eq!(short_name("Screenshot 2026-12-25 at 22.10.png"), "Screenshot 202….10.png");
    }

    #[test]
    fn a_long_list_is_counted() {
        assert_eq!(list(&["S1", "S2", "S3"], 3, "servers"), "S1, S2 and S3");
        assert_eq!(list(&["S1", "S2", "S3"], 2, "servers"), "3 servers");
    }
}

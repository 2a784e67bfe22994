//! Draws the IDs of clients and groups as a simple view calls them.

use super::mention::{Named, id, joins, quotation};
use crate::sim::{ClientId, GroupId, NodeId};

/// An ID that has no name of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unnamed {
    /// A client, such as `C1`.
    Client {
        /// Its ID.
        id: ClientId,
        /// Whether its label needs a capital letter.
        starts_sentence: bool,
    },
    /// A group, such as `group 3`.
    Group(GroupId),
}

/// The text with a label in place of each such ID. Like [`Names::apply`](super::Names::apply), it keeps quoted contents
/// and parts of file names.
pub fn with_labels(text: &str, label: impl Fn(Unnamed) -> String) -> String {
    let mut result = String::new();
    let mut at = 0;
    while let Some(letter) = text[at..].chars().next() {
        let (before, rest) = text.split_at(at);
        if let Some((id, length)) = unnamed(before, rest) {
            result.push_str(&label(id));
            at += length;
        } else {
            let length = quotation(rest).unwrap_or(letter.len_utf8());
            result.push_str(&rest[..length]);
            at += length;
        }
    }
    result
}

/// The ID that `rest` begins with, and its length.
fn unnamed(before: &str, rest: &str) -> Option<(Unnamed, usize)> {
    if before.ends_with(joins) {
        return None;
    }
    if let Some(number) = rest.strip_prefix("group ") {
        let after = number.trim_start_matches(|letter: char| letter.is_ascii_digit());
        let group = GroupId(number[..number.len() - after.len()].parse().ok()?);
        return Some((Unnamed::Group(group), rest.len() - after.len()));
    }
    let (Named::Node(NodeId::Client(id)), length) = id(rest)? else { return None };
    let starts_sentence = before.is_empty() || before.ends_with(". ");
    (rest[..length] == id.to_string()).then_some((Unnamed::Client { id, starts_sentence }, length))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_ids_get_labels() {
        let label = |id| match id {
            Unnamed::Client { id, starts_sentence } => format!("<{} {starts_sentence}>", id.0),
            Unnamed::Group(group) => format!("<{}>", group.0),
        };
        assert_eq!(
            with_labels("C1 wrote “C1 of group 2” to C1.txt in group 3. C2's group answers C1.", label),
            "<1 true> wrote “C1 of group 2” to C1.txt in <3>. <2 true>'s group answers <1 false>."
        );
    }
}

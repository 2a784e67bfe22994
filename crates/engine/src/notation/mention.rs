//! Finds the servers, zones and clients that a text mentions by their IDs.

use core::fmt;
use core::ops::Range;

use crate::sim::{ClientId, NodeId, ServerId, ZoneId};

/// The keys of the commands whose values are file names, service names or contents.
const TEXT_KEYS: [&str; 9] = ["add", "call", "delete", "file", "merge", "name", "read", "service", "text"];

/// Something that can have a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Named {
    /// A server or a client.
    Node(NodeId),
    /// A zone.
    Zone(ZoneId),
}

impl Named {
    /// Whether it is a server.
    #[must_use]
    pub fn is_server(self) -> bool {
        matches!(self, Self::Node(NodeId::Server(_)))
    }

    /// Whether it is a zone.
    #[must_use]
    pub fn is_zone(self) -> bool {
        matches!(self, Self::Zone(_))
    }
}

impl fmt::Display for Named {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Node(node) => node.fmt(formatter),
            Self::Zone(zone) => zone.fmt(formatter),
        }
    }
}

impl From<NodeId> for Named {
    fn from(node: NodeId) -> Self {
        Self::Node(node)
    }
}

impl From<ServerId> for Named {
    fn from(server: ServerId) -> Self {
        Self::Node(NodeId::Server(server))
    }
}

impl From<ClientId> for Named {
    fn from(client: ClientId) -> Self {
        Self::Node(NodeId::Client(client))
    }
}

impl From<ZoneId> for Named {
    fn from(zone: ZoneId) -> Self {
        Self::Zone(zone)
    }
}

/// An ID in a text.
pub(super) struct Mention {
    pub id: Named,
    pub range: Range<usize>,
    /// Whether it is a quoted value of a command or a setting.
    pub is_quoted: bool,
}

/// The IDs that are whole words: `S1`, `C1`, `client 1` and `Zone A`. In quotation marks, only the values of commands
/// and settings count, as in `kill = "S1"`.
pub(super) fn mentions(text: &str) -> impl Iterator<Item = Mention> {
    let mut at = 0;
    let mut key = "";
    core::iter::from_fn(move || {
        loop {
            let start = at;
            let before = &text[..at];
            let rest = &text[at..];
            let letter = rest.chars().next()?;
            at += letter.len_utf8();
            if letter == '=' {
                key = before.trim_end().rsplit([' ', '.', '{']).next().unwrap_or_default();
            } else if let Some(length) = quotation(rest) {
                let is_value = letter == '"' && before.trim_end().ends_with(['=', '[', ',']);
                let inner = at;
                at = start + length;
                if is_value && let Some((id, skipped)) = value(key, &text[inner..at - 1]) {
                    return Some(Mention { id, range: inner + skipped..at - 1, is_quoted: true });
                }
            } else if let Some((id, length)) = id(rest)
                && !before.ends_with(joins)
                && !(letter == 'c' && before.ends_with("he "))
            {
                at = start + length;
                return Some(Mention { id, range: start..at, is_quoted: false });
            }
        }
    })
}

/// Whether a character can join the parts of a file name.
pub(super) fn joins(letter: char) -> bool {
    letter.is_alphanumeric() || matches!(letter, '-' | '_' | '.' | '/')
}

/// The length of the quotation that the text begins with, including its marks.
pub(super) fn quotation(text: &str) -> Option<usize> {
    let mut letters = text.char_indices();
    let mut is_escaped = false;
    let end = match letters.next()?.1 {
        '"' => '"',
        '“' => '”',
        _ => return None,
    };
    let closes = |(_, letter): &(usize, char)| {
        let closes = *letter == end && !is_escaped;
        is_escaped = *letter == '\\' && !is_escaped;
        closes
    };
    letters.find(closes).map(|(at, _)| at + end.len_utf8())
}

/// The ID that is the value of a key, and its offset.
fn value(key: &str, text: &str) -> Option<(Named, usize)> {
    if key.is_empty() || TEXT_KEYS.contains(&key) {
        return None;
    }
    if let (true, [letter @ b'A'..=b'Z']) = (key.starts_with("zone") || key == "add_server", text.as_bytes()) {
        return Some((ZoneId(letter - b'A').into(), 0));
    }
    let after_count = text.trim_start_matches(|letter: char| letter.is_ascii_digit());
    let rest = text.strip_prefix("one server ").or(after_count.strip_prefix(" including ")).unwrap_or(text);
    id(rest).filter(|(_, length)| *length == rest.len()).map(|(id, _)| (id, text.len() - rest.len()))
}

/// The ID that the text begins with, and its length.
pub(super) fn id(text: &str) -> Option<(Named, usize)> {
    let (id, after) = if let Some(rest) = text.strip_prefix("Zone ") {
        let letter = rest.bytes().next().filter(u8::is_ascii_uppercase)?;
        (ZoneId(letter - b'A').into(), &rest[1..])
    } else {
        let rest = ["client ", "Client ", "C", "S"].into_iter().find_map(|prefix| text.strip_prefix(prefix))?;
        let (digits, after) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
        let number = number(digits)?;
        (if text.starts_with('S') { ServerId(number).into() } else { ClientId(number).into() }, after)
    };
    let continues = after.trim_start_matches(['-', '_', '.', '/']).starts_with(char::is_alphanumeric);
    (!continues).then_some((id, text.len() - after.len()))
}

/// Parses a positive number without a sign or leading zeros.
pub(super) fn number<N: core::str::FromStr>(digits: &str) -> Option<N> {
    let starts_well = digits.as_bytes().first().is_some_and(|first| (b'1'..=b'9').contains(first));
    starts_well.then(|| digits.parse().ok()).flatten()
}

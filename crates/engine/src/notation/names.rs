//! The names that an author gives to servers, zones and clients.
//!
//! The engine knows only IDs. A name is resolved where text comes in ([`Names::resolving`]), and replaces its ID where
//! text goes out ([`Names::apply`]).

use std::borrow::Cow;
use std::cell::RefCell;
use std::sync::Arc;

use super::mention::{Named, mentions};
use crate::sim::{ClientId, NodeId, ServerId, ZoneId};
use crate::text::{is_harmless, listed, quoted};

/// The maximum length of the name of a server, a zone or a client.
pub const NAME_LIMIT_CHARACTERS: usize = 24;

/// The words that can stand where a name can.
const KEYWORDS: [&str; 9] = ["all", "any", "anywhere", "client", "nearest", "none", "primary", "server", "zone"];
/// An error lists at most this many names.
const LISTED_LIMIT: usize = 12;

thread_local! {
    /// The names that the deserializers accept. Serde passes no context to them.
    static IN_SCOPE: RefCell<Names> = const { RefCell::new(Names(None)) };
}

/// The names of a scenario's servers, zones and clients. A clone is cheap.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Names(Option<Arc<Table>>);

#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
struct Table {
    entries: Vec<Entry>,
    /// File names that look as if they mention an ID.
    files: Vec<String>,
    /// What the coordinator stands for, in a real system that has none.
    stand_in: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
struct Entry {
    id: Named,
    name: String,
    folded: String,
}

/// Replaces no-break spaces, which word processors put between words, or between a number and its unit.
pub(super) fn plain_spaces(text: &str) -> Cow<'_, str> {
    if text.is_ascii() { text.into() } else { text.replace(['\u{a0}', '\u{2007}', '\u{202f}'], " ").into() }
}

/// The form in which names are compared.
fn folded(name: &str) -> String {
    plain_spaces(name).chars().flat_map(char::to_lowercase).collect()
}

impl Names {
    /// Gives a server, a zone or a client its name.
    ///
    /// # Errors
    /// If the name is blank, too long, unsafe to display or already taken, or could be mistaken for an ID or a keyword.
    pub fn insert(&mut self, id: Named, name: &str) -> Result<(), String> {
        check(name)?;
        if let Some(other) = self.find(name) {
            return Err(format!("{} is already the name of {other}; choose a name that differs", quoted(name)));
        }
        let table = Arc::make_mut(self.0.get_or_insert_default());
        table.entries.push(Entry { id, name: name.to_owned(), folded: folded(name) });
        Ok(())
    }

    /// Makes [`Self::apply`] leave a file's name as it is, even if it contains an ID.
    pub fn keep_file_name(&mut self, file: &str) {
        if let Some(table) = &mut self.0
            && mentions(file).next().is_some()
            && !table.files.iter().any(|known| known == file)
        {
            Arc::make_mut(table).files.push(file.to_owned());
        }
    }

    /// Whether nothing has a name.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    fn entries(&self) -> &[Entry] {
        self.0.as_ref().map_or(&[], |table| &table.entries)
    }

    /// Everything that has a name, with that name.
    pub fn iter(&self) -> impl Iterator<Item = (Named, &str)> {
        self.entries().iter().map(|entry| (entry.id, entry.name.as_str()))
    }

    /// The name of a server, a zone or a client, if it has one.
    #[must_use]
    pub fn get(&self, id: impl Into<Named>) -> Option<&str> {
        let id = id.into();
        self.iter().find(|(other, _)| *other == id).map(|(_, name)| name)
    }

    /// The name of a server, a zone or a client, or else its ID.
    #[must_use]
    pub fn label(&self, id: impl Into<Named>) -> String {
        let id = id.into();
        self.get(id).map_or_else(|| id.to_string(), str::to_owned)
    }

    /// What has this name, ignoring case.
    #[must_use]
    pub fn find(&self, name: &str) -> Option<Named> {
        let entries = &self.0.as_ref()?.entries;
        let name = folded(name);
        entries.iter().find(|entry| entry.folded == name).map(|entry| entry.id)
    }

    /// Replaces the IDs in a finished text with their names. File names and quoted contents are kept.
    ///
    /// No name contains an ID, so applying this twice is harmless. Do it after any change of case or wording.
    #[must_use]
    pub fn apply(&self, text: String) -> String {
        let Some(table) = &self.0 else { return text };
        let text = match &table.stand_in {
            Some(name) => text.replace("he coordinator", &format!("he {name}")),
            None => text,
        };
        let is_in_file_name = |at: usize| {
            let covers = |(start, file): (usize, &str)| (start..start + file.len()).contains(&at);
            table.files.iter().any(|file| text.match_indices(file.as_str()).any(covers))
        };
        let mut result = String::new();
        let mut copied = 0;
        for mention in mentions(&text).filter(|mention| !is_in_file_name(mention.range.start)) {
            let Some(name) = self.get(mention.id) else { continue };
            result.push_str(&text[copied..mention.range.start]);
            for letter in name.chars() {
                result.extend((mention.is_quoted && matches!(letter, '"' | '\\')).then_some('\\'));
                result.push(letter);
            }
            copied = mention.range.end;
        }
        if copied == 0 { text } else { result + &text[copied..] }
    }

    /// Says that the system has no coordinator. Texts then call that node by what it stands for.
    pub fn set_stand_in(&mut self, name: &str) {
        Arc::make_mut(self.0.get_or_insert_default()).stand_in = Some(name.to_owned());
    }

    /// What the coordinator stands for, if the system has none.
    #[must_use]
    pub fn stand_in(&self) -> Option<&str> {
        self.0.as_ref()?.stand_in.as_deref()
    }

    /// Like [`Self::apply`], in place.
    pub fn apply_to(&self, text: &mut String) {
        *text = self.apply(std::mem::take(text));
    }

    /// Runs a parser that accepts these names wherever it accepts an ID.
    pub fn resolving<T>(&self, parse: impl FnOnce() -> T) -> T {
        struct Restore(Names);

        impl Drop for Restore {
            fn drop(&mut self) {
                IN_SCOPE.set(std::mem::take(&mut self.0));
            }
        }

        let _outer = Restore(IN_SCOPE.replace(self.clone()));
        parse()
    }

    /// The names of the innermost [`Self::resolving`].
    #[must_use]
    pub fn in_scope() -> Self {
        IN_SCOPE.with_borrow(Self::clone)
    }

    /// The end of an error message that lists the names of some kind. Empty if there are none.
    #[must_use]
    pub fn hint(&self, is_wanted: fn(Named) -> bool) -> String {
        let wanted = self.iter().filter(|(id, _)| is_wanted(*id));
        let mut names: Vec<String> = wanted.map(|(_, name)| quoted(name)).collect();
        if names.len() > LISTED_LIMIT {
            let more = names.split_off(LISTED_LIMIT - 1).len();
            names.push(format!("{more} more"));
        }
        match names.as_slice() {
            [] => String::new(),
            [only] => format!("; the only known name is {only}"),
            _ => format!("; the known names are {}", listed(&names)),
        }
    }
}

fn check(name: &str) -> Result<(), String> {
    // Joiners, variation selectors and fillers have no glyph of their own.
    let is_blank = |letter: char| {
        letter.is_whitespace()
            || matches!(letter, '\u{200c}' | '\u{200d}' | '\u{2800}' | '\u{3164}' | '\u{fe00}'..='\u{fe0f}')
    };
    let length = name.chars().count();
    let lower = folded(name);
    let is_id = |text: &str| mentions(text).next().is_some();
    let problem = if name.chars().all(is_blank) {
        "is blank; write a name such as \"db-east\""
    } else if length > NAME_LIMIT_CHARACTERS {
        return Err(format!("expected a name of at most {NAME_LIMIT_CHARACTERS} characters, not {length}"));
    } else if !name.chars().all(is_harmless) {
        "contains a control character or an invisible one; remove it"
    } else if name.trim() != name {
        "begins or ends with a space; remove it"
    } else if KEYWORDS.contains(&lower.as_str()) || lower.split(' ').next() == Some("coordinator") {
        "could be mistaken for a keyword; choose another name"
    } else if is_id(&name.replace(['"', '“'], " "))
        || lower.strip_prefix(['s', 'c']).unwrap_or(&lower).bytes().all(|byte| byte.is_ascii_digit())
        || lower.strip_prefix("zone ").unwrap_or(&lower).len() == 1
        || is_id(&lower)
    {
        "could be mistaken for a number or an ID such as S1, C1 or A; choose another name"
    } else {
        return Ok(());
    };
    Err(format!("{} {problem}", quoted(name)))
}

/// The server of this name in the current scope.
pub(super) fn server(name: &str) -> Option<ServerId> {
    if let Named::Node(NodeId::Server(server)) = Names::in_scope().find(name)? { Some(server) } else { None }
}

/// The client of this name in the current scope.
pub(super) fn client(name: &str) -> Option<ClientId> {
    if let Named::Node(NodeId::Client(client)) = Names::in_scope().find(name)? { Some(client) } else { None }
}

/// The zone of this name in the current scope.
pub(super) fn zone(name: &str) -> Option<ZoneId> {
    if let Named::Zone(zone) = Names::in_scope().find(name)? { Some(zone) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names() -> Names {
        let mut names = Names::default();
        names.insert(ServerId(1).into(), "db-east").unwrap();
        names.insert(ServerId(2).into(), "<b>\"west\"").unwrap();
        names.insert(ClientId(1).into(), "Zoë").unwrap();
        names.insert(ZoneId(0).into(), "East Coast").unwrap();
        names.keep_file_name("my S1 notes");
        names
    }

    #[test]
    fn ids_become_names() {
        for (text, named) in [
            ("S1 is gone. A write from C1 waits for S1.", "db-east is gone. A write from Zoë waits for db-east."),
            (
                "S1's link S1–S12 (S3) in Zone A, not Zone B",
                "db-east's link db-east–S12 (S3) in East Coast, not Zone B",
            ),
            ("Client 1 asks, and client 1 waits.", "Zoë asks, and Zoë waits."),
            ("cut = [\"S2\", \"client 1\"]", "cut = [\"<b>\\\"west\\\"\", \"Zoë\"]"),
            ("zone_outage = \"A\"", "zone_outage = \"East Coast\""),
            ("{ text = \"S1\", copies = \"one server S1\" }", "{ text = \"S1\", copies = \"one server db-east\" }"),
            ("copies = \"2 including S1\"", "copies = \"2 including db-east\""),
            ("S1 has my S1 notes, a 3\" disk on S1", "db-east has my S1 notes, a 3\" disk on db-east"),
        ] {
            assert_eq!(names().apply(text.to_owned()), named);
            assert_eq!(names().apply(named.to_owned()), named);
        }
    }

    #[test]
    fn file_names_and_contents_are_kept() {
        for text in [
            "S1.txt, S1-old, a/S1, old.S1, S1_a, AS1, S1x, S01 and Zone Alpha",
            "It contains \"S1\" or \"a \\\" S1\", and “kil S1” is no command.",
            "It answers the client 1 ms later.",
            "delete = \"S1\"",
        ] {
            assert_eq!(names().apply(text.to_owned()), text);
        }
    }

    #[test]
    fn names_resolve_only_in_their_scope() {
        let found = names().resolving(|| (server("DB-East"), client("zoË"), zone("east\u{a0}coast"), server("Zoë")));
        assert_eq!(found, (Some(ServerId(1)), Some(ClientId(1)), Some(ZoneId(0)), None));
        assert_eq!(server("db-east"), None);
    }
}

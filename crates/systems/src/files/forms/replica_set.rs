//! The output of MongoDB's `rs.conf()`, and connection strings.

use std::collections::BTreeMap;

use super::extract::Extract;
use crate::files::file::File;
use crate::files::syntax::yaml::{self, Item, Node};
use crate::system::System;

/// The hosts of the voting members.
pub(in crate::files) struct Voters<'n> {
    pub with_data: Vec<&'n str>,
    pub arbiters: Vec<&'n str>,
}

impl Voters<'_> {
    pub fn count(&self) -> usize {
        self.with_data.len() + self.arbiters.len()
    }
}

/// None if the text is neither a replica set's configuration nor a connection string.
pub(super) fn extract<'a>(file: &'a File<'a>) -> Option<Extract<'a>> {
    if file.text.trim_ascii_start().starts_with("mongodb") && file.text.contains("://") {
        let mut extract = Extract::new(file, System::MongoDb, None);
        connection_strings(&mut extract);
        return Some(extract);
    }
    let object = object(file, "members")?;
    let root = Item::root(&object);
    let mut extract = Extract::live(file, System::MongoDb);
    read(root.find("config").unwrap_or(root), &mut extract)?;
    Some(extract)
}

/// The JavaScript object in a text that has this word. None if it is no such object, and so of another form.
pub(in crate::files) fn object(file: &File, word: &str) -> Option<Node> {
    if !file.text.contains(word) {
        return None;
    }
    let start = file.text.find(&format!("{{\"{word}\"")).or(file.text.find('{'))?;
    let text = "\n".repeat(file.text[..start].matches('\n').count()) + &as_yaml(&file.text[start..]);
    yaml::documents(&File { text: &text, ..file.clone() }).ok()?.into_iter().next()
}

/// Reads the configuration of a replica set. None if it lists no members.
pub(in crate::files) fn read<'n>(root: Item<'n>, extract: &mut Extract) -> Option<Voters<'n>> {
    let members = root.get("members");
    if members.items().next().is_none_or(|member| !member.get("host").exists()) {
        return None;
    }
    let (arbiters, voters): (Vec<Item>, Vec<Item>) = members
        .items()
        .filter(|member| number(member.get("votes")) != "0")
        .partition(|member| member.get("arbiterOnly").text() == "true");
    extract.give(members.line, "members", "members", voters.len());
    extract.give(members.line, "members", "arbiters", arbiters.len());
    let is_special = |member: &&Item| {
        number(member.get("priority")) == "0"
            || member.first_of(&["secondaryDelaySecs", "slaveDelay"]).is_some_and(|delay| number(delay) != "0")
    };
    if let Some(member) = voters.iter().find(is_special) {
        extract.gap(member.line, "This member votes but can't become the primary, which is not simulated.", None);
    }
    let mut read_setting = |section: Item, name| {
        if let Some(item) = section.find(name) {
            extract.give(item.line, name, name, number(item));
        }
    };
    read_setting(root.get("settings"), "electionTimeoutMillis");
    read_setting(root, "writeConcernMajorityJournalDefault");
    if let Some(w) = root.find("settings/getLastErrorDefaults/w").filter(|w| number(*w) != "1") {
        extract.gap(
            w.line,
            "This default is used only before version 5.0, and was not applied. Set `w` if it holds for you.",
            Some("w"),
        );
    }
    if let Some(item) = members.items().find_map(|member| member.find("slaveDelay")) {
        extract.give(item.line, "slaveDelay", "version", 4);
    }
    let hosts = |members: &[Item<'n>]| members.iter().map(|member| member.get("host").text()).collect();
    Some(Voters { with_data: hosts(&voters), arbiters: hosts(&arbiters) })
}

/// A value without a wrapper such as `NumberLong("…")` or `{"$numberLong": "…"}`.
pub(in crate::files) fn number(item: Item<'_>) -> &str {
    let text = item.members().next().map_or(item, |(_, inner)| inner).text();
    text.split_once('(').map_or(text, |(_, inner)| inner.trim_matches([')', '"', '\'']))
}

/// The JavaScript object at the start of a text, with the spaces that YAML needs and without comments.
fn as_yaml(text: &str) -> String {
    let mut yaml = String::new();
    let mut depth = 0;
    let mut quote = None;
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        yaml.push(if letter == '\t' { ' ' } else { letter });
        if quote.is_some() {
            if quote == Some(letter) {
                quote = None;
            }
            continue;
        }
        match letter {
            '"' | '\'' => quote = Some(letter),
            ':' | '\n' => yaml.push(' '),
            '/' if letters.as_str().starts_with('/') => {
                letters.find(|letter| *letter == '\n');
                yaml.replace_range(yaml.len() - 1.., "\n ");
            }
            '{' => depth += 1,
            '}' if depth == 1 => break,
            '}' => depth -= 1,
            _ => {}
        }
    }
    yaml
}

/// Takes the write concern from the connection strings anywhere in an extract's file.
pub(super) fn connection_strings(extract: &mut Extract) {
    let mut first_values = BTreeMap::new();
    for (line, text) in
        (1..).zip(extract.file.text.lines()).filter(|(_, text)| !text.trim_ascii_start().starts_with('#'))
    {
        let uri = text.split_once("mongodb://").or(text.split_once("mongodb+srv://")).map_or("", |(_, rest)| rest);
        let query =
            uri.split([' ', '"', '\'']).next().and_then(|uri| uri.rsplit_once('?')).map_or("", |(_, query)| query);
        for (option, value) in query.split(['&', ';']).filter_map(|pair| pair.split_once('=')) {
            let name = match &*option.to_ascii_lowercase() {
                "w" => "w",
                "readconcernlevel" if value == "majority" => "readConcernLevel",
                "journal" | "j" => "j",
                _ => continue,
            };
            match first_values.get(name) {
                None => extract.give(line, name, name, value),
                Some(first) if *first == value => {}
                Some(_) => {
                    extract.gap(
                        line,
                        &format!("This connection has another `{name}`, which was not applied."),
                        Some(name),
                    );
                }
            }
            first_values.entry(name).or_insert(value);
        }
    }
}

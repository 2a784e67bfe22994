//! The output of MongoDB's `rs.conf()`, and connection strings.

use super::unit::Unit;
use crate::files::file::File;
use crate::files::syntax::yaml::{self, Item, Node};
use crate::system::System;

/// None if the text is neither.
pub(super) fn unit<'a>(file: &'a File<'a>) -> Option<Unit<'a>> {
    if file.text.trim_ascii_start().starts_with("mongodb") && file.text.contains("://") {
        let mut unit = Unit::new(file, System::MongoDb, None);
        connection_strings(&mut unit);
        return Some(unit);
    }
    let object = object(file, "members")?;
    let root = Item::root(&object);
    let mut unit = Unit::live(file, System::MongoDb);
    read(root.any("config").unwrap_or(root), &mut unit).map(|_| unit)
}

/// The JavaScript object in a text that has this word.
pub(in crate::files) fn object(file: &File, word: &str) -> Option<Node> {
    let start =
        file.text.find(&format!("{{\"{word}\"")).or(file.text.find('{')).filter(|_| file.text.contains(word))?;
    let text = "\n".repeat(file.text[..start].matches('\n').count()) + &as_yaml(&file.text[start..]);
    yaml::documents(&File { text: &text, ..file.clone() }).ok()?.into_iter().next()
}

/// Reads the configuration of a replica set, and returns its voting members with data and its arbiters.
pub(in crate::files) fn read<'n>(root: Item<'n>, unit: &mut Unit) -> Option<[Vec<Item<'n>>; 2]> {
    let members = root.get("members");
    if members.items().next().is_none_or(|member| !member.get("host").exists()) {
        return None;
    }
    let (arbiters, voters): (Vec<Item>, Vec<Item>) = members
        .items()
        .filter(|member| number(member.get("votes")) != "0")
        .partition(|member| member.get("arbiterOnly").text() == "true");
    unit.give(members.line, "members", "members", voters.len());
    unit.give(members.line, "members", "arbiters", arbiters.len());
    let is_special = |member: &&Item| {
        number(member.get("priority")) == "0"
            || member.any("secondaryDelaySecs slaveDelay").is_some_and(|delay| number(delay) != "0")
    };
    if let Some(member) = voters.iter().find(is_special) {
        unit.gap(member.line, "This member votes but can't become the primary, which is not simulated.", None);
    }
    for (path, name) in [
        ("settings/electionTimeoutMillis", "electionTimeoutMillis"),
        ("writeConcernMajorityJournalDefault", "writeConcernMajorityJournalDefault"),
    ] {
        root.any(path).into_iter().for_each(|item| unit.give(item.line, name, name, number(item)));
    }
    if let Some(w) = root.any("settings/getLastErrorDefaults/w").filter(|w| number(*w) != "1") {
        unit.gap(
            w.line,
            "This default is used only before version 5.0, and was not applied. Set `w` if it holds for you.",
            Some("w"),
        );
    }
    if let Some(item) = members.items().find_map(|member| member.any("slaveDelay")) {
        unit.give(item.line, "slaveDelay", "version", 4);
    }
    Some([voters, arbiters])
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
        match (letter, quote) {
            (_, Some(open)) => quote = quote.filter(|_| letter != open),
            ('"' | '\'', _) => quote = Some(letter),
            (':' | '\n', _) => yaml.push(' '),
            ('/', _) if letters.as_str().starts_with('/') => {
                letters.find(|letter| *letter == '\n');
                yaml.replace_range(yaml.len() - 1.., "\n ");
            }
            ('{', _) => depth += 1,
            ('}', _) if depth == 1 => break,
            ('}', _) => depth -= 1,
            _ => {}
        }
    }
    yaml
}

/// Takes the write concern from the connection strings anywhere in a unit's file.
pub(super) fn connection_strings(unit: &mut Unit) {
    let mut found: Vec<(&str, &str)> = Vec::new();
    for (line, text) in (1..).zip(unit.file.text.lines()).filter(|(_, text)| !text.trim_ascii_start().starts_with('#'))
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
            match found.iter().find(|(known, _)| *known == name) {
                None => unit.give(line, name, name, value),
                Some((_, first)) if *first == value => {}
                Some(_) => {
                    unit.gap(
                        line,
                        &format!("This connection has another `{name}`, which was not applied."),
                        Some(name),
                    );
                }
            }
            found.push((name, value));
        }
    }
}

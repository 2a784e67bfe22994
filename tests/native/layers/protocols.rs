//! A protocol is named in its own folder and in the registry, and nowhere else.

use replicarium_engine::replication::Policy;

use super::arrows::uses;
use super::source::Source;
use super::{Sources, project};

/// The registry, which has the list of all protocols.
const REGISTRY: [&str; 2] = ["replication", "registry"];

/// A protocol in the registry: its name, the name of its settings, and its folder.
struct Listed {
    name: String,
    settings: String,
    folder: Vec<String>,
}

/// The protocols in the registry's list.
fn listed(sources: &Sources) -> Vec<Listed> {
    let text = include_str!("../../../crates/engine/src/replication/registry/mod.rs");
    let list = text.split_once("$make! {\n").and_then(|(_, rest)| rest.split_once("\n        }"));
    let (list, _) = list.expect("the registry has a list");
    // Skip the test-only protocols.
    let (list, _) = list.split_once("#[cfg(test)]").unwrap_or((list, ""));
    let entries = list.lines().map(|line| line.trim().trim_end_matches(',')).filter(|line| !line.is_empty());
    let entries = entries.map(|entry| entry.split_once(": "));
    let folder = |name: &str| {
        let folder = ["replication", "protocols", name].map(str::to_owned).to_vec();
        assert!(sources.contains_key(&folder), "{name} has a folder of its own");
        folder
    };
    let entries = entries.map(|entry| entry.expect("each protocol has settings and a name"));
    let listed = |(settings, name): (&str, &str)| Listed {
        folder: folder(settings),
        name: name.to_owned(),
        settings: settings.to_owned(),
    };
    entries.map(listed).collect()
}

#[test]
fn only_the_registry_names_a_protocol_outside_its_folder() {
    let sources = project();
    let protocols = listed(sources);
    assert!(protocols.len() >= 3, "only {} protocols were found", protocols.len());
    let all: Vec<_> = uses(sources).collect();
    let mut violations: Vec<String> = Vec::new();
    for Listed { name, settings, folder } in &protocols {
        let may_name =
            |module: &[String]| module.starts_with(folder) || module.starts_with(&REGISTRY.map(str::to_owned));
        let others = all.iter().filter(|one| one.of.starts_with(folder) && !may_name(one.by));
        violations.extend(others.map(ToString::to_string));
        // The registry refers to protocols through a macro, so the cycle check would miss a protocol that imports it.
        let knowing =
            all.iter().filter(|one| one.by.starts_with(folder) && one.of.starts_with(&REGISTRY.map(str::to_owned)));
        violations.extend(knowing.map(ToString::to_string));
        // The registry's enums have a variant for each protocol.
        for (module, source) in sources.iter().filter(|(module, _)| !may_name(module)) {
            let named = source.paths.iter().filter(|path| path[1..].contains(name));
            violations.extend(named.map(|path| format!("{} names {}", module.join("::"), path.join("::"))));
            if source.of_policy.contains(settings) {
                violations.push(format!("{} reads the settings of {name}", module.join("::")));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

/// Whether a string names a protocol's setting, and doesn't just use the same word in a sentence. It does if the name
/// is the whole string, is assigned a value, follows `protocol.`, or contains an underscore.
fn names_setting(text: &str, name: &str) -> bool {
    let is_of_word = |letter: char| letter.is_alphanumeric() || letter == '_';
    text.match_indices(name).any(|(at, _)| {
        let before = &text[..at];
        let after = &text[at + name.len()..];
        let is_whole = !before.ends_with(is_of_word) && !after.starts_with(is_of_word);
        let is_alone = before.is_empty() && after.is_empty();
        let is_set = before.ends_with("protocol.") || after.trim_start().starts_with('=');
        is_whole && (is_alone || is_set || name.contains('_'))
    })
}

/// A lesson's name, a JSON key and a CSS class that only look like settings, and the students' own code.
const ALLOWED: [(&str, &str); 4] = [
    ("course::catalog::built_in", "conflicts"),
    ("nines", "source"),
    ("player::view::examples", "source"),
    ("course::submission::code", "source"),
];

#[test]
fn only_the_folder_of_a_protocol_names_its_settings() {
    let sources = project();
    let folders: Vec<Vec<String>> = listed(sources).into_iter().map(|one| one.folder).collect();
    let names: Vec<&str> = Policy::own_names().collect();
    assert!(names.len() >= 12, "only {names:?} were found");
    // Real systems have settings of the same names, and their presets are scenario text.
    let is_outside = |module: &[String]| {
        module.first().is_none_or(|layer| layer != "systems")
            && !folders.iter().any(|folder| module.starts_with(folder))
    };
    let mut violations: Vec<String> = Vec::new();
    for (module, source) in sources.iter().filter(|(module, _)| is_outside(module)) {
        for text in &source.texts {
            let named = names
                .iter()
                .filter(|name| names_setting(text, name) && !ALLOWED.contains(&(module.join("::").as_str(), **name)));
            violations.extend(named.map(|name| format!("{} names {name}: {text}", module.join("::"))));
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn a_setting_is_detected_as_a_key_but_not_as_an_ordinary_word() {
    let text = "fn f() {\n    let letter = '\"';\n    g(\"window\", \"the \\\"window\\\" is small\", r#\"protocol.window\"#);\n}\n";
    let found = Source::read(text).texts;
    assert_eq!(found.len(), 3, "{found:?}");
    assert_eq!(found.iter().map(|text| names_setting(text, "window")).collect::<Vec<_>>(), [true, false, true]);
    assert!(names_setting("set window = 8", "window") && !names_setting("windows = 8", "window"));
    assert!(names_setting("see min_in_sync", "min_in_sync") && !names_setting("too few acks", "acks"));
}

/// The trait's default asserts nothing, so the random runs would check nothing.
#[test]
fn every_protocol_states_its_invariants() {
    let sources = project();
    let silent = listed(sources).into_iter().filter(|one| !sources[&one.folder].mentions("assert_sound"));
    assert_eq!(silent.map(|one| one.name).collect::<Vec<_>>(), [""; 0]);
}

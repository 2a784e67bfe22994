//! Flattens a scenario's settings, so that two scenarios can be compared by key.

use replicarium_engine::notation::Value;
use replicarium_engine::replication::{Policy, ProtocolKind};
use toml::de::{DeTable, DeValue};

use crate::Scenario;
use crate::sections::tries::VARIATION;
use crate::syntax::deserializer;
use crate::syntax::display::unquoted;
use crate::syntax::document::{self, Document, Override};
use crate::writer::command::toml_string;
use crate::writer::tables::{has_tables, inline, section};

/// The fields that don't affect a run, and those that are compared as a whole.
pub(super) const NOT_SETTINGS: [&str; 16] = [
    "version",
    "title",
    "teaches",
    "story",
    "invitation",
    "show",
    "view",
    "bad",
    "seed",
    "until",
    "at",
    "chaos",
    "expect",
    "step",
    "try",
    VARIATION,
];

impl Scenario {
    /// The settings in its text and its overrides, as keys such as `protocol.acks` with their values. The plan is not
    /// included.
    #[must_use]
    pub fn named_settings(&self) -> Vec<(String, String)> {
        let overrides = self.overrides_in_effect();
        let placed = document::place(&self.source, &overrides);
        let file = self.file_name();
        let mut settings = Vec::new();
        // It has been parsed before, so this can't fail.
        if let Ok(document) = Document::parse(&file, &self.source, &overrides, &placed) {
            flatten_table(document.root(), "", &mut settings);
        }
        settings.retain(|(key, _)| !NOT_SETTINGS.iter().any(|other| is_under(key, other)));
        settings
    }

    /// Its variations as TOML, for a scenario with another plan. `without` has the names that each omits from that plan.
    /// Any further variations are left out, and the steps are only kept `with_steps`.
    #[doc(hidden)]
    #[must_use]
    pub fn variations_text(&self, without: &[Vec<String>], with_steps: bool) -> String {
        let file = self.file_name();
        let mut text = String::new();
        let Ok(document) = Document::parse(&file, &self.source, &[], &[]) else { return text };
        let tables = |key: &str| {
            let array = document.root().get(key).and_then(|value| value.get_ref().as_array());
            array.into_iter().flatten().filter_map(|entry| entry.get_ref().as_table())
        };
        for (table, names) in tables("try").zip(without) {
            let mut table = table.clone();
            table.remove("without");
            text.push_str(&section("[[try]]", &table));
            if !names.is_empty() {
                let names: Vec<String> = names.iter().map(|name| toml_string(name)).collect();
                text.extend(["without = [", &names.join(", "), "]\n"]);
            }
        }
        let is_kept = |step: &&DeTable<'_>| {
            let number = step.get("variation").and_then(|value| value.get_ref().as_integer());
            let number = number.and_then(|number| usize::from_str_radix(number.as_str(), number.radix()).ok());
            with_steps && number.is_some_and(|number| number <= without.len())
        };
        let steps = tables("step").filter(is_kept);
        text.extend(steps.map(|step| section("[[step]]", step)));
        text
    }

    /// The overrides, with `variation` expanded to that variation's settings.
    pub(crate) fn overrides_in_effect(&self) -> Vec<Override> {
        let varied = || self.tried().map_or_else(Vec::new, |tried| tried.settings.clone());
        let mut overrides = Vec::new();
        if !self.overrides.iter().any(|one| one.key == VARIATION) {
            overrides.extend(varied());
        }
        for one in &self.overrides {
            if one.key == VARIATION { overrides.extend(varied()) } else { overrides.push(one.clone()) }
        }
        overrides
    }

    /// The effective value of a policy setting in a scenario's notation, even if the text doesn't name it. `None` for
    /// times and tables.
    #[must_use]
    pub fn rule(&self, key: &str) -> Option<String> {
        if key == "cluster.coordinators" {
            return Some(self.settings.coordinators.to_string());
        }
        if let Some(name) = key.strip_prefix("system.") {
            let configuration = self.system()?;
            return configuration.system().setting_name(name).map(|_| configuration.text(name).to_owned());
        }
        let name = key.strip_prefix("policy.").or_else(|| key.strip_prefix("protocol."))?;
        let value = self.settings.policy.value(name)?;
        match value {
            Value::Word(word) => Some(word.to_owned()),
            Value::Number(_) | Value::Switch(_) => Some(value.to_string()),
            Value::Time(_) | Value::Never | Value::Table { .. } => None,
        }
    }

    /// The default comparison: the first setting of the files' protocol, with a different value. `None` if the protocol
    /// offers no settings.
    #[must_use]
    pub fn another_rule(&self) -> Option<Override> {
        let policy = &self.settings.policy;
        let (offered, value) = policy
            .files
            .offered()
            .iter()
            .find_map(|offered| Some((offered, offered.another(&policy.value(offered.name)?)?.0)))?;
        // A single word needs no quotation marks.
        let value = if value.contains(' ') { value } else { value.trim_matches('"') };
        Some(Override { key: format!("protocol.{}", offered.name), value: value.to_owned() })
    }
}

/// The override that removes one `[[at]]` entry, counted from 1; none if there is no such entry.
#[must_use]
pub fn without_entry(scenario: &Scenario, number: usize) -> Option<Override> {
    let overrides = scenario.overrides_in_effect();
    let file = scenario.file_name();
    let placed = document::place(&scenario.source, &overrides);
    let document = Document::parse(&file, &scenario.source, &overrides, &placed).ok()?;
    let entries = document.root().get("at")?.get_ref().as_array()?;
    let kept = (1..).zip(entries.iter()).filter(|(other, _)| *other != number);
    let kept: Vec<String> = kept.map(|(_, entry)| inline(entry.get_ref())).collect();
    (kept.len() < entries.len()).then(|| Override { key: "at".to_owned(), value: format!("[{}]", kept.join(", ")) })
}

/// A policy with one setting of a protocol changed. `None` if the value is invalid. The value is written as in a
/// scenario, with or without quotes.
#[must_use]
pub fn with_setting(policy: &Policy, protocol: ProtocolKind, name: &str, value: &str) -> Option<Policy> {
    [format!("{name} = {value}"), format!("{name} = \"{value}\"")].iter().find_map(|line| {
        policy.with_settings(protocol, deserializer::deserializer(DeTable::parse(line).ok()?.get_ref())).ok()
    })
}

fn is_under(key: &str, field: &str) -> bool {
    key.strip_prefix(field).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}

fn flatten_table(table: &DeTable<'_>, outer: &str, settings: &mut Vec<(String, String)>) {
    for (key, value) in table {
        let name = key.get_ref();
        let key = if outer.is_empty() { name.to_string() } else { format!("{outer}.{name}") };
        flatten(value.get_ref(), key, settings);
    }
}

fn flatten(value: &DeValue<'_>, key: String, settings: &mut Vec<(String, String)>) {
    match value {
        DeValue::Table(table) => flatten_table(table, &key, settings),
        DeValue::Array(array) if has_tables(array) => {
            for (number, entry) in (1..).zip(array.iter()) {
                flatten(entry.get_ref(), format!("{key}[{number}]"), settings);
            }
        }
        other => settings.push((key, unquoted(other))),
    }
}

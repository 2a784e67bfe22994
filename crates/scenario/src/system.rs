//! The section `[system]`: a real database with its own settings. Its preset supplies defaults for the other sections.

use std::borrow::Cow;
use std::ops::Range;

use replicarium_systems::{Configuration, SettingError, System, Words};
use serde::Deserialize;
use serde::de::IgnoredAny;
use toml::Spanned;
use toml::de::{DeArray, DeTable, DeValue};

use crate::error::Problem;

pub(crate) const SYSTEM: &str = "system";

/// The section is read before the others, by [`configuration`].
#[derive(Clone, Debug, Deserialize)]
#[serde(transparent)]
pub(crate) struct SystemForm(IgnoredAny);

fn problem(name: &str, message: impl Into<String>) -> Problem {
    Problem::new(format!("{SYSTEM}.{name}"), message.into())
}

/// Turns the tables that TOML makes of a name such as `min.insync.replicas` back into one key.
pub(crate) fn flatten(root: &mut DeTable<'_>) -> Result<(), Problem> {
    let Some(DeValue::Table(flat)) = root.get_mut(SYSTEM).map(Spanned::get_mut) else { return Ok(()) };
    let mut tables = vec![(String::new(), core::mem::take(flat))];
    while let Some((prefix, table)) = tables.pop() {
        for (key, mut value) in table {
            let name = format!("{prefix}{}", key.get_ref());
            match value.get_mut() {
                DeValue::Table(inner) if !inner.is_empty() => tables.push((name + ".", core::mem::take(inner))),
                _ if flat.contains_key(name.as_str()) => return Err(problem(&name, "this is set twice; remove one")),
                _ => drop(flat.insert(Spanned::new(key.span(), Cow::Owned(name)), value)),
            }
        }
    }
    Ok(())
}

/// The system that a document names, with its settings.
pub(crate) fn configuration(root: &DeTable<'_>) -> Result<Option<Configuration>, Problem> {
    let Some(section) = root.get(SYSTEM) else { return Ok(None) };
    let table = section.get_ref().as_table();
    let table =
        table.ok_or_else(|| Problem::new(SYSTEM, "expected a table, as in system = { name = \"postgresql\" }"))?;
    let system = table.get("name").and_then(|name| System::from_name(name.get_ref().as_str()?));
    let names = || System::names().join("\", \"");
    let mut configuration =
        Configuration::new(system.ok_or_else(|| problem("name", format!("expected one of \"{}\"", names())))?);
    // A setting can have several names. The last one wins, and overrides come last.
    let mut entries: Vec<_> = table.iter().filter(|(key, _)| key.get_ref() != "name").collect();
    entries.sort_by_key(|(_, value)| value.span().start);
    for (key, value) in entries {
        let name = key.get_ref();
        let text = match value.get_ref() {
            DeValue::String(text) => text.to_string(),
            DeValue::Integer(number) => number.to_string(),
            DeValue::Float(number) => number.to_string(),
            DeValue::Boolean(is_on) if system == Some(System::Redis) => if *is_on { "yes" } else { "no" }.to_owned(),
            DeValue::Boolean(is_on) => is_on.to_string(),
            _ => return Err(problem(name, "expected a string, a number, true or false")),
        };
        configuration.set(name, &text).map_err(|error| problem(name, error.message))?;
    }
    Ok(Some(configuration))
}

/// The words of the document's system, if it has a leader.
pub(crate) fn words(root: &DeTable<'_>) -> Option<Words> {
    Some(configuration(root).ok()??.undescribed_preset().ok()?.words).filter(|words| !words.leader.is_empty())
}

/// The preset of the document's system as TOML, which is empty without a system.
pub(crate) fn preset_text(root: &DeTable<'_>) -> Result<String, Problem> {
    let Some(configuration) = configuration(root)? else { return Ok(String::new()) };
    let located = |error: SettingError| {
        let is_meant = |key: &&str| configuration.system().setting_name(key) == Some(&error.name);
        let table = root.get(SYSTEM).and_then(|section| section.get_ref().as_table());
        let written = table.into_iter().flatten().map(|(key, _)| key.get_ref().as_ref()).find(is_meant);
        problem(written.unwrap_or(&error.name), &error.message)
    };
    Ok(configuration.undescribed_preset().map_err(located)?.to_toml())
}

/// Adds the preset's settings where the document has none of its own. An error in one of them points to `[system]`.
pub(crate) fn merge<'a>(root: &mut DeTable<'a>, preset: &'a str) -> Result<(), Problem> {
    let Some(start) = root.get_key_value(SYSTEM).map(|(key, _)| key.span().start) else { return Ok(()) };
    let preset = DeTable::parse(preset).map_err(|error| Problem::new(SYSTEM, error.message()))?.into_inner();
    let protocol =
        |root: &DeTable<'_>| Some(root.get("protocol")?.get_ref().get("name")?.get_ref().as_str()?.to_owned());
    if let (Some(own), Some(needed)) = (protocol(root), protocol(&preset))
        && own != needed
    {
        return Err(Problem::new(
            "protocol.name",
            format!("expected \"{needed}\", because [system] decides the protocol"),
        ));
    }
    for (key, defaults) in moved_table(preset, &(start..start)) {
        let is_empty = |own: &DeValue<'_>| own.as_array().is_some_and(|entries| entries.is_empty());
        let Some(own) = root.get_mut(key.get_ref().as_ref()).filter(|own| !is_empty(own.get_ref())) else {
            root.insert(key, defaults);
            continue;
        };
        match (own.get_mut(), defaults.into_inner()) {
            (DeValue::Array(clients), DeValue::Array(defaults)) if key.get_ref() == "clients" => {
                for (client, defaults) in clients.iter_mut().zip(defaults.iter().cycle()) {
                    fill(client.get_mut(), defaults.get_ref());
                }
            }
            (DeValue::Array(own), DeValue::Array(added)) => added.into_iter().for_each(|entry| own.push(entry)),
            (own, defaults) => fill(own, &defaults),
        }
    }
    Ok(())
}

/// A section of the wrong type is reported when it is read.
fn fill<'a>(own: &mut DeValue<'a>, defaults: &DeValue<'a>) {
    if let (DeValue::Table(own), DeValue::Table(defaults)) = (own, defaults) {
        for (key, value) in defaults {
            own.entry(key.clone()).or_insert_with(|| value.clone());
        }
    }
}

fn moved_table<'a>(table: DeTable<'a>, span: &Range<usize>) -> DeTable<'a> {
    table.into_iter().map(|(key, value)| (Spanned::new(span.clone(), key.into_inner()), moved(value, span))).collect()
}

fn moved<'a>(value: Spanned<DeValue<'a>>, span: &Range<usize>) -> Spanned<DeValue<'a>> {
    let value = match value.into_inner() {
        DeValue::Table(table) => DeValue::Table(moved_table(table, span)),
        DeValue::Array(array) => {
            DeValue::Array(array.into_iter().map(|entry| moved(entry, span)).collect::<DeArray<'a>>())
        }
        other => other,
    };
    Spanned::new(span.clone(), value)
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for SystemForm {
    fn schema_name() -> Cow<'static, str> {
        "System".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        use serde_json::{Map, json};

        // Other keys are allowed, because a setting can have aliases, and one with dots can be written as tables.
        let systems = System::LIST.iter().map(|system| {
            let settings = system.settings().iter().map(|setting| {
                (setting.name.to_owned(), json!({ "description": setting.about, "default": setting.default }))
            });
            json!({
                "if": { "properties": { "name": { "const": system.name() } } },
                "then": { "properties": settings.collect::<Map<_, _>>() },
            })
        });
        schemars::json_schema!({
            "description": "A real database, and its settings by their own names.",
            "type": "object",
            "properties": { "name": { "description": "The system.", "enum": System::names() } },
            "required": ["name"],
            "allOf": systems.collect::<Vec<_>>(),
        })
    }
}

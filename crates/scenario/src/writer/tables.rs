//! Writes parsed TOML as text.

use toml::de::{DeArray, DeTable, DeValue};
use toml_writer::ToTomlKey as _;

use crate::syntax::display::unquoted;
use crate::writer::command::toml_string;

pub(super) fn section(header: &str, table: &DeTable<'_>) -> String {
    let mut entries: Vec<_> = table.iter().collect();
    if header == "[system]" {
        // Keep the order: if a setting is given under two of its names, the last one wins.
        entries.sort_by_key(|(_, value)| value.span().start);
    }
    let lines = entries.into_iter().map(|(key, value)| assignment(key.get_ref(), value.get_ref()));
    core::iter::once(format!("\n{header}\n")).chain(lines).collect()
}

pub(super) fn assignment(key: &str, value: &DeValue<'_>) -> String {
    format!("{} = {}\n", key.to_toml_key(), inline(value))
}

/// A value as one line of TOML.
pub(super) fn inline(value: &DeValue<'_>) -> String {
    match value {
        DeValue::String(text) => toml_string(text),
        DeValue::Integer(number) => number.to_string(),
        DeValue::Array(array) => {
            format!("[{}]", array.iter().map(|entry| inline(entry.get_ref())).collect::<Vec<_>>().join(", "))
        }
        DeValue::Table(table) => {
            let fields = table
                .iter()
                .map(|(key, value)| format!("{} = {}", key.get_ref().to_toml_key(), inline(value.get_ref())));
            format!("{{ {} }}", fields.collect::<Vec<_>>().join(", "))
        }
        DeValue::Float(_) | DeValue::Boolean(_) | DeValue::Datetime(_) => unquoted(value),
    }
}

pub(super) fn has_tables(array: &DeArray<'_>) -> bool {
    array.iter().any(|entry| matches!(entry.get_ref(), DeValue::Table(_)))
}

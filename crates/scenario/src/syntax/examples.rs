//! Examples of valid fields, for error messages.

use toml::Spanned;
use toml::de::{DeTable, DeValue};

const EXAMPLES: &str = include_str!("examples.toml");

/// An example of the field at this path, or else of the nearest enclosing table. A path in an exercise, such as
/// `solution[1].at[2].cut`, is looked up from the segment that a scenario also has.
pub(crate) fn example(field: &str) -> Option<String> {
    let root = DeTable::parse(EXAMPLES).ok()?.into_inner();
    let keys: Vec<&str> = field.split('.').map(|step| step.split('[').next().unwrap_or(step)).collect();
    let last_list = keys.iter().rposition(|key| ["at", "expect"].contains(key));
    let mut keys = keys[last_list.or_else(|| keys.iter().position(|key| root.contains_key(*key)))?..].iter();
    let mut key = *keys.next()?;
    let mut value = root.get(key)?;
    for &next in keys {
        let wanted = if key == "chaos" { "crash" } else { next };
        let Some(inner) = field_of(value, wanted) else { break };
        (key, value) = (next, inner);
    }
    let text = EXAMPLES.get(value.span())?.lines().next()?;
    let is_section = text.trim_start_matches('[').starts_with(key);
    Some(if is_section { format!("a line {text} followed by its fields") } else { format!("{key} = {text}") })
}

/// The field of a table, or of the first table of a list that has it.
fn field_of<'t, 's>(value: &'t Spanned<DeValue<'s>>, key: &str) -> Option<&'t Spanned<DeValue<'s>>> {
    match value.get_ref() {
        DeValue::Table(table) => table.get(key),
        DeValue::Array(entries) => entries.iter().find_map(|entry| field_of(entry, key)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Scenario;

    #[test]
    fn the_examples_are_a_valid_scenario() {
        assert_eq!(Scenario::parse("examples.toml", EXAMPLES).err(), None);
    }

    #[test]
    fn a_field_is_found_under_any_prefix() {
        for (field, expected) in [
            ("at[2].cut", "cut = [\"S1\", \"S2\"]"),
            ("try[1].at[1].cut[2]", "cut = [\"S1\", \"S2\"]"),
            ("at[1].rot.file", "file = \"notes.txt\""),
            ("chaos.pause", "pause = { per_minute = 6, lasts = \"1 s\" }"),
            ("cluster", "a line [cluster] followed by its fields"),
            ("files", "a line [[files]] followed by its fields"),
            ("version", "version = 2"),
        ] {
            assert_eq!(example(field).as_deref(), Some(expected), "{field}");
        }
        assert_eq!(example("question[1].answers"), None);
    }
}

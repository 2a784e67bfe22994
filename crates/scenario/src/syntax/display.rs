//! Shows parsed TOML values to people.

use toml::de::DeValue;

/// Formats a value on one line, with strings unquoted as in overrides.
pub(crate) fn unquoted(value: &DeValue<'_>) -> String {
    match value {
        DeValue::String(text) => text.to_string(),
        DeValue::Integer(number) => number.as_str().to_owned(),
        DeValue::Float(number) => number.as_str().to_owned(),
        DeValue::Boolean(is_true) => is_true.to_string(),
        DeValue::Datetime(moment) => moment.to_string(),
        DeValue::Array(array) => {
            let entries: Vec<String> = array.iter().map(|entry| unquoted(entry.get_ref())).collect();
            format!("[{}]", entries.join(", "))
        }
        DeValue::Table(table) => {
            let fields: Vec<String> =
                table.iter().map(|(key, value)| format!("{} = {}", key.get_ref(), unquoted(value.get_ref()))).collect();
            format!("{{ {} }}", fields.join(", "))
        }
    }
}

//! Lists the values that a setting can take. They come from the scenario format's JSON schema, so a new setting needs
//! no entry here.

use std::sync::LazyLock;

use replicarium_scenario::embedding::{SCHEMA, unknown_setting};
use replicarium_scenario::{Scenario, modern_key};
use replicarium_systems::Kind;
use serde_json::Value;

static ROOT: LazyLock<Value> = LazyLock::new(|| serde_json::from_str(SCHEMA).expect("the built-in schema is JSON"));

/// Every value of a setting, if it takes only keywords and whole numbers up to the number of servers.
pub(super) fn possible_values(scenario: &Scenario, key: &str) -> Option<Vec<String>> {
    if let Some(name) = key.strip_prefix("system.") {
        return database_values(scenario, name);
    }
    if unknown_setting(scenario, key).is_some() {
        return None;
    }
    let servers = scenario.settings.servers.len();
    let mut values = Vec::new();
    let mut takes_numbers = false;
    for schema in alternatives(field_schema(&modern_key(key))?) {
        if let Some(keywords) = schema["enum"].as_array() {
            values.extend(keywords.iter().filter_map(Value::as_str).map(str::to_owned));
        } else if let Some(keyword) = schema["const"].as_str() {
            values.push(keyword.to_owned());
        } else if has_type(schema, "boolean") {
            values.extend([true.to_string(), false.to_string()]);
        } else if has_type(schema, "integer") {
            takes_numbers = true;
        } else if schema["type"] != "null" {
            return None;
        }
    }
    if takes_numbers {
        if scenario.set(key, &(servers + 1).to_string()).is_ok() {
            return None;
        }
        values.extend((0..=servers).map(|number| number.to_string()));
    }
    Some(values)
}

fn database_values(scenario: &Scenario, name: &str) -> Option<Vec<String>> {
    let setting = scenario.system()?.system().setting(name)?;
    match setting.kind {
        Kind::Flag | Kind::Choice => Some(setting.choices.iter().map(ToString::to_string).collect()),
        Kind::Number { min, max } if max < 10 => Some((min..=max).map(|number| number.to_string()).collect()),
        _ => None,
    }
}

/// The schema of the field at a path such as `clients[1].read_from`.
fn field_schema(key: &str) -> Option<&'static Value> {
    key.split(['.', '[']).try_fold(&*ROOT, |parent, segment| {
        let is_index = segment.ends_with(']');
        let child =
            |schema: &'static Value| if is_index { schema.get("items") } else { schema["properties"].get(segment) };
        child(parent).or_else(|| alternatives(parent).into_iter().find_map(child))
    })
}

/// The forms that a value may have, with references followed and unions flattened.
fn alternatives(schema: &'static Value) -> Vec<&'static Value> {
    if let Some(target) = schema["$ref"].as_str().and_then(|reference| ROOT.pointer(reference.strip_prefix('#')?)) {
        return alternatives(target);
    }
    match schema["anyOf"].as_array().or(schema["oneOf"].as_array()) {
        Some(union) => union.iter().flat_map(alternatives).collect(),
        None => vec![schema],
    }
}

fn has_type(schema: &Value, name: &str) -> bool {
    match &schema["type"] {
        Value::Array(types) => types.iter().any(|one| one == name),
        one => one == name,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_settings_with_few_values_are_listed() {
        let text = "version = 2\n[cluster]\nservers = 2\n[[files]]\nname = 'a'\ntext = 'a'\n[[clients]]\n";
        let scenario = Scenario::parse("a.toml", text).unwrap();
        for (key, expected) in [
            ("protocol.acks", Some("all, none, 0, 1, 2")),
            ("policy.acks", Some("all, none, 0, 1, 2")),
            ("policy.checksums", Some("true, false")),
            ("clients[1].read_from", Some("primary, nearest, any")),
            // A file may ask for more copies than there are servers.
            ("files[1].copies", None),
            ("protocol.window", None),
            ("protocol.when_short", None),
            ("protocol.read_quorum", None),
            ("policy.scrub_every", None),
            ("policy", None),
            ("cluster.zones", None),
            ("title", None),
        ] {
            assert_eq!(possible_values(&scenario, key).map(|values| values.join(", ")).as_deref(), expected, "{key}");
        }
    }
}

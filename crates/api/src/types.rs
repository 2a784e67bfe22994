//! The TypeScript types of the engine's inputs. The output types are generated from [`replicarium_report`].

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(typescript_custom_section)]
const TYPES: &str = include_str!("types.d.ts");

/// The TypeScript commands and the scenario format must have the same fields.
#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use replicarium_scenario::scenario_schema;
    use serde_json::Value;

    /// The words that precede a colon.
    fn field_names(text: &str) -> BTreeSet<String> {
        let code = text.lines().filter(|line| !line.trim_start().starts_with("/**")).collect::<Vec<_>>().join("\n");
        let parts = code.split(':').map(|part| part.trim_end_matches('?'));
        let last_word = |part: &str| {
            let is_letter = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
            part.rsplit(|letter: char| !is_letter(letter)).next().unwrap_or_default().to_owned()
        };
        let mut names: BTreeSet<String> = parts.map(last_word).filter(|name| !name.is_empty()).collect();
        // The text after the last colon is not a field.
        names.remove("");
        names
    }

    fn properties(schema: &Value) -> BTreeSet<String> {
        schema["properties"].as_object().expect("a form has fields").keys().cloned().collect()
    }

    #[test]
    fn commands_have_the_fields_of_the_scenario_format() {
        let schema: Value = serde_json::from_str(&scenario_schema()).unwrap();
        let forms = &schema["$defs"];
        let commands =
            include_str!("types.d.ts").split("interface Commands {").nth(1).unwrap().split("\n}").next().unwrap();
        let mut expected = properties(&forms["At"]);
        // Only a plan entry has these.
        assert!(expected.remove("time") && expected.remove("name"));
        for form in [
            "AddServer",
            "Write",
            "Read",
            "Merge",
            "Edit",
            "Call",
            "AddService",
            "Rot",
            "DiskCondition",
            "ClockSkew",
            "OneWay",
            "Partition",
            "Link",
            "NewWorkload",
            "DropMessage",
            "Restore",
        ] {
            expected.extend(properties(&forms[form]));
        }
        assert_eq!(field_names(commands), expected);
    }
}

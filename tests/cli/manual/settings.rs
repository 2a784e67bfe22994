//! Generates `docs/reference/settings.md` from the schema of the scenario format.

use std::fmt::Write as _;

use serde_json::Value;

use super::{compare, root};
use crate::replicarium;

const INTRODUCTION: &str = "# Settings\n\n\
    This page is generated from `replicarium schema`. Write a setting in a [scenario](../testing/scenarios.md), \
    or override it as in\n\
    `--set policy.failover=manual`. A protocol's settings go in `[protocol]`.\n\
    The protocol `javascript` has only [`source`](../play/workshop.md#in-a-scenario).\n";

/// The other tables, each with its definition in the schema.
const TABLES: [(&str, &str); 7] = [
    ("[policy]", "Policy"),
    ("[cluster]", "Cluster"),
    ("[cluster.ring]", "Ring"),
    ("[network]", "Network"),
    ("[disk]", "Disk"),
    ("[[clients]]", "Client"),
    ("[[backups]]", "Backup"),
];

#[test]
fn the_reference_lists_every_setting() {
    let schema = replicarium(&["schema"]).json();
    let definitions = &schema["$defs"];
    let mut page = INTRODUCTION.to_owned();
    let protocols = &definitions["Protocol"]["properties"];
    for name in protocols["name"]["enum"].as_array().unwrap().iter().filter_map(Value::as_str) {
        page += &section(name, &protocols[name]);
    }
    for (heading, definition) in TABLES {
        page += &section(heading, &definitions[definition]);
    }
    compare(&root().join("docs/reference/settings.md"), &page).unwrap_or_else(|problem| panic!("{problem}"));
}

/// A table's heading and settings. A protocol without settings gets no section.
fn section(heading: &str, table: &Value) -> String {
    let Some(settings) = table["properties"].as_object() else { return String::new() };
    let mut text = format!("\n## `{heading}`\n\n");
    for (name, setting) in settings {
        let description = setting["description"].as_str().expect("every setting is described");
        let _ = writeln!(text, "- `{name}`: {}", description.replace('\n', " "));
    }
    text
}

//! The argument of `new Cluster`.

use std::collections::BTreeMap;

use js_sys::{Array, Error, Reflect};
use replicarium_cluster::{Builder, Cluster};
use replicarium_engine::notation::unknown_field;
use replicarium_scenario::toml_string;
use serde_json::{Map, Value};
use wasm_bindgen::JsValue;

use crate::convert::{check_depth, duration, error, is_nullish, text, typed, whole};

/// Enough for the range of sizes in the workload of a client in a list.
const SETTINGS_DEPTH: u32 = 6;
const NAMES: [&str; 12] = [
    "servers",
    "protocol",
    "zones",
    "preset",
    "settings",
    "seed",
    "adjustable",
    "timeLimitMs",
    "site",
    "tiers",
    "fileTier",
    "coordinatorServers",
];

pub fn builder(design: &JsValue) -> Result<Builder, Error> {
    let mut builder = Cluster::builder();
    if is_nullish(design) {
        return Ok(builder);
    }
    if design.as_f64().is_some() {
        return with_option(builder, "servers", design);
    }
    let wrong = || error("a cluster takes a number of servers, or options such as { servers: 5, seed: 1 }");
    if Array::is_array(design) {
        return Err(wrong());
    }
    for key in Reflect::own_keys(design).map_err(|_| wrong())?.iter() {
        let value = Reflect::get(design, &key).map_err(|_| wrong())?;
        if !is_nullish(&value) {
            builder = with_option(builder, &key.as_string().ok_or_else(wrong)?, &value)?;
        }
    }
    Ok(builder)
}

fn with_option(builder: Builder, name: &str, value: &JsValue) -> Result<Builder, Error> {
    Ok(match name {
        "servers" => builder.servers(typed(value, "servers must be a whole number from 1 to 1000")?),
        "protocol" => builder.protocol(&text(value, name)?),
        "zones" => builder.zones(typed::<Vec<String>>(value, "zones must be an array such as [\"A\", \"A\", \"B\"]")?),
        "tiers" => {
            let expected = "tiers must be an object such as { db: [\"S1\", \"S2\"] }";
            let tiers: BTreeMap<String, Vec<String>> = typed(value, expected)?;
            tiers.iter().fold(builder, |builder, (tier, servers)| builder.tier(tier, servers))
        }
        "fileTier" => builder.file_tier(&text(value, name)?),
        "coordinatorServers" => {
            let expected = "coordinatorServers must be an array such as [\"S1\", \"S2\", \"S3\"]";
            builder.coordinator_servers(typed::<Vec<String>>(value, expected)?)
        }
        "preset" => builder.preset(&text(value, name)?),
        "settings" => with_settings(builder, value)?,
        "seed" => builder.seed(whole(value, name)?),
        "adjustable" => builder.adjustable(typed(value, "adjustable must be true or false")?),
        "timeLimitMs" => builder.time_limit(duration(value, name)?),
        "site" => builder.site(&text(value, name)?),
        _ => return Err(error(unknown_field(name, &NAMES))),
    })
}

fn with_settings(builder: Builder, settings: &JsValue) -> Result<Builder, Error> {
    check_depth(settings, SETTINGS_DEPTH)?;
    let settings: Map<String, Value> = serde_wasm_bindgen::from_value(settings.clone())
        .map_err(|_| error("settings must be an object such as { \"policy.failover\": \"manual\" }"))?;
    settings.iter().try_fold(builder, |builder, (key, value)| {
        let text = value.as_str().map(str::to_owned).or_else(|| inline_toml(value));
        Ok(builder.set(key, text.ok_or_else(|| error(format!("the setting {key} can't hold null or undefined")))?))
    })
}

/// `None` if the value holds a null, which TOML lacks.
fn inline_toml(value: &Value) -> Option<String> {
    Some(match value {
        Value::Null => return None,
        Value::Bool(_) | Value::Number(_) => value.to_string(),
        Value::String(text) => toml_string(text),
        Value::Array(items) => format!("[{}]", items.iter().map(inline_toml).collect::<Option<Vec<_>>>()?.join(", ")),
        Value::Object(fields) => {
            let fields =
                fields.iter().map(|(key, value)| Some(format!("{} = {}", toml_string(key), inline_toml(value)?)));
            format!("{{ {} }}", fields.collect::<Option<Vec<_>>>()?.join(", "))
        }
    })
}

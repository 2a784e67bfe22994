//! What a real database would lose, as a function.

#![allow(clippy::missing_errors_doc, reason = "these docs are also the JavaScript docs, which use `@throws`")]

use js_sys::Error;
use replicarium_report::DatabaseReport;
use replicarium_session::analysis::DatabaseSearch;
use replicarium_systems::{Configuration, Reading, System, read_files};
use serde::Deserialize;
use serde_json::{Map, Value};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

use super::convert::{self, error, to_js};
use super::guard::guarded;

const EXAMPLE: &str = "{ system: \"kafka\", settings: { acks: 1 } }";

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Options {
    system: Option<String>,
    /// Checked by hand, since serde's errors would quote a file, with its passwords.
    files: Option<Value>,
    settings: Option<Map<String, Value>>,
    remedy: Option<bool>,
}

fn files(list: &Value) -> Option<Vec<(&str, &str)>> {
    list.as_array()?.iter().map(|file| Some((file["name"].as_str()?, file["text"].as_str()?))).collect()
}

/// Searches for what a real database would lose in each kind of failure.
///
/// @param options - The system or its configuration files, and settings that override them.
/// @throws Error if a file or a setting is invalid. The message names the line or the setting.
#[wasm_bindgen(unchecked_return_type = "DatabaseReport")]
pub fn database(#[wasm_bindgen(unchecked_param_type = "DatabaseOptions")] options: &JsValue) -> Result<JsValue, Error> {
    let options: Options = convert::options(options, "database", EXAMPLE)?;
    let unknown = || error(format!("the system must be one of {}", System::names().join(", ")));
    let system = options.system.as_ref().map(|name| System::from_name(name).ok_or_else(unknown)).transpose()?;
    guarded(|| {
        let files = options.files.as_ref().map_or(Some(Vec::new()), files);
        let files = files.ok_or_else(|| error("files must be an array of { name, text }, which are both strings"))?;
        let reading = (!files.is_empty()).then(|| read_files(&files, system)).transpose().map_err(error)?;
        let reading = reading.or_else(|| system.map(|system| Reading::from(Configuration::new(system))));
        let mut reading = reading.ok_or_else(|| error(format!("give files or a system, as in {EXAMPLE}")))?;
        for (name, value) in options.settings.iter().flatten() {
            let text = match value {
                Value::String(text) => text.clone(),
                Value::Number(_) | Value::Bool(_) => value.to_string(),
                _ => return Err(error(format!("the setting {name} must be a string, a number or a boolean"))),
            };
            reading.set(name, &text).map_err(error)?;
        }
        let search = DatabaseSearch::of_reading(&reading).map_err(error)?.with_remedies(options.remedy != Some(false));
        to_js(&DatabaseReport::new(search.finish().map_err(error)?, Some(&reading)))
    })
}

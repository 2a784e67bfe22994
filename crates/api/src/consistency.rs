//! The consistency judge, as a function.

#![allow(clippy::missing_errors_doc, reason = "these docs are also the JavaScript docs, which use `@throws`")]

use js_sys::{Error, Object, Reflect};
use replicarium_consistency::Budget;
use replicarium_consistency::formats::{self, HistoryFile, InitialSearch, Reader};
use replicarium_consistency::json::ConsistencyReport;
use replicarium_consistency::picture::{Picture, View};
use replicarium_engine::text::quoted;
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen::{JsCast as _, JsValue};

use super::convert::{byte_array, error, is_nullish, to_js};
use super::guard::guarded;

/// Bytes are copied in chunks of this size, since Wasm's memory never shrinks.
const CHUNK_BYTES: u32 = 1 << 20;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Checked {
    format: &'static str,
    notes: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    suggested_initial: Option<String>,
    svg: Option<String>,
    #[serde(flatten)]
    report: ConsistencyReport,
}

#[derive(Default)]
struct Options {
    initial: Option<String>,
    is_mismatch: bool,
}

impl Options {
    fn new(value: &JsValue) -> Result<Self, Error> {
        let mut options = Self::default();
        // `histories.map(check)` passes an index.
        if is_nullish(value) || value.as_f64().is_some() {
            return Ok(options);
        }
        let wrong = || error("the options must be an object such as { initial: 0 }");
        if !value.is_object() {
            return Err(wrong());
        }
        for name in Object::keys(value.unchecked_ref::<Object>()).iter() {
            let field = Reflect::get(value, &name).map_err(|_| wrong())?;
            match name.as_string().unwrap_or_default().as_str() {
                "initial" | "failedCas" if is_nullish(&field) => {}
                "initial" => {
                    let text = field.as_f64().filter(|number| number.is_finite()).map(|number| number.to_string());
                    let text = text.or_else(|| field.as_string());
                    options.initial = Some(text.ok_or_else(|| error("initial must be a string or a finite number"))?);
                }
                "failedCas" => match field.as_string().as_deref() {
                    Some("no-effect") => {}
                    Some("mismatch") => options.is_mismatch = true,
                    _ => return Err(error("failedCas must be \"no-effect\" or \"mismatch\"")),
                },
                other => return Err(error(format!("{} is not an option; use initial or failedCas", quoted(other)))),
            }
        }
        Ok(options)
    }
}

fn read(history: &JsValue) -> Result<HistoryFile, Error> {
    let Some(array) = byte_array(history) else {
        let text = history.as_string().ok_or_else(|| error("the history must be a string or a Uint8Array"))?;
        return formats::read(text.as_bytes()).map_err(error);
    };
    let mut reader = Reader::default();
    let mut start = 0;
    while start < array.length() {
        let end = start.saturating_add(CHUNK_BYTES).min(array.length());
        reader = reader.feed(&array.subarray(start, end).to_vec()).map_err(error)?;
        start = end;
    }
    reader.finish().map_err(error)
}

/// Checks whether a history of client operations is linearizable.
///
/// @param history - Jepsen's log, EDN or JSON, Porcupine's key-value text, or JSON lines as `session.history()` returns
/// them.
/// @param options - The initial value, and the meaning of a failed compare-and-set.
/// @returns The report, with the detected format, notes on what was ignored, and a picture of the worst key. If an
/// initial value makes the history linearizable, `suggestedInitial` has it.
/// @throws Error if the options are invalid, or the history is malformed, too large or not a history that it can judge. The
/// message names the line.
#[wasm_bindgen(
    js_name = check,
    unchecked_return_type = "ConsistencyReport & { format: string; notes: string[]; suggestedInitial?: string; svg: string | null }"
)]
pub fn check_with_options(
    #[wasm_bindgen(unchecked_param_type = "string | Uint8Array")] history: &JsValue,
    #[wasm_bindgen(unchecked_optional_param_type = "CheckOptions")] options: &JsValue,
) -> Result<JsValue, Error> {
    let options = Options::new(options)?;
    guarded(|| {
        let mut file = read(history)?;
        if let Some(initial) = &options.initial {
            file = file.with_initial(initial).map_err(error)?;
        }
        if options.is_mismatch {
            file = file.with_failed_cas_as_mismatch();
        }
        let report = replicarium_consistency::check(&file.history);
        let suggested_initial = InitialSearch::new(&file, &report, Budget::default()).finish().map(|hint| hint.value);
        let svg = report.worst_key().map(|key| Picture::new(&file.history, key, &View::default()).to_svg());
        to_js(&Checked {
            format: file.format.name(),
            notes: file.notes,
            suggested_initial,
            svg,
            report: ConsistencyReport::new(&file.history, &report),
        })
    })
}

/// Like [`check_with_options`] with the default options, for callers in Rust.
pub fn check(history: &JsValue) -> Result<JsValue, Error> {
    check_with_options(history, &JsValue::UNDEFINED)
}

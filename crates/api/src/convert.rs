//! Conversions between JavaScript values and the engine's types.

use std::time::Duration;

use js_sys::{ArrayBuffer, Error, Function, Reflect, Symbol, Uint8Array};
use replicarium_engine::sim::Span;
use replicarium_engine::world::{Command, FILE_SIZE_LIMIT_BYTES};
use replicarium_scenario::{Override, parse_commands};
use replicarium_session::Session;
use serde::Serialize;
use serde_wasm_bindgen::Serializer;
use wasm_bindgen::{JsCast as _, JsValue};

/// The maximum nesting depth of a command: the command, its fields, and a partition's list of nodes.
const COMMAND_DEPTH: u32 = 3;
/// The longest time that one call may ask for, in milliseconds: an hour of virtual time.
const SPAN_LIMIT_MS: f64 = 3_600_000.0;
/// The largest integer that a JavaScript number represents exactly.
const SAFE_INTEGER_LIMIT: f64 = 9_007_199_254_740_991.0;

/// Converts a value to plain JavaScript objects, arrays, strings and numbers.
pub fn to_js(value: &impl Serialize) -> Result<JsValue, Error> {
    value.serialize(&Serializer::json_compatible()).map_err(|error| Error::new(&error.to_string()))
}

pub fn error(sentence: impl core::fmt::Display) -> Error {
    Error::new(&sentence.to_string())
}

/// The value's JavaScript type, for error messages.
fn kind(value: &JsValue) -> String {
    if value.is_null() { "null".to_owned() } else { value.js_typeof().as_string().unwrap_or_default() }
}

/// Checks for a string. The generated bindings would misread another value as a string or a memory address.
pub fn text(value: &JsValue, what: &str) -> Result<String, Error> {
    value.as_string().ok_or_else(|| error(format!("{what} must be a string, but its type is {}", kind(value))))
}

fn number(value: &JsValue, what: &str) -> Result<f64, Error> {
    value.as_f64().ok_or_else(|| error(format!("{what} must be a number, but its type is {}", kind(value))))
}

pub fn is_nullish(value: &JsValue) -> bool {
    value.is_undefined() || value.is_null()
}

fn tag(value: &JsValue) -> Option<String> {
    Reflect::get(value, &Symbol::to_string_tag()).ok().and_then(|tag| tag.as_string())
}

/// Checks the tag and not the class, since each window and each realm of a test runner has its own `Uint8Array` class.
pub fn byte_array(value: &JsValue) -> Option<&Uint8Array> {
    (ArrayBuffer::is_view(value) && tag(value).as_deref() == Some("Uint8Array")).then(|| value.unchecked_ref())
}

/// The bytes of a file.
pub fn bytes(value: &JsValue) -> Result<Vec<u8>, Error> {
    let array = byte_array(value).ok_or_else(|| {
        let kind = tag(value).unwrap_or_else(|| kind(value));
        error(format!("the bytes must be a Uint8Array, but their type is {kind}; use apply to write text"))
    })?;
    // Check the size before copying.
    if u64::from(array.length()) > FILE_SIZE_LIMIT_BYTES {
        return Err(error(format!("the file has {} bytes, but the limit is {FILE_SIZE_LIMIT_BYTES}", array.length())));
    }
    Ok(array.to_vec())
}

/// The text or the bytes of a file.
pub fn contents(value: &JsValue) -> Result<Vec<u8>, Error> {
    if byte_array(value).is_some() {
        return bytes(value);
    }
    let wrong = || error(format!("the contents must be a string or a Uint8Array, but their type is {}", kind(value)));
    value.as_string().map(String::into_bytes).ok_or_else(wrong)
}

/// A number, a boolean or a flat array. `expected` is the message for any other value.
pub fn typed<T: serde::de::DeserializeOwned>(value: &JsValue, expected: &str) -> Result<T, Error> {
    check_depth(value, 2).map_err(|_| error(expected))?;
    // Through JSON, because a string would otherwise count as a list of its characters.
    let json = serde_wasm_bindgen::from_value(value.clone()).map_err(|_| error(expected))?;
    serde_json::from_value(json).map_err(|_| error(expected))
}

pub fn duration(milliseconds: &JsValue, what: &str) -> Result<Duration, Error> {
    span(milliseconds, what).map(|span| Duration::from_micros(span.as_micros()))
}

/// A span of milliseconds, rounded to the microsecond.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is from 0 to 3.6e9")]
pub fn span(milliseconds: &JsValue, what: &str) -> Result<Span, Error> {
    let milliseconds = number(milliseconds, what)?;
    if (0.0..=SPAN_LIMIT_MS).contains(&milliseconds) {
        Ok(Span::from_micros(libm::round(milliseconds * 1_000.0) as u64))
    } else {
        Err(error(format!("{what} must be a number of milliseconds from 0 to {SPAN_LIMIT_MS}, not {milliseconds}")))
    }
}

/// A non-negative integer.
#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is a whole number from 0 to 2^53")]
pub fn whole(value: &JsValue, what: &str) -> Result<u64, Error> {
    let number = number(value, what)?;
    if (0.0..=SAFE_INTEGER_LIMIT).contains(&number) && libm::trunc(number).total_cmp(&number).is_eq() {
        Ok(number as u64)
    } else {
        Err(error(format!("{what} must be a whole number from 0 to {SAFE_INTEGER_LIMIT}, not {number}")))
    }
}

/// Rejects values nested deeper than `levels`, including cyclic objects, which would overflow the stack. It also
/// rejects fields whose getters throw.
pub fn check_depth(value: &JsValue, levels: u32) -> Result<(), Error> {
    if !value.is_object() {
        return Ok(());
    }
    let levels =
        levels.checked_sub(1).ok_or_else(|| error("the object is nested too deeply to be a command or a setting"))?;
    let unreadable = |_| error("the object has a field that can't be read");
    for key in Reflect::own_keys(value).map_err(unreadable)?.iter() {
        check_depth(&Reflect::get(value, &key).map_err(unreadable)?, levels)?;
    }
    Ok(())
}

/// Parses a command in the format of an `[[at]]` entry. A list of servers gives one command each.
pub fn commands(value: JsValue, session: &Session) -> Result<Vec<Command>, Error> {
    check_depth(&value, COMMAND_DEPTH)?;
    let table: toml::Table = serde_wasm_bindgen::from_value(value)
        .map_err(|cause| error(format!("a command must be an object such as {{ kill: \"S1\" }}: {cause}")))?;
    let salt = session.commands().len() as u64;
    session.names().resolving(|| parse_commands(table, salt)).map_err(error)
}

/// Parses an optional object of overrides for a scenario's settings.
pub fn overrides(settings: &JsValue) -> Result<Vec<Override>, Error> {
    if is_nullish(settings) {
        return Ok(Vec::new());
    }
    check_depth(settings, 1)?;
    let settings: serde_json::Map<String, serde_json::Value> = serde_wasm_bindgen::from_value(settings.clone())
        .map_err(|cause| {
            error(format!("the settings must be an object such as {{ \"policy.failover\": \"manual\" }}: {cause}"))
        })?;
    let one = |(key, value): (String, serde_json::Value)| match value {
        serde_json::Value::String(value) => Ok(Override { key, value }),
        serde_json::Value::Number(value) => Ok(Override { key, value: value.to_string() }),
        serde_json::Value::Bool(value) => Ok(Override { key, value: value.to_string() }),
        _ => Err(error(format!("the setting {key} must be a string, a number or a boolean"))),
    };
    settings.into_iter().map(one).collect()
}

/// Whether an audit's options ask for pairs.
pub fn pairs(options: &JsValue) -> Result<bool, Error> {
    if is_nullish(options) {
        return Ok(false);
    }
    let wrong = || error("the audit options must be an object such as { pairs: true }");
    let pairs = Reflect::get(options, &JsValue::from_str("pairs")).map_err(|_| wrong())?;
    if pairs.is_undefined() { Ok(false) } else { pairs.as_bool().ok_or_else(wrong) }
}

/// The length of a comparison, if the options specify one.
pub fn until(options: &JsValue) -> Result<Option<Span>, Error> {
    if is_nullish(options) {
        return Ok(None);
    }
    let wrong = |_| error("the comparison options must be an object such as { untilMs: 3000 }");
    let until = Reflect::get(options, &JsValue::from_str("untilMs")).map_err(wrong)?;
    if until.is_undefined() { Ok(None) } else { span(&until, "untilMs").map(Some) }
}

/// An optional callback.
pub fn function(value: JsValue) -> Result<Option<Function>, Error> {
    if is_nullish(&value) {
        return Ok(None);
    }
    value.dyn_into().map(Some).map_err(|_| error("onProgress must be a function"))
}

/// Reads the options of the function with this name.
pub fn options<T: serde::de::DeserializeOwned + Default>(
    options: &JsValue,
    function: &str,
    example: &str,
) -> Result<T, Error> {
    if is_nullish(options) {
        return Ok(T::default());
    }
    let wrong = || error(format!("the {function} options must be an object such as {example}"));
    check_depth(options, 3).map_err(|_| wrong())?;
    let fields: serde_json::Map<String, serde_json::Value> =
        serde_wasm_bindgen::from_value(options.clone()).map_err(|_| wrong())?;
    // One at a time, so that the error can name the option.
    for (name, value) in &fields {
        let alone = [(name.clone(), value.clone())].into_iter().collect::<serde_json::Map<_, _>>();
        serde_json::from_value::<T>(alone.into())
            .map_err(|cause| error(format!("the {function} option {name} is invalid: {cause}")))?;
    }
    serde_json::from_value(fields.into()).map_err(|_| wrong())
}

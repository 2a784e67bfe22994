//! Parses Jepsen's JSON into the forms that its EDN has.

use std::collections::BTreeMap;
use std::fmt;

use serde::de::{self, Deserialize, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde_json::Deserializer;

use super::decoder::INVALID;
use super::edn::{Form, SyntaxError};
use super::error::ReadError;
use super::input::{NOT_TEXT, Window};

/// Whether the first object has Jepsen's fields and not ours, unless it is damaged.
pub(super) fn is_jepsen(text: &str) -> Option<bool> {
    #[expect(clippy::zero_sized_map_values, reason = "a JSON object can't be read into a set")]
    let fields: BTreeMap<String, IgnoredAny> = Deserializer::from_str(text).into_iter().next()?.ok()?;
    let has_any = |names: &[&str]| names.iter().any(|name| fields.contains_key(*name));
    Some(has_any(&["process", "type", "f"]) && !has_any(&["op", "format", "initial"]))
}

/// The first value of the window, and the text after it.
pub(super) fn parse(window: Window<'_>) -> Result<(Form<'static>, &str), ReadError> {
    let mut values = Deserializer::from_str(window.text).into_iter();
    match values.next() {
        Some(Ok(Json(form))) => Ok((form, &window.text[values.byte_offset()..])),
        Some(Err(error)) if !error.is_eof() => {
            let offset = error.line().saturating_sub(1);
            let message = if window.text.lines().nth(offset).is_some_and(|line| line.contains(INVALID)) {
                NOT_TEXT.to_owned()
            } else {
                format!("Invalid JSON: {}. Check its quotes, commas and brackets.", reason(&error))
            };
            Err(ReadError::at(window.line + offset, message))
        }
        _ => Err(SyntaxError::Incomplete.at(window.line, window.is_last)),
    }
}

/// An error's message without its position.
pub(super) fn reason(error: &serde_json::Error) -> String {
    let message = error.to_string();
    let reason = message.rsplit_once(" at line ").map_or(&*message, |(reason, _)| reason);
    reason.chars().filter(|character| !character.is_control()).take(240).collect()
}

/// Unlike `serde_json::Value`, this keeps a repeated key, so that it can be refused.
struct Json(Form<'static>);

impl<'de> Deserialize<'de> for Json {
    fn deserialize<D: de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FormVisitor).map(Self)
    }
}

struct FormVisitor;

impl<'de> Visitor<'de> for FormVisitor {
    type Value = Form<'static>;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Self::Value, E> {
        Ok(Form::Nil)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Self::Value, E> {
        Ok(Form::Atom(value.to_string().into()))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Self::Value, E> {
        Ok(Form::Atom(value.to_string().into()))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Self::Value, E> {
        Ok(Form::Atom(value.to_string().into()))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Self::Value, E> {
        // An integer of more than 64 bits arrives rounded, and could then equal another one.
        if value.abs() >= 9.2e18 {
            return Ok(Form::Invalid("A number in this entry is too large to compare exactly. Put it in quotes."));
        }
        Ok(Form::Atom(format!("{value:?}").into()))
    }

    fn visit_str<E>(self, value: &str) -> Result<Self::Value, E> {
        Ok(Form::Text(value.to_owned().into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<Self::Value, A::Error> {
        let mut items = Vec::new();
        while let Some(Json(item)) = sequence.next_element()? {
            items.push(item);
        }
        Ok(Form::Sequence(items))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut items = Vec::new();
        while let Some((Json(key), Json(value))) = map.next_entry()? {
            items.extend([key, value]);
        }
        Ok(Form::Map(items))
    }
}

//! A serde deserializer for a parsed TOML document.
//!
//! The `toml` crate has one too, but it instantiates four ways to read each type, including those for dates and spans.
//! A scenario needs only one, and the others would be a tenth of the page's binary.

use core::fmt;

use replicarium_engine::notation::{one_of, unknown_field};
use replicarium_engine::text::{quoted, shortened};
use serde::de::value::{MapAccessDeserializer, StrDeserializer};
use serde::de::{
    DeserializeOwned, DeserializeSeed, Deserializer, Error, Expected, MapAccess, SeqAccess, Unexpected, Visitor,
};
use serde::forward_to_deserialize_any;
use toml::Spanned;
use toml::de::{DeString, DeTable, DeValue};

use crate::syntax::examples;

/// An error message and its offset in the text.
#[derive(Debug)]
pub(crate) struct ReadError {
    pub message: String,
    pub offset: Option<usize>,
    /// Set if the message needs an example: the name of a field below the offset, or an empty name for the field at it.
    pub needs_example: Option<&'static str>,
    /// Whether a table's key was rejected, and not its value.
    pub is_unknown_field: bool,
}

impl ReadError {
    /// An error about a malformed value, whose message needs an example.
    fn malformed(message: impl fmt::Display) -> Self {
        Self { needs_example: Some(""), ..Self::custom(message) }
    }

    /// An error about an unexpected type or value.
    fn mismatch(found: impl fmt::Display, expected: &dyn Expected) -> Self {
        // These are serde's own words.
        let expected = match expected.to_string().as_str() {
            "a string" => "a quoted string, such as \"notes.txt\"".to_owned(),
            "a boolean" => "true or false".to_owned(),
            "a sequence" => return Self::malformed(format_args!("{found}, expected a list")),
            "an array of length 2" => return Self::malformed(format_args!("{found}, expected a list of two")),
            other if !other.contains(|letter: char| letter == '"' || letter.is_ascii_digit()) => {
                return Self::malformed(format_args!("{found}, expected {other}"));
            }
            other => other.to_owned(),
        };
        Self::custom(format_args!("{found}, expected {expected}"))
    }

    /// Sets the offset, unless a more precise one is already known.
    fn at(mut self, offset: usize) -> Self {
        self.offset.get_or_insert(offset);
        self
    }

    /// The message on one line, with an example if it needs one. `field` is the path of the field at its offset.
    pub fn explained(&self, field: &str) -> String {
        let example = self.needs_example.and_then(|name| examples::example([field, name].join(".").trim_matches('.')));
        let message = one_line(&self.message);
        example.map_or_else(|| message.clone(), |example| format!("{message}; for example, write {example}"))
    }
}

/// Joins the lines of a parser's error message.
pub(crate) fn one_line(message: &str) -> String {
    let parts: Vec<&str> = message.lines().map(str::trim).filter(|part| !part.is_empty()).collect();
    parts.join(", ")
}

impl fmt::Display for ReadError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.message)
    }
}

impl core::error::Error for ReadError {}

impl Error for ReadError {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Self { message: message.to_string(), offset: None, needs_example: None, is_unknown_field: false }
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::mismatch(format_args!("invalid type: {}", Found(found)), expected)
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::mismatch(format_args!("invalid value: {}", Found(found)), expected)
    }

    fn invalid_length(length: usize, expected: &dyn Expected) -> Self {
        Self::mismatch(format_args!("invalid length {length}"), expected)
    }

    fn missing_field(name: &'static str) -> Self {
        Self { needs_example: Some(name), ..Self::custom(format_args!("missing field `{name}`")) }
    }

    fn unknown_variant(name: &str, expected: &'static [&'static str]) -> Self {
        Self::custom(format_args!("unknown variant `{}`, {}", shortened(name), one_of(expected)))
    }

    fn unknown_field(name: &str, expected: &'static [&'static str]) -> Self {
        Self::custom(unknown_field(name, expected))
    }
}

/// Formats an unexpected value, truncating long strings.
struct Found<'a>(Unexpected<'a>);

impl fmt::Display for Found<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Unexpected::Str(text) => write!(formatter, "string {}", quoted(text)),
            other => other.fmt(formatter),
        }
    }
}

/// Deserializes a document. An error without an offset is a missing top-level field.
pub(crate) fn read<T: DeserializeOwned>(root: &Spanned<DeTable<'_>>) -> Result<T, ReadError> {
    T::deserialize(deserializer(root.get_ref()))
}

pub(crate) fn deserializer<'de>(table: &DeTable<'_>) -> impl Deserializer<'de, Error = ReadError> {
    MapAccessDeserializer::new(Table::from_table(table))
}

/// Deserializes a TOML text of any kind, for a caller that needs no reason for a failure.
#[must_use]
pub fn from_toml<T: DeserializeOwned>(text: &str) -> Option<T> {
    read(&DeTable::parse(text).ok()?).ok()
}

/// The name of a value's type, for error messages.
fn kind(value: &DeValue<'_>) -> &'static str {
    match value {
        DeValue::String(_) => "a string",
        DeValue::Integer(_) | DeValue::Float(_) => "a number",
        DeValue::Boolean(_) => "true or false",
        DeValue::Datetime(_) => "a date",
        DeValue::Array(_) => "a list",
        DeValue::Table(_) => "a table",
    }
}

/// A value.
#[derive(Clone, Copy)]
struct Item<'t, 's>(&'t Spanned<DeValue<'s>>);

impl Item<'_, '_> {
    fn start(self) -> usize {
        self.0.span().start
    }

    fn visit<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match self.0.get_ref() {
            DeValue::String(text) => visitor.visit_str(text),
            DeValue::Boolean(is_true) => visitor.visit_bool(*is_true),
            DeValue::Integer(number) => {
                let digits = number.as_str();
                let radix = number.radix();
                match (i64::from_str_radix(digits, radix), u64::from_str_radix(digits, radix)) {
                    (Ok(number), _) => visitor.visit_i64(number),
                    (_, Ok(number)) => visitor.visit_u64(number),
                    _ => Err(ReadError::invalid_value(Unexpected::Other("a number that is too big"), &visitor)),
                }
            }
            DeValue::Float(number) => match number.as_str().parse() {
                Ok(number) => visitor.visit_f64(number),
                Err(_) => Err(ReadError::invalid_value(Unexpected::Other("a number that is too big"), &visitor)),
            },
            DeValue::Datetime(_) => Err(ReadError::invalid_type(Unexpected::Other("date or time"), &visitor)),
            DeValue::Array(array) => {
                let mut entries = Entries(array.iter());
                let value = visitor.visit_seq(&mut entries)?;
                // A pair never asks for a third entry, which would be silently dropped.
                match entries.0.len() {
                    0 => Ok(value),
                    left => Err(ReadError::malformed(format_args!(
                        "expected {} entries, not {}",
                        array.len() - left,
                        array.len()
                    ))),
                }
            }
            DeValue::Table(table) => visitor.visit_map(Table::from_table(table)),
        }
    }

    fn visit_enum<'de, V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match self.0.get_ref() {
            DeValue::String(text) => visitor.visit_enum(StrDeserializer::new(text)),
            DeValue::Table(table) if table.len() == 1 => {
                visitor.visit_enum(MapAccessDeserializer::new(Table::from_table(table)))
            }
            DeValue::Table(table) => Err(ReadError::malformed(format_args!("expected one entry, not {}", table.len()))),
            other => Err(ReadError::malformed(format_args!("expected a string or a table, not {}", kind(other)))),
        }
    }
}

impl<'de> Deserializer<'de> for Item<'_, '_> {
    type Error = ReadError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        self.visit(visitor).map_err(|error| error.at(self.start()))
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        visitor.visit_some(self).map_err(|error| error.at(self.start()))
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &'static str, visitor: V) -> Result<V::Value, ReadError> {
        visitor.visit_newtype_struct(self).map_err(|error| error.at(self.start()))
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        self.visit_enum(visitor).map_err(|error| error.at(self.start()))
    }

    /// Accepts only a table, where serde would also accept the fields as an array.
    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        let read = match self.0.get_ref() {
            DeValue::Table(table) => visitor.visit_map(Table::from_table(table)),
            other => Err(ReadError::malformed(format_args!("expected a table, not {}", kind(other)))),
        };
        read.map_err(|error| error.at(self.start()))
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit unit_struct seq tuple
        tuple_struct map identifier ignored_any
    }
}

/// The entries of an array.
struct Entries<'t, 's>(core::slice::Iter<'t, Spanned<DeValue<'s>>>);

impl<'de> SeqAccess<'de> for Entries<'_, '_> {
    type Error = ReadError;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, ReadError> {
        self.0.next().map(|entry| seed.deserialize(Item(entry))).transpose()
    }
}

type Field<'t, 's> = (&'t Spanned<DeString<'s>>, &'t Spanned<DeValue<'s>>);

/// The fields of a table.
struct Table<'t, 's> {
    fields: Box<dyn Iterator<Item = Field<'t, 's>> + 't>,
    value: Option<Item<'t, 's>>,
}

impl<'t, 's> Table<'t, 's> {
    /// Yields `name` first, because it can determine which other fields are allowed.
    fn from_table(table: &'t DeTable<'s>) -> Self {
        let is_name = |(key, _): &Field<'t, 's>| key.get_ref() == "name";
        let others = table.iter().filter(move |field| !is_name(field));
        Self { fields: Box::new(table.iter().filter(is_name).chain(others)), value: None }
    }
}

impl<'de> MapAccess<'de> for Table<'_, '_> {
    type Error = ReadError;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, ReadError> {
        let Some((key, value)) = self.fields.next() else { return Ok(None) };
        self.value = Some(Item(value));
        seed.deserialize(StrDeserializer::new(key.get_ref()))
            .map(Some)
            .map_err(|error: ReadError| ReadError { is_unknown_field: true, ..error.at(key.span().start) })
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, ReadError> {
        let value = self.value.take().ok_or_else(|| ReadError::custom("a value is read before its key"))?;
        seed.deserialize(value).map_err(|error| error.at(value.start()))
    }
}

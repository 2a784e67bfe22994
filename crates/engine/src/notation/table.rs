//! Groups of settings that can share one TOML table.

use core::fmt;
use core::marker::PhantomData;

use serde::Deserialize as _;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, Visitor};

use super::value::Value;
use crate::text::shortened;

/// A group of settings in a table.
pub trait Table {
    /// The names of the settings.
    fn names() -> impl Iterator<Item = &'static str>;

    /// Reads the table's next value into the setting with this name. Returns whether that setting exists.
    ///
    /// # Errors
    /// If the value is invalid.
    fn read<'de, A: MapAccess<'de>>(&mut self, name: &str, table: &mut A) -> Result<bool, A::Error>;

    /// The value of the setting of this name, if there is one.
    fn value(&self, name: &str) -> Option<Value>;

    /// The schema of a table with these settings.
    #[cfg(feature = "schema")]
    fn schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema;
}

/// Deserializes a table's next key, which must be one of these names.
pub struct OneOf<'a>(#[doc = "The names."] pub &'a [&'static str]);

impl<'de> DeserializeSeed<'de> for OneOf<'_> {
    type Value = &'static str;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<&'static str, D::Error> {
        let name = String::deserialize(deserializer)?;
        let known = self.0.iter().find(|known| **known == name);
        known.copied().ok_or_else(|| D::Error::custom(unknown_field(&name, self.0)))
    }
}

/// The error message for an unknown field, listing the known ones.
#[must_use]
pub fn unknown_field(name: &str, known: &[&str]) -> String {
    format!("unknown field `{}`, {}", shortened(name), one_of(known))
}

/// An "expected …" message that lists these names.
#[must_use]
pub fn one_of(names: &[&str]) -> String {
    let names: Vec<String> = names.iter().map(|name| format!("`{name}`")).collect();
    match names.as_slice() {
        [] => "there are none".to_owned(),
        [one] => format!("expected {one}"),
        [one, other] => format!("expected {one} or {other}"),
        names => format!("expected one of {}", names.join(", ")),
    }
}

/// Reads a table that contains only the settings of `T`.
///
/// # Errors
/// If it is not a table, or has an unknown field or an invalid value.
pub fn alone<'de, T: Table + Default, D: Deserializer<'de>>(deserializer: D) -> Result<T, D::Error> {
    struct Alone<T>(PhantomData<T>);

    impl<'de, T: Table + Default> Visitor<'de> for Alone<T> {
        type Value = T;

        fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
            formatter.write_str("a table")
        }

        fn visit_map<A: MapAccess<'de>>(self, mut table: A) -> Result<T, A::Error> {
            let mut settings = T::default();
            let names = T::names().collect::<Vec<_>>();
            while let Some(name) = table.next_key_seed(OneOf(&names))? {
                settings.read(name, &mut table)?;
            }
            Ok(settings)
        }
    }

    deserializer.deserialize_map(Alone(PhantomData))
}

/// Implements [`Table`] for a type, from each field's documentation, name and deserialized type.
macro_rules! table {
    ($settings:ty { $($(#[$doc:meta])+ $field:ident: $form:ty),+ $(,)? }) => {
        impl $crate::notation::Table for $settings {
            fn names() -> impl Iterator<Item = &'static str> {
                [$(stringify!($field)),+].into_iter()
            }

            fn read<'de, A: serde::de::MapAccess<'de>>(&mut self, name: &str, table: &mut A) -> Result<bool, A::Error> {
                match name {
                    $(stringify!($field) => self.$field = table.next_value::<$form>()?.into(),)+
                    _ => return Ok(false),
                }
                Ok(true)
            }

            fn value(&self, name: &str) -> Option<$crate::notation::Value> {
                match name {
                    $(stringify!($field) => Some(self.$field.into()),)+
                    _ => None,
                }
            }

            #[cfg(feature = "schema")]
            fn schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                #[derive(schemars::JsonSchema)]
                #[expect(dead_code, reason = "only its schema is wanted")]
                struct Written {
                    $($(#[$doc])+ $field: Option<$form>),+
                }

                <Written as schemars::JsonSchema>::json_schema(generator)
            }
        }
    };
}

pub(crate) use table;

/// Merges the schemas of several tables into one that allows no other fields.
#[cfg(feature = "schema")]
pub(crate) fn joined(tables: impl IntoIterator<Item = schemars::Schema>) -> schemars::Schema {
    let mut properties = serde_json::Map::new();
    for mut table in tables {
        if let Some(serde_json::Value::Object(own)) = table.remove("properties") {
            properties.extend(own);
        }
    }
    schemars::json_schema!({ "type": "object", "properties": properties, "additionalProperties": false })
}

impl Table for () {
    fn names() -> impl Iterator<Item = &'static str> {
        core::iter::empty()
    }

    fn read<'de, A: MapAccess<'de>>(&mut self, _: &str, _: &mut A) -> Result<bool, A::Error> {
        Ok(false)
    }

    fn value(&self, _: &str) -> Option<Value> {
        None
    }

    #[cfg(feature = "schema")]
    fn schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        joined([])
    }
}

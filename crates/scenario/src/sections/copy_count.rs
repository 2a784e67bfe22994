//! The field `copies` where it can't name a server.

use core::fmt;

use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};

/// A number of copies, or `None` for a copy on every server.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CopyCountForm(pub Option<u8>);

impl<'de> Deserialize<'de> for CopyCountForm {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Copies;

        impl Visitor<'_> for Copies {
            type Value = CopyCountForm;

            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("\"every server\" or a whole number from 1 to 255")
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<CopyCountForm, E> {
                let every = (text == "every server").then_some(CopyCountForm(None));
                every.ok_or_else(|| E::invalid_value(Unexpected::Str(text), &self))
            }

            fn visit_i64<E: Error>(self, number: i64) -> Result<CopyCountForm, E> {
                let copies = u8::try_from(number).ok().filter(|copies| *copies > 0);
                let copies = copies.map(|copies| CopyCountForm(Some(copies)));
                copies.ok_or_else(|| E::invalid_value(Unexpected::Signed(number), &self))
            }
        }

        deserializer.deserialize_any(Copies)
    }
}

#[cfg(feature = "schema")]
impl schemars::JsonSchema for CopyCountForm {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        "CopyCount".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({
            "anyOf": [{ "type": "integer", "minimum": 1, "maximum": 255 }, { "const": "every server" }],
        })
    }
}

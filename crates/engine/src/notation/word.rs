//! Macros for keywords: those that scenarios contain, and those that reports print.

use serde::Deserialize as _;
use serde::de::{Deserializer, Error as _, Unexpected};

/// Implements the schema of a type that is written as a keyword.
#[macro_export]
macro_rules! schema_of_words {
    ($name:ident: $($word:literal),+) => {
        #[cfg(feature = "schema")]
        impl schemars::JsonSchema for $name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                stringify!($name).into()
            }

            fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
                schemars::json_schema!({ "type": "string", "enum": [$($word),+] })
            }
        }
    };
}

/// Defines a newtype that is deserialized from keywords. Each may be followed by aliases from older files.
#[macro_export]
macro_rules! words {
    ($(#[$doc:meta])* $name:ident($inner:ty): $($word:literal $(| $old:literal)* => $value:expr),+ $(,)?) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub struct $name(#[doc = "The parsed value."] pub $inner);

        impl $name {
            const WORDS: &'static [&'static str] = &[$($word),+];

            fn value(word: &str) -> Option<$inner> {
                match word {
                    $($word $(| $old)* => Some($value),)+
                    _ => None,
                }
            }

            /// The word for a value.
            #[must_use]
            #[allow(dead_code, reason = "not every type is ever written back")]
            pub fn word_of(value: $inner) -> &'static str {
                Self::WORDS.iter().copied().find(|word| Self::value(word) == Some(value)).unwrap_or_default()
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                $crate::notation::word(deserializer, Self::WORDS, Self::value).map(Self)
            }
        }

        impl From<$name> for $inner {
            fn from(word: $name) -> Self {
                word.0
            }
        }

        $crate::schema_of_words!($name: $($word),+);
    };
}

/// Defines an enum of labels, one for each value of an engine type.
#[macro_export]
macro_rules! labels {
    ($(#[$doc:meta])* $name:ident($inner:ty): $($(#[$word_doc:meta])* $word:literal => $variant:ident = $value:pat),+ $(,)?) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
        #[cfg_attr(feature = "api", derive(tsify::Tsify))]
        pub enum $name {
            $($(#[$word_doc])* #[serde(rename = $word)] $variant,)+
        }

        impl $name {
            /// The word itself.
            #[must_use]
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $word,)+
                }
            }
        }

        impl From<&$inner> for $name {
            fn from(value: &$inner) -> Self {
                match value {
                    $($value => Self::$variant,)+
                }
            }
        }
    };
}

/// Like `labels!`, for labels that can also be deserialized from scenarios.
#[macro_export]
macro_rules! read_labels {
    ($(#[$doc:meta])* $name:ident($inner:ident): $($(#[$word_doc:meta])* $word:literal $(| $alias:literal)* => $variant:ident),+ $(,)?) => {
        $crate::labels!(
            $(#[$doc])*
            $name($inner): $($(#[$word_doc])* $word => $variant = $inner::$variant),+
        );

        impl From<$name> for $inner {
            fn from(label: $name) -> Self {
                match label {
                    $($name::$variant => Self::$variant,)+
                }
            }
        }

        #[allow(dead_code, reason = "only the schema lists the aliases")]
        impl $name {
            pub(crate) const WORDS: &'static [&'static str] = &[$($word),+];
            pub(crate) const ALIASES: &'static [&'static str] = &[$($($alias,)*)+];

            pub(crate) fn from_word(word: &str) -> Option<Self> {
                match word {
                    $($word $(| $alias)* => Some(Self::$variant),)+
                    _ => None,
                }
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::de::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                $crate::notation::word(deserializer, Self::WORDS, Self::from_word)
            }
        }

        $crate::schema_of_words!($name: $($word $(, $alias)*),+);
    };
}

/// Reads a keyword.
///
/// # Errors
/// If it is not a known one.
pub fn word<'de, D: Deserializer<'de>, T>(
    deserializer: D,
    words: &[&str],
    value: impl Fn(&str) -> Option<T>,
) -> Result<T, D::Error> {
    let text = String::deserialize(deserializer)?;
    value(&super::names::plain_spaces(&text)).ok_or_else(|| {
        let quoted: Vec<String> = words.iter().map(|word| format!("\"{word}\"")).collect();
        D::Error::invalid_value(Unexpected::Str(&text), &quoted.join(" or ").as_str())
    })
}

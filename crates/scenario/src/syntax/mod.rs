//! From a file's bytes to typed fields: encodings, TOML, overrides and the positions of errors.

pub(crate) mod deserializer;
pub(crate) mod detection;
pub(crate) mod display;
pub(crate) mod document;
pub(crate) mod encoding;
pub(crate) mod examples;
pub(crate) mod keywords;
pub(crate) mod legacy;
pub(crate) mod line_ends;
pub(crate) mod names;
pub(crate) mod shorthand;
pub(crate) mod texts;
pub(crate) mod times;

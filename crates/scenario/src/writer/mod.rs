//! Writes commands, conditions and settings as text, in a scenario's syntax or in words.

pub(crate) mod command;
pub(crate) mod condition;
pub(crate) mod describe;
pub(crate) mod settings;
pub mod values;

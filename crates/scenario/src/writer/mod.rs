//! Writes commands, conditions and settings as text, in a scenario's syntax or in words.

pub(crate) mod command;
pub(crate) mod condition;
pub(crate) mod describe;
mod export;
pub(crate) mod settings;
mod tables;
pub mod values;

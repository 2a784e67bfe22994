//! Parses the commands and settings that people type, which need not be valid TOML.

mod backup;
pub(crate) mod command;
pub(crate) mod names;
mod service;
pub(crate) mod setting;

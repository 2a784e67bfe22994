//! The file formats, without the meaning of their keys.

pub(super) mod listing;
pub(super) mod mysql;
pub(super) mod postgresql;
pub(super) mod properties;
pub(super) mod redis;
pub(super) mod shell;
pub(super) mod yaml;

//! Wrappers for the browser's document, files and storage.

pub(crate) mod crash;
pub(crate) mod dismiss;
pub(crate) mod dom;
pub(crate) mod embedding;
pub(crate) mod files;
pub(crate) mod folder;
pub(crate) mod history;
pub(crate) mod saved_runs;
pub(crate) mod shortcuts;
pub(crate) mod slice;
pub(crate) mod tab;
pub(crate) mod theme;
pub(crate) mod ticker;

pub(crate) use replicarium_stage::size;

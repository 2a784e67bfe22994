//! The dialogs, a file each.

pub(crate) mod backup;
pub(crate) mod command;
pub(crate) mod help;
pub(crate) mod history;
pub(crate) mod host;
pub(crate) mod modal;
pub(crate) mod new_cluster;
pub(crate) mod open;
pub(crate) mod overwrite;
pub(crate) mod partition;
pub(crate) mod preview;
pub(crate) mod rename;
pub(crate) mod scenario_file;
pub(crate) mod search;
pub(crate) mod share;
pub(crate) mod write;

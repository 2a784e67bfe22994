//! What can be pressed in a table.

use replicarium_engine::sim::{FileId, ServerId};
use yew::prelude::*;

use crate::board::request::Request;

/// What a visitor asks of the backup's column.
#[derive(Clone, Copy)]
pub(in crate::view) enum BackupRequest {
    Snapshot,
    Restore(FileId),
}

/// A server's button that an exercise offers.
#[derive(Clone, PartialEq)]
pub(in crate::view) struct OfferedButton {
    pub(in crate::view) server: ServerId,
    pub(in crate::view) is_next: bool,
    pub(in crate::view) onclick: Callback<MouseEvent>,
}

/// By default, a table can only be read.
#[derive(Clone, Copy, Default)]
pub(in crate::view) struct Controls<'a> {
    /// With this, the servers and the files have all their buttons.
    pub(in crate::view) request: Option<&'a Callback<Request>>,
    pub(in crate::view) backup: Option<&'a Callback<BackupRequest>>,
    pub(in crate::view) offered: &'a [OfferedButton],
}

//! What can be pressed in a table.

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::Command;
use yew::prelude::*;

use crate::board::request::Request;
use crate::table::Table;

/// What a visitor asks of the backup's column.
#[derive(Clone, Copy, Debug)]
pub enum BackupRequest {
    /// Makes a new backup.
    Snapshot,
    /// Restores this file.
    Restore(FileId),
}

/// A server's button that an exercise offers.
#[derive(Clone, PartialEq)]
pub(in crate::view) struct OfferedButton {
    pub(in crate::view) server: ServerId,
    pub(in crate::view) is_next: bool,
    pub(in crate::view) onclick: Callback<MouseEvent>,
}

/// What draws services. The front page downloads it on demand.
#[derive(Clone, Copy)]
pub(in crate::view) struct ServiceViews {
    pub(super) rows: fn(&Table, Controls<'_>) -> Html,
    pub(super) visitors: fn(&Table, Controls<'_>) -> Html,
}

/// By default, a table can only be read.
#[derive(Clone, Copy, Default)]
pub(in crate::view) struct Controls<'a> {
    /// With this, the servers and the files have all their buttons.
    pub(in crate::view) request: Option<&'a Callback<Request>>,
    pub(in crate::view) backup: Option<&'a Callback<BackupRequest>>,
    pub(in crate::view) offered: &'a [OfferedButton],
    pub(in crate::view) is_locked: Option<&'a Callback<Command, bool>>,
    pub(in crate::view) services: Option<ServiceViews>,
    pub(in crate::view) adds_website: bool,
    pub(in crate::view) sets_write_rules: bool,
}

impl Controls<'_> {
    /// The `aria-disabled` value of a command's button. A press on a locked button says why it is locked.
    pub(super) fn lock(self, command: &Command) -> Option<&'static str> {
        self.is_locked?.emit(command.clone()).then_some("true")
    }
}

//! What can be pressed in a table.

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::Command;
use yew::prelude::*;

use crate::Table;
use crate::grid::request::Request;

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
pub struct OfferedButton {
    pub server: ServerId,
    pub is_next: bool,
    pub onclick: Callback<MouseEvent>,
}

/// What draws services, zones and the other parts. The front page downloads it on demand.
#[derive(Clone, Copy)]
pub struct ServiceViews {
    pub(super) rows: fn(&Table, Controls<'_>) -> Html,
    pub(super) visitors: fn(&Table, Controls<'_>) -> Option<Html>,
    pub(super) coordinator: fn(&Table, Controls<'_>) -> Option<Html>,
    pub(super) add_part: fn(&Table, Controls<'_>) -> Option<Html>,
    pub(super) floors: fn(&Table) -> Html,
    pub(super) zone_bars: fn(&Table, Controls<'_>) -> Html,
    pub(super) popovers: fn(&Table, Controls<'_>) -> Html,
}

/// A guide shows only the controls that its step needs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ControlScope {
    #[default]
    All,
    /// Those of the files and the services.
    Rows,
    /// The guide's own button is enough.
    Nothing,
}

/// By default, a table can only be read.
#[derive(Clone, Copy, Default)]
pub struct Controls<'a> {
    /// With this, the servers and the files have all their buttons.
    pub request: Option<&'a Callback<Request>>,
    pub backup: Option<&'a Callback<BackupRequest>>,
    pub offered: &'a [OfferedButton],
    pub is_locked: Option<&'a Callback<Command, bool>>,
    pub services: Option<ServiceViews>,
    /// Opens the form for a new file.
    pub write: Option<&'a Callback<MouseEvent>>,
    pub adds_backup: bool,
    pub adds_website: bool,
    /// Whether the host can repeat the run with another design.
    pub redesigns: bool,
    pub scope: ControlScope,
}

impl Controls<'_> {
    /// The `aria-disabled` value of a command's button. A press on a locked button says why it is locked.
    pub(super) fn lock(self, command: &Command) -> Option<&'static str> {
        self.is_locked?.emit(command.clone()).then_some("true")
    }
}

//! What a file's row and its cells are drawn from.

use std::rc::Rc;

use replicarium_engine::notation::Names;
use replicarium_engine::replication::Roles;
use replicarium_engine::world::Command;
use yew::prelude::*;

use super::{BackupRequest, Request};
use crate::grid::row::FileRow;
use crate::trial::Trial;

#[derive(PartialEq, Properties)]
#[allow(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(super) struct Props {
    pub(super) row: Rc<FileRow>,
    /// The names of the roles, if each row has to show its own.
    pub(super) roles: Option<Roles>,
    /// Whether the badge is still on its way to the new primary.
    pub(super) awaits_badge: bool,
    /// Whether the row has the − and + buttons for its number of copies.
    pub(super) has_count: bool,
    pub(super) has_backup_column: bool,
    pub(super) is_being_backed_up: bool,
    pub(super) trial: Option<Trial>,
    pub(super) names: Names,
    /// None if the row can only be read.
    pub(super) request: Option<Callback<Request>>,
    pub(super) backup: Option<Callback<BackupRequest>>,
    /// The command that the advice means.
    pub(super) meant: Option<Command>,
    /// The row scrolls into sight whenever this changes to a number.
    pub(super) watched_at: Option<usize>,
}

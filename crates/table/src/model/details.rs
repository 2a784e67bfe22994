//! What the table shows beyond free play: zones, names, each protocol's roles, shards, siblings and copies in memory.

use std::collections::BTreeSet;
use std::rc::Rc;

use replicarium_engine::check::{Claim, CopyHealth};
use replicarium_engine::replication::{Description, Layout, Property};
use replicarium_engine::sim::{Content, FileId, NodeId, ServerId};
use replicarium_engine::world::{
    EventKind, FileDescription, HolderView, MAIN_GROUP, Role, ServerStatus, ServerView, View,
};
use replicarium_session::Session;
use replicarium_stage::scene::partition::{CUT_OFF, partitions};
use replicarium_stage::scene::short_text;
use replicarium_stage::shard::shard_name;
use replicarium_stage::words::list;

use crate::grid::column::{Column, ServerRole, ServerState};
use crate::grid::row::{CellState, FileRow, Flaw, Status};
use crate::grid::{CLIENT, Grid, lane};
use crate::is_free_play;

/// The first words of a longer shard would say little about the file.
const READABLE_SHARD_BYTES: usize = 120;

pub(super) fn of(session: &Session, view: &View) -> Grid {
    let mut grid = Grid::with_columns(columns(session, view), session, view);
    grid.names = session.names();
    for row in &mut grid.rows {
        if let Some(file) = session.describe(row.file) {
            add_details(Rc::make_mut(row), &file, session, view);
        }
    }
    let mut lanes = lanes(&grid, session.description(), view);
    for link in view.links.iter().filter(|link| link.cut) {
        lanes.remove(&lane(link.first, link.second));
    }
    grid.lanes = Some(lanes);
    grid
}

fn columns(session: &Session, view: &View) -> Vec<Column> {
    let mut files = view.ledger.rows.iter().filter_map(|row| session.describe(row.file));
    let has_shared_roles = files.all(|file| file.group == MAIN_GROUP || !file.protocol.has_leader());
    let walls = partitions(view).into_iter().filter(|partition| partition.effect == CUT_OFF);
    let cut_off: Vec<NodeId> = walls.flat_map(|partition| partition.side).collect();
    let column = |server: &ServerView| {
        let mut column = Column::of(server, session, view);
        if server.status == ServerStatus::Up {
            column.state = if cut_off.contains(&server.id.into()) { ServerState::CutOff } else { ServerState::Running };
        }
        column.role = has_shared_roles.then(|| role(server, session.description()));
        column.zone = (!is_free_play(session.scenario())).then_some(server.zone);
        column
    };
    view.servers.iter().map(column).collect()
}

fn role(server: &ServerView, protocol: Description) -> ServerRole {
    let is_leader = protocol.has_leader() && server.role == Role::Primary;
    let title = match protocol.roles() {
        Some(roles) if is_leader => roles.leader,
        Some(_) if server.role == Role::Joining => "joining",
        Some(roles) => roles.follower,
        None if protocol.has(Property::AnswersLocally) => "site",
        None => "running",
    };
    ServerRole { title: server.station.map_or(title, |station| station.title), is_leader }
}

/// The lanes along which a write travels.
fn lanes(grid: &Grid, protocol: Description, view: &View) -> BTreeSet<[NodeId; 2]> {
    let running = || grid.columns.iter().filter(|column| column.is_running()).map(|column| column.id);
    let leaders = || running().filter(|server| grid.leads_a_file(*server));
    if !protocol.has_leader() {
        return running().map(|server| lane(CLIENT, server.into())).collect();
    }
    let mut lanes: BTreeSet<_> = leaders().map(|leader| lane(CLIENT, leader.into())).collect();
    if protocol.layout() == Layout::Line {
        for server in &view.servers {
            let successors = server.groups.iter().filter_map(|group| group.station?.next);
            lanes.extend(successors.map(|next| lane(server.id.into(), next.into())));
        }
    } else if grid.columns.iter().any(|column| column.role.is_none()) {
        lanes.extend(grid.lanes_of_rows());
    } else {
        for leader in leaders() {
            let followers = running().filter(|server| !grid.leads_a_file(*server));
            lanes.extend(followers.map(|follower| lane(leader.into(), follower.into())));
        }
    }
    lanes
}

fn add_details(row: &mut FileRow, file: &FileDescription, session: &Session, view: &View) {
    let (_, reason) = session.ledger_reason(file.file);
    let is_in_page_cache =
        |server| reason.claims().any(|claim| matches!(claim, Claim::Unsynced(servers) if servers.contains(&server)));
    let exists = row.exists();
    let is_new = row.status == Status::BeingWritten;
    let has_arrived = view.servers.iter().flat_map(|server| &server.copies).any(|copy| copy.file == file.file);
    for (cell, server) in row.cells.iter_mut().zip(&view.servers) {
        let holder = file.holders.iter().find(|holder| holder.server == server.id);
        cell.label = holder.and_then(|holder| label(holder, file.protocol)).map(|label| session.named(label));
        cell.text = holder.and_then(|holder| text(holder, file.protocol));
        cell.station =
            server.groups.iter().find(|one| one.group == file.group).and_then(|one| Some(one.station?.title));
        let is_member = server.status == ServerStatus::Up && holder.is_some_and(|holder| holder.is_member);
        match server.copies.iter().find(|copy| copy.file == file.file) {
            Some(copy) => {
                let flaw = match (copy.health, &cell.state) {
                    (CopyHealth::Fresh, _) if !copy.on_disk || is_in_page_cache(server.id) => Some(Flaw::InMemory),
                    (CopyHealth::Corrupt, _) if has_failed_checksum(server.id, file.file, session) => {
                        Some(Flaw::FailedChecksum)
                    }
                    (_, CellState::Copy { flaw, .. }) => *flaw,
                    (CopyHealth::Fresh, _) => Some(Flaw::Surplus),
                    (CopyHealth::Corrupt, _) => Some(Flaw::Corrupt),
                    _ => Some(Flaw::Stale),
                };
                cell.state = CellState::Copy { content: copy.content.clone(), flaw };
                if file.protocol.splits_files() && cell.label.is_none() {
                    cell.label = Some("shard".to_owned());
                }
            }
            None if cell.state == CellState::Deleted => {}
            // The request may never reach a server.
            None if is_new && !has_arrived => cell.state = CellState::Empty,
            None if is_member && is_new => cell.state = CellState::Coming,
            // Not every protocol repairs it.
            None if is_member && exists => cell.state = CellState::Missing,
            None => {}
        }
    }
    let pieces = row.cells.iter().filter(|cell| row.has_copy_on(cell.server)).count();
    if row.status == Status::WriteLost && pieces < file.protocol.holders_needed() {
        row.status = Status::Lost;
    }
}

/// Whether a server has noticed the latest damage to its copy.
fn has_failed_checksum(holder: ServerId, damaged: FileId, session: &Session) -> bool {
    let latest = session.events().incidents().iter().rev().find_map(|event| match event.kind {
        EventKind::RotFound { server, file } if server == holder && file == damaged => Some(true),
        EventKind::CopyRotted { server, file, .. } if server == holder && file == damaged => Some(false),
        _ => None,
    });
    latest == Some(true)
}

fn label(holder: &HolderView, protocol: Description) -> Option<String> {
    if let Some(data_shards) = protocol.shards_needed() {
        return holder.shard.map(|shard| shard_name(shard, data_shards));
    }
    if !holder.hints.is_empty() {
        return Some(format!("hint for {}", list(&holder.hints, 1, "servers")));
    }
    has_siblings(holder, protocol).then(|| format!("{} siblings", holder.copies.len()))
}

/// The concurrent updates of a CRDT have one value.
fn has_siblings(holder: &HolderView, protocol: Description) -> bool {
    holder.copies.len() > 1 && protocol.data_type().is_none()
}

fn text(holder: &HolderView, protocol: Description) -> Option<String> {
    if let Some(data_shards) = protocol.shards_needed() {
        holder.shard.filter(|shard| usize::from(*shard) < data_shards)?;
        return text_of_shard(holder.copies.last()?.content.as_ref()?.bytes());
    }
    if holder.hints.is_empty() && !has_siblings(holder, protocol) {
        return None;
    }
    let values =
        holder.copies.iter().map(|copy| copy.content.as_ref().map_or_else(|| Some("deleted".to_owned()), short_text));
    Some(values.collect::<Option<Vec<_>>>()?.join(" | "))
}

/// A data shard is a slice of the file. It is padded with zeros, and may begin or end within a character.
fn text_of_shard(bytes: &[u8]) -> Option<String> {
    if bytes.len() > READABLE_SHARD_BYTES {
        return None;
    }
    let text = String::from_utf8_lossy(bytes);
    let text = text.trim_matches(['\0', char::REPLACEMENT_CHARACTER]);
    short_text(&Content::new(text.as_bytes())).filter(|_| !text.contains(char::REPLACEMENT_CHARACTER))
}

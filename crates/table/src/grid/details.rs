//! What depends on the protocol and the scenario: zones, names, each protocol's roles, shards, siblings and copies in memory.

use std::collections::BTreeSet;
use std::rc::Rc;

use replicarium_engine::check::{self, CopyHealth};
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

use super::column::{Column, ServerRole, ServerState};
use super::row::{CellState, FileRow, Flaw, Status};
use super::zone::Zone;
use super::{CLIENT, Grid, lane};
use crate::callers::is_cut_from_visitors;
use crate::origin::is_free_play;

/// The first words of a longer shard would say little about the file.
const READABLE_SHARD_BYTES: usize = 120;

pub(super) fn add(grid: &mut Grid, session: &Session, view: &View) {
    for row in &mut grid.rows {
        if let Some(file) = session.describe(row.file) {
            let is_repaired = grid.write_rules.is_some() && row.wanted.is_some();
            add_to_row(Rc::make_mut(row), &file, is_repaired, session, view);
        }
    }
    let mut lanes = lanes(grid, session.description(), view);
    for link in view.links.iter().chain(&view.client_cuts).filter(|link| link.cut) {
        lanes.remove(&lane(link.first, link.second));
    }
    grid.lanes = Some(lanes);
}

pub(super) fn columns(zones: &[Zone], session: &Session, view: &View) -> Vec<Column> {
    let mut files = view.ledger.rows.iter().filter_map(|row| session.describe(row.file));
    let has_shared_roles = files.all(|file| file.group == MAIN_GROUP || !file.protocol.has_leader());
    let cut_off = cut_off_nodes(zones, view);
    let column = |server: &ServerView| {
        let mut column = Column::new(server, session, view);
        if column.is_running() && cut_off.contains(&server.id.into()) {
            column.state = ServerState::CutOff;
        }
        if has_shared_roles {
            column.role = Some(role(server, session.description()));
        }
        if zones.is_empty() && !is_free_play(session.scenario()) {
            column.zone = Some(server.zone);
        }
        column
    };
    view.servers.iter().map(column).collect()
}

/// The smaller side of a partition is cut off, unless a whole zone is, however large.
fn cut_off_nodes(zones: &[Zone], view: &View) -> Vec<NodeId> {
    let walls = partitions(view).into_iter().filter(|partition| partition.effect == CUT_OFF);
    let mut nodes: Vec<NodeId> = walls.flat_map(|partition| partition.side).collect();
    for zone in zones.iter().filter(|zone| zone.is_cut_off) {
        nodes.retain(|node| matches!(node, NodeId::Server(server) if is_cut_from_visitors(*server, view)));
        nodes.extend(zone.servers.iter().copied().map(NodeId::from));
    }
    nodes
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
    // A server that is cut off from the others may still reach the client.
    let is_alive = |column: &&Column| matches!(column.state, ServerState::Running | ServerState::CutOff);
    let running = || grid.columns.iter().filter(is_alive).map(|column| column.id);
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

/// If its primary repairs a file, a copy that is not on disk yet is shown as coming, and not as a flaw.
fn add_to_row(row: &mut FileRow, file: &FileDescription, is_repaired: bool, session: &Session, view: &View) {
    let unsynced = unsynced(file.file, session, view);
    let exists = row.exists();
    let is_new = row.status == Status::BeingWritten;
    let has_arrived = view.servers.iter().flat_map(|server| &server.copies).any(|copy| copy.file == file.file);
    for (cell, server) in row.cells.iter_mut().zip(&view.servers) {
        let holder = file.holders.iter().find(|holder| holder.server == server.id);
        cell.label = holder.and_then(|holder| label(holder, file.protocol)).map(|label| session.named(label));
        cell.text = holder.and_then(|holder| text(holder, file.protocol));
        cell.station =
            server.groups.iter().find(|one| one.group == file.group).and_then(|one| Some(one.station?.title));
        if is_repaired && !matches!(cell.state, CellState::Copy { .. }) {
            continue;
        }
        let is_member = server.status == ServerStatus::Up && holder.is_some_and(|holder| holder.is_member);
        match server.copies.iter().find(|copy| copy.file == file.file) {
            Some(copy) => {
                let is_in_memory = unsynced.contains(&server.id) || !(copy.on_disk || is_repaired);
                let flaw = match (copy.health, &cell.state) {
                    (CopyHealth::Fresh, _) if is_in_memory => Some(Flaw::InMemory),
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
    if row.status == Status::WriteLost && !is_repaired && pieces < file.protocol.holders_needed() {
        row.status = Status::Lost;
    }
}

/// The servers that have a file only in their page cache.
fn unsynced(file: FileId, session: &Session, view: &View) -> Vec<ServerId> {
    // The ledger's reason is slow to make.
    if !view.policy.control.defers_syncs() {
        return Vec::new();
    }
    let (_, reason) = session.ledger_reason(file);
    let servers = reason.claims().find_map(|claim| match claim {
        check::Claim::Unsynced(servers) => Some(servers.clone()),
        _ => None,
    });
    servers.unwrap_or_default()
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
    if has_siblings(holder, protocol) { Some(format!("{} siblings", holder.copies.len())) } else { None }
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
    if text.contains(char::REPLACEMENT_CHARACTER) { None } else { short_text(&Content::new(text.as_bytes())) }
}

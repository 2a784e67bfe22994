//! The chips of the servers that hold the featured file.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::Copy;
use replicarium_engine::world::{FileDescription, HolderView, ServerStatus, ServerView, View};
use replicarium_session::Session;

use super::chip::Chip;
use super::values::Value;
use crate::shard::shard_name;
use crate::words::{list, short_name};

/// What a server has of the file, or had until it was killed.
pub(super) fn chip(session: &Session, view: &View, file: &FileDescription, server: &ServerView) -> Option<Chip> {
    let holder = file.holders.iter().find(|holder| holder.server == server.id)?;
    let state = match holder.health {
        _ if server.status == ServerStatus::Killed => "gone",
        _ if holder.copies.is_empty() => return None,
        CopyHealth::Corrupt => "corrupt",
        CopyHealth::Stale | CopyHealth::Missing | CopyHealth::Diverged => "stale",
        CopyHealth::Fresh => "fresh",
    };
    let chip = Chip::new(file.file, short_name(session.file_name(file.file)), state);
    if let Some((data, shard)) = file.protocol.shards_needed().zip(holder.shard) {
        let kind = if usize::from(shard) < data { "data" } else { "parity" };
        return Some(Chip { name: shard_name(shard, data), kind, ..chip });
    }
    // The concurrent updates of a CRDT have one value.
    let is_merged = file.protocol.data_type().is_some();
    let merged = if is_merged { replicarium_engine::replication::Copy::newest(&holder.copies) } else { None };
    let shown = merged.map_or(&holder.copies[..], std::slice::from_ref);
    let copies = shown.iter();
    let values =
        copies.clone().map(|copy| Value::new(session, view, server.id, file.file, copy.version, copy.content.as_ref()));
    Some(Chip {
        versions: copies.map(|copy| copy.version.0).collect(),
        remark: remark(holder, shown),
        values: values.collect::<Option<_>>().unwrap_or_default(),
        ..chip
    })
}

fn remark(holder: &HolderView, copies: &[Copy]) -> Option<String> {
    match copies {
        [] => None,
        _ if !holder.hints.is_empty() => Some(format!("hint for {}", list(&holder.hints, 1, "servers"))),
        [only] => only.content.is_none().then(|| "tombstone".to_owned()),
        _ => Some("siblings".to_owned()),
    }
}

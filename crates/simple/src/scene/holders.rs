//! The chips and links of the servers that hold the featured file.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::{FileDescription, HolderView, ServerStatus, ServerView, View};
use replicarium_stage::shard::shard_name;

use super::Chip;
use crate::story::{list, short_name};

/// What a server has of the file, or had until it was killed.
pub(super) fn chip(file: &FileDescription, server: &ServerView, file_name: &str) -> Option<Chip> {
    let holder = file.holders.iter().find(|holder| holder.server == server.id)?;
    let state = match holder.health {
        _ if server.status == ServerStatus::Killed => "gone",
        _ if holder.copies.is_empty() => return None,
        CopyHealth::Corrupt => "corrupt",
        CopyHealth::Stale | CopyHealth::Missing => "stale",
        CopyHealth::Fresh => "fresh",
    };
    let chip = Chip::new(file.file, short_name(file_name), state);
    if let Some((data, shard)) = file.protocol.shards_needed().zip(holder.shard) {
        let kind = if usize::from(shard) < data { "data" } else { "parity" };
        return Some(Chip { name: shard_name(shard, data), kind, ..chip });
    }
    Some(Chip { versions: holder.copies.iter().map(|copy| copy.version.0).collect(), remark: remark(holder), ..chip })
}

fn remark(holder: &HolderView) -> Option<String> {
    match holder.copies.as_slice() {
        [] => None,
        _ if !holder.hints.is_empty() => Some(format!("for {}", list(&holder.hints, 2, "servers"))),
        [only] => only.content.is_none().then(|| "tombstone".to_owned()),
        _ => Some("siblings".to_owned()),
    }
}

/// The links of a column: between neighbours, so that any partition shows, and those that the last requests took.
pub(super) fn column_links(
    file: Option<&FileDescription>,
    view: &View,
    contacts: &[(NodeId, ServerId)],
) -> Vec<(NodeId, NodeId)> {
    let mut pairs: Vec<_> = view.servers.windows(2).map(|two| (two[0].id.into(), two[1].id.into())).collect();
    for client in view.clients.iter().map(|client| NodeId::Client(client.id)) {
        match contacts.iter().find(|(known, _)| *known == client) {
            Some((_, server)) => pairs.push((client, (*server).into())),
            None => pairs.extend(view.servers.first().map(|server| (client, server.id.into()))),
        }
    }
    if let Some((file, (_, coordinator))) = file.zip(contacts.last()) {
        let members = file.holders.iter().filter(|holder| holder.is_member);
        pairs.extend(members.map(|holder| ((*coordinator).into(), holder.server.into())));
    }
    pairs
}

//! The one file that the stage follows where operations wait for quorums, and whom its last write and read reached.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{FileDescription, ServerStatus, View};
use replicarium_session::Session;

/// The file with quorums that was used last.
pub(crate) fn featured(session: &Session, view: &View) -> Option<FileDescription> {
    session.description().quorums()?;
    let used = view.operations.iter().rev().map(|operation| operation.file);
    let used = used.chain(view.ledger.rows.iter().map(|row| row.file));
    used.filter_map(|file| session.describe(file)).find(|file| file.protocol.quorums().is_some())
}

/// The servers of the last write, and of the last read if that came after it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sets {
    pub(crate) written: Vec<ServerId>,
    pub(crate) read: Vec<ServerId>,
}

impl Sets {
    pub(crate) fn of(file: &FileDescription) -> Self {
        let write = file.last_write.as_ref();
        let read = file.last_read.as_ref().filter(|read| write.is_none_or(|write| write.at <= read.at));
        let [written, read] = [write, read].map(|set| sorted(set.map_or(&[], |set| &set.servers)));
        Self { written, read }
    }

    pub(crate) fn overlap(&self) -> Vec<ServerId> {
        self.written.iter().copied().filter(|server| self.read.contains(server)).collect()
    }
}

pub(crate) fn sorted(servers: &[ServerId]) -> Vec<ServerId> {
    let mut servers = servers.to_vec();
    servers.sort_unstable();
    servers
}

/// How many different up-to-date shards of a file are on running servers.
pub(crate) fn shards_online(file: &FileDescription, view: &View) -> usize {
    let is_up = |id: ServerId| view.servers.iter().any(|server| server.id == id && server.status == ServerStatus::Up);
    let usable = file.holders.iter().filter(|holder| holder.health == CopyHealth::Fresh && is_up(holder.server));
    let mut shards: Vec<u8> = usable.filter_map(|holder| holder.shard).collect();
    shards.sort_unstable();
    shards.dedup();
    shards.len()
}

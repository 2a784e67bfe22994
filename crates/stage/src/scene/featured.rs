//! The one file that the stage follows where operations wait for quorums, and whom its last write and read reached.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, ServerId, Span};
use replicarium_engine::world::{FileDescription, OperationView, OutcomeView, QuorumView, ServerStatus, View};
use replicarium_session::Session;

/// The number of operations per second that counts as a workload.
const BUSY_OPERATIONS: usize = 10;

/// The file with quorums that was used last.
#[must_use]
pub fn featured(session: &Session, view: &View) -> Option<FileDescription> {
    if !session.description().waits_for_quorums() {
        return None;
    }
    let used = view.operations.iter().rev().map(|operation| operation.file);
    let used = used.chain(view.ledger.rows.iter().map(|row| row.file));
    used.filter_map(|file| session.describe(file)).find(|file| file.protocol.waits_for_quorums())
}

/// The featured file. It stays the one from `before` while operations are too frequent to follow.
pub(super) fn followed(session: &Session, view: &View, before: Option<FileId>) -> Option<FileDescription> {
    if !session.description().waits_for_quorums() {
        return None;
    }
    let recent = view.operations.iter().filter(|one| view.now.since(one.started) < Span::from_millis(1_000));
    let kept = if recent.count() >= BUSY_OPERATIONS { before.and_then(|file| session.describe(file)) } else { None };
    kept.or_else(|| featured(session, view))
}

/// The servers of the last write that reached its quorum, and of the last read if that came after it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Sets {
    pub written: Vec<ServerId>,
    pub read: Vec<ServerId>,
    /// The version of that write.
    pub version: Option<Version>,
}

impl Sets {
    /// The sets of a file's last quorum. They are empty once the stage has moved on to another operation.
    #[must_use]
    pub fn new(file: &FileDescription, view: &View) -> Self {
        let write = file.last_write.as_ref();
        let read = file.last_read.as_ref().filter(|read| write.is_none_or(|write| write.at <= read.at));
        if !read.or(write).is_some_and(|quorum| is_on_screen(quorum, file.file, view)) {
            return Self::default();
        }
        let [written, read] = [write, read].map(|set| sorted(set.map_or(&[], |set| &set.servers)));
        Self { written, read, version: write.and_then(|write| write.version) }
    }

    /// The servers that are in both.
    #[must_use]
    pub fn overlap(&self) -> Vec<ServerId> {
        self.written.iter().copied().filter(|server| self.read.contains(server)).collect()
    }
}

/// Whether a quorum's operation is in flight, or else succeeded and no other one has been in flight or failed since.
fn is_on_screen(quorum: &QuorumView, file: FileId, view: &View) -> bool {
    let Some(own) = view.operations.iter().find(|one| one.id == quorum.operation) else { return false };
    let succeeded = |one: &OperationView| matches!(one.outcome, OutcomeView::Ok { .. });
    let Some(ended) = own.ended else { return true };
    let mut others = view.operations.iter().filter(|one| one.file == file && one.id != own.id);
    succeeded(own)
        && others.all(|one| one.ended.is_some_and(|at| at <= ended || (succeeded(one) && one.started <= quorum.at)))
}

/// The servers in the order of their numbers.
#[must_use]
pub fn sorted(servers: &[ServerId]) -> Vec<ServerId> {
    let mut servers = servers.to_vec();
    servers.sort_unstable();
    servers
}

/// How many different up-to-date shards of a file are on running servers.
#[must_use]
pub fn shards_online(file: &FileDescription, view: &View) -> usize {
    let is_up = |id: ServerId| view.servers.iter().any(|server| server.id == id && server.status == ServerStatus::Up);
    let usable = file.holders.iter().filter(|holder| holder.health == CopyHealth::Fresh && is_up(holder.server));
    let mut shards: Vec<u8> = usable.filter_map(|holder| holder.shard).collect();
    shards.sort_unstable();
    shards.dedup();
    shards.len()
}

//! The consistent-hash ring: where the servers and files are on it, and which copies have moved.

use std::rc::Rc;

use replicarium_engine::replication::{GroupPlacement, Ring};
use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::{Event, EventKind, FileDescription, ServerStatus, View};
use replicarium_session::{Session, Subject};

use crate::words::short_name;

/// The ring and its files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HashRing {
    /// The positions of the servers. Hashing them is slow, so each scene reuses those of the one before.
    pub ring: Rc<Ring>,
    /// The servers that have joined since the scenario started.
    pub added: Vec<ServerId>,
    /// The servers that are crashed or killed.
    pub down: Vec<ServerId>,
    /// Clockwise from the top.
    pub files: Vec<RingFile>,
}

/// A file on the ring.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct RingFile {
    pub file: FileId,
    pub name: String,
    /// On a circle whose circumference is 2^64.
    pub position: u64,
    /// The servers, sorted by [`Holding`].
    pub holders: Vec<(ServerId, Holding)>,
}

/// What has become of a server's copy since the file was first placed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Holding {
    /// It is where it was placed.
    Kept,
    /// The server no longer has it.
    Gone,
    /// It has moved here.
    Arrived,
    /// It belongs here now, and has yet to arrive.
    Arriving,
}

impl RingFile {
    /// Whether a copy has moved, is moving or is gone.
    #[must_use]
    pub fn has_changed(&self) -> bool {
        self.holders.iter().any(|(_, holding)| *holding != Holding::Kept)
    }
}

impl HashRing {
    pub(super) fn new(session: &Session, view: &View, before: Option<&Self>) -> Self {
        let settings = &session.scenario().settings;
        let present = view.servers.iter().map(|server| (server.id, server.zone));
        let ring = match before.filter(|before| before.ring.settings() == settings.ring) {
            Some(before) => before.ring.with_servers(present),
            None => Ring::new(settings.ring, present),
        };
        let initial = ring.with_servers((1..).map(ServerId).zip(settings.servers.iter().copied()));
        let events = session.events();
        let first_change = events.incidents().iter().find(|event| changes_ring(event)).map(|event| event.id);
        let on_ring = |file: FileDescription| {
            let GroupPlacement::Ring { shard, factor } = file.placement else { return None };
            // A file that is newer than the first change was never placed by the initial ring.
            let is_older = |change| events.before(change).about(Subject::File(file.file)).next().is_some();
            let first = first_change.is_some_and(is_older).then(|| initial.members(shard, factor));
            Some(RingFile {
                file: file.file,
                name: short_name(session.file_name(file.file)),
                position: settings.ring.position_of(shard),
                holders: holders(&file, first.as_deref()),
            })
        };
        let described = view.ledger.rows.iter().filter_map(|row| session.describe(row.file));
        let mut files: Vec<RingFile> = described.filter_map(on_ring).collect();
        files.sort_by_key(|file| file.position);
        let ids = view.servers.iter().map(|server| server.id);
        let down = view.servers.iter().filter(|one| matches!(one.status, ServerStatus::Crashed | ServerStatus::Killed));
        Self {
            ring: Rc::new(ring),
            added: ids.filter(|id| usize::from(id.0) > settings.servers.len()).collect(),
            down: down.map(|server| server.id).collect(),
            files,
        }
    }

    /// How many copies are in this state.
    #[must_use]
    pub fn count(&self, holding: Holding) -> usize {
        self.files.iter().flat_map(|file| &file.holders).filter(|(_, one)| *one == holding).count()
    }
}

fn changes_ring(event: &Event) -> bool {
    matches!(
        event.kind,
        EventKind::ServerAdded { .. }
            | EventKind::ServerLeaves { .. }
            | EventKind::ServerKilled { .. }
            | EventKind::GivenUp { .. }
    )
}

/// The holders of a file, compared with its `first` servers if those may have changed.
fn holders(file: &FileDescription, first: Option<&[ServerId]>) -> Vec<(ServerId, Holding)> {
    let has_copy = |server: ServerId| file.holders.iter().any(|one| one.server == server && !one.copies.is_empty());
    let members = file.holders.iter().filter(|holder| holder.is_member).map(|holder| holder.server);
    let Some(first) = first else {
        return members.filter(|server| has_copy(*server)).map(|server| (server, Holding::Kept)).collect();
    };
    let old = first.iter().map(|server| (*server, if has_copy(*server) { Holding::Kept } else { Holding::Gone }));
    let new = members.filter(|server| !first.contains(server));
    let new = new.map(|server| (server, if has_copy(server) { Holding::Arrived } else { Holding::Arriving }));
    let mut all: Vec<_> = old.chain(new).collect();
    all.sort_by_key(|(server, holding)| (*holding, *server));
    all
}

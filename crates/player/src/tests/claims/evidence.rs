//! What the events, the disks and experiments show. None of it comes from the ledger or the narrator.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Copy, Epoch, Held, Version};
use replicarium_engine::sim::{
    ClientId, CoordinatorId, DiskCondition, FileId, GroupId, NodeId, OperationId, ServerId, Span,
};
use replicarium_engine::world::{
    Cargo, Command, Event, EventKind, FileRequest, MessageKind, OperationKind, ReadFrom, ServerStatus, World,
};

/// An acknowledged write or deletion, with the places of its first and last event.
#[derive(Clone, Copy, Debug)]
pub(super) struct Acknowledged {
    pub(super) operation: OperationId,
    pub(super) client: NodeId,
    pub(super) version: Version,
    pub(super) deletes: bool,
    pub(super) began: usize,
    pub(super) ended: usize,
}

impl Acknowledged {
    pub(super) fn made(&self, copy: &Copy) -> bool {
        (copy.write.operation, copy.version) == (self.operation, self.version) && !copy.is_corrupt()
    }
}

/// The events of a run up to some moment.
#[derive(Clone, Copy)]
pub(super) struct Log<'a>(pub(super) &'a [Event]);

impl<'a> Log<'a> {
    pub(super) fn kinds(self) -> impl DoubleEndedIterator<Item = &'a EventKind> + ExactSizeIterator + Clone {
        self.0.iter().map(|event| &event.kind)
    }

    /// The place of an operation's first event, its client and its file.
    pub(super) fn start_of(self, id: OperationId) -> Option<(usize, NodeId, FileId)> {
        self.kinds().enumerate().find_map(|(place, kind)| match *kind {
            EventKind::OperationStarted { operation, client, file, .. } if operation == id => {
                Some((place, client, file))
            }
            _ => None,
        })
    }

    pub(super) fn end_of(self, id: OperationId) -> Option<usize> {
        self.kinds().position(|kind| {
            matches!(*kind, EventKind::OperationDone { operation, .. }
                | EventKind::OperationFound { operation, .. }
                | EventKind::OperationRefused { operation, .. }
                | EventKind::OperationUnknown { operation, .. } if operation == id)
        })
    }

    pub(super) fn acknowledged(self, id: FileId) -> Vec<Acknowledged> {
        let done = |(ended, kind): (usize, &EventKind)| match *kind {
            EventKind::OperationDone { operation, client, kind, file, version } if file == id => {
                let began = self.start_of(operation)?.0;
                let deletes = kind == OperationKind::Delete;
                Some(Acknowledged { operation, client, version, deletes, began, ended })
            }
            _ => None,
        };
        self.kinds().enumerate().filter_map(done).collect()
    }

    /// Of the acknowledged writes that no acknowledged change can have replaced, the one with the highest version.
    pub(super) fn newest(self, file: FileId) -> Option<Acknowledged> {
        let all = self.acknowledged(file);
        let is_last = |write: &&Acknowledged| {
            !write.deletes
                && !all
                    .iter()
                    .any(|other| other.began > write.ended || (other.deletes && other.version > write.version))
        };
        all.iter().filter(is_last).max_by_key(|write| write.version).copied()
    }

    pub(super) fn status(self, id: ServerId) -> ServerStatus {
        self.kinds().fold(ServerStatus::Up, |status, kind| match *kind {
            EventKind::ServerCrashed { server, .. } if server == id => ServerStatus::Crashed,
            EventKind::ServerKilled { server } | EventKind::ServerRemoved { server } if server == id => {
                ServerStatus::Killed
            }
            EventKind::ServerPaused { server } if server == id => ServerStatus::Paused,
            EventKind::ServerRestarted { server, .. } | EventKind::ServerResumed { server } if server == id => {
                ServerStatus::Up
            }
            // A wipe restarts a paused server.
            EventKind::DiskWiped { server } if server == id && status == ServerStatus::Paused => ServerStatus::Up,
            _ => status,
        })
    }

    pub(super) fn is_up(self, server: ServerId) -> bool {
        self.status(server) == ServerStatus::Up
    }

    /// The epoch in which a running server considers itself the leader.
    pub(super) fn leads_in(self, id: ServerId, of: GroupId) -> Option<Epoch> {
        let change = |kind: &EventKind| match *kind {
            EventKind::BecamePrimary { server, group, epoch } if (server, group) == (id, of) => Some(Some(epoch)),
            EventKind::SteppedDown { server, group, .. } if (server, group) == (id, of) => Some(None),
            EventKind::ServerRestarted { server, .. } | EventKind::DiskWiped { server } if server == id => Some(None),
            _ => None,
        };
        if self.is_up(id) { self.kinds().rev().find_map(change).flatten() } else { None }
    }

    /// The sender and the cargo of each message that a node received.
    pub(super) fn received(self, node: NodeId) -> impl Iterator<Item = (NodeId, Cargo)> + use<'a> {
        self.kinds().filter_map(move |kind| match *kind {
            EventKind::MessageReceived { from, to, cargo, .. } if to == node => Some((from, cargo)),
            _ => None,
        })
    }

    /// The receiver and the cargo of each message that a node sent.
    pub(super) fn sent(self, node: NodeId) -> impl Iterator<Item = (NodeId, Cargo)> + use<'a> {
        self.kinds().filter_map(move |kind| match *kind {
            EventKind::MessageSent { from, to, cargo, .. } if from == node => Some((to, cargo)),
            _ => None,
        })
    }

    /// The receiver of each request of a client for a file, and whether it arrived.
    pub(super) fn requests(self, client: NodeId, file: FileId) -> Vec<(NodeId, bool)> {
        let request = |kind: &EventKind| match *kind {
            EventKind::MessageSent { message: id, from, to, cargo }
                if (from, cargo.kind, cargo.file) == (client, MessageKind::Request, Some(file)) =>
            {
                Some((
                    to,
                    self.kinds()
                        .any(|kind| matches!(*kind, EventKind::MessageReceived { message, .. } if message == id)),
                ))
            }
            _ => None,
        };
        self.kinds().filter_map(request).collect()
    }

    /// Whether a client had another operation open after this place. A message doesn't name its operation.
    pub(super) fn has_overlapping(self, id: OperationId, after: usize, of: NodeId) -> bool {
        self.kinds().any(|kind| {
            matches!(*kind, EventKind::OperationStarted { operation, client, .. }
                if client == of && operation != id && self.end_of(operation).is_none_or(|end| end > after))
        })
    }

    /// The other servers whose votes for a term reached a candidate.
    pub(super) fn voters(self, candidate: ServerId, term: Epoch) -> Vec<NodeId> {
        let is_vote =
            |cargo: Cargo| (cargo.kind, cargo.count, cargo.epoch) == (MessageKind::VoteGranted, 0, Some(term));
        distinct(self.received(candidate.into()).filter(|(_, cargo)| is_vote(*cargo)).map(|(from, _)| from))
    }
}

pub(super) fn distinct<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    items.collect::<std::collections::BTreeSet<T>>().into_iter().collect()
}

/// What each disk has of a file, where it has anything.
pub(super) fn disks(world: &World, file: FileId) -> Vec<(ServerId, Held<'_>)> {
    let Some(group) = world.group_of(file) else { return Vec::new() };
    let all = world.servers().map(|server| (server, world.held_on_disk(server, group, file)));
    all.filter(|(_, held)| !held.all().is_empty()).collect()
}

/// A copy of the world in which only the experiment acts.
pub(super) fn experiment(world: &World) -> World {
    let mut world = world.clone();
    world.silence_clients();
    world.drop_events();
    world
}

/// A copy of the world, some time after every repairable fault was repaired.
pub(super) fn recovered(world: &World) -> World {
    let mut world = experiment(world);
    // What is in flight to a stopped server is lost, unless that server is restarted at this very moment.
    world.advance(world.now() + Span::from_millis(100));
    let mut repairs = vec![Command::HealAll, Command::RestartCoordinator { node: CoordinatorId(1) }];
    for server in world.servers() {
        let condition = DiskCondition::default();
        repairs.extend([
            Command::Resume { server },
            Command::Restart { server },
            Command::SetDisk { server, condition },
        ]);
    }
    for repair in repairs {
        // Most of them have nothing to repair, and are refused.
        let _ = world.apply(repair);
    }
    world.advance(world.now() + Span::from_millis(1_200));
    world
}

/// The result of a read, with its siblings. Returns `None` if it fails or takes too long.
pub(super) fn read(
    world: &mut World,
    file: FileId,
    by: (ClientId, Option<ServerId>),
    limit_ms: u64,
) -> Option<Vec<Copy>> {
    let request = FileRequest::Read { file: world.file_name(file).to_owned(), from: ReadFrom::Primary };
    let read = world.apply(Command::ByClient { client: by.0, via: by.1, request }).ok()??;
    let limit = world.now() + Span::from_millis(limit_ms);
    while world.outcome_of(read).is_none() && world.next_at().is_some_and(|at| at <= limit) {
        world.step();
    }
    let Outcome::Found(found) = world.outcome_of(read)? else { return None };
    Some(found.iter().chain(world.siblings(read)).cloned().collect())
}

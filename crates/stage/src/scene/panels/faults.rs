//! The faults of a run so far, and the periods in which a single fault could have lost an acknowledged write.

use replicarium_engine::sim::{FileId, GroupId, LinkQuality, NodeId, OperationId, ServerId, Span};
use replicarium_engine::world::{Event, EventKind, View};
use replicarium_session::Session;

/// More servers share one row.
const ROWS_LIMIT: usize = 5;

/// What is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultKind {
    Killed,
    Crashed,
    Paused,
    Wiped,
    Cut,
    BadLink,
}

/// Times count from the start of the run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fault {
    pub(crate) kind: FaultKind,
    /// None for the network.
    pub(crate) server: Option<ServerId>,
    links: Vec<[NodeId; 2]>,
    pub(crate) start: Span,
    pub(crate) end: Option<Span>,
}

/// A write, from its acknowledgement until a second disk has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Exposure {
    operation: OperationId,
    file: FileId,
    pub(crate) start: Span,
    pub(crate) end: Option<Span>,
    pub(crate) is_lost: bool,
}

/// A write that only one server has.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Unreplicated {
    operation: OperationId,
    server: ServerId,
    group: GroupId,
    index: u64,
    /// The servers that were sent a full copy with it.
    receivers: Vec<ServerId>,
}

/// The timeline.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Faults {
    pub(crate) now: Span,
    /// The servers that have a row of their own: all or none.
    pub(crate) servers: Vec<ServerId>,
    pub(crate) periods: Vec<Fault>,
    pub(crate) exposures: Vec<Exposure>,
    /// Without a leader, the events don't say when a write is exposed.
    pub(crate) shows_exposures: bool,
    pub(crate) shows_network: bool,
    unreplicated: Vec<Unreplicated>,
    read: usize,
    last_event: Option<Event>,
    last_incident: Option<Event>,
}

impl Faults {
    /// Reads only the events that are new since `before`.
    pub(super) fn new(session: &Session, view: &View, before: Option<&Self>) -> Self {
        let events = session.events();
        let is_same_run = |before: &&Self| {
            let read = events.first(before.read);
            read.last() == before.last_event && read.incidents().last() == before.last_incident.as_ref()
        };
        let mut faults = before.filter(is_same_run).cloned().unwrap_or_default();
        for event in events.skip(faults.read).iter().filter(|event| event.at >= session.start()) {
            faults.now = event.at.since(session.start());
            faults.read_server(&event.kind);
            faults.read_network(&event.kind, view);
            faults.read_write(&event.kind);
        }
        faults.mark_losses(session, view);
        let has_rows = view.servers.len() <= ROWS_LIMIT;
        Self {
            now: view.now.since(session.start()),
            servers: view.servers.iter().map(|server| server.id).filter(|_| has_rows).collect(),
            shows_exposures: session.description().has_leader(),
            read: events.len(),
            last_event: events.last(),
            last_incident: events.incidents().last().cloned(),
            ..faults
        }
    }

    pub(crate) fn rows(&self) -> usize {
        self.servers.len().max(1) + usize::from(self.shows_network) + usize::from(self.shows_exposures)
    }

    fn read_server(&mut self, event: &EventKind) {
        let (server, kind) = match *event {
            EventKind::ServerKilled { server } => (server, Some(FaultKind::Killed)),
            EventKind::ServerCrashed { server, .. } | EventKind::ProcessCrashed { server } => {
                (server, Some(FaultKind::Crashed))
            }
            EventKind::ServerPaused { server } => (server, Some(FaultKind::Paused)),
            EventKind::DiskWiped { server } => (server, Some(FaultKind::Wiped)),
            EventKind::ServerRestarted { server, .. } | EventKind::ServerResumed { server } => (server, None),
            _ => return,
        };
        let now = self.now;
        let end = (kind == Some(FaultKind::Wiped)).then_some(now);
        for earlier in self.periods.iter_mut().filter(|fault| end.is_none() && fault.server == Some(server)) {
            earlier.end.get_or_insert(now);
        }
        self.periods.extend(kind.map(|kind| Fault { kind, server: Some(server), links: Vec::new(), start: now, end }));
    }

    fn read_network(&mut self, event: &EventKind, view: &View) {
        let link = |one: NodeId, other: NodeId| [one.min(other), one.max(other)];
        let (kind, links) = match *event {
            EventKind::LinkCut { first: from, second: to } | EventKind::LinkCutOneWay { from, to } => {
                (FaultKind::Cut, vec![link(from, to)])
            }
            EventKind::Partitioned { ref side, .. } => {
                let crossing = view.links.iter().filter(|one| side.contains(&one.first) != side.contains(&one.second));
                (FaultKind::Cut, crossing.map(|one| link(one.first, one.second)).collect())
            }
            EventKind::LinkChanged { from, to, quality, .. } if quality != LinkQuality::default() => {
                (FaultKind::BadLink, vec![link(from, to)])
            }
            EventKind::LinkChanged { from, to, .. } => return self.restore(FaultKind::BadLink, Some(link(from, to))),
            EventKind::LinkHealed { first, second } => {
                self.restore(FaultKind::BadLink, Some(link(first, second)));
                return self.restore(FaultKind::Cut, Some(link(first, second)));
            }
            EventKind::AllHealed => {
                self.restore(FaultKind::BadLink, None);
                return self.restore(FaultKind::Cut, None);
            }
            _ => return,
        };
        self.shows_network = true;
        self.periods.push(Fault { kind, server: None, links, start: self.now, end: None });
    }

    /// Restores one link, or all.
    fn restore(&mut self, kind: FaultKind, link: Option<[NodeId; 2]>) {
        for fault in self.periods.iter_mut().filter(|fault| fault.kind == kind && fault.end.is_none()) {
            fault.links.retain(|own| link.is_some_and(|link| link != *own));
            fault.end = fault.links.is_empty().then_some(self.now);
        }
    }

    fn read_write(&mut self, event: &EventKind) {
        match *event {
            EventKind::UpdateLogged { server, group, operation, index, .. } => {
                self.unreplicated.push(Unreplicated { operation, server, group, index, receivers: Vec::new() });
            }
            EventKind::UpdateAnswered { operation, file, .. }
                if self.unreplicated.iter().any(|one| one.operation == operation) =>
            {
                self.exposures.push(Exposure { operation, file, start: self.now, end: None, is_lost: false });
            }
            EventKind::UpdateOnDisk { server, operation, .. } => {
                self.settle(&|write| write.operation == operation && write.server != server);
            }
            EventKind::FullCopySent { server, replica, .. } => {
                self.unreplicated
                    .iter_mut()
                    .filter(|write| write.server == server)
                    .for_each(|write| write.receivers.push(replica));
            }
            EventKind::FullCopyTaken { server, group, .. } => {
                self.settle(&|write| {
                    write.group == group && (write.server == server || write.receivers.contains(&server))
                });
            }
            EventKind::Truncated { server, group, from_index, .. } => {
                self.settle(&|write| write.server == server && write.group == group && write.index >= from_index);
            }
            EventKind::ServerKilled { server } | EventKind::DiskWiped { server } => {
                self.settle(&|write| write.server == server);
            }
            _ => {}
        }
    }

    /// Ends the exposure of the writes that have been copied or destroyed.
    fn settle(&mut self, is_settled: &dyn Fn(&Unreplicated) -> bool) {
        for write in self.unreplicated.extract_if(.., |write| is_settled(write)) {
            for exposure in self.exposures.iter_mut().filter(|one| one.operation == write.operation) {
                exposure.end.get_or_insert(self.now);
            }
        }
    }

    fn mark_losses(&mut self, session: &Session, view: &View) {
        let rows = view.ledger.rows.iter();
        let lost: Vec<OperationId> =
            rows.flat_map(|row| session.lost_writes(row.file)).map(|lost| lost.operation).collect();
        for exposure in &mut self.exposures {
            exposure.is_lost =
                lost.contains(&exposure.operation) && !session.is_write_held(exposure.file, exposure.operation);
        }
    }
}

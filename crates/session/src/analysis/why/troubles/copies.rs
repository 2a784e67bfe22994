//! A copy that is stale, corrupt or diverged, and a read that returns one.

use replicarium_engine::check::{Claim, CopyHealth, Oracle as _, Statement};
use replicarium_engine::replication::{Describe as _, Importance};
use replicarium_engine::say;
use replicarium_engine::sim::{EventId, FileId, NodeId, OperationId, ServerId};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Event, EventKind, OperationKind};

use super::ending::{Ending, troubles};
use super::{Kind, is_readable, row_of};
use crate::analysis::Trouble;
use crate::analysis::remedy::policy::policy_at;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::analysis::why::trace::{Trace, quorum_of};
use crate::session::{EventList, Session, Subject};

#[derive(Clone, Copy, Debug)]
pub(crate) struct BadCopy {
    server: ServerId,
    health: CopyHealth,
}

impl BadCopy {
    /// The first copy that is corrupt, or else diverged, or else stale.
    pub fn from_row(row: &LedgerRow) -> Option<Self> {
        let first = |health| row.copies.iter().find(|(_, found)| *found == health);
        [CopyHealth::Corrupt, CopyHealth::Diverged, CopyHealth::Stale]
            .into_iter()
            .find_map(first)
            .map(|(server, health)| Self { server: *server, health: *health })
    }
}

impl Kind for BadCopy {
    fn trouble(&self) -> Trouble {
        match self.health {
            CopyHealth::Corrupt => Trouble::Corrupt,
            CopyHealth::Diverged => Trouble::Diverged,
            _ => Trouble::Stale,
        }
    }

    fn noun(&self) -> &'static str {
        match self.health {
            CopyHealth::Corrupt => "corruption",
            CopyHealth::Diverged => "divergence",
            _ => "stale copy",
        }
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        Some(row_of(&run.world, name).is_some_and(|row| row.copies.contains(&(self.server, self.health))))
    }

    fn is_cured(&self, _: &Session, row: &LedgerRow) -> bool {
        is_readable(row) && row.copies.iter().all(|(_, health)| *health != self.health)
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        explain(steps, session, row_of(&session.world, name)?.file, self.server, self.health)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct BadRead(pub Box<Ending>);

impl Kind for BadRead {
    fn trouble(&self) -> Trouble {
        self.0.trouble
    }

    fn noun(&self) -> &'static str {
        if self.0.trouble == Trouble::Corrupt { "corruption" } else { "stale read" }
    }

    fn is_in(&self, run: &Session, _: &str) -> Option<bool> {
        self.0.recurs_in(run)
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        is_readable(row) && troubles(run, row.file).all(|trouble| trouble == Trouble::Failed)
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, _: &str, _: &Attribution) -> Option<Statement> {
        explain_read(steps, session, &self.0)
    }
}

fn explain(
    steps: &mut Steps<'_>,
    session: &Session,
    file: FileId,
    server: ServerId,
    health: CopyHealth,
) -> Option<Statement> {
    let events = session.events();
    let description = session.world.description(session.world.group_of(file)?);
    if health == CopyHealth::Diverged {
        let is_report = |event: &&Event| matches!(&event.kind, EventKind::Protocol { server: of, .. } if *of == server);
        let is_promotion = |event: &&Event| matches!(event.kind, EventKind::Promoted { .. });
        let incidents = || events.incidents().iter();
        steps.list_all(
            incidents().rfind(is_report).into_iter().chain(incidents().rfind(is_promotion)).map(|event| event.id),
        );
        let leader = description.roles()?.leader;
        let name = Statement::quote(session.file_name(file));
        let lacks = say![" has diverged: it has updates that the ", leader, " lacks, and no longer follows it. "];
        return Some(say![Claim::Diverged(vec![server]), lacks, "Its copy of ", name, " gets no new writes."]);
    }
    let piece = description.piece();
    let on = Claim::Copies { servers: vec![server], health };
    let copy = say!["The ", piece, " of ", Statement::quote(session.file_name(file)), " on ", on];
    if health == CopyHealth::Corrupt {
        list_rot(steps, events, file, &[server]);
        let unchecked = (!session.settings().policy.control.checksums).then_some(" Checksums are off.");
        return Some(say![copy, " is corrupt.", unchecked]);
    }
    // Of several concurrent writes, the server lacks at least one.
    let traces = session
        .world
        .frontier(file)
        .iter()
        .filter_map(|write| Trace::new(session, events, file, write.write.operation));
    let trace = traces.min_by_key(|trace| trace.holders.contains_key(&server))?;
    steps.list_all(trace.done);
    if session.world.is_up(server) && session.view().servers.iter().any(|one| one.id == server && one.disk.full) {
        return Some(say![copy, " is stale, and ", Claim::DiskFull(server), "."]);
    }
    Some(say![copy, " is stale", lag(steps, events, &trace, &[server]).map(|lag| say![" because ", lag]), "."])
}

fn explain_read(steps: &mut Steps<'_>, session: &Session, read: &Ending) -> Option<Statement> {
    let EventKind::OperationFound { file, .. } = read.ended.kind else { return None };
    let name = Statement::quote(session.file_name(file));
    let piece = session.world.description(session.world.group_of(file)?).piece();
    steps.list(read.ended.id);
    let (answered, sources) = sources(session.events().up_to(read.ended.id), read)?;
    let events = session.events().up_to(answered);
    let from = |servers| Claim::Sources { at: answered, servers };
    if read.trouble == Trouble::Corrupt {
        let rotten = list_rot(steps, events, file, &sources);
        let source = match rotten.as_slice() {
            [] => say![from(sources)],
            [_] => say!["the ", piece, " on ", from(rotten)],
            _ => say![from(rotten)],
        };
        let unchecked = (!policy_at(session, file, answered).control.checksums).then_some(" Checksums were off.");
        return Some(say!["A client received corrupt data for ", name, " from ", source, ".", unchecked]);
    }
    let missed = session.missed_by(read.operation)?;
    let is_acknowledgement = |event: &Event| matches!(event.kind, EventKind::OperationDone { .. });
    let done = events.before(read.started.id).about(Subject::Version(file, missed)).rfind(is_acknowledgement)?;
    let EventKind::OperationDone { operation: write, .. } = done.kind else { return None };
    steps.list(done.id);
    let trace = Trace::new(session, events, file, write)?;
    let why = match (quorum_of(events, write), quorum_of(events, read.operation)) {
        (Some((written, writers)), Some((asked, _))) if !writers.iter().any(|server| sources.contains(server)) => {
            steps.list_all([written, asked]);
            let writers = Claim::Sources { at: written, servers: writers };
            say!["the quorums don't overlap: the write went to ", writers, ", and the read asked ", from(sources)]
        }
        _ if session.world.tombstones(read.operation).iter().any(|tombstone| tombstone.version == missed) => {
            let is_write =
                |event: &Event| matches!(event.kind, EventKind::OperationDone { kind: OperationKind::Write, .. });
            steps.list_all(events.about(Subject::Acknowledged(file)).rfind(is_write).map(|event| event.id));
            let is_report = |event: &Event| matches!(&event.kind, EventKind::Protocol { fact, .. } if fact.importance() != Importance::Routine);
            steps.list_all(events.about(Subject::File(file)).rfind(is_report).map(|event| event.id));
            say!["a concurrent write keeps the file, despite that deletion"]
        }
        _ => {
            if let Some(repetition) = repetition(events, read, &trace, &sources) {
                steps.list_all(repetition);
                say!["a delayed request had repeated an earlier write, which replaced it"]
            } else {
                let lag = lag(steps, events, &trace, &sources).map(|lag| say![", and ", lag]);
                say!["the answer came from ", from(sources), lag]
            }
        }
    };
    Some(say!["The read of ", name, " missed ", Claim::Written(missed), " because ", why, "."])
}

/// If a read returned an acknowledged write that was logged again on top of the missed one: that write's ack, and the
/// second logging.
fn repetition(events: EventList<'_>, read: &Ending, missed: &Trace, sources: &[ServerId]) -> Option<[EventId; 2]> {
    let EventKind::OperationFound { file, version: Some(found), .. } = read.ended.kind else { return None };
    if found <= missed.version || !sources.iter().any(|server| missed.holders.contains_key(server)) {
        return None;
    }
    let (logged, write) = events.about(Subject::File(file)).rev().find_map(|event| match event.kind {
        EventKind::UpdateLogged { version, operation, .. } if version == found => Some((event.id, operation)),
        _ => None,
    })?;
    let is_ack = |event: &Event| matches!(event.kind, EventKind::OperationDone { .. });
    let done = events.before(logged).about(Subject::Operation(write)).find(is_ack)?;
    Some([done.id, logged])
}

/// The event at which a read was answered, and the servers whose copies made the answer.
fn sources(events: EventList<'_>, read: &Ending) -> Option<(EventId, Vec<ServerId>)> {
    let received = events.find(read.ended.cause?)?;
    // An instance reads its own server's copy without a message.
    if let EventKind::OperationStarted { client: NodeId::Server(server), .. } = received.kind {
        return Some((read.ended.id, vec![server]));
    }
    let EventKind::MessageReceived { from: NodeId::Server(server), .. } = received.kind else { return None };
    let sent = received.cause?;
    Some(quorum_at(events.up_to(sent), read.operation, server).unwrap_or((sent, vec![server])))
}

/// The last quorum that a server had for an operation.
fn quorum_at(events: EventList<'_>, operation: OperationId, coordinator: ServerId) -> Option<(EventId, Vec<ServerId>)> {
    events.about(Subject::Operation(operation)).rev().find_map(|event| match event.kind {
        EventKind::QuorumReached { server, servers, .. } if server == coordinator => Some((event.id, servers)),
        _ => None,
    })
}

/// Why some servers did not serve a write at the end of `events`, as a clause; none if the events don't show it.
fn lag(steps: &mut Steps<'_>, events: EventList<'_>, trace: &Trace, servers: &[ServerId]) -> Option<Statement> {
    let lost: Vec<(ServerId, EventId)> =
        servers.iter().filter_map(|server| Some((*server, *trace.taken.get(server)?))).collect();
    if !lost.is_empty() {
        steps.list_all(lost.iter().map(|(_, event)| *event));
        return Some(say![Claim::LostAt(lost), " had lost ", trace.name()]);
    }
    if servers.iter().any(|server| trace.holders.contains_key(server)) {
        steps.list_all(trace.answered);
        return (servers.len() == 1 && trace.protocol.has_leader())
            .then(|| say!["it had received ", trace.name(), " but not yet made it visible"]);
    }
    let excludes =
        |event: &&Event| matches!(&event.kind, EventKind::InSyncChanged { group, .. } if *group == trace.group);
    let in_sync = trace.done.and_then(|done| events.before(done).incidents().iter().rfind(excludes));
    match in_sync {
        Some(Event { id, kind: EventKind::InSyncChanged { servers: members, .. }, .. })
            if servers.iter().all(|server| !members.contains(server)) =>
        {
            steps.list(*id);
        }
        _ => steps.list_all(trace.answered),
    }
    let lacking = Claim::Lacked { at: events.last_id()?, servers: servers.to_vec() };
    Some(say![trace.name(), " was acknowledged without being stored on ", lacking])
}

/// Lists the last bit flip on each of these servers that was not repaired since, and returns the servers that have one.
fn list_rot(steps: &mut Steps<'_>, events: EventList<'_>, file: FileId, servers: &[ServerId]) -> Vec<ServerId> {
    steps.list_all(events.about(Subject::Acknowledged(file)).next_back().map(|done| done.id));
    let last_rot = |of: ServerId| {
        let last = events.about(Subject::File(file)).rfind(|event| match event.kind {
            EventKind::CopyRotted { server, .. }
            | EventKind::RotRepaired { server, .. }
            | EventKind::UpdateOnDisk { server, .. } => server == of,
            _ => false,
        });
        last.filter(|event| matches!(event.kind, EventKind::CopyRotted { .. })).map(|event| (of, event.id))
    };
    let (rotten, flips): (Vec<ServerId>, Vec<EventId>) = servers.iter().copied().filter_map(last_rot).unzip();
    steps.list_all(flips);
    rotten
}

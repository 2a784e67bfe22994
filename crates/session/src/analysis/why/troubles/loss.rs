//! A lost write, acknowledged or not.

use std::collections::BTreeMap;

use replicarium_engine::check::{Claim, LostWrite, Statement};
use replicarium_engine::replication::{Describe as _, Roles};
use replicarium_engine::say;
use replicarium_engine::sim::{EventId, FileId, ServerId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind, OperationKind, World};

use super::ending::troubles;
use super::{Kind, Sought, row_of};
use crate::analysis::Trouble;
use crate::analysis::remedy::policy::policy_at;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::analysis::why::trace::{Medium, Trace, quorum_of};
use crate::session::{Session, Subject};

/// The maximum number of events of one kind that are listed.
const LISTED_LIMIT: usize = 3;

pub(in crate::analysis) const SOUGHT: Sought = Sought {
    name: "lost-write",
    noun: "loss of an acknowledged write",
    trouble: Trouble::Lost,
    outcome: "an acknowledged write to {file} is lost",
    expectation: Some("file = {file}\nverdict = \"lost\""),
};

#[derive(Clone, Debug)]
pub(crate) enum Lost {
    Acknowledged(Option<LostWrite>),
    Unacknowledged,
}

impl Lost {
    pub fn acknowledged(session: &Session, row: &LedgerRow) -> Option<Self> {
        (row.verdict == Verdict::LostAcknowledged).then(|| Self::Acknowledged(session.loss_to_explain(row.file)))
    }

    /// A write that no server ever logged has failed, and is not lost.
    pub fn unacknowledged(session: &Session, row: &LedgerRow) -> Option<Self> {
        (row.verdict == Verdict::LostUnacknowledged && was_logged(session, row.file)).then_some(Self::Unacknowledged)
    }

    fn is_in_world(&self, world: &World, name: &str) -> bool {
        row_of(world, name).is_some_and(|row| match (row.verdict, self) {
            // Losing to a later timestamp or to a restore is a different problem from losing all copies.
            (Verdict::LostAcknowledged, Self::Acknowledged(Some(original))) => {
                world.lost_writes(row.file).iter().any(|lost| {
                    (lost.deletes, lost.outranked_by.is_some()) == (original.deletes, original.outranked_by.is_some())
                        && (lost.by_restore, lost.overwritten_by.is_some(), lost.undone_by.is_some())
                            == (original.by_restore, original.overwritten_by.is_some(), original.undone_by.is_some())
                })
            }
            (Verdict::LostAcknowledged, _) | (Verdict::LostUnacknowledged, Self::Unacknowledged) => true,
            _ => false,
        })
    }
}

impl Kind for Lost {
    fn trouble(&self) -> Trouble {
        match self {
            Self::Acknowledged(_) => Trouble::Lost,
            Self::Unacknowledged => Trouble::LostUnacknowledged,
        }
    }

    fn noun(&self) -> &'static str {
        "loss"
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        Some(self.is_in_world(&run.world, name))
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        if matches!(self, Self::Acknowledged(Some(lost)) if lost.deletes) && ends_with_deletion(run, row) {
            return matches!(row.verdict, Verdict::Deleted | Verdict::Pending);
        }
        row.acknowledged.is_some()
            && row.verdict.is_intact()
            && troubles(run, row.file).all(|trouble| trouble != Trouble::Corrupt)
    }

    fn explain(
        &self,
        steps: &mut Steps<'_>,
        session: &Session,
        name: &str,
        attribution: &Attribution,
    ) -> Option<Statement> {
        let file = row_of(&session.world, name)?.file;
        match self {
            Self::Acknowledged(_) => explain(steps, session, file, attribution),
            Self::Unacknowledged => explain_unacknowledged(steps, session, file, attribution),
        }
    }
}

fn was_logged(session: &Session, file: FileId) -> bool {
    session.events().about(Subject::File(file)).any(|event| matches!(event.kind, EventKind::UpdateLogged { .. }))
}

/// Whether the last acknowledged change deleted the file.
fn ends_with_deletion(session: &Session, row: &LedgerRow) -> bool {
    let last = session.events().about(Subject::Acknowledged(row.file)).next_back();
    last.is_some_and(|event| matches!(event.kind, EventKind::OperationDone { kind: OperationKind::Delete, .. }))
}

/// How an acknowledged write was lost.
fn explain(steps: &mut Steps<'_>, session: &Session, file: FileId, attribution: &Attribution) -> Option<Statement> {
    let lost = session.loss_to_explain(file)?;
    let name = Statement::quote(session.file_name(file));
    let trace = Trace::new(session, session.events(), file, lost.operation)?;
    let outcome = if lost.deletes {
        say!["The deletion of ", name, " was undone"]
    } else {
        say![name, " ", Claim::Written(lost.version), " was lost"]
    };
    let opening = say![outcome.clone(), ". "];
    let acknowledgement = list_acknowledgement(steps, session, &trace);
    if lost.by_restore {
        let is_restore = |event: &&Event| {
            matches!(event.kind, EventKind::RestoreStarted { .. } | EventKind::FileRestoreStarted { .. })
                && event.id > trace.logged
        };
        steps.list_all(session.events().incidents().iter().filter(is_restore).map(|event| event.id).take(LISTED_LIMIT));
        steps.set_headline(say![outcome, ": a restore went back to a state without it."]);
        return Some(say![opening, "A restore went back to a state without it."]);
    }
    if let Some(winner) = lost.outranked_by.or(lost.overwritten_by).or(lost.undone_by) {
        // A conflict has two writes.
        let is_winner =
            |event: &Event| matches!(event.kind, EventKind::UpdateLogged { .. } | EventKind::OperationDone { .. });
        let of_winner = session.events().about(Subject::Version(file, winner)).filter(is_winner);
        steps.list_all(of_winner.take(2).map(|event| event.id));
        if let Some(replacement) = lost.replacement() {
            return Some(say![opening, replacement]);
        }
        steps.list_all(trace.discarded.iter().copied().take(LISTED_LIMIT));
        return Some(say![opening, Claim::Outranked { version: lost.version, winner }, "."]);
    }
    let end = list_end(steps, session, &trace, attribution);
    let reason = session.ledger_reason(file).1;
    let left = reason
        .claims()
        .find(|claim| matches!(claim, Claim::Shards { left, .. } if *left == trace.holders.len()))
        .cloned();
    let needed = trace.protocol.shards_needed().map(|needed| {
        say![" Rebuilding it takes ", Claim::ShardsNeeded(needed), if needed == 1 { " shard." } else { " shards." }]
    });
    let Some(end) = end else { return Some(say![opening, acknowledgement.sentence(), " ", reason]) };
    // A replaced leader may acknowledge a write after its successor has taken over.
    let is_late = trace.promoted.zip(trace.answered).is_some_and(|(promoted, answered)| promoted < answered);
    let end = say![end, left.map(|left| say![", which leaves ", left]), "."];
    let link = if is_late { ", but " } else { ", and then " };
    steps.set_headline(say![outcome, ": ", acknowledgement.clause(), link, end.clone()]);
    let end = say![if is_late { " It is lost because " } else { " Then " }, end, needed];
    let summary = say![opening, acknowledgement.sentence(), end, list_survivors(steps, session, &trace, &reason)];
    Some(session.world.with_restorable(file, Verdict::LostAcknowledged, summary))
}

/// How an unacknowledged write was lost.
fn explain_unacknowledged(
    steps: &mut Steps<'_>,
    session: &Session,
    file: FileId,
    attribution: &Attribution,
) -> Option<Statement> {
    let events = session.events();
    let operation = events.about(Subject::File(file)).rev().find_map(|event| match event.kind {
        EventKind::UpdateLogged { operation, .. } => Some(operation),
        _ => None,
    })?;
    let trace = Trace::new(session, events, file, operation)?;
    let is_end = |event: &Event| {
        matches!(
            event.kind,
            EventKind::OperationUnknown { .. }
                | EventKind::OperationRefused { .. }
                | EventKind::UpdateNotConfirmed { .. }
        )
    };
    steps.list(trace.logged);
    steps.list_all(events.about(Subject::Operation(operation)).filter(is_end).map(|event| event.id));
    let end = list_end(steps, session, &trace, attribution)
        .map_or(say![" is on no disk"], |end| say![" was lost because ", end]);
    Some(say![Statement::quote(session.file_name(file)), end, ". It was never acknowledged."])
}

/// Which servers had a write when it was acknowledged.
enum Acknowledgement {
    ByQuorum(Claim),
    /// With a clause about its holders.
    Holding(Statement),
    Unknown,
}

impl Acknowledgement {
    fn sentence(&self) -> Statement {
        match self {
            Self::ByQuorum(servers) => say!["It was acknowledged by ", servers.clone(), "."],
            Self::Holding(holding) => say!["When it was acknowledged, ", holding.clone(), "."],
            Self::Unknown => say!["It was acknowledged."],
        }
    }

    fn clause(&self) -> Statement {
        match self {
            Self::ByQuorum(servers) => say!["it was acknowledged by ", servers.clone()],
            Self::Holding(holding) => say![holding.clone(), " when it was acknowledged"],
            Self::Unknown => say!["it was acknowledged"],
        }
    }
}

/// Lists how the write was acknowledged.
fn list_acknowledgement(steps: &mut Steps<'_>, session: &Session, trace: &Trace) -> Acknowledgement {
    steps.list_all(trace.done);
    if let Some((at, servers)) = quorum_of(session.events(), trace.operation) {
        steps.list(at);
        return Acknowledgement::ByQuorum(Claim::Sources { at, servers });
    }
    list_isolation(steps, session, trace);
    steps.list_all(if trace.index == 0 { Some(trace.logged) } else { trace.answered });
    let Some(at) = trace.answered else { return Acknowledgement::Unknown };
    let disks = trace.having(Medium::Disk);
    let memory = trace.having(Medium::Memory);
    let holding = match (disks.len(), memory.len()) {
        // No event says what the user's code keeps in memory.
        (0, _) if session.settings().needs_interpreter() => {
            say![Claim::WasOnDisks { at, servers: disks }, " had it on disk"]
        }
        (0, 0) => say![Claim::WasOnDisks { at, servers: disks }, " had it"],
        (0, _) => say!["it was in memory on ", Claim::WasInMemory { at, servers: memory }, ", but not yet on any disk"],
        (count, _) => {
            say![(count == 1).then_some("only "), Claim::WasOnDisks { at, servers: disks }, " had it on disk"]
        }
    };
    Acknowledgement::Holding(holding)
}

/// Lists why the leader acknowledged the write on its own, if its group had been reduced to it or had replaced it.
fn list_isolation(steps: &mut Steps<'_>, session: &Session, trace: &Trace) {
    if trace.answering != Some(trace.primary) {
        return;
    }
    let Some(answered) = trace.answered else { return };
    let mut alone: Option<&Event> = None;
    for event in session.events().before(answered).incidents() {
        match &event.kind {
            EventKind::WentAsync { server, group } if (*server, *group) == (trace.primary, trace.group) => {
                alone = Some(event);
            }
            EventKind::BackInSync { server, group } if (*server, *group) == (trace.primary, trace.group) => {
                alone = None;
            }
            EventKind::InSyncChanged { group, servers } if *group == trace.group => match servers.len() {
                1 if !servers.contains(&trace.primary) => {}
                1 => alone = Some(event),
                _ => alone = alone.filter(|event| !matches!(event.kind, EventKind::InSyncChanged { .. })),
            },
            EventKind::Promoted { group, epoch, server, .. }
                if *group == trace.group && *epoch > trace.epoch && *server != trace.primary =>
            {
                alone = Some(event);
            }
            _ => {}
        }
    }
    let Some(alone) = alone else { return };
    steps.list(alone.id);
    if matches!(alone.kind, EventKind::Promoted { .. }) {
        let is_fenced = policy_at(session, trace.file, answered).promises().acks.is_fenced;
        let unfenced = (!is_fenced).then_some(" Without fencing, no server rejects its updates.");
        steps.explain(alone.id, say!["The former ", roles(trace).leader, " still acknowledges writes.", unfenced]);
    }
}

fn roles(trace: &Trace) -> Roles {
    trace.protocol.roles().unwrap_or(Roles::PRIMARY)
}

/// How a server lost a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    Disk,
    Removal,
    Crash,
    Rot,
    FullCopy,
    Expiry,
    Discard,
}

impl Cause {
    fn from_event(event: &EventKind) -> Self {
        match event {
            EventKind::ServerKilled { .. } | EventKind::DiskWiped { .. } => Self::Disk,
            EventKind::ServerRemoved { .. } => Self::Removal,
            EventKind::ServerCrashed { .. }
            | EventKind::ZoneFailed { .. }
            | EventKind::ProcessCrashed { .. }
            | EventKind::UnsyncedLost { .. } => Self::Crash,
            EventKind::CopyRotted { .. } => Self::Rot,
            EventKind::FullCopyTaken { .. } => Self::FullCopy,
            EventKind::Protocol { fact, .. } if fact.forgets_deletion() => Self::Expiry,
            _ => Self::Discard,
        }
    }

    fn clause(self, trace: &Trace, mut losses: Vec<(ServerId, EventId)>) -> Statement {
        losses.sort_unstable();
        let number = |one, many| if losses.len() == 1 { one } else { many };
        let servers = Claim::LostAt(losses.clone());
        let write = trace.name();
        match self {
            Self::Disk => say![number("the disk of ", "the disks of "), servers, number(" was lost", " were lost")],
            Self::Removal => say![servers, " left the cluster"],
            Self::Crash => say![servers, " lost ", write, " from memory"],
            Self::Rot => {
                say!["the ", trace.protocol.piece(), number(" on ", " on each of "), servers, " was corrupted"]
            }
            Self::FullCopy => say![servers, " installed a full copy without ", write],
            Self::Expiry => say![number("the tombstone on ", "the tombstones on "), servers, " expired"],
            Self::Discard => say![servers, " discarded ", write],
        }
    }
}

/// Lists how each holder lost the write, and returns that as a clause; none if the events don't show it.
fn list_end(steps: &mut Steps<'_>, session: &Session, trace: &Trace, attribution: &Attribution) -> Option<Statement> {
    let events = session.events();
    let mut losses: Vec<(ServerId, EventId)> = trace.taken.iter().map(|(server, event)| (*server, *event)).collect();
    losses.sort_by_key(|(server, event)| (*event, *server));
    // Once a leader without the write has taken over, what becomes of the other copies no longer matters.
    if trace.promoted.is_some() {
        losses.retain(|(_, event)| !attribution.irrelevant.contains(event));
    }
    steps.list_all(losses.iter().rev().map(|(_, event)| *event).take(LISTED_LIMIT));
    let mut by_cause: BTreeMap<Cause, Vec<(ServerId, EventId)>> = BTreeMap::new();
    for (server, event) in losses {
        by_cause.entry(Cause::from_event(&events.find(event)?.kind)).or_default().push((server, event));
    }
    let mut clauses: Vec<(EventId, Statement)> = by_cause
        .into_iter()
        .filter_map(|(cause, losses)| Some((losses.first()?.1, cause.clause(trace, losses))))
        .collect();
    clauses
        .extend(trace.promoted.and_then(|promoted| Some((promoted, list_promotion(steps, session, trace, promoted)?))));
    if let Some(replaced) = trace.replaced {
        steps.explain(replaced, say!["This write replaced the lost ", Claim::Written(trace.version), "."]);
    }
    clauses.sort_by_key(|(event, _)| *event);
    (!clauses.is_empty()).then(|| Statement::joined(clauses.into_iter().map(|(_, clause)| clause).collect()))
}

/// Lists how a server without the write became the leader, and returns it as a clause.
fn list_promotion(steps: &mut Steps<'_>, session: &Session, trace: &Trace, promoted: EventId) -> Option<Statement> {
    let (server, by_hand) = match session.events().find(promoted)?.kind {
        EventKind::Promoted { server, by_hand, .. } => (server, by_hand),
        EventKind::BecamePrimary { server, .. } => (server, false),
        _ => return None,
    };
    let lacks = Claim::Lacked { at: promoted, servers: vec![server] };
    let later = (promoted < trace.logged).then(|| say![", which is written later to the former ", roles(trace).leader]);
    steps.explain(promoted, say![lacks.clone(), " does not have ", trace.name(), later, "."]);
    let recreates =
        |event: &&Event| event.kind == EventKind::FileRecreated { file: trace.file, group: trace.group, server };
    if let Some(recreated) =
        session.events().before(promoted).incidents().iter().rfind(recreates).filter(|event| event.id > trace.logged)
    {
        steps.list_all([recreated.id]);
        return Some(say!["a new request started the file again on ", lacks]);
    }
    if !by_hand {
        let forces = |event: &&Event| event.kind == EventKind::ConfigurationForced { server, group: trace.group };
        let forced = session.events().before(promoted).incidents().iter().rfind(forces).map(|event| event.id);
        steps.list_all(forced);
        let how = forced.map(|_| " after an operator forced a new configuration");
        return Some(say![lacks, " became ", roles(trace).leader, " without it", how]);
    }
    let asks = |event: &&Event| event.kind == EventKind::PromotionAsked { server };
    let asked = session.events().before(promoted).incidents().iter().rfind(asks);
    // An operator's command has no cause in the run.
    let restore = asked.and_then(|event| event.cause);
    steps.list_all(restore.or(asked.map(|event| event.id)));
    Some(say![
        lacks,
        if restore.is_some() { " was promoted by a restore without it" } else { " was promoted manually without it" }
    ])
}

/// Lists the source of the value that undid a deletion, and describes it. Returns none if a new leader brought it.
fn list_survivors(steps: &mut Steps<'_>, session: &Session, deletion: &Trace, reason: &Statement) -> Option<Statement> {
    let version =
        reason.claims().find_map(|claim| if let Claim::Has { version, .. } = claim { Some(*version) } else { None })?;
    if deletion.promoted.is_some() {
        return None;
    }
    let forgotten = deletion.taken.values().copied().min()?;
    let events = session.events();
    let file = deletion.file;
    let write = events.about(Subject::Version(file, version)).find_map(|event| match event.kind {
        EventKind::UpdateLogged { operation, .. } => Some(operation),
        _ => None,
    })?;
    let holders = Trace::new(session, events.up_to(forgotten), file, write)?.holders.into_keys();
    let missed = |server: &ServerId| !deletion.taken.contains_key(server) && !deletion.holders.contains_key(server);
    let servers: Vec<ServerId> = holders.filter(missed).collect();
    let is_theirs =
        |event: &Event| matches!(&event.kind, EventKind::Protocol { server, .. } if servers.contains(server));
    let before = events.before(forgotten).about(Subject::File(file)).rfind(is_theirs);
    let after = events.after(forgotten).about(Subject::File(file)).find(is_theirs);
    steps.list_all(before.iter().chain(&after).map(|event| event.id));
    let spread = after.map(|event| say![" ", Statement::quote(session.sentence(&event))]);
    let kept = say![" never got the deletion, and kept ", Claim::Written(version), ".", spread];
    (!servers.is_empty()).then(|| say![" ", Claim::Lacked { at: forgotten, servers }, kept])
}

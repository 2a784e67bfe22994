//! Checks the claims, causes and remedies of *why*, each in a separate run.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_consistency as consistency;
use replicarium_engine::check::{Claim, CopyHealth, Oracle as _};
use replicarium_engine::sim::{EventId, OperationId, ServerId, Span, Time};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind};
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{CauseSearch, Explanation, Remedies, Trouble};
use replicarium_session::{Session, Subject};

use super::truth::Truth;
use super::{CHECK, verify};
use crate::model::{Failure, failure};

/// Long enough for any operation to end, and for a failover to cause its losses.
const AFTERMATH: Span = Span::from_millis(4_000);

pub fn check(session: &Session, with_remedy: bool) -> Result<(), Failure> {
    for row in session.ledger().rows {
        let Ok(mut search) = CauseSearch::new(session, &row.name) else {
            let is_healthy =
                matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Deleted | Verdict::Pending);
            if is_healthy && !row.copies.iter().any(|(_, health)| *health == CopyHealth::Corrupt) {
                continue;
            }
            return failure(CHECK, format!("why finds nothing wrong with {row:?}"));
        };
        while search.go_on(|| true).is_some() {}
        let found = search.explanation();
        // The diagnosis of a failure is checked at the moment of the failure.
        if found.trouble != Trouble::Failed {
            verify(&moment_of(session, &row, &search), search.claims().iter(), &found.summary)?;
        }
        check_causes(session, &row, &search)
            .or_else(|problem| failure(CHECK, format!("at {} {problem}: {found:?}", session.now())))?;
        if with_remedy {
            check_remedy(session, &row, found.trouble).or_else(|problem| failure(CHECK, problem))?;
        }
    }
    Ok(())
}

fn steps<'a>(session: &'a Session, found: &'a Explanation) -> impl DoubleEndedIterator<Item = Event> + 'a {
    found.steps.iter().map(|step| session.events().find(step.event).expect("a step is an event of the run"))
}

/// The current moment, with the write that the explanation follows: the lost write, or else the first acknowledged or
/// logged one that it lists.
pub fn moment_of<'a>(session: &'a Session, row: &LedgerRow, search: &CauseSearch) -> Truth<'a> {
    let write = |is_acknowledged| {
        steps(session, search.explanation()).find_map(|event| match event.kind {
            EventKind::OperationDone { operation, .. } if is_acknowledged => Some(operation),
            EventKind::UpdateLogged { operation, .. } if !is_acknowledged => Some(operation),
            _ => None,
        })
    };
    let lost = session.describe(row.file).and_then(|file| file.lost).map(|lost| lost.operation);
    Truth { operation: lost.or(write(true)).or(write(false)), ..Truth::new(session, session.copy_of_world(), row.file) }
}

/// Repeats the run up to now, with only the faults whose events `keeps` accepts.
fn rerun(session: &Session, scenario: &Arc<Scenario>, keeps: impl Fn(EventId) -> bool) -> Session {
    let mut original = Session::new(session.scenario(), session.seed());
    let mut other = Session::new(scenario, session.seed());
    original.stop_saving_worlds();
    other.stop_saving_worlds();
    for timed in session.commands_since_entry() {
        let since = timed.at.since(Time::ZERO);
        original.advance(original.start() + since);
        other.advance(other.start() + since);
        let before = original.events().len();
        original.apply(timed.command.clone()).expect("it was accepted before");
        let event = original.events().skip(before).incidents().iter().find(|event| event.cause.is_none());
        if !timed.command.is_fault() || event.is_some_and(|event| keeps(event.id)) {
            let _ = other.apply(timed.command);
        }
    }
    other.advance(other.start() + session.now().since(session.start()));
    other
}

/// What to look for in another run.
struct Wanted {
    trouble: Trouble,
    /// When the operation began. A restore takes numbers of operations too, so they differ between runs.
    operation: Option<Time>,
    copy: Option<(ServerId, CopyHealth)>,
    is_unreadable: bool,
    has_diverged: bool,
    anomaly: Option<Vec<String>>,
}

impl Wanted {
    fn new(session: &Session, row: &LedgerRow, search: &CauseSearch) -> Self {
        let trouble = search.explanation().trouble;
        let copy = search.claims().iter().find_map(|claim| match claim {
            Claim::Diverged(servers) if trouble == Trouble::Diverged => Some((servers[0], CopyHealth::Diverged)),
            Claim::Copies { servers, health } if matches!(trouble, Trouble::Stale | Trouble::Corrupt) => {
                Some((servers[0], *health))
            }
            _ => None,
        });
        let last = session.events().about(Subject::File(row.file)).rev().find_map(|event| end_of(&event));
        let started = |operation| Some(session.events().about(Subject::Operation(operation)).next()?.at);
        let is_about_operation =
            copy.is_none() && matches!(trouble, Trouble::Stale | Trouble::Corrupt | Trouble::Failed);
        Self {
            trouble,
            operation: if is_about_operation { last.and_then(started) } else { None },
            copy,
            anomaly: anomaly(session, row),
            is_unreadable: row.verdict == Verdict::Unavailable,
            has_diverged: search.claims().iter().any(|claim| matches!(claim, Claim::Differ(_))),
        }
    }

    /// Whether the same trouble occurs in `run`; `None` if this test can't decide.
    fn is_in(&self, mut run: Session, row: &LedgerRow) -> Option<bool> {
        let now = run.ledger().rows.into_iter().find(|other| other.name == row.name)?;
        if let Some(at) = self.operation {
            let operation = run.events().about(Subject::File(row.file)).find_map(|event| match event.kind {
                EventKind::OperationStarted { operation, .. } if event.at == at => Some(operation),
                _ => None,
            })?;
            run.advance(run.now() + AFTERMATH);
            return Some(
                match run.events().about(Subject::Operation(operation)).find(|event| end_of(event).is_some())?.kind {
                    EventKind::OperationFound { corrupt: true, .. } => self.trouble == Trouble::Corrupt,
                    EventKind::OperationFound { .. } => {
                        self.trouble == Trouble::Stale && run.missed_by(operation).is_some()
                    }
                    EventKind::OperationDone { .. } => false,
                    _ => self.trouble == Trouble::Failed,
                },
            );
        }
        match self.trouble {
            Trouble::Lost => {
                let mut world = run.copy_of_world();
                let kind = |world: &replicarium_engine::world::World| {
                    world
                        .lost_writes(row.file)
                        .iter()
                        .map(|lost| (lost.deletes, lost.outranked_by.is_some(), lost.by_restore))
                        .collect::<BTreeSet<_>>()
                };
                let before = kind(&world);
                world.silence_clients();
                world.advance(world.now() + AFTERMATH);
                // A temporary loss, or a different kind of loss, is inconclusive.
                let after = kind(&world);
                (before == after
                    && after.len() <= 1
                    && after.iter().all(|(deletes, is_outranked, by_restore)| {
                        *deletes == row.is_deletion
                            && *is_outranked == row.reason.contains("timestamp")
                            && *by_restore == row.reason.contains("a restore went back")
                    }))
                .then_some(!after.is_empty())
            }
            Trouble::Unavailable if self.is_unreadable => Some(now.verdict == Verdict::Unavailable),
            Trouble::AppliedTwice => Some(now.reason.contains("more than once") && now.verdict != Verdict::Deleted),
            Trouble::Diverged if self.copy.is_none() => {
                assert!(self.has_diverged, "the explanation names no two sites");
                Some(run.site_difference(row.file).is_some_and(|difference| difference.has_same_updates))
            }
            // A run with another anomaly decides nothing, nor does one whose clients have yet to read.
            Trouble::Inconsistent => {
                let found = anomaly(&run, row);
                (self.anomaly.is_some() && (found.is_none() || found == self.anomaly)).then_some(found.is_some())
            }
            _ => self.copy.map(|copy| now.copies.contains(&copy)),
        }
    }
}

/// The reads that make a file's history not linearizable: who began each, when, and what it returned.
fn anomaly(run: &Session, row: &LedgerRow) -> Option<Vec<String>> {
    let judged = run.consistency();
    let consistency::Verdict::No(blame) = &judged.report.keys.iter().find(|key| key.key == row.name)?.verdict else {
        return None;
    };
    let read = |index: &usize| {
        let operation = &judged.history.operations()[*index];
        let consistency::Outcome::Read(_, value) = &operation.outcome else { return None };
        Some(format!("{} {:?} {value:?}", operation.client, operation.invoked.time))
    };
    Some(blame.core.iter().filter_map(read).collect())
}

fn end_of(event: &Event) -> Option<OperationId> {
    match event.kind {
        EventKind::OperationDone { operation, .. }
        | EventKind::OperationFound { operation, .. }
        | EventKind::OperationRefused { operation, .. }
        | EventKind::OperationUnknown { operation, .. } => Some(operation),
        _ => None,
    }
}

fn check_causes(session: &Session, row: &LedgerRow, search: &CauseSearch) -> Result<(), String> {
    let causes =
        search.explanation().causes.as_ref().filter(|causes| causes.is_complete).ok_or("the search is incomplete")?;
    let listed: BTreeSet<EventId> = causes.necessary.iter().chain(&causes.contributing).copied().collect();
    if !listed.iter().all(|cause| search.explanation().steps.iter().any(|step| step.event == *cause)) {
        return Err("a cause is no step".to_owned());
    }
    check_minimal(session, row, search, &listed)
}

/// Checks that these faults cause the trouble, and that each of them is necessary.
pub fn check_minimal(
    session: &Session,
    row: &LedgerRow,
    search: &CauseSearch,
    faults: &BTreeSet<EventId>,
) -> Result<(), String> {
    let wanted = Wanted::new(session, row, search);
    let with = |keeps: &dyn Fn(EventId) -> bool| wanted.is_in(rerun(session, session.scenario(), keeps), row);
    if with(&|fault| faults.contains(&fault)) == Some(false) {
        return Err("the causes alone don't produce the trouble".to_owned());
    }
    // A fault that the whole run needs is a cause, even if fewer faults would do without it.
    let is_spare = |spare: &&EventId| {
        with(&|fault| faults.contains(&fault) && fault != **spare) == Some(true)
            && with(&|fault| fault != **spare) == Some(true)
    };
    let spare = faults.iter().find(is_spare);
    spare.map_or(Ok(()), |spare| Err(format!("the trouble happens without {spare}")))
}

fn check_remedy(session: &Session, row: &LedgerRow, trouble: Trouble) -> Result<(), String> {
    let mut search = Remedies::new(session, &row.name).expect("something is wrong");
    while search.step().is_some() {}
    let Some(remedy) = search.finish().remedy else { return Ok(()) };
    if remedy.settings.is_empty() {
        return Ok(());
    }
    let scenario = session.scenario();
    let changed =
        Scenario::parse_with("changed.toml", &scenario.source, &remedy.settings).map_err(|error| error.to_string())?;
    let run = rerun(session, &Arc::new(Scenario { chaos: None, ..changed }), |_| true);
    let world = run.copy_of_world();
    let verdict = world.ledger_row(row.file).verdict;
    let is_saved = if trouble == Trouble::Lost {
        verdict != Verdict::LostAcknowledged
    } else {
        verdict.is_intact() && verdict != Verdict::Unavailable
    };
    let is_stuck =
        world.group_status(world.group_of(row.file).expect("it exists")).is_some_and(|status| status.has_lost_quorum());
    if is_saved && !is_stuck { Ok(()) } else { Err(format!("with {remedy:?} the file is {verdict:?}")) }
}

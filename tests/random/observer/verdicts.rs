//! Holds the verdict of each tool to what the observer sees.

use replicarium_consistency::{Answer, Level};
use replicarium_engine::check::Claim;
use replicarium_engine::sim::{Purpose, Streams, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, FileRequest};
use replicarium_scenario::TimedCommand;
use replicarium_session::analysis::{
    Audit, AuditSettings, CauseSearch, Comparison, Contender, Fault, Measure, Trouble, WritesInFlight,
};

use super::draw::DataType;
use super::model::Operation;
use super::{Drawn, FILE, Probe, Run};
use crate::model::{Failure, failure};

pub type Checked = Result<(), Failure>;

pub fn require(holds: bool, name: &'static str, detail: impl FnOnce() -> String) -> Checked {
    if holds { Ok(()) } else { failure(name, detail()) }
}

/// Checks what the tools say about the run itself. Returns what clients find once it has healed.
pub fn check_run(faulty: &Run, healed: &Run) -> Result<Probe, Failure> {
    let before = faulty.probe();
    let after = healed.probe();
    for (run, probe) in [(faulty, &before), (healed, &after)] {
        judge_and_metrics(&probe.run)?;
        why(run, probe, &after)?;
    }
    ledger(healed, &after)?;
    Ok(after)
}

pub fn check(drawn: &Drawn, commands: &[TimedCommand], faulty: &Run, healed: &Run) -> Checked {
    let after = check_run(faulty, healed)?;
    if drawn.seed.is_multiple_of(5) {
        compare(&after.run)?;
    }
    // The audit says that it writes only whole files.
    if drawn.data_type == DataType::Register { audit(drawn, commands) } else { Ok(()) }
}

impl Probe {
    /// An acknowledged change that no read shows, through any server.
    pub fn lost(&self) -> Option<&Operation> {
        let seen = &self.everywhere;
        let reads = || self.everywhere.reads_from(self.first);
        seen.missed_by(reads().next()?)
            .find(|change| reads().all(|read| seen.missed_by(read).any(|one| one.id == change.id)))
    }

    /// Whether its reads show a change that none of another probe's reads does.
    fn shows_more_than(&self, other: &Self) -> bool {
        let shows = |probe: &Self, change| {
            probe.everywhere.reads_from(probe.first).any(|read| probe.everywhere.count(read, change) > Some(0))
        };
        self.everywhere.operations.iter().any(|change| shows(self, change) && !shows(other, change))
    }

    pub fn has_doubled(&self) -> bool {
        self.everywhere.reads_from(self.first).any(|read| self.everywhere.has_doubled(read))
    }
}

fn judge_and_metrics(run: &Run) -> Checked {
    let seen = run.seen();
    let report = run.session.consistency().report;
    match (report.holds(Level::Linearizable), seen.is_linearizable()) {
        (Answer::Yes, false) => return failure("linearizable-is-earned", report.sentence()),
        (Answer::No | Answer::Unknown, true) => return failure("anomaly-is-real", report.sentence()),
        _ => {}
    }
    let stale = seen
        .reads_from(replicarium_engine::sim::OperationId(0))
        .filter(|read| seen.missed_by(read).next().is_some())
        .count() as u64;
    let metrics = run.session.metrics();
    let counted = metrics.stale_reads + metrics.corrupt_reads;
    require(counted >= stale, "stale-reads-are-counted", || format!("{stale} reads are stale, and {counted} count"))
}

fn why(run: &Run, probe: &Probe, healed: &Probe) -> Checked {
    let seen = probe.run.seen();
    let is_wrong = !seen.is_linearizable();
    match CauseSearch::new(&run.session, FILE) {
        Err(error) if probe.is_blocked => failure("nothing-wrong-can-be-used", error.to_string()),
        Err(error) if is_wrong => failure("nothing-wrong-has-right-values", error.to_string()),
        Ok(search) if search.explanation().trouble == Trouble::Unavailable => {
            // Clients may get an earlier value, which two overlapping changes explain too.
            let lacks_last = seen
                .reads_from(probe.first)
                .any(|read| seen.last_change().is_some_and(|last| seen.count(read, last) != Some(1)));
            let is_harmed = probe.is_blocked
                || is_wrong
                || lacks_last
                || healed.shows_more_than(probe)
                || !run.clone().succeeds(super::CLIENTS[0], None, super::draw::read());
            require(is_harmed, "outage-is-real", || search.explanation().summary.clone())
        }
        _ => Ok(()),
    }
}

fn ledger(run: &Run, probe: &Probe) -> Checked {
    let row = run.session.ledger().rows.remove(0);
    let seen = &probe.everywhere;
    let said = || format!("{:?}: {}", row.verdict, row.reason);
    require(probe.lost().is_none() || row.verdict != Verdict::Safe, "safe-has-lost-nothing", said)?;
    let says_twice = run.session.ledger_reason(row.file).1.claims().any(|claim| *claim == Claim::AppliedTwice);
    require(!probe.has_doubled() || says_twice || !row.verdict.is_intact(), "safe-counts-once", said)?;
    if !seen.reads_from(probe.first).next().is_some_and(|read| seen.can_count(read)) {
        return Ok(());
    }
    // The second count may have been lost since.
    require(!says_twice || probe.has_doubled() || !row.verdict.is_intact(), "doubling-is-real", said)?;
    let lost = run.session.lost_writes(row.file);
    let changes =
        || seen.operations.iter().filter(|one| lost.iter().any(|lost| lost.operation == one.id && !lost.deletes));
    // In a split brain, only some reads lack it.
    let is_missed = |change| seen.reads_from(probe.first).any(|read| seen.count(read, change) == Some(0));
    let is_seen = changes().next().is_none() || changes().any(is_missed);
    require(is_seen, "loss-is-real", said)
}

fn compare(run: &Run) -> Checked {
    if run.seen().is_linearizable() {
        return Ok(());
    }
    let contender = || Contender::new("run", run.session.clone());
    let mut comparison = Comparison::new(contender(), contender(), run.session.now().since(run.session.start()));
    while comparison.step().is_some() {}
    let rows = comparison.outcome_at_end();
    let is_shown = rows.iter().any(|row| row.label.contains("linearizable") && row.a == Measure::Count(1));
    require(is_shown, "compare-shows-anomalies", || comparison.summary())
}

fn loses_a_write(run: &Run) -> bool {
    run.probe().lost().is_some_and(|lost| matches!(lost.request, FileRequest::Write { .. }))
}

/// The run of a finding whose writes follow its fault.
fn replay(drawn: &Drawn, fault: Fault, writes: &WritesInFlight) -> Run {
    let mut run = drawn.opened();
    for command in fault.commands_in(&run.session) {
        run.give(command);
    }
    for (after, command) in writes.repairs() {
        run.session.advance(writes.audited_fault_time() + *after);
        run.give(match command.clone() {
            Command::Write { file, content, placement } => Command::ByClient {
                client: super::CLIENTS[0],
                via: None,
                request: FileRequest::Write { file, content, placement },
            },
            other => other,
        });
    }
    run
}

/// Repeats the requests during one of the faults that the audit calls survived.
fn audit(drawn: &Drawn, commands: &[TimedCommand]) -> Checked {
    let mut audit = Audit::new(&drawn.opened().session, AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    let found = audit.finish();
    for finding in &found.findings {
        if let [fault @ Fault::DelayedRequest { .. }] = finding.faults[..] {
            let is_seen =
                audit.writes_in_flight(finding).is_some_and(|writes| loses_a_write(&replay(drawn, fault, &writes)));
            require(is_seen, "delayed-request-is-real", || finding.sentence.clone())?;
        }
    }
    let command = |fault: &Fault| match *fault {
        Fault::LinkCut { first, second } => Some(Command::CutLink { first, second }),
        Fault::Crash { server } => Some(Command::Crash { server }),
        Fault::Kill { server } => Some(Command::Kill { server }),
        Fault::Wipe { server } => Some(Command::Wipe { server }),
        Fault::Pause { server } => Some(Command::Pause { server }),
        _ => None,
    };
    let survived: Vec<Command> = found.survived.iter().filter_map(command).collect();
    if survived.is_empty() || !found.already.is_empty() {
        return Ok(());
    }
    let place = Streams::new(drawn.seed).stream(Purpose::Exercise, (0, 1)).below(survived.len() as u64);
    let fault = survived[usize::try_from(place).expect("it is an index")].clone();
    let requests = || commands.iter().filter(|timed| matches!(timed.command, Command::ByClient { .. })).cloned();
    let first = TimedCommand { at: Time::ZERO, command: fault.clone() };
    let faulty = drawn.play(&[first].into_iter().chain(requests()).collect::<Vec<_>>());
    require(!faulty.probe().is_blocked, "survived-is-earned", || format!("{fault:?} blocks a client"))?;
    let is_kept = !loses_a_write(&faulty.healed()) || loses_a_write(&drawn.play(&requests().collect::<Vec<_>>()));
    require(is_kept, "survived-is-earned", || format!("{fault:?} loses a write"))
}

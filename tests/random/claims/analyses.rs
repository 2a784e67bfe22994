//! Independent checks of the audit's findings and of compare's figures.

use replicarium_engine::check::{Claim, Oracle as _};
use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Event, EventKind, Role, ServerStatus};
use replicarium_session::Session;
use replicarium_session::analysis::{
    Audit, AuditFindings, AuditSettings, Comparison, Contender, Fault, Finding, Harm, HarmDone, Measure, Mood,
    OutcomeRow, Side, WritesInFlight,
};

use super::truth::Truth;
use super::{CHECK, experiments, verify};
use crate::model::{Failure, failure};

pub fn audit(session: &Session) -> Audit {
    let mut audit = Audit::new(session, AuditSettings { pairs: false, ..AuditSettings::default() });
    while audit.step().is_some() {}
    audit
}

pub fn check_audit(session: &Session) -> Result<(), Failure> {
    let audit = audit(session);
    let report = audit.finish();
    check_findings(session, &report)?;
    check_conclusions(session, &report)?;
    let mut in_flight = report.findings.iter().filter(|finding| finding.needs_writes_in_flight());
    in_flight.try_for_each(|finding| check_in_flight(session, finding, audit.writes_in_flight(finding)))
}

/// Replays a finding that needs writes in flight. A client must see one of them acknowledged, and each file that the
/// finding names must suffer its harm with the faults, but not without them.
pub fn check_in_flight(session: &Session, finding: &Finding, replay: Option<WritesInFlight>) -> Result<(), Failure> {
    let wrong = |why: &str| failure(CHECK, format!("at {} {why}: {}", session.now(), finding.sentence));
    let Some(replay) = replay else { return wrong("the audit has no writes for its finding") };
    let is_loss = finding.harms.iter().all(|done| done.harm == Harm::LosesData);
    let verdict = if is_loss { Verdict::LostAcknowledged } else { Verdict::Unavailable };
    let run = |faults: &[Fault]| {
        let mut world = session.copy_of_world();
        world.silence_clients();
        let mut writes: Vec<_> = replay.writes().iter().filter_map(|write| world.apply(write.clone()).ok()?).collect();
        world.advance(replay.audited_fault_time());
        for command in faults.iter().flat_map(|fault| fault.commands_in(session)) {
            world.apply(command).ok();
        }
        // Without the faults, the replicas' lag is brief. A cut that stayed would be a fault itself.
        for command in replay.writes() {
            if faults.is_empty()
                && let Command::CutOneWay { from, to } = *command
            {
                world.apply(Command::HealLink { first: from, second: to }).ok();
            }
        }
        for (after, repair) in replay.repairs() {
            world.advance(replay.audited_fault_time() + *after);
            // A request may be delayed several times, and each delay is the fault.
            if !(faults.is_empty() && matches!(repair, Command::SetLink { .. })) {
                writes.extend(world.apply(repair.clone()).ok().flatten());
            }
        }
        world.advance(world.now() + Span::from_millis(10_000));
        let acknowledged = world.take_events().into_iter().filter_map(|event| match event.kind {
            EventKind::OperationDone { operation, file, .. } if writes.contains(&operation) => Some(file),
            _ => None,
        });
        // Between sites that lag, last writer wins drops writes with and without the faults.
        let is_conflict = |file| {
            is_loss
                && !replay.writes().is_empty()
                && session.description().sites().is_some()
                && world.lost_writes(file).iter().all(|lost| lost.outranked_by.is_some())
        };
        let is_delay = matches!(finding.faults[..], [Fault::DelayedRequest { .. }]);
        let is_harmed =
            |file| world.ledger_row(file).verdict == verdict || (is_delay && world.undone_write(file).is_some());
        let harmed = acknowledged.filter(|file| is_harmed(*file) && !is_conflict(*file));
        harmed.map(|file| world.file_name(file).to_owned()).collect::<Vec<String>>()
    };
    let with = run(&finding.faults);
    let without = run(&[]);
    for file in finding.harms.iter().flat_map(|done| &done.files) {
        if !with.contains(file) || without.contains(file) {
            return wrong(&format!("a replay harms {with:?} with the faults and {without:?} without"));
        }
    }
    Ok(())
}

/// The audit must report a server as a single point of data loss exactly if killing it removes the data from the disks.
pub fn check_findings(session: &Session, report: &AuditFindings) -> Result<(), Failure> {
    let world = session.copy_of_world();
    let names = |harms: &[replicarium_session::analysis::HarmDone], name: &String| {
        harms.iter().any(|done| done.harm == Harm::LosesData && done.files.contains(name))
    };
    for server in world.servers() {
        let mut after = world.clone();
        after.silence_clients();
        if after.apply(Command::Kill { server }).is_err() {
            continue;
        }
        after.advance(after.now() + Span::from_millis(3_000));
        let finding = report
            .findings
            .iter()
            .find(|finding| finding.faults == [Fault::Kill { server }] && !finding.needs_writes_in_flight());
        let rows = session.ledger().rows.into_iter();
        for row in rows.filter(|row| {
            matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable)
                && !names(&report.already, &row.name)
        }) {
            let moment = Truth::new(session, after.clone(), row.file);
            let is_reported = finding.is_some_and(|finding| names(&finding.harms, &row.name));
            let leader = after.group_status(moment.group()).and_then(|status| status.leader);
            let is_kept = moment.is_on_disks() && leader.is_none_or(|leader| moment.has_exactly(leader));
            let is_gone = !moment.may_be_whole() && after.ledger_row(row.file).verdict != Verdict::Deleted;
            // What a crash loses is not reported again for a kill.
            let is_covered = report.findings.iter().any(|finding| {
                finding.faults == [Fault::Crash { server }]
                    && names(&finding.harms, &row.name)
                    && !finding.needs_writes_in_flight()
            });
            if (is_reported && is_kept) || (!is_reported && !is_covered && is_gone) {
                return failure(
                    CHECK,
                    format!("at {} the audit is wrong about {} without {server}: {finding:?}", session.now(), row.name),
                );
            }
        }
    }
    Ok(())
}

/// What the audit concludes about each server's crash or death, as claims about the cluster a while later.
pub fn check_conclusions(session: &Session, report: &AuditFindings) -> Result<(), Failure> {
    let before = session.copy_of_world();
    let faults =
        before.servers().flat_map(|server| [(server, Fault::Crash { server }), (server, Fault::Kill { server })]);
    for (server, fault) in faults {
        let mut after = before.clone();
        after.silence_clients();
        if after.apply(fault.commands_in(session).remove(0)).is_err() {
            continue;
        }
        after.advance(after.now() + Span::from_millis(3_000));
        let finding =
            report.findings.iter().find(|finding| finding.faults == [fault] && !finding.needs_writes_in_flight());
        for row in session.ledger().rows.into_iter().filter(|row| row.acknowledged.is_some() && !row.is_deletion) {
            let is_about_it = |done: &&HarmDone| done.client.is_none() && done.files.contains(&row.name);
            let mut claims = Vec::new();
            for done in finding.iter().flat_map(|finding| &finding.harms).filter(is_about_it) {
                claims.extend((done.harm == Harm::LosesData).then_some((&after, Claim::Lost)));
                // A client's own site may lack a file that others have.
                let is_absent = || experiments::is_absent_from_a_site(&Truth::new(session, after.clone(), row.file));
                let is_too_slow = || experiments::times_out(&Truth::new(session, after.clone(), row.file));
                claims.extend(
                    (done.harm == Harm::StopsReads && !is_absent() && !is_too_slow())
                        .then_some((&after, Claim::Unreadable)),
                );
                claims.extend(
                    done.reason
                        .starts_with("that was its only copy")
                        .then(|| (&before, Claim::OnlyHolders(vec![server]))),
                );
            }
            let is_harmed_anyway = report.already.iter().any(|done| done.files.contains(&row.name));
            if report.survived.contains(&fault)
                && !is_harmed_anyway
                && after.ledger_row(row.file).verdict != Verdict::Deleted
            {
                claims.push((&after, Claim::NotLost));
                if !experiments::can_read(&Truth::new(session, after.clone(), row.file)) {
                    return failure(
                        CHECK,
                        format!(
                            "at {} the audit calls {fault:?} survived, but {} is unreadable",
                            session.now(),
                            row.name
                        ),
                    );
                }
            }
            for (world, claim) in claims {
                verify(
                    &Truth::new(session, world.clone(), row.file),
                    [&claim].into_iter(),
                    &format!("the audit of {}", fault.describe()),
                )?;
            }
        }
    }
    Ok(())
}

pub fn compared_with_itself(session: &Session) -> Comparison {
    let at_start = || {
        let mut run = session.clone();
        run.seek(run.start());
        Contender::new("run", run)
    };
    let mut comparison = Comparison::new(at_start(), at_start(), session.now().since(session.start()));
    while comparison.step().is_some() {}
    comparison
}

pub fn check_compare(session: &Session) -> Result<(), Failure> {
    let comparison = compared_with_itself(session);
    check_summary(session, &comparison)?;
    match comparison.outcome_at_end().iter().find(|row| row.key == "withoutPrimary").map(|row| row.a) {
        Some(Measure::Span(reported)) => check_vacancy(session, reported),
        _ => Ok(()),
    }
}

/// The figures from which compare's summary is made, counted again from the disks and the events.
pub fn check_summary(session: &Session, comparison: &Comparison) -> Result<(), Failure> {
    let world = session.copy_of_world();
    let lost =
        world.files().filter(|file| Truth::new(session, world.clone(), *file).confirms(&Claim::Lost)).count() as u64;
    let is_read = |event: &Event| matches!(event.kind, EventKind::OperationFound { .. });
    let answered = session.events().iter().filter(is_read).count() as u64;
    let is_right = |row: &OutcomeRow| match (row.key, row.a) {
        ("lost", Measure::Count(count)) => count == lost,
        ("readsOk", Measure::Of(count, _)) => count == answered,
        _ => row.a == row.b,
    };
    let says_loss = comparison.situation_at_end(Side::A).is_some_and(|situation| situation.mood == Mood::Bad);
    let summary = comparison.summary();
    if comparison.outcome_at_end().iter().all(is_right)
        && says_loss == (lost > 0)
        && summary.starts_with("Both runs lose") == (lost > 0)
    {
        return Ok(());
    }
    failure(
        CHECK,
        format!(
            "{lost} files are lost and {answered} reads answered, but compare says: {summary} {:?}",
            comparison.outcome_at_end()
        ),
    )
}

/// Samples the time during which some group's last elected leader is not running as leader, and compares it with
/// `reported`.
pub fn check_vacancy(session: &Session, reported: Span) -> Result<(), Failure> {
    const SAMPLE_US: u64 = 10_000;
    let mut run = session.clone();
    let mut samples = 0;
    let mut changes = 1;
    let mut was_led = true;
    for step in 0..session.now().since(session.start()).as_micros() / SAMPLE_US {
        run.seek(run.start() + Span::from_micros(step * SAMPLE_US));
        let is_led = has_all_leaders(&run);
        samples += u64::from(!is_led);
        changes += u64::from(is_led != was_led);
        was_led = is_led;
    }
    if reported.as_micros().abs_diff(samples * SAMPLE_US) <= (changes + 1) * SAMPLE_US {
        return Ok(());
    }
    failure(
        CHECK,
        format!(
            "compare counts {} µs without a leader, but {samples} samples of {SAMPLE_US} µs have none",
            reported.as_micros()
        ),
    )
}

fn has_all_leaders(session: &Session) -> bool {
    let view = session.view();
    let world = session.world();
    let has_files = |group| world.files().any(|file| world.group_of(file) == Some(group));
    view.coordinator.groups.iter().filter(|known| has_files(known.id)).all(|known| {
        let last = session.events().incidents().iter().rev().find_map(|event| match event.kind {
            EventKind::BecamePrimary { server, group, .. } if group == known.id => Some(server),
            _ => None,
        });
        let leader = view.servers.iter().find(|server| Some(server.id) == last && server.status == ServerStatus::Up);
        leader
            .is_some_and(|leader| leader.groups.iter().any(|role| role.group == known.id && role.role == Role::Primary))
    })
}

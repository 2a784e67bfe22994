//! Checks a scenario's expectations.

use core::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::OnceLock;

use replicarium_consistency::{Answer, Level, Report};
use replicarium_engine::check::{Claim, CopyHealth};
use replicarium_engine::event::refusal_sentence;
use replicarium_engine::notation::shown;
use replicarium_engine::replication::IS_SPLIT;
use replicarium_engine::sim::{ServerId, Span, Time, ZoneId};
use replicarium_engine::text::quoted;
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{EventKind, OperationKind, OutcomeView, Role, View};
use replicarium_scenario::embedding::{describe, percent};
use replicarium_scenario::{Condition, Counted, Expectation, Health, RecoveryMeasure, StatusLabel};

use super::consistency_checks::{ConsistencyChecks, key_reports};
use super::counting::{EventTallies, OperationTally, at_percentile, count, last_recovery};
use super::expectation_text::{self as text, Fact};
use super::modelled::{self, is_modelled};
use crate::session::Session;

/// Whether an expectation was met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fulfilment {
    /// It was met.
    Met,
    /// It was not met.
    Failed,
    /// The run has not reached its time yet.
    Open,
}

/// The result of checking an expectation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpectationResult {
    /// The time of the check.
    pub at: Time,
    /// Whether it was met.
    pub fulfilment: Fulfilment,
    /// What was found, followed by the goal unless that would repeat it.
    pub sentence: String,
    /// What was found, without the goal, and with a time rounded as by [`rounded_time`](crate::rounded_time).
    pub measurement: String,
    /// The goal, unless it would repeat the measurement.
    pub goal: Option<String>,
    /// The scenario's reason for the expectation; may be empty.
    pub because: String,
}

impl Session {
    /// Checks the scenario's expectations and returns the results in their order. Expectations after the current time
    /// are open, even if that part of the run has been recorded.
    ///
    /// A failed result follows for each planned fault that was refused, unless an expectation counts the refusals.
    #[must_use]
    pub fn check_expectations(&self) -> Vec<ExpectationResult> {
        let mut results = self.judge(&self.scenario().expectations);
        results.extend(self.refused_faults());
        results
    }

    /// Checks the given expectations, and returns one result for each.
    #[must_use]
    pub fn judge(&self, expectations: &[Expectation]) -> Vec<ExpectationResult> {
        let mut order: Vec<(usize, &Expectation)> = expectations.iter().enumerate().collect();
        order.sort_by_key(|(index, expectation)| (expectation.at, *index));
        let mut tallies = Tallies {
            consistency: ConsistencyChecks::new(self, expectations),
            operations: OperationTally::default(),
            events: EventTallies::default(),
        };
        let mut past: Option<Self> = None;
        let mut results: BTreeMap<usize, ExpectationResult> = BTreeMap::new();
        for (index, expectation) in order {
            let at = self.start() + expectation.at;
            let mut result = match at.cmp(&self.now()) {
                Ordering::Greater => open_result(at, expectation),
                Ordering::Equal => loaded_judge()(self, expectation, &mut tallies),
                Ordering::Less => {
                    let past = past.get_or_insert_with(|| self.clone());
                    past.seek(at);
                    loaded_judge()(past, expectation, &mut tallies)
                }
            };
            for text in [&mut result.sentence, &mut result.measurement].into_iter().chain(&mut result.goal) {
                *text = self.in_own_words(&expectation.condition, std::mem::take(text));
            }
            results.insert(index, result);
        }
        results.into_values().collect()
    }

    /// A sentence about a condition, with the scenario's names for servers and roles.
    fn in_own_words(&self, condition: &Condition, sentence: String) -> String {
        let has_role = matches!(condition, Condition::Primary(_) | Condition::Primaries(_));
        let is_reworded = has_role && self.settings().policy.role_words.is_some();
        self.named(if is_reworded { self.reword(sentence) } else { sentence })
    }
}

/// What the checks of one run share, so that none reads the run from its start again. They come in the order of time.
struct Tallies<'a> {
    consistency: ConsistencyChecks<'a>,
    operations: OperationTally,
    events: EventTallies,
}

type Judge = fn(&Session, &Expectation, &mut Tallies<'_>) -> ExpectationResult;

/// A split Wasm program leaves [`judge`] out of its first download.
static JUDGE: OnceLock<Judge> = OnceLock::new();

/// Lets a split Wasm program check expectations.
pub fn load_judge() {
    JUDGE.get_or_init(|| judge);
}

fn loaded_judge() -> Judge {
    if IS_SPLIT { *JUDGE.get().expect("the part that checks expectations must be loaded first") } else { judge }
}

fn open_result(at: Time, Expectation { at: time, condition, because }: &Expectation) -> ExpectationResult {
    let moment = shown(*time);
    ExpectationResult {
        at,
        fulfilment: Fulfilment::Open,
        sentence: format!("The run has not reached {moment}, when it checks that {}.", describe(condition)),
        measurement: format!("The run has not reached {moment}."),
        goal: None,
        because: because.clone(),
    }
}

fn judge(session: &Session, expectation: &Expectation, tallies: &mut Tallies<'_>) -> ExpectationResult {
    let Expectation { at, condition, because } = expectation;
    let (is_met, fact) = examine(session, &session.view(), condition, tallies);
    // A check at the end of the run needs no time.
    let time = (*at != session.scenario().until).then_some(*at);
    ExpectationResult {
        at: session.start() + *at,
        fulfilment: if is_met { Fulfilment::Met } else { Fulfilment::Failed },
        sentence: text::result(condition, is_met, fact.clone(), time),
        measurement: text::measurement(condition, fact.rounded(condition), time),
        goal: text::goal_after(condition, is_met),
        because: because.clone(),
    }
}

/// Whether a condition holds now, and what was observed.
fn examine(session: &Session, view: &View, condition: &Condition, tallies: &mut Tallies<'_>) -> (bool, Fact) {
    let row = |name: &str| view.ledger.rows.iter().find(|row| row.name == name);
    let no_file = |name: &str| (false, Fact::Named(format!("{name} does not exist")));
    match condition {
        Condition::Verdict { file: Some(file), verdict } => {
            row(file).map_or_else(|| no_file(file), |row| (row.verdict == *verdict, text::verdict(file, row.verdict)))
        }
        Condition::Verdict { file: None, verdict } => {
            let rows = &view.ledger.rows;
            match (rows.iter().find(|row| row.verdict != *verdict), rows.as_slice()) {
                (Some(other), _) => (false, text::verdict(&other.name, other.verdict)),
                (None, [only]) => (true, text::verdict(&only.name, *verdict)),
                (None, all) => (true, text::verdict_of_all(all.len(), *verdict)),
            }
        }
        Condition::ServiceVerdict { service, verdict } => examine_service(session, service, *verdict),
        Condition::CriticalZones { service, zones } => examine_zones(session, service, zones),
        Condition::Acknowledged { file, version } => row(file).map_or_else(
            || no_file(file),
            |row| {
                let found = row.acknowledged.map_or(0, |version| version.0);
                let fact = match found {
                    0 => Fact::Plain(format!("no write to {file} was acknowledged")),
                    _ if found == *version => Fact::Named(format!("{file} v{found} was acknowledged")),
                    _ => Fact::Plain(format!("the last acknowledged version of {file} is v{found}")),
                };
                (found == *version, fact)
            },
        ),
        Condition::Read { file, version } => examine_read(view, file, *version),
        Condition::Copies { file, count } => row(file).map_or_else(
            || no_file(file),
            |row| {
                let found = row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh).count() as u64;
                (found == *count, text::copies(file, found, session.description().splits_files()))
            },
        ),
        Condition::Health { file, server, health } => row(file).map_or_else(
            || no_file(file),
            |row| {
                let copy = row.copies.iter().find(|(id, _)| id == server);
                let found = copy.map_or(CopyHealth::Missing, |(_, health)| *health);
                let fact = format!("the copy of {file} on {server} is {}", Health::from(&found).as_str());
                (found == *health, Fact::Plain(fact))
            },
        ),
        Condition::Text { file, server, text } => examine_text(view, file, *server, text),
        Condition::Primary(primary) => {
            let found = view.coordinator.primary;
            let fact =
                found.map_or_else(|| "there is no primary".to_owned(), |found| format!("{found} is the primary"));
            (found == *primary, Fact::Plain(fact))
        }
        Condition::Primaries(count) => {
            let primaries: Vec<ServerId> =
                view.servers.iter().filter(|server| server.role == Role::Primary).map(|server| server.id).collect();
            (primaries.len() as u64 == *count, text::primaries(&primaries))
        }
        Condition::Epoch(epoch) => {
            let found = view.coordinator.epoch.0;
            (found == *epoch, Fact::Plain(format!("the epoch is {found}")))
        }
        Condition::Version { server, .. }
        | Condition::Log { server, .. }
        | Condition::Committed { server, .. }
        | Condition::ServerEpoch { server, .. } => examine_server(session, view, *server, condition),
        Condition::InSync(servers) => (view.coordinator.in_sync == *servers, text::in_sync(&view.coordinator.in_sync)),
        Condition::Status { server, status } => match view.servers.iter().find(|found| found.id == *server) {
            Some(found) => {
                let fact = format!("{server} is {}", StatusLabel::from(&found.status).as_str());
                (found.status == *status, Fact::Plain(fact))
            }
            None => (false, Fact::Plain(format!("{server} does not exist"))),
        },
        Condition::Availability { least_hundredths } => {
            examine_availability(session, tallies.operations.catch_up(session), *least_hundredths)
        }
        Condition::Latency { kind, percentile, least, most } => {
            examine_latency(tallies.operations.catch_up(session), *kind, usize::from(*percentile), *least, *most)
        }
        Condition::Consistency { file, level, holds } => {
            let report = tallies.consistency.report(session, file.as_deref(), *level);
            examine_consistency(&report, file.as_deref(), *level, *holds)
        }
        Condition::Count { counted, least, most } if is_modelled(*counted) => {
            examine_model(session, *counted, *least, *most)
        }
        Condition::Restorable { file, version } => examine_restorable(session, file, *version),
        Condition::Recovery { measure, least, most } => examine_recovery(session, *measure, *least, *most),
        Condition::Count { counted: Counted::LostByRestore, .. } if last_recovery(session).is_none() => {
            no_recovery(session)
        }
        Condition::Count { counted, least, most } => {
            let found = count(session, view, *counted, &mut tallies.events);
            (is_within(found, *least, *most), text::count(*counted, found))
        }
    }
}

fn examine_text(view: &View, file: &str, server: ServerId, expected: &str) -> (bool, Fact) {
    let holder = view.servers.iter().find(|found| found.id == server);
    let Some(copy) = holder.and_then(|holder| holder.copies.iter().find(|copy| copy.name == *file)) else {
        return (expected.is_empty(), Fact::Plain(format!("{server} has no copy of {file}")));
    };
    let bytes = copy.content.bytes();
    let fact = format!("{file} on {server} contains {}", quoted(String::from_utf8_lossy(bytes).trim_end()));
    (bytes == expected.as_bytes(), Fact::Named(fact))
}

/// Reads what the condition asks for from the server, and compares the two.
fn examine_server(session: &Session, view: &View, server: ServerId, condition: &Condition) -> (bool, Fact) {
    let Some(state) = view.servers.iter().find(|found| found.id == server) else {
        return (false, Fact::Plain(format!("{server} does not exist")));
    };
    let member = session.consensus_view().and_then(|group| group.servers.into_iter().find(|one| one.id == server));
    let found = match (condition, member) {
        (Condition::Version { file, .. }, _) => {
            let version = state.copies.iter().find(|copy| copy.name == *file).map_or(0, |copy| copy.version.0);
            Condition::Version { file: file.clone(), server, version }
        }
        (Condition::ServerEpoch { .. }, member) => {
            Condition::ServerEpoch { server, epoch: member.map_or(state.epoch, |member| member.term).0 }
        }
        (Condition::Log { .. }, Some(member)) => {
            Condition::Log { server, terms: member.log.iter().map(|entry| entry.term.0).collect() }
        }
        (_, Some(member)) => Condition::Committed { server, index: member.commit_index },
        (_, None) => return (false, Fact::Plain(format!("{server} is not in a group that elects its leader"))),
    };
    (found == *condition, Fact::Plain(describe(&found)))
}

fn examine_service(session: &Session, name: &str, expected: ServiceVerdict) -> (bool, Fact) {
    match session.service_row(name) {
        Some(row) => (row.verdict == expected, Fact::Named(format!("{name} is {}", row.verdict))),
        None => (false, Fact::Named(format!("{name} does not exist"))),
    }
}

fn examine_zones(session: &Session, name: &str, expected: &[ZoneId]) -> (bool, Fact) {
    let Some(row) = session.service_row(name) else { return (false, Fact::Named(format!("{name} does not exist"))) };
    let Some(critical) = row.critical_zones else {
        return (false, Fact::Named(format!("{name} is {}, so the loss of a zone was not tried", row.verdict)));
    };
    let zones: Vec<ZoneId> = critical.iter().map(|critical| critical.zone).collect();
    (zones == expected, Fact::Named(describe(&Condition::CriticalZones { service: name.to_owned(), zones })))
}

fn examine_restorable(session: &Session, name: &str, expected: u64) -> (bool, Fact) {
    let file = session.world.files().find(|file| session.file_name(*file) == name);
    let version = match file.and_then(|file| session.restorable(file)) {
        Some(Claim::Restorable { version, .. }) => version.0,
        _ => 0,
    };
    (version == expected, Fact::Plain(describe(&Condition::Restorable { file: name.to_owned(), version })))
}

fn no_recovery(session: &Session) -> (bool, Fact) {
    let refused = session.refusals().into_iter().rev().find_map(|event| match event.kind {
        EventKind::CommandRefused { command, reason } if command.starts_with("restore") => Some(reason),
        _ => None,
    });
    let fact = match (session.recoveries().last().map(|last| last.failure), refused) {
        (Some(Some(failure)), _) => format!("the restore failed because {failure}"),
        (Some(None), _) => "the restore has not finished".to_owned(),
        (None, Some(reason)) => format!("the restore could not start because {reason}"),
        (None, None) => "no restore has started".to_owned(),
    };
    (false, Fact::Plain(fact))
}

fn examine_recovery(
    session: &Session,
    measure: RecoveryMeasure,
    least: Option<Span>,
    most: Option<Span>,
) -> (bool, Fact) {
    let Some((recovery, took)) = last_recovery(session) else { return no_recovery(session) };
    let found = match measure {
        RecoveryMeasure::Time => took,
        RecoveryMeasure::DataLost => recovery.lost_span,
    };
    let subject = format!("the {} was", measure.noun());
    let fact = if found == Span::ZERO { Fact::Plain(format!("{subject} zero")) } else { Fact::Timed(subject, found) };
    (is_within(found, least, most), fact)
}

fn examine_model(session: &Session, counted: Counted, least: Option<u64>, most: Option<u64>) -> (bool, Fact) {
    match modelled::count(session.scenario(), counted) {
        Ok((found, fact)) => (is_within(found, least, most), Fact::Plain(fact)),
        Err(error) => (false, Fact::Named(error)),
    }
}

fn is_within<T: Copy + Ord>(found: T, least: Option<T>, most: Option<T>) -> bool {
    least.is_none_or(|least| found >= least) && most.is_none_or(|most| found <= most)
}

fn examine_read(view: &View, file: &str, version: u64) -> (bool, Fact) {
    let is_ended_read =
        |name: &str, kind, ended: Option<Time>| name == file && kind == OperationKind::Read && ended.is_some();
    let reads = view.operations.iter().filter(|found| is_ended_read(&found.name, found.kind, found.ended));
    let (is_met, outcome) = match reads.max_by_key(|found| (found.ended, found.id)).map(|read| &read.outcome) {
        None => return (false, Fact::Plain(format!("no read of {file} has completed"))),
        Some(OutcomeView::Ok { version: found, .. }) => {
            let found = found.map_or(0, |version| version.0);
            (found == version, if found == 0 { "found no such file".to_owned() } else { format!("returned v{found}") })
        }
        Some(OutcomeView::Refused(reason)) => {
            (false, format!("failed. {}", refusal_sentence(*reason).trim_end_matches('.')))
        }
        Some(OutcomeView::Pending | OutcomeView::Unknown) => (false, "got no response".to_owned()),
    };
    (is_met, Fact::Plain(format!("the last read of {file} {outcome}")))
}

fn examine_consistency(report: &Report, file: Option<&str>, level: Level, holds: bool) -> (bool, Fact) {
    let worst = key_reports(report, file).rev().max_by_key(|key| key.holds(level));
    let answer = worst.map_or(Answer::Yes, |key| key.holds(level));
    let found =
        describe(&Condition::Consistency { file: file.map(str::to_owned), level, holds: answer == Answer::Yes });
    let evidence = worst.filter(|key| key.holds(level) != Answer::Yes).map(|key| {
        let anomaly = key.anomalies.iter().find(|anomaly| anomaly.kind.keyword() == level.keyword());
        anomaly.map_or_else(|| key.sentence(), |anomaly| anomaly.sentence.clone())
    });
    let fact = match (answer, evidence) {
        (Answer::Unknown, Some(evidence)) => format!("the judge could not decide. {evidence}"),
        (_, Some(evidence)) => format!("{found}. {evidence}"),
        (_, None) => found,
    };
    (answer == if holds { Answer::Yes } else { Answer::No }, Fact::Plain(fact.trim_end_matches('.').to_owned()))
}

fn examine_availability(session: &Session, operations: &OperationTally, least_hundredths: u32) -> (bool, Fact) {
    let ok = operations.succeeded;
    let hanging = session.observer.meter.as_ref().map_or(0, |meter| meter.hanging_operations(session.now()));
    let total = operations.ended + hanging;
    let share = (ok * 10_000).checked_div(total).unwrap_or(10_000);
    let found = u32::try_from(share).unwrap_or(0);
    let noun = if total == 1 { "operation" } else { "operations" };
    let fact = format!("availability was {} % ({ok} of {total} {noun} succeeded)", percent(found));
    (found >= least_hundredths, Fact::Plain(fact))
}

fn examine_latency(
    operations: &OperationTally,
    kind: OperationKind,
    percentile: usize,
    least: Option<Span>,
    most: Option<Span>,
) -> (bool, Fact) {
    let mut latencies = operations.latencies(kind);
    let found = at_percentile(&mut latencies, percentile).map(|sample| sample.latency);
    (found.is_some_and(|found| is_within(found, least, most)), text::latency(kind, percentile, found, latencies.len()))
}

//! Facts about a run: the conditions that a teacher can choose from.

use replicarium_engine::client::workload_file_name;
use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{OperationKind, OutcomeView, Role};
use replicarium_scenario::{Condition, Counted, Expectation};
use replicarium_session::{Fulfilment, Session};

/// The maximum number of files, and of servers, that get their own facts.
const FILES: usize = 6;

/// The verdicts offered for every file. False ones are included, because wrong answers need them.
const VERDICTS: [Verdict; 4] = [Verdict::Safe, Verdict::AtRisk, Verdict::Unavailable, Verdict::LostAcknowledged];

/// How many of a file's latest versions get facts.
const VERSIONS: usize = 3;

/// The counters that get facts, each with whether to also offer a count of zero.
const COUNTED: [(Counted, bool); 13] = [
    (Counted::LostFiles, true),
    (Counted::StaleReads, true),
    (Counted::CorruptReads, true),
    (Counted::BrokenInvariants, false),
    (Counted::Promotions, true),
    (Counted::Refused, true),
    (Counted::Unknown, false),
    (Counted::CutOff, false),
    (Counted::Fenced, false),
    (Counted::RotFound, false),
    (Counted::RotRepaired, false),
    (Counted::Repairs, false),
    (Counted::WentAsync, false),
];

/// A condition, and whether it holds in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// The condition.
    pub condition: Condition,
    /// Whether it holds in the run.
    pub is_so: bool,
    /// Whether it holds in the same run without the commands.
    pub is_so_anyway: bool,
}

impl Fact {
    /// The facts about the end of a run: first those caused by the commands, then those that hold anyway, then those
    /// that don't hold. `undone` is the same run without the commands.
    #[must_use]
    pub fn all(done: &Session, undone: &Session) -> Vec<Self> {
        let mut conditions: Vec<Condition> = Vec::new();
        for condition in
            file_conditions(done).into_iter().chain(file_conditions(undone)).chain(cluster_conditions(done))
        {
            if !conditions.contains(&condition) {
                conditions.push(condition);
            }
        }
        let here = hold(done, &conditions);
        let there = hold(undone, &conditions);
        let facts = conditions.into_iter().zip(here.into_iter().zip(there));
        let mut facts: Vec<Self> =
            facts.map(|(condition, (is_so, is_so_anyway))| Self { condition, is_so, is_so_anyway }).collect();
        facts.sort_by_key(|fact| (!fact.is_so, fact.is_so_anyway));
        facts
    }
}

/// Whether each condition holds now.
#[must_use]
pub fn hold(session: &Session, conditions: &[Condition]) -> Vec<bool> {
    let at = session.now().since(session.start());
    let expect = |condition: &Condition| Expectation { at, because: String::new(), condition: condition.clone() };
    let judged = session.judge(&conditions.iter().map(expect).collect::<Vec<_>>());
    judged.iter().map(|result| result.fulfilment == Fulfilment::Met).collect()
}

fn file_conditions(session: &Session) -> Vec<Condition> {
    let view = session.view();
    let mut conditions = vec![Condition::Verdict { file: None, verdict: Verdict::Safe }];
    for row in view.ledger.rows.iter().take(FILES) {
        let file = || row.name.clone();
        let verdicts = core::iter::once(row.verdict).chain(VERDICTS.into_iter().filter(|one| *one != row.verdict));
        conditions.extend(verdicts.map(|verdict| Condition::Verdict { file: Some(file()), verdict }));
        // The version that a background workload has reached makes no useful question.
        if let Some(version) = row.acknowledged
            && !is_background(session, &row.name)
        {
            let versions = (1..=version.0).rev().take(VERSIONS);
            conditions.extend(versions.map(|version| Condition::Acknowledged { file: file(), version }));
        }
        let read = view.operations.iter().rev().find(|one| *one.name == row.name && one.kind == OperationKind::Read);
        if let Some(OutcomeView::Ok { version, .. }) = read.map(|read| &read.outcome) {
            let found = version.map_or(0, |version| version.0);
            let versions = (0..=found).rev().take(VERSIONS);
            conditions.extend(versions.map(|version| Condition::Read { file: file(), version }));
        }
    }
    conditions
}

/// Whether a file is one of those that clients write in the background.
fn is_background(session: &Session, name: &str) -> bool {
    let workloads = session.scenario().settings.clients.iter().filter_map(|client| client.workload.as_ref());
    workloads.flat_map(|workload| (0..workload.files).take(FILES)).any(|index| workload_file_name(index) == name)
        || session.scenario().workload_files.iter().any(|file| file == name)
}

fn cluster_conditions(session: &Session) -> Vec<Condition> {
    let view = session.view();
    let mut conditions = Vec::new();
    for (counted, offers_zero) in COUNTED {
        let some = Condition::Count { counted, least: Some(1), most: None };
        let is_some = hold(session, core::slice::from_ref(&some)) == [true];
        if is_some || offers_zero {
            conditions.push(some);
        }
        if offers_zero {
            conditions.push(Condition::Count { counted, least: None, most: Some(0) });
        }
    }
    let others = view.servers.iter().map(|server| Some(server.id)).filter(|id| *id != view.coordinator.primary);
    conditions.extend(core::iter::once(view.coordinator.primary).chain(others).take(FILES).map(Condition::Primary));
    let primaries = view.servers.iter().filter(|server| server.role == Role::Primary).count();
    conditions.push(Condition::Primaries(primaries as u64));
    let metrics = session.metrics();
    for (kind, operations) in [(OperationKind::Write, &metrics.writes), (OperationKind::Read, &metrics.reads)] {
        if operations.latency.count > 0 {
            let most = Some(rounded_up(operations.latency.median));
            conditions.push(Condition::Latency { kind, percentile: 50, least: None, most });
        }
    }
    for (counted, bytes) in [(Counted::SentBytes, metrics.sent_bytes), (Counted::StoredBytes, metrics.stored_bytes)] {
        conditions.push(Condition::Count { counted, least: None, most: Some(round_above(bytes)) });
    }
    conditions
}

/// Rounds up to whole milliseconds with two significant digits.
fn rounded_up(span: Span) -> Span {
    Span::from_micros(round_above(span.as_micros().div_ceil(1_000)) * 1_000)
}

/// Rounds up to two significant digits.
fn round_above(number: u64) -> u64 {
    let mut unit = 1;
    while number / unit >= 100 {
        unit *= 10;
    }
    number.div_ceil(unit) * unit
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::*;

    /// A question about a file's verdict needs wrong answers as well as the right one.
    #[test]
    fn false_verdicts_are_offered_too() {
        let scenario = Scenario::by_slug("three-copies").unwrap();
        let mut session = Session::new(scenario, 61);
        session.advance(session.start() + Span::from_millis(500));
        let facts = Fact::all(&session, &session);
        let of_notes = |fact: &&Fact| matches!(&fact.condition, Condition::Verdict { file: Some(file), .. } if file == "notes.txt");
        let found: Vec<(String, bool)> =
            facts.iter().filter(of_notes).map(|fact| (fact.condition.says(), fact.is_so)).collect();
        let expected = [
            ("notes.txt is safe", true),
            ("notes.txt is at risk", false),
            ("notes.txt is unavailable", false),
            ("notes.txt is lost after it was acknowledged", false),
        ];
        assert_eq!(found, expected.map(|(says, is_so)| (says.to_owned(), is_so)));
    }
}

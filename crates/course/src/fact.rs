//! What can be said of a run, and asked for: the conditions that a teacher chooses from.

use replicarium_engine::check::Verdict;
use replicarium_engine::client::workload_file_name;
use replicarium_engine::sim::Span;
use replicarium_engine::world::{OperationKind, OutcomeView, Role};
use replicarium_scenario::{Condition, Counted, Expectation};
use replicarium_session::{Fulfilment, Session};

/// The most files, and servers, that are spoken of one by one.
const FILES: usize = 6;

/// What can become of a file. All of it can be chosen, since a wrong answer says what did not become of it.
const VERDICTS: [Verdict; 4] = [Verdict::Safe, Verdict::AtRisk, Verdict::Unavailable, Verdict::LostAcknowledged];

/// How many versions of a file are spoken of, the last one first.
const VERSIONS: usize = 3;

/// What is worth counting in an exercise, and whether that it never happened is worth asking for, too.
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

/// Something that can be said of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    /// What is said.
    pub condition: Condition,
    /// Whether it is so in the run.
    pub is_so: bool,
    /// Whether it is so in the same run with nothing done.
    pub is_so_anyway: bool,
}

impl Fact {
    /// What can be said of the end of a run: first what is so only because of what was done, then what is so anyway, then
    /// what is not so. `undone` is the same run with nothing done.
    #[must_use]
    pub fn all(done: &Session, undone: &Session) -> Vec<Self> {
        let mut conditions: Vec<Condition> = Vec::new();
        for condition in of_files(done).into_iter().chain(of_files(undone)).chain(of_cluster(done)) {
            if !conditions.contains(&condition) {
                conditions.push(condition);
            }
        }
        let (here, there) = (hold(done, &conditions), hold(undone, &conditions));
        let facts = conditions.into_iter().zip(here.into_iter().zip(there));
        let mut facts: Vec<Self> =
            facts.map(|(condition, (is_so, is_so_anyway))| Self { condition, is_so, is_so_anyway }).collect();
        facts.sort_by_key(|fact| (!fact.is_so, fact.is_so_anyway));
        facts
    }
}

/// For each condition whether it holds now.
#[must_use]
pub fn hold(session: &Session, conditions: &[Condition]) -> Vec<bool> {
    let at = session.now().since(session.start());
    let expect = |condition: &Condition| Expectation { at, because: String::new(), condition: condition.clone() };
    let judged = session.judge(&conditions.iter().map(expect).collect::<Vec<_>>());
    judged.iter().map(|result| result.fulfilment == Fulfilment::Met).collect()
}

fn of_files(session: &Session) -> Vec<Condition> {
    let view = session.view();
    let mut conditions = vec![Condition::Verdict { file: None, verdict: Verdict::Safe }];
    for row in view.ledger.rows.iter().take(FILES) {
        let file = || row.name.clone();
        let verdicts = core::iter::once(row.verdict).chain(VERDICTS.into_iter().filter(|one| *one != row.verdict));
        conditions.extend(verdicts.map(|verdict| Condition::Verdict { file: Some(file()), verdict }));
        // Which version a workload has come to is nothing to ask for.
        if let Some(version) = row.acknowledged.filter(|_| !is_background(session, &row.name)) {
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
}

fn of_cluster(session: &Session) -> Vec<Condition> {
    let view = session.view();
    let mut conditions = Vec::new();
    for (counted, is_worth_none) in COUNTED {
        let some = Condition::Count { counted, least: Some(1), most: None };
        let is_some = hold(session, core::slice::from_ref(&some)) == [true];
        if is_some || is_worth_none {
            conditions.push(some);
        }
        if is_worth_none {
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

/// A round time that is not below this one, in whole milliseconds.
fn rounded_up(span: Span) -> Span {
    Span::from_micros(round_above(span.as_micros().div_ceil(1_000)) * 1_000)
}

/// The next number of two digits and zeros.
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

    /// A right answer and wrong ones, for a question on what became of a file.
    #[test]
    fn what_did_not_become_of_a_file_can_be_chosen_too() {
        let scenario = Scenario::by_slug("three-copies").unwrap();
        let mut session = Session::new(scenario, 61);
        session.advance(session.start() + Span::from_millis(500));
        let facts = Fact::all(&session, &session);
        let of_notes = |fact: &&Fact| matches!(&fact.condition, Condition::Verdict { file: Some(file), .. } if file == "notes.txt");
        let said: Vec<(String, bool)> =
            facts.iter().filter(of_notes).map(|fact| (fact.condition.says(), fact.is_so)).collect();
        let expected = [
            ("notes.txt is safe", true),
            ("notes.txt is at risk", false),
            ("notes.txt is unavailable", false),
            ("notes.txt is lost after it was acknowledged", false),
        ];
        assert_eq!(said, expected.map(|(says, is_so)| (says.to_owned(), is_so)));
    }
}

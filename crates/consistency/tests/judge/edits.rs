//! Counters, sets and texts: random histories against Stateright, and planted faults.

use std::collections::BTreeSet;

use rand_core::{Rng, SeedableRng};
use rand_pcg::Pcg32;
use replicarium_consistency::{
    AnomalyKind, Answer, Call, Edit, History, HistoryTime, Level, Operation, Outcome, TimeUnit, Value, check,
};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester, SequentialSpec};

#[derive(Clone, Debug, PartialEq)]
enum Data {
    Counter(i64),
    Set(BTreeSet<String>),
    Text(Vec<char>),
}

impl Data {
    fn text(&self) -> String {
        match self {
            Self::Counter(count) => count.to_string(),
            Self::Set(items) => items.iter().cloned().collect::<Vec<_>>().join("\n"),
            Self::Text(characters) => characters.iter().collect(),
        }
    }
}

impl SequentialSpec for Data {
    type Op = Call;
    type Ret = Option<String>;

    fn invoke(&mut self, call: &Call) -> Option<String> {
        match (&mut *self, call) {
            (_, Call::Read) => return Some(self.text()),
            (Self::Counter(count), Call::Edit(Edit::Increment(by))) => *count += by,
            (Self::Counter(count), Call::Write(to)) => *count = to.identity().parse().expect("a number"),
            (Self::Set(items), Call::Edit(Edit::Add(item))) => drop(items.insert(item.identity().to_owned())),
            (Self::Set(items), Call::Edit(Edit::Remove(item))) => drop(items.remove(item.identity())),
            (Self::Set(items), Call::Write(to)) => *items = [to.identity().to_owned()].into(),
            (Self::Text(all), Call::Edit(Edit::Insert { at, text })) => {
                all.insert(all.len().min(*at as usize), text.chars().next().expect("one character"));
            }
            (Self::Text(all), Call::Edit(Edit::Erase { at, .. })) => {
                if (*at as usize) < all.len() {
                    all.remove(*at as usize);
                }
            }
            (Self::Text(all), Call::Write(to)) => *all = to.identity().chars().collect(),
            other => panic!("{other:?}"),
        }
        None
    }
}

/// Operations that take effect within their intervals. One edit in `fault_in` is dropped or applied twice.
fn generate(seed: u64, operations: usize, fault_in: u32) -> (Data, History) {
    let mut random = Pcg32::seed_from_u64(seed);
    let mut below = |limit: u32| random.next_u32() % limit;
    let empty = [Data::Counter(0), Data::Set(BTreeSet::new()), Data::Text(Vec::new())][(seed % 3) as usize].clone();
    // Some runs only grow, some also shrink, and some also write.
    let kinds = [5, 5, 7, 8][(seed / 3 % 4) as usize];
    let mut free = [0; 4];
    let mut planned = Vec::new();
    for number in 0..operations {
        let item = Value::new(if kinds == 5 { number.to_string() } else { below(3).to_string() });
        let call = match (below(kinds), &empty) {
            (0 | 1, _) => Call::Read,
            (7, _) => Call::Write(below(3).to_string().as_str().into()),
            (kind, Data::Counter(_)) => {
                Call::Edit(Edit::Increment(i64::from(1 + below(3)) * if kind < 5 { 1 } else { -1 }))
            }
            (kind, Data::Set(_)) => Call::Edit(if kind < 5 { Edit::Add(item) } else { Edit::Remove(item) }),
            (..5, _) => Call::Edit(Edit::Insert { at: below(4), text: ["a", "b", "é"][below(3) as usize].to_owned() }),
            _ => Call::Edit(Edit::Erase { at: below(3), count: 1 }),
        };
        let start = free[number % 4] + u64::from(below(6));
        let point = start + u64::from(below(6));
        free[number % 4] = point + u64::from(below(6));
        planned.push((point, start, free[number % 4], number % 4, call));
    }
    planned.sort_by_key(|(point, ..)| *point);
    let mut data = empty.clone();
    let mut history = History::new(TimeUnit::Order);
    for (_, start, end, client, call) in planned {
        let (outcome, times) = match below(if operations < 100 { 8 } else { 200 }) {
            _ if call == Call::Read => (Outcome::read(end, Some(Value::new(data.text()))), 0),
            0 => (Outcome::Unknown, below(2)),
            1 => (Outcome::Failed(end.into()), 0),
            _ => (Outcome::ok(end), if below(fault_in) == 0 { 2 * below(2) } else { 1 }),
        };
        (0..times).for_each(|_| drop(data.invoke(&call)));
        history.push(Operation::new(format!("C{client}"), "x", call, start, outcome)).expect("it is valid");
    }
    history.set_initial("x", Value::new(empty.text()));
    (empty, history)
}

fn stateright_accepts(empty: Data, history: &History) -> bool {
    let all = history.operations();
    let mut events = Vec::new();
    for (id, operation) in all.iter().enumerate().filter(|(_, one)| !matches!(one.outcome, Outcome::Failed(_))) {
        events.push((operation.invoked, false, id));
        events.extend(operation.outcome.moment().map(|end| (end, true, id)));
    }
    events.sort_unstable();
    let mut tester = LinearizabilityTester::new(empty);
    for (_, returns, id) in events {
        match (&all[id].outcome, returns) {
            (_, false) => tester.on_invoke(id, all[id].call.clone()),
            (Outcome::Read(_, value), _) => {
                tester.on_return(id, value.as_ref().map(|value| value.identity().to_owned()))
            }
            _ => tester.on_return(id, None),
        }
        .expect("a well-formed history");
    }
    tester.is_consistent()
}

#[test]
#[ignore = "slow"]
fn verdicts_equal_those_of_stateright() {
    let mut violations = 0;
    for seed in 0..3_000 {
        let (empty, history) = generate(seed, 9, 3);
        let expected = if stateright_accepts(empty, &history) { Answer::Yes } else { Answer::No };
        assert_eq!(check(&history).holds(Level::Linearizable), expected, "seed {seed}: {history:#?}");
        violations += usize::from(expected == Answer::No);
    }
    assert!((500..2_500).contains(&violations), "{violations}");
}

#[test]
fn long_histories_of_a_right_counter_or_set_get_an_order() {
    for seed in [0, 1] {
        assert_eq!(check(&generate(seed, 2_000, u32::MAX).1).holds(Level::Linearizable), Answer::Yes, "seed {seed}");
    }
}

fn one_after_another(edits: &[Edit], reads: &[&str]) -> Vec<(AnomalyKind, String)> {
    let mut history = History::new(TimeUnit::Order);
    let edits = edits.iter().map(|edit| (Call::Edit(edit.clone()), None));
    for (time, (call, seen)) in (0..).step_by(2).zip(edits.chain(reads.iter().map(|seen| (Call::Read, Some(*seen))))) {
        let outcome = seen.map_or(Outcome::ok(time + 1), |seen| Outcome::read(time + 1, Some(seen.into())));
        history.push(Operation::new("C1", "x", call, time, outcome)).expect("it is valid");
    }
    check(&history).anomalies().map(|anomaly| (anomaly.kind, anomaly.sentence.clone())).collect()
}

#[test]
fn the_operation_that_was_lost_doubled_or_missed_is_named() {
    let counter = [1, 10].map(Edit::Increment);
    let set = ["a", "b"].map(|item| Edit::Add(item.into()));
    for (edits, reads, keyword, words) in [
        (
            &counter,
            &["10"][..],
            "lost",
            "read 10, but the increments allow only 11, as if the increment by 1 was missing",
        ),
        (&counter, &["1", "11"], "stale read", "as if the increment by 10 was missing"),
        (&counter, &["13", "13"], "doubled", "as if the increment by 1 had counted 3 times"),
        (&set, &["a\nb", "b"], "lost", "lacks a, although the addition of a had been acknowledged"),
        (&set, &["a", "b\na"], "stale read", "C1's read lacks b"),
        (&set, &["a\nb\nb"], "doubled", "has b more than once"),
        (&set, &["a\nb\nc"], "unwritten value", "has c although nobody had added it"),
    ] {
        let found = one_after_another(edits, reads);
        assert!(
            matches!(&found[..], [(kind, sentence)] if kind.keyword() == keyword && sentence.contains(words)),
            "{found:?}"
        );
    }
    assert_eq!([one_after_another(&counter, &["11"]), one_after_another(&set, &["b\na"])], [[], []]);
}

#[test]
fn a_counter_is_absent_only_if_it_has_no_initial_value() {
    let mut history = History::new(TimeUnit::Order);
    history.push(Operation::new("C1", "x", Call::Read, 0, Outcome::read(1, None))).expect("it is valid");
    history.push(Operation::new("C1", "x", Call::Edit(Edit::Increment(1)), 2, Outcome::ok(3))).expect("it is valid");
    assert_eq!(check(&history).holds(Level::Linearizable), Answer::Yes);
    history.set_initial("x", Value::new("0"));
    assert_eq!(check(&history).holds(Level::Linearizable), Answer::No);
}

#[test]
fn an_edit_without_an_ack_is_named_if_a_read_shows_it() {
    let failed = Outcome::Failed(HistoryTime::new(1, 0));
    for (edit, outcome, reads, keyword, words) in [
        (Edit::Increment(5), failed.clone(), &["5"][..], "rolled-back read", "by 5 had counted although it failed"),
        (Edit::Add("a".into()), failed, &["a"], "rolled-back read", "of a had counted although it failed"),
        (Edit::Increment(5), Outcome::Unknown, &["5", "0"], "lost", "read 0 after it had already read 5"),
        (Edit::Increment(5), Outcome::Unknown, &["five"], "unwritten value", "which is no integer"),
    ] {
        let mut history = History::new(TimeUnit::Order);
        history
            .push(Operation::new("C1", "x", Call::Edit(edit), HistoryTime::new(0, 0), outcome))
            .expect("it is valid");
        for (time, value) in (2..).step_by(2).zip(reads) {
            let outcome = Outcome::Read(HistoryTime::new(time + 1, 0), Some((*value).into()));
            history
                .push(Operation::new("C2", "x", Call::Read, HistoryTime::new(time, 0), outcome))
                .expect("it is valid");
        }
        let report = check(&history);
        let found: Vec<_> = report.anomalies().collect();
        assert!(
            matches!(found[..], [one] if one.kind.keyword() == keyword && one.sentence.contains(words)),
            "{found:?}"
        );
    }
}

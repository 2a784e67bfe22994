//! Small histories and the words that they get.

use replicarium_consistency::picture::{Picture, View};
use replicarium_consistency::{
    AnomalyKind, Answer, Call, History, HistoryTime, InvalidOperation, Level, Operation, Outcome, TimeUnit, Value,
    check,
};

fn write(value: &str, start: u64, outcome: Outcome) -> Operation {
    Operation::new("C1", "x", Call::Write(value.into()), start, outcome)
}

fn read(client: &str, value: &str, start: u64) -> Operation {
    Operation::new(client, "x", Call::Read, start, Outcome::read(start + 5, Some(value.into())))
}

/// An acknowledged write of v1, then `operations`.
fn history(operations: &[Operation]) -> History {
    let mut history = History::new(TimeUnit::Microseconds);
    for operation in [&write("v1", 0, Outcome::ok(5))].into_iter().chain(operations) {
        history.push(operation.clone()).expect("a valid operation");
    }
    history
}

#[test]
fn each_pattern_has_its_sentence() {
    let delete = Operation::new("C1", "x", Call::Delete, 10, Outcome::ok(15));
    for (operations, sentence) in [
        (
            vec![write("v2", 10, Outcome::Unknown), read("C1", "v2", 20), read("C2", "v1", 30)],
            "C2 read v1 after C1 had already read v2.",
        ),
        (
            vec![write("v2", 10, Outcome::ok(15)), read("C1", "v1", 20)],
            "C1 read v1 after its own write of v2 had been acknowledged.",
        ),
        (
            vec![
                write("v2", 10, Outcome::ok(15)),
                write("v3", 11, Outcome::ok(14)),
                read("C2", "v2", 20),
                read("C2", "v3", 30),
            ],
            "C2 read v3 after it had already read v2, although the write of v3 had been acknowledged before both reads.",
        ),
        (
            vec![
                write("v2", 10, Outcome::Unknown),
                write("v3", 11, Outcome::Unknown),
                read("C2", "v3", 20),
                read("C2", "v2", 30),
                read("C2", "v3", 40),
            ],
            "C2 read v2 after it had already read v3, and then C2 read v3.",
        ),
        (vec![delete, read("C2", "v1", 20)], "C2 read v1 after the deletion had been acknowledged."),
        (vec![read("C2", "v9", 20)], "C2 read v9, which nobody had written."),
        (vec![read("C2", "v2", 20), write("v2", 30, Outcome::ok(35))], "C2 read v2 before the write of v2 began."),
        (
            vec![write("v2", 10, Outcome::Failed(15.into())), read("C2", "v2", 20)],
            "C2 read v2, but the write of v2 failed.",
        ),
    ] {
        assert_eq!(check(&history(&operations)).sentence(), sentence);
    }
}

#[test]
fn a_dirty_read_is_a_rolled_back_read() {
    let unknown = write("v2", 10, Outcome::Unknown);
    let report = check(&history(&[unknown.clone(), read("C2", "v2", 20), read("C2", "v1", 30)]));
    let kinds: Vec<_> = report.anomalies().map(|anomaly| (anomaly.read, anomaly.kind)).collect();
    assert_eq!(kinds, [(2, AnomalyKind::RolledBackRead), (3, AnomalyKind::MonotonicReads)]);
    assert_eq!(report.holds(Level::ReadYourWrites), Answer::Yes);

    let report = check(&history(&[unknown.with_rolled_back(true), read("C2", "v2", 20)]));
    assert_eq!(report.holds(Level::Linearizable), Answer::Yes);
    assert_eq!(report.keys[0].anomalies[0].sentence, "C2 read v2, but the write of v2 was later rolled back.");
}

#[test]
fn the_return_to_the_newest_value_is_no_second_anomaly() {
    let reads = [("v2", 20), ("v1", 30), ("v2", 40)].map(|(value, at)| read("C2", value, at));
    let report = check(&history(&[&[write("v2", 10, Outcome::ok(15))][..], &reads].concat()));
    let went_back = report.anomalies().filter(|anomaly| anomaly.kind == AnomalyKind::MonotonicReads);
    let sentences: Vec<&str> = went_back.map(|anomaly| anomaly.sentence.as_str()).collect();
    assert_eq!(sentences, ["C2 read v1 after it had already read v2."]);
}

#[test]
fn a_missing_value_violates_the_session_guarantees_of_a_client_that_knew_it() {
    for (client, expected) in
        [("C1", [Answer::No, Answer::Yes]), ("C2", [Answer::Yes, Answer::No]), ("C3", [Answer::Yes, Answer::Yes])]
    {
        let not_found = Operation::new(client, "x", Call::Read, 20, Outcome::read(25, None));
        let mut history = history(&[read("C2", "v1", 10), not_found]);
        history.set_initial("x", "v0".into());
        let report = check(&history);
        assert_eq!([Level::ReadYourWrites, Level::MonotonicReads].map(|level| report.holds(level)), expected);
    }
}

#[test]
fn a_write_that_was_read_is_older_than_the_writes_that_begin_later() {
    let slow = Operation::new("C2", "x", Call::Write("B".into()), 10, Outcome::ok(100));
    let report = check(&history(&[slow, read("C1", "B", 20), write("A", 30, Outcome::ok(40)), read("C1", "B", 50)]));
    assert_eq!(
        [Level::ReadYourWrites, Level::MonotonicReads].map(|level| report.holds(level)),
        [Answer::No, Answer::Yes]
    );
    assert_eq!(report.keys[0].anomalies[0].sentence, "C1 read B after its own write of A had been acknowledged.");
}

#[test]
fn a_session_guarantee_without_a_proof_is_unknown() {
    assert_eq!(check(&history(&[read("C1", "v9", 20)])).holds(Level::ReadYourWrites), Answer::Unknown);
    let writes = ["a", "b", "a", "b"].map(|value| write(value, 10, Outcome::ok(100)));
    let reads = [("a", 20), ("b", 30), ("a", 40), ("b", 50), ("a", 60)].map(|(value, at)| read("C2", value, at));
    assert_eq!(check(&history(&[&writes[..], &reads].concat())).holds(Level::MonotonicReads), Answer::Unknown);
}

#[test]
fn equal_moments_are_concurrent_unless_a_sequence_orders_them() {
    let mut operations = [write("v2", 10, Outcome::ok(20)), read("C2", "v1", 20)];
    assert_eq!(check(&history(&operations)).holds(Level::Linearizable), Answer::Yes);
    operations[1].invoked = HistoryTime::new(20, 1);
    assert_eq!(check(&history(&operations)).holds(Level::Linearizable), Answer::No);
}

#[test]
fn labels_are_shown_but_not_compared() {
    let labelled = Operation::new("C1", "x", Call::Write(Value::new("17").with_label("v1")), 10, Outcome::ok(15));
    let report = check(&history(&[labelled, read("C2", "v1", 20)]));
    assert_eq!(report.sentence(), "C2 read v1 after the write of v1 had been acknowledged.");
}

#[test]
fn impossible_operations_are_refused() {
    assert_eq!(History::default().push(write("v1", 9, Outcome::ok(8))), Err(InvalidOperation::EndsBeforeStart));
    assert_eq!(History::default().push(write("v1", 1, Outcome::read(2, None))), Err(InvalidOperation::WrongOutcome));
}

#[test]
fn svg_escapes_outside_text() {
    let history = history(&[read("<b>&\u{1}", "</text>", 20)]);
    let svg = Picture::new(&history, &check(&history).keys[0], &View::default()).to_svg();
    assert!(
        svg.contains("<title>&lt;b&gt;&amp;\u{fffd} read &lt;/text&gt;, which nobody had written.</title>"),
        "{svg}"
    );
    assert!(!svg.contains("<b>") && !svg.contains('\u{1}') && svg.contains("✗ read → "));
}

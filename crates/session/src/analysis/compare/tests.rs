//! Comparisons whose results can be worked out in advance.

use std::sync::Arc;

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;

use super::*;

/// Two writes in a row, and then the primary is killed. With a window of 1, the second write waits for the first.
/// Without acks, the first needs only the primary's disk, so the second is acknowledged before any replica has it.
const TWO_WRITES_AND_A_KILL: &str = r#"
version = 1
title = "Two writes and a kill"
teaches = "What an ack is worth."
story = "Two writes in a row, then the primary is killed."
invitation = "Compare it."
until = "2 s"
[policy]
acks = "none"
[[files]]
name = "notes.txt"
text = "one"
[[at]]
time = "100 ms"
write = { file = "notes.txt", text = "two" }
[[at]]
time = "101 ms"
write = { file = "notes.txt", text = "three" }
[[at]]
time = "130 ms"
kill = "S1"
[[at]]
time = "1 s"
restart = "S1"
"#;

fn scenario(settings: &[(&str, &str)]) -> Arc<Scenario> {
    let mut scenario = Scenario::parse("two-writes.toml", TWO_WRITES_AND_A_KILL).unwrap();
    for (key, value) in settings {
        scenario = scenario.set(key, value).unwrap();
    }
    Arc::new(scenario)
}

fn run(settings: &[(&str, &str)], seed: u64) -> Contender {
    Contender::new("run", Session::new(&scenario(settings), seed))
}

fn compared(a: Contender, b: Contender) -> Comparison {
    let length = Comparison::usual_length(a.session(), b.session());
    let mut comparison = Comparison::new(a, b, length);
    while comparison.step().is_some() {}
    comparison
}

fn none_and_all() -> Comparison {
    compared(run(&[], 61), run(&[("protocol.acks", "all")], 61))
}

fn row(rows: &[OutcomeRow], key: &str) -> OutcomeRow {
    rows.iter().find(|row| row.key == key).unwrap_or_else(|| panic!("no row {key} in {rows:?}")).clone()
}

#[test]
fn asynchronous_replication_loses_a_write_and_synchronous_does_not() {
    let comparison = none_and_all();
    let rows = comparison.outcome_at_end();
    let lost = row(&rows, "lost");
    assert_eq!((lost.a, lost.b, lost.judgement), (Measure::Count(1), Measure::Count(0), Judgement::Better));
    assert_eq!(lost.delta_shown(), "−1");
    let writes = row(&rows, "writesOk");
    assert_eq!(writes.a, Measure::Of(2, 2), "without acks both writes are acknowledged");
    assert_ne!(writes.b, Measure::Of(2, 2), "with acks the second one is still pending when S1 is killed");
    assert_eq!(writes.judgement, Judgement::Worse);
    let fresh = row(&rows, "freshCopies");
    assert_eq!((fresh.a, fresh.label.as_str()), (Measure::Of(0, 3), "Fresh copies of notes.txt"));
    assert_eq!((fresh.b, fresh.judgement), (Measure::Of(3, 3), Judgement::Better));
    assert!(
        comparison.summary().starts_with("A loses 1 acknowledged file, and B loses none."),
        "{}",
        comparison.summary()
    );
    // Both runs have the same failover, since the same seed gives the same latencies.
    assert_eq!(row(&rows, "promotions").judgement, Judgement::Same);
    assert_eq!(comparison.epochs(Side::A).len(), 2);
}

#[test]
fn a_situation_names_the_worst_problem_at_its_time() {
    let mut comparison = none_and_all();
    let Situation { mood, verdict, sentence, .. } = comparison.situation_at_end(Side::A).unwrap().clone();
    assert_eq!((mood, verdict.as_str()), (Mood::Bad, "notes.txt lost"));
    assert!(sentence.contains("v3") && sentence.contains("the disk of S1 was lost"), "{sentence}");
    comparison.seek(Span::from_millis(135));
    let Situation { mood, sentence, detail, .. } = comparison.situation(Side::B);
    assert_eq!(mood, Mood::Waiting);
    assert_eq!(sentence, "2 writes are still waiting for an ack.");
    assert!(detail.starts_with("At this moment, the primary S1 is down"), "{detail}");
    comparison.seek(Span::from_millis(50));
    for side in Side::BOTH {
        let situation = comparison.situation(side);
        assert_eq!((situation.mood, situation.verdict.as_str()), (Mood::Good, "notes.txt safe"), "{situation:?}");
    }
}

#[test]
fn the_runs_diverge_when_the_second_write_waits_for_the_acks_of_the_first() {
    let comparison = none_and_all();
    let first = comparison.first_difference().unwrap();
    // Nothing depends on acks until a write reaches the primary.
    assert!(first.at > Span::from_millis(100) && first.at < Span::from_millis(130), "{first:?}");
    assert!(first.a.as_ref().unwrap().sentence.contains("has not finished"), "{first:?}");
    assert!(first.b.as_ref().unwrap().sentence.contains("needs 2 more acks"), "{first:?}");
    // Planned commands happen at the same time in both runs.
    let kill =
        comparison.told(Side::A).iter().find(|happening| happening.sentence.starts_with("S1 was killed")).unwrap();
    assert!(!comparison.is_difference(Side::A, kill));
    assert_eq!(comparison.like(Side::A, kill).map(|like| like.at), Some(kill.at));
    let loss = comparison.told(Side::A).iter().find(|happening| happening.landmark == Some(Landmark::Loss)).unwrap();
    assert_eq!((loss.at, comparison.like(Side::A, loss)), (kill.at, None), "the kill makes the loss certain");
    assert!(comparison.is_difference(Side::A, loss));
    assert!(comparison.told(Side::B).iter().all(|happening| happening.landmark != Some(Landmark::Loss)));
}

#[test]
fn differences_can_be_traversed_in_both_directions() {
    let comparison = none_and_all();
    let first = comparison.first_difference().unwrap().at;
    assert_eq!(comparison.next_difference(Span::ZERO), Some(first));
    let mut moments = vec![first];
    while let Some(next) = comparison.next_difference(*moments.last().unwrap()) {
        assert!(next > *moments.last().unwrap());
        moments.push(next);
    }
    let mut back = vec![*moments.last().unwrap()];
    while let Some(before) = comparison.previous_difference(*back.last().unwrap()) {
        back.push(before);
    }
    back.reverse();
    assert_eq!(back, moments);
    assert!(moments.len() > 2, "{moments:?}");
}

#[test]
fn a_run_compared_with_itself_has_no_differences() {
    for settings in [&[][..], &[("protocol.acks", "all")]] {
        let comparison = compared(run(settings, 7), run(settings, 7));
        assert_eq!(comparison.first_difference(), None);
        assert_eq!(comparison.next_difference(Span::ZERO), None);
        assert_eq!(comparison.setup().different, []);
        assert_eq!(comparison.setup().difference(), "nothing");
        for row in comparison.outcome_at_end() {
            assert_eq!((row.a, row.judgement), (row.b, Judgement::Same), "{row:?}");
        }
    }
}

#[test]
fn swapped_worlds_mirror_every_judgement() {
    let comparison = none_and_all();
    let swapped = compared(run(&[("protocol.acks", "all")], 61), run(&[], 61));
    let rows = comparison.outcome_at_end();
    let mirrored = swapped.outcome_at_end();
    assert_eq!(rows.len(), mirrored.len());
    assert!(rows.iter().any(|row| row.judgement == Judgement::Better));
    assert!(rows.iter().any(|row| row.judgement == Judgement::Worse));
    for (row, other) in rows.iter().zip(&mirrored) {
        assert_eq!((row.key, row.a, row.b), (other.key, other.b, other.a));
        assert_eq!(row.judgement.mirrored(), other.judgement, "{row:?}");
    }
    let first = comparison.first_difference().unwrap();
    let other = swapped.first_difference().unwrap();
    assert_eq!((first.at, &first.a, &first.b), (other.at, &other.b, &other.a));
}

#[test]
fn only_settings_with_an_effect_count_as_differences() {
    let setup = |settings: &[(&str, &str)], seed| compared(run(&[], 61), run(settings, seed)).setup().clone();
    let acks = setup(&[("protocol.acks", "all")], 61);
    let contrast = Contrast { key: "protocol.acks".to_owned(), a: "none".to_owned(), b: "all".to_owned() };
    assert_eq!(acks.different, [contrast]);
    assert_eq!(acks.labels(), Some(["acks = none".to_owned(), "acks = all".to_owned()]));
    assert_eq!(acks.same[0].what, "seed 61");
    assert!(acks.same.iter().any(|same| same.what == "plan" && same.detail.starts_with("4 steps")), "{acks:?}");
    // Setting a key to its default changes nothing.
    assert_eq!(setup(&[("protocol.window", "1")], 61).different, []);
    let window = setup(&[("protocol.window", "4")], 61);
    assert_eq!((window.different[0].a.as_str(), window.different[0].b.as_str()), ("1", "4"));
    let seed = setup(&[], 62);
    assert_eq!(seed.different, [Contrast { key: "seed".to_owned(), a: "61".to_owned(), b: "62".to_owned() }]);
}

#[test]
fn a_variation_gets_the_commands_of_the_run_at_the_same_times() {
    let mut session = Session::new(&scenario(&[]), 61);
    session.advance(session.start() + Span::from_millis(300));
    session.apply(Command::Kill { server: ServerId(2) }).unwrap();
    session.advance(session.start() + Span::from_millis(600));
    let changed = scenario(&[("protocol.acks", "all")]);
    let variation = Contender::like("changed", &changed, 61, &session);
    let comparison = compared(Contender::new("run", session.clone()), variation);
    assert_eq!(comparison.setup().different.len(), 1, "{:?}", comparison.setup());
    let is_kill = |happening: &&Happening| happening.sentence.starts_with("S2 was killed");
    for side in Side::BOTH {
        let kill = comparison.told(side).iter().find(is_kill).unwrap();
        assert_eq!(kill.at, Span::from_millis(300));
    }
    // In a cluster without S2, the command is skipped and counted.
    let small = Arc::new(scenario(&[]).set("cluster.zones", "[\"A\"]").unwrap());
    let comparison = compared(Contender::new("run", session.clone()), Contender::like("small", &small, 61, &session));
    assert_eq!(comparison.world(Side::B).skipped(), 1);
}

#[test]
fn finishing_early_reports_the_outcome_so_far() {
    let mut comparison = Comparison::new(run(&[], 61), run(&[("protocol.acks", "all")], 61), Span::from_millis(2_000));
    for _ in 0..5 {
        assert!(comparison.step().is_some());
    }
    assert_eq!(comparison.outcome_at_end(), []);
    comparison.finish();
    assert!(comparison.is_complete());
    assert_eq!(comparison.length(), Span::from_millis(100));
    assert_ne!(comparison.outcome_at_end(), []);
    assert!(comparison.step().is_none());
}

#[test]
fn the_time_without_a_primary_is_from_the_kill_to_the_new_primary() {
    let comparison = none_and_all();
    let is_new = |happening: &&Happening| happening.landmark == Some(Landmark::NewPrimary);
    let new = comparison.told(Side::A).iter().find(is_new).unwrap();
    let gap = Span::from_micros(new.at.as_micros() - 130_000);
    assert_eq!(row(&comparison.outcome_at_end(), "withoutPrimary").a, Measure::Span(gap));
}

#[test]
fn a_run_without_writes_has_no_latency_to_compare() {
    let (without_writes, _) = TWO_WRITES_AND_A_KILL.split_once("[[at]]").unwrap();
    let quiet = Arc::new(Scenario::parse("quiet.toml", without_writes).unwrap());
    let comparison = compared(Contender::new("quiet", Session::new(&quiet, 61)), run(&[], 61));
    let rows = comparison.outcome_at_end();
    for key in ["timeToOkP50", "longestGap"] {
        let row = row(&rows, key);
        assert_eq!((row.a, row.judgement), (Measure::Missing, Judgement::Neither), "{key}");
        assert_eq!((row.a.shown(), row.delta_shown()), ("–".to_owned(), "–".to_owned()), "{key}");
    }
}

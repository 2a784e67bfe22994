//! Disables each safety rule in turn, and expects a specific check to fail within 1,000 seeds.

use std::collections::BTreeSet;

use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};

use super::directed;
use super::failed::FAILED;
use super::options::{Family, Options};
use super::run::generate;
use super::verdicts;

const SEEDS_LIMIT: u64 = 1_000;
/// Mutations that only state machine tests detect: see `crates/engine/tests/protocol/`.
pub const BY_THE_STATE_MACHINE: [Mutation; 1] = [Mutation::KeepAcksOfLostDisk];
/// A mutation that random runs rarely trigger. [`verdicts`] has a short run for it.
pub const BY_A_VERDICT_TEST: Mutation = Mutation::LedgerIgnoresUndoneDeletions;

/// Mutations that random runs detect, each with the check that must fail. [`directed`] covers the others.
const DRAWN: [(Mutation, &str); 21] = [
    (Mutation::SkipFencing, "ack-means-what-it-says"),
    (Mutation::AckBeforeDisk, "ack-means-what-it-says"),
    (Mutation::PromoteStale, "acknowledged-is-kept"),
    (Mutation::PromoteOutsider, "acknowledged-is-kept"),
    (Mutation::ForgetTruncation, "replicas-converge"),
    (Mutation::ServeCorrupt, "corrupt-is-not-served"),
    (Mutation::LoseReplication, "comes-right-again"),
    (Mutation::LetInEarly, "acknowledged-is-kept"),
    (Mutation::IgnoreWindow, "the-window-holds"),
    (Mutation::AnswerWithoutAcks, "ack-means-what-it-says"),
    (Mutation::ForgetLostDisk, "promoted-for-a-cause"),
    (Mutation::DecideAlone, "acknowledged-is-kept"),
    (Mutation::RepeatTwice, "a-key-is-done-once"),
    (Mutation::KeepForever, "comes-right-again"),
    (Mutation::TrimEarly, "acknowledged-is-kept"),
    (Mutation::ForgetElection, "comes-right-again"),
    (Mutation::SkipRepair, "replicas-converge"),
    (Mutation::ForgetLeaving, "ack-means-what-it-says"),
    (Mutation::ElectUnasked, "promoted-for-a-cause"),
    (Mutation::FollowReplaced, A_DEBUG_ASSERTION),
    (Mutation::LedgerIgnoresCuts, verdicts::CHECK),
];
/// The rules of chains that random runs test. Only a state machine test shows that a new disk is refused: see `chain/tests.rs`.
const DRAWN_OF_CHAINS: [(Mutation, &str); 9] = [
    (Mutation::SkipFencing, "acknowledged-is-kept"),
    (Mutation::AckBeforeDisk, "ack-means-what-it-says"),
    (Mutation::ForgetTruncation, "replicas-converge"),
    (Mutation::ServeCorrupt, "corrupt-is-not-served"),
    (Mutation::LetInEarly, "acknowledged-is-kept"),
    (Mutation::AnswerWithoutAcks, "ack-means-what-it-says"),
    (Mutation::SkipRepair, "replicas-converge"),
    (Mutation::AnswerDirty, "reads-never-go-back"),
    (Mutation::LedgerIgnoresCuts, verdicts::CHECK),
];

/// The check's name for a mutation that trips one of the engine's own assertions.
const A_DEBUG_ASSERTION: &str = "a debug assertion";

/// The check that fails in a run with this mutation.
pub fn violation(options: &Options, mutation: Mutation) -> Option<&'static str> {
    break_on_purpose(Some(mutation));
    let outcome = std::panic::catch_unwind(|| generate(options).failure);
    break_on_purpose(None);
    outcome.map_or(Some(A_DEBUG_ASSERTION), |failure| failure.map(|failure| failure.invariant))
}

/// The family in which the check failed, and the number of seeds that it took.
fn caught(families: [Family; 3], mutation: Mutation, by: &str) -> Option<(Family, u64)> {
    for seed in 0..SEEDS_LIMIT {
        for family in families {
            let options = Options::draw(family, seed);
            // A run that also fails without the mutation proves nothing.
            if violation(&options, mutation) == Some(by) && generate(&options).failure.is_none() {
                return Some((family, seed + 1));
            }
        }
    }
    None
}

#[test]
#[ignore = "slow"]
fn regression_seeds_fail_without_their_rule() {
    let mut wrong = Vec::new();
    for (family, seed, needed) in FAILED {
        let Some((mutation, by)) = needed else { continue };
        let found = violation(&Options::draw(family, seed), mutation);
        if found != Some(by) {
            wrong.push(format!("{} {seed} without {mutation:?}: {found:?} and not {by}", family.name()));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_directed_run_needs_its_rule() {
    let mut wrong = Vec::new();
    for run in directed::runs() {
        let mutation = run.mutation;
        let noticed_by = run.noticed_by;
        if let Some(violation) = run.violation(None) {
            wrong.push(format!("{mutation:?}: with the rule in place {violation:?}"));
        }
        match run.violation(Some(mutation)) {
            Some((check, _)) if check == noticed_by => println!("| `{mutation:?}` | `{check}` | directed | 1 |"),
            violation => wrong.push(format!("{mutation:?}: {noticed_by} should complain, and not {violation:?}")),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_mutation_has_a_check() {
    let directed = directed::runs().into_iter().map(|run| run.mutation);
    let drawn = DRAWN.into_iter().chain(DRAWN_OF_CHAINS).map(|(mutation, _)| mutation);
    let seen: BTreeSet<Mutation> =
        directed.chain(drawn).chain(BY_THE_STATE_MACHINE).chain([BY_A_VERDICT_TEST]).collect();
    assert_eq!(seen, Mutation::OF_PRIMARIES.iter().chain(Mutation::OF_LEDGER).copied().collect());
}

#[test]
#[ignore = "long: `cargo xtask test --deep` runs it"]
fn every_mutation_is_detected() {
    let mut unnoticed = Vec::new();
    let only = std::env::var("REPLICARIUM_RULE").ok();
    let of_chains = [Family::ChainsCrashes, Family::ChainsDisks, Family::ChainsAnything];
    let all = [(&DRAWN[..], [Family::Crashes, Family::Disks, Family::Anything]), (&DRAWN_OF_CHAINS[..], of_chains)];
    for (breakages, families) in all {
        let is_asked_for =
            |(mutation, _): &&(Mutation, _)| only.as_ref().is_none_or(|only| *only == format!("{mutation:?}"));
        for (mutation, by) in breakages.iter().filter(is_asked_for) {
            if let Some((family, seeds)) = caught(families, *mutation, by) {
                println!("| `{mutation:?}` | `{by}` | {} | {seeds} |", family.name());
            } else {
                unnoticed.push((mutation, families));
            }
        }
    }
    assert!(unnoticed.is_empty(), "nobody noticed {unnoticed:?}");
}

//! Disables each safety rule of quorums and erasure coding in turn, and expects a specific check to fail.

use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};

use super::erasure::{OVERWRITES, even_split, interrupted_commit};
use super::quorum::{CARTS, LEVELS};
use crate::model::Failure;
use crate::trial::{Draw as _, Trial as _};

const SEEDS_LIMIT: u64 = 1_000;

type Family = fn(u64) -> Result<(), Failure>;

fn carts(seed: u64) -> Result<(), Failure> {
    CARTS.draw(seed).generate().failure.map_or(Ok(()), Err)
}

fn levels(seed: u64) -> Result<(), Failure> {
    LEVELS.draw(seed).generate().failure.map_or(Ok(()), Err)
}

fn overwrites(seed: u64) -> Result<(), Failure> {
    OVERWRITES.draw(seed).generate().failure.map_or(Ok(()), Err)
}

const RULES: [(Mutation, Family, &str); 16] = [
    (Mutation::ShortWriteQuorum, levels, "ack-means-what-it-says"),
    (Mutation::ShortReadQuorum, levels, "quorums-overlap"),
    (Mutation::StoreAckBeforeDisk, carts, "ack-means-what-it-says"),
    (Mutation::ShortWriteQuorum, carts, "ack-means-what-it-says"),
    (Mutation::ShortReadQuorum, carts, "quorums-overlap"),
    (Mutation::DropSibling, carts, "acknowledged-is-kept"),
    (Mutation::DropHintEarly, carts, "ack-means-what-it-says"),
    (Mutation::SkipMerkleChild, carts, "replicas-converge"),
    (Mutation::ServeCorrupt, carts, "corrupt-is-not-served"),
    (Mutation::StoreAckBeforeDisk, overwrites, "ack-means-what-it-says"),
    (Mutation::MixVersions, overwrites, "reads-are-whole"),
    (Mutation::ServeCorrupt, overwrites, "reads-are-whole"),
    (Mutation::OverwriteInPlace, overwrites, "acknowledged-is-kept"),
    (Mutation::IgnorePromise, overwrites, "acknowledged-is-kept"),
    (Mutation::SkipWriteBack, interrupted_commit, "linearizable"),
    (Mutation::CommitWithHalf, even_split, "one-side-commits"),
];

#[test]
#[ignore = "slow"]
fn each_disabled_rule_fails_its_check() {
    assert!(Mutation::OF_LEADERLESS.iter().all(|rule| RULES.iter().any(|(listed, ..)| listed == rule)));
    let mut unnoticed = Vec::new();
    for (rule, family, check) in RULES {
        break_on_purpose(Some(rule));
        let mut others = std::collections::BTreeSet::new();
        let violations = (0..SEEDS_LIMIT).filter_map(|seed| Some((seed, family(seed).err()?.invariant)));
        match violations.inspect(|(_, found)| others.extend([*found])).find(|(_, found)| *found == check) {
            Some((seed, _)) => println!("{rule:?}: {check} with seed {seed}"),
            None => unnoticed.push(format!("{rule:?}: not {check}, but {others:?}")),
        }
        break_on_purpose(None);
    }
    assert!(unnoticed.is_empty(), "{}", unnoticed.join("\n"));
}

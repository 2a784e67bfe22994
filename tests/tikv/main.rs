//! A differential test: the same random script runs on our Raft and on the `raft` crate of `TiKV`. After every step each
//! server must have the same term, leadership, log and commit index in both.
//!
//! The two send different messages to replicate a log, so a step names links and runs until no message is left:
//!
//! - **Election.** One or two servers time out. Vote requests and replies travel in the same order in both, and each
//!   directed link delivers or loses them. The winner's first appends are lost.
//! - **Replication.** A leader, perhaps a deposed one, takes some proposals. Then it exchanges appends and two heartbeats
//!   with each follower that the step names, one follower at a time. The second heartbeat carries the commit index.
//!   Messages to the other followers are lost.
//! - **Crash** and **restart**. Disks sync at once, so a crash loses only volatile state.
//!
//! Where Raft leaves a choice and the two choose differently, the adapters remove the difference:
//!
//! - We answer every request from an earlier term. `TiKV` answers only with pre-vote on, and never a real vote request.
//!   Our extra replies are lost.
//! - Our servers refuse pre-votes while they know a live leader, which `TiKV` ties to check-quorum. Check-quorum is off,
//!   our clock jumps past the election timeout before each input, and pre-vote requests to a leader are lost.
//! - `TiKV` stores its commit index and spreads it in vote messages. It is cleared in both places.
#![cfg(target_os = "linux")]

mod cluster;
mod ours;
mod script;
#[path = "../../crates/engine/examples/elections/server.rs"]
mod server;
mod theirs;

use replicarium_engine::replication::raft::Settings;
use replicarium_engine::sim::{Purpose, Streams};

use cluster::{Cluster, State};
use ours::Ours;
use script::Step;
use theirs::Theirs;

const SEEDS: u64 = 16;
const STEPS: usize = 100;

/// What the scripts exercised.
#[derive(Debug, Default)]
struct Coverage {
    elections_won: usize,
    entries_overwritten: usize,
    entries_committed: u64,
    restarts: usize,
}

impl Coverage {
    fn count(&mut self, step: &Step, before: &[State], after: &[State]) {
        for (old, new) in before.iter().zip(after) {
            self.elections_won += usize::from(new.is_leader && !old.is_leader);
            self.entries_overwritten += old.log.len() - old.log.iter().zip(&new.log).filter(|(a, b)| a == b).count();
        }
        self.restarts += usize::from(matches!(step, Step::Restart(_)));
    }
}

/// Runs one script, and describes the first disagreement.
fn compare(seed: u64, size: usize, settings: Settings, coverage: &mut Coverage) -> Result<(), String> {
    let mut random = Streams::new(seed).stream(Purpose::Chaos, (size as u64, settings.pre_vote.into()));
    let mut ours = Cluster::new((0..size).map(|server| Ours::new(server, size, settings)));
    let mut theirs = Cluster::new((0..size).map(|server| Theirs::new(server, size, settings.pre_vote)));
    let mut before = theirs.states();
    let mut committed = 0;
    for number in 0..STEPS {
        let step = Step::draw(&mut random, &before);
        ours.run(&step);
        theirs.run(&step);
        let actual = ours.states();
        let expected = theirs.states();
        if actual != expected {
            return Err(format!(
                "seed {seed}, step {number}: {step:?}\nbefore: {before:?}\nours:   {actual:?}\ntheirs: {expected:?}"
            ));
        }
        coverage.count(&step, &before, &expected);
        committed = expected.iter().map(|state| state.commit_index).fold(committed, u64::max);
        before = expected;
    }
    coverage.entries_committed += committed;
    Ok(())
}

fn settings(seed: u64, pre_vote: bool) -> Settings {
    Settings {
        pre_vote,
        quick_start: false,
        check_quorum: false,
        snapshot_after: 10 * STEPS,
        entries_per_append: if seed.is_multiple_of(2) { 2 } else { 64 },
        ..Settings::default()
    }
}

fn assert_agreement(size: usize, pre_vote: bool) {
    let mut coverage = Coverage::default();
    let seeds = std::env::var("REPLICARIUM_SEEDS").map_or(SEEDS, |seeds| seeds.parse().expect("a number of seeds"));
    for seed in 0..seeds.max(SEEDS) {
        if let Err(disagreement) = compare(seed, size, settings(seed, pre_vote), &mut coverage) {
            panic!("{disagreement}");
        }
    }
    println!("{size} servers, pre-vote {pre_vote}: {coverage:?}");
    let Coverage { elections_won, entries_overwritten, entries_committed, restarts } = coverage;
    assert!(
        elections_won >= 150 && entries_overwritten >= 60 && entries_committed >= 300 && restarts >= 100,
        "the scripts exercise too little: {coverage:?}"
    );
}

fn assert_disagreement(break_rule: fn(&mut Settings)) {
    let disagrees = |seed| {
        let mut settings = settings(seed, false);
        break_rule(&mut settings);
        compare(seed, 3, settings, &mut Coverage::default()).is_err()
    };
    assert!((0..SEEDS).any(disagrees), "no script noticed the broken rule");
}

#[test]
fn three_servers_agree() {
    assert_agreement(3, false);
}

#[test]
fn five_servers_agree() {
    assert_agreement(5, false);
}

#[test]
fn three_servers_agree_with_pre_vote() {
    assert_agreement(3, true);
}

#[test]
fn five_servers_agree_with_pre_vote() {
    assert_agreement(5, true);
}

#[test]
fn they_disagree_without_the_election_restriction() {
    assert_disagreement(|settings| settings.election_restriction = false);
}

#[test]
fn they_disagree_if_logs_are_compared_by_length() {
    assert_disagreement(|settings| settings.compare_last_term = false);
}

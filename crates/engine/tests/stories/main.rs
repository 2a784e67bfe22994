//! Tries every short sequence of ordinary actions on one file, and checks the [`rules`] after each.
//!
//! The search is breadth-first, so the first story that breaks a rule is a shortest one. A story is skipped if an earlier
//! one has reached the same [`state`]. `REPLICARIUM_ACTIONS` sets the length of the stories.
//!
//! A story starts from one adjustable file, on one server or on all, in a cluster of three servers or of four in two
//! zones. The actions are write, delete, add or drop a copy, move a copy, kill, crash, restart, cut off, heal, add or
//! remove a server, back up and restore. Each comes either at once or after the cluster has settled. Two states count
//! as the same if they differ only in names, timers and version numbers.
#![cfg(not(target_arch = "wasm32"))]

mod action;
mod rules;
mod state;
mod story;

use std::collections::BTreeMap;

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Placement;

use action::Action;
use rules::Violation;
use state::State;
use story::Story;

/// The zone of each server.
const CLUSTERS: [&[u8]; 2] = [&[0, 1, 2], &[0, 0, 1, 1]];
const FIRST_COPIES: [Placement; 2] = [Placement::OneServer(ServerId(1)), Placement::EveryServer];

/// How many stories are shown for each violation.
const EXAMPLES: usize = 6;

/// A story that more actions follow.
struct Prefix {
    story: Story,
    /// Whether the file is available if none does.
    ends_available: bool,
}

#[derive(Default)]
struct Search {
    /// For each state, whether the file ends up available.
    seen: BTreeMap<State, bool>,
    violations: BTreeMap<Violation, Vec<String>>,
}

impl Search {
    fn extend(&mut self, prefix: &Prefix, longer: &mut Vec<Prefix>) {
        for action in Action::all(&prefix.story) {
            let Some(story) = prefix.story.with(action) else { continue };
            let ends_available = self.visit(&story, longer);
            if action.is_maintenance()
                && prefix.ends_available
                && !ends_available
                && !rules::is_restore_abandoned(&story)
            {
                self.report(Violation::MaintenanceCausesOutage, &story);
            }
        }
    }

    /// Checks a story whose state is new, and keeps it both as it is and settled. Returns whether it ends available.
    fn visit(&mut self, story: &Story, longer: &mut Vec<Prefix>) -> bool {
        let state = State::of(story);
        if let Some(ends_available) = self.seen.get(&state) {
            return *ends_available;
        }
        let ends_available = if story.is_settled() { self.check(story) } else { self.visit(&story.settled(), longer) };
        self.seen.insert(state, ends_available);
        longer.push(Prefix { story: story.clone(), ends_available });
        ends_available
    }

    fn check(&mut self, story: &Story) -> bool {
        let probe = story.probe();
        if let Err(violation) = rules::check(story, probe) {
            self.report(violation, story);
        }
        probe.is_available()
    }

    fn report(&mut self, violation: Violation, story: &Story) {
        self.violations.entry(violation).or_default().push(story.text.clone());
    }
}

fn enumerate(name: &str) {
    let protocol = ProtocolKind::for_files(name).expect("the protocol exists");
    let asked = std::env::var("REPLICARIUM_ACTIONS").map(|number| number.parse().expect("the variable is a number"));
    let length = asked.unwrap_or(if std::env::var_os("REPLICARIUM_DEEP").is_some() { 4 } else { 3 });
    let mut search = Search::default();
    let mut prefixes = Vec::new();
    for zones in CLUSTERS {
        for copies in FIRST_COPIES {
            assert!(search.visit(&Story::new(protocol, zones, copies), &mut prefixes));
        }
    }
    for actions in 1..=length {
        for prefix in std::mem::take(&mut prefixes) {
            search.extend(&prefix, &mut prefixes);
            if actions == length {
                prefixes.clear();
            }
        }
    }
    println!("{name}: {} states", search.seen.len());
    for (violation, stories) in &search.violations {
        println!("{violation:?} after {} stories, such as:", stories.len());
        stories.iter().take(EXAMPLES).for_each(|story| println!("    {story}"));
    }
    assert!(search.violations.is_empty());
}

/// A story on three servers, which settles after each group of actions.
fn tell(protocol: &str, first: Placement, groups: &[&[Action]]) -> Story {
    let mut story = Story::new(ProtocolKind::for_files(protocol).expect("the protocol exists"), CLUSTERS[0], first);
    for actions in groups {
        story = actions.iter().fold(story, |story, action| story.with(*action).expect("the action is valid")).settled();
    }
    story
}

#[test]
fn a_leaving_server_stays_while_it_may_have_the_last_copy() {
    let [s1, s2, s3] = [1, 2, 3].map(ServerId);
    let groups: [&[Action]; 3] = [&[Action::Kill(s1)], &[Action::Remove(s3)], &[Action::Kill(s2), Action::Crash(s3)]];
    for protocol in ["primary-replica", "chain"] {
        let story = tell(protocol, Placement::EveryServer, &groups);
        assert!(!story.is_lost(), "{protocol}");
        assert_eq!(rules::check(&story, story.probe()), Ok(()), "{protocol}");
    }
}

#[test]
fn a_change_that_restores_the_majority_ends_before_the_next_one() {
    let [s1, s2, s3] = [1, 2, 3].map(ServerId);
    for actions in [
        [Action::MoreCopies, Action::Kill(s2), Action::Remove(s3)],
        [Action::FewerCopies, Action::CutOff(s2), Action::MoveCopy(s2)],
        [Action::MoveCopy(s1), Action::Kill(s2), Action::MoveCopy(s3)],
    ] {
        let story = tell("raft", Placement::OneServer(s1), &[&[Action::MoreCopies], &actions]);
        assert!(story.probe().is_available(), "{}", story.text);
    }
}

#[test]
#[ignore = "slow"]
fn every_short_story_under_primary_replica() {
    enumerate("primary-replica");
}

#[test]
#[ignore = "slow"]
fn every_short_story_in_a_chain() {
    enumerate("chain");
}

#[test]
#[ignore = "slow"]
fn every_short_story_under_raft() {
    enumerate("raft");
}

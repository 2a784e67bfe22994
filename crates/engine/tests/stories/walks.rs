//! Seeded walks of 6 to 12 actions on two files. They add disk faults, single cut links and frozen servers, and their
//! waits end halfway through a copy or a failover.

use std::collections::BTreeMap;

use replicarium_engine::sim::{Purpose, Stream, Streams};

use crate::action::Action;
use crate::replay::{Failure, replay};
use crate::start::{Family, Start};
use crate::story::Story;
use crate::{Failures, setting};

fn pick<'a, T>(random: &mut Stream, choices: &'a [T]) -> &'a T {
    &choices[usize::try_from(random.below(choices.len() as u64)).expect("it is small")]
}

/// Each kind of action is equally likely, however many servers or links it can name.
fn draw_action(random: &mut Stream, story: &Story) -> Action {
    let mut kinds: BTreeMap<String, Vec<Action>> = BTreeMap::new();
    for action in Action::all(story) {
        let kind = action.to_string().chars().take_while(char::is_ascii_alphabetic).collect();
        kinds.entry(kind).or_default().push(action);
    }
    let kinds: Vec<Vec<Action>> = kinds.into_values().collect();
    let kind = pick(random, &kinds);
    *pick(random, kind)
}

fn draw_walk(family: Family, seed: u64) -> Story {
    let random = &mut Streams::new(seed).stream(Purpose::Exercise, (0, 0));
    let mut story = Story::new(Start {
        protocol: family.protocol,
        zones: pick::<&str>(random, &family.clusters()),
        copies: pick::<&str>(random, family.pairs_of_files()),
        is_quiet: random.below(2) == 0,
        seed,
        is_traced: false,
    });
    for _ in 0..6 + random.below(7) {
        story = loop {
            if let Some(next) = story.with(draw_action(random, &story)) {
                break next;
            }
        };
        let wait = match random.below(4) {
            0 => continue,
            1 => Action::Wait(1 + random.below(100)),
            2 => Action::Wait(100 + random.below(500)),
            _ => Action::Settle,
        };
        story = story.with(wait).expect("time always passes");
    }
    story
}

/// Leaves out each action that the failure doesn't need.
fn shrink(mut failure: Box<Failure>) -> Box<Failure> {
    let mut place = 0;
    while place < failure.story.actions.len() {
        let mut fewer = failure.story.actions.clone();
        fewer.remove(place);
        match replay(failure.story.start, &fewer) {
            Err(shorter) if shorter.violation == failure.violation && shorter.story.actions.len() <= fewer.len() => {
                failure = shorter;
            }
            _ => place += 1,
        }
    }
    failure
}

fn walk(family: Family) -> Failures {
    let first = setting("REPLICARIUM_FIRST_WALK", 0, 0);
    let mut failures = Failures::default();
    for seed in first..first + setting("REPLICARIUM_WALKS", 15, 2_000) {
        let walk = draw_walk(family, seed);
        if let Err(failure) = replay(walk.start, &walk.actions).map_err(shrink) {
            failures.report(failure.violation, &failure.story);
        }
    }
    failures
}

#[test]
#[ignore = "slow"]
fn seeded_walks_keep_the_rules() {
    crate::check_each_family(walk);
}

//! Counts how often each safety rule affects a run. A rule that never does is untested, unless it has a state machine
//! test.

use replicarium_engine::replication::mutation::{Mutation, times_decided};

use super::mutations::{BY_A_VERDICT_TEST, BY_THE_STATE_MACHINE};
use super::options::{Family, Options};
use super::run::generate;
use super::seeds::number_from_environment;

/// How often a rule took effect, in how many runs, and the family with the most such runs.
#[derive(Clone, Copy, Default)]
struct Count {
    times: u64,
    runs: u64,
    most: Option<(u64, Family)>,
}

#[test]
#[ignore = "long: `cargo xtask test --deep` runs it"]
fn each_rule_is_needed_in_some_run() {
    let seeds = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(100);
    let rules = Mutation::OF_PRIMARIES;
    let mut counts = vec![Count::default(); rules.len()];
    for family in Family::ALL {
        let mut runs = vec![0; rules.len()];
        for seed in 0..seeds {
            let before: Vec<u64> = rules.iter().copied().map(times_decided).collect();
            generate(&Options::draw(family, seed));
            for (index, mutation) in rules.iter().copied().enumerate() {
                let times = times_decided(mutation) - before[index];
                counts[index].times += times;
                runs[index] += u64::from(times > 0);
            }
        }
        for (count, runs) in counts.iter_mut().zip(runs) {
            count.runs += runs;
            count.most = count.most.max(Some((runs, family)));
        }
    }
    println!("{} runs\n| rule | decided | in runs | most in |", seeds * Family::ALL.len() as u64);
    for (mutation, Count { times, runs, most }) in rules.iter().zip(&counts) {
        let family = most.map_or("", |(_, family)| family.name());
        println!("| `{mutation:?}` | {times} | {runs} | {family} |");
    }
    let is_unneeded = |(rule, count): &(Mutation, Count)| {
        count.times == 0 && !BY_THE_STATE_MACHINE.contains(rule) && *rule != BY_A_VERDICT_TEST
    };
    let never: Vec<Mutation> = rules.iter().copied().zip(counts).filter(is_unneeded).map(|(rule, _)| rule).collect();
    assert!(never.is_empty(), "no run needed {never:?}");
}

//! Chooses the seeds to run: a fixed number, a single one, or as many as time allows.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant, SystemTime};

use replicarium_session::Session;

use super::observer::Observer;
use super::options::Family;
use super::shrink::shrink;
use super::trial::{Draw, Trial};
use super::{claims, scenario_file, scripted};

/// A long run stops after this many failures.
const FAILURES_LIMIT: u64 = 20;

/// Wasm runs only the first seeds of each family.
const SEEDS_IN_WASM: u64 = 8;

fn is_wasm() -> bool {
    cfg!(target_arch = "wasm32")
}

pub fn number_from_environment(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|value| value.parse().expect("the variable is a number"))
}

/// Runs `default_count` seeds of a family, or `REPLICARIUM_SEEDS`, or only `REPLICARIUM_SEED`.
pub fn for_each_seed(family: impl Draw, default_count: u64) {
    inspect_each_seed(family, default_count, |_| {});
}

/// Runs each seed of a family. Unless only one seed or a tally is asked for, `inspect` sees the end of each run.
pub fn inspect_each_seed(family: impl Draw, default_count: u64, inspect: impl FnMut(&Session) + Send) {
    if let Some(seed) = number_from_environment("REPLICARIUM_SEED") {
        return run(family, seed);
    }
    let default_count = if is_wasm() { SEEDS_IN_WASM } else { default_count };
    let count = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(default_count);
    if number_from_environment("REPLICARIUM_TALLY").is_some() {
        return tally(family, count);
    }
    let inspect = Mutex::new(inspect);
    crate::parallel::for_each(0..count, |seed| {
        let session = passed(&family.draw(seed));
        inspect.lock().expect("no inspection has failed")(&session);
    });
}

/// A seed that changes every second and repeats after six weeks. It has 32 bits, so that a scenario file can hold it.
fn seed_from_clock() -> u64 {
    let since_1970 = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).expect("the clock is set");
    since_1970.as_secs() % 4_000_000 * 1_000
}

/// Counts a family's failures by invariant and prints the first seeds of each, which helps when fixing several bugs.
fn tally(family: impl Draw, count: u64) {
    let mut failures: BTreeMap<&str, Vec<(u64, String)>> = BTreeMap::new();
    let first = number_from_environment("REPLICARIUM_DEEP_FROM").unwrap_or(0);
    for seed in first..first + count {
        if let Some(failure) = family.draw(seed).generate().failure {
            failures.entry(failure.invariant).or_default().push((seed, failure.detail));
        }
    }
    for (invariant, failures) in failures {
        println!("{}: {invariant} failed {} times of {count}", family.draw(0).name(), failures.len());
        for (seed, detail) in failures.iter().take(12) {
            println!("    seed {seed}: {detail}");
        }
    }
}

pub fn run(family: impl Draw, seed: u64) {
    passed(&family.draw(seed));
}

/// Returns the final session of a passing run. A failure is shrunk, saved as a scenario and reported.
pub fn passed(trial: &impl Trial) -> Session {
    let outcome = trial.generate();
    let seed = trial.seed();
    let Some(failure) = outcome.failure else { return outcome.session.expect("a run that passes has begun") };
    // Shrinking needs a clock and a file.
    assert!(
        !is_wasm(),
        "{}: {}\nseed {seed} failed; shrink it and save it as a scenario with\n{}",
        failure.invariant,
        failure.detail,
        trial.repeat()
    );
    eprintln!("seed {seed} of {}, before it is made small: {}", trial.name(), failure.detail);
    let shrunk = shrink(trial, outcome.commands, failure);
    let path = shrunk.write();
    panic!(
        "{}: {}\nseed {seed} failed; repeat it with\n{}\n{} commands are left of it in {}, which is run by\n{}",
        shrunk.failure.invariant,
        shrunk.failure.detail,
        trial.repeat(),
        shrunk.commands.len(),
        path.display(),
        scenario_file::command(&path),
    );
}

/// The number of these families in which a seed fails.
fn failures(families: &[impl Draw], seed: u64) -> u64 {
    families.iter().filter(|family| catch_unwind(AssertUnwindSafe(|| run(**family, seed))).is_err()).count() as u64
}

/// Runs all families on all cores for `REPLICARIUM_DEEP_SECONDS`, or a minute. The first seed is
/// `REPLICARIUM_DEEP_FROM`, or else comes from the clock, so that each long run tries new seeds.
pub fn deep() {
    let seconds = number_from_environment("REPLICARIUM_DEEP_SECONDS").unwrap_or(60);
    let end = Instant::now() + Duration::from_secs(seconds);
    let first = number_from_environment("REPLICARIUM_DEEP_FROM").unwrap_or_else(seed_from_clock);
    let next = AtomicU64::new(first);
    let failed = AtomicU64::new(0);
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let of_all = |seed| {
        failures(&Family::ALL, seed)
            + failures(&scripted::ALL, seed)
            + failures(&claims::ALL, seed)
            + failures(&Observer::ALL, seed)
    };
    let one = |seed| failed.fetch_add(of_all(seed), Ordering::Relaxed);
    std::thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while Instant::now() < end && failed.load(Ordering::Relaxed) < FAILURES_LIMIT {
                    one(next.fetch_add(1, Ordering::Relaxed));
                }
            });
        }
    });
    let count = next.load(Ordering::Relaxed) - first;
    eprintln!(
        "{count} seeds from {first} on, of each of {} families",
        Family::ALL.len() + scripted::ALL.len() + claims::ALL.len() + Observer::ALL.len()
    );
    let failed = failed.load(Ordering::Relaxed);
    assert_eq!(failed, 0, "runs failed; see above");
}

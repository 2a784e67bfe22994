//! How often the first election is split, beside the formula in chapter 9 of Ongaro's thesis.
//!
//! With s of n servers up, and l the constant one-way latency divided by the range of the election timeout, the chance
//! is the sum of `C(s,k)·l^k·(1−l)^(s−k)` for k from `s−⌊n/2⌋` to s. Each row has 10,000 trials with equal logs and
//! timeouts of 150–300 ms. A trial counts as split if nobody wins the first new term.

use replicarium_engine::sim::Streams;

use crate::trial::{MEMBERS, OLD_TERM, Setup};

const TRIALS: u32 = 10_000;
const TIMEOUT_MS: (u64, u64) = (150, 300);

/// The probability that too many servers time out before the first candidate's request reaches them.
fn formula(servers_up: u8, latency_share: f64) -> f64 {
    let fewest = usize::from(servers_up) - MEMBERS.len() / 2;
    let term = |k: u8| {
        let ways: f64 = (0..k).map(|i| f64::from(servers_up - i) / f64::from(i + 1)).product();
        ways * latency_share.powi(k.into()) * (1.0 - latency_share).powi((servers_up - k).into())
    };
    (0..=servers_up).skip(fewest).map(term).sum()
}

fn measure(servers_up: u8, latency_percent: u8) -> f64 {
    let latency = (TIMEOUT_MS.1 - TIMEOUT_MS.0) * 10 * u64::from(latency_percent);
    let log_lengths = &vec![0; servers_up.into()];
    let setup = Setup { timeout_ms: TIMEOUT_MS, latency_micros: (latency, latency), log_lengths };
    // Each row has its own seeds, so that the rows' sampling errors are independent.
    let first_seed = u64::from_be_bytes([servers_up, latency_percent, 0, 0, 0, 0, 0, 0]);
    let run = |trial: u32| setup.run(Streams::new(first_seed + u64::from(trial)));
    let is_split = |trial| run(trial).is_none_or(|won| won.term > OLD_TERM.next());
    f64::from((0..TRIALS).map(|trial| u32::from(is_split(trial))).sum::<u32>()) / f64::from(TRIALS)
}

pub fn print() {
    println!("| servers up | latency ÷ timeout range | formula | measured | standard error |");
    println!("|---|---|---|---|---|");
    for (servers_up, percent) in [(3, 10), (4, 1), (4, 10), (4, 20), (5, 10), (5, 20)] {
        let share = f64::from(percent) / 100.0;
        let expected = formula(servers_up, share);
        let error = (expected * (1.0 - expected) / f64::from(TRIALS)).sqrt();
        let cells = [expected, measure(servers_up, percent), error].map(|rate| format!("{:.2} %", 100.0 * rate));
        println!("| {servers_up} of {} | {share} | {} |", MEMBERS.len(), cells.join(" | "));
    }
}

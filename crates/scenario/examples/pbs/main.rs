//! Measures how stale quorum reads are, and prints the tables of `docs/reference/validation.md`.
//!
//! `cargo run --release -p replicarium-scenario --example pbs`

mod published;
mod sample;
mod trial;

use replicarium_engine::sim::Span;

use published::{PROFILES, Profile, Row};
use sample::{Estimate, Sample, millis, share, standard_error};
use trial::{Trial, trials};

/// The number of trials per row that read at t = 0.
const TRIALS: usize = 400_000;
/// The number of further trials that read at the measured t.
const CONFIRMATIONS: usize = 100_000;
const SEED: u64 = 2012;

struct Measurement {
    profile: &'static Profile,
    row: &'static Row,
    read_latency: Estimate,
    write_latency: Estimate,
    stale_at_once: usize,
    t: Estimate,
    first_crossing: Estimate,
    /// The share of fresh reads at t, unless t is zero.
    fresh_at_t: Option<f64>,
}

fn main() {
    let rows = PROFILES.iter().flat_map(|profile| profile.rows.iter().map(move |row| (profile, row)));
    // Each row has two seeds of its own, so that the errors of the rows are independent.
    let seeded = rows.zip((SEED..).step_by(2));
    let measurements: Vec<Measurement> = seeded.map(|((profile, row), seed)| measure(profile, row, seed)).collect();
    print_freshness(&measurements);
    print_visibility(&measurements);
    print_latencies(&measurements);
}

fn measure(profile: &'static Profile, row: &'static Row, seed: u64) -> Measurement {
    let scenario = profile.scenario(row.quorums);
    let at_once: Vec<Trial> = trials(&scenario, Span::ZERO, seed).take(TRIALS).collect();
    let sample = |time: fn(&Trial) -> Span| at_once.iter().map(time).collect::<Sample>();
    let waits = sample(|trial| trial.fresh_after);
    let t = waits.quantile();
    let fresh_at_t = (t.value > Span::ZERO).then(|| {
        let later = trials(&scenario, t.value, seed + 1).take(CONFIRMATIONS);
        share(later.filter(|trial| trial.is_fresh).count(), CONFIRMATIONS)
    });
    Measurement {
        profile,
        row,
        read_latency: sample(|trial| trial.read_latency).quantile(),
        write_latency: sample(|trial| trial.write_latency).quantile(),
        stale_at_once: at_once.iter().filter(|trial| !trial.is_fresh).count(),
        t,
        first_crossing: waits.first_crossing(profile.search),
        fresh_at_t,
    }
}

fn print_freshness(measurements: &[Measurement]) {
    print_head("Fresh reads at t = 0, with R = W = 1", &["latencies", "paper", "measured", "standard error"]);
    for Measurement { profile, stale_at_once, .. } in measurements.iter().filter(|one| one.row.quorums == (1, 1)) {
        let fresh = 1.0 - share(*stale_at_once, TRIALS);
        let [paper, fresh, error] = [profile.fresh_at_once, fresh, standard_error(fresh, TRIALS)].map(|p| p * 100.0);
        println!(
            "| {} | {} % | {fresh:.2} % | {error:.2} % |",
            profile.name,
            format!("{paper:.1}").trim_end_matches(".0")
        );
    }
}

fn print_visibility(measurements: &[Measurement]) {
    let columns =
        ["latencies", "R, W", "paper", "first crossing", "difference", "true quantile", "fresh at the quantile"];
    print_head("Time until 99.9 % of reads are fresh", &columns);
    let (partial, strict): (Vec<_>, Vec<_>) =
        measurements.iter().partition(|one| one.row.quorums.0 + one.row.quorums.1 <= 3);
    for one in partial {
        let fresh = one.fresh_at_t.unwrap_or_else(|| 1.0 - share(one.stale_at_once, TRIALS)) * 100.0;
        println!(
            "| {} | {} | {} | {fresh:.3} % |",
            label(one),
            compared(one.row.t, &one.first_crossing),
            shown(&one.t)
        );
    }
    let stale: usize = strict.iter().map(|one| one.stale_at_once).sum();
    println!("\nWith R + W > 3, {stale} of {} reads were stale.", strict.len() * TRIALS);
}

fn print_latencies(measurements: &[Measurement]) {
    let columns =
        ["latencies", "R, W", "read: paper", "measured", "difference", "write: paper", "measured", "difference"];
    print_head("99.9th percentile of latency", &columns);
    for one in measurements {
        let Some((read, write)) = one.row.latencies else { continue };
        println!(
            "| {} | {} | {} |",
            label(one),
            compared(read, &one.read_latency),
            compared(write, &one.write_latency)
        );
    }
}

fn print_head(title: &str, columns: &[&str]) {
    println!("\n## {title}\n\n| {} |\n|{}", columns.join(" | "), "---|".repeat(columns.len()));
}

fn label(measurement: &Measurement) -> String {
    let (read, write) = measurement.row.quorums;
    format!("{} | {read}, {write}", measurement.profile.name)
}

/// Three cells: the paper's value, the estimate, and their difference, in bold if it exceeds 5 %.
fn compared(paper: f64, estimate: &Estimate) -> String {
    let difference = match (millis(estimate.value) / paper - 1.0) * 100.0 {
        percent if !percent.is_finite() => "–".to_owned(),
        percent if percent.abs() > 5.0 => format!("**{percent:+.1} %**"),
        percent => format!("{percent:+.1} %"),
    };
    format!("{paper} | {} | {difference}", shown(estimate))
}

fn shown(estimate: &Estimate) -> String {
    let [value, low, high] = [estimate.value, estimate.low, estimate.high].map(millis);
    let decimals = usize::from(value < 1_000.0) + usize::from(value < 10.0) + usize::from(value < 1.0);
    if estimate.high == Span::ZERO {
        return "0".to_owned();
    }
    format!("{value:.decimals$} ({low:.decimals$}–{high:.decimals$})")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "slow"]
    fn reads_right_after_a_write_are_fresh_as_often_as_published() {
        const COUNT: usize = 10_000;
        for profile in &PROFILES {
            let scenario = profile.scenario((1, 1));
            let fresh = trials(&scenario, Span::ZERO, SEED).take(COUNT).filter(|trial| trial.is_fresh).count();
            let fresh = share(fresh, COUNT);
            let paper = profile.fresh_at_once;
            // The paper rounds some of these to a whole percent.
            let tolerance = 0.005 + 3.0 * standard_error(paper, COUNT);
            assert!((fresh - paper).abs() < tolerance, "{}: {fresh}, but the paper has {paper}", profile.name);
        }
    }

    #[test]
    fn a_search_with_new_samples_at_each_step_stops_before_the_true_quantile() {
        let uniform: Sample = (1..=1_000_000).map(Span::from_micros).collect();
        assert_eq!(uniform.quantile().value, Span::from_millis(999));
        // One step beyond the quantile nothing is stale, and one step before it twice as much is.
        let coarse = uniform.first_crossing(published::Search { step_us: 1_000, samples: 50_000 });
        assert_eq!([coarse.low, coarse.value, coarse.high], [999, 999, 1_000].map(Span::from_millis));
        let fine = uniform.first_crossing(published::Search { step_us: 10, samples: 50_000 });
        assert!(fine.high < Span::from_millis(999));
    }
}

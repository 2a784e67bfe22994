//! The usual formulas for one group of disks that fail independently.
//!
//! Each takes the failures of a disk per year and the repair time in years, and returns the losses per year.

use crate::design::Design;
use crate::math::{at_least_once, binomial_at_least, choose, power};

/// The Markov chain in which all failed disks are repaired in parallel: one over the mean time to data loss.
#[must_use]
pub fn parallel_chain(design: Design, failure_rate: f64, repair: f64) -> f64 {
    chain(design, failure_rate, |failed| f64::from(failed) / repair)
}

/// The Markov chain in which one disk is repaired at a time.
#[must_use]
pub fn serial_chain(design: Design, failure_rate: f64, repair: f64) -> f64 {
    chain(design, failure_rate, |_| 1.0 / repair)
}

fn chain(design: Design, failure_rate: f64, repair_rate: impl Fn(u32) -> f64) -> f64 {
    let mut to_next_state = 0.0;
    let mut to_loss = 0.0;
    for failed in 0..=design.parity {
        to_next_state =
            (1.0 + repair_rate(failed) * to_next_state) / (f64::from(design.width() - failed) * failure_rate);
        to_loss += to_next_state;
    }
    1.0 / to_loss
}

/// The leading term of [`parallel_chain`]: n·λ·C(n − 1, m)·(λT)^m.
#[must_use]
pub fn closed_formula(design: Design, failure_rate: f64, repair: f64) -> f64 {
    let ways = f64::from(design.data) * choose(design.width(), design.parity);
    ways * failure_rate * power(failure_rate * repair, design.parity)
}

/// Backblaze's method, which cuts the year into windows of one repair time. It misses failures that overlap across a
/// boundary, so it is too low by a factor of m + 1.
#[must_use]
pub fn fixed_windows(design: Design, failure_rate: f64, repair: f64) -> f64 {
    let per_window = binomial_at_least(design.width(), at_least_once(failure_rate * repair), design.parity + 1);
    -libm::log1p(-per_window.min(1.0)) / repair
}

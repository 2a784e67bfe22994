//! Sums over sampled years, and the estimate that follows from them.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::cause::{self, Cause, CauseShare};
use crate::format;
use crate::math::at_least_once;

/// The 97.5th percentile of the normal distribution.
const Z: f64 = 1.959_964;
/// Weights are summed as multiples of 2^-46 of the largest weight.
const UNIT: f64 = 70_368_744_177_664.0;
/// The half-width of the interval, relative to the estimate, at which it has converged.
const PRECISION: f64 = 0.05;
/// With a smaller effective sample, the variance is too uncertain for a normal interval.
const EFFECTIVE_LOSSES_MINIMUM: f64 = 30.0;

/// Sums over sampled years. They are integers, so tallies merge to the same result in any order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    trials: u32,
    plain_trials: u32,
    plain_losses: u32,
    weights_by_cause: [u128; 4],
    squared_weights: u128,
}

impl Tally {
    /// The number of sampled years.
    #[must_use]
    pub fn trials(&self) -> u32 {
        self.trials
    }

    /// Adds other years of the same model and seed.
    pub fn merge(&mut self, other: &Self) {
        self.trials = self.trials.saturating_add(other.trials);
        self.plain_trials = self.plain_trials.saturating_add(other.plain_trials);
        self.plain_losses = self.plain_losses.saturating_add(other.plain_losses);
        self.squared_weights = self.squared_weights.saturating_add(other.squared_weights);
        for (sum, weight) in self.weights_by_cause.iter_mut().zip(other.weights_by_cause) {
            *sum = sum.saturating_add(weight);
        }
    }

    /// `weight` is relative to the largest weight.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a whole number from 0 to 2^46")]
    pub(super) fn add(&mut self, is_plain: bool, loss: Option<Cause>, weight: f64) {
        self.trials += 1;
        self.plain_trials += u32::from(is_plain);
        if let Some(cause) = loss {
            let units = u128::from((weight.min(1.0) * UNIT).ceil() as u64);
            self.plain_losses += u32::from(is_plain);
            self.weights_by_cause[cause as usize] += units;
            self.squared_weights += units * units;
        }
    }

    #[expect(clippy::cast_precision_loss, reason = "53 bits are enough")]
    pub(super) fn estimate(&self, max_weight: f64, upper_bound: f64) -> Estimate {
        let weights = self.weights_by_cause.map(|sum| sum as f64 / UNIT);
        let sum = weights.iter().sum::<f64>();
        let squares = self.squared_weights as f64 / UNIT / UNIT;
        let trials = f64::from(self.trials);
        let plain_trials = f64::from(self.plain_trials);
        let plain_losses = f64::from(self.plain_losses);
        let mean = (sum > 0.0).then(|| (sum / trials * max_weight).min(1.0));
        let (probability, low, high) = match mean {
            // Close to certainty, the weights only add noise.
            Some(_) if plain_losses >= EFFECTIVE_LOSSES_MINIMUM && plain_losses > 0.8 * plain_trials => {
                let share = (plain_losses / plain_trials).min(1.0);
                let (low, high) = wilson(share, plain_trials);
                (Some(share), low, high.max(share))
            }
            Some(mean) if sum * sum >= EFFECTIVE_LOSSES_MINIMUM * squares => {
                // One imagined year without a loss keeps the interval open when all weights are equal.
                let deviations = (squares - sum * sum / (trials + 1.0)).max(0.0);
                let margin = Z * deviations.sqrt() / trials * max_weight;
                (Some(mean), (mean - margin).max(0.0), (mean + margin).min(1.0))
            }
            _ => (None, 0.0, upper_bound.min(1.0)),
        };
        let is_precise = probability.is_some_and(|middle| (high - middle).max(middle - low) <= PRECISION * middle);
        let is_converged = is_precise && self.trials >= super::BATCH;
        Estimate {
            probability,
            low,
            high,
            is_exact: false,
            is_converged,
            trials: self.trials,
            causes: cause::shares(weights),
        }
    }
}

fn wilson(share: f64, trials: f64) -> (f64, f64) {
    let prior = Z * Z / trials;
    let margin = (prior * share * (1.0 - share) + prior * prior / 4.0).sqrt();
    let bound = |margin: f64| ((share + prior / 2.0 + margin) / (1.0 + prior)).min(1.0);
    (bound(-margin), bound(margin))
}

/// The yearly chance of losing any file in the cluster.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify), tsify(type_prefix = "Durability", missing_as_null))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Estimate {
    /// The chance. It is missing, and never zero, if too few losses were sampled.
    pub probability: Option<f64>,
    /// The lower end of the 95 % confidence interval.
    pub low: f64,
    /// The upper end. Without a probability, it is a computed bound.
    pub high: f64,
    /// Whether the chance was computed without sampling.
    pub is_exact: bool,
    /// Whether it is exact, or within ± 5 % after at least 1,000 years.
    pub is_converged: bool,
    /// The number of sampled years.
    pub trials: u32,
    /// The causes of a year's first loss, largest first.
    pub causes: Vec<CauseShare>,
}

impl Estimate {
    pub(super) fn exact(rates: [f64; 4]) -> Self {
        let chance = at_least_once(rates.iter().sum());
        let causes = cause::shares(rates);
        Self {
            probability: Some(chance),
            low: chance,
            high: chance,
            is_exact: true,
            is_converged: true,
            trials: 0,
            causes,
        }
    }
}

impl fmt::Display for Estimate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let low = format::probability(self.low);
        let high = format::probability(self.high);
        let years =
            format!("{} sampled year{}", format::whole(self.trials.into()), if self.trials == 1 { "" } else { "s" });
        let status = if self.is_converged { "" } else { "not converged: " };
        match self.probability.map(format::probability) {
            None if self.high > 0.999 => write!(f, "{status}too few losses in {years}"),
            None => write!(f, "{status}at most {high} a year (too few losses in {years})"),
            Some(chance) if self.is_exact => write!(f, "{chance} a year"),
            Some(_) if self.high > 0.999 => {
                let least = format::probability(self.low.min(0.999));
                write!(f, "{status}at least {least} a year (95 % confidence, {years})")
            }
            Some(chance) => write!(f, "{status}{chance} a year (95 % interval {low} to {high}, {years})"),
        }
    }
}

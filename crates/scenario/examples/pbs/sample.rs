//! Estimates from a sample of times, in milliseconds.
//!
//! The arrival times of a trial's messages give the smallest *t* at which its read would have been fresh. The *true
//! quantile* is the 99.9th percentile of that.
//!
//! The authors' program raises *t* in steps, draws 50,000 new samples at each, and stops at the first step that reaches
//! 99.9 %. A lucky sample stops it early, so the published times are biased low. We therefore compare the median time
//! at which that search stops on our measured curve.
#![expect(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "counts and times are far below 2^52, and ranks are positive"
)]

use replicarium_engine::sim::Span;

use crate::published::Search;

/// The share of the sample that lies above the quantile of interest.
const TAIL: f64 = 0.001;

/// A value and a range that has 95 % of the probability.
pub struct Estimate {
    pub value: Span,
    pub low: Span,
    pub high: Span,
}

pub struct Sample(Vec<Span>);

impl FromIterator<Span> for Sample {
    fn from_iter<I: IntoIterator<Item = Span>>(times: I) -> Self {
        let mut times: Vec<Span> = times.into_iter().collect();
        times.sort_unstable();
        Self(times)
    }
}

impl Sample {
    /// The 99.9th percentile, with the confidence interval that its order statistics give.
    pub fn quantile(&self) -> Estimate {
        let count = self.0.len() as f64;
        let deviation = (count * TAIL * (1.0 - TAIL)).sqrt();
        let at = |deviations: f64| self.0[(count * (1.0 - TAIL) + deviations * deviation).round() as usize - 1];
        Estimate { value: at(0.0), low: at(-1.96), high: at(1.96) }
    }

    /// Where the paper's search stops, if these are the waits that reads need: at the first step whose own samples are
    /// 99.9 % fresh. That is random, so this gives the median and the range of 95 % of such searches.
    pub fn first_crossing(&self, search: Search) -> Estimate {
        let reached_with = |probability: f64| {
            let mut wait = Span::ZERO;
            let mut still_searching = 1.0;
            loop {
                still_searching *= 1.0 - chance_to_stop(search.samples, self.share_above(wait));
                if 1.0 - still_searching >= probability {
                    return wait;
                }
                wait = wait + Span::from_micros(search.step_us);
            }
        };
        Estimate { value: reached_with(0.5), low: reached_with(0.025), high: reached_with(0.975) }
    }

    fn share_above(&self, bound: Span) -> f64 {
        share(self.0.len() - self.0.partition_point(|time| *time <= bound), self.0.len())
    }
}

/// The binomial probability that at most a thousandth of the samples are stale.
fn chance_to_stop(samples: u32, stale: f64) -> f64 {
    let mut term = (1.0 - stale).powf(samples.into());
    if term == 0.0 {
        return 0.0;
    }
    let mut sum = term;
    for count in 1..=samples / 1_000 {
        term *= f64::from(samples - count + 1) / f64::from(count) * stale / (1.0 - stale);
        sum += term;
    }
    sum
}

pub fn share(part: usize, whole: usize) -> f64 {
    part as f64 / whole as f64
}

/// The standard error of a probability that is estimated from `count` trials.
pub fn standard_error(probability: f64, count: usize) -> f64 {
    (probability * (1.0 - probability) / count as f64).sqrt()
}

pub fn millis(span: Span) -> f64 {
    span.as_micros() as f64 / 1_000.0
}

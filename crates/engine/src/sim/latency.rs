//! How long things take: random distributions, rounded to whole microseconds at once.

use serde::{Deserialize, Serialize};

use super::{Span, Stream};

/// A distribution of times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Latency {
    /// Always the same.
    Constant(Span),
    /// A uniform draw from `least` to `most`, both included.
    Uniform {
        /// The minimum.
        least: Span,
        /// The maximum.
        most: Span,
    },
    /// `least` plus an exponential draw with the mean `mean_above`.
    Exponential {
        /// The minimum.
        least: Span,
        /// The mean of the exponential part.
        mean_above: Span,
    },
    /// A mixture of a Pareto and an exponential distribution.
    Mixture(Mixture),
    /// One distribution for messages that carry updates, and another for the rest.
    ByMessage {
        /// For messages that carry updates.
        updates: Distribution,
        /// For everything else.
        others: Distribution,
    },
}

/// A [`Latency`] that is the same for every message. It is a type of its own because a `Copy` type can't contain itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Distribution {
    /// Always the same.
    Constant(Span),
    /// A uniform draw from `least` to `most`, both included.
    Uniform {
        /// The minimum.
        least: Span,
        /// The maximum.
        most: Span,
    },
    /// `least` plus an exponential draw with the mean `mean_above`.
    Exponential {
        /// The minimum.
        least: Span,
        /// The mean of the exponential part.
        mean_above: Span,
    },
    /// A mixture of a Pareto and an exponential distribution.
    Mixture(Mixture),
}

/// `least` plus either a Pareto draw or an exponential one. Bailis et al. (2012) fit this to production latencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mixture {
    /// What is added to every draw.
    pub least: Span,
    /// Of ten thousand draws, how many are Pareto draws.
    pub pareto_per_ten_thousand: u16,
    /// The smallest Pareto draw.
    pub scale: Span,
    /// The Pareto exponent α, in hundredths. A smaller one gives a heavier tail.
    pub shape_hundredths: u16,
    /// The mean of the exponential draws.
    pub mean_above: Span,
}

impl Latency {
    /// Draws a time for anything but a message that carries updates.
    pub fn draw(&self, stream: &mut Stream) -> Span {
        self.distribution(false).draw(stream)
    }

    /// A time that usual draws don't exceed by much. The mean would not do, because a Pareto tail may have none.
    pub(crate) fn typical(&self) -> Span {
        let typical = |brings_updates| match self.distribution(brings_updates) {
            Distribution::Constant(span) | Distribution::Uniform { most: span, .. } => span,
            Distribution::Exponential { least, mean_above } => least + mean_above,
            Distribution::Mixture(mixture) => mixture.least + mixture.scale.max(mixture.mean_above),
        };
        typical(true).max(typical(false))
    }

    /// The distribution for messages that carry updates, or for the rest.
    #[must_use]
    pub fn distribution(&self, brings_updates: bool) -> Distribution {
        match *self {
            Self::Constant(span) => Distribution::Constant(span),
            Self::Uniform { least, most } => Distribution::Uniform { least, most },
            Self::Exponential { least, mean_above } => Distribution::Exponential { least, mean_above },
            Self::Mixture(mixture) => Distribution::Mixture(mixture),
            Self::ByMessage { updates, .. } if brings_updates => updates,
            Self::ByMessage { others, .. } => others,
        }
    }
}

impl From<Distribution> for Latency {
    fn from(distribution: Distribution) -> Self {
        match distribution {
            Distribution::Constant(span) => Self::Constant(span),
            Distribution::Uniform { least, most } => Self::Uniform { least, most },
            Distribution::Exponential { least, mean_above } => Self::Exponential { least, mean_above },
            Distribution::Mixture(mixture) => Self::Mixture(mixture),
        }
    }
}

impl Distribution {
    /// Draws a time.
    pub fn draw(&self, stream: &mut Stream) -> Span {
        match *self {
            Self::Constant(span) => span,
            Self::Uniform { least, most } => {
                let width = most.as_micros().saturating_sub(least.as_micros()) + 1;
                least + Span::from_micros(stream.below(width))
            }
            Self::Exponential { least, mean_above } => least + exponential(mean_above, stream),
            Self::Mixture(mixture) => mixture.draw(stream),
        }
    }
}

impl Mixture {
    /// The most that a draw adds to `least`: a day. A Pareto tail has no bound of its own.
    const DRAW_LIMIT: Span = Span::from_millis(86_400_000);

    fn draw(&self, stream: &mut Stream) -> Span {
        let above = if stream.below(10_000) < u64::from(self.pareto_per_ten_thousand) {
            scaled(self.scale, libm::pow(stream.unit(), -100.0 / f64::from(self.shape_hundredths)))
        } else {
            exponential(self.mean_above, stream)
        };
        self.least + above.min(Self::DRAW_LIMIT)
    }
}

fn exponential(mean: Span, stream: &mut Stream) -> Span {
    // libm gives the same bits on every target; std's logarithm may not.
    scaled(mean, -libm::log(stream.unit()))
}

#[expect(
    clippy::cast_precision_loss,
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "spans are far below 2^52 microseconds, the factor is not negative, and the cast saturates"
)]
fn scaled(span: Span, factor: f64) -> Span {
    Span::from_micros(libm::round(factor * span.as_micros() as f64) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::{Purpose, Streams};

    #[test]
    fn an_exponential_draw_has_its_mean_and_its_least() {
        let latency = Latency::Exponential { least: Span::from_micros(500), mean_above: Span::from_millis(1) };
        let mut stream = Streams::new(1).stream(Purpose::LinkLatency, (1, 2));
        let draws: Vec<u64> = (0..20_000).map(|_| latency.draw(&mut stream).as_micros()).collect();
        let mean = draws.iter().sum::<u64>() / 20_000;
        assert!(draws.iter().all(|draw| *draw >= 500));
        // The standard error of the mean is 1000 / sqrt(20000), some 7 microseconds.
        assert!((1_460..=1_540).contains(&mean), "the mean was {mean}");
    }

    const MIXTURE: Mixture = Mixture {
        least: Span::from_millis(75),
        pareto_per_ten_thousand: 3_800,
        scale: Span::from_millis(1),
        shape_hundredths: 150,
        mean_above: Span::from_millis(5),
    };

    fn draws(mixture: Mixture, count: usize) -> Vec<Span> {
        let mut stream = Streams::new(1).stream(Purpose::LinkLatency, (1, 2));
        (0..count).map(|_| Latency::Mixture(mixture).draw(&mut stream)).collect()
    }

    #[test]
    fn a_mixture_follows_its_distribution_function() {
        let draws = draws(MIXTURE, 100_000);
        assert!(draws.iter().all(|draw| *draw >= MIXTURE.least));
        for above_us in [500_u32, 1_000, 2_000, 10_000, 50_000] {
            let above_ms = f64::from(above_us) / 1_000.0;
            let expected = 0.38 * above_ms.powf(-1.5).min(1.0) + 0.62 * (-above_ms / 5.0).exp();
            let bound = MIXTURE.least + Span::from_micros(above_us.into());
            let found = draws.iter().map(|draw| f64::from(*draw >= bound)).sum::<f64>() / 100_000.0;
            let error = (expected * (1.0 - expected) / 100_000.0).sqrt();
            assert!((found - expected).abs() < 4.0 * error, "{found} exceed {above_us} us, not {expected}");
        }
    }

    #[test]
    fn the_heaviest_tail_ends_a_day_above_the_least() {
        for shape_hundredths in [0, 1] {
            let longest = draws(Mixture { shape_hundredths, ..MIXTURE }, 1_000).into_iter().max();
            assert_eq!(longest, Some(MIXTURE.least + Mixture::DRAW_LIMIT));
        }
    }
}

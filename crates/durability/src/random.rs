//! Seeded random streams.

use rand_core::{Rng, SeedableRng};
use rand_pcg::Pcg64Mcg;

use crate::math::at_least_once;

#[derive(Clone, Debug)]
pub struct Random(Pcg64Mcg);

impl Random {
    pub fn new(seed: u64, stream: u64) -> Self {
        Self(Pcg64Mcg::seed_from_u64(Pcg64Mcg::seed_from_u64(seed).next_u64() ^ stream))
    }

    /// Uniform between 0 and 1, both excluded.
    #[expect(clippy::cast_precision_loss, reason = "52 bits fit")]
    pub fn uniform(&mut self) -> f64 {
        ((self.0.next_u64() >> 12) as f64 + 0.5) * f64::EPSILON
    }

    #[expect(clippy::cast_possible_truncation, reason = "the result is below the bound")]
    pub fn below(&mut self, bound: u32) -> u32 {
        ((u128::from(self.0.next_u64()) * u128::from(bound)) >> 64) as u32
    }

    pub fn chance(&mut self, probability: f64) -> bool {
        self.uniform() < probability
    }

    pub fn exponential(&mut self, rate: f64) -> f64 {
        -libm::log(self.uniform()) / rate
    }

    /// The times of a Poisson process.
    pub fn arrivals(&mut self, rate: f64, start: f64, end: f64) -> Vec<f64> {
        let mut time = start;
        let next = || {
            time += self.exponential(rate);
            (time < end).then_some(time)
        };
        std::iter::from_fn(next).collect()
    }

    /// The times of a Poisson process, given that there is at least one.
    pub fn forced_arrivals(&mut self, rate: f64, start: f64, end: f64) -> Vec<f64> {
        let first = start - libm::log1p(-self.uniform() * at_least_once(rate * (end - start))) / rate;
        let mut times = self.arrivals(rate, first, end);
        times.insert(0, first);
        times
    }

    /// Picks each number below `count` with the given chance.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a whole number below the count")]
    pub fn subset(&mut self, count: u32, chance: f64) -> impl Iterator<Item = u32> {
        let rate = -libm::log1p(-chance);
        let mut position = -1.0;
        std::iter::from_fn(move || {
            position += 1.0 + self.exponential(rate).floor();
            (position < f64::from(count)).then_some(position as u32)
        })
    }

    pub fn shuffle<T>(&mut self, items: &mut [T]) {
        for (index, count) in (0..items.len()).zip(1..) {
            items.swap(index, self.below(count) as usize);
        }
    }

    /// Picks an item in proportion to its weight. The weights add up to `total`.
    pub fn pick<'a, T>(&mut self, items: &'a [T], total: f64, weight: impl Fn(&T) -> f64) -> Option<&'a T> {
        let mut rest = self.uniform() * total;
        let found = items.iter().find(|item| {
            rest -= weight(item);
            rest < 0.0
        });
        found.or(items.last())
    }
}

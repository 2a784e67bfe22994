//! The chance of losing any file, by importance sampling.
//!
//! Groups share disks, so their losses come together. A trial simulates the whole cluster for a year in which one
//! group is forced to be lost, and its weight falls with the number of other losses in that year.
//!
//! 1. Pick a group, a time, and one way to lose that group. Draw the preceding failures, given that loss.
//! 2. Simulate the rest of the cluster, and the rest of the year, at the true rates.
//! 3. Weigh the year by the expected number of lost groups, divided by the number that it lost.
//!
//! Each kind of loss is forced in its own share of the years, and at least a tenth of the years force nothing. The
//! weight is that of this mixture. It is bounded, so a rarer loss needs no more samples. Above about 80 %, only the
//! unforced years count, with a Wilson interval.
//!
//! No sampling is needed if there is one group, no redundancy, or only independent groups.

mod cluster;
mod counter;
mod estimate;
mod guide;
mod year;

use std::sync::Arc;

use cluster::Cluster;
use counter::Counter;
pub use estimate::{Estimate, Tally};
use guide::Guide;
use year::Year;

use crate::inputs::Parameters;
use crate::model::Model;
use crate::random::Random;
use crate::transitions::latent_chance;

/// The trials between two checks for convergence.
const BATCH: u32 = 1000;
/// The trials after which a sampler gives up on converging.
const CONVERGENCE_TRIALS_LIMIT: u32 = 100_000;

/// Estimates the yearly chance of losing any file, one small step at a time.
#[derive(Clone, Debug)]
pub struct Sampler {
    parameters: Parameters,
    seed: u64,
    exact: Option<Estimate>,
    guide: Guide,
    cluster: Arc<Cluster>,
    counter: Counter,
    tally: Tally,
}

impl Sampler {
    /// The years that the command line and JavaScript sample by default.
    pub const DEFAULT_TRIALS: u32 = 10_000;
    /// The most years that one estimate may have.
    pub const TRIALS_LIMIT: u32 = 1_000_000_000;

    /// The seed decides the placement and every trial.
    #[must_use]
    pub fn new(model: &Model, seed: u64) -> Self {
        let parameters = model.parameters();
        let latent_chance = latent_chance(parameters, parameters.group_share());
        Self {
            parameters: parameters.clone(),
            seed,
            exact: model.cluster_loss_rates().map(Estimate::exact),
            guide: Guide::new(parameters, latent_chance),
            cluster: Arc::new(Cluster::new(parameters, seed)),
            counter: Counter::new(parameters, latent_chance),
            tally: Tally::default(),
        }
    }

    /// Samples even if the result can be computed, to check one against the other. A design without redundancy is
    /// still computed.
    #[must_use]
    pub fn guided(model: &Model, seed: u64) -> Self {
        let mut sampler = Self::new(model, seed);
        sampler.exact.take_if(|_| model.parameters().parity > 0);
        sampler
    }

    /// Like [`guided`](Self::guided), but forces no losses, so it can't estimate rare ones.
    #[must_use]
    pub fn plain(model: &Model, seed: u64) -> Self {
        let mut sampler = Self::guided(model, seed);
        sampler.guide.disable();
        sampler
    }

    /// Builds a part of the placement, or samples the next year.
    pub fn step(&mut self) {
        if self.exact.is_none() && !self.cluster.is_complete(&self.parameters) {
            Arc::make_mut(&mut self.cluster).add_permutation(&self.parameters);
        } else {
            self.sample([self.tally.trials()]);
        }
    }

    /// Whether the estimate has converged, or the sampler has given up after 100,000 years.
    #[must_use]
    pub fn is_done(&self) -> bool {
        let trials = self.tally.trials();
        self.exact.is_some()
            || trials >= CONVERGENCE_TRIALS_LIMIT
            || trials.is_multiple_of(BATCH) && self.estimate().is_converged
    }

    /// Steps until it is done.
    pub fn finish(&mut self) -> Estimate {
        while !self.is_done() {
            self.step();
        }
        self.estimate()
    }

    /// Samples the years with these numbers. A year depends only on the model, the seed and its number, so samplers
    /// can split the numbers and [`merge`](Self::merge) their tallies.
    pub fn sample(&mut self, trials: impl IntoIterator<Item = u32>) {
        if self.exact.is_some() {
            return;
        }
        while !self.cluster.is_complete(&self.parameters) {
            Arc::make_mut(&mut self.cluster).add_permutation(&self.parameters);
        }
        let max_weight = self.guide.max_weight();
        for trial in trials {
            let mut random = Random::new(self.seed, trial.into());
            let forced = self.guide.choose(&mut random);
            let year = Year::draw(&self.parameters, &self.cluster, forced, &mut random);
            let losses = self.counter.count(&self.cluster, &year, &mut random);
            self.tally.add(forced.is_none(), losses.first_cause, self.guide.weight(&losses.by_kind) / max_weight);
        }
    }

    /// The sums so far.
    #[must_use]
    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// Adds other years of the same model and seed.
    pub fn merge(&mut self, tally: &Tally) {
        self.tally.merge(tally);
    }

    /// The estimate so far.
    #[must_use]
    pub fn estimate(&self) -> Estimate {
        self.exact.clone().unwrap_or_else(|| self.tally.estimate(self.guide.max_weight(), self.guide.expected_losses))
    }
}

//! Checked inputs, and the loss rates that need no sampling.
//!
//! A given file needs no sampling. Independent failures use the Markov chain of the number of failed disks. The other
//! causes add their exact long-run rate, a sum over the bursts and destroyed zones within the time for which a shard is
//! missing. Availability uses the same sum, with outages added.

use crate::inputs::{InputError, Inputs, Parameters};
use crate::math::{at_least_once, equivalent_mean};
use crate::textbook;
use crate::transitions::{self, Exposure};

/// A storage system over years.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Model {
    inputs: Inputs,
}

impl Model {
    /// Checks that the inputs fit together.
    ///
    /// # Errors
    /// If they are impossible, such as nine shards on five disks, or beyond the model's limits.
    pub fn new(inputs: &Inputs) -> Result<Self, InputError> {
        let parameters = &inputs.parameters;
        parameters.check()?;
        if transitions::unreadable_share(parameters, Exposure::destructive(parameters)) > 0.25 {
            let message = "repairs can't keep up, and over a quarter of the files would be lost within one repair \
                           time; use faster repairs, fewer failures, or more copies or parity shards";
            return Err(InputError::new("repair", message));
        }
        Ok(Self { inputs: inputs.clone() })
    }

    /// The model's inputs.
    #[must_use]
    pub fn inputs(&self) -> &Inputs {
        &self.inputs
    }

    pub(crate) fn parameters(&self) -> &Parameters {
        &self.inputs.parameters
    }

    pub(crate) fn independent(&self) -> Self {
        Self { inputs: self.inputs.independent() }
    }

    /// How often a given file is lost per year.
    #[must_use]
    pub fn file_loss_rate(&self) -> f64 {
        self.loss_rates(self.parameters().file_share()).iter().sum()
    }

    /// What each cause adds to the yearly loss rate of data that takes `disk_share` of each disk in one group.
    pub(crate) fn loss_rates(&self, disk_share: f64) -> [f64; 4] {
        let all = self.parameters();
        let latent_chance = transitions::latent_chance(all, disk_share);
        // The rates for a group that is still readable: without a latent error, and with one.
        let hazards = |parameters: &Parameters| {
            let mut rates = [0.0; 2];
            transitions::visit(parameters, latent_chance, &mut |way| rates[usize::from(way.is_latent)] += way.rate);
            let readable = 1.0 - transitions::unreadable_share(parameters, Exposure::destructive(parameters));
            rates.map(|rate| rate / readable)
        };
        let [with_zones, latent] = hazards(all);
        let no_zones = Parameters { zone_losses: 0.0, ..all.clone() };
        let with_bursts = if all.zone_losses > 0.0 { hazards(&no_zones)[0] } else { with_zones };
        let [disks_only, _] = hazards(&Parameters { burst_rate: 0.0, ..no_zones });
        [
            textbook::parallel_chain(all.design(), all.failure_rate, all.window()),
            (with_bursts - disks_only).max(0.0),
            (with_zones - with_bursts).max(0.0),
            latent + self.unprotected_latent_rate(disk_share),
        ]
    }

    /// Without redundancy, every latent error is a loss.
    pub(crate) fn unprotected_latent_rate(&self, disk_share: f64) -> f64 {
        let Parameters { data, parity, .. } = *self.parameters();
        if parity == 0 { f64::from(data) * self.parameters().latent_error_rate() * disk_share } else { 0.0 }
    }

    /// The rate of losing any file, by cause, if there is no redundancy or the groups are lost independently.
    pub(crate) fn cluster_loss_rates(&self) -> Option<[f64; 4]> {
        let parameters = self.parameters();
        let disks = parameters.disks;
        let groups = parameters.groups();
        if parameters.parity == 0 {
            return Some([
                f64::from(disks) * parameters.failure_rate,
                parameters.burst_rate * at_least_once(equivalent_mean(disks, parameters.burst_share)),
                f64::from(parameters.zones) * parameters.zone_losses,
                f64::from(disks) * parameters.latent_error_rate(),
            ]);
        }
        let is_separable = groups == 1 || groups * parameters.width() == disks && parameters.is_independent();
        is_separable.then(|| self.loss_rates(1.0).map(|rate| rate * f64::from(groups)))
    }
}

//! Chooses the loss that a sampled year is forced to contain, and weighs the year.
//!
//! Forcing a loss of one kind makes a year more likely by its number of such losses, divided by the expected number.
//! Kinds are forced separately, because one zone loss can take thousands of groups. It would otherwise crowd out the
//! small losses that happen more often.

use crate::inputs::Parameters;
use crate::math::poisson;
use crate::random::Random;
use crate::transitions::{self, Transition, Trigger};

pub const KINDS: usize = 32;

/// Classifies a loss by the destroyed zones and the bursts within its last repair time.
pub fn kind(zones: usize, bursts: usize, is_latent: bool) -> usize {
    zones.min(3) * 8 + bursts.min(3) * 2 + usize::from(is_latent)
}

fn occasions(parameters: &Parameters, zones: u32, bursts: u32) -> f64 {
    if zones + bursts == 0 {
        return f64::INFINITY;
    }
    let window = parameters.window();
    let zone_rate = f64::from(parameters.zones) * parameters.zone_losses;
    let chance = poisson(zone_rate * window, zones) * poisson(parameters.burst_rate * window, bursts);
    chance * f64::from(zones + bursts) / window
}

#[derive(Clone, Debug, Default)]
struct Stratum {
    kind: usize,
    transitions: Vec<Transition>,
    /// Losses of one group per year.
    rate: f64,
    /// How often per year its bursts and zone losses come together, or infinity if it has none.
    occasions: f64,
    /// The share of the years in which such a loss is forced.
    share: f64,
}

#[derive(Clone, Debug)]
pub struct Guide {
    strata: Vec<Stratum>,
    groups: f64,
    /// The share of the years in which nothing is forced.
    plain_share: f64,
    /// The expected number of lost groups per year, which bounds the chance of any loss.
    pub expected_losses: f64,
}

impl Guide {
    pub fn new(parameters: &Parameters, latent_chance: f64) -> Self {
        let mut strata: Vec<Stratum> = (0..KINDS).map(|kind| Stratum { kind, ..Stratum::default() }).collect();
        let total = transitions::visit(parameters, latent_chance, &mut |transition| {
            let Transition { context, trigger, is_latent, rate, .. } = transition;
            let zones = context.zones_down[0] + context.zones_down[1] + u32::from(matches!(trigger, Trigger::Zone(_)));
            let bursts = context.bursts + u32::from(trigger == Trigger::Burst);
            let stratum = &mut strata[kind(zones as usize, bursts as usize, is_latent)];
            if stratum.transitions.is_empty() {
                stratum.occasions = occasions(parameters, zones, bursts);
            }
            if stratum.rate + rate > stratum.rate {
                stratum.rate += rate;
                stratum.transitions.push(transition);
            }
        });
        strata.retain(|stratum| stratum.rate > total * 1e-15);
        let groups = f64::from(parameters.groups());
        let rough_chance = |stratum: &Stratum| (stratum.rate * groups).min(stratum.occasions).min(1.0);
        let plain_share = if strata.iter().map(rough_chance).sum::<f64>() >= 1.0 { 0.5 } else { 0.1 };
        // The root gives rare kinds enough years without spending most years on them.
        let priority = |stratum: &Stratum| rough_chance(stratum).sqrt();
        let priorities: f64 = strata.iter().map(priority).sum();
        for stratum in &mut strata {
            stratum.share = (1.0 - plain_share) * priority(stratum) / priorities;
        }
        Self { strata, groups, plain_share, expected_losses: total * groups }
    }

    pub fn disable(&mut self) {
        self.strata.clear();
        self.plain_share = 1.0;
    }

    pub fn choose(&self, random: &mut Random) -> Option<&Transition> {
        if random.chance(self.plain_share) {
            return None;
        }
        let stratum = random.pick(&self.strata, 1.0 - self.plain_share, |stratum| stratum.share)?;
        random.pick(&stratum.transitions, stratum.rate, |transition| transition.rate)
    }

    /// The likelihood ratio of a year with so many losses of each kind.
    pub fn weight(&self, losses: &[u32; KINDS]) -> f64 {
        let forced =
            self.strata.iter().map(|each| each.share * f64::from(losses[each.kind]) / (each.rate * self.groups));
        1.0 / (self.plain_share + forced.sum::<f64>())
    }

    /// The largest weight of a year with a loss.
    pub fn max_weight(&self) -> f64 {
        let least = self.strata.iter().map(|each| each.share / (each.rate * self.groups)).reduce(f64::min);
        1.0 / (self.plain_share + least.unwrap_or(0.0))
    }
}

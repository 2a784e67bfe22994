//! Every way in which one group can become lost, with its exact long-run rate.
//!
//! A shard is missing if its disk was destroyed within the last repair time, the *window*. Given the window's bursts
//! and destroyed zones, the other shards are missing independently, so the rates are finite sums.

use crate::inputs::{Parameters, Placement};
use crate::math::{at_least_once, binomial, binomial_at_least, equivalent_mean, hypergeometric, poisson};

/// A term is left out if it can't add this share to a sum.
const NEGLIGIBLE: f64 = 1e-15;

/// The positions that a group's shards can have. Slot `s` is in zone `s % zones`.
///
/// A zone-aware group fills all its slots. A random group takes any of one slot per disk.
pub struct Slots {
    pub count: u32,
    /// The number of larger zones, which come first, and of smaller ones.
    pub zones: [u32; 2],
    /// The slots in a larger and in a smaller zone.
    sizes: [u32; 2],
}

impl Slots {
    pub fn new(parameters: &Parameters) -> Self {
        let count = if parameters.placement == Placement::Random { parameters.disks } else { parameters.width() };
        let size = count / parameters.zones;
        let larger = count % parameters.zones;
        Self { count, zones: [larger, parameters.zones - larger], sizes: [size + 1, size] }
    }

    fn in_zones(&self, zones: [u32; 2]) -> u32 {
        zones[0] * self.sizes[0] + zones[1] * self.sizes[1]
    }
}

/// The correlated failures within one window.
#[derive(Clone, Copy, Debug)]
pub struct Context {
    pub bursts: u32,
    /// How many larger and smaller zones are down.
    pub zones_down: [u32; 2],
    /// How many of the group's shards are in those zones.
    pub shards_in_zones: u32,
    /// The chance that any other shard is missing.
    missing_chance: f64,
    probability: f64,
}

/// The event that completes a loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trigger {
    Disk,
    Burst,
    /// A larger (0) or smaller (1) zone.
    Zone(usize),
}

#[derive(Clone, Copy, Debug)]
pub struct Transition {
    pub context: Context,
    /// The shards outside destroyed zones that are missing before the trigger.
    pub missing: u32,
    pub trigger: Trigger,
    /// The healthy shards that the trigger destroys.
    pub destroyed: u32,
    /// Whether just enough shards remain, but one has a latent error.
    pub is_latent: bool,
    pub rate: f64,
}

/// The mean number of events that keep one disk, or one zone, down at any moment.
#[derive(Clone, Copy)]
pub struct Exposure {
    pub disk: f64,
    pub zone: f64,
}

impl Exposure {
    pub fn destructive(parameters: &Parameters) -> Self {
        let window = parameters.window();
        Self { disk: parameters.failure_rate * window, zone: parameters.zone_losses * window }
    }
}

/// Sums `term` over the contexts. A term is at most `bound` times its context's probability.
fn sum_contexts(parameters: &Parameters, exposure: Exposure, bound: f64, term: &mut dyn FnMut(Context) -> f64) -> f64 {
    let slots = Slots::new(parameters);
    let width = parameters.width();
    let zone_chance = at_least_once(exposure.zone);
    let mean_bursts = parameters.burst_rate * parameters.window();
    let mut sum = 0.0;
    // `Parameters::check` keeps the means small, so a negligible probability is past the mode and ends its loop.
    let is_negligible = |probability: f64, sum: f64| probability * bound <= NEGLIGIBLE * sum;
    for larger in 0..=slots.zones[0] {
        let of_larger = binomial(slots.zones[0], zone_chance, larger);
        if is_negligible(of_larger, sum) {
            break;
        }
        for smaller in 0..=slots.zones[1] {
            let of_zones = of_larger * binomial(slots.zones[1], zone_chance, smaller);
            if is_negligible(of_zones, sum) {
                break;
            }
            let zones_down = [larger, smaller];
            let slots_down = slots.in_zones(zones_down);
            for shards_in_zones in 0..=width.min(slots_down) {
                let of_shards = of_zones * hypergeometric(slots.count, slots_down, width, shards_in_zones);
                for bursts in 0.. {
                    let probability = of_shards * poisson(mean_bursts, bursts);
                    if is_negligible(probability, sum) {
                        break;
                    }
                    let missing_chance = at_least_once(exposure.disk + equivalent_mean(bursts, parameters.burst_share));
                    sum += term(Context { bursts, zones_down, shards_in_zones, missing_chance, probability });
                }
            }
        }
    }
    sum
}

/// The share of the time for which a group has too few shards.
pub fn unreadable_share(parameters: &Parameters, exposure: Exposure) -> f64 {
    let share = sum_contexts(parameters, exposure, 1.0, &mut |context| {
        let others = parameters.width() - context.shards_in_zones;
        let fatal = (parameters.parity + 1).saturating_sub(context.shards_in_zones);
        context.probability * binomial_at_least(others, context.missing_chance, fatal)
    });
    share.min(1.0)
}

/// The chance that a repair with no shard to spare meets a latent error, if it reads this share of each disk.
pub fn latent_chance(parameters: &Parameters, disk_share: f64) -> f64 {
    let since_scrub = f64::midpoint(parameters.scrub, parameters.window());
    let data = f64::from(parameters.data);
    at_least_once(
        data * parameters.latent_errors * disk_share * since_scrub + data * parameters.errors_per_read() * disk_share,
    )
}

/// Visits every transition, and returns the sum of their rates.
pub fn visit(parameters: &Parameters, latent_chance: f64, visitor: &mut dyn FnMut(Transition)) -> f64 {
    visit_until(parameters, latent_chance, f64::INFINITY, visitor)
}

/// Whether the sum of the rates is above a limit. It is quick if the sum is far above.
pub fn exceeds(parameters: &Parameters, limit: f64) -> bool {
    visit_until(parameters, 0.0, limit, &mut |_| {}) > limit
}

fn visit_until(parameters: &Parameters, latent_chance: f64, limit: f64, visitor: &mut dyn FnMut(Transition)) -> f64 {
    let slots = Slots::new(parameters);
    let width = parameters.width();
    let parity = parameters.parity;
    let Parameters { failure_rate, burst_rate, burst_share, zone_losses, zones, .. } = *parameters;
    let all_triggers = f64::from(width) * failure_rate + burst_rate + f64::from(zones) * zone_losses;
    // Indexed by the missing shards, and then by those that the burst destroys.
    let burst_rates: Vec<Vec<f64>> = (0..=parity)
        .map(|gone| (0..=width - gone).map(|hit| burst_rate * binomial(width - gone, burst_share, hit)).collect())
        .collect();
    sum_contexts(parameters, Exposure::destructive(parameters), all_triggers, &mut |context| {
        let slots_up = slots.count - slots.in_zones(context.zones_down);
        let mut sum = 0.0;
        for gone in context.shards_in_zones..=parity {
            let missing = gone - context.shards_in_zones;
            let healthy = width - gone;
            let state = context.probability * binomial(healthy + missing, context.missing_chance, missing);
            for destroyed in (parity - gone).max(1)..=healthy {
                let is_latent = gone + destroyed == parity;
                let mut add = |trigger, trigger_rate: f64| {
                    let rate = state * trigger_rate * if is_latent { latent_chance } else { 1.0 };
                    if rate > 0.0 {
                        sum += rate;
                        visitor(Transition { context, missing, trigger, destroyed, is_latent, rate });
                    }
                };
                if destroyed == 1 {
                    add(Trigger::Disk, f64::from(healthy) * failure_rate);
                }
                add(Trigger::Burst, burst_rates[gone as usize][destroyed as usize]);
                for (class, size) in slots.sizes.into_iter().enumerate() {
                    let rate = f64::from(slots.zones[class] - context.zones_down[class]) * zone_losses;
                    if rate > 0.0 && destroyed <= size {
                        add(Trigger::Zone(class), rate * hypergeometric(slots_up, size, healthy, destroyed));
                    }
                }
            }
        }
        // Every other context is negligible beside infinity.
        if sum > limit { f64::INFINITY } else { sum }
    })
}

//! Draws the failures of a whole cluster over one year.

use super::cluster::Cluster;
use crate::cause::Cause;
use crate::inputs::{Parameters, Placement};
use crate::random::Random;
use crate::transitions::Transition;
use crate::window::{Failure, Window, sort_by_time};

/// Time runs to 1, from one repair time before 0, so the year starts with the usual repairs in progress.
pub struct Year {
    /// In order of time.
    pub failures: Vec<Failure>,
    pub bursts: Vec<f64>,
    /// Times and zones.
    pub zone_losses: Vec<(f64, u32)>,
    /// The time and group of a forced latent error.
    pub latent_error: Option<(f64, u32)>,
}

impl Year {
    /// Draws a year in which a random group goes through `forced` at a random time.
    pub fn draw(parameters: &Parameters, cluster: &Cluster, forced: Option<&Transition>, random: &mut Random) -> Self {
        let Parameters { disks, zones, .. } = *parameters;
        let length = parameters.window();
        let end = random.uniform();
        let group = random.below(parameters.groups());
        let window = forced.map_or_default(|way| Window::draw(parameters, way, end, random));
        let members = members_by_shard(parameters, cluster.members(group), &window, random);
        let is_in_window = |time: f64| forced.is_some() && end - length <= time && time <= end;

        let mut bursts = random.arrivals(parameters.burst_rate, -length, 1.0);
        bursts.retain(|&time| !is_in_window(time));
        bursts.extend(&window.bursts);
        let times = random.arrivals(f64::from(zones) * parameters.zone_losses, -length, 1.0).into_iter();
        let outside = times.filter(|&time| !is_in_window(time)).map(|time| (time, random.below(zones)));
        let zone_losses: Vec<(f64, u32)> = outside.chain(window.zone_losses.iter().copied()).collect();

        let times = random.arrivals(f64::from(disks) * parameters.failure_rate, -length, 1.0).into_iter();
        let mut failures: Vec<Failure> =
            times.map(|time| Failure { time, disk: random.below(disks), cause: Cause::DiskFailures }).collect();
        for &time in &bursts {
            let destroyed = random.subset(disks, parameters.burst_share);
            failures.extend(destroyed.map(|disk| Failure { time, disk, cause: Cause::Burst }));
        }
        failures.retain(|failure| !(is_in_window(failure.time) && members.contains(&failure.disk)));
        failures.extend(window.failures.iter().map(|each| Failure { disk: members[each.disk as usize], ..*each }));

        if !zone_losses.is_empty() {
            let is_random = parameters.placement == Placement::Random;
            // Random placement ignores zones, so any disk may have any slot. Otherwise only the zones' numbers are free.
            let count = if is_random { disks } else { zones };
            let fixed = window.slots.iter().zip(&members).map(|(slot, disk)| (slot % count, disk % count));
            let order = permutation(count, fixed, random);
            for &(time, zone) in &zone_losses {
                let first = if is_random { zone } else { order[zone as usize] };
                for slot in (first..disks).step_by(zones as usize) {
                    let disk = if is_random { order[slot as usize] } else { slot };
                    failures.push(Failure { time, disk, cause: Cause::ZoneLoss });
                }
            }
        }
        sort_by_time(&mut failures);
        Self { failures, bursts, zone_losses, latent_error: forced.filter(|way| way.is_latent).map(|_| (end, group)) }
    }
}

/// The disk of each of the window's shards.
fn members_by_shard(parameters: &Parameters, members: &[u32], window: &Window, random: &mut Random) -> Vec<u32> {
    if parameters.placement == Placement::Random {
        let mut members = members.to_vec();
        random.shuffle(&mut members);
        members
    } else {
        window.slots.iter().map(|&slot| members[slot as usize]).collect()
    }
}

/// A random permutation that has the `fixed` values at their positions.
fn permutation(count: u32, fixed: impl Iterator<Item = (u32, u32)>, random: &mut Random) -> Vec<u32> {
    let mut order: Vec<u32> = (0..count).collect();
    random.shuffle(&mut order);
    for (position, value) in fixed {
        if let Some(current) = order.iter().position(|&other| other == value) {
            order.swap(position as usize, current);
        }
    }
    order
}

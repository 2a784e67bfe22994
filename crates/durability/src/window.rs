//! Draws the events that lead to a given transition, from their exact conditional distribution.

use crate::cause::Cause;
use crate::inputs::Parameters;
use crate::math::{at_least_once, equivalent_mean};
use crate::random::Random;
use crate::transitions::{Slots, Transition, Trigger};

/// The destruction of one disk.
#[derive(Clone, Copy, Debug)]
pub struct Failure {
    pub time: f64,
    pub disk: u32,
    pub cause: Cause,
}

pub fn sort_by_time(failures: &mut [Failure]) {
    // The order is total, so it doesn't depend on the algorithm.
    failures.sort_unstable_by(|a, b| a.time.total_cmp(&b.time).then((a.disk, a.cause).cmp(&(b.disk, b.cause))));
}

/// The last repair time before a group is lost, the trigger included.
#[derive(Default)]
pub struct Window {
    /// The slot of each shard.
    pub slots: Vec<u32>,
    /// Failures and bursts on the group's disks, which are numbered like `slots`.
    pub failures: Vec<Failure>,
    pub bursts: Vec<f64>,
    /// Times and zones.
    pub zone_losses: Vec<(f64, u32)>,
}

#[derive(Clone, Copy, PartialEq)]
enum Shard {
    InDestroyedZone,
    Destroyed,
    Surviving,
    Missing,
}

impl Window {
    pub fn draw(parameters: &Parameters, transition: &Transition, end: f64, random: &mut Random) -> Self {
        let Transition { context, missing, trigger, destroyed, .. } = *transition;
        let slots = Slots::new(parameters);
        let length = parameters.window();
        let start = end - length;
        let bursts = (0..context.bursts).map(|_| start + random.uniform() * length).collect();
        let mut window = Self { bursts, ..Self::default() };

        let mut zones_down = Vec::new();
        let mut last_zone = None;
        for (class, first) in [0, slots.zones[0]].into_iter().enumerate() {
            let mut draw = |down: &[u32]| loop {
                let zone = first + random.below(slots.zones[class]);
                if !down.contains(&zone) {
                    break zone;
                }
            };
            for _ in 0..context.zones_down[class] {
                zones_down.push(draw(&zones_down));
            }
            if trigger == Trigger::Zone(class) {
                last_zone = Some(draw(&zones_down));
            }
        }
        for &zone in &zones_down {
            let times = random.forced_arrivals(parameters.zone_losses, start, end);
            window.zone_losses.extend(times.into_iter().map(|time| (time, zone)));
        }
        window.zone_losses.extend(last_zone.map(|zone| (end, zone)));

        // Missing shards may be inside or outside the last zone, so they take their slots last.
        let counts = [
            (Shard::InDestroyedZone, context.shards_in_zones),
            (Shard::Destroyed, destroyed),
            (Shard::Surviving, parameters.width() - context.shards_in_zones - destroyed - missing),
            (Shard::Missing, missing),
        ];
        let shards = counts.into_iter().flat_map(|(shard, count)| (0..count).map(move |_| shard));
        for (shard, disk) in shards.zip(0..) {
            let fits = |zone| match (shard, last_zone) {
                (Shard::InDestroyedZone, _) => zones_down.contains(&zone),
                (Shard::Destroyed, Some(last)) => zone == last,
                (Shard::Surviving, Some(last)) if zone == last => false,
                _ => !zones_down.contains(&zone),
            };
            let slot = loop {
                let slot = random.below(slots.count);
                if fits(slot % parameters.zones) && !window.slots.contains(&slot) {
                    break slot;
                }
            };
            window.slots.push(slot);
            let was_down = matches!(shard, Shard::InDestroyedZone | Shard::Missing);
            if was_down {
                window.add_history(parameters, disk, (start, end), shard == Shard::Missing, random);
            }
            let cause = match trigger {
                Trigger::Disk if shard == Shard::Destroyed => Cause::DiskFailures,
                Trigger::Burst if shard == Shard::Destroyed => Cause::Burst,
                Trigger::Burst if was_down && random.chance(parameters.burst_share) => Cause::Burst,
                _ => continue,
            };
            window.failures.push(Failure { time: end, disk, cause });
        }
        window.bursts.extend((trigger == Trigger::Burst).then_some(end));
        window
    }

    /// Draws what happens to one disk before the trigger.
    fn add_history(
        &mut self,
        parameters: &Parameters,
        disk: u32,
        (start, end): (f64, f64),
        mut must_fail: bool,
        random: &mut Random,
    ) {
        let Parameters { failure_rate, burst_share, .. } = *parameters;
        let mut bursts_left = u32::try_from(self.bursts.len()).unwrap_or(u32::MAX);
        for &time in &self.bursts {
            let any_failure = at_least_once(failure_rate * (end - start) + equivalent_mean(bursts_left, burst_share));
            if random.chance(if must_fail { burst_share / any_failure } else { burst_share }) {
                self.failures.push(Failure { time, disk, cause: Cause::Burst });
                must_fail = false;
            }
            bursts_left -= 1;
        }
        let draw = if must_fail { Random::forced_arrivals } else { Random::arrivals };
        let times = draw(random, failure_rate, start, end);
        self.failures.extend(times.into_iter().map(|time| Failure { time, disk, cause: Cause::DiskFailures }));
    }
}

//! One sampled loss, as events on the disks of a file's group.

use serde::Serialize;

use crate::cause::Cause;
use crate::design::Design;
use crate::math::YEAR;
use crate::model::Model;
use crate::random::Random;
use crate::transitions;
use crate::window::{Failure, Window, sort_by_time};

/// How one file was lost. All events lie within one repair time, and the last one loses the file.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Loss {
    /// How the file was stored.
    pub design: Design,
    /// The cause that this loss counts under.
    pub cause: Cause,
    /// The zone of each of the group's disks, from 0.
    pub zones: Vec<u32>,
    /// The time from a failure to the end of its repair.
    pub repair_seconds: f64,
    /// The events in order. A latent error comes first.
    pub events: Vec<LossEvent>,
}

/// Disks that are destroyed at one moment, or a disk with a latent error.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct LossEvent {
    /// The time since the first event.
    pub seconds: f64,
    /// What happened.
    pub cause: Cause,
    /// The disks, numbered within the group from 0. No disk appears in two events.
    pub disks: Vec<u32>,
}

impl Model {
    /// Draws one loss of a given file. Each way to lose it comes up as often as it happens.
    #[must_use]
    pub fn sample_loss(&self, seed: u64) -> Loss {
        let parameters = self.parameters();
        let mut random = Random::new(seed, 0);
        let mut chosen = None;
        let mut total = self.unprotected_latent_rate(parameters.file_share());
        let latent_chance = transitions::latent_chance(parameters, parameters.file_share());
        transitions::visit(parameters, latent_chance, &mut |transition| {
            total += transition.rate;
            if random.chance(transition.rate / total) {
                chosen = Some(transition);
            }
        });
        let window = match chosen {
            Some(transition) => Window::draw(parameters, &transition, 0.0, &mut random),
            None => Window { slots: (0..parameters.width()).collect(), ..Window::default() },
        };

        let rank = |slot: u32| window.slots.iter().map(|&other| u32::from(other < slot)).sum::<u32>();
        let renumber = |failure: &Failure| Failure { disk: rank(window.slots[failure.disk as usize]), ..*failure };
        let mut failures: Vec<Failure> = window.failures.iter().map(renumber).collect();
        let mut zones = vec![0; window.slots.len()];
        for &slot in &window.slots {
            let disk = rank(slot);
            let zone = slot % parameters.zones;
            zones[disk as usize] = zone;
            let losses = window.zone_losses.iter().filter(|(_, lost)| *lost == zone);
            failures.extend(losses.map(|&(time, _)| Failure { time, disk, cause: Cause::ZoneLoss }));
        }
        sort_by_time(&mut failures);

        let mut healthy: Vec<u32> = (0..parameters.width()).collect();
        let mut events = Vec::new();
        for batch in failures.chunk_by(|a, b| a.time >= b.time) {
            let disks: Vec<u32> = healthy.extract_if(.., |disk| batch.iter().any(|hit| hit.disk == *disk)).collect();
            if !disks.is_empty() {
                events.push(LossEvent {
                    seconds: (batch[0].time - failures[0].time) * YEAR,
                    cause: batch[0].cause,
                    disks,
                });
            }
        }
        if chosen.is_none_or(|transition| transition.is_latent) {
            let disks = vec![healthy[random.below(parameters.data) as usize]];
            events.insert(0, LossEvent { seconds: 0.0, cause: Cause::LatentError, disks });
        }
        let cause = events.iter().map(|event| event.cause).fold(Cause::DiskFailures, Cause::max);
        Loss { design: parameters.design(), cause, zones, repair_seconds: parameters.window() * YEAR, events }
    }
}

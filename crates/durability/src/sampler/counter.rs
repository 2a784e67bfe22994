//! Plays a year's failures and repairs, and counts the groups that are lost.

use super::cluster::Cluster;
use super::guide::{KINDS, kind};
use super::year::Year;
use crate::cause::Cause;
use crate::inputs::Parameters;
use crate::random::Random;
use crate::window::Failure;

#[derive(Default)]
pub struct Losses {
    pub by_kind: [u32; KINDS],
    pub first_cause: Option<Cause>,
}

/// All counts are back at zero after each year.
#[derive(Clone, Debug)]
pub struct Counter {
    parity: u32,
    window: f64,
    latent_chance: f64,
    /// Each disk's failures within the last repair time.
    recent_failures: Vec<u32>,
    /// Each group's missing shards.
    missing: Vec<u8>,
    /// The groups that lost their last spare shard at the current moment.
    critical: Vec<u32>,
    /// The groups that were lost at the current moment.
    lost: Vec<u32>,
}

impl Counter {
    pub fn new(parameters: &Parameters, latent_chance: f64) -> Self {
        Self {
            parity: parameters.parity,
            window: parameters.window(),
            latent_chance,
            recent_failures: vec![0; parameters.disks as usize],
            missing: vec![0; parameters.groups() as usize],
            critical: Vec::new(),
            lost: Vec::new(),
        }
    }

    pub fn count(&mut self, cluster: &Cluster, year: &Year, random: &mut Random) -> Losses {
        let mut losses = Losses::default();
        let window = self.window;
        let fewest_fatal = self.parity as usize + usize::from(self.latent_chance == 0.0);
        let episodes = year.failures.chunk_by(|earlier, later| earlier.time >= later.time - window);
        for episode in episodes.filter(|episode| episode.len() >= fewest_fatal) {
            let mut repaired = 0;
            let mut failed = 0;
            for batch in episode.chunk_by(|a, b| a.time >= b.time) {
                let time = batch[0].time;
                while episode[repaired].time < time - window {
                    self.repair(cluster, episode[repaired].disk);
                    repaired += 1;
                }
                self.fail(cluster, batch);
                failed += batch.len();
                if time >= 0.0 {
                    let latent = self.latent_losses(year, time, random);
                    self.record(year, time, latent, &mut losses);
                    losses.first_cause =
                        losses.first_cause.or_else(|| self.cause(cluster, &episode[repaired..failed], latent));
                }
            }
            for failure in &episode[repaired..] {
                self.repair(cluster, failure.disk);
            }
        }
        losses
    }

    fn fail(&mut self, cluster: &Cluster, batch: &[Failure]) {
        self.critical.clear();
        self.lost.clear();
        for failure in batch {
            self.recent_failures[failure.disk as usize] += 1;
            if self.recent_failures[failure.disk as usize] > 1 {
                continue;
            }
            for &group in cluster.groups_of(failure.disk) {
                let missing = &mut self.missing[group as usize];
                *missing += 1;
                match u32::from(*missing).checked_sub(self.parity) {
                    Some(0) => self.critical.push(group),
                    Some(1) => self.lost.push(group),
                    _ => {}
                }
            }
        }
    }

    fn repair(&mut self, cluster: &Cluster, disk: u32) {
        self.recent_failures[disk as usize] -= 1;
        if self.recent_failures[disk as usize] == 0 {
            for &group in cluster.groups_of(disk) {
                self.missing[group as usize] -= 1;
            }
        }
    }

    fn latent_losses(&self, year: &Year, time: f64, random: &mut Random) -> usize {
        let readable = self.critical.iter().filter(|&&group| u32::from(self.missing[group as usize]) == self.parity);
        readable.filter(|&&group| year.latent_error == Some((time, group)) || random.chance(self.latent_chance)).count()
    }

    fn record(&self, year: &Year, time: f64, latent: usize, losses: &mut Losses) {
        if self.lost.is_empty() && latent == 0 {
            return;
        }
        let recent = time - self.window..=time;
        let bursts = year.bursts.iter().filter(|time| recent.contains(time)).count();
        let mut zones = Vec::new();
        for (time, zone) in &year.zone_losses {
            if recent.contains(time) && !zones.contains(zone) {
                zones.push(*zone);
            }
        }
        for (is_latent, count) in [(false, self.lost.len()), (true, latent)] {
            losses.by_kind[kind(zones.len(), bursts, is_latent)] += u32::try_from(count).unwrap_or(u32::MAX);
        }
    }

    fn cause(&self, cluster: &Cluster, recent: &[Failure], latent: usize) -> Option<Cause> {
        let Some(&group) = self.lost.first() else {
            return (latent > 0).then_some(Cause::LatentError);
        };
        let members = cluster.members(group);
        recent.iter().filter(|failure| members.contains(&failure.disk)).map(|failure| failure.cause).max()
    }
}

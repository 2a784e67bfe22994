//! Chaos: faults at random times, drawn before the run and so independent of the design under test.
//!
//! [`Chaos`] gives the rate and duration of each kind of fault, and [`Chaos::schedule`] draws the commands that start
//! and end the faults. It never looks at a running world, so two designs under the same seed face the same faults at
//! the same times. A command that is not possible when it is due (a server that is down can't crash) is refused, and
//! counted by `Session::refused`.
//!
//! **Guarantees**: each kind of fault has its own random stream for each server, zone and coordinator node. Changing
//! one rate leaves the times of all other kinds unchanged, and adding a server doesn't affect the existing ones. Every
//! fault that has an end gets one, even after `until`. A server that is due back during an outage of its zone returns
//! right after that outage. **Not guaranteed**: overlapping faults may end together. A restart after a crash also
//! starts a server that was killed meanwhile, and the end of a partition heals every cut and bad link.

mod draw;
#[cfg(test)]
mod tests;

use replicarium_engine::sim::Span;
use replicarium_engine::world::WorldSettings;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::TimedCommand;

/// The maximum expected number of commands in one schedule.
pub const CHAOS_COMMANDS_LIMIT: u64 = 100_000;
/// The maximum rate of a fault, in hundredths per minute and target: 600 per minute.
pub const FAULT_RATE_LIMIT_HUNDREDTHS: u32 = 60_000;
/// A rate in hundredths per minute is a count per hundred minutes.
const MICROS_PER_HUNDRED_MINUTES: u64 = 6_000_000_000;

/// How often one kind of fault begins, and how long it lasts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct FaultRate {
    /// Faults per minute for each target that has none of this kind, in hundredths: 250 means 2.5. A target is a
    /// server, a zone, a coordinator node or, for partitions, the whole cluster. The intervals are exponentially
    /// distributed. With 0 there are none, and rates are capped at [`FAULT_RATE_LIMIT_HUNDREDTHS`].
    pub per_minute_hundredths: u32,
    /// The mean duration, in microseconds. Durations are exponentially distributed, and at least a millisecond. Faults
    /// without an end (a wiped disk, a corrupt copy) ignore it.
    pub lasts: Span,
}

impl FaultRate {
    /// `count` faults per minute and target, with a mean duration of `lasts`.
    #[must_use]
    pub const fn per_minute(count: u32, lasts: Span) -> Self {
        Self { per_minute_hundredths: count.saturating_mul(100), lasts }
    }

    /// The mean time from the end of one fault to the start of the next. `None` if the rate is zero.
    #[must_use]
    pub const fn mean_interval(&self) -> Option<Span> {
        let rate = if self.per_minute_hundredths > FAULT_RATE_LIMIT_HUNDREDTHS {
            FAULT_RATE_LIMIT_HUNDREDTHS
        } else {
            self.per_minute_hundredths
        };
        if rate == 0 { None } else { Some(Span::from_micros(MICROS_PER_HUNDRED_MINUTES / rate as u64)) }
    }
}

/// Random faults: how often each kind begins and how long it lasts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Chaos {
    /// The earliest start of a fault, counted from when the learner enters.
    pub from: Span,
    /// The latest start of a fault. Faults that are active then still end later.
    pub until: Span,
    /// A separate seed, so that the same faults can run with different latencies. Defaults to the session's.
    pub seed: Option<u64>,
    /// A server crashes and later starts again from its disk.
    pub crash: FaultRate,
    /// A server is lost with its disk, and another one later takes its place with an empty one.
    pub kill: FaultRate,
    /// A server is paused for a while.
    pub pause: FaultRate,
    /// A server's disk is wiped; this fault has no end.
    pub wipe: FaultRate,
    /// One bit of one copy of a random file flips on a server's disk; this fault has no end.
    pub rot: FaultRate,
    /// A server's disk takes 2 to 50 times as long to sync.
    pub slow_disk: FaultRate,
    /// A server's disk is full and accepts no writes.
    pub full_disk: FaultRate,
    /// A link from a server to a random other node loses up to 30 % of the messages, duplicates up to 20 %, reorders up
    /// to 30 %, and takes up to 10 times as long. Half of the time, the other direction does too.
    pub bad_link: FaultRate,
    /// The link from a server to a random other node is cut in that direction only.
    pub one_way_cut: FaultRate,
    /// The link between a server and a random other node is cut in both directions.
    pub cut: FaultRate,
    /// A link from a server to a random other node loses 1 to 50 % of the messages. Half of the time, the other
    /// direction does too.
    pub loss: FaultRate,
    /// A link from a server to a random other node takes 2 to 20 times as long. Half of the time, the other direction
    /// does too.
    pub slow_link: FaultRate,
    /// A random set of nodes is cut off from all others: in both directions two times out of three, otherwise in one.
    pub partition: FaultRate,
    /// All servers of a zone crash, and later start again.
    pub zone_outage: FaultRate,
    /// A server's clock is offset by up to a second, and runs up to 2 % fast or slow.
    pub clock_skew: FaultRate,
    /// A node of the coordinator stops and later starts again.
    pub coordinator_crash: FaultRate,
    /// A server is removed cleanly, once, and later another one is added in its zone.
    pub removal: FaultRate,
}

impl Default for Chaos {
    /// No faults, for ten seconds.
    fn default() -> Self {
        let none = FaultRate::default();
        Self {
            from: Span::ZERO,
            until: Span::from_millis(10_000),
            seed: None,
            crash: none,
            kill: none,
            pause: none,
            wipe: none,
            rot: none,
            slow_disk: none,
            full_disk: none,
            bad_link: none,
            one_way_cut: none,
            cut: none,
            loss: none,
            slow_link: none,
            partition: none,
            zone_outage: none,
            clock_skew: none,
            coordinator_crash: none,
            removal: none,
        }
    }
}

/// Why chaos can't be scheduled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum ChaosError {
    /// A rate is too high.
    #[error("a fault can occur at most 600 times per minute per server, but the rate is {0} hundredths")]
    Rate(u32),
    /// There would be too many commands.
    #[error("these random faults would take about {0} commands; at most {CHAOS_COMMANDS_LIMIT} are allowed")]
    TooMany(u64),
    /// It ends before it begins.
    #[error("the random faults end before they begin")]
    EndsBeforeItBegins,
}

impl Chaos {
    /// Checks that this chaos is within the limits for a world with these settings.
    ///
    /// # Errors
    /// If a rate or the expected number of commands is beyond its limit, or if it ends before it begins.
    pub fn check(&self, settings: &WorldSettings) -> Result<(), ChaosError> {
        if self.until < self.from {
            return Err(ChaosError::EndsBeforeItBegins);
        }
        let kinds = draw::kinds(self, settings);
        if let Some(kind) = kinds.iter().find(|kind| kind.fault.per_minute_hundredths > FAULT_RATE_LIMIT_HUNDREDTHS) {
            return Err(ChaosError::Rate(kind.fault.per_minute_hundredths));
        }
        let span = self.until.as_micros() - self.from.as_micros();
        let expected = |kind: &draw::FaultSpec| {
            let interval = kind.fault.mean_interval().map_or(u64::MAX, |interval| interval.as_micros().max(1));
            (span / interval).saturating_mul(2).saturating_mul(kind.owners.len() as u64)
        };
        let total = kinds.iter().map(expected).fold(0, u64::saturating_add);
        if total > CHAOS_COMMANDS_LIMIT { Err(ChaosError::TooMany(total)) } else { Ok(()) }
    }

    /// The commands that start and end the faults, in time order, counted from when the learner enters. Bit rot picks
    /// from `files`, and doesn't occur if there are none. `seed` is used unless the chaos has its own.
    ///
    /// Whatever the rates, drawing stops at about [`CHAOS_COMMANDS_LIMIT`] commands.
    #[must_use]
    pub fn schedule(&self, settings: &WorldSettings, files: &[String], seed: u64) -> Vec<TimedCommand> {
        let faults = self.faults(settings, files, seed);
        let mut commands: Vec<TimedCommand> =
            faults.into_iter().flat_map(|(begin, end)| core::iter::once(begin).chain(end)).collect();
        commands.sort_by_key(|timed| timed.at);
        commands
    }

    /// The faults as pairs of a starting command and, if the fault has an end, an ending command.
    #[must_use]
    pub fn faults(
        &self,
        settings: &WorldSettings,
        files: &[String],
        seed: u64,
    ) -> Vec<(TimedCommand, Option<TimedCommand>)> {
        draw::draw(self, settings, files, self.seed.unwrap_or(seed))
    }
}

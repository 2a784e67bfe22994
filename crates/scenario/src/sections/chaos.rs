//! The section `[chaos]`: random faults, how often each kind begins and how long it lasts.

use replicarium_engine::notation::{Duration, Hundredths};
use replicarium_engine::sim::Span;
use replicarium_engine::world::WorldSettings;
use serde::Deserialize;

use crate::error::Problem;
use crate::limits::RUN_LIMIT;
use crate::sections::seed::Seed;
use crate::syntax::times::period;
use crate::{Chaos, FAULT_RATE_LIMIT_HUNDREDTHS, FaultRate};

/// Random faults, generated before the run begins. Two designs with the same seed face the same faults.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Chaos"))]
pub(crate) struct ChaosForm {
    /// When faults begin, measured from the start of the scenario. By default they begin immediately.
    from: Option<Duration>,
    /// The latest time at which a fault can begin. Faults in progress still end later. Defaults to the end of the run.
    until: Option<Duration>,
    /// A separate seed, so that the same faults can be run with different latencies. Defaults to the run's seed.
    seed: Option<Seed>,
    /// A server crashes and later restarts from its disk.
    crash: Option<FaultForm>,
    /// A server and its disk are lost. A server with an empty disk later takes its place.
    kill: Option<FaultForm>,
    /// A server is paused for a while.
    pause: Option<FaultForm>,
    /// A server's disk is wiped. This fault has no duration.
    wipe: Option<FaultForm>,
    /// One bit flips in a random file on a server's disk. This fault has no duration.
    rot: Option<FaultForm>,
    /// A server's disk takes 2 to 50 times as long to sync.
    slow_disk: Option<FaultForm>,
    /// A server's disk is full and accepts no writes.
    full_disk: Option<FaultForm>,
    /// A link from a server loses, duplicates, reorders and delays messages.
    bad_link: Option<FaultForm>,
    /// The link from a server to a random other node is cut in that direction only.
    one_way_cut: Option<FaultForm>,
    /// The link between a server and a random other node is cut.
    cut: Option<FaultForm>,
    /// A link from a server loses 1 to 50 % of the messages.
    loss: Option<FaultForm>,
    /// A link from a server is 2 to 20 times slower.
    slow_link: Option<FaultForm>,
    /// A random set of nodes is partitioned from the rest of the network.
    partition: Option<FaultForm>,
    /// All servers in a zone crash and later restart.
    zone_outage: Option<FaultForm>,
    /// A server's clock is offset by up to a second and runs up to 2 % fast or slow.
    clock_skew: Option<FaultForm>,
    /// A coordinator node crashes and later restarts.
    coordinator_crash: Option<FaultForm>,
    /// A server is removed cleanly, once, and later another one is added in its zone.
    removal: Option<FaultForm>,
}

/// How often one kind of fault occurs, and how long it lasts.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "Fault"))]
struct FaultForm {
    /// Faults per minute for each server, zone or node, or for the whole cluster in the case of partitions. At most
    /// 600, with at most two decimals.
    per_minute: Hundredths,
    /// The mean duration. Defaults to "1 s".
    lasts: Option<Duration>,
}

/// The default duration of a fault.
const DEFAULT_DURATION: Span = Span::from_millis(1_000);

impl ChaosForm {
    /// The random faults that it describes; `end` is the end of the run.
    pub fn chaos(&self, settings: &WorldSettings, end: Span) -> Result<Chaos, Problem> {
        let until = self.until.map_or(end, |until| until.0);
        if until > RUN_LIMIT {
            return Err(Problem::new("chaos.until", "expected at most an hour"));
        }
        let chaos = Chaos {
            from: self.from.map_or(Span::ZERO, |from| from.0),
            until,
            seed: self.seed.map(|seed| seed.0),
            crash: rate("crash", self.crash)?,
            kill: rate("kill", self.kill)?,
            pause: rate("pause", self.pause)?,
            wipe: rate("wipe", self.wipe)?,
            rot: rate("rot", self.rot)?,
            slow_disk: rate("slow_disk", self.slow_disk)?,
            full_disk: rate("full_disk", self.full_disk)?,
            bad_link: rate("bad_link", self.bad_link)?,
            one_way_cut: rate("one_way_cut", self.one_way_cut)?,
            cut: rate("cut", self.cut)?,
            loss: rate("loss", self.loss)?,
            slow_link: rate("slow_link", self.slow_link)?,
            partition: rate("partition", self.partition)?,
            zone_outage: rate("zone_outage", self.zone_outage)?,
            clock_skew: rate("clock_skew", self.clock_skew)?,
            coordinator_crash: rate("coordinator_crash", self.coordinator_crash)?,
            removal: rate("removal", self.removal)?,
        };
        chaos.check(settings).map_err(|error| Problem::new("chaos", error.to_string()))?;
        Ok(chaos)
    }
}

fn rate(field: &str, form: Option<FaultForm>) -> Result<FaultRate, Problem> {
    let Some(FaultForm { per_minute: Hundredths(per_minute_hundredths), lasts }) = form else {
        return Ok(FaultRate::default());
    };
    if per_minute_hundredths > FAULT_RATE_LIMIT_HUNDREDTHS {
        let most = FAULT_RATE_LIMIT_HUNDREDTHS / 100;
        return Err(Problem::new(format!("chaos.{field}.per_minute"), format!("expected at most {most} per minute")));
    }
    let lasts = period(&format!("chaos.{field}.lasts"), lasts)?.unwrap_or(DEFAULT_DURATION);
    Ok(FaultRate { per_minute_hundredths, lasts })
}

//! Redis with replicas. Each node of the coordinator is a Sentinel.

use super::table::{DAY, MILLISECOND, SECOND};
use super::{Preset, WRITEBACK, Words, check_enough};
use crate::configuration::{Configuration, SettingError};

const WORDS: Words =
    Words { leader: "master", follower: "replica", server: "server", write: "write", coordinator: "Sentinel" };

pub(super) fn preset(configuration: &Configuration) -> Result<Preset, SettingError> {
    let replicas = configuration.count("replicas");
    let mut preset = Preset::new(configuration, WORDS, "redis", 1 + replicas);
    // A lag of 0 turns the check off. Redis compares whole seconds, once a second.
    let max_lag = configuration.micros("min-replicas-max-lag");
    let min_replicas = if max_lag == 0 { 0 } else { configuration.count("min-replicas-to-write") };
    check_enough("min-replicas-to-write", min_replicas, replicas, "replicas")?;
    preset.stream_log(max_lag + 2 * SECOND);
    preset.protocol.word("acks", "none").set("min_in_sync", 1 + min_replicas);
    preset.policy.set("visible_before_ack", true).set("notice_disconnects", true);
    preset.policy.word("successor", "best reachable").word("after_restart", "always resume");
    preset.client.time("time_out", 5 * SECOND).time("attempt_time_out", 2 * SECOND);
    let wait = configuration.count("wait");
    if wait > 0 {
        check_enough("wait", wait, replicas, "replicas")?;
        preset.protocol.set("acks", wait).word("ack_when", "in memory").timeout("when_short", SECOND);
    }
    persist(configuration, &mut preset);
    watch(configuration, &mut preset);
    Ok(preset)
}

impl Configuration {
    /// A failover needs the quorum, and also a majority of the known Sentinels.
    pub(crate) fn sentinels_needed(&self, known: usize) -> usize {
        self.count("quorum").max(known / 2 + 1)
    }
}

fn persist(configuration: &Configuration, preset: &mut Preset) {
    match (configuration.flag("appendonly"), configuration.text("appendfsync")) {
        (true, _) if configuration.flag("no-appendfsync-on-rewrite") => preset.sync_every(WRITEBACK),
        (true, "always") => {}
        (true, "everysec") => preset.sync_every(SECOND),
        (true, _) => preset.sync_every(WRITEBACK),
        (false, _) => {
            let points = configuration.save_points();
            let certain = points.iter().filter(|(_, changes)| *changes <= 1);
            let interval = certain.map(|(seconds, _)| seconds.saturating_mul(SECOND)).min().filter(|time| *time <= DAY);
            // The other save points depend on the load, so the last snapshot can be of any age.
            preset.has_unbounded_sync = interval.is_none() && !points.is_empty();
            preset.sync_every(interval.unwrap_or(if points.is_empty() { u64::MAX } else { DAY }));
            preset.policy.word("unsynced_in", "process");
        }
    }
}

fn watch(configuration: &Configuration, preset: &mut Preset) {
    let sentinels = configuration.count("sentinels");
    let quorum = configuration.count("quorum");
    if quorum > sentinels {
        preset.fail_over_manually();
        return;
    }
    let down_after = configuration.micros("down-after-milliseconds").max(100 * MILLISECOND);
    preset.fail_over_automatically((down_after / 5).min(2 * SECOND), down_after);
    preset.cluster.set("coordinators", sentinels);
    preset.policy.set("suspicion_quorum", quorum);
    let needed = configuration.sentinels_needed(sentinels);
    let in_largest_zone = sentinels.div_ceil(preset.zones);
    preset.zone_takes_coordinator = sentinels - in_largest_zone < needed;
}

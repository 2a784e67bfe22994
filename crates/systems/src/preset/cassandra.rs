//! The replicas of one token range of Cassandra.

use super::table::{DAY, SECOND};
use super::{Preset, Words, check_enough};
use crate::configuration::{Configuration, SettingError};

const WORDS: Words = Words { leader: "", follower: "replica", server: "node", write: "write", coordinator: "" };

pub(super) fn preset(configuration: &Configuration) -> Result<Preset, SettingError> {
    let replicas = configuration.count("replication_factor");
    let mut preset = Preset::new(configuration, WORDS, "node", replicas);
    let level = |name| {
        let needed = match configuration.text(name) {
            "ALL" => replicas,
            "QUORUM" => replicas / 2 + 1,
            "THREE" => 3,
            "TWO" => 2,
            _ => 1,
        };
        check_enough(name, needed, replicas, "replication_factor").map(|()| needed)
    };
    let timeout = configuration.micros("write_request_timeout").min(DAY);
    preset.cluster.set("ring", "{ shards = 1 }");
    preset.protocol.word("name", "quorum").set("replication_factor", replicas).word("conflicts", "last writer wins");
    preset.protocol.set("write_quorum", level("write_consistency")?).set("read_quorum", level("read_consistency")?);
    preset.protocol.time("quorum_timeout", timeout).set("read_repair", false).word("anti_entropy_every", "never");
    preset.policy.time("heartbeat_every", SECOND).set("blocking_read_repair", configuration.flag("read_repair"));
    // A hint must not outlive the tombstone that would cover it.
    let grace = configuration.micros("gc_grace_seconds");
    let hint_lifetime = configuration.micros("max_hint_window").min(grace);
    preset.protocol.lifetime("tombstone_lifetime", grace.max(SECOND)).word("handoff_every", "never");
    if configuration.flag("hinted_handoff_enabled") && hint_lifetime > 0 {
        preset.protocol.time("handoff_every", 10 * SECOND);
        preset.policy.lifetime("hint_lifetime", hint_lifetime);
    }
    if configuration.text("commitlog_sync") == "periodic" {
        preset.sync_every(configuration.micros("commitlog_sync_period"));
        // The log is memory-mapped, and a marker makes its new entries replayable every 100 ms.
        preset.policy.word("unsynced_in", "process").time("write_out_after", SECOND / 10);
    }
    let attempt = timeout + timeout / 10;
    preset.client.time("attempt_time_out", attempt).time("time_out", 3 * attempt).set("attempts", 3);
    preset.failover_micros = attempt;
    preset.longest_timer_micros = timeout + 10 * SECOND;
    Ok(preset)
}

//! A replica set of MongoDB. The coordinator stands for the election, and needs the members that a majority needs.

use super::table::SECOND;
use super::{Preset, Words, check_enough};
use crate::configuration::{Configuration, SettingError};

const WORDS: Words =
    Words { leader: "primary", follower: "secondary", server: "member", write: "write", coordinator: "election" };
const HEARTBEAT: u64 = 2 * SECOND;

impl Configuration {
    /// MongoDB's `w`, with the implicit default for these members in place of `default`.
    pub(crate) fn write_concern(&self) -> &str {
        let members = self.count("members");
        let arbiters = self.count("arbiters");
        let needs_every_member = members <= majority(members + arbiters) && (arbiters > 0 || members == 1);
        match self.text("w") {
            "default" if needs_every_member || self.text("version") == "4" => "1",
            "default" => "majority",
            other => other,
        }
    }
}

fn majority(voters: usize) -> usize {
    voters / 2 + 1
}

pub(super) fn preset(configuration: &Configuration) -> Result<Preset, SettingError> {
    let members = configuration.count("members");
    let arbiters = configuration.count("arbiters");
    let majority = majority(members + arbiters);
    let concern = configuration.write_concern();
    let copies = concern.parse().unwrap_or(majority.min(members));
    check_enough("w", copies, members, "members")?;
    let is_journalled = match configuration.text("j") {
        "default" => concern == "majority" && configuration.flag("writeConcernMajorityJournalDefault"),
        given => given == "true",
    };
    let timeout = configuration.micros("electionTimeoutMillis");
    let interval = configuration.micros("commitIntervalMs");
    let mut preset = Preset::new(configuration, WORDS, "mongo", members);
    preset.stream_log(timeout);
    // A write with w: majority is acknowledged at the moment at which it is majority committed.
    let reads_committed = configuration.text("readConcernLevel") == "majority" && copies >= majority.min(members);
    preset.policy.set("visible_before_ack", !reads_committed);
    preset.client.time("time_out", 30 * SECOND).time("attempt_time_out", 2 * SECOND).set("idempotency_key", true);
    if !is_journalled {
        preset.sync_every(interval);
        preset.protocol.word("ack_when", "in memory");
        preset.policy.word("unsynced_in", "process");
    }
    preset.is_fire_and_forget = concern == "0" && !is_journalled;
    // How many members an election can do without.
    let spare = members - majority.saturating_sub(arbiters).max(1);
    let level = if spare == 0 {
        preset.fail_over_manually();
        preset.protocol.set("min_in_sync", members);
        &mut preset.protocol
    } else {
        preset.fail_over_automatically(HEARTBEAT.min(timeout / 5), timeout);
        if arbiters > 0 {
            preset.words.coordinator = "arbiter";
        }
        preset.voters = Some(members + arbiters);
        preset.zone_takes_coordinator &= arbiters > 0;
        preset.policy.time("step_down_after", timeout);
        // A failover hears from all but this many, whatever the write concern is.
        preset.protocol.set("acks", spare);
        &mut preset.client
    };
    if copies > 1 {
        level.set("acks", copies - 1)
    } else {
        level.word("acks", "none")
    };
    Ok(preset)
}

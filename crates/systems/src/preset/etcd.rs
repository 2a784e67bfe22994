//! etcd, which runs Raft.

use super::table::SECOND;
use super::{Preset, WRITEBACK, Words};
use crate::configuration::Configuration;

const WORDS: Words =
    Words { leader: "leader", follower: "follower", server: "member", write: "write", coordinator: "" };

pub(super) fn preset(configuration: &Configuration) -> Preset {
    let mut preset = Preset::new(configuration, WORDS, "etcd", configuration.count("members"));
    let election = configuration.micros("election-timeout");
    preset.protocol.word("name", "raft").set("pre_vote", configuration.flag("pre-vote"));
    preset.protocol.time("election_timeout_min", election).time("election_timeout_max", 2 * election);
    preset.policy.time("heartbeat_every", configuration.micros("heartbeat-interval"));
    if configuration.flag("unsafe-no-fsync") {
        preset.sync_every(WRITEBACK);
    }
    // A real follower forwards requests to the leader. Here the client tries the next member.
    preset
        .client
        .time("time_out", 5 * SECOND + 2 * election)
        .time("attempt_time_out", election / 2)
        .set("attempts", 255);
    if configuration.text("consistency") == "serializable" {
        preset.client.word("read_from", "any");
    }
    // This allows for one split vote.
    preset.failover_micros = 4 * election;
    preset.longest_timer_micros = 2 * election;
    preset
}

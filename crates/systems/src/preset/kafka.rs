//! The replicas of one Kafka partition. The coordinator stands for the controller quorum.

use super::table::MILLISECOND;
use super::{Preset, WRITEBACK, Words};
use crate::configuration::{Configuration, SettingError};

const WORDS: Words =
    Words { leader: "leader", follower: "follower", server: "broker", write: "record", coordinator: "controller" };

/// The default of `linger.ms`.
const LINGER: u64 = 5 * MILLISECOND;

impl Configuration {
    /// Whether Kafka lowers `min.insync.replicas` to the replication factor, as it does from 3.7 on.
    pub(crate) fn caps_min_in_sync(&self) -> bool {
        self.text("version") != "3.6"
    }

    /// Whether Kafka has eligible leader replicas, as new clusters do from 4.1 on.
    pub(super) fn has_eligible_leaders(&self) -> bool {
        self.text("version") == "4.1"
    }
}

pub(super) fn preset(configuration: &Configuration) -> Result<Preset, SettingError> {
    let replicas = configuration.count("default.replication.factor");
    let mut preset = Preset::new(configuration, WORDS, "broker", replicas);
    preset.stream_log(configuration.micros("replica.lag.time.max.ms"));
    preset.policy.set("drop_lagging", true);
    let heartbeat = "broker.heartbeat.interval.ms";
    let session = "broker.session.timeout.ms";
    if configuration.micros(heartbeat) >= configuration.micros(session) {
        return Err(SettingError::new(
            session,
            format!("`{session}` must be above `{heartbeat}`, or healthy brokers are fenced"),
        ));
    }
    preset.fail_over_automatically(configuration.micros(heartbeat), configuration.micros(session));
    preset.policy.word("successor", "first in sync").set("keep_min_in_sync", configuration.has_eligible_leaders());
    preset.policy.set("unclean_election", configuration.flag("unclean.leader.election.enable"));
    if configuration.number("log.flush.interval.messages") > 1 {
        preset.sync_every(WRITEBACK);
    }
    let acks = configuration.text("acks");
    if acks == "all" {
        // Any higher minimum refuses every write too.
        let limit = if configuration.caps_min_in_sync() { replicas } else { replicas + 1 };
        preset.protocol.word("acks", "all").set("min_in_sync", configuration.count("min.insync.replicas").min(limit));
    } else {
        preset.protocol.word("acks", "none");
    }
    preset.client.time("time_out", configuration.micros("delivery.timeout.ms"));
    preset.client.time("attempt_time_out", configuration.micros("request.timeout.ms"));
    preset.client.set("idempotency_key", acks == "all" && configuration.flag("enable.idempotence"));
    if acks == "0" {
        preset.is_fire_and_forget = true;
        preset.protocol.word("ack_when", "in memory");
        preset.policy.time("write_delay", LINGER);
        // It waits for no answer, and looks for the leader as soon as its connection breaks.
        preset.client.time("time_out", 1_000 * MILLISECOND).time("attempt_time_out", 200 * MILLISECOND);
    } else {
        preset.client.set("attempts", 1 + configuration.count("retries").min(254));
    }
    Ok(preset)
}

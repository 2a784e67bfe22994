//! MySQL and MariaDB, which stream their binary log. The settings go by the names that both know.

use super::table::{DAY, SECOND};
use super::{Preset, WRITEBACK, Words};
use crate::configuration::Configuration;
use crate::system::System;

/// The default of `replica_net_timeout`.
const NET_TIMEOUT: u64 = 60 * SECOND;

pub(super) fn preset(configuration: &Configuration) -> Preset {
    let leader = if configuration.system() == System::MySql { "source" } else { "primary" };
    let words = Words { leader, follower: "replica", server: "server", write: "commit", coordinator: "" };
    let replicas = configuration.count("replicas");
    let mut preset = Preset::new(configuration, words, "db", 1 + replicas);
    preset.stream_log(NET_TIMEOUT);
    preset.protocol.word("acks", "none");
    if configuration.flag("rpl_semi_sync_master_enabled") {
        wait_for_replicas(configuration, &mut preset, replicas);
    }
    let flush = configuration.number("innodb_flush_log_at_trx_commit");
    if (replicas > 0 || configuration.flag("log_bin")) && configuration.number("sync_binlog") != 1 {
        preset.sync_every(WRITEBACK);
    } else if flush % 2 == 0 {
        preset.sync_every(SECOND);
    }
    if flush == 0 {
        preset.policy.word("unsynced_in", "process");
    }
    preset.fail_over_manually();
    preset.policy.set("keep_diverged", true).set("notice_disconnects", true);
    preset.client.time("time_out", 30 * SECOND).time("attempt_time_out", 2 * SECOND);
    preset
}

fn wait_for_replicas(configuration: &Configuration, preset: &mut Preset, replicas: usize) {
    // With too few replicas, the first commit times out, and the others don't wait.
    let count = configuration.count("rpl_semi_sync_master_wait_for_slave_count").max(1);
    if count > replicas {
        return;
    }
    // A replica answers once it has written to its relay log, which it does not flush.
    preset.protocol.set("acks", count).word("ack_when", "in memory");
    preset.policy.set("visible_before_ack", configuration.text("rpl_semi_sync_master_wait_point") == "AFTER_COMMIT");
    let limit = if configuration.flag("rpl_semi_sync_master_wait_no_slave") { DAY } else { NET_TIMEOUT };
    let timeout = configuration.micros("rpl_semi_sync_master_timeout").min(limit);
    if timeout < DAY {
        preset.protocol.rule("when_short", "go_async", timeout);
        preset.longest_timer_micros = preset.longest_timer_micros.max(timeout);
    }
}

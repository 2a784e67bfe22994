//! PostgreSQL under Patroni. The coordinator stands for the DCS, and the in-sync set for its `/sync` key.

use super::{Preset, check_enough, postgresql};
use crate::configuration::{Configuration, SettingError};

pub(super) fn preset(configuration: &Configuration) -> Result<Preset, SettingError> {
    let mut preset = postgresql::without_failover(configuration);
    preset.words.coordinator = "DCS";
    let loop_wait = configuration.micros("loop_wait");
    preset.fail_over_automatically(loop_wait, configuration.micros("ttl"));
    preset.policy.time("step_down_after", loop_wait + configuration.micros("retry_timeout"));
    preset.policy.set("keep_diverged", !configuration.flag("use_pg_rewind"));
    if configuration.flag("primary_start_timeout") {
        preset.policy.word("after_restart", "resume");
    }
    if configuration.flag("synchronous_mode") {
        wait_for_chosen_standbys(configuration, &mut preset)?;
    } else {
        // Patroni then promotes without asking which standby was synchronous.
        postgresql::wait_for_named_standbys(configuration, &mut preset)?;
        preset.policy.word("successor", "best reachable");
    }
    Ok(preset)
}

fn wait_for_chosen_standbys(configuration: &Configuration, preset: &mut Preset) -> Result<(), SettingError> {
    let standbys = configuration.count("standbys");
    preset.promotes_only_in_sync = true;
    preset.policy.word("successor", "only in sync");
    preset.policy.set("sync_replicas", configuration.count("synchronous_node_count").min(standbys).max(1));
    let Some(stage) = postgresql::remote_stage(configuration) else { return Ok(()) };
    preset.protocol.word("acks", "all").word("ack_when", stage);
    if configuration.flag("synchronous_mode_strict") {
        check_enough("synchronous_mode_strict", 1, standbys, "standbys")?;
        preset.protocol.set("min_in_sync", 2);
    }
    Ok(())
}

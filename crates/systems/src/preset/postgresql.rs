//! PostgreSQL with streaming replication.

use super::table::{DAY, SECOND, Table, list};
use super::{Preset, Words, check_enough};
use crate::configuration::{Configuration, SettingError};

const WORDS: Words =
    Words { leader: "primary", follower: "standby", server: "server", write: "commit", coordinator: "" };

pub(super) fn preset(configuration: &Configuration) -> Result<Preset, SettingError> {
    let mut preset = without_failover(configuration);
    wait_for_named_standbys(configuration, &mut preset)?;
    preset.fail_over_manually();
    preset.policy.set("keep_diverged", true);
    Ok(preset)
}

/// The servers with asynchronous replication.
pub(super) fn without_failover(configuration: &Configuration) -> Preset {
    let mut preset = Preset::new(configuration, WORDS, "pg", 1 + configuration.count("standbys"));
    let timeout = configuration.micros("wal_sender_timeout");
    preset.stream_log(if timeout == 0 { DAY } else { timeout });
    // The WAL writer prefers whole pages, so a commit can wait for three of its rounds.
    let write_delay = 3 * configuration.micros("wal_writer_delay");
    preset.policy.time("write_delay", write_delay).set("notice_disconnects", true);
    preset.protocol.word("acks", "none");
    if configuration.text("synchronous_commit") == "off" {
        preset.protocol.word("ack_when", "in memory");
        preset.unsynced_micros = write_delay;
        preset.write_delay_micros = write_delay;
    }
    if !configuration.flag("fsync") || !configuration.flag("full_page_writes") {
        // A power cut can corrupt any part of the database.
        preset.sync_every(u64::MAX);
    }
    preset.client.time("time_out", 30 * SECOND).time("attempt_time_out", 2 * SECOND);
    add_backups(configuration, &mut preset);
    preset
}

/// What a synchronous standby confirms, unless commits wait for none.
pub(super) fn remote_stage(configuration: &Configuration) -> Option<&'static str> {
    match configuration.text("synchronous_commit") {
        "remote_write" => Some("in memory"),
        "on" => Some("on disk"),
        "remote_apply" => Some("applied"),
        _ => None,
    }
}

/// The listed names go to the standbys in order. Any further names belong to no server.
pub(super) fn wait_for_named_standbys(configuration: &Configuration, preset: &mut Preset) -> Result<(), SettingError> {
    let Some(wanted) = configuration.standby_names() else { return Ok(()) };
    let mut names: Vec<&str> = Vec::new();
    for name in &wanted.names {
        if name != "*" && !names.iter().any(|known| known.eq_ignore_ascii_case(name)) {
            names.push(name);
        }
    }
    let standbys = configuration.count("standbys");
    // A list that all servers share names the primary too.
    let names_primary = names.len() > standbys;
    name_servers(&mut preset.servers, &names, usize::from(!names_primary));
    let matches_all = names_primary || wanted.names.iter().any(|name| name == "*");
    let matching = if matches_all { standbys } else { names.len() };
    // A scenario can list eight servers.
    let ids = (2..2 + matching).chain(matches_all.then_some(1)).take(8).map(|number| format!("S{number}"));
    let method = if wanted.is_quorum { "any" } else { "first" };
    preset.policy.set("standbys", format!("{{ {method} = {} }}", list(&ids.collect::<Vec<_>>())));
    if let Some(stage) = remote_stage(configuration) {
        check_enough("synchronous_standby_names", wanted.count, matching, "standbys")?;
        preset.protocol.set("acks", wanted.count).word("ack_when", stage);
    }
    Ok(())
}

/// Gives the names to the servers from index `first` on, and numbers the others.
fn name_servers(servers: &mut [String], names: &[&str], first: usize) {
    let is_free = |name: &String| !names.iter().any(|taken| taken.eq_ignore_ascii_case(name));
    let mut numbered = (1..=servers.len() + names.len()).map(|number| format!("pg{number}")).filter(is_free);
    for (index, server) in servers.iter_mut().enumerate() {
        let own = index.checked_sub(first).and_then(|index| names.get(index)).and_then(|name| {
            if is_server_name(name) {
                return Some((*name).to_owned());
            }
            Some(format!("pg-{name}")).filter(|name| is_server_name(name) && is_free(name))
        });
        *server = own.or_else(|| numbered.next()).unwrap_or_default();
    }
}

/// Whether a scenario is sure to accept the name. It must not look like an ID, such as `s1`, or a keyword.
fn is_server_name(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let keywords = ["all", "any", "anywhere", "client", "coordinator", "nearest", "none", "primary", "server", "zone"];
    let first_word = lower.split(['-', '_']).next().unwrap_or_default();
    (2..=24).contains(&name.len())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_'))
        && !first_word.strip_prefix(['s', 'c']).unwrap_or(first_word).bytes().all(|byte| byte.is_ascii_digit())
        && !keywords.contains(&lower.as_str())
}

fn add_backups(configuration: &Configuration, preset: &mut Preset) {
    // An archive needs a base backup. Without a timeout, nothing bounds how long a segment takes to fill.
    let timeout = configuration.micros("archive_timeout");
    if configuration.flag("archive_mode")
        && timeout > 0
        && let Some(backup) = preset.backups.first_mut()
    {
        backup.time("log_archive", timeout);
    }
    let delay = configuration.micros("recovery_min_apply_delay");
    let standbys = configuration.count("standbys");
    if delay > 0 && standbys > 0 {
        let mut delayed = Table::default();
        delayed.word("name", "delayed").word("server", &format!("S{}", standbys + 1)).time("delay", delay);
        preset.backups.push(delayed);
        if standbys == 1 {
            preset.protocol.time("apply_time", delay);
        }
    }
}

//! The status of Redis.

use super::lag::{self, Lag};
use super::{INCOMPLETE, OWN_HOST, ReplicaCount, observe_machines, observe_replicas, observe_version, report_stalled};
use crate::files::SENTINELS_LIMIT;
use crate::files::fault_kind::FaultKind;
use crate::files::file::File;
use crate::files::forms::Extract;
use crate::files::syntax::listing::{self, Line, Row};
use crate::manager::Manager;
use crate::system::System;

/// Each Sentinel subscribes to its channel on the master. Replicas report their positions only once a second, so the
/// pause must be longer than that.
pub(super) const COMMAND: &str = "(printf 'CONFIG GET %s\\n' appendonly appendfsync no-appendfsync-on-rewrite save min-replicas-to-write \
    min-replicas-max-lag maxmemory-policy; printf 'PUBSUB NUMSUB __sentinel__:hello\\nINFO replication\\n'; \
    sleep 1.5; echo INFO) | redis-cli --raw";
const SETTINGS: &[&str] = &["appendonly", "appendfsync", "no-appendfsync-on-rewrite", "save", "min-replicas-to-write"];

struct Status<'t> {
    /// The replies to `CONFIG GET` and `PUBSUB`.
    replies: Vec<Row<'t>>,
    /// The fields of both replies to `INFO`.
    fields: Vec<Row<'t>>,
}

impl<'t> Status<'t> {
    fn reply(&self, key: &str) -> Option<Row<'t>> {
        listing::find(&self.replies, key)
    }

    /// The latest value of a field.
    fn field(&self, key: &str) -> Option<Row<'t>> {
        self.fields.iter().copied().rfind(|row| row.key == key)
    }

    fn has(&self, key: &str, value: &str) -> bool {
        self.field(key).is_some_and(|row| row.value == value)
    }
}

struct Replica<'t> {
    address: &'t str,
    is_online: bool,
    lag: Lag,
}

pub(super) fn extract<'a>(file: &'a File<'a>, lines: &[Line<'a>]) -> Option<Extract<'a>> {
    let fields: Vec<Row> = lines.iter().filter_map(|line| line.row(":")).collect();
    let version = listing::find(&fields, "redis_version")?;
    let mode = listing::find(&fields, "redis_mode").or(listing::find(&fields, "server_mode"))?;
    let replies =
        lines.iter().zip(&lines[1..]).map(|(key, value)| Row { line: key.number, key: key.text, value: value.text });
    let status = Status { replies: replies.take_while(|row| row.line < version.line).collect(), fields };

    let mut extract = Extract::live(file, System::Redis);
    observe_version(version.value, &mut extract);
    let role = status.field("role");
    let line = role.map_or(1, |role| role.line);
    if mode.value == "sentinel" {
        extract.refuse(
            mode.line,
            "this server is a Sentinel; run the command on the master, whose address `INFO sentinel` shows",
        );
    } else if role.is_some_and(|role| role.value != "master") {
        extract.refuse(line, "this server is a replica; run the command on the master");
    }
    if status.has("config_file", "") {
        extract.manager = Some(Manager::CommandLine);
    }
    let settings = settings(&status, &mut extract);
    extract.set_all(&settings);
    count_replicas(&status, line, &mut extract);
    count_sentinels(&status, &mut extract);
    check_storage(&status, line, &mut extract);
    extract.require(&settings, SETTINGS);
    Some(extract)
}

/// The replies to `CONFIG GET`, completed from `INFO`.
fn settings<'t>(status: &Status<'t>, extract: &mut Extract) -> Vec<Row<'t>> {
    let flag = |key, row: Row| Row { line: row.line, key, value: if row.value == "0" { "no" } else { "yes" } };
    let mut settings = status.replies.clone();
    match status.field("cluster_enabled") {
        Some(row) => settings.push(flag("cluster-enabled", row)),
        None => extract.gap(1, INCOMPLETE, None),
    }
    if status.reply("appendonly").is_none() {
        extract.warn(
            1,
            "The server has refused CONFIG GET. Connect as a user that may run it, or set the values yourself.",
        );
        settings.extend(status.field("aof_enabled").map(|row| flag("appendonly", row)));
        settings.extend(status.field("maxmemory_policy").map(|row| Row { key: "maxmemory-policy", ..row }));
    }
    settings
}

/// The replicas that are listed below the last `role` line.
fn replicas<'t>(status: &Status<'t>, role_line: usize, extract: &mut Extract) -> Vec<Replica<'t>> {
    let first_offset = listing::find(&status.fields, "master_repl_offset");
    // Without a pause between two replies, a healthy replica's last report may be a little behind.
    let has_paused = first_offset.is_some_and(|row| row.line < role_line);
    let master_offset: Option<u64> = extract.parse(first_offset);
    let replica = |row: &Row<'t>| {
        let part = |label| row.value.split(',').find_map(|part| part.strip_prefix(label)).unwrap_or_default();
        let lag = match (part("offset=").parse::<u64>(), master_offset) {
            (Ok(offset), Some(master_offset)) if offset >= master_offset => Lag::UpToDate,
            (Ok(_), Some(_)) if has_paused => Lag::Behind,
            _ => Lag::Unknown,
        };
        let has_replied = matches!(part("lag="), "0" | "1" | "2");
        Replica { address: part("ip="), is_online: part("state=") == "online" && has_replied, lag }
    };
    let is_replica = |row: &&Row| row.line > role_line && row.key.starts_with("slave") && row.value.starts_with("ip=");
    status.fields.iter().filter(is_replica).map(replica).collect()
}

fn count_replicas(status: &Status, line: usize, extract: &mut Extract) {
    let mut replicas = replicas(status, line, extract);
    if replicas.iter().any(|replica| !replica.is_online) {
        extract.difference("A replica is connected but silent or still syncing, so it doesn't count.");
        replicas.retain(|replica| replica.is_online);
    }
    let online = replicas.len();
    let lags: Vec<Lag> = replicas.iter().map(|replica| replica.lag).collect();
    if lag::report(line, &lags, "replica", extract) {
        lag::report_left_out("replica", extract);
        replicas.retain(|replica| replica.lag != Lag::Behind);
    }
    observe_machines(line, replicas.iter().map(|replica| replica.address).chain([OWN_HOST]), extract);
    let is_checked = extract.parse::<u64>(status.reply("min-replicas-max-lag")) != Some(0);
    let needed = if is_checked { extract.parse(status.reply("min-replicas-to-write")).unwrap_or(0) } else { 0 };
    if online < needed {
        report_stalled(
            FaultKind::RefusedWrites,
            line,
            "Writes are refused now, because fewer replicas are connected than `min-replicas-to-write`",
            extract,
        );
    } else if replicas.len() < needed {
        report_stalled(
            FaultKind::MissingCopies,
            line,
            "`min-replicas-to-write` is met only by counting a replica that lags",
            extract,
        );
    }
    observe_replicas(line, "connected_slaves", "replicas", ReplicaCount { connected: replicas.len(), needed }, extract);
}

fn count_sentinels(status: &Status, extract: &mut Extract) {
    let Some(row) = status.reply("__sentinel__:hello") else { return };
    let Some(subscribers) = extract.parse::<usize>(Some(row)) else { return };
    let sentinels = subscribers.min(SENTINELS_LIMIT);
    extract.give(row.line, "PUBSUB NUMSUB", "sentinels", sentinels);
    extract.suggest(row.line, "quorum", sentinels / 2 + 1);
}

fn check_storage(status: &Status, line: usize, extract: &mut Extract) {
    let used: u64 = extract.parse(status.field("used_memory")).unwrap_or(0);
    let limit: u64 = extract.parse(status.field("maxmemory")).unwrap_or(0);
    if limit > 0 && used >= limit && status.has("maxmemory_policy", "noeviction") {
        report_stalled(
            FaultKind::RefusedWrites,
            line,
            "Writes are refused now, because the server has reached `maxmemory`",
            extract,
        );
    }
    let is_rewriting = status.has("aof_rewrite_in_progress", "1") || status.has("aof_rewrite_scheduled", "1");
    if is_rewriting && status.has("aof_last_rewrite_time_sec", "-1") {
        extract.gap(line, "The append-only file may not be complete yet. Ask again once its rewrite has ended.", None);
    }
    extract.warn(1, "A restart undoes a CONFIG SET that was not saved. Give the server's file too, to check that.");
    for key in ["aof_last_write_status", "rdb_last_bgsave_status"] {
        if let Some(row) = status.field(key).filter(|row| row.value != "ok") {
            report_stalled(
                FaultKind::DiskError,
                row.line,
                "The last write to disk has failed, so a crash can lose more",
                extract,
            );
        }
    }
}

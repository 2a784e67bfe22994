//! The status of Redis.

use super::{INCOMPLETE, Lines, observe_machines, observe_version, report_stalled};
use crate::files::file::File;
use crate::files::forms::{Unit, live};
use crate::manager::COMMAND_LINE;
use crate::system::System;

/// Each Sentinel subscribes to its channel on the master.
pub(super) const COMMAND: &str = "(printf 'CONFIG GET %s\\n' appendonly appendfsync no-appendfsync-on-rewrite save min-replicas-to-write \
    min-replicas-max-lag maxmemory-policy; printf 'PUBSUB NUMSUB __sentinel__:hello\\nINFO\\n') | redis-cli --raw";
const SETTINGS: &str = "appendonly appendfsync no-appendfsync-on-rewrite save min-replicas-to-write";

pub(super) fn unit<'a>(file: &'a File<'a>, lines: &Lines<'a>) -> Option<Unit<'a>> {
    let field = |name: &str| {
        lines.iter().find_map(|(number, line)| Some((*number, line.strip_prefix(name)?.strip_prefix(':')?)))
    };
    let (start, version) = field("redis_version").filter(|_| field("redis_mode").or(field("server_mode")).is_some())?;
    let mut unit = Unit::live(file, System::Redis);
    observe_version(version, &mut unit);
    let replies = lines.windows(2).take_while(|pair| pair[0].0 < start);
    let rows: Vec<live::Row> = replies.map(|pair| (pair[0].0, pair[0].1, pair[1].1)).collect();
    for (line, key, value) in &rows {
        unit.write("live", *line, key, value);
    }
    let number =
        |name| rows.iter().find(|row| row.1 == name).and_then(|row| Some((row.0, row.2.parse::<usize>().ok()?)));
    match field("cluster_enabled") {
        Some((line, value)) => unit.write("live", line, "cluster-enabled", if value == "0" { "no" } else { "yes" }),
        None => unit.gap(1, INCOMPLETE, None),
    }
    let (line, role) = field("role").unwrap_or((1, "master"));
    if role != "master" {
        unit.refuse(line, "this server is a replica; run the command on the master");
    }
    if field("config_file").is_some_and(|(_, path)| path.is_empty()) {
        unit.manager = Some(COMMAND_LINE);
    }
    let part =
        |text: &'a str, name: &str| text.split([':', ',']).find_map(|part| part.strip_prefix(name)).unwrap_or_default();
    let replicas =
        lines.iter().map(|(_, text)| *text).filter(|text| text.starts_with("slave") && text.contains(":ip="));
    let (online, others): (Vec<&str>, Vec<&str>) =
        replicas.partition(|text| part(text, "state=") == "online" && matches!(part(text, "lag="), "0" | "1" | "2"));
    if !others.is_empty() {
        unit.differ("A replica is connected but silent or still syncing, so it doesn't count.");
    }
    let address =
        |text: &&'a str| text.split_once("ip=").and_then(|(_, rest)| rest.split(',').next()).unwrap_or_default();
    observe_machines(line, online.iter().map(address).chain([""]), &mut unit);
    let needed = number("min-replicas-to-write")
        .filter(|_| number("min-replicas-max-lag").is_none_or(|lag| lag.1 > 0))
        .map_or(0, |found| found.1);
    if online.len() < needed {
        report_stalled(
            line,
            "Writes are refused, because fewer replicas are connected than `min-replicas-to-write`",
            &mut unit,
        );
    }
    unit.give(line, "connected_slaves", "replicas", online.len().max(needed).min(8));
    if let Some((line, sentinels)) = number("__sentinel__:hello") {
        unit.give(line, "PUBSUB NUMSUB", "sentinels", sentinels.min(7));
        unit.suggest(line, "quorum", sentinels.min(7) / 2 + 1);
    }
    let count = |name| field(name).and_then(|(_, value)| value.parse::<u64>().ok()).unwrap_or(0);
    if (1..=count("used_memory")).contains(&count("maxmemory"))
        && field("maxmemory_policy").is_some_and(|(_, policy)| policy == "noeviction")
    {
        report_stalled(line, "Writes are refused, because the server has reached `maxmemory`", &mut unit);
    }
    if count("aof_rewrite_in_progress") + count("aof_rewrite_scheduled") > 0
        && field("aof_last_rewrite_time_sec").is_some_and(|(_, time)| time == "-1")
    {
        unit.gap(line, "The append-only file may not be complete yet. Ask again once its rewrite has ended.", None);
    }
    if rows.iter().all(|row| row.1 != "appendonly") {
        unit.warn(
            1,
            "The server has refused CONFIG GET. Connect as a user that may run it, or set the values yourself.",
        );
    }
    unit.warn(1, "A restart undoes a CONFIG SET that was not saved. Give the server's file too, to check that.");
    for name in ["aof_last_write_status", "rdb_last_bgsave_status"] {
        if let Some((line, _)) = field(name).filter(|(_, status)| *status != "ok") {
            report_stalled(line, "The last write to disk has failed, so a crash can lose more", &mut unit);
        }
    }
    Some(live::partial(unit, &rows, SETTINGS))
}

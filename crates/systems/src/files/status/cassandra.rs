//! The status of Cassandra 4.1 or later.

use super::{INCOMPLETE, Lines, observe_machines, observe_version, report_stalled};
use crate::files::file::File;
use crate::files::forms::{Unit, live};
use crate::files::ignored::among;
use crate::system::System;

pub(super) const COMMAND: &str = "(nodetool status && cqlsh -e \"SELECT name, value FROM system_views.settings WHERE name IN ('commitlog_sync', \
    'commitlog_sync_period', 'commitlog_sync_group_window', 'hinted_handoff_enabled', 'max_hint_window', 'write_request_timeout'); \
    SELECT keyspace_name, durable_writes, replication FROM system_schema.keyspaces; SELECT release_version FROM system.local\")";

const OWN_KEYSPACES: &str = "system system_auth system_schema system_distributed system_traces system_cluster_metadata";

pub(super) fn unit<'a>(file: &'a File<'a>, lines: &Lines<'a>) -> Option<Unit<'a>> {
    let rows = live::table(
        lines.get(lines.iter().position(|(_, line)| line.starts_with("name") && line.ends_with("| value"))?..)?,
        "name",
        "value",
    )?;
    let get = |name: &str| rows.iter().find(|row| row.1 == name);
    let line = get("commitlog_sync")?.0;
    let mut unit = Unit::live(file, System::Cassandra);
    let version =
        lines.iter().position(|(_, line)| *line == "release_version").and_then(|header| lines.get(header + 2));
    observe_version(version.map_or("", |(_, text)| text), &mut unit);
    if get("commitlog_sync_period").is_none() {
        unit.refuse(line, "this server is older than 4.1; give its cassandra.yaml");
    }
    for (line, key, value) in &rows {
        unit.write("live", *line, key, value);
    }
    // Each node's line begins with U or D, and N, L, J or M.
    let is_node = |text: &str| matches!(text.as_bytes(), [b'U' | b'D', b'N' | b'L' | b'J' | b'M', b' ', ..]);
    let nodes: Vec<&(usize, &str)> = lines.iter().filter(|(_, text)| is_node(text)).collect();
    observe_machines(line, nodes.iter().filter_map(|(_, text)| text.split_ascii_whitespace().nth(1)), &mut unit);
    if let Some((line, _)) = nodes.iter().find(|(_, text)| text.starts_with('D')) {
        report_stalled(*line, "A node is down, so some rows have fewer copies than their keyspace asks for", &mut unit);
    }
    let mut weakest = None;
    for &(line, text) in lines.iter().filter(|(_, text)| {
        text.contains("'class'") && among(OWN_KEYSPACES, text.split(' ').next().unwrap_or_default()).is_none()
    }) {
        let factors: Vec<usize> = text.split(": '").filter_map(|rest| rest.split('\'').next()?.parse().ok()).collect();
        if factors.len() != 1 || text.contains("False") {
            unit.gap(line, "This keyspace spans datacenters or has no durable writes, which is not simulated.", None);
        }
        weakest = weakest.into_iter().chain(factors.into_iter().map(|factor| (factor.max(1), line))).min();
    }
    if nodes.is_empty() {
        unit.gap(1, INCOMPLETE, None);
    }
    let count = nodes.len().clamp(1, 9);
    unit.give(line, "nodetool status", "nodes", count);
    if let Some((factor, line)) = weakest {
        unit.give(line, "replication", "replication_factor", factor.min(count));
        unit.warn(line, "The answer is for this keyspace, which has the fewest replicas.");
        if factor > count {
            report_stalled(line, "A keyspace asks for more replicas than there are nodes", &mut unit);
        }
    }
    Some(unit)
}

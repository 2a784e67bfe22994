//! The status of Cassandra 4.1 or later.

use super::{INCOMPLETE, NEVER_TRIED, observe_machines, observe_version, report_stalled};
use crate::files::NODES_LIMIT;
use crate::files::fault_kind::FaultKind;
use crate::files::file::File;
use crate::files::forms::Extract;
use crate::files::names::Names;
use crate::files::syntax::listing::{self, Line};
use crate::system::System;

pub(super) const COMMAND: &str = "(nodetool status && cqlsh -e \"SELECT name, value FROM system_views.settings WHERE name IN ('commitlog_sync', \
    'commitlog_sync_period', 'commitlog_sync_group_window', 'hinted_handoff_enabled', 'max_hint_window', 'write_request_timeout'); \
    SELECT keyspace_name, durable_writes, replication FROM system_schema.keyspaces; SELECT release_version FROM system.local\")";

const OWN_KEYSPACES: Names =
    Names("system system_auth system_schema system_distributed system_traces system_cluster_metadata");

/// A line of `nodetool status`.
struct Node<'t> {
    line: usize,
    datacenter: &'t str,
    address: &'t str,
    is_down: bool,
    is_joining: bool,
}

/// What a keyspace asks of one datacenter, or of the whole cluster.
struct Placement {
    line: usize,
    factor: usize,
    /// The nodes that can hold its replicas.
    nodes: usize,
}

impl Placement {
    fn copies(&self) -> usize {
        self.factor.min(self.nodes).clamp(1, NODES_LIMIT)
    }
}

pub(super) fn extract<'a>(file: &'a File<'a>, lines: &[Line<'a>]) -> Option<Extract<'a>> {
    let header = lines.iter().position(|line| line.text.starts_with("name") && line.text.ends_with("| value"))?;
    let settings = listing::table(&lines[header..], "name", "value")?;
    let line = listing::find(&settings, "commitlog_sync")?.line;
    let mut extract = Extract::live(file, System::Cassandra);
    extract.limits.push(NEVER_TRIED);
    extract.unknown_lag = Some("Cassandra's status doesn't show which writes a replica has missed.");
    let version = lines.iter().skip_while(|line| line.text != "release_version").nth(2);
    observe_version(version.map_or("", |line| line.text), &mut extract);
    if listing::find(&settings, "commitlog_sync_period").is_none() {
        extract.refuse(line, "this server is older than 4.1; give its cassandra.yaml");
    }
    extract.set_all(&settings);

    let nodes = nodes(lines);
    observe_machines(line, nodes.iter().map(|node| node.address), &mut extract);
    if let Some(node) = nodes.iter().find(|node| node.is_down) {
        report_stalled(
            FaultKind::MissingCopies,
            node.line,
            "A node is down, so some rows have fewer copies than their keyspace asks for",
            &mut extract,
        );
    }
    let placements = placements(lines, &nodes, &mut extract);
    if nodes.is_empty() {
        extract.gap(1, INCOMPLETE, None);
    }
    let weakest = placements.iter().min_by_key(|placement| placement.copies());
    let node_count = weakest.map_or(nodes.len(), |placement| placement.nodes);
    extract.give(line, "nodetool status", "nodes", node_count.clamp(1, NODES_LIMIT));
    if let Some(weakest) = weakest {
        extract.give(weakest.line, "replication", "replication_factor", weakest.copies());
        extract.warn(weakest.line, "The answer is for this keyspace, which has the fewest replicas.");
    }
    if let Some(Placement { line, factor, nodes }) = placements.iter().find(|one| one.factor > one.nodes) {
        let has_quorum = *nodes > factor / 2;
        let level = if has_quorum { "ALL" } else { "QUORUM" };
        let kind = if has_quorum { FaultKind::MissingCopies } else { FaultKind::RefusedWrites };
        let problem = format!(
            "A keyspace has a replication factor of {factor} but nodes for only {nodes}, so {level} can't be met"
        );
        report_stalled(kind, *line, &problem, &mut extract);
    }
    Some(extract)
}

fn nodes<'t>(lines: &[Line<'t>]) -> Vec<Node<'t>> {
    let mut nodes = Vec::new();
    let mut datacenter = "";
    for line in lines {
        if let Some(name) = line.text.strip_prefix("Datacenter:") {
            datacenter = name.trim_ascii();
        } else if let [status @ (b'U' | b'D'), state @ (b'N' | b'L' | b'J' | b'M'), b' ', ..] = line.text.as_bytes() {
            let address = line.text.split_ascii_whitespace().nth(1).unwrap_or_default();
            nodes.push(Node {
                line: line.number,
                datacenter,
                address,
                is_down: *status == b'D',
                is_joining: *state == b'J',
            });
        }
    }
    nodes
}

fn placements(lines: &[Line], nodes: &[Node], extract: &mut Extract) -> Vec<Placement> {
    let mut all = Vec::new();
    for line in lines {
        let keyspace = line.text.split(' ').next().unwrap_or_default();
        if !line.text.contains("'class'") || OWN_KEYSPACES.contains(keyspace) {
            continue;
        }
        let options = line.text.split(['{', ',', '}']);
        let own: Vec<Placement> = options.filter_map(|option| placement(line.number, option, nodes)).collect();
        if own.len() != 1 || line.text.contains("False") {
            extract.gap(
                line.number,
                "This keyspace spans datacenters or has no durable writes, which is not simulated.",
                None,
            );
        }
        all.extend(own);
    }
    all
}

/// Reads an option such as `'dc1': '3'`. None for one that is no factor, such as the class.
fn placement(line: usize, option: &str, nodes: &[Node]) -> Option<Placement> {
    let (name, factor) = option.rsplit_once(':')?;
    let name = name.trim_matches([' ', '\'']);
    let factor = factor.trim_matches([' ', '\'']).parse().ok()?;
    let is_eligible = |node: &&Node| !node.is_joining && (name == "replication_factor" || name == node.datacenter);
    Some(Placement { line, factor, nodes: nodes.iter().filter(is_eligible).count() })
}

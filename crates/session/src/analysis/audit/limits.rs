//! The notes on what an audit leaves out.

use std::collections::BTreeSet;

use replicarium_engine::replication::counted;
use replicarium_engine::sim::Span;
use replicarium_engine::text::shortened;
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::ledger::ROUTER_ASSUMPTION;
use replicarium_engine::world::{OperationKind, OperationView, World};

use super::clients::{ProbeClient, SEPARATE_LIMIT};
use super::fault::Topology;
use crate::analysis::experiment::settling::{settling_limit, settling_time};
use crate::session::Session;
use crate::session::patience::{client_timeout, client_timeout_limit};

/// Notes on the files and writes that the audit does not check.
pub(super) fn unchecked(session: &Session, rows: &[LedgerRow]) -> Vec<String> {
    let mut notes = Vec::new();
    let acknowledged: BTreeSet<_> = rows.iter().filter(|row| row.acknowledged.is_some()).map(|row| row.file).collect();
    let unacknowledged: Vec<_> = session.world.files().filter(|file| !acknowledged.contains(file)).collect();
    if let Some(first) = unacknowledged.first() {
        let files = counted(unacknowledged.len() as u64, "file");
        let example = shortened(session.file_name(*first));
        notes.push(format!("The audit leaves out {files} without an acknowledged write, such as {example}."));
    }
    let is_writing =
        |one: &OperationView| one.ended.is_none() && matches!(one.kind, OperationKind::Write | OperationKind::Delete);
    if session.view().operations.iter().any(is_writing) {
        notes.push("The audit does not check the writes whose clients are still waiting for an answer.".to_owned());
    }
    notes
}

/// The assumption on which the survival of a zone's loss may rest.
pub(super) fn coordinator_site(topology: &Topology, world: &World) -> Option<String> {
    let zones = topology.servers.iter().map(|(_, zone)| zone).collect::<BTreeSet<_>>().len();
    let has_coordinator = !topology.coordinators.is_empty() && world.settings().needs_coordinator();
    let site = if zones == 2 { "a third site" } else { "a site of its own" };
    (has_coordinator && zones > 1 && !topology.shared_zones().is_empty())
        .then(|| format!("The coordinator is outside all zones, so surviving the loss of a zone assumes {site}."))
}

/// Notes on the shortcuts that the audit takes to save time.
pub(super) fn shortcuts(world: &World) -> Vec<String> {
    let mut notes = Vec::new();
    let needed = settling_time(world);
    if needed > settling_limit(world) {
        notes.push(format!(
            "Each case was checked after {}, but the policy's timeouts add up to {}.",
            seconds(settling_limit(world)),
            seconds(needed)
        ));
    }
    let longest = world.settings().clients.iter().map(|client| client_timeout(Some(client))).max();
    if let Some(longest) = longest.filter(|longest| *longest > client_timeout_limit(world)) {
        let limit = seconds(client_timeout_limit(world));
        let longest = seconds(longest);
        notes.push(format!("During the audit, clients time out after {limit} instead of the configured {longest}."));
    }
    let separate = world.clients().filter(|client| ProbeClient::new(world, *client).is_separate).count();
    if separate > SEPARATE_LIMIT {
        notes.push(format!(
            "{separate} clients have a cut link or a server of their own. Each case tests {SEPARATE_LIMIT} of them."
        ));
    }
    notes
}

fn seconds(span: Span) -> String {
    format!("{} s", span.as_micros() / 1_000_000)
}

/// What the findings about services rest on.
pub(super) fn services(world: &World) -> Vec<String> {
    let services: Vec<_> = world.service_names().filter_map(|name| world.describe_service(name)).collect();
    let router = (!services.is_empty()).then_some(ROUTER_ASSUMPTION);
    let is_replaced = services.iter().any(|service| service.wanted.is_some());
    let replacement = is_replaced.then_some("Services were called before any killed instance was replaced.");
    router.into_iter().chain(replacement).map(str::to_owned).collect()
}

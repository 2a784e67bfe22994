//! What an audit leaves out, and the notes on it.

use std::collections::BTreeSet;

use replicarium_engine::check::{Omission, Scope};
use replicarium_engine::sim::{FileId, Span};
use replicarium_engine::world::{OperationKind, OperationView, World};

use super::clients::{ProbeClient, SEPARATE_LIMIT};
use super::fault::Topology;
use super::probe::Subjects;
use crate::analysis::experiment::settling::{settling_limit, settling_time};
use crate::session::Session;
use crate::session::patience::{client_timeout, client_timeout_limit};

/// The kinds of fault that only a search tries.
const OTHER_FAULTS: [&str; 3] = ["stalled disks", "corrupt copies", "wrong clocks"];

/// `has_all_singles` is false if the limit has cut the list of single faults short.
pub(super) fn scope(session: &Session, subjects: &Subjects, has_all_singles: bool) -> Scope {
    let world = &session.world;
    let probed: BTreeSet<_> = subjects.files.iter().map(|subject| subject.file).collect();
    let exists = |file: &FileId| world.acknowledged(*file).is_none_or(|last| !last.deletes);
    let files = world.files().filter(|file| !probed.contains(file)).filter(exists);
    let is_writing =
        |one: &OperationView| one.ended.is_none() && matches!(one.kind, OperationKind::Write | OperationKind::Delete);
    let cases = [
        ("writes that still wait for an answer", session.view().operations.iter().any(is_writing)),
        ("some single faults", !has_all_singles),
        ("some clients", separate_clients(world) > SEPARATE_LIMIT),
    ];
    let cases = cases.into_iter().filter(|(_, is_left_out)| *is_left_out);
    files
        .map(|file| Omission::File(session.file_name(file).to_owned()))
        .chain(cases.map(|(cases, _)| Omission::Cases(cases.to_owned())))
        .chain(world.has_routed_service().then_some(Omission::Router))
        .chain(OTHER_FAULTS.map(Omission::Faults))
        .collect()
}

fn separate_clients(world: &World) -> usize {
    world.clients().filter(|client| ProbeClient::new(world, *client).is_separate).count()
}

/// The assumption on which the survival of a zone's loss may rest.
pub(super) fn coordinator_site(topology: &Topology, world: &World) -> Option<String> {
    let zones = topology.servers.iter().map(|(_, zone)| zone).collect::<BTreeSet<_>>().len();
    let settings = world.settings();
    let has_coordinator = settings.has_external_coordinator() && settings.needs_coordinator();
    let subject = if settings.coordinator_servers.is_empty() { "The coordinator" } else { "A node of the coordinator" };
    let site = if zones == 2 { "a third site" } else { "a site of its own" };
    (has_coordinator && zones > 1 && !topology.shared_zones().is_empty())
        .then(|| format!("{subject} is outside all zones, so surviving the loss of a zone assumes {site}."))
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
    let separate = separate_clients(world);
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
pub(super) fn services(world: &World) -> Option<String> {
    let mut services = world.service_names().filter_map(|name| world.describe_service(name));
    let is_replaced = services.any(|service| service.wanted.is_some());
    is_replaced.then(|| "Services were called before any killed instance was replaced.".to_owned())
}

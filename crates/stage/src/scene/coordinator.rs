//! The nodes of the coordinator, and what each is doing.

use replicarium_engine::sim::CoordinatorId;
use replicarium_engine::world::{CoordinatorNodeView, Duty, ServerStatus, ServiceView, View};

use super::detail::Detail;
use super::focus::Focus;
use super::topology::has_several_groups;
use crate::countdown::needs_coordinator;
use crate::services::is_service;

/// One node of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Coordinator {
    pub id: CoordinatorId,
    pub name: String,
    /// What it is doing, in a few words.
    pub state: String,
    /// `down`, `alert`, or nothing.
    pub tone: &'static str,
}

impl Coordinator {
    /// None where nothing needs a coordinator.
    pub(super) fn all(view: &View, focus: Option<Focus>, detail: Detail) -> Vec<Self> {
        if !needs_coordinator(view) {
            return Vec::new();
        }
        let nodes = &view.coordinator.nodes;
        let node = |node: &CoordinatorNodeView| {
            let word = view.policy.coordinator_word.unwrap_or(if nodes.len() == 1 { "coordinator" } else { "coord." });
            let mut name = if nodes.len() == 1 { word.to_owned() } else { format!("{word} {}", node.id.0) };
            name[..1].make_ascii_uppercase();
            let (tone, state) = state(*node, view, focus, detail);
            Self { id: node.id, name, state, tone }
        };
        nodes.iter().map(node).collect()
    }
}

/// Whether other active instances go on serving, so that no call waits for a failover.
fn is_served_anyway(view: &View) -> bool {
    let is_served = |service: &ServiceView| service.instances.iter().any(|instance| instance.duty == Duty::Serves);
    is_service(view) && view.services.iter().all(is_served)
}

fn state(node: CoordinatorNodeView, view: &View, focus: Option<Focus>, detail: Detail) -> (&'static str, String) {
    let all = &view.coordinator;
    let (tone, state) = match all.suspects.as_slice() {
        _ if !node.is_up => ("down", "crashed"),
        _ if !all.nodes.iter().any(|node| node.is_up && node.leads) => ("alert", "no leader"),
        _ if !node.leads => ("", "follower"),
        _ if all.electing && view.servers.iter().all(|server| server.status != ServerStatus::Up) => {
            ("alert", "no server left")
        }
        _ if all.electing && !is_served_anyway(view) => ("alert", "failing over"),
        _ if all.waits_for_operator => ("alert", "needs operator"),
        [only] => return ("alert", format!("suspects {only}")),
        [first, more @ ..] => return ("alert", format!("suspects {first} +{}", more.len())),
        [] if all.nodes.len() > 1 => ("", "leader"),
        [] if !detail.is_full => ("", ""),
        [] if focus.is_none() && has_several_groups(view) => ("", "no suspects"),
        [] if view.has_diverged_copies() => ("alert", "copies differ"),
        [] if all.in_sync.len() < view.servers.len() => return ("", format!("{} in sync", all.in_sync.len())),
        [] if focus.is_some() && all.groups.iter().any(|group| !group.joining.is_empty()) => ("", "no suspects"),
        [] => ("", "all in sync"),
    };
    (tone, state.to_owned())
}

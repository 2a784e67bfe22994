//! Where a service's calls come from, and which servers they can't reach.

use replicarium_engine::sim::{ClientId, NodeId, ServerId};
use replicarium_engine::world::{ServiceDescription, View};

/// The server of the load balancer to which a service's visitors send their calls.
pub fn entry(service: &ServiceDescription) -> Option<ServerId> {
    Some(service.balancers.iter().find(|balancer| balancer.has_visitors)?.server)
}

/// Whether an instance is cut off from its load balancer, or else from the visitors.
pub fn is_cut_from_callers(server: ServerId, service: &ServiceDescription, view: &View) -> bool {
    let Some(balancer) = entry(service) else { return is_cut_from_visitors(server, view) };
    let ends = [balancer, server].map(NodeId::from);
    let is_cut = view.links.iter().any(|link| link.cut && ends.contains(&link.first) && ends.contains(&link.second));
    is_cut || is_cut_from_visitors(balancer, view)
}

/// The visitors' calls come from the first client.
pub fn is_cut_from_visitors(server: ServerId, view: &View) -> bool {
    let ends = [NodeId::Client(ClientId(1)), server.into()];
    view.client_cuts.iter().any(|link| link.cut && ends.contains(&link.first) && ends.contains(&link.second))
}

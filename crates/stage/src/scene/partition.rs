//! Network partitions: which nodes are cut off from the others.

use replicarium_engine::sim::{ClientId, NodeId, Time};
use replicarium_engine::world::{LinkView, View};

use super::Client;

/// Some nodes that are cut off from all the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Partition {
    /// The nodes behind the wall.
    pub side: Vec<NodeId>,
    /// The nodes on the other side of the wall. A client without cut links is on neither side.
    pub others: Vec<NodeId>,
    /// The links that it cuts, including client links.
    pub links: Vec<(NodeId, NodeId)>,
    /// When its first link was cut.
    pub since: Option<Time>,
    /// The effect on the nodes behind it: [`CUT_OFF`], "can't send" or "can't receive".
    pub effect: &'static str,
}

impl Partition {
    /// Gives a side to each client that reaches both, so that the wall doesn't run through it. It is drawn on the side
    /// of its server. But where another client is cut off behind the wall, it stays in front, or the two would look alike.
    pub(super) fn add_uncut_clients(&mut self, clients: &[Client]) {
        let traps_client = self.side.iter().any(|node| matches!(node, NodeId::Client(_)));
        for client in clients {
            let node = NodeId::Client(client.id);
            let is_behind = !traps_client && client.uses.is_some_and(|id| self.side.contains(&id.into()));
            if !self.side.contains(&node) && !self.others.contains(&node) {
                if is_behind { self.side.push(node) } else { self.others.push(node) }
            }
        }
    }

    /// Whether a client in front of the wall still reaches this server behind it.
    pub(super) fn is_passed_by(&self, client: ClientId, server: NodeId) -> bool {
        let client = NodeId::Client(client);
        let is_cut = self.links.contains(&(client.min(server), client.max(server)));
        !is_cut && self.others.contains(&client) && self.side.contains(&server)
    }
}

/// The effect of a partition in both directions.
pub const CUT_OFF: &str = "cut off";

/// One for each connected component except the largest.
#[must_use]
pub fn partitions(view: &View) -> Vec<Partition> {
    if !view.links.iter().any(|link| link.cut) {
        return Vec::new();
    }
    let components = components(view, &mut view.links.iter().filter(|link| !link.cut));
    let main = components.iter().max_by_key(|component| (component.len(), has_coordinator(component)));
    components.iter().filter(|component| Some(*component) != main).map(|component| partition(component, view)).collect()
}

/// Whether a node of the coordinator is among these.
#[must_use]
pub fn has_coordinator(nodes: &[NodeId]) -> bool {
    nodes.iter().any(|node| matches!(node, NodeId::Coordinator(_)))
}

fn members(view: &View) -> impl Iterator<Item = NodeId> {
    let servers = view.servers.iter().map(|server| NodeId::Server(server.id));
    servers.chain(view.coordinator.nodes.iter().map(|node| NodeId::Coordinator(node.id)))
}

/// The connected components that these links form among the servers and the nodes of the coordinator.
pub fn components(view: &View, links: &mut dyn Iterator<Item = &LinkView>) -> Vec<Vec<NodeId>> {
    let nodes: Vec<NodeId> = members(view).collect();
    let place = |node: NodeId| {
        nodes[..view.servers.len()].binary_search(&node).ok().or_else(|| nodes.iter().rposition(|one| *one == node))
    };
    let mut labels: Vec<usize> = (0..nodes.len()).collect();
    for (one, other) in links.filter_map(|link| place(link.first).zip(place(link.second))) {
        let kept = labels[one];
        let merged = labels[other];
        if kept != merged {
            labels.iter_mut().filter(|label| **label == merged).for_each(|label| *label = kept);
        }
    }
    let component =
        |label| (0..nodes.len()).filter(|index| labels[*index] == label).map(|index| nodes[index]).collect();
    (0..nodes.len()).filter(|index| labels[*index] == *index).map(component).collect()
}

fn partition(component: &[NodeId], view: &View) -> Partition {
    let is_crossing = |link: &&LinkView| component.contains(&link.first) != component.contains(&link.second);
    let cut: Vec<&LinkView> = view.links.iter().filter(|link| link.cut).filter(is_crossing).collect();
    let mut side = component.to_vec();
    let mut others: Vec<NodeId> = members(view).filter(|node| !component.contains(node)).collect();
    let mut links: Vec<(NodeId, NodeId)> = cut.iter().map(|link| (link.first, link.second)).collect();
    // A client is behind the wall if it is cut off from nodes outside the component, and from none inside it.
    for client in view.clients.iter().map(|client| NodeId::Client(client.id)) {
        let own = || view.client_cuts.iter().filter(|link| link.first == client || link.second == client);
        let is_inside = |link: &LinkView| component.contains(&link.first) || component.contains(&link.second);
        let is_behind = !own().any(is_inside);
        if own().next().is_some() {
            if is_behind { &mut side } else { &mut others }.push(client);
        }
        links.extend(own().filter(|link| is_inside(link) != is_behind).map(|link| (link.first, link.second)));
    }
    let is_from = |inside| cut.iter().all(|link| link.cut_from.map(|from| component.contains(&from)) == Some(inside));
    let effect = match (is_from(true), is_from(false)) {
        (true, false) => "can't send",
        (false, true) => "can't receive",
        _ => CUT_OFF,
    };
    Partition { side, others, links, since: cut.iter().filter_map(|link| link.cut_since).min(), effect }
}

//! The links that are drawn, and their states.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::{ClientId, GroupId, LinkQuality, NodeId, ServerId};
use replicarium_engine::world::{
    Duty, EventKind, FileDescription, LinkView, MAIN_GROUP, MessageKind, OperationKind, OperationView, OutcomeView,
    Role, ServerStatus, View,
};
use replicarium_session::Session;

use super::rebuilt::{Reading, Rebuilt};
use super::topology::Topology;
use super::{Scene, carries_data};
use crate::services::is_service;

/// With more links than this, those that carry nothing would hide the others.
const SPARE_LINKS_LIMIT: usize = 12;
/// Up to so many servers are linked to the coordinator's leader in any case.
const HEARTBEAT_LINKS_LIMIT: usize = 4;
/// The number of recent events that are searched for a client's last request.
const EVENTS_LIMIT: usize = 1_000;

/// A line between two nodes; `from` is the smaller.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Link {
    pub from: NodeId,
    pub to: NodeId,
    /// `live`, `idle`, `bad`, `cut`, `walled` if a wall shows that it is cut, or `spare` if it carries no data.
    pub state: &'static str,
    /// `lossy`, `slow`, `duplicates` or `reorders` for a bad link.
    pub fault: &'static str,
    /// The sender whose messages are lost, if it is cut in one direction only.
    pub cut_from: Option<NodeId>,
}

impl Link {
    /// Whether it is cut, in one direction at least.
    #[must_use]
    pub fn is_cut(&self) -> bool {
        ["cut", "walled"].contains(&self.state)
    }
}

/// The running servers that consider themselves the primary of a group.
#[must_use]
pub fn primaries(group: GroupId, view: &View) -> Vec<ServerId> {
    let running = view.servers.iter().filter(|server| server.status == ServerStatus::Up);
    let leading =
        running.filter(|server| server.groups.iter().any(|one| one.group == group && one.role == Role::Primary));
    leading.map(|server| server.id).collect()
}

pub(super) fn all(scene: &Scene, session: &Session, view: &View, file: Option<&FileDescription>) -> Vec<Link> {
    let mut links = Links { view, all: Vec::new() };
    if scene.topology == Topology::Crowd {
        return links.all;
    }
    links.add_topology(scene);
    if scene.focus.is_some() && scene.topology == Topology::Fan {
        links.add_file_leaders();
    }
    if scene.topology == Topology::Column {
        links.add_requests(scene, session, file);
    } else if matches!(scene.topology, Topology::Fan | Topology::Line | Topology::Ring | Topology::Sites) {
        links.add_direct_uses(scene, session);
    }
    links.route_calls(scene, session);
    for message in view.messages.iter().filter(|message| carries_data(message) && scene.draws(message)) {
        links.add(message.from, message.to, "live");
    }
    if let Some((rebuilt, file)) = scene.rebuilt.as_ref().zip(file) {
        links.add_shards(rebuilt, file);
    }
    for link in view.links.iter().chain(&view.client_cuts) {
        let of_coordinator = [link.first, link.second].iter().any(|end| matches!(end, NodeId::Coordinator(_)));
        let is_drawn = if of_coordinator { !scene.coordinators.is_empty() } else { scene.detail.is_full };
        let is_faulty = link.cut || link.quality != LinkQuality::default();
        // One line is enough to show that a node is cut off from the whole coordinator.
        let is_repeated = matches!(link.second, NodeId::Coordinator(node) if node.0 > 1)
            && view.links.iter().filter(|other| other.first == link.first).all(|other| other.cut);
        let is_leading =
            |end| view.coordinator.nodes.iter().any(|node| node.leads && NodeId::Coordinator(node.id) == end);
        let has_room = view.links.len() <= SPARE_LINKS_LIMIT
            || (view.servers.len() <= HEARTBEAT_LINKS_LIMIT && (is_leading(link.first) || is_leading(link.second)));
        if is_drawn && !is_repeated && (is_faulty || has_room) {
            links.add(link.first, link.second, "spare");
        }
    }
    for link in &mut links.all {
        if scene.partitions.iter().any(|partition| partition.links.contains(&(link.from, link.to))) {
            link.state = "walled";
        }
    }
    // A line through a wall is drawn only once its client has sent a request.
    for client in scene.clients.iter().filter(|client| client.outcome.is_none()) {
        let passes = |one: NodeId, other: NodeId| {
            one == NodeId::Client(client.id) && scene.partitions.iter().any(|wall| wall.is_passed_by(client.id, other))
        };
        links.all.retain(|link| !passes(link.from, link.to) && !passes(link.to, link.from));
    }
    links.all
}

struct Links<'a> {
    view: &'a View,
    all: Vec<Link>,
}

impl Links<'_> {
    fn find(&self, from: NodeId, to: NodeId) -> Option<&LinkView> {
        self.view.links.iter().chain(&self.view.client_cuts).find(|link| (link.first, link.second) == (from, to))
    }

    /// Adds a link unless it is there. It has the `healthy` state if nothing is wrong with it or its ends.
    fn add(&mut self, one: NodeId, other: NodeId, healthy: &'static str) {
        let from = one.min(other);
        let to = one.max(other);
        let view = self.view;
        if from == to || self.all.iter().any(|link| (link.from, link.to) == (from, to)) {
            return;
        }
        let is_end = |id: ServerId| [from, to].contains(&id.into());
        let mut instances = view.services.iter().flat_map(|service| &service.instances);
        let is_idle = view.servers.iter().any(|server| is_end(server.id) && server.status != ServerStatus::Up)
            || (is_service(view) && instances.any(|one| is_end(one.server) && one.duty != Duty::Serves));
        let link = self.find(from, to);
        let state = match link {
            Some(link) if link.cut => "cut",
            _ if is_idle && healthy == "live" => "idle",
            Some(link) if link.quality != LinkQuality::default() => "bad",
            _ => healthy,
        };
        let cut_from = link.and_then(|link| link.cut_from);
        let fault = match link.map_or_default(|link| link.quality) {
            LinkQuality { loss_per_mille: 1.., .. } => "lossy",
            LinkQuality { slow_factor: 2.., .. } => "slow",
            LinkQuality { duplicate_per_mille: 1.., .. } => "duplicates",
            LinkQuality { reorder_per_mille: 1.., .. } => "reorders",
            _ => "",
        };
        self.all.push(Link { from, to, state, fault, cut_from });
    }

    fn add_all(&mut self, ones: &[NodeId], others: &[NodeId]) {
        for one in ones {
            for other in others {
                self.add(*one, *other, "live");
            }
        }
    }

    /// Where there is a choice, a client is linked only to the server that it uses.
    fn add_clients(&mut self, scene: &Scene, leaders: &[NodeId]) {
        let view = self.view;
        let has_choice = scene.clients.len() > 1 || leaders.len() > 1;
        let is_up = |id: &ServerId| view.servers.iter().any(|one| one.id == *id && one.status == ServerStatus::Up);
        for client in &scene.clients {
            let used = if has_choice { client.uses.filter(is_up).map(NodeId::Server) } else { None };
            self.add_all(&[NodeId::Client(client.id)], if used.is_some() { used.as_slice() } else { leaders });
        }
    }

    fn add_topology(&mut self, scene: &Scene) {
        let view = self.view;
        let servers: Vec<NodeId> = view.servers.iter().map(|server| server.id.into()).collect();
        let clients: Vec<NodeId> = scene.clients.iter().map(|client| NodeId::Client(client.id)).collect();
        let group = scene.focus.map_or(MAIN_GROUP, |focus| focus.group);
        let mut leaders: Vec<NodeId> = primaries(group, view).into_iter().map(NodeId::Server).collect();
        match scene.topology {
            Topology::Fan => {
                if leaders.is_empty() {
                    leaders.extend(scene.hub.map(NodeId::Server));
                }
                self.add_clients(scene, &leaders);
                if view.ledger.rows.is_empty() || view.ledger.rows.iter().any(|row| row.copies.len() > 1) {
                    self.add_all(&leaders, &servers);
                }
            }
            Topology::Line => {
                for (server, station) in view.servers.iter().filter_map(|server| Some((server, server.station?))) {
                    self.add_all(&[server.id.into()], station.next.map(NodeId::Server).as_slice());
                    if server.role == Role::Primary || station.next.is_none() {
                        let own: Vec<NodeId> = scene
                            .clients
                            .iter()
                            .filter(|one| !only_reads(one.id, scene, view))
                            .map(|one| NodeId::Client(one.id))
                            .collect();
                        self.add_all(&own, &[server.id.into()]);
                    }
                }
            }
            Topology::Pair => self.add_all(&clients, &servers),
            Topology::Sites => {
                let members: Vec<ServerId> = view.servers.iter().map(|server| server.id).collect();
                for (from, to) in members.iter().flat_map(|from| members.iter().map(move |to| (*from, *to))) {
                    if scene.protocol.topology().is_none_or(|topology| topology.sends(&members, from, to)) {
                        self.add(from.into(), to.into(), "live");
                    }
                }
                for client in &scene.clients {
                    self.add_all(&[NodeId::Client(client.id)], client.uses.map(NodeId::Server).as_slice());
                }
            }
            Topology::Ring => {
                self.add_all(&servers, &servers);
                self.add_clients(scene, &leaders);
            }
            // The links between neighbours show any partition.
            Topology::Column | Topology::Row => {
                for two in servers.windows(2) {
                    if scene.topology == Topology::Column || self.find(two[0], two[1]).is_some_and(|link| link.cut) {
                        self.add(two[0], two[1], "live");
                    }
                }
            }
            Topology::Mesh | Topology::Crowd => {}
        }
    }

    /// In a cluster with a balancer or tiers, calls go from the clients to the balancer, to an instance and on to the data.
    fn route_calls(&mut self, scene: &Scene, session: &Session) {
        let world = session.world();
        let services: Vec<_> = world.service_names().filter_map(|name| world.describe_service(name)).collect();
        if services.iter().all(|service| service.balancers.is_empty() && service.tier.is_none()) {
            return;
        }
        let view = self.view;
        let has_data = |node: NodeId| {
            view.ledger.rows.iter().flat_map(|row| &row.copies).any(|(server, _)| node == (*server).into())
        };
        self.all.retain(|link| has_data(link.from) && has_data(link.to));
        let clients: Vec<NodeId> = scene.clients.iter().map(|client| NodeId::Client(client.id)).collect();
        for service in services {
            let instances: Vec<NodeId> = service.active.iter().copied().map(NodeId::from).collect();
            match service.balancers.iter().find(|balancer| balancer.has_visitors) {
                Some(balancer) => {
                    self.add_all(&clients, &[balancer.server.into()]);
                    self.add_all(&[balancer.server.into()], &instances);
                }
                None => self.add_all(&clients, &instances),
            }
            let Some(file) = service.reads.and_then(|file| session.describe(file)) else { continue };
            let members = file.holders.iter().filter(|holder| holder.is_member);
            let mut sources: Vec<NodeId> = members.map(|holder| holder.server.into()).collect();
            if let (ReadTarget::Primary, Some(leader)) = (service.read_from, file.leader) {
                sources = vec![leader.into()];
            }
            for instance in instances.iter().filter(|instance| !sources.contains(instance)) {
                self.add_all(&[*instance], &sources);
            }
        }
    }

    /// Links the primary of each file to its replicas.
    fn add_file_leaders(&mut self) {
        let view = self.view;
        for group in view.coordinator.groups.iter().filter(|group| group.id != MAIN_GROUP) {
            let Some(primary) = group.primary else { continue };
            for replica in group.in_sync.iter().chain(&group.joining) {
                self.add(primary.into(), (*replica).into(), "live");
            }
        }
    }

    /// Links each client to the servers that it uses besides the leader: those with a file's only copy, all of them if
    /// it spreads its reads, and the one that it asked last.
    fn add_direct_uses(&mut self, scene: &Scene, session: &Session) {
        let view = self.view;
        let has_only_copy =
            |id: ServerId| view.ledger.rows.iter().any(|row| matches!(row.copies[..], [(only, _)] if only == id));
        for (client, settings) in scene.clients.iter().zip(&session.settings().clients) {
            let asked = last_contact(client.id, session, view).map(|(_, server)| server);
            for server in &view.servers {
                let was_asked = asked == Some(server.id) && server.status == ServerStatus::Up;
                let spreads = settings.read_from == ReadTarget::Any
                    && !(scene.topology == Topology::Line && settings.workload.is_none() && asked.is_some());
                if was_asked || spreads || has_only_copy(server.id) {
                    self.add(NodeId::Client(client.id), server.id.into(), "live");
                }
            }
        }
    }

    /// Links each client to the server that it asked last, and the most recent of those to the file's members.
    fn add_requests(&mut self, scene: &Scene, session: &Session, file: Option<&FileDescription>) {
        let view = self.view;
        let mut newest = None;
        for client in scene.clients.iter().map(|client| client.id) {
            let contact = last_contact(client, session, view);
            newest = newest.max(contact);
            if let Some(server) = contact.map(|(_, server)| server).or(view.servers.first().map(|server| server.id)) {
                self.add(NodeId::Client(client), server.into(), "live");
            }
        }
        if let Some((file, (_, coordinator))) = file.zip(newest) {
            for holder in file.holders.iter().filter(|holder| holder.is_member) {
                self.add(coordinator.into(), holder.server.into(), "live");
            }
        }
    }

    /// Adds a line from each shard to the file; it is solid if the picture has that shard.
    fn add_shards(&mut self, rebuilt: &Rebuilt, file: &FileDescription) {
        if rebuilt.reading == Reading::BeingWritten {
            return;
        }
        let Some(client) = self.view.clients.first() else {
            return;
        };
        for holder in &file.holders {
            let state = if rebuilt.uses(holder.server) { "live" } else { "idle" };
            self.add(holder.server.into(), NodeId::Client(client.id), state);
        }
    }
}

/// Whether one of several clients has read, and not written.
fn only_reads(client: ClientId, scene: &Scene, view: &View) -> bool {
    let mut own = view.operations.iter().filter(|one| one.client == client).peekable();
    scene.clients.len() > 1 && own.peek().is_some() && own.all(|one| one.kind == OperationKind::Read)
}

/// The first server in a client's zone.
pub(super) fn own_site(client: ClientId, session: &Session, view: &View) -> Option<ServerId> {
    let settings = session.settings().clients.get(usize::from(client.0).checked_sub(1)?)?;
    view.servers.iter().find(|server| Some(server.zone) == settings.zone).map(|server| server.id)
}

/// The server that a client reads from or that served it last, or else the one that it asks. None if it spreads its reads.
pub(super) fn used_server(client: ClientId, session: &Session, view: &View) -> Option<ServerId> {
    let settings = session.settings().clients.get(usize::from(client.0).checked_sub(1)?)?;
    let is_served = |one: &&OperationView| {
        one.client == client && one.started >= session.start() && matches!(one.outcome, OutcomeView::Ok { .. })
    };
    match settings.read_from {
        ReadTarget::Any => None,
        ReadTarget::Nearest => own_site(client, session, view),
        ReadTarget::Primary => match view.operations.iter().rfind(is_served) {
            Some(operation) => contact(operation, session, view),
            None => last_contact(client, session, view).map(|(_, server)| server).or(view.coordinator.primary),
        },
    }
}

/// The place of a client's last operation among those of the view, and the server that it asked last.
fn last_contact(client: ClientId, session: &Session, view: &View) -> Option<(usize, ServerId)> {
    let (place, operation) = view.operations.iter().enumerate().rfind(|(_, one)| one.client == client)?;
    Some((place, contact(operation, session, view)?))
}

fn contact(operation: &OperationView, session: &Session, view: &View) -> Option<ServerId> {
    let events = session.events().within(operation.started, operation.ended.unwrap_or(view.now));
    events.iter().rev().take(EVENTS_LIMIT).find_map(|event| match event.kind {
        EventKind::MessageSent { from, to: NodeId::Server(server), cargo, .. }
            if from == NodeId::Client(operation.client) && cargo.kind == MessageKind::Request =>
        {
            Some(server)
        }
        _ => None,
    })
}

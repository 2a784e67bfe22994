//! The rows of a service's load balancer and of the coordinator. Each appears only once that part runs on servers.

use replicarium_engine::replication::majority;
use replicarium_engine::sim::{CoordinatorId, NodeId, ServerId};
use replicarium_engine::world::{Command, CoordinatorNodeView, ServiceDescription, ServiceOption, View};

use super::Grid;
use super::column::{Column, ServerState};
use super::request::Request;
use super::service::InstanceState;
use crate::callers::is_cut_from_visitors;
use crate::redesign::Redesign;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// The load balancer of the service with this name.
    Balancer(String),
    Coordinator {
        /// All its nodes, including those outside the zones.
        nodes: usize,
        /// The most running nodes that any one of them reaches, including itself.
        connected: usize,
    },
}

/// The most useful comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum HostState {
    /// The balancer holds the address.
    Active,
    Standby,
    Leader,
    Follower,
    /// The node runs, but reaches no majority.
    Minority,
    /// The node is down although its server runs. After the loss of its disk, it waits for a majority or an operator.
    Stopped,
    Offline,
    Gone,
}

/// A server that has an instance of a balancer, or a node of the coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Host {
    pub server: ServerId,
    pub state: HostState,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartRow {
    pub part: Part,
    pub hosts: Vec<Host>,
    /// The servers that could take another instance or node.
    pub free: Vec<ServerId>,
}

fn stopped_state(server: ServerId, grid: &Grid) -> HostState {
    let is_killed = grid.column(server).is_none_or(|column| column.state == ServerState::Killed);
    if is_killed { HostState::Gone } else { HostState::Offline }
}

fn free_columns<'a>(grid: &'a Grid, taken: &'a [Host]) -> impl Iterator<Item = &'a Column> {
    let running = grid.columns.iter().filter(|column| column.is_running() && !column.is_leaving);
    running.filter(|column| taken.iter().all(|host| host.server != column.id))
}

fn connected_nodes(node: CoordinatorNodeView, view: &View) -> usize {
    let is_reached = |other: &&CoordinatorNodeView| {
        let ends = [node.id, other.id].map(NodeId::Coordinator);
        let is_cut =
            view.links.iter().any(|link| link.cut && ends.contains(&link.first) && ends.contains(&link.second));
        node.is_up && other.is_up && !is_cut
    };
    view.coordinator.nodes.iter().filter(is_reached).count()
}

impl PartRow {
    /// A standby stays in the tier of the first instance.
    pub(super) fn balancer(service: &ServiceDescription, grid: &Grid, view: &View) -> Option<Self> {
        let tier = &grid.column(service.balancers.first()?.server)?.tier;
        let hosts = service.balancers.iter().map(|balancer| {
            let server = balancer.server;
            let state = if balancer.holds_address && !is_cut_from_visitors(server, view) {
                HostState::Active
            } else if !balancer.holds_address && grid.column(server).is_some_and(Column::is_running) {
                HostState::Standby
            } else {
                stopped_state(server, grid)
            };
            Host { server, state }
        });
        let hosts: Vec<Host> = hosts.collect();
        let free = free_columns(grid, &hosts).filter(|column| column.tier == *tier).map(|column| column.id).collect();
        Some(Self { part: Part::Balancer(service.name.clone()), hosts, free })
    }

    /// It has no hosts while all nodes are outside the zones.
    pub(super) fn coordinator(grid: &Grid, view: &View) -> Self {
        let nodes = &view.coordinator.nodes;
        let host = |node: &CoordinatorNodeView| {
            let server = node.server?;
            let state = match connected_nodes(*node, view) {
                0 if grid.column(server).is_some_and(Column::is_running) => HostState::Stopped,
                0 => stopped_state(server, grid),
                connected if connected < majority(nodes.len()) => HostState::Minority,
                _ if node.leads => HostState::Leader,
                _ => HostState::Follower,
            };
            Some(Host { server, state })
        };
        let hosts: Vec<Host> = nodes.iter().filter_map(host).collect();
        let free = free_columns(grid, &hosts).map(|column| column.id).collect();
        let connected = nodes.iter().map(|node| connected_nodes(*node, view)).max().unwrap_or(0);
        Self { part: Part::Coordinator { nodes: nodes.len(), connected }, hosts, free }
    }

    pub fn host(&self, server: ServerId) -> Option<Host> {
        self.hosts.iter().copied().find(|host| host.server == server)
    }

    pub fn servers(&self, state: HostState) -> Vec<ServerId> {
        self.hosts.iter().filter(|host| host.state == state).map(|host| host.server).collect()
    }

    /// The servers of the balancer's instances that serve or could take over.
    pub fn ready(&self) -> Vec<ServerId> {
        [self.servers(HostState::Active), self.servers(HostState::Standby)].concat()
    }

    pub fn lacks_majority(&self) -> bool {
        matches!(self.part, Part::Coordinator { nodes, connected } if connected < majority(nodes))
    }

    /// The command that starts a stopped node. The hosts are in the order of their nodes.
    pub fn restart(&self, server: ServerId) -> Option<Command> {
        let stopped = Host { server, state: HostState::Stopped };
        let (number, _) = (1..=u8::MAX).zip(&self.hosts).find(|(_, host)| **host == stopped)?;
        Some(Command::RestartCoordinator { node: CoordinatorId(number) })
    }

    /// The tier to which a balancer keeps.
    pub fn tier<'a>(&self, grid: &'a Grid) -> Option<&'a str> {
        let first = self.hosts.first().filter(|_| matches!(self.part, Part::Balancer(_)))?;
        grid.column(first.server)?.tier.as_deref()
    }

    pub fn wanted(&self) -> usize {
        if let Part::Coordinator { nodes, .. } = self.part { nodes } else { self.hosts.len() }
    }

    pub fn move_to(&self, from: ServerId, to: ServerId) -> Command {
        self.placed_on(self.hosts.iter().map(|host| if host.server == from { to } else { host.server }).collect())
    }

    fn all_servers(&self) -> Vec<ServerId> {
        self.hosts.iter().map(|host| host.server).collect()
    }

    fn placed_on(&self, servers: Vec<ServerId>) -> Command {
        match &self.part {
            Part::Balancer(service) => {
                Command::SetService { service: service.clone(), options: vec![ServiceOption::Balancer(servers)] }
            }
            Part::Coordinator { .. } => Command::PlaceCoordinator { servers },
        }
    }

    /// A node that is outside the zones moves to the server. Only a rerun can change the number of nodes.
    pub fn start_on(&self, server: ServerId) -> Request {
        let servers = [self.all_servers(), vec![server]].concat();
        match self.part {
            Part::Coordinator { nodes, .. } if servers.len() > nodes => {
                Request::Redesign(Redesign::Coordinator { nodes: servers.len(), servers })
            }
            _ => Request::Give(self.placed_on(servers)),
        }
    }

    /// A node of the coordinator then runs outside the zones.
    pub fn take_off(&self, server: ServerId) -> Command {
        self.placed_on(self.all_servers().into_iter().filter(|other| *other != server).collect())
    }

    /// The free server in the zone with the fewest hosts.
    fn spare_server(&self, grid: &Grid) -> Option<ServerId> {
        let neighbours = |server: &ServerId| {
            let zone = grid.zone_of(*server);
            self.hosts.iter().filter(|host| zone.is_some_and(|zone| zone.servers.contains(&host.server))).count()
        };
        self.free.iter().copied().min_by_key(neighbours)
    }

    pub fn more(&self, grid: &Grid) -> Request {
        match (self.spare_server(grid), &self.part) {
            (None, _) => Request::Explain("Each one needs a running server of its own. Add a server first.".to_owned()),
            (Some(server), Part::Balancer(_)) => self.start_on(server),
            (Some(server), Part::Coordinator { nodes, .. }) => {
                let servers = [self.all_servers(), vec![server]].concat();
                Request::Redesign(Redesign::Coordinator { nodes: nodes + 1, servers })
            }
        }
    }

    pub fn fewer(&self) -> Request {
        let fewer = self.wanted().saturating_sub(1);
        if fewer == 0 {
            return Request::Explain("It needs at least one. To take it off its server, press its name.".to_owned());
        }
        match self.part {
            Part::Balancer(_) => {
                let least_needed = self.hosts.iter().max_by_key(|host| host.state).map(|host| host.server);
                let others = self.all_servers().into_iter().filter(|server| Some(*server) != least_needed);
                Request::Give(self.placed_on(others.collect()))
            }
            Part::Coordinator { .. } => {
                let servers = self.all_servers().into_iter().take(fewer).collect();
                Request::Redesign(Redesign::Coordinator { nodes: fewer, servers })
            }
        }
    }

    /// What its buttons ask for.
    pub(super) fn requests(&self, grid: &Grid) -> Vec<Request> {
        let starts = self.free.iter().map(|server| self.start_on(*server));
        let removals = self.hosts.iter().map(|host| Request::Give(self.take_off(host.server)));
        let restarts = self.hosts.iter().filter_map(|host| self.restart(host.server)).map(Request::Give);
        starts.chain(restarts).chain(removals).chain([self.fewer(), self.more(grid)]).collect()
    }
}

impl Grid {
    pub fn balancer(&self, service: &str) -> Option<&PartRow> {
        self.balancers.iter().find(|row| matches!(&row.part, Part::Balancer(name) if name == service))
    }

    /// None while all its nodes are outside the zones.
    pub fn coordinator_row(&self) -> Option<&PartRow> {
        self.coordinator.as_ref().filter(|row| !row.hosts.is_empty())
    }

    pub fn part_rows(&self) -> impl Iterator<Item = &PartRow> {
        self.balancers.iter().chain(self.coordinator_row())
    }

    /// The command that gives the shown service a load balancer, on the server that has the least else to lose.
    pub fn new_balancer(&self) -> Option<Command> {
        let service = self.shown_service().filter(|service| self.balancer(&service.name).is_none())?;
        let jobs = |server: &ServerId| {
            let is_idle = |state| service.servers(state).contains(server);
            let has_instance = !is_idle(InstanceState::Free) && !is_idle(InstanceState::Empty);
            (self.leads_a_file(*server), has_instance, self.files().any(|row| row.has_copy_on(*server)))
        };
        let server = free_columns(self, &[]).map(|column| column.id).min_by_key(jobs)?;
        Some(service.with_option(ServiceOption::Balancer(vec![server])))
    }

    /// The command that moves the coordinator's nodes onto servers, in as many zones as possible.
    pub fn new_coordinator(&self) -> Option<Command> {
        let mut row = self.coordinator.clone().filter(|row| row.hosts.is_empty() && !row.free.is_empty())?;
        while row.hosts.len() < row.wanted()
            && let Some(server) = row.spare_server(self)
        {
            row.free.retain(|other| *other != server);
            row.hosts.push(Host { server, state: HostState::Follower });
        }
        Some(row.placed_on(row.all_servers()))
    }

    /// For each tier, the command that adds a server to it.
    pub fn new_servers_in_tiers(&self) -> Vec<Command> {
        let mut commands = Vec::new();
        for tier in self.columns.iter().filter_map(|column| column.tier.clone()) {
            let command = Command::AddServerToTier { tier, zone: None };
            if !commands.contains(&command) {
                commands.push(command);
            }
        }
        commands
    }

    /// Whether the cluster has more than servers and files, so that its table offers further parts.
    pub fn offers_parts(&self) -> bool {
        !self.services.is_empty() || self.columns.iter().any(|column| column.tier.is_some())
    }

    /// The commands of those offers.
    pub(super) fn new_parts(&self) -> Vec<Command> {
        if !self.offers_parts() {
            return Vec::new();
        }
        self.new_balancer().into_iter().chain(self.new_coordinator()).chain(self.new_servers_in_tiers()).collect()
    }
}

//! What the verdicts on services depend on. No call, and no write to an existing file, changes it.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::Policy;
use replicarium_engine::sim::{DiskCondition, FileId, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    Command, CoordinatorNodeView, GroupView, HolderView, LinkView, ServerStatus, ServerView, ServiceDescription,
    ServiceView, View,
};
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;

#[derive(Debug, PartialEq)]
pub(super) struct Basis {
    servers: Vec<Server>,
    coordinators: Vec<CoordinatorNodeView>,
    groups: Vec<GroupView>,
    links: Vec<LinkView>,
    policy: Policy,
    services: Vec<ServiceDescription>,
    instances: Vec<ServiceView>,
    /// The files that the services read.
    files: Vec<File>,
    /// A command can change what no view shows, such as a client's timeout.
    last_change: Option<TimedCommand>,
}

#[derive(Debug, PartialEq)]
struct Server {
    id: ServerId,
    status: ServerStatus,
    is_suspected: bool,
    disk: DiskCondition,
}

#[derive(Debug, PartialEq)]
struct File {
    exists: bool,
    is_reachable: bool,
    leader: Option<ServerId>,
    members: Vec<ServerId>,
    /// The servers with an intact copy of any version.
    holders: Vec<ServerId>,
}

impl Basis {
    pub(super) fn new(session: &Session, view: &View) -> Self {
        let world = session.world();
        let services: Vec<ServiceDescription> =
            world.service_names().filter_map(|name| world.describe_service(name)).collect();
        let mut given = session.commands()[..session.given()].iter();
        Self {
            servers: view.servers.iter().map(Server::from_server).collect(),
            coordinators: view.coordinator.nodes.clone(),
            groups: view.coordinator.groups.clone(),
            links: view.links.iter().chain(&view.client_cuts).cloned().collect(),
            policy: view.policy,
            instances: view.services.clone(),
            files: services.iter().filter_map(|service| File::new(service.reads?, session, view)).collect(),
            services,
            last_change: given.rfind(|timed| !is_request(&timed.command)).cloned(),
        }
    }
}

fn is_request(command: &Command) -> bool {
    matches!(*command.plain(), Command::Write { .. } | Command::Read { .. } | Command::Call { .. })
}

impl Server {
    fn from_server(server: &ServerView) -> Self {
        Self { id: server.id, status: server.status, is_suspected: server.suspected, disk: server.disk }
    }
}

impl File {
    fn new(file: FileId, session: &Session, view: &View) -> Option<Self> {
        let row = view.ledger.rows.iter().find(|row| row.file == file)?;
        let described = session.describe(file)?;
        let servers = |is_wanted: fn(&HolderView) -> bool| -> Vec<ServerId> {
            described.holders.iter().filter(|holder| is_wanted(holder)).map(|holder| holder.server).collect()
        };
        Some(Self {
            exists: row.verdict.is_intact() && row.verdict != Verdict::Deleted,
            is_reachable: row.is_reachable,
            leader: described.leader,
            members: servers(|holder| holder.is_member),
            holders: servers(|holder| !matches!(holder.health, CopyHealth::Missing | CopyHealth::Corrupt)),
        })
    }
}

//! Kills servers in a copy of the world. The verdicts on services, both guides and the grader all use this trial.

use litemap::LiteMap;

use super::Troubles;
use super::calls::Sample;
use crate::check::{CopyHealth, Omission, Scope};
use crate::sim::{CoordinatorId, FileId, NodeId, ServerId};
use crate::world::command::Command;
use crate::world::engine::World;
use crate::world::ledger::services::{ServiceVerdict, SinglePoint};
use crate::world::requests::CLIENT;
use crate::world::view::service::ServiceDescription;

/// A service with more servers has only one of each role killed, or up to this many if that one matters.
pub(super) const EXHAUSTIVE_LIMIT: usize = 16;

/// A copy of the world in which some servers were killed at once, and a failover has had its time. No instance is replaced.
pub struct KillTrial(World);

impl KillTrial {
    /// Whether the servers that are left still have a file's latest data.
    #[must_use]
    pub fn keeps(&self, file: FileId) -> bool {
        self.0.assessor().present_verdict(file).is_intact()
    }

    pub(super) fn troubles(mut self) -> Troubles {
        self.0.lasting_troubles(CLIENT, Sample::Short)
    }
}

/// What a server is to a service. The kills of two servers in the same role have the same result.
#[derive(PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
struct Role {
    has_instance: bool,
    is_active: bool,
    /// Whether it leads the group of the service's file, or answers its reads.
    leads_file: bool,
    is_in_sync: bool,
    copy: Option<CopyHealth>,
    can_store: bool,
    reaches_visitors: bool,
    reaches_leader: bool,
    is_suspected: bool,
    /// Each node of the coordinator is a role of its own.
    coordinator: Option<CoordinatorId>,
    /// So is each place in the list of the load balancer.
    balancer_rank: Option<usize>,
}

/// The results of the kills for one service.
pub(super) struct TriedKills {
    pub scope: Scope,
    pub single_points: Vec<SinglePoint>,
}

impl TriedKills {
    /// The verdict of a service that works now.
    pub fn verdict(&self) -> ServiceVerdict {
        if self.has_fatal_kill() { ServiceVerdict::AtRisk } else { ServiceVerdict::Up }
    }

    pub fn has_fatal_kill(&self) -> bool {
        self.single_points.iter().any(|point| point.trouble.verdict == ServiceVerdict::Down)
    }
}

/// The kills that have been tried in one world, for any of its services.
pub(super) struct KillTrials<'a> {
    world: &'a World,
    troubles: LiteMap<ServerId, Troubles>,
}

impl<'a> KillTrials<'a> {
    pub fn new(world: &'a World) -> Self {
        Self { world, troubles: LiteMap::new() }
    }

    pub fn tried_kills(&mut self, service: &ServiceDescription) -> TriedKills {
        let all = self.world.servers_of_service(&service.name);
        let mut servers = Vec::new();
        for alike in self.world.by_role(service, &all) {
            let matters = all.len() <= EXHAUSTIVE_LIMIT || self.single_point(&service.name, alike[0]).is_some();
            servers.extend(alike.into_iter().take(if matters { EXHAUSTIVE_LIMIT } else { 1 }));
        }
        servers.sort_unstable();
        let single_points = servers.iter().filter_map(|server| self.single_point(&service.name, *server)).collect();
        let mut scope = self.world.kill_scope(service);
        if servers.len() < all.len() {
            scope = scope.without(Omission::Cases("servers in the same role as a tested one".to_owned()));
        }
        TriedKills { scope, single_points }
    }

    pub fn single_point(&mut self, name: &str, server: ServerId) -> Option<SinglePoint> {
        let troubles = self.troubles.entry(server).or_insert_with(|| self.world.try_kills(&[server]).troubles());
        Some(SinglePoint { server, trouble: troubles.get(name)?.clone() })
    }
}

impl World {
    /// Kills these servers at once in a copy of the world.
    #[must_use]
    pub fn try_kills(&self, servers: &[ServerId]) -> KillTrial {
        let mut trial = self.trial();
        // A write could bring back a file that the kills destroy.
        trial.silence_writers();
        for &server in servers {
            // A kill is refused only if its server is gone already.
            trial.apply(Command::Kill { server }).ok();
        }
        trial.wait_for_failover();
        KillTrial(trial)
    }

    /// Whether any service has no load balancer, and so relies on the visitors' router, which no fault reaches.
    #[must_use]
    pub fn has_routed_service(&self) -> bool {
        self.service_names().filter_map(|name| self.describe_service(name)).any(|service| service.balancers.is_empty())
    }

    /// The parts of the services that no kill of a server reaches.
    #[must_use]
    pub fn server_kill_scope(&self) -> Scope {
        self.scope_with_router(self.has_routed_service())
    }

    /// The parts of a service that no kill of a server reaches.
    pub(super) fn kill_scope(&self, service: &ServiceDescription) -> Scope {
        self.scope_with_router(service.balancers.is_empty())
    }

    fn scope_with_router(&self, has_router: bool) -> Scope {
        let router = has_router.then_some(Omission::Router);
        let coordinator = self.settings().has_external_coordinator().then_some(Omission::Coordinator);
        router.into_iter().chain(coordinator).collect()
    }

    /// Groups the servers that have the same role.
    pub(super) fn by_role(&self, service: &ServiceDescription, servers: &[ServerId]) -> Vec<Vec<ServerId>> {
        let cluster = &self.cluster;
        let group = service.reads.and_then(|file| cluster.catalogue.group(file));
        let leader = group.and_then(|group| cluster.group_status(group)?.leader);
        let reader = group.and_then(|group| cluster.reader(group));
        let in_sync = group.map_or_default(|group| cluster.answering(group, true));
        let mut roles: Vec<(Role, Vec<ServerId>)> = Vec::new();
        for &server in servers {
            let reaches = |other: NodeId| other == server.into() || cluster.can_communicate(server.into(), other);
            let copy = |(file, group)| self.requests.health(file, cluster.copy_on_disk(server, group, file));
            let role = Role {
                has_instance: service.servers.contains(&server),
                is_active: service.active.contains(&server),
                leads_file: leader == Some(server) || reader == Some(server),
                is_in_sync: in_sync.contains(&server),
                copy: service.reads.zip(group).map(copy),
                can_store: cluster.can_store(server),
                reaches_visitors: reaches(NodeId::Client(CLIENT)),
                reaches_leader: leader.is_some_and(|leader| reaches(leader.into())),
                is_suspected: cluster.is_suspected(server),
                coordinator: cluster.settings.hosted_coordinator(server),
                balancer_rank: service.balancers.iter().position(|balancer| balancer.server == server),
            };
            match roles.iter_mut().find(|(known, _)| *known == role) {
                Some((_, alike)) => alike.push(server),
                None => roles.push((role, vec![server])),
            }
        }
        roles.into_iter().map(|(_, alike)| alike).collect()
    }
}

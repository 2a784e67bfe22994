//! What can be seen of a service and its calls.

use super::Viewer;
use crate::client::{Outcome, ReadTarget};
use crate::event::OperationKind;
use crate::replication::Copy;
use crate::sim::{FileId, GroupId, OperationId, ServerId, Span, TierId, Time};
use crate::world::requests::CLIENT;
use crate::world::requests::operations::{Operation, Source};
use crate::world::state::services::ServiceState;

/// A service's options and instances at one moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceDescription {
    /// Its ID among the files and services.
    pub id: FileId,
    /// Its name.
    pub name: String,
    /// Whether it is active–active.
    pub shares_load: bool,
    /// The number of instances that the cluster places. `None` if it keeps the servers that were listed.
    pub wanted: Option<u8>,
    /// The servers that should run it, whether they are up or not.
    pub servers: Vec<ServerId>,
    /// The tier to which it is kept.
    pub tier: Option<TierId>,
    /// The servers that take its calls now.
    pub active: Vec<ServerId>,
    /// The file that each call reads.
    pub reads: Option<FileId>,
    /// Which copy it reads.
    pub read_from: ReadTarget,
    /// The calls per second that one instance can serve, if that is limited.
    pub capacity: Option<u32>,
    /// How many calls can wait at an instance.
    pub queue: u16,
    /// Its traffic.
    pub calls_per_second: u32,
    /// The instances of its load balancer, by priority. There are none if the visitors' router spreads its calls.
    pub balancers: Vec<BalancerView>,
    /// How long its load balancer waits for a silent holder or instance, if it has one.
    pub balancer_timeout: Option<Span>,
}

/// One instance of a service's load balancer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BalancerView {
    /// Its server, which may be down.
    pub server: ServerId,
    /// Whether it is running, and believes that it holds the address. After a cut, two can.
    pub holds_address: bool,
    /// Whether the first client sends its calls here.
    pub has_visitors: bool,
    /// The instances of the service that it has in rotation.
    pub targets: Vec<ServerId>,
}

impl ServiceDescription {
    /// Whether its load balancer has a place on a server.
    #[must_use]
    pub fn has_balancer_on(&self, server: ServerId) -> bool {
        self.balancers.iter().any(|balancer| balancer.server == server)
    }

    /// Whether it has traffic, and a limit on the calls that it can serve.
    #[must_use]
    pub fn can_be_overloaded(&self) -> bool {
        self.capacity.is_some() && self.calls_per_second > 0
    }
}

/// One call to a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallView {
    /// Its operation.
    pub id: OperationId,
    /// When it began.
    pub started: Time,
    /// When and how it ended.
    pub ended: Option<(Time, Outcome)>,
    /// The server whose answer ended it.
    pub server: Option<ServerId>,
    /// The load balancer that has last forwarded it.
    pub balancer: Option<ServerId>,
    /// The read that the instance made for it.
    pub read: Option<OperationId>,
    /// When that read began.
    pub read_started: Option<Time>,
    /// The file that it returned.
    pub copy: Option<Copy>,
    /// Whether that lacks a write that was acknowledged before the read began.
    pub is_stale: bool,
}

impl Viewer<'_> {
    pub fn describe_service(&self, name: &str) -> Option<ServiceDescription> {
        let (id, group) = self.cluster.find_service(name).ok()?;
        let listed = ServiceState::new(group);
        let state = self.cluster.services.all.get(&id).unwrap_or(&listed);
        let mut servers = self.cluster.instance_servers(group);
        servers.sort_unstable();
        Some(ServiceDescription {
            id,
            name: name.to_owned(),
            shares_load: self.cluster.shares_load(group),
            wanted: state.wanted,
            servers,
            tier: self.cluster.tier(group),
            active: self.cluster.active_instances(group),
            reads: state.reads,
            read_from: state.read_from,
            capacity: state.capacity,
            queue: state.queue,
            calls_per_second: state.calls_per_second,
            balancers: self.balancer_views(group),
            balancer_timeout: self.cluster.balancer_config(id).map(|config| config.timeout),
        })
    }

    fn balancer_views(&self, group: GroupId) -> Vec<BalancerView> {
        let holders = self.cluster.address_holders(group);
        let visited = self.cluster.clients.get(CLIENT).and_then(|client| client.balancer(group));
        let view = |&server: &ServerId| BalancerView {
            server,
            holds_address: holders.contains(&server),
            has_visitors: visited == Some(server),
            targets: self.cluster.balancer(group, server).map_or_default(|balancer| balancer.targets().to_vec()),
        };
        self.cluster.balancer_servers(group).iter().map(view).collect()
    }

    pub fn call(&self, id: OperationId) -> Option<CallView> {
        self.requests
            .operations()
            .get(id)
            .filter(|call| call.kind == OperationKind::Call)
            .map(|call| self.call_view(id, call))
    }

    pub fn traffic(&self, service: FileId) -> Vec<CallView> {
        let calls = self
            .requests
            .operations()
            .iter()
            .filter(|(_, call)| call.source == Source::Traffic && call.file == service);
        calls.map(|(id, call)| self.call_view(id, call)).collect()
    }

    fn call_view(&self, id: OperationId, call: &Operation) -> CallView {
        let trail = call.call.as_deref().cloned().unwrap_or_default();
        CallView {
            id,
            started: call.started,
            ended: call.ended.clone(),
            server: trail.answered_by,
            balancer: trail.hop.map(|hop| hop.balancer),
            read: trail.read,
            read_started: trail.read.and_then(|read| Some(self.requests.operations().get(read)?.started)),
            copy: trail.copy,
            is_stale: trail.is_stale,
        }
    }
}

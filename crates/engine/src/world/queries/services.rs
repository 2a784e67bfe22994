//! Plain questions about services. Those that take a trial are in `verdict`.

use crate::sim::{FileId, MessageId, OperationId, ServerId, Span};
use crate::world::engine::World;
use crate::world::requests::operations::Source;
use crate::world::state::call_queue::CallQueue;
use crate::world::view::service::{CallView, ServiceDescription};

impl World {
    /// Describes a service; none if there is no such service.
    #[must_use]
    pub fn describe_service(&self, name: &str) -> Option<ServiceDescription> {
        self.viewer().describe_service(name)
    }

    /// The timeouts that may expire before a failed leader, instance or load balancer is replaced.
    #[must_use]
    pub fn failover_time(&self) -> Span {
        self.settings().failover_time() + self.cluster.balancer_failover_time()
    }

    /// The names of the services, in the order in which they were added.
    pub fn service_names(&self) -> impl Iterator<Item = &str> {
        self.settings().services.iter().map(|service| service.name.as_str())
    }

    /// A call that is pending or ended recently.
    #[must_use]
    pub fn call_view(&self, call: OperationId) -> Option<CallView> {
        self.viewer().call(call)
    }

    /// The pending and the latest calls of a service's traffic, oldest first. The view's operations leave them out.
    #[must_use]
    pub fn traffic(&self, service: FileId) -> Vec<CallView> {
        self.viewer().traffic(service)
    }

    /// How many calls an instance holds, including the one that it works on.
    #[must_use]
    pub fn queued_calls(&self, service: FileId, server: ServerId) -> usize {
        self.cluster.services.all.get(&service).and_then(|state| state.queues.get(&server)).map_or(0, CallQueue::len)
    }

    /// Whether a recent operation is a call of a service's traffic, or an instance's read for one.
    #[must_use]
    pub fn is_traffic(&self, operation: OperationId) -> bool {
        self.requests
            .operations()
            .get(operation)
            .is_some_and(|one| matches!(one.source, Source::Traffic | Source::ReadForTraffic))
    }

    /// Whether a message in flight belongs to such an operation.
    #[must_use]
    pub fn carries_traffic(&self, message: MessageId) -> bool {
        let answered = self.answer_in(message).map(|(operation, _)| operation);
        answered.into_iter().chain(self.operations_in(message)).any(|operation| self.is_traffic(operation))
    }

    /// Why no instance of a service takes calls now, as a clause. Unlike [`Self::service_trouble`], this tries nothing.
    #[must_use]
    pub fn service_outage(&self, name: &str) -> Option<String> {
        let (_, group) = self.cluster.find_service(name).ok()?;
        Some(self.assessor().service_outage(group)?.to_string())
    }

    /// A killed server whose instance of a service is going to start on a free one.
    #[must_use]
    pub fn awaited_replacement(&self, service: FileId) -> Option<ServerId> {
        self.planner().awaited_replacement(service)
    }

    /// The running servers that have an instance of a service, a part in its file, or another job that its calls may need.
    /// The leaders are first.
    #[must_use]
    pub fn servers_of_service(&self, name: &str) -> Vec<ServerId> {
        let Some(service) = self.describe_service(name) else { return Vec::new() };
        let group = service.reads.and_then(|file| self.cluster.catalogue.group(file));
        let leader = group.and_then(|group| self.cluster.group_status(group)?.leader);
        let has_file =
            |server: ServerId| group.is_some_and(|group| self.cluster.servers.instance(server, group).is_some());
        let mut servers: Vec<ServerId> =
            self.cluster.servers.ids().filter(|server| self.cluster.servers.is_up(*server)).collect();
        let has_instance = |server: &ServerId| service.servers.contains(server) || service.active.contains(server);
        let has_other_job = |server: &ServerId| {
            self.settings().coordinator_servers.contains(server) || service.has_balancer_on(*server)
        };
        servers.retain(|server| has_instance(server) || has_file(*server) || has_other_job(server));
        servers.sort_by_key(|server| (leader != Some(*server), !service.active.contains(server)));
        servers
    }
}

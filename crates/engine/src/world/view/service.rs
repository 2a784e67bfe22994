//! What can be seen of a service and its calls.

use super::Viewer;
use crate::client::{Outcome, ReadTarget};
use crate::event::OperationKind;
use crate::replication::Copy;
use crate::sim::{FileId, OperationId, ServerId, TierId, Time};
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
}

impl ServiceDescription {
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
        })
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
            read: trail.read,
            read_started: trail.read.and_then(|read| Some(self.requests.operations().get(read)?.started)),
            copy: trail.copy,
            is_stale: trail.is_stale,
        }
    }
}

//! Which instances of a service run, and which of them serve.

use super::ClusterState;
use crate::replication::ProtocolKind;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::command::error::CommandError;

impl ClusterState {
    pub fn find_service(&self, name: &str) -> Result<(FileId, GroupId), CommandError> {
        let file = self.catalogue.find(name).filter(|file| self.catalogue.is_service(*file));
        file.and_then(|file| Some((file, self.catalogue.group(file)?)))
            .ok_or_else(|| CommandError::NoSuchService(name.to_owned()))
    }

    pub fn shares_load(&self, group: GroupId) -> bool {
        self.catalogue.protocol(group).is_some_and(ProtocolKind::all_answer)
    }

    /// The servers of the cluster that should run a service, whether they are up or not.
    pub fn instance_servers(&self, group: GroupId) -> Vec<ServerId> {
        let assigned = self.fixed_servers(group).unwrap_or_default();
        assigned.iter().copied().filter(|server| self.servers.get(*server).is_some()).collect()
    }

    /// Whether a server would take a call, by what it knows of its role.
    pub fn takes_calls(&self, server: ServerId, group: GroupId) -> bool {
        let is_member =
            || self.servers.instance(server, group).is_some_and(|instance| instance.membership_number() > 0);
        self.servers.is_up(server)
            && if self.shares_load(group) { is_member() } else { self.claims_to_lead(server, group) }
    }

    /// The instances that the coordinator sends calls to, and that take them.
    pub fn active_instances(&self, group: GroupId) -> Vec<ServerId> {
        let mut active = self.answering(group, false);
        active.retain(|server| self.takes_calls(*server, group));
        active
    }
}

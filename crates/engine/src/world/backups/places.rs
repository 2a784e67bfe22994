//! Whether the place of a backup is up, and who can reach it.

use super::settings::BackupPlace;
use crate::sim::{NodeId, ServerId};
use crate::world::cluster::ClusterState;
use crate::world::state::server::Server;

impl BackupPlace {
    /// The servers whose links a backup shares. One without any is outside the cluster, like the clients.
    fn hosts(self, cluster: &ClusterState) -> Vec<ServerId> {
        match self {
            BackupPlace::OffSite => Vec::new(),
            BackupPlace::Zone(zone) => {
                cluster.servers.iter().filter(|(_, server)| server.zone() == zone).map(|(id, _)| id).collect()
            }
            BackupPlace::Server(host) => vec![host],
        }
    }

    pub(super) fn is_reached_by(self, cluster: &ClusterState, server: ServerId) -> bool {
        let reaches = |node: NodeId| cluster.can_communicate(server.into(), node);
        let hosts = self.hosts(cluster);
        if hosts.is_empty() {
            cluster.has_client(server) || cluster.coordinators.ids().map(NodeId::Coordinator).any(reaches)
        } else {
            hosts.contains(&server) || hosts.into_iter().map(NodeId::Server).any(reaches)
        }
    }

    /// Whether a restore, which a client carries out, can read a backup.
    pub(super) fn is_readable(self, cluster: &ClusterState) -> bool {
        let hosts = self.hosts(cluster);
        self.is_up(cluster) && (hosts.is_empty() || hosts.into_iter().any(|host| cluster.has_client(host)))
    }

    pub(super) fn is_up(self, cluster: &ClusterState) -> bool {
        match self {
            BackupPlace::OffSite => true,
            BackupPlace::Zone(zone) => !cluster.zones_without_power.contains(&zone) && !cluster.is_zone_destroyed(zone),
            BackupPlace::Server(server) => cluster.servers.get(server).is_some_and(Server::receives),
        }
    }
}

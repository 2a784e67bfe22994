//! Where the coordinator's nodes may move.

use super::Planner;
use crate::sim::{CoordinatorId, ServerId};
use crate::world::command::error::CommandError;

impl Planner<'_> {
    /// The nodes whose place differs from this list, each with its new server, if it gets one.
    pub fn coordinator_moves(
        &self,
        servers: &[ServerId],
    ) -> Result<Vec<(CoordinatorId, Option<ServerId>)>, CommandError> {
        let settings = &self.cluster.settings;
        let nodes = usize::from(settings.coordinators);
        if servers.len() > nodes {
            return Err(CommandError::TooFewNodes { nodes, servers: servers.len() });
        }
        let mut moves = Vec::new();
        for (index, node) in self.cluster.coordinators.ids().enumerate() {
            let host = servers.get(index).copied();
            if let Some(host) = host.filter(|host| servers[..index].contains(host)) {
                return Err(CommandError::SharedHost(host));
            }
            if host != settings.coordinator_host(node) {
                moves.push((node, host));
            }
        }
        for host in moves.iter().filter_map(|(_, host)| *host) {
            self.cluster.check_up(host)?;
            if !self.is_staying(host) {
                return Err(CommandError::LeavingHost(host));
            }
        }
        Ok(moves)
    }
}

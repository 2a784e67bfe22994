//! Whether a command names things that exist, and asks for what the cluster can do.

use super::ClusterState;
use crate::replication::{GroupPlacement, GroupSpec, Policy};
use crate::sim::{FileId, ServerId};
use crate::world::command::Placement;
use crate::world::command::error::{ADJUSTABLE_FILES_LIMIT, CommandError, FILES_LIMIT};
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

impl ClusterState {
    pub fn status(&self, server: ServerId) -> Result<ServerStatus, CommandError> {
        self.servers.get(server).map(Server::status).ok_or(CommandError::NoSuchServer(server))
    }

    pub fn check_up(&self, server: ServerId) -> Result<(), CommandError> {
        if self.status(server)? == ServerStatus::Up { Ok(()) } else { Err(CommandError::Down(server)) }
    }

    pub fn find_file(&self, name: &str) -> Result<FileId, CommandError> {
        let file = self.catalogue.find(name).ok_or_else(|| CommandError::NoSuchFile(name.to_owned()))?;
        self.not_a_service(file, name)
    }

    pub fn not_a_service(&self, file: FileId, name: &str) -> Result<FileId, CommandError> {
        let is_file = self.catalogue.entry(file).is_some_and(|entry| entry.placement.is_some());
        if is_file { Ok(file) } else { Err(CommandError::IsAService(name.to_owned())) }
    }

    pub fn check_new_file(&self, placement: Placement) -> Result<(), CommandError> {
        if self.catalogue.len() >= FILES_LIMIT {
            return Err(CommandError::TooManyFiles);
        }
        match placement {
            Placement::OneServer(server) => self.status(server).map(|_| ()),
            Placement::Ring { factor: 0 } => Err(CommandError::BadFactor(0)),
            Placement::Ring { .. } | Placement::EveryServer => Ok(()),
            Placement::Adjustable(_) if self.catalogue.adjustable_files().len() >= ADJUSTABLE_FILES_LIMIT => {
                Err(CommandError::TooManyAdjustableFiles)
            }
            Placement::Adjustable(first) => {
                first.named_server().map(|server| self.status(server)).transpose()?;
                self.check_new_file(placement.fixed())
            }
        }
    }

    /// Checks that a new file stays in its tier, and that there are enough servers for its protocol.
    pub fn check_spread(&self, name: &str, placement: Placement) -> Result<(), CommandError> {
        let copies = if let Placement::Ring { factor } = placement.fixed() { Some(usize::from(factor)) } else { None };
        let GroupSpec { protocol, tier, .. } = self.settings.group_of_file(name, placement);
        if let Placement::Adjustable(first) = placement.adjustable()
            && let Some(server) = first.named_server()
        {
            self.settings.tiers.check_admits(tier, server)?;
        }
        let conflict = protocol.conflict(&self.settings.policy, copies, self.server_count(tier));
        conflict.map_or(Ok(()), |(_, reason)| Err(self.tier_conflict(tier, reason)))
    }

    /// Checks that `servers` servers are enough for every leaderless file under this policy.
    pub fn check_spread_under(&self, policy: &Policy, servers: usize) -> Result<(), CommandError> {
        let of_group = |(_, spec): (_, &GroupSpec)| match spec.placement {
            GroupPlacement::Ring { factor, .. } => {
                spec.protocol.conflict(policy, Some(factor), servers).map(|(_, why)| why)
            }
            GroupPlacement::Everyone | GroupPlacement::Fixed(_) | GroupPlacement::Adjustable(_) => None,
        };
        let conflict = self.settings.conflict(policy, servers).map(|(.., why)| why);
        conflict
            .or_else(|| self.catalogue.groups().find_map(of_group))
            .map_or(Ok(()), |why| Err(CommandError::ImpossibleSetting(why)))
    }

    /// Rejects a policy that needs more acks than there are other servers, since writes would wait forever.
    pub fn check_acks(&self, policy: &Policy) -> Result<(), CommandError> {
        let acks = self.settings.replicas_needed(policy);
        let others = self.servers.count().saturating_sub(1);
        if acks > others { Err(CommandError::TooManyAcks { acks, others }) } else { Ok(()) }
    }
}

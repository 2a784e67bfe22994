//! Where the roles are shown: at the heads of the columns, or in the cells if they differ from file to file.
//!
//! Two heads have the badge only if two servers claim the same files, which is a split brain.

use replicarium_engine::sim::ServerId;

use super::Grid;
use super::column::{Column, ServerState};
use super::service::InstanceState;

impl Grid {
    pub fn leads_a_file(&self, server: ServerId) -> bool {
        match self.column(server).and_then(|column| column.role) {
            Some(role) => role.is_leader,
            None => self.files().any(|row| row.exists() && row.primary == Some(server)),
        }
    }

    /// Whether the head of a server's column has the badge.
    pub fn is_primary(&self, server: ServerId) -> bool {
        self.leads_a_file(server) && !self.has_roles_in_cells()
    }

    pub fn has_roles_in_cells(&self) -> bool {
        self.has_several_primaries() || self.has_partial_primary() || self.has_different_chains()
    }

    pub fn has_several_primaries(&self) -> bool {
        self.primaries_of_files().count() > 1
    }

    fn servers_with_roles_per_file(&self) -> impl Iterator<Item = ServerId> {
        self.columns.iter().filter(|column| column.role.is_none()).map(|column| column.id)
    }

    fn primaries_of_files(&self) -> impl Iterator<Item = ServerId> {
        self.servers_with_roles_per_file().filter(|server| self.leads_a_file(*server))
    }

    /// Whether a primary also holds a file that has none, or another file is waiting for a new one.
    fn has_partial_primary(&self) -> bool {
        let mut without_primary = self.files().filter(|row| row.primary.is_none());
        without_primary
            .any(|row| self.primaries_of_files().any(|server| row.is_failing_over || row.has_copy_on(server)))
    }

    fn has_different_chains(&self) -> bool {
        self.servers_with_roles_per_file().any(|server| self.stations(server).min() != self.stations(server).max())
    }

    /// A server's positions in the chains that another server leads.
    fn stations(&self, server: ServerId) -> impl Iterator<Item = &'static str> {
        let followed = self.files().filter(move |row| row.exists() && row.primary != Some(server));
        followed.filter_map(move |row| row.cells.iter().find(|cell| cell.server == server)?.station)
    }

    /// The word below a server's name.
    pub fn role(&self, column: &Column) -> &'static str {
        match column.state {
            ServerState::Killed => "killed",
            ServerState::Crashed if self.outage_of(column.id).is_some() => "no power",
            ServerState::Crashed => "crashed",
            ServerState::Paused => "paused",
            ServerState::CutOff => "cut off",
            ServerState::Running if column.is_leaving => "leaving",
            ServerState::Running => column.role.map_or_else(|| self.role_in_rows(column.id), |role| role.title),
        }
    }

    fn role_in_rows(&self, server: ServerId) -> &'static str {
        if self.is_primary(server) {
            self.roles.leader
        } else if !self.leads_a_file(server) && !self.files().any(|row| row.has_copy_on(server)) {
            let mut instances = self.services.iter().flat_map(|service| &service.instances);
            let has_instance = instances
                .any(|one| one.server == server && !matches!(one.state, InstanceState::Free | InstanceState::Empty));
            let has_part = self.part_rows().any(|row| row.host(server).is_some());
            if has_instance || has_part { "running" } else { "empty" }
        } else if self.has_roles_in_cells() {
            "running"
        } else {
            self.stations(server).next().unwrap_or(self.roles.follower)
        }
    }
}

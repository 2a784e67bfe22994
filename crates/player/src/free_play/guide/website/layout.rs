//! Puts each part of a design on the servers that its layout names.

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_engine::world::{BalancerView, Command, ServiceOption};
use replicarium_table::advice::Situation;
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::grid::row::FileRow;
use replicarium_table::grid::service::Service;

use crate::free_play::step::Layout;

pub(super) fn zone_of_server(server: ServerId, situation: &Situation<'_>) -> Option<ZoneId> {
    situation.view.servers.iter().find(|view| view.id == server).map(|view| view.zone)
}

pub(super) fn balancers(situation: &Situation<'_>) -> Vec<BalancerView> {
    let service = situation.grid.shown_service();
    let described = service.and_then(|service| situation.session.world().describe_service(&service.name));
    described.map_or_default(|service| service.balancers)
}

pub(super) fn balancer_servers(situation: &Situation<'_>) -> Vec<ServerId> {
    balancers(situation).iter().map(|balancer| balancer.server).collect()
}

/// The one balancer that holds the address, once the visitors know it.
pub(super) fn address_holder(situation: &Situation<'_>) -> Option<ServerId> {
    let mut holders = balancers(situation);
    holders.retain(|balancer| balancer.holds_address);
    match &holders[..] {
        [only] if only.has_visitors => Some(only.server),
        _ => None,
    }
}

impl Layout {
    /// The server with an index, if its zone has enough.
    fn server(&self, index: usize, situation: &Situation<'_>) -> Option<ServerId> {
        let zone = self.zones[index];
        let earlier = self.zones[..index].iter().filter(|other| **other == zone).count();
        let staying = situation.grid.columns.iter().filter(|column| !column.is_leaving).map(|column| column.id);
        staying.filter(|server| zone_of_server(*server, situation) == Some(zone)).nth(earlier)
    }

    pub(super) fn servers(&self, indices: &[usize], situation: &Situation<'_>) -> Vec<ServerId> {
        indices.iter().filter_map(|index| self.server(*index, situation)).collect()
    }

    /// Adds a server that it lacks. On a full page, one that it doesn't need makes room.
    pub(super) fn server_command(&self, situation: &Situation<'_>) -> Option<Command> {
        let indices = Vec::from_iter(0..self.zones.len());
        let missing = indices.iter().find(|index| self.server(**index, situation).is_none())?;
        if situation.grid.limit(&ADD_SERVER).is_none() {
            return Some(Command::AddServer { zone: Some(self.zones[*missing]) });
        }
        let mut needed = self.servers(&indices, situation);
        needed.extend(&situation.session.settings().coordinator_servers);
        let extra = situation.grid.columns.iter().rfind(|column| !needed.contains(&column.id))?;
        (!extra.is_leaving).then_some(Command::RemoveServer { server: extra.id })
    }

    pub(super) fn has_its_servers(&self, situation: &Situation<'_>) -> bool {
        (0..self.zones.len()).all(|index| self.server(index, situation).is_some())
    }

    pub(super) fn balancer_command(&self, service: &Service, situation: &Situation<'_>) -> Option<Command> {
        let servers = self.servers(self.balancers, situation);
        (balancer_servers(situation) != servers).then(|| service.with_option(ServiceOption::Balancer(servers)))
    }

    pub(super) fn coordinator_command(&self, situation: &Situation<'_>) -> Option<Command> {
        let servers = self.servers(self.coordinator, situation);
        (situation.session.settings().coordinator_servers != servers).then_some(Command::PlaceCoordinator { servers })
    }

    pub(super) fn instance_command(&self, service: &Service, situation: &Situation<'_>) -> Option<Command> {
        let wanted = self.servers(self.instances, situation);
        let present = situation.session.world().describe_service(&service.name)?.servers;
        let count = u8::try_from(present.len()).ok()?;
        if let Some(missing) = wanted.iter().find(|server| !present.contains(server)) {
            return Some(service.with_instances(count + 1, Some(*missing)));
        }
        let extra = present.iter().find(|server| !wanted.contains(server))?;
        Some(service.with_instances(count - 1, Some(*extra)))
    }

    pub(super) fn is_led_by_its_primary(&self, row: &FileRow, situation: &Situation<'_>) -> bool {
        row.primary == self.server(self.primary, situation)
    }

    /// None also while that server is still catching up.
    pub(super) fn primary_command(&self, row: &FileRow, situation: &Situation<'_>) -> Option<Command> {
        let server = self.server(self.primary, situation)?;
        let is_ready = row.holders.contains(&server) && row.in_sync.contains(&server);
        (is_ready && row.primary.is_some_and(|primary| primary != server)).then_some(Command::Promote { server })
    }
}

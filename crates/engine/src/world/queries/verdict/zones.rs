//! Which zones a service can't do without. The trial is that of a server, with all servers of the zone killed at once.

use std::collections::BTreeSet;

use litemap::LiteMap;

use super::Troubles;
use super::kills::{EXHAUSTIVE_LIMIT, KillTrials};
use crate::sim::{ServerId, ZoneId};
use crate::world::engine::World;
use crate::world::ledger::services::CriticalZone;
use crate::world::view::service::ServiceDescription;

/// The results of losing each zone, for one service.
pub(super) struct TriedZones {
    pub critical: Vec<CriticalZone>,
    /// Whether any zone has several of the service's servers, so that its loss says more than the single kills.
    pub has_shared_zone: bool,
}

/// The losses of zones that have been tried in one world, for any of its services.
pub(super) struct ZoneTrials<'a> {
    world: &'a World,
    troubles: LiteMap<ZoneId, Troubles>,
}

impl<'a> ZoneTrials<'a> {
    pub fn new(world: &'a World) -> Self {
        Self { world, troubles: LiteMap::new() }
    }

    pub fn tried_zones(&mut self, service: &ServiceDescription, kills: &mut KillTrials<'_>) -> TriedZones {
        let mut tried = TriedZones { critical: Vec::new(), has_shared_zone: false };
        let involved = self.world.servers_of_service(&service.name);
        let roles = self.world.by_role(service, &involved);
        // A large service needs only one harmless trial for all zones that have the same roles.
        let mut harmless: BTreeSet<Vec<usize>> = BTreeSet::new();
        for (zone, servers) in self.servers_by_zone(&involved) {
            tried.has_shared_zone |= servers.len() > 1;
            let count_in_zone = |alike: &Vec<ServerId>| servers.iter().filter(|server| alike.contains(server)).count();
            let role_counts: Vec<usize> = roles.iter().map(count_in_zone).collect();
            if involved.len() > EXHAUSTIVE_LIMIT && harmless.contains(&role_counts) {
                continue;
            }
            let trouble = match servers[..] {
                [only] => kills.single_point(&service.name, only).map(|point| point.trouble),
                _ => self.troubles_without(zone).get(&service.name).cloned(),
            };
            if let Some(trouble) = trouble {
                tried.critical.push(CriticalZone { zone, servers, trouble });
            } else {
                harmless.insert(role_counts);
            }
        }
        tried
    }

    fn servers_by_zone(&self, involved: &[ServerId]) -> LiteMap<ZoneId, Vec<ServerId>> {
        let mut zones: LiteMap<ZoneId, Vec<ServerId>> = LiteMap::new();
        for (id, server) in self.world.cluster.servers.iter().filter(|(id, _)| involved.contains(id)) {
            zones.entry(server.zone()).or_default().push(id);
        }
        zones
    }

    fn troubles_without(&mut self, zone: ZoneId) -> &Troubles {
        let world = self.world;
        self.troubles
            .entry(zone)
            .or_insert_with(|| world.try_kills(&world.cluster.servers_of(zone, |_| true)).troubles())
    }
}

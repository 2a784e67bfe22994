//! The simulated machines, and the plain facts about them. The parts read them through `&ClusterState`.
//!
//! Its methods change nothing, and only `World` has mutable access to its fields.

mod balancers;
mod checks;
mod disks;
mod elections;
mod idleness;
pub(crate) mod leaders;
mod protocols;
mod servers;
mod services;
mod tiers;

use std::collections::BTreeSet;
use std::sync::Arc;

use super::network::FaultyNetwork;
use super::settings::WorldSettings;
use super::state::catalogue::Catalogue;
use super::state::clients::Clients;
use super::state::coordinators::Coordinators;
use super::state::forcings::Forcings;
use super::state::servers::Servers;
use super::state::services::Services;
use crate::sim::{Streams, ZoneId};

#[derive(Clone, Debug)]
pub(crate) struct ClusterState {
    pub settings: Arc<WorldSettings>,
    pub network: FaultyNetwork,
    pub servers: Servers,
    pub coordinators: Coordinators,
    pub clients: Clients,
    pub catalogue: Catalogue,
    pub services: Services,
    /// No server starts in these zones.
    pub zones_without_power: BTreeSet<ZoneId>,
    pub forcings: Forcings,
}

impl ClusterState {
    /// A cluster without any node.
    pub fn new(settings: WorldSettings, streams: Streams) -> Self {
        Self {
            network: FaultyNetwork::new(settings.network, streams),
            settings: Arc::new(settings),
            servers: Servers::new(),
            coordinators: Coordinators::default(),
            clients: Clients::default(),
            catalogue: Catalogue::default(),
            services: Services::default(),
            zones_without_power: BTreeSet::new(),
            forcings: Forcings::default(),
        }
    }
}

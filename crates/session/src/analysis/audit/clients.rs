//! Chooses the clients that probe the cluster after a fault: one representative, plus each that differs from the rest.

use replicarium_engine::client::ClientSettings;
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{ClientId, NodeId};
use replicarium_engine::world::World;

/// The maximum number of clients that are tested separately in one case.
pub(super) const SEPARATE_LIMIT: usize = 10;

/// A client that probes the cluster.
#[derive(Clone, Debug)]
pub(crate) struct ProbeClient {
    pub(super) client: ClientId,
    /// Whether its results apply to no other client, because one of its links is cut, it has a site of its own, or it
    /// can't find a primary that the others remember.
    pub(super) is_separate: bool,
}

impl ProbeClient {
    pub(crate) fn new(world: &World, client: ClientId) -> Self {
        let description = world.settings().policy.description();
        let has_zone =
            world.settings().clients.get(usize::from(client.0).wrapping_sub(1)).is_some_and(|own| own.zone.is_some());
        let asks_nearest = description.has(Property::AnswersLocally) || (!description.has_leader() && has_zone);
        let has_own_site = asks_nearest && world.clients().nth(1).is_some();
        Self { client, is_separate: has_own_site || world.cuts_of(NodeId::Client(client)) > 0 }
    }

    pub(super) fn settings<'a>(&self, world: &'a World) -> Option<&'a ClientSettings> {
        world.settings().clients.get(usize::from(self.client.0).checked_sub(1)?)
    }
}

/// The first client that stands for others, then the separate ones, starting with those that a fault hit.
pub(super) fn probe_clients(world: &World, hit: &[ClientId]) -> Vec<ProbeClient> {
    let (mut separate, alike): (Vec<ProbeClient>, Vec<ProbeClient>) =
        world.clients().map(|client| ProbeClient::new(world, client)).partition(|prober| prober.is_separate);
    separate.sort_by_key(|prober| !hit.contains(&prober.client));
    if let Some((first, others)) = alike.split_first() {
        let uninformed = others.iter().filter(|prober| world.lacks_route_of(prober.client, first.client));
        separate.extend(
            uninformed.take(SEPARATE_LIMIT).map(|prober| ProbeClient { client: prober.client, is_separate: true }),
        );
    }
    separate.truncate(SEPARATE_LIMIT);
    alike.into_iter().take(1).chain(separate).collect()
}

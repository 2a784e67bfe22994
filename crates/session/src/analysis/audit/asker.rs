//! Chooses the clients that probe the cluster after a fault: one representative, plus each client with a cut link.

use replicarium_engine::client::ClientSettings;
use replicarium_engine::sim::{ClientId, NodeId};
use replicarium_engine::world::World;

/// The maximum number of clients with cut links that are tested in one case.
pub(super) const CUT_OFF_LIMIT: usize = 10;

/// A client that probes the cluster.
#[derive(Clone, Debug)]
pub(crate) struct ProbeClient {
    pub(super) client: ClientId,
    /// Whether one of its links is cut, so that its results apply to no other client.
    pub(super) has_cut_link: bool,
}

impl ProbeClient {
    pub(crate) fn new(world: &World, client: ClientId) -> Self {
        let has_cut_link = world.cuts_of(NodeId::Client(client)) > 0;
        Self { client, has_cut_link }
    }

    pub(super) fn settings<'a>(&self, world: &'a World) -> Option<&'a ClientSettings> {
        world.settings().clients.get(usize::from(self.client.0).checked_sub(1)?)
    }
}

/// The first client with no cut links, then the clients with cut links, starting with those that a fault hit.
pub(super) fn probe_clients(world: &World, hit: &[ClientId]) -> Vec<ProbeClient> {
    let (mut cut_off, whole): (Vec<ProbeClient>, Vec<ProbeClient>) =
        world.clients().map(|client| ProbeClient::new(world, client)).partition(|asker| asker.has_cut_link);
    cut_off.sort_by_key(|asker| !hit.contains(&asker.client));
    cut_off.truncate(CUT_OFF_LIMIT);
    whole.into_iter().take(1).chain(cut_off).collect()
}

//! The operating system closes the connections of a crashed process, so its peers need no timeout to notice.

use crate::replication::Input;
use crate::sim::ServerId;
use crate::world::engine::World;
use crate::world::state::due::Due;

impl World {
    /// The peers notice after a round trip, when the last messages of the process have usually arrived.
    pub(super) fn close_connections(&mut self, peer: ServerId) {
        if self.cluster.settings.policy.control.notice_disconnects {
            let at = self.now + self.cluster.settings.timing().round_trips(1);
            for server in self.cluster.servers.ids().filter(|server| *server != peer) {
                self.queue.push(at, Due::Disconnected { server, peer });
            }
        }
    }

    pub(crate) fn on_disconnected(&mut self, id: ServerId, peer: ServerId) {
        if self.cluster.can_receive(peer.into()) || self.cluster.network.is_cut(peer.into(), id.into()) {
            return;
        }
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        if server.runs_or_defers(|| Due::Disconnected { server: id, peer }) {
            self.with_all_instances(id, || Input::Disconnected(peer));
        }
    }
}

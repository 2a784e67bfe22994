//! A node of the coordinator that runs on a server stops and starts with it.
//!
//! A node that forgot its votes could let two leaders be elected. So one that has lost its disk stays down until a
//! majority of the others runs, from which it can copy the state, or until an operator restores it. Either way it gets
//! back what it had, and then catches up like any other node.

use std::sync::Arc;

use crate::event::EventKind;
use crate::replication::Coordinator;
use crate::sim::{CoordinatorId, ServerId};
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::state::coordinators::HostFault;

impl World {
    /// A node takes its state along, unless its server is down. Then it is like one that has lost its disk.
    pub(super) fn place_coordinator(&mut self, servers: Vec<ServerId>) -> Result<(), CommandError> {
        let moves = self.planner().coordinator_moves(&servers)?;
        Arc::make_mut(&mut self.cluster.settings).coordinator_servers = servers;
        for (index, &(node, server)) in moves.iter().enumerate() {
            let event = EventKind::CoordinatorMoved { node, server };
            if index == 0 {
                self.emit_as_cause(event);
            } else {
                self.emit(event);
            }
            if self.cluster.coordinators.host_fault(node).is_some() {
                self.cluster.coordinators.on_host_fault(node, HostFault::DiskLost);
            }
        }
        let place = |host: ServerId| Some((host.into(), self.cluster.servers.get(host)?.zone()));
        let places: Vec<_> = moves.iter().map(|(node, host)| ((*node).into(), host.and_then(place))).collect();
        let losses = self.cluster.network.relocate(self.now, &places);
        self.emit_all(losses);
        let timing = self.cluster.settings.timing();
        self.with_coordinators(|node, _, _| node.set_timing(timing));
        self.start_hosted_nodes();
        Ok(())
    }

    pub(super) fn stop_hosted_node(&mut self, server: ServerId, fault: HostFault) {
        let Some(node) = self.cluster.settings.hosted_coordinator(server) else { return };
        let was_running = self.cluster.coordinators.status(node) == Some(true);
        if was_running {
            self.cluster.coordinators.crash(node);
            self.emit(EventKind::CoordinatorCrashed { node });
        }
        if was_running || fault == HostFault::DiskLost {
            self.cluster.coordinators.on_host_fault(node, fault);
        }
    }

    /// Starts the nodes that are down only because of their servers, as far as they can start.
    pub(super) fn start_hosted_nodes(&mut self) {
        let cause = self.log.cause();
        while let Some(node) = self.startable_node() {
            self.start_coordinator_node(node);
            self.log.set_cause(cause);
        }
    }

    fn startable_node(&self) -> Option<CoordinatorId> {
        let coordinators = &self.cluster.coordinators;
        let has_state = |node| match coordinators.host_fault(node) {
            Some(HostFault::Stopped) => true,
            Some(HostFault::DiskLost) => coordinators.have_majority(),
            None => false,
        };
        coordinators.ids().find(|node| has_state(*node) && self.cluster.stopped_host(*node).is_none())
    }

    pub(super) fn start_coordinator_node(&mut self, node: CoordinatorId) {
        self.cluster.coordinators.restart(node);
        self.emit_as_cause(EventKind::CoordinatorRestarted { node });
        self.with_coordinator(node, Coordinator::on_start);
    }
}

//! The coordinator's nodes, each of which can crash and restart.

use litemap::LiteMap;

use crate::replication::Coordinator;
use crate::replication::coordinator::CoordinatorOut;
use crate::sim::CoordinatorId;

/// What a node's server has done to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum HostFault {
    Stopped,
    DiskLost,
}

#[derive(Clone, Debug)]
struct CoordinatorNode {
    state: Coordinator,
    is_up: bool,
    start: u32,
    /// None while it runs, and after a crash of its own.
    host_fault: Option<HostFault>,
}

/// All nodes of the coordinator. There may be none if no group is managed.
#[derive(Clone, Debug, Default)]
pub(crate) struct Coordinators {
    nodes: LiteMap<CoordinatorId, CoordinatorNode>,
    /// A reusable buffer, empty between inputs.
    out: CoordinatorOut,
}

impl Coordinators {
    /// Adds a running node.
    pub fn add(&mut self, id: CoordinatorId, state: Coordinator) {
        self.nodes.insert(id, CoordinatorNode { state, is_up: true, start: 1, host_fault: None });
    }

    pub fn ids(&self) -> impl Iterator<Item = CoordinatorId> + '_ {
        self.nodes.keys().copied()
    }

    pub fn get(&self, id: CoordinatorId) -> Option<&Coordinator> {
        self.nodes.get(&id).map(|node| &node.state)
    }

    /// Whether a node is running. `None` if it doesn't exist.
    pub fn status(&self, id: CoordinatorId) -> Option<bool> {
        self.nodes.get(&id).map(|node| node.is_up)
    }

    /// The running nodes.
    pub fn running(&self) -> impl Iterator<Item = CoordinatorId> + '_ {
        self.nodes.iter().filter(|(_, node)| node.is_up).map(|(id, _)| *id)
    }

    /// Whether a majority is running, which is needed for any decision.
    pub fn have_majority(&self) -> bool {
        2 * self.running().count() > self.nodes.len()
    }

    /// Whether enough nodes are running to agree that a primary is down.
    pub fn have_quorum(&self, quorum: usize) -> bool {
        self.running().count() >= quorum.min(self.nodes.len())
    }

    /// Whether a node is running and has not restarted since `start`.
    pub fn runs_since(&self, id: CoordinatorId, start: u32) -> bool {
        self.nodes.get(&id).is_some_and(|node| node.is_up && node.start == start)
    }

    /// Gives a node an input, if the node exists. Returns its effects, in a buffer to pass to `recycle`, and its start
    /// count.
    pub fn step(
        &mut self,
        id: CoordinatorId,
        input: impl FnOnce(&mut Coordinator, &mut CoordinatorOut),
    ) -> Option<(CoordinatorOut, u32)> {
        let node = self.nodes.get_mut(&id)?;
        let mut out = core::mem::take(&mut self.out);
        input(&mut node.state, &mut out);
        if !node.is_up {
            // A node that is down keeps an operator's changes for its restart, but has no effects.
            out.effects.clear();
        }
        Some((out, node.start))
    }

    /// Takes back the emptied buffer.
    pub fn recycle(&mut self, out: CoordinatorOut) {
        self.out = out;
    }

    /// A node stops; its disk is kept.
    pub fn crash(&mut self, id: CoordinatorId) {
        if let Some(node) = self.nodes.get_mut(&id) {
            node.is_up = false;
            node.state.on_crash();
        }
    }

    pub fn host_fault(&self, id: CoordinatorId) -> Option<HostFault> {
        self.nodes.get(&id)?.host_fault
    }

    /// Records why a node that has stopped is down.
    pub fn on_host_fault(&mut self, id: CoordinatorId, fault: HostFault) {
        if let Some(node) = self.nodes.get_mut(&id) {
            node.host_fault = node.host_fault.max(Some(fault));
        }
    }

    /// Marks a node as running again. The caller must then call its `on_start`.
    pub fn restart(&mut self, id: CoordinatorId) {
        if let Some(node) = self.nodes.get_mut(&id) {
            node.is_up = true;
            node.start += 1;
            node.host_fault = None;
        }
    }

    /// The node with the latest decision, even if it is down. Ties go to one that is up and leads. Leadership alone is
    /// not enough, because a partitioned leader may not know that it was replaced.
    pub fn best_informed(&self) -> Option<&Coordinator> {
        let rank = |(id, node): &(&CoordinatorId, &CoordinatorNode)| {
            let leads = node.is_up && node.state.leads();
            (node.state.decision_number(), leads, node.is_up, core::cmp::Reverse(**id))
        };
        self.nodes.iter().max_by_key(rank).map(|(_, node)| &node.state)
    }

    /// Each node, with whether it is up and whether it leads.
    pub fn statuses(&self) -> impl Iterator<Item = (CoordinatorId, bool, bool)> {
        self.nodes.iter().map(|(id, node)| (*id, node.is_up, node.is_up && node.state.leads()))
    }
}

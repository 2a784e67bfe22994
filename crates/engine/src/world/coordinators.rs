//! The nodes of the coordinator, of which each can stop and start again.

use std::collections::BTreeMap;

use super::view::CoordinatorNodeView;
use crate::replication::Coordinator;
use crate::replication::coordinator::CoordinatorOut;
use crate::sim::CoordinatorId;

/// A node and whether it runs.
#[derive(Clone, Debug)]
struct Node {
    state: Coordinator,
    is_up: bool,
    start: u32,
}

/// All nodes of the coordinator; there is none where nobody has to manage any group.
#[derive(Clone, Debug, Default)]
pub(super) struct Coordinators {
    nodes: BTreeMap<CoordinatorId, Node>,
    /// Empty between two inputs; kept so that not every input needs new memory.
    out: CoordinatorOut,
}

impl Coordinators {
    /// Adds a node that runs from the beginning.
    pub fn add(&mut self, id: CoordinatorId, state: Coordinator) {
        self.nodes.insert(id, Node { state, is_up: true, start: 1 });
    }

    pub fn ids(&self) -> impl Iterator<Item = CoordinatorId> + '_ {
        self.nodes.keys().copied()
    }

    pub fn get(&self, id: CoordinatorId) -> Option<&Coordinator> {
        self.nodes.get(&id).map(|node| &node.state)
    }

    /// Whether there is such a node, and if so whether it runs.
    pub fn status(&self, id: CoordinatorId) -> Option<bool> {
        self.nodes.get(&id).map(|node| node.is_up)
    }

    /// The nodes that run.
    pub fn running(&self) -> impl Iterator<Item = CoordinatorId> + '_ {
        self.nodes.iter().filter(|(_, node)| node.is_up).map(|(id, _)| *id)
    }

    /// Whether a majority of them runs, so that they can decide anything.
    pub fn have_majority(&self) -> bool {
        2 * self.running().count() > self.nodes.len()
    }

    /// Whether a node runs, and has done so since this start.
    pub fn runs_since(&self, id: CoordinatorId, start: u32) -> bool {
        self.nodes.get(&id).is_some_and(|node| node.is_up && node.start == start)
    }

    /// Lets a node work, if there is such a one; returns what it asks for, which is to be given back, and the number of its
    /// last start.
    pub fn let_work(
        &mut self,
        id: CoordinatorId,
        input: impl FnOnce(&mut Coordinator, &mut CoordinatorOut),
    ) -> Option<(CoordinatorOut, u32)> {
        let node = self.nodes.get_mut(&id)?;
        let mut out = core::mem::take(&mut self.out);
        input(&mut node.state, &mut out);
        if !node.is_up {
            // What those who run the cluster tell a node that is down, it finds when it starts.
            out.effects.clear();
        }
        Some((out, node.start))
    }

    /// Takes back the memory of what was carried out.
    pub fn give_back(&mut self, out: CoordinatorOut) {
        self.out = out;
    }

    /// A node stops; its disk is kept.
    pub fn crash(&mut self, id: CoordinatorId) {
        if let Some(node) = self.nodes.get_mut(&id) {
            node.is_up = false;
            node.state.on_crash();
        }
    }

    /// A node runs again, and is to be told so.
    pub fn restart(&mut self, id: CoordinatorId) {
        if let Some(node) = self.nodes.get_mut(&id) {
            node.is_up = true;
            node.start += 1;
        }
    }

    /// The node that knows best: the one with the last decision, be it down by now; of equals one that is up and leads. A
    /// leader that is cut off from the others may not know yet that it is none.
    pub fn best_informed(&self) -> Option<&Coordinator> {
        let rank = |(id, node): &(&CoordinatorId, &Node)| {
            let leads = node.is_up && node.state.leads();
            (node.state.decision_number(), leads, node.is_up, core::cmp::Reverse(**id))
        };
        self.nodes.iter().max_by_key(rank).map(|(_, node)| &node.state)
    }

    /// What is shown of each node.
    pub fn views(&self) -> Vec<CoordinatorNodeView> {
        let view = |(id, node): (&CoordinatorId, &Node)| CoordinatorNodeView {
            id: *id,
            is_up: node.is_up,
            leads: node.is_up && node.state.leads(),
        };
        self.nodes.iter().map(view).collect()
    }
}

//! Commands that cut, heal and degrade links.

use std::collections::BTreeSet;

use crate::event::{Direction, EventKind, LossReason};
use crate::sim::{LinkQuality, MessageId, NodeId};
use crate::world::command::Command;
use crate::world::command::error::{CommandError, check_slow_factor};
use crate::world::engine::World;

impl World {
    pub(super) fn apply_to_network(&mut self, command: Command) -> Result<(), CommandError> {
        match command {
            Command::CutLink { first, second } => self.cut_link(first, second),
            Command::CutOneWay { from, to } => self.cut_one_way(from, to),
            Command::HealLink { first, second } => self.heal_link(first, second),
            Command::Partition { side, direction } => self.partition(side, direction),
            Command::SetLink { from, to, both_ways, quality } => self.set_link(from, to, both_ways, quality),
            _ => self.heal_all(),
        }
    }

    fn cut_link(&mut self, first: NodeId, second: NodeId) -> Result<(), CommandError> {
        self.check_link(first, second)?;
        if self.is_cut_by_command(first, second) && self.is_cut_by_command(second, first) {
            return Err(CommandError::AlreadyCut { first, second });
        }
        self.emit_as_cause(EventKind::LinkCut { first, second });
        self.lose(&[(first, second), (second, first)]);
        Ok(())
    }

    fn cut_one_way(&mut self, from: NodeId, to: NodeId) -> Result<(), CommandError> {
        self.check_link(from, to)?;
        if self.is_cut_by_command(from, to) {
            return Err(CommandError::AlreadyCutOneWay { from, to });
        }
        self.emit_as_cause(EventKind::LinkCutOneWay { from, to });
        self.lose(&[(from, to)]);
        Ok(())
    }

    fn partition(&mut self, side: Vec<NodeId>, direction: Direction) -> Result<(), CommandError> {
        if let Some(unknown) = side.iter().find(|node| !self.cluster.network.has(**node)) {
            return Err(CommandError::NoSuchNode(*unknown));
        }
        let inside: BTreeSet<NodeId> = side.iter().copied().collect();
        let outside: Vec<NodeId> = self.cluster.network.nodes().filter(|node| !inside.contains(node)).collect();
        if inside.is_empty() || outside.is_empty() {
            return Err(CommandError::OneSided);
        }
        self.emit_as_cause(EventKind::Partitioned { side, direction });
        let mut cuts = Vec::new();
        for one in &inside {
            for other in &outside {
                if direction != Direction::Into {
                    cuts.push((*one, *other));
                }
                if direction != Direction::OutOf {
                    cuts.push((*other, *one));
                }
            }
        }
        self.lose(&cuts);
        Ok(())
    }

    fn is_cut_by_command(&self, from: NodeId, to: NodeId) -> bool {
        self.cluster.network.is_cut(from, to) && !self.inherited_cuts.contains_key(&(from, to))
    }

    /// A server that is cut off from every other node is cut off from a new one too, until any of its links is healed.
    pub(super) fn keep_isolated(&mut self, new: NodeId) {
        let is_isolated = |server: &NodeId| {
            let mut others = self.cluster.network.nodes().filter(|node| node != server && *node != new);
            others.all(|node| self.cluster.network.is_cut(*server, node) && self.cluster.network.is_cut(node, *server))
        };
        let isolated: Vec<NodeId> = self.cluster.servers.ids().map(NodeId::Server).filter(is_isolated).collect();
        for server in isolated {
            let cuts = [(server, new), (new, server)];
            self.lose(&cuts);
            self.inherited_cuts.extend(cuts.map(|cut| (cut, server)));
        }
    }

    fn end_isolation(&mut self, node: NodeId) {
        for ((from, to), _) in self.inherited_cuts.iter().filter(|(_, isolated)| **isolated == node) {
            self.cluster.network.heal(*from, *to);
        }
        self.inherited_cuts.retain(|_, isolated| *isolated != node);
    }

    fn lose(&mut self, cuts: &[(NodeId, NodeId)]) {
        for (from, to) in cuts {
            self.inherited_cuts.remove(&(*from, *to));
            let lost = self.cluster.network.cut(*from, *to, self.now);
            self.emit_lost(&lost);
        }
    }

    fn heal_link(&mut self, first: NodeId, second: NodeId) -> Result<(), CommandError> {
        self.check_link(first, second)?;
        let is_healthy = |from, to| {
            !self.cluster.network.is_cut(from, to) && self.cluster.network.quality(from, to) == LinkQuality::default()
        };
        if is_healthy(first, second) && is_healthy(second, first) {
            return Err(CommandError::NotCut { first, second });
        }
        for (from, to) in [(first, second), (second, first)] {
            self.end_isolation(from);
            self.cluster.network.heal(from, to);
            self.cluster.network.set_quality(from, to, LinkQuality::default());
        }
        self.emit_as_cause(EventKind::LinkHealed { first, second });
        Ok(())
    }

    fn heal_all(&mut self) -> Result<(), CommandError> {
        let cuts: Vec<(NodeId, NodeId)> = self.cluster.network.cuts().collect();
        let bad: Vec<(NodeId, NodeId)> = self.cluster.network.qualities().map(|(link, _)| link).collect();
        if cuts.is_empty() && bad.is_empty() {
            return Err(CommandError::NothingToHeal);
        }
        for (from, to) in cuts {
            self.cluster.network.heal(from, to);
        }
        self.inherited_cuts.clear();
        for (from, to) in bad {
            self.cluster.network.set_quality(from, to, LinkQuality::default());
        }
        self.emit_as_cause(EventKind::AllHealed);
        Ok(())
    }

    fn set_link(
        &mut self,
        from: NodeId,
        to: NodeId,
        both_ways: bool,
        quality: LinkQuality,
    ) -> Result<(), CommandError> {
        self.check_link(from, to)?;
        check_slow_factor(quality.slow_factor)?;
        let rates = [quality.loss_per_mille, quality.duplicate_per_mille, quality.reorder_per_mille];
        if let Some(rate) = rates.into_iter().find(|rate| *rate > 1_000) {
            return Err(CommandError::BadRate(rate));
        }
        self.cluster.network.set_quality(from, to, quality);
        if both_ways {
            self.cluster.network.set_quality(to, from, quality);
        }
        self.emit_as_cause(EventKind::LinkChanged { from, to, both_ways, quality });
        Ok(())
    }

    fn check_link(&self, first: NodeId, second: NodeId) -> Result<(), CommandError> {
        if self.cluster.network.is_connected(first, second) {
            Ok(())
        } else {
            Err(CommandError::NoSuchLink { first, second })
        }
    }

    pub(super) fn drop_message(
        &mut self,
        from: NodeId,
        to: NodeId,
        message: Option<MessageId>,
    ) -> Result<(), CommandError> {
        self.check_link(from, to)?;
        let on_link =
            self.cluster.network.flights().filter(|flight| (flight.from, flight.to, flight.lost) == (from, to, None));
        let found = on_link
            .map(|flight| (flight.id, flight.message.cargo))
            .find(|(id, _)| message.is_none_or(|wanted| wanted == *id));
        if found.is_none() && message.is_some() {
            return Err(CommandError::NotInFlight { from, to });
        }
        self.emit_as_cause(EventKind::DropAsked { from, to });
        match found {
            Some((message, cargo)) => {
                self.cluster.network.drop_message(message, self.now);
                self.emit(EventKind::MessageLost { message, from, to, cargo, reason: LossReason::Dropped });
            }
            None => self.pending_drops.push((from, to)),
        }
        Ok(())
    }
}

//! The network's faults: cut links, degraded links and dropped messages.
//!
//! - Only this part changes a link. Others can read the [`Network`].
//! - A refused command changes nothing.
//! - Each message that a fault loses is reported once, when the fault strikes it or when it is sent.
//! - A cut that a new server has inherited ends with the isolation that it comes from.
//! - A command about a server's links also applies to the node of the coordinator that runs on it.

use core::ops::Deref;
use std::collections::{BTreeMap, BTreeSet};

use super::command::error::{CommandError, check_slow_factor};
use super::state::envelope::Envelope;
use crate::event::{Direction, EventKind, LossReason};
use crate::sim::{Flight, LinkQuality, MessageId, Network, NetworkSettings, NodeId, Sent, Span, Streams, Time, ZoneId};

/// One direction of a link: its sender, and its receiver.
type Link = (NodeId, NodeId);

/// What a command has done to the network.
pub(crate) struct LinkChange {
    pub event: EventKind,
    /// An event for each message that it has lost.
    pub losses: Vec<EventKind>,
}

impl From<EventKind> for LinkChange {
    fn from(event: EventKind) -> Self {
        Self { event, losses: Vec::new() }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct FaultyNetwork {
    /// An envelope is boxed, because it is large and a flight moves several times.
    network: Network<Box<Envelope>>,
    /// The cuts that no command has asked for, each with the isolated server that it comes from.
    inherited_cuts: BTreeMap<Link, NodeId>,
    /// The nodes that a partition has separated from all others.
    partitioned: BTreeSet<NodeId>,
    /// The links that lose their next message.
    pending_drops: Vec<Link>,
    /// The node of the coordinator that runs on each server that has one.
    residents: BTreeMap<NodeId, NodeId>,
}

/// All that a command can change in the network.
#[derive(Debug, PartialEq, Eq)]
struct Faults {
    cuts: Vec<Link>,
    qualities: Vec<(Link, LinkQuality)>,
    inherited_cuts: BTreeMap<Link, NodeId>,
    partitioned: BTreeSet<NodeId>,
    pending_drops: usize,
    lost_messages: usize,
}

impl Deref for FaultyNetwork {
    type Target = Network<Box<Envelope>>;

    fn deref(&self) -> &Self::Target {
        &self.network
    }
}

impl FaultyNetwork {
    pub fn new(settings: NetworkSettings, streams: Streams) -> Self {
        Self {
            network: Network::new(settings, streams),
            inherited_cuts: BTreeMap::new(),
            partitioned: BTreeSet::new(),
            pending_drops: Vec::new(),
            residents: BTreeMap::new(),
        }
    }

    pub fn add(&mut self, node: NodeId, zone: Option<ZoneId>) {
        self.network.add(node, zone);
    }

    /// Adds a node that runs on a server in this zone.
    pub fn add_resident(&mut self, node: NodeId, host: NodeId, zone: ZoneId) {
        self.network.add(node, Some(zone));
        self.residents.insert(host, node);
    }

    /// Moves each node to a server in a zone, or else outside all zones. It gets the links of its new place, and its
    /// messages in flight are lost. Returns an event for each of those.
    pub fn relocate(&mut self, now: Time, places: &[(NodeId, Option<(NodeId, ZoneId)>)]) -> Vec<EventKind> {
        let mut losses = Vec::new();
        for &(node, _) in places {
            losses.extend(self.remove(node, now));
            self.residents.retain(|_, resident| *resident != node);
            self.inherited_cuts.retain(|(from, to), _| *from != node && *to != node);
            self.partitioned.remove(&node);
        }
        for &(node, place) in places {
            if let Some((host, zone)) = place {
                self.add_resident(node, host, zone);
                self.copy_links(now, host, node);
            } else {
                self.add(node, None);
                losses.extend(self.keep_isolated(now, node));
            }
        }
        losses
    }

    fn copy_links(&mut self, now: Time, host: NodeId, node: NodeId) {
        for other in self.nodes().filter(|other| ![host, node].contains(other)).collect::<Vec<_>>() {
            for (model, (from, to)) in [((host, other), (node, other)), ((other, host), (other, node))] {
                if self.is_cut(model.0, model.1) {
                    self.network.cut(from, to, now);
                }
                let quality = self.quality(model.0, model.1);
                self.network.set_quality(from, to, quality);
                if let Some(isolated) = self.inherited_cuts.get(&model).copied() {
                    self.inherited_cuts.insert((from, to), isolated);
                }
            }
        }
    }

    fn with_resident(&self, node: NodeId) -> impl Iterator<Item = NodeId> + Clone + use<> {
        core::iter::once(node).chain(self.residents.get(&node).copied())
    }

    /// One direction of a link, and the same for the nodes that run on its ends.
    fn shared_links(&self, from: NodeId, to: NodeId) -> Vec<Link> {
        let receivers = self.with_resident(to);
        let links = self.with_resident(from).flat_map(|from| receivers.clone().map(move |to| (from, to)));
        links.filter(|(from, to)| from != to).collect()
    }

    fn shared_links_both_ways(&self, first: NodeId, second: NodeId) -> Vec<Link> {
        [self.shared_links(first, second), self.shared_links(second, first)].concat()
    }

    /// Returns an event for each message to or from the node.
    pub fn remove(&mut self, node: NodeId, now: Time) -> Vec<EventKind> {
        let lost = self.network.remove(node, now);
        self.losses(&lost)
    }

    pub fn send(&mut self, now: Time, (from, to): Link, size_bytes: u64, envelope: Box<Envelope>) -> Option<Sent> {
        let send = if envelope.packet.brings_data() { Network::send_update } else { Network::send };
        send(&mut self.network, now, from, to, size_bytes, envelope)
    }

    /// Loses a message that was just sent, if a fault is waiting for it. Returns why it will not arrive.
    pub fn intercept(&mut self, now: Time, link: Link, sent: &Sent) -> Option<LossReason> {
        if let Some(by_cut) = sent.lost_by_cut {
            return Some(if by_cut { LossReason::LinkCut } else { LossReason::BadLink });
        }
        let place = self.pending_drops.iter().position(|pending| *pending == link)?;
        self.pending_drops.remove(place);
        let half_way = now + Span::from_micros(sent.arrives.since(now).as_micros() / 2);
        self.network.drop_message(sent.id, half_way);
        Some(LossReason::Dropped)
    }

    /// Draws the delays and losses between two nodes as at the start of the run.
    pub fn restart_streams(&mut self, first: NodeId, second: NodeId) {
        self.network.restart_streams(first, second);
        self.network.restart_streams(second, first);
    }

    pub fn arrive(&mut self, message: MessageId) -> Option<Flight<Box<Envelope>>> {
        self.network.arrive(message)
    }

    /// Carries out a command. A debug build checks the module's invariants.
    pub fn change(
        &mut self,
        command: impl FnOnce(&mut Self) -> Result<LinkChange, CommandError>,
    ) -> Result<LinkChange, CommandError> {
        let before = cfg!(debug_assertions).then(|| self.faults());
        let result = command(self);
        if let Some(before) = before {
            self.assert_invariants(&before, result.as_ref().ok());
        }
        result
    }

    fn faults(&self) -> Faults {
        Faults {
            cuts: self.cuts().collect(),
            qualities: self.qualities().collect(),
            inherited_cuts: self.inherited_cuts.clone(),
            partitioned: self.partitioned.clone(),
            pending_drops: self.pending_drops.len(),
            lost_messages: self.flights().filter(|flight| flight.lost.is_some()).count(),
        }
    }

    fn assert_invariants(&self, before: &Faults, change: Option<&LinkChange>) {
        let after = self.faults();
        let Some(change) = change else {
            debug_assert_eq!(*before, after, "a refused command changes nothing");
            return;
        };
        debug_assert_eq!(
            before.lost_messages + change.losses.len(),
            after.lost_messages,
            "each lost message is reported once"
        );
        debug_assert!(
            before
                .inherited_cuts
                .iter()
                .all(|((from, to), isolated)| self.partitioned.contains(isolated) || !self.is_cut(*from, *to)),
            "an inherited cut ends with its isolation"
        );
    }

    pub fn cut_link(&mut self, now: Time, first: NodeId, second: NodeId) -> Result<LinkChange, CommandError> {
        self.check_link(first, second)?;
        if self.is_cut_by_command(first, second) && self.is_cut_by_command(second, first) {
            return Err(CommandError::AlreadyCut { first, second });
        }
        let losses = self.cut_all(now, &self.shared_links_both_ways(first, second));
        Ok(LinkChange { event: EventKind::LinkCut { first, second }, losses })
    }

    pub fn cut_one_way(&mut self, now: Time, from: NodeId, to: NodeId) -> Result<LinkChange, CommandError> {
        self.check_link(from, to)?;
        if self.is_cut_by_command(from, to) {
            return Err(CommandError::AlreadyCutOneWay { from, to });
        }
        let losses = self.cut_all(now, &self.shared_links(from, to));
        Ok(LinkChange { event: EventKind::LinkCutOneWay { from, to }, losses })
    }

    pub fn partition(
        &mut self,
        now: Time,
        side: Vec<NodeId>,
        direction: Direction,
    ) -> Result<LinkChange, CommandError> {
        if let Some(unknown) = side.iter().find(|node| !self.has(**node)) {
            return Err(CommandError::NoSuchNode(*unknown));
        }
        let inside: BTreeSet<NodeId> = side.iter().flat_map(|node| self.with_resident(*node)).collect();
        let outside: Vec<NodeId> = self.nodes().filter(|node| !inside.contains(node)).collect();
        if inside.is_empty() || outside.is_empty() {
            return Err(CommandError::OneSided);
        }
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
        let losses = self.cut_all(now, &cuts);
        let is_isolated = |node: &NodeId| {
            let mut others = self.nodes().filter(|other| self.with_resident(*node).all(|own| own != *other));
            others.all(|other| self.is_cut(*node, other) && self.is_cut(other, *node))
        };
        let isolated: Vec<NodeId> = self.nodes().filter(is_isolated).collect();
        self.partitioned.extend(isolated);
        Ok(LinkChange { event: EventKind::Partitioned { side, direction }, losses })
    }

    /// A server that a partition has isolated is cut off from a new one too, until any of its links is healed.
    pub fn keep_isolated(&mut self, now: Time, new: NodeId) -> Vec<EventKind> {
        let is_isolated = |node: &NodeId| matches!(node, NodeId::Server(_)) && self.partitioned.contains(node);
        let mut losses = Vec::new();
        for server in self.nodes().filter(is_isolated).collect::<Vec<_>>() {
            let cuts = self.shared_links_both_ways(server, new);
            losses.extend(self.cut_all(now, &cuts));
            self.inherited_cuts.extend(cuts.into_iter().map(|cut| (cut, server)));
        }
        losses
    }

    pub fn heal_link(&mut self, first: NodeId, second: NodeId) -> Result<LinkChange, CommandError> {
        self.check_link(first, second)?;
        if self.is_healthy(first, second) && self.is_healthy(second, first) {
            return Err(CommandError::NotCut { first, second });
        }
        for (from, to) in self.shared_links_both_ways(first, second) {
            self.end_isolation(from);
            self.network.heal(from, to);
            self.network.set_quality(from, to, LinkQuality::default());
        }
        Ok(EventKind::LinkHealed { first, second }.into())
    }

    pub fn heal_all(&mut self) -> Result<LinkChange, CommandError> {
        let faulty: Vec<Link> = self.cuts().chain(self.qualities().map(|(link, _)| link)).collect();
        if faulty.is_empty() {
            return Err(CommandError::NothingToHeal);
        }
        for (from, to) in faulty {
            self.network.heal(from, to);
            self.network.set_quality(from, to, LinkQuality::default());
        }
        self.inherited_cuts.clear();
        self.partitioned.clear();
        Ok(EventKind::AllHealed.into())
    }

    pub fn set_link(
        &mut self,
        (from, to): Link,
        both_ways: bool,
        quality: LinkQuality,
    ) -> Result<LinkChange, CommandError> {
        self.check_link(from, to)?;
        check_slow_factor(quality.slow_factor)?;
        let rates = [quality.loss_per_mille, quality.duplicate_per_mille, quality.reorder_per_mille];
        if let Some(rate) = rates.into_iter().find(|rate| *rate > 1_000) {
            return Err(CommandError::BadRate(rate));
        }
        let links = if both_ways { self.shared_links_both_ways(from, to) } else { self.shared_links(from, to) };
        for (from, to) in links {
            self.network.set_quality(from, to, quality);
        }
        Ok(EventKind::LinkChanged { from, to, both_ways, quality }.into())
    }

    pub fn drop_message(
        &mut self,
        now: Time,
        (from, to): Link,
        message: Option<MessageId>,
    ) -> Result<LinkChange, CommandError> {
        self.check_link(from, to)?;
        let on_link = self.flights().filter(|flight| (flight.from, flight.to, flight.lost) == (from, to, None));
        let found = on_link
            .map(|flight| (flight.id, flight.message.cargo))
            .find(|(id, _)| message.is_none_or(|wanted| wanted == *id));
        let mut change = LinkChange::from(EventKind::DropAsked { from, to });
        match found {
            Some((message, cargo)) => {
                self.network.drop_message(message, now);
                change.losses.push(EventKind::MessageLost { message, from, to, cargo, reason: LossReason::Dropped });
            }
            None if message.is_some() => return Err(CommandError::NotInFlight { from, to }),
            None => self.pending_drops.push((from, to)),
        }
        Ok(change)
    }

    pub fn is_healthy(&self, from: NodeId, to: NodeId) -> bool {
        !self.is_cut(from, to) && self.quality(from, to) == LinkQuality::default()
    }

    fn check_link(&self, first: NodeId, second: NodeId) -> Result<(), CommandError> {
        if self.is_connected(first, second) { Ok(()) } else { Err(CommandError::NoSuchLink { first, second }) }
    }

    fn is_cut_by_command(&self, from: NodeId, to: NodeId) -> bool {
        self.is_cut(from, to) && !self.inherited_cuts.contains_key(&(from, to))
    }

    fn end_isolation(&mut self, node: NodeId) {
        for ((from, to), _) in self.inherited_cuts.iter().filter(|(_, isolated)| **isolated == node) {
            self.network.heal(*from, *to);
        }
        self.inherited_cuts.retain(|_, isolated| *isolated != node);
        self.partitioned.remove(&node);
    }

    fn cut_all(&mut self, now: Time, cuts: &[Link]) -> Vec<EventKind> {
        let mut losses = Vec::new();
        for (from, to) in cuts {
            self.inherited_cuts.remove(&(*from, *to));
            let lost = self.network.cut(*from, *to, now);
            losses.extend(self.losses(&lost));
        }
        losses
    }

    fn losses(&self, lost: &[MessageId]) -> Vec<EventKind> {
        let event = |flight: &Flight<Box<Envelope>>| EventKind::MessageLost {
            message: flight.id,
            from: flight.from,
            to: flight.to,
            cargo: flight.message.cargo,
            reason: LossReason::LinkCut,
        };
        self.flights().filter(|flight| lost.contains(&flight.id)).map(event).collect()
    }
}

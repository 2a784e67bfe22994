//! The coordinator: it detects failures, names primaries, keeps the in-sync sets, and has copies made anew.
//!
//! It is the external configuration master of the primary–backup family (chain replication, van Renesse and
//! Schneider 2004, §3; Kafka's controller with its in-sync sets). It is one node, and then a single point of
//! failure itself: without it every primary works on, but nobody replaces a failed one. Or it is three
//! nodes, of which a majority decides (see `consensus`).
//!
//! **States** of a node: it leads (and has a `Controller`, which does the work), or it follows. **Messages**:
//! heartbeats in; prepare out and promise in, which ends the leadership of every earlier epoch at the promising
//! server; memberships out; leases out.
//!
//! **Promises**: at most one primary per group and epoch; a primary is chosen from the in-sync set only,
//! unless the disks of all in-sync servers are known to be lost or an operator insists; with manual failover nobody but
//! an operator names another primary than the one there was, except that one that is to go hands over; a server learns of a
//! decision only once a majority of the nodes has it on disk, and so does who watches. When no in-sync disk is left,
//! it waits for every server that may still have the group's data and names the most up-to-date; with `unclean_election` it
//! names the most up-to-date of those that answer. **Does not promise** progress while too few of those servers, or no
//! majority of its own nodes, answer.

mod cluster;
mod configuration;
mod consensus;
mod controller;
mod failure_detection;
mod manager;
mod membership_index;
mod note;
mod placement;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub use note::{CoordinatorNote, FailoverReason};

use self::cluster::Cluster;
use self::configuration::{Configuration, ServerPlace};
use self::consensus::Consensus;
use self::controller::Controller;
use self::manager::{LeaseRequest, Manager};
use self::membership_index::MembershipIndex;
use super::{
    ClientMessage, ControlMessage, Decisions, Directive, Epoch, Failover, GroupSpec, Incarnation, Membership, Policy,
    RingSettings, Timing,
};
use crate::sim::{CoordinatorId, GroupId, NodeId, ServerId, Span, Time, ZoneId};
use crate::sort::InsertAll as _;

/// What a node of the coordinator asks the world to do.
#[derive(Clone, Debug)]
pub enum CoordinatorEffect {
    /// Send a message, about a group or about the whole server.
    Send {
        /// To whom.
        to: NodeId,
        /// The group that it is about, if it is about one.
        group: Option<GroupId>,
        /// What.
        message: ControlMessage,
    },
    /// Answer a client.
    Answer {
        /// The client.
        client: NodeId,
        /// What.
        message: ClientMessage,
    },
    /// Call `Coordinator::on_timer` after a while.
    SetTimer {
        /// How long from now.
        after: Span,
    },
    /// Something happened that people want to know.
    Tell {
        /// The group that it is about, if it is about one.
        group: Option<GroupId>,
        /// What.
        note: CoordinatorNote,
    },
}

/// What a node of the coordinator has asked for while it handled one input.
#[derive(Clone, Debug, Default)]
pub struct CoordinatorOut {
    /// The effects, in order.
    pub effects: Vec<CoordinatorEffect>,
}

impl CoordinatorOut {
    fn send(&mut self, to: impl Into<NodeId>, group: Option<GroupId>, message: ControlMessage) {
        self.effects.push(CoordinatorEffect::Send { to: to.into(), group, message });
    }

    fn tell(&mut self, group: Option<GroupId>, note: CoordinatorNote) {
        self.effects.push(CoordinatorEffect::Tell { group, note });
    }
}

/// One node of the coordinator.
#[derive(Clone, Debug)]
pub struct Coordinator {
    configuration: Configuration,
    consensus: Consensus,
    controller: Option<Controller>,
    /// Which decision about a group servers may hear of once it is made for good.
    unpublished: BTreeMap<GroupId, u64>,
    /// The decisions of which it was told, or was told by an earlier leader, who is in sync.
    told: Arc<MembershipIndex>,
    /// The decisions that servers were last told of.
    published: Arc<MembershipIndex>,
    askers: BTreeMap<GroupId, BTreeSet<NodeId>>,
}

impl Coordinator {
    /// Node `id` of a coordinator of `node_count` nodes. The first node leads at first.
    #[must_use]
    pub fn new(
        id: CoordinatorId,
        node_count: u8,
        policy: Policy,
        ring: RingSettings,
        servers: impl IntoIterator<Item = (ServerId, ZoneId)>,
    ) -> Self {
        let servers =
            servers.into_iter().map(|(server, zone)| (server, ServerPlace { zone, draining: false })).insert_all();
        let timing = Timing::of_heartbeats(policy.control.heartbeat_every);
        let configuration = Configuration { policy, timing, ring, servers, groups: BTreeMap::new() };
        let node = Self {
            configuration,
            consensus: Consensus::new(id, node_count),
            controller: None,
            unpublished: BTreeMap::new(),
            told: Arc::default(),
            published: Arc::default(),
            askers: BTreeMap::new(),
        };
        node.with_timing(timing)
    }

    /// The same node, with timers that also allow for the cluster's links and disks.
    pub(crate) fn with_timing(mut self, timing: Timing) -> Self {
        self.configuration.timing = timing;
        self.consensus.unit = timing.coordinator_unit();
        self
    }

    /// Whether it could name a primary, but waits for a replica that may have more of what was acknowledged.
    pub(crate) fn defers_failover(&self) -> bool {
        self.controller.as_ref().is_some_and(|controller| controller.manager().defers_failover())
    }

    /// The last decision about a group that this node knows to be made for good.
    #[must_use]
    pub fn membership(&self, group: GroupId) -> Option<&Arc<Membership>> {
        self.consensus.decided().memberships.get(&group)
    }

    /// The server to which it sends the clients that read a group: the primary, or the tail of a chain.
    #[must_use]
    pub fn reader(&self, group: GroupId) -> Option<ServerId> {
        let membership = self.membership(group).filter(|_| !self.is_electing(group))?;
        if self.configuration.reads_at_tail(group) { membership.tail() } else { membership.primary }
    }

    /// All groups that it has decided about.
    pub fn groups(&self) -> impl Iterator<Item = (GroupId, &Arc<Membership>)> + '_ {
        self.consensus.decided().memberships.iter().map(|(group, membership)| (*group, membership))
    }

    /// How many decisions were made up to the last one that this node knows to be made for good: of two nodes the one
    /// with the higher number knows all that the other knows.
    #[must_use]
    pub fn decision_number(&self) -> u64 {
        self.consensus.decided().number
    }

    /// Whether the server is to be taken out once no group needs it.
    #[must_use]
    pub fn is_draining(&self, server: ServerId) -> bool {
        self.configuration.servers.get(&server).is_some_and(|place| place.draining)
    }

    /// Whether this node leads.
    #[must_use]
    pub fn leads(&self) -> bool {
        self.controller.is_some()
    }

    /// The servers that it suspects; a node that doesn't lead suspects nobody.
    pub fn suspects(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.controller.iter().flat_map(Controller::suspects)
    }

    /// Whether it looks for a new primary of the group.
    #[must_use]
    pub fn is_electing(&self, group: GroupId) -> bool {
        self.controller.as_ref().is_some_and(|controller| controller.manager().is_electing(group))
    }

    /// Whether nobody takes the place of the group's primary until an operator names a server.
    #[must_use]
    pub fn waits_for_operator(&self, group: GroupId) -> bool {
        self.controller.as_ref().is_some_and(|controller| controller.manager().waits_for_operator(group))
    }

    /// The node starts, for the first time or again, with what is on its disk.
    pub(crate) fn on_start(&mut self, now: Time, out: &mut CoordinatorOut) {
        self.on_crash();
        if self.consensus.on_start(now, out) {
            self.lead(now, out);
        }
        out.effects.push(CoordinatorEffect::SetTimer { after: self.tick() });
    }

    /// The node crashes: what is not on its disk is gone, and it decides nothing while it is down.
    pub(crate) fn on_crash(&mut self) {
        self.controller = None;
        self.unpublished.clear();
        self.askers.clear();
    }

    /// A server was added; it is let in when its first heartbeat comes.
    pub(crate) fn add_server(&mut self, now: Time, server: ServerId, zone: ZoneId, out: &mut CoordinatorOut) {
        self.configuration.servers.insert(server, ServerPlace { zone, draining: false });
        self.with_controller(out, |controller, configuration, out| {
            controller.add_server(configuration, now, server, out);
        });
    }

    /// A server is to be taken out once no group needs it.
    pub(crate) fn drain_server(&mut self, now: Time, server: ServerId, out: &mut CoordinatorOut) {
        if let Some(place) = self.configuration.servers.get_mut(&server) {
            place.draining = true;
        }
        self.with_controller(out, |controller, configuration, out| controller.on_configured(configuration, now, out));
    }

    /// A server is gone for good.
    pub(crate) fn remove_server(&mut self, now: Time, server: ServerId, out: &mut CoordinatorOut) {
        self.configuration.servers.remove(&server);
        self.with_controller(out, |controller, configuration, out| {
            controller.remove_server(configuration, now, server, out);
        });
    }

    /// A group was made; its first members are what its placement says.
    pub(crate) fn add_group(&mut self, now: Time, group: GroupId, spec: GroupSpec, out: &mut CoordinatorOut) {
        self.configuration.groups.insert(group, spec);
        self.with_controller(out, |controller, configuration, _| controller.add_group(configuration, now, group));
    }

    /// An operator has changed the policy. With automatic failover nobody waits for the operator any more.
    pub(crate) fn set_policy(&mut self, now: Time, policy: &Policy, out: &mut CoordinatorOut) {
        self.configuration.policy = *policy;
        if policy.control.failover == Failover::Automatic {
            self.manage(now, out, Manager::end_waiting);
        }
    }

    /// An operator wants this server to be primary of the group, whatever it lacks.
    pub(crate) fn promote(&mut self, now: Time, main: GroupId, server: ServerId, out: &mut CoordinatorOut) {
        self.manage(now, out, |manager, cluster, out| manager.promote(cluster, main, server, out));
    }

    /// Time passed.
    pub(crate) fn on_timer(&mut self, now: Time, out: &mut CoordinatorOut) {
        if self.consensus.on_timer(now, out) {
            self.lead(now, out);
        }
        self.with_controller(out, |controller, configuration, out| controller.on_timer(configuration, now, out));
        out.effects.push(CoordinatorEffect::SetTimer { after: self.tick() });
    }

    /// A client asks who the primary of a group is; it is told again whenever that changes.
    pub(crate) fn on_question(&mut self, client: NodeId, group: GroupId, out: &mut CoordinatorOut) {
        self.askers.entry(group).or_default().insert(client);
        self.tell_client(client, group, out);
    }

    /// A message arrived.
    pub(crate) fn on_message(
        &mut self,
        now: Time,
        from: NodeId,
        group: Option<GroupId>,
        message: ControlMessage,
        out: &mut CoordinatorOut,
    ) {
        match (from, group, message) {
            (NodeId::Coordinator(node), _, ControlMessage::Consensus(message)) => {
                let led = self.consensus.leads();
                if self.consensus.on_message(now, node, message, out) {
                    self.lead(now, out);
                } else if led && !self.consensus.leads() {
                    self.controller = None;
                    self.unpublished.clear();
                }
                self.publish_decided(out);
            }
            (NodeId::Server(server), _, ControlMessage::Heartbeat { incarnation, memberships, clock }) => {
                let missed = self.published.sum(server) != memberships;
                let request = LeaseRequest {
                    server,
                    clock,
                    is_confirmed: self.consensus.is_confirmed(now),
                    is_up_to_date: !missed,
                    is_replaced: self.is_replaced(server),
                };
                self.with_controller(out, |controller, configuration, out| {
                    controller.on_heartbeat(configuration, now, incarnation, request, out);
                });
                if missed && self.consensus.leads() {
                    self.tell_again(now, server, incarnation, out);
                }
            }
            (NodeId::Server(server), Some(group), ControlMessage::Report(report)) => {
                self.manage(now, out, |manager, cluster, out| manager.on_report(cluster, server, group, report, out));
            }
            // Nobody sends these to a coordinator, or in that way.
            (
                _,
                _,
                ControlMessage::Consensus(_)
                | ControlMessage::Heartbeat { .. }
                | ControlMessage::Report(_)
                | ControlMessage::Lease { .. }
                | ControlMessage::PartIn { .. }
                | ControlMessage::Directive(_),
            ) => {}
        }
    }

    /// Whether another server was named in the place of this primary, and that is not yet made for good: it is told to
    /// both at once, and by then the old one must have no lease.
    fn is_replaced(&self, server: ServerId) -> bool {
        let leads = |decisions: &Decisions, group: &GroupId| {
            decisions.memberships.get(group).is_some_and(|membership| membership.primary == Some(server))
        };
        let (decided, accepted) = (self.consensus.decided(), self.consensus.accepted());
        self.unpublished.keys().any(|group| leads(decided, group) && !leads(accepted, group))
    }

    fn tick(&self) -> Span {
        Span::from_micros(self.configuration.policy.control.heartbeat_every.as_micros() / 2)
    }

    fn lead(&mut self, now: Time, out: &mut CoordinatorOut) {
        let decided = self.consensus.accepted().clone();
        self.told = Arc::new(MembershipIndex::new(self.consensus.decided()));
        out.tell(None, CoordinatorNote::CoordinatorElected { term: self.consensus.term() });
        self.controller = Some(Controller::new(&self.configuration, now, &decided.memberships));
        // What an earlier leader decided for good may never have reached its servers.
        self.unpublished = decided.memberships.keys().map(|group| (*group, decided.number)).insert_all();
        self.with_controller(out, |controller, configuration, out| {
            controller.resume(configuration, now, out);
        });
        self.consensus.propose_again(out);
        self.publish_decided(out);
    }

    /// Lets the manager of the groups work, if this node leads, and proposes what it has decided.
    fn manage(
        &mut self,
        now: Time,
        out: &mut CoordinatorOut,
        work: impl FnOnce(&mut Manager, Cluster<'_>, &mut CoordinatorOut),
    ) {
        self.with_controller(out, |controller, configuration, out| {
            controller.manage(configuration, now, |manager, cluster| work(manager, cluster, out));
        });
    }

    /// Lets the controller work, if this node leads, and proposes what it has decided.
    fn with_controller(
        &mut self,
        out: &mut CoordinatorOut,
        work: impl FnOnce(&mut Controller, &Configuration, &mut CoordinatorOut),
    ) {
        let Some(controller) = &mut self.controller else { return };
        work(controller, &self.configuration, out);
        let changed = controller.take_changed();
        if changed.is_empty() {
            return;
        }
        let mut decisions = (**self.consensus.accepted()).clone();
        decisions.number += 1;
        for group in changed {
            if let Some(membership) = controller.manager().membership(group) {
                decisions.memberships.insert(group, Arc::new(membership.clone()));
                self.unpublished.insert(group, decisions.number);
            }
        }
        self.consensus.propose(Arc::new(decisions), out);
        self.publish_decided(out);
    }

    /// Tells the servers what is decided for good by now.
    fn publish_decided(&mut self, out: &mut CoordinatorOut) {
        let decided = Arc::clone(self.consensus.decided());
        if !self.consensus.leads() {
            return;
        }
        self.tell_who_is_in_sync(&decided, out);
        let ready: Vec<GroupId> =
            self.unpublished.iter().filter(|(_, number)| **number <= decided.number).map(|(group, _)| *group).collect();
        if ready.is_empty() {
            return;
        }
        Arc::make_mut(&mut self.published).follow(&decided, self.unpublished.keys().copied());
        let suspects: BTreeSet<ServerId> = self.suspects().collect();
        for group in ready {
            self.unpublished.remove(&group);
            let Some(membership) = decided.memberships.get(&group) else { continue };
            if let Some(controller) = &mut self.controller {
                controller.on_decided(group, membership);
            }
            let members = membership.in_sync.union(&membership.joining).filter(|server| !suspects.contains(server));
            for server in members {
                out.send(*server, Some(group), new_membership(membership));
            }
            for client in self.askers.get(&group).cloned().unwrap_or_default() {
                self.tell_client(client, group, out);
            }
        }
    }

    /// A leader that was cut off may take servers for in sync that never are: only what is decided for good is told.
    fn tell_who_is_in_sync(&mut self, decided: &Arc<Decisions>, out: &mut CoordinatorOut) {
        let told = Arc::clone(self.told.decisions());
        if told.number == decided.number {
            return;
        }
        // Whatever was decided since then is unpublished still.
        for group in self.unpublished.keys() {
            let Some(membership) = decided.memberships.get(group) else { continue };
            let before = told.memberships.get(group);
            let is_told = before.is_some_and(|before| {
                Arc::ptr_eq(before, membership)
                    || (before.epoch == membership.epoch && before.in_sync == membership.in_sync)
            });
            // At the very beginning of a group everybody is.
            if !is_told && (before.is_some() || membership.epoch > Epoch(1)) {
                out.tell(Some(*group), CoordinatorNote::InSync(membership.in_sync.iter().copied().collect()));
            }
        }
        Arc::make_mut(&mut self.told).follow(decided, self.unpublished.keys().copied());
    }

    /// A server follows other memberships than it should: it gets all of its own again.
    fn tell_again(&self, now: Time, server: ServerId, incarnation: Incarnation, out: &mut CoordinatorOut) {
        let decided = self.consensus.decided();
        debug_assert!(Arc::ptr_eq(decided, self.told.decisions()), "a leader has told what is decided");
        let electing = self
            .controller
            .iter()
            .flat_map(|controller| controller.manager().electing())
            .filter(|group| decided.memberships.contains_key(group));
        let keeps: BTreeSet<GroupId> = self.told.groups_of(server).chain(electing).collect();
        for group in &keeps {
            if let Some(membership) = decided.memberships.get(group).filter(|_| !self.is_electing(*group)) {
                out.send(server, Some(*group), new_membership(membership));
            }
        }
        // What is dropped is gone, so that only who knows all may say what is not needed; and a server that is
        // to have a part again keeps what it has.
        let Some(controller) = self.controller.as_ref().filter(|_| self.consensus.knows_all(now)) else { return };
        let wanted = controller.wanted_of(&self.configuration, server);
        let others =
            wanted.into_iter().filter(|group| decided.memberships.contains_key(group) && !keeps.contains(group));
        let groups = keeps.iter().copied().chain(others).collect();
        let membership = self.told.newest();
        out.send(server, None, ControlMessage::PartIn { groups, membership, incarnation });
    }

    fn tell_client(&self, client: NodeId, group: GroupId, out: &mut CoordinatorOut) {
        let membership = self.membership(group);
        let primary = membership.and_then(|membership| membership.primary).filter(|_| !self.is_electing(group));
        let members = membership.map(|membership| membership.in_sync.iter().copied().collect()).unwrap_or_default();
        let message = ClientMessage::PrimaryIs { group, primary, reader: self.reader(group), members };
        out.effects.push(CoordinatorEffect::Answer { client, message });
    }
}

/// The message that tells a member what is decided.
fn new_membership(membership: &Arc<Membership>) -> ControlMessage {
    ControlMessage::Directive(Directive::NewMembership(Arc::clone(membership)))
}

//! The coordinator: it detects failures, appoints primaries, maintains the in-sync sets, and has lost copies recreated.
//!
//! It is the external configuration master of the primary–backup family (chain replication, van Renesse and Schneider
//! 2004, §3; Kafka's controller with its in-sync sets). With one node it is itself a single point of failure: while it
//! is down the primaries keep working, but a failed one is not replaced. With several nodes, a majority decides (see
//! `consensus`), and they may also have to agree that a primary is down (see `suspicion_quorum`).
//!
//! **States** of a node: leader (with a `Controller`, which does the work) or follower. **Messages**: it receives
//! heartbeats and sends memberships and leases. It also sends prepare and receives promise, after which the promising
//! server rejects every earlier epoch.
//!
//! **Promises**: at most one primary per group and epoch. A primary is chosen only from the in-sync set, unless all
//! in-sync disks are known to be lost or an operator forces it. With manual failover only an operator appoints a
//! different primary, except that a leaving primary hands over. Servers and observers learn of a decision only once a
//! majority of the nodes has it on disk. When no in-sync disk is left, it waits for every server that may still have
//! the group's data and appoints the most up-to-date; with `unclean_election` it appoints the most up-to-date of those
//! that answer. **Does not promise** progress while too few of those servers, or no majority of its own nodes, answer.

mod cluster;
mod configuration;
mod consensus;
mod controller;
mod failure_detection;
mod manager;
mod membership_index;
mod note;
mod placement;
mod resending;
mod suspicion_quorum;
#[cfg(test)]
mod tests;

use core::ops::Range;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

pub use note::{CoordinatorNote, FailoverReason};

use self::cluster::Cluster;
use self::configuration::{Configuration, ServerConfig};
use self::consensus::Consensus;
use self::controller::Controller;
use self::manager::{LeaseRequest, Manager};
use self::membership_index::MembershipIndex;
use self::resending::Resending;
use self::suspicion_quorum::{Assessment, Observation, SuspicionQuorum};
use super::{
    ClientMessage, ConsensusMessage, ControlMessage, Decisions, Directive, Epoch, Failover, GroupPlacement, GroupSpec,
    Incarnation, Membership, Policy, RingSettings, Timing,
};
use crate::sim::{CoordinatorId, GroupId, NodeId, ServerId, Span, Time, ZoneId};

/// An effect that a coordinator node asks the simulation to perform.
#[derive(Clone, Debug)]
pub enum CoordinatorEffect {
    /// Send a message, about a group or about the whole server.
    Send {
        /// The recipient.
        to: NodeId,
        /// The group concerned, if any.
        group: Option<GroupId>,
        /// The message.
        message: ControlMessage,
    },
    /// Answer a client.
    Answer {
        /// The client.
        client: NodeId,
        /// The answer.
        message: ClientMessage,
    },
    /// Call `Coordinator::on_timer` after a while.
    SetTimer {
        /// The delay.
        after: Span,
    },
    /// Report an event to observers.
    Tell {
        /// The group concerned, if any.
        group: Option<GroupId>,
        /// The event.
        note: CoordinatorNote,
    },
}

/// The effects that a coordinator node produced while handling one input.
#[derive(Clone, Debug, Default)]
pub struct CoordinatorOut {
    /// The effects, in order.
    pub effects: Vec<CoordinatorEffect>,
}

impl CoordinatorOut {
    fn send(&mut self, to: impl Into<NodeId>, group: Option<GroupId>, message: ControlMessage) {
        self.effects.push(CoordinatorEffect::Send { to: to.into(), group, message });
    }

    fn note(&mut self, group: Option<GroupId>, note: CoordinatorNote) {
        self.effects.push(CoordinatorEffect::Tell { group, note });
    }
}

/// One node of the coordinator.
#[derive(Clone, Debug)]
pub struct Coordinator {
    configuration: Configuration,
    consensus: Consensus,
    controller: Option<Controller>,
    suspicion_quorum: Option<SuspicionQuorum>,
    /// For each changed group, the decision to publish once it is committed.
    unpublished: BTreeMap<GroupId, u64>,
    /// The decisions whose in-sync sets this or an earlier leader has reported to observers.
    reported: Arc<MembershipIndex>,
    /// The decisions last sent to the servers.
    published: Arc<MembershipIndex>,
    resending: Resending,
    subscribers: BTreeMap<GroupId, BTreeSet<NodeId>>,
}

impl Coordinator {
    /// Node `id` of a coordinator of `node_count` nodes. The first node is the initial leader.
    #[must_use]
    pub fn new(
        id: CoordinatorId,
        node_count: u8,
        policy: Policy,
        ring: RingSettings,
        servers: impl IntoIterator<Item = (ServerId, ZoneId)>,
    ) -> Self {
        let servers = servers.into_iter().map(|(server, zone)| (server, ServerConfig::new(zone))).collect();
        let timing = Timing::from_heartbeats(policy.control.heartbeat_every);
        let configuration =
            Configuration { policy, timing, ring, servers, groups: BTreeMap::new(), health_checked: BTreeSet::new() };
        let node = Self {
            configuration,
            consensus: Consensus::new(id, node_count),
            controller: None,
            suspicion_quorum: None,
            unpublished: BTreeMap::new(),
            reported: Arc::default(),
            published: Arc::default(),
            resending: Resending::default(),
            subscribers: BTreeMap::new(),
        };
        node.with_timing(timing)
    }

    /// Sets timers that also allow for the cluster's links and disks.
    pub(crate) fn with_timing(mut self, timing: Timing) -> Self {
        self.set_timing(timing);
        self
    }

    pub(crate) fn set_timing(&mut self, timing: Timing) {
        self.configuration.timing = timing;
        self.consensus.unit = timing.coordinator_unit();
    }

    /// Whether it could elect a primary, but waits for a replica that may have more acknowledged updates.
    pub(crate) fn defers_failover(&self) -> bool {
        self.controller.as_ref().is_some_and(|controller| controller.manager().defers_failover())
    }

    /// The group's latest membership that this node knows to be committed.
    #[must_use]
    pub fn membership(&self, group: GroupId) -> Option<&Arc<Membership>> {
        self.consensus.decided().memberships.get(&group)
    }

    /// The server that clients should read from: the primary, or the tail of a chain.
    #[must_use]
    pub fn reader(&self, group: GroupId) -> Option<ServerId> {
        if self.is_electing(group) {
            return None;
        }
        let membership = self.membership(group)?;
        if self.configuration.reads_at_tail(group) { membership.tail() } else { membership.primary }
    }

    /// All groups with a committed membership.
    pub fn groups(&self) -> impl Iterator<Item = (GroupId, &Arc<Membership>)> + '_ {
        self.consensus.decided().memberships.iter().map(|(group, membership)| (*group, membership))
    }

    /// The number of the last decision that this node knows to be committed. Of two nodes, the one with the higher
    /// number knows everything that the other does.
    #[must_use]
    pub fn decision_number(&self) -> u64 {
        self.consensus.decided().number
    }

    /// Whether the server will be removed once no group needs it.
    #[must_use]
    pub fn is_draining(&self, server: ServerId) -> bool {
        self.configuration.servers.get(&server).is_some_and(|place| place.draining)
    }

    /// Whether this node leads.
    #[must_use]
    pub fn leads(&self) -> bool {
        self.controller.is_some()
    }

    /// The suspected servers. Only the leader has any.
    pub fn suspects(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.controller.iter().flat_map(Controller::suspects)
    }

    /// Whether this node leads and suspects the server.
    pub(crate) fn is_suspected(&self, server: ServerId) -> bool {
        self.controller.as_ref().is_some_and(|controller| controller.is_suspected(server))
    }

    /// From a server's last heartbeat until the detector expires. None unless this node leads and trusts the server.
    pub(crate) fn failure_timeout(&self, server: ServerId) -> Option<Range<Time>> {
        self.controller.as_ref()?.failure_timeout(&self.configuration, server)
    }

    /// From the suspicion of a server until this node gives up on it. None if that would move no copy.
    pub(crate) fn repair_delay(&self, server: ServerId) -> Option<Range<Time>> {
        self.controller.as_ref()?.repair_delay(&self.configuration, server)
    }

    /// Whether it is electing a new primary for the group.
    #[must_use]
    pub fn is_electing(&self, group: GroupId) -> bool {
        self.controller.as_ref().is_some_and(|controller| controller.manager().is_electing(group))
    }

    /// Whether the group's election has waited in vain for a server that could win it.
    pub(crate) fn is_election_stalled(&self, group: GroupId) -> bool {
        let is_suspected = |server| self.is_suspected(server);
        self.controller.as_ref().is_some_and(|controller| controller.manager().is_election_stalled(group, is_suspected))
    }

    /// The server that alone can win the group's election in progress.
    pub(crate) fn only_candidate(&self, group: GroupId) -> Option<ServerId> {
        self.controller.as_ref()?.manager().only_candidate(group)
    }

    /// Whether the group waits for an operator to name a primary.
    #[must_use]
    pub fn waits_for_operator(&self, group: GroupId) -> bool {
        self.controller.as_ref().is_some_and(|controller| controller.manager().waits_for_operator(group))
    }

    /// Starts or restarts the node from its durable state.
    pub(crate) fn on_start(&mut self, now: Time, out: &mut CoordinatorOut) {
        self.on_crash();
        self.suspicion_quorum = SuspicionQuorum::new(&self.configuration, self.consensus.node_count(), now);
        if self.consensus.on_start(now, out) {
            self.lead(now, out);
        }
        out.effects.push(CoordinatorEffect::SetTimer { after: self.tick() });
    }

    /// The node crashes and loses its volatile state. It decides nothing while it is down.
    pub(crate) fn on_crash(&mut self) {
        self.stop_leading();
        self.subscribers.clear();
    }

    /// Adds a server, which joins its groups when its first heartbeat arrives.
    pub(crate) fn add_server(&mut self, now: Time, server: ServerId, zone: ZoneId, out: &mut CoordinatorOut) {
        self.configuration.servers.insert(server, ServerConfig::new(zone));
        if let Some(quorum) = &mut self.suspicion_quorum {
            quorum.detection.add(now, self.configuration.policy.control.heartbeat_every, server);
        }
        self.with_controller(out, |controller, configuration, out| {
            controller.add_server(configuration, now, server, out);
        });
    }

    /// Marks a server for removal once no group needs it.
    pub(crate) fn drain_server(&mut self, now: Time, server: ServerId, out: &mut CoordinatorOut) {
        if let Some(place) = self.configuration.servers.get_mut(&server) {
            place.draining = true;
        }
        self.with_controller(out, |controller, configuration, out| controller.on_configured(configuration, now, out));
    }

    /// Monitoring reports whether a server's disk is full.
    pub(crate) fn set_full_disk(&mut self, now: Time, server: ServerId, is_full: bool, out: &mut CoordinatorOut) {
        if let Some(place) = self.configuration.servers.get_mut(&server) {
            place.has_full_disk = is_full;
        }
        self.manage(now, out, |manager, cluster, _| {
            for group in cluster.configuration.groups.keys().filter(|group| cluster.is_adjustable(**group)) {
                manager.replan(*group);
            }
        });
    }

    /// Removes a server permanently.
    pub(crate) fn remove_server(&mut self, now: Time, server: ServerId, out: &mut CoordinatorOut) {
        self.configuration.servers.remove(&server);
        if let Some(quorum) = &mut self.suspicion_quorum {
            quorum.detection.remove(server);
        }
        self.with_controller(out, |controller, configuration, out| {
            controller.remove_server(configuration, now, server, out);
        });
    }

    /// Adds a group. Its placement determines its first members.
    pub(crate) fn add_group(&mut self, now: Time, group: GroupId, spec: GroupSpec, out: &mut CoordinatorOut) {
        self.configuration.groups.insert(group, spec);
        self.with_controller(out, |controller, configuration, _| controller.add_group(configuration, now, group));
    }

    /// From now on, clients are told only of those instances of a service that are not suspected.
    pub(crate) fn check_health(&mut self, group: GroupId) {
        self.configuration.health_checked.insert(group);
    }

    /// Other servers should hold an adjustable group, or run a service. A service without any is removed.
    pub(crate) fn change_group(&mut self, now: Time, group: GroupId, spec: GroupSpec, out: &mut CoordinatorOut) {
        self.configuration.groups.insert(group, spec);
        self.manage(now, out, |manager, cluster, out| {
            manager.replan(group);
            manager.plan(cluster, out);
        });
    }

    /// An operator has changed the policy. With automatic failover, groups stop waiting for an operator.
    pub(crate) fn set_policy(&mut self, now: Time, policy: &Policy, out: &mut CoordinatorOut) {
        self.configuration.policy = *policy;
        let is_draining = self.configuration.servers.values().any(|place| place.draining);
        let is_adjustable = |spec: &GroupSpec| matches!(spec.placement, GroupPlacement::Adjustable(_));
        if is_draining || self.configuration.groups.values().any(is_adjustable) {
            // Writes may no longer depend on a server that waits to leave.
            self.manage(now, out, |manager, _, _| manager.plan_all());
        }
        if policy.control.failover == Failover::Automatic {
            self.manage(now, out, Manager::end_waiting);
        }
    }

    /// An operator promotes this server to primary of the group, even if it lacks updates.
    pub(crate) fn promote(
        &mut self,
        now: Time,
        main: GroupId,
        server: ServerId,
        spared: &BTreeSet<GroupId>,
        out: &mut CoordinatorOut,
    ) {
        self.manage(now, out, |manager, cluster, out| manager.promote(cluster, main, server, spared, out));
    }

    /// The same for a single group.
    pub(crate) fn promote_in(&mut self, now: Time, group: GroupId, server: ServerId, out: &mut CoordinatorOut) {
        self.manage(now, out, |manager, cluster, out| manager.promote_in(cluster, group, server, out));
    }

    /// Starts a group again with this server, after all its data was lost.
    pub(crate) fn recreate(&mut self, now: Time, group: GroupId, server: ServerId, out: &mut CoordinatorOut) {
        self.manage(now, out, |manager, cluster, out| manager.recreate(cluster, group, server, out));
    }

    pub(crate) fn on_timer(&mut self, now: Time, out: &mut CoordinatorOut) {
        if self.consensus.on_timer(now, out) {
            self.lead(now, out);
        }
        let mut agreed = None;
        match self.assess_reports(now) {
            Some(Assessment::Suspect(servers)) => agreed = Some(servers),
            Some(Assessment::Resign { successor }) => {
                self.consensus.resign(now, successor, out);
                self.stop_leading();
            }
            None => {}
        }
        self.with_controller(out, |controller, configuration, out| {
            controller.on_timer(configuration, now, agreed, out);
        });
        out.effects.push(CoordinatorEffect::SetTimer { after: self.tick() });
    }

    /// Returns `None` unless this node leads, and needs a quorum to suspect a primary.
    fn assess_reports(&mut self, now: Time) -> Option<Assessment> {
        let quorum = self.suspicion_quorum.as_mut()?;
        if !self.consensus.leads() {
            return None;
        }
        let memberships = self.consensus.accepted().memberships.values();
        let primaries = memberships.filter_map(|membership| membership.primary).collect();
        Some(quorum.assess(&self.configuration, now, &primaries))
    }

    fn report_to_leader(&mut self, now: Time, leader: CoordinatorId, out: &mut CoordinatorOut) {
        if let Some(quorum) = &mut self.suspicion_quorum {
            let Observation { heard, silent } = quorum.observe(&self.configuration, now);
            out.send(leader, None, ControlMessage::Observation { heard, silent });
        }
    }

    /// A client asks for a group's primary. It is notified again whenever the membership changes.
    pub(crate) fn on_question(&mut self, client: NodeId, group: GroupId, out: &mut CoordinatorOut) {
        self.subscribers.entry(group).or_default().insert(client);
        self.notify_client(client, group, out);
    }

    pub(crate) fn has_subscriber(&self, client: NodeId, group: GroupId) -> bool {
        self.subscribers.get(&group).is_some_and(|clients| clients.contains(&client))
    }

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
                if matches!(message, ConsensusMessage::Decide { .. }) {
                    self.report_to_leader(now, node, out);
                }
                let led = self.consensus.leads();
                if self.consensus.on_message(now, node, message, out) {
                    self.lead(now, out);
                } else if led && !self.consensus.leads() {
                    self.stop_leading();
                }
                self.publish_decided(out);
            }
            (NodeId::Coordinator(_), _, ControlMessage::Resigned) => self.consensus.postpone_campaign(now),
            (NodeId::Coordinator(node), _, ControlMessage::Observation { heard, silent }) => {
                if let Some(quorum) = &mut self.suspicion_quorum {
                    quorum.on_report(now, node, Observation { heard, silent });
                }
            }
            (NodeId::Server(server), _, ControlMessage::Heartbeat { incarnation, memberships, clock }) => {
                if let Some(quorum) = &mut self.suspicion_quorum {
                    quorum.detection.on_heartbeat(now, server, incarnation);
                }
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
                if self.consensus.leads() && self.resending.on_heartbeat(&self.configuration, now, server, missed) {
                    self.resend_memberships(now, server, incarnation, out);
                }
            }
            (NodeId::Server(server), Some(group), ControlMessage::Report(report)) => {
                self.manage(now, out, |manager, cluster, out| manager.on_report(cluster, server, group, report, out));
            }
            // A coordinator never receives these combinations.
            (
                _,
                _,
                ControlMessage::Consensus(_)
                | ControlMessage::Heartbeat { .. }
                | ControlMessage::Observation { .. }
                | ControlMessage::Resigned
                | ControlMessage::Report(_)
                | ControlMessage::Lease { .. }
                | ControlMessage::PartIn { .. }
                | ControlMessage::Directive(_),
            ) => {}
        }
    }

    /// Whether an uncommitted decision replaces this primary. Both servers learn of it at the same time, and by then
    /// the old primary must hold no lease.
    fn is_replaced(&self, server: ServerId) -> bool {
        let leads = |decisions: &Decisions, group: &GroupId| {
            decisions.memberships.get(group).is_some_and(|membership| membership.primary == Some(server))
        };
        let decided = self.consensus.decided();
        let accepted = self.consensus.accepted();
        self.unpublished.keys().any(|group| leads(decided, group) && !leads(accepted, group))
    }

    fn tick(&self) -> Span {
        Span::from_micros(self.configuration.policy.control.heartbeat_every.as_micros() / 2)
    }

    fn lead(&mut self, now: Time, out: &mut CoordinatorOut) {
        let decided = self.consensus.accepted().clone();
        self.reported = Arc::new(MembershipIndex::new(self.consensus.decided()));
        out.note(None, CoordinatorNote::CoordinatorElected { term: self.consensus.term() });
        self.controller = Some(Controller::new(&self.configuration, now, &decided.memberships));
        // Decisions that an earlier leader committed may never have reached the servers.
        self.unpublished = decided.memberships.keys().map(|group| (*group, decided.number)).collect();
        self.with_controller(out, |controller, configuration, out| {
            controller.resume(configuration, now, out);
        });
        self.consensus.propose_again(out);
        self.publish_decided(out);
    }

    fn stop_leading(&mut self) {
        self.controller = None;
        self.unpublished.clear();
    }

    /// Runs `work` on the manager if this node leads, and proposes the resulting changes.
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

    /// Runs `work` on the controller if this node leads, and proposes the resulting changes.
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

    /// Sends newly committed memberships to the servers and clients.
    fn publish_decided(&mut self, out: &mut CoordinatorOut) {
        let decided = Arc::clone(self.consensus.decided());
        if !self.consensus.leads() {
            return;
        }
        self.report_in_sync_sets(&decided, out);
        let ready: Vec<GroupId> =
            self.unpublished.iter().filter(|(_, number)| **number <= decided.number).map(|(group, _)| *group).collect();
        if ready.is_empty() {
            return;
        }
        Arc::make_mut(&mut self.published).follow(&decided, self.unpublished.keys().copied());
        for group in ready {
            self.unpublished.remove(&group);
            let Some(membership) = decided.memberships.get(&group) else { continue };
            if let Some(controller) = &mut self.controller {
                controller.on_decided(group, membership);
            }
            let members = membership.in_sync.union(&membership.joining).filter(|server| !self.is_suspected(**server));
            for server in members {
                out.send(*server, Some(group), new_membership(membership));
            }
            for client in self.subscribers.get(&group).cloned().unwrap_or_default() {
                self.notify_client(client, group, out);
            }
        }
    }

    /// Reports changed in-sync sets. Only committed ones are reported, since those of a partitioned leader may never
    /// take effect.
    fn report_in_sync_sets(&mut self, decided: &Arc<Decisions>, out: &mut CoordinatorOut) {
        let reported = Arc::clone(self.reported.decisions());
        if reported.number == decided.number {
            return;
        }
        // Every decision since then is still unpublished.
        for group in self.unpublished.keys() {
            let Some(membership) = decided.memberships.get(group) else { continue };
            let before = reported.memberships.get(group);
            let is_reported = before.is_some_and(|before| {
                Arc::ptr_eq(before, membership)
                    || (before.epoch == membership.epoch && before.in_sync == membership.in_sync)
            });
            // A new group starts with all members in sync, which needs no report.
            if !is_reported && (before.is_some() || membership.epoch > Epoch(1)) {
                out.note(Some(*group), CoordinatorNote::InSync(membership.in_sync.iter().copied().collect()));
            }
        }
        Arc::make_mut(&mut self.reported).follow(decided, self.unpublished.keys().copied());
    }

    /// Resends all of a server's memberships, because its heartbeat shows that it has different ones.
    fn resend_memberships(&self, now: Time, server: ServerId, incarnation: Incarnation, out: &mut CoordinatorOut) {
        let decided = self.consensus.decided();
        debug_assert!(Arc::ptr_eq(decided, self.reported.decisions()), "a leader has reported all committed decisions");
        let electing = self
            .controller
            .iter()
            .flat_map(|controller| controller.manager().electing())
            .filter(|group| decided.memberships.contains_key(group));
        let keeps: BTreeSet<GroupId> = self.reported.groups_of(server).chain(electing).collect();
        for group in &keeps {
            if !self.is_electing(*group)
                && let Some(membership) = decided.memberships.get(group)
            {
                out.send(server, Some(*group), new_membership(membership));
            }
        }
        // Dropping data is irreversible, so only an up-to-date leader may say which groups are not needed. A server
        // also keeps the data of groups that it is about to rejoin.
        let Some(controller) = &self.controller else { return };
        if !self.consensus.is_up_to_date_leader(now) {
            return;
        }
        let wanted = controller.wanted_of(&self.configuration, server);
        let others =
            wanted.into_iter().filter(|group| decided.memberships.contains_key(group) && !keeps.contains(group));
        let groups = keeps.iter().copied().chain(others).collect();
        let membership = self.reported.newest();
        out.send(server, None, ControlMessage::PartIn { groups, membership, incarnation });
    }

    fn notify_client(&self, client: NodeId, group: GroupId, out: &mut CoordinatorOut) {
        let membership = self.membership(group);
        // An instance has no data to protect, so it keeps its visitors while no other can take over.
        let is_service = self.configuration.groups.get(&group).is_some_and(|spec| !spec.keeps_files());
        let is_withdrawn = self.is_electing(group) && !(is_service && self.is_election_stalled(group));
        let primary = membership.filter(|_| !is_withdrawn).and_then(|membership| membership.primary);
        let mut members: Vec<ServerId> =
            membership.map_or_default(|membership| membership.in_sync.iter().copied().collect());
        let is_health_checked = self.configuration.health_checked.contains(&group);
        if is_health_checked && self.controller.is_none() {
            let message = ClientMessage::UncheckedInstances { group, primary, members };
            return out.effects.push(CoordinatorEffect::Answer { client, message });
        }
        let is_heard = |server: &ServerId| !self.is_suspected(*server);
        // If all are suspected, the fault may be in the coordinator's own links.
        if is_health_checked && members.iter().any(is_heard) {
            members.retain(is_heard);
        }
        let message = ClientMessage::PrimaryIs { group, primary, reader: self.reader(group), members };
        out.effects.push(CoordinatorEffect::Answer { client, message });
    }
}

/// The message that sends a membership to a member.
fn new_membership(membership: &Arc<Membership>) -> ControlMessage {
    ControlMessage::Directive(Directive::NewMembership(Arc::clone(membership)))
}

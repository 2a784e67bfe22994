//! One coordinator node with stub servers, which only send heartbeats, follow memberships and give promises.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::laws::{self, Cause};
use crate::replication::coordinator::{Coordinator, CoordinatorEffect, CoordinatorNote, CoordinatorOut};
use crate::replication::protocols::primary_replica::Settings;
use crate::replication::{
    Acks, ControlMessage, ControlPolicy, Directive, Epoch, Failover, GroupPlacement, GroupSpec, Incarnation,
    MemberReport, Membership, Policy, Position, ProtocolKind, RingSettings, share_of_sum,
};
use crate::sim::{CoordinatorId, GroupId, NodeId, ServerId, Span, Time, ZoneId};

pub const GROUP: GroupId = GroupId(1);
pub const S1: ServerId = ServerId(1);
pub const S2: ServerId = ServerId(2);
pub const S3: ServerId = ServerId(3);
pub const S4: ServerId = ServerId(4);

/// A stub server.
#[derive(Clone, Debug)]
pub struct Server {
    pub incarnation: Incarnation,
    /// The end of its log.
    pub last: Position,
    /// Whether it can exchange messages with the coordinator.
    pub is_heard: bool,
    /// Whether it answers when it is asked to promise.
    pub promises: bool,
    follows: BTreeMap<GroupId, u64>,
}

/// What a server has promised, and where its log ended.
#[derive(Clone, Copy, Debug)]
pub struct Promise {
    pub epoch: Epoch,
    pub incarnation: Incarnation,
    pub last: Position,
}

pub struct Lab {
    pub node: Coordinator,
    pub policy: Policy,
    pub now: Time,
    pub servers: BTreeMap<ServerId, Server>,
    pub draining: BTreeSet<ServerId>,
    /// The last server added. Ids are never reused.
    pub last_added: ServerId,
    /// The incarnation that each server last reported to the coordinator.
    pub heard: BTreeMap<ServerId, Incarnation>,
    /// The promises for the epoch of the latest election.
    pub promised: BTreeMap<ServerId, Promise>,
    election_epoch: Option<Epoch>,
    /// The last server appointed as primary.
    pub led: Option<ServerId>,
    /// The servers that lost their disks or were removed since the last decision.
    pub forgot: BTreeSet<ServerId>,
    /// Every server that has been a member, with its disk in the last decision that included it.
    pub last_member_disk: BTreeMap<ServerId, u32>,
    /// The server that an operator has promoted since the last decision.
    pub named: Option<ServerId>,
    pub notes: Vec<(Time, CoordinatorNote)>,
}

pub fn set(servers: &[ServerId]) -> BTreeSet<ServerId> {
    servers.iter().copied().collect()
}

/// A group that keeps data, on every server.
pub fn everyone() -> GroupSpec {
    with_data(GroupPlacement::Everyone)
}

pub fn with_data(placement: GroupPlacement) -> GroupSpec {
    GroupSpec { placement, protocol: ProtocolKind::PrimaryReplica(()), tier: None }
}

pub fn without_data(placement: GroupPlacement) -> GroupSpec {
    let protocol = ProtocolKind::service("active-standby").expect("the service exists");
    GroupSpec { placement, protocol, tier: None }
}

/// The default policy with these acks and this failover mode.
pub fn rules(acks: Acks, failover: Failover) -> Policy {
    let control = ControlPolicy { failover, ..ControlPolicy::default() };
    Policy { control, primary_replica: Settings { acks, ..Settings::default() }, ..Policy::default() }
}

impl Server {
    pub fn new() -> Self {
        let incarnation = Incarnation::FIRST;
        let last = Position::default();
        Self { incarnation, last, is_heard: true, promises: true, follows: BTreeMap::new() }
    }

    /// Restarts the server, optionally with a new disk.
    pub fn restart(&mut self, with_new_disk: bool) {
        self.incarnation.start += 1;
        self.incarnation.disk += u32::from(with_new_disk);
        self.follows.clear();
        if with_new_disk {
            self.last = Position::default();
        }
    }
}

impl Lab {
    /// A one-node coordinator that has heard from `server_count` servers, with [`GROUP`] on them.
    #[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
    pub fn new(policy: Policy, server_count: u16, spec: GroupSpec) -> Self {
        let mut lab = Self::without_groups(policy, server_count);
        lab.input(Cause::Configured, |node, now, out| node.add_group(now, GROUP, spec, out));
        lab.run(100);
        lab
    }

    #[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
    pub fn without_groups(policy: Policy, server_count: u16) -> Self {
        let servers = || (1..=server_count).map(ServerId);
        let places = servers().map(|server| (server, ZoneId(0)));
        let mut lab = Self {
            node: Coordinator::new(CoordinatorId(1), 1, policy, RingSettings::default(), places),
            policy,
            now: Time::ZERO,
            servers: servers().map(|server| (server, Server::new())).collect(),
            draining: BTreeSet::new(),
            last_added: ServerId(server_count),
            heard: BTreeMap::new(),
            promised: BTreeMap::new(),
            election_epoch: None,
            led: None,
            forgot: BTreeSet::new(),
            last_member_disk: BTreeMap::new(),
            named: None,
            notes: Vec::new(),
        };
        lab.input(Cause::Configured, Coordinator::on_start);
        lab.run(100);
        lab
    }

    /// Gives the node an input, checks any decision against the invariants, and delivers its messages to the servers.
    pub fn input(&mut self, cause: Cause, input: impl FnOnce(&mut Coordinator, Time, &mut CoordinatorOut)) {
        let before = self.node.membership(GROUP).cloned();
        let mut out = CoordinatorOut::default();
        input(&mut self.node, self.now, &mut out);
        if let (Some(before), Some(after)) = (before, self.node.membership(GROUP))
            && before.number != after.number
        {
            laws::check(self, &before, after, cause);
            self.forgot.clear();
            self.named = None;
        }
        if let Some(membership) = self.node.membership(GROUP) {
            self.last_member_disk
                .extend(membership.incarnations.iter().map(|(server, incarnation)| (*server, incarnation.disk)));
        }
        self.led = self.node.membership(GROUP).and_then(|membership| membership.primary).or(self.led);
        for effect in out.effects {
            match effect {
                CoordinatorEffect::Send { to: NodeId::Server(server), group, message } => {
                    self.on_message(server, group, message);
                }
                CoordinatorEffect::Tell { group, note } => {
                    if let (Some(GROUP), CoordinatorNote::ElectionStarted { epoch, .. }) = (group, &note) {
                        self.election_epoch = Some(*epoch);
                        self.promised.clear();
                    }
                    if let (Some(GROUP), CoordinatorNote::Promoted { server, .. }) = (group, &note) {
                        self.led = Some(*server);
                    }
                    self.notes.push((self.now, note));
                }
                CoordinatorEffect::Send { .. }
                | CoordinatorEffect::Answer { .. }
                | CoordinatorEffect::SetTimer { .. } => {}
            }
        }
    }

    fn on_message(&mut self, to: ServerId, group: Option<GroupId>, message: ControlMessage) {
        let Some(server) = self.servers.get_mut(&to).filter(|server| server.is_heard) else { return };
        match (group, message) {
            (Some(group), ControlMessage::Directive(Directive::NewMembership(membership))) => {
                let number = server.follows.entry(group).or_default();
                *number = membership.number.max(*number);
            }
            (Some(group), ControlMessage::Directive(Directive::Prepare { epoch })) if server.promises => {
                let incarnation = server.incarnation;
                let last = server.last;
                self.reports(to, group, MemberReport::Promise { epoch, incarnation, last });
            }
            (_, ControlMessage::PartIn { groups, .. }) => server.follows.retain(|group, _| groups.contains(group)),
            _ => {}
        }
    }

    /// Sends the coordinator a server's report about a group.
    pub fn reports(&mut self, from: ServerId, group: GroupId, report: MemberReport) {
        if let MemberReport::Promise { epoch, incarnation, last } = report
            && group == GROUP
            && self.election_epoch == Some(epoch)
            && self.known(from) == incarnation
        {
            self.promised.insert(from, Promise { epoch, incarnation, last });
        }
        let message = ControlMessage::Report(report);
        self.input(Cause::Report(from, report), |node, now, out| {
            node.on_message(now, from.into(), Some(group), message, out);
        });
    }

    fn send_heartbeat(&mut self, from: ServerId) {
        let Some(server) = self.servers.get(&from).filter(|server| server.is_heard) else { return };
        let memberships = server.follows.values().fold(0_u64, |sum, number| sum.wrapping_add(share_of_sum(*number)));
        let incarnation = server.incarnation;
        let clock = self.now;
        let before = self.heard.insert(from, incarnation).unwrap_or(Incarnation::FIRST);
        if before.disk != incarnation.disk {
            self.forgot.insert(from);
        }
        let message = ControlMessage::Heartbeat { incarnation, memberships, clock };
        self.input(Cause::Heard, |node, now, out| node.on_message(now, from.into(), None, message, out));
    }

    /// Advances time, with heartbeats from all reachable servers.
    pub fn run(&mut self, milliseconds: u64) {
        for _ in 0..milliseconds / 25 {
            self.now = self.now + Span::from_millis(25);
            self.input(Cause::Time, Coordinator::on_timer);
            for server in self.servers.keys().copied().collect::<Vec<_>>() {
                self.send_heartbeat(server);
            }
        }
    }

    pub fn drain(&mut self, server: ServerId) {
        self.draining.insert(server);
        self.input(Cause::Configured, |node, now, out| node.drain_server(now, server, out));
    }

    pub fn remove(&mut self, server: ServerId) {
        self.servers.remove(&server);
        self.draining.remove(&server);
        self.heard.remove(&server);
        self.forgot.insert(server);
        self.input(Cause::Removed, |node, now, out| node.remove_server(now, server, out));
    }

    pub fn add_server(&mut self) {
        let server = ServerId(self.last_added.0 + 1);
        self.last_added = server;
        self.servers.insert(server, Server::new());
        self.input(Cause::Configured, |node, now, out| node.add_server(now, server, ZoneId(0), out));
    }

    /// An operator wants this server to be the primary.
    pub fn promote(&mut self, server: ServerId) {
        self.named = Some(server);
        self.input(Cause::Configured, |node, now, out| {
            node.promote(now, GROUP, server, &std::collections::BTreeSet::new(), out);
        });
    }

    pub fn server(&mut self, server: ServerId) -> &mut Server {
        self.servers.get_mut(&server).expect("the server exists")
    }

    pub fn membership(&self) -> Arc<Membership> {
        self.membership_of(GROUP)
    }

    pub fn membership_of(&self, group: GroupId) -> Arc<Membership> {
        Arc::clone(self.node.membership(group).expect("the group exists"))
    }

    pub fn primary(&self) -> Option<ServerId> {
        if self.node.is_electing(GROUP) { None } else { self.membership().primary }
    }

    /// How many replica acks a write to the group needs.
    pub fn acks(&self) -> Acks {
        self.node.configuration.acks(GROUP)
    }

    pub fn spec(&self) -> &GroupSpec {
        &self.node.configuration.groups[&GROUP]
    }

    /// The servers that should end up as members.
    pub fn wanted(&self) -> BTreeSet<ServerId> {
        let stay = self.servers.keys().copied().filter(|server| !self.draining.contains(server));
        match &self.spec().placement {
            GroupPlacement::Fixed(servers) | GroupPlacement::Adjustable(servers) => {
                stay.filter(|server| servers.contains(server)).collect()
            }
            GroupPlacement::Everyone | GroupPlacement::Ring { .. } => stay.collect(),
        }
    }

    /// The server's incarnation as the coordinator knows it. Before the first heartbeat, that is the first one.
    pub fn known(&self, server: ServerId) -> Incarnation {
        self.heard.get(&server).copied().unwrap_or(Incarnation::FIRST)
    }

    /// Whether the server is in the cluster and not suspected.
    pub fn is_heard(&self, server: ServerId) -> bool {
        self.servers.contains_key(&server) && !self.node.suspects().any(|suspect| suspect == server)
    }

    /// Has the primary report that all joining servers have caught up and all leaving ones may leave.
    pub fn primary_reports(&mut self, group: GroupId) {
        let membership = self.membership_of(group);
        let Some(primary) = membership.primary.filter(|primary| self.servers.contains_key(primary)) else { return };
        let epoch = membership.epoch;
        let number = membership.number;
        for replica in membership.joining.iter().copied() {
            let Some(incarnation) = self.servers.get(&replica).map(|server| server.incarnation) else { continue };
            self.reports(primary, group, MemberReport::CaughtUp { epoch, membership: number, replica, incarnation });
        }
        let ready = membership.hands_over.then_some(primary);
        for replica in membership.leaving.union(&membership.departed).copied().chain(ready) {
            self.reports(primary, group, MemberReport::MayLeave { epoch, membership: number, replica });
        }
    }

    pub fn count_notes(&self, wanted: impl Fn(&CoordinatorNote) -> bool) -> usize {
        self.notes.iter().filter(|(_, note)| wanted(note)).count()
    }

    pub fn has_note(&self, note: &CoordinatorNote) -> bool {
        self.count_notes(|other| other == note) > 0
    }
}

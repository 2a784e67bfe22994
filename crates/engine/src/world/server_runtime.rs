//! Servers: how they start and stop, tick, sync, and let their protocols work.

use crate::replication::mutation::{Mutation, broken};
use std::collections::BTreeSet;

use super::due::Due;
use super::engine::World;
use super::server::Server;
use crate::event::EventKind;
use crate::replication::{
    ClientMessage, ControlMessage, Incarnation, Input, Instance, InstanceEffect, ProtocolKind, ProtocolTimer, Startup,
    share_of_sum,
};
use crate::sim::{EventId, GroupId, NodeId, OperationId, Purpose, ServerId, ZoneId};

/// What a heartbeat adds for a group that the server has kept from before its start and was told nothing of since: no
/// membership's share, so that the server is told.
const UNTOLD: u64 = 1;

impl World {
    /// Connects and starts a new server in `zone`; `id` is the next one.
    pub(super) fn place_server(&mut self, id: ServerId, zone: ZoneId) {
        let stream = self.streams.stream(Purpose::DiskSync, (u64::from(id.0), 0));
        let server = Server::new(zone, self.settings.disk, stream);
        self.network.add(NodeId::Server(id), Some(zone));
        self.servers.add(id, server);
        self.start_server(id);
    }

    /// Starts a server from its disk.
    pub(super) fn start_server(&mut self, id: ServerId) {
        let Some(server) = self.servers.get_mut(id) else { return };
        let incarnation = server.start();
        let mut groups: Vec<GroupId> = server.instances().map(|(group, _)| group).collect();
        // With an empty disk it has no instance yet, and nobody else would start its timers.
        let starts_itself = |group: &GroupId| self.elects_leader(*group) || self.has_quorums(*group);
        let all = self.catalogue.groups().map(|(group, _)| group);
        groups.extend(all.filter(|group| self.catalogue.members(*group).contains(&id)).filter(starts_itself));
        for group in groups {
            self.start_instance(id, group);
        }
        self.beat(id);
        self.set_tick(id, incarnation.start);
    }

    /// Starts a group's protocol on a server that is up, unless it runs already.
    pub(super) fn start_instance(&mut self, id: ServerId, group: GroupId) {
        let effects = self.effects_of_start(id, group);
        self.carry_out(id, group, effects, None);
    }

    fn effects_of_start(&mut self, id: ServerId, group: GroupId) -> Vec<InstanceEffect> {
        let Some(kind) = self.catalogue.protocol(group).filter(|_| self.servers.is_up(id)) else { return Vec::new() };
        let timing = self.settings.timing();
        let (now, streams, policy, catalogue) = (self.now, self.streams, &self.settings.policy, &self.catalogue);
        self.servers.let_work(id, |server, effects| {
            let (incarnation, local) = (server.incarnation(), server.clock.reading(now));
            let instance = server.instance_or_new(group, kind);
            if !instance.is_started() {
                instance.start(id, incarnation, policy, catalogue.members(group), effects);
                let owner = (u64::from(id.0), u64::from(group.0) << 32 | u64::from(incarnation.start));
                let startup = Startup {
                    random: streams.stream(Purpose::Protocol, owner),
                    founders: catalogue.founders(group).to_vec(),
                };
                instance.handle(local, Input::Timing(timing), effects);
                instance.handle(local, Input::Fallbacks(catalogue.fallbacks(group)), effects);
                instance.handle(local, Input::Started(startup), effects);
            }
        })
    }

    fn set_tick(&mut self, id: ServerId, start: u32) {
        let Some(server) = self.servers.get(id) else { return };
        let after = server.clock.real(self.settings.policy.control.heartbeat_every);
        self.queue.push(self.now + after, Due::ServerTick { server: id, start });
    }

    /// Sends a heartbeat to the coordinator.
    fn beat(&mut self, id: ServerId) {
        let Some(server) = self.servers.get(id).filter(|_| self.settings.coordinators > 0) else { return };
        let number = |instance: &Instance| match instance.membership_number() {
            0 if instance.has_managed_files() => UNTOLD,
            number => share_of_sum(number),
        };
        let memberships = server.instances().map(|(_, instance)| number(instance)).fold(0, u64::wrapping_add);
        let clock = server.clock.reading(self.now);
        let message = ControlMessage::Heartbeat { incarnation: server.incarnation(), memberships, clock };
        self.report(NodeId::Server(id), None, &message);
    }

    /// The server, if it runs on the same disk since the same start as when something was to come due.
    pub(super) fn current(&mut self, id: ServerId, incarnation: Incarnation) -> Option<&mut Server> {
        self.servers.get_mut(id).filter(|server| server.incarnation() == incarnation)
    }

    pub(super) fn on_server_tick(&mut self, id: ServerId, start: u32) {
        let Some(server) = self.servers.get_mut(id).filter(|server| server.incarnation().start == start) else {
            return;
        };
        if server.comes_to(|| Due::ServerTick { server: id, start }) {
            self.beat(id);
            self.with_all_instances(id, || Input::Tick);
            self.set_tick(id, start);
            self.finish_removals();
        }
    }

    pub(super) fn on_timer(&mut self, id: ServerId, incarnation: Incarnation, group: GroupId, timer: ProtocolTimer) {
        let Some(server) = self.current(id, incarnation) else { return };
        if server.comes_to(|| Due::Timer { server: id, incarnation, group, timer }) && server.instance(group).is_some()
        {
            self.with_instance(id, group, Input::Timer(timer));
        }
    }

    /// A server that was paused when an operator changed the policy comes to act on that.
    pub(super) fn on_policy_changed(&mut self, id: ServerId, incarnation: Incarnation, group: GroupId) {
        let Some(server) = self.current(id, incarnation) else { return };
        if server.comes_to(|| Due::PolicyChanged { server: id, incarnation, group }) && server.instance(group).is_some()
        {
            self.with_instance(id, group, Input::PolicyChanged);
        }
    }

    /// A sync has ended: the records that it covered are on disk.
    pub(super) fn on_synced(&mut self, id: ServerId, incarnation: Incarnation, cause: Option<EventId>) {
        let Some(server) = self.current(id, incarnation) else { return };
        if !server.comes_to(|| Due::Synced { server: id, incarnation, cause }) {
            return;
        }
        let groups = server.end_sync();
        self.log.set_cause(cause);
        for group in groups {
            if self.servers.instance(id, group).is_some() {
                self.with_instance(id, group, Input::Synced);
            }
        }
        self.begin_sync(id);
    }

    fn begin_sync(&mut self, id: ServerId) {
        let (now, cause) = (self.now, self.log.cause());
        let Some(server) = self.servers.get_mut(id) else { return };
        if let Some(span) = server.begin_sync() {
            let incarnation = server.incarnation();
            self.queue.push(now + span, Due::Synced { server: id, incarnation, cause });
        }
    }

    /// Tells every protocol of a server the same.
    pub(super) fn with_all_instances(&mut self, id: ServerId, input: impl Fn() -> Input<'static>) {
        let after = |world: &Self, group: Option<GroupId>| world.servers.get(id)?.group_after(group);
        let mut next = after(self, None);
        while let Some(group) = next {
            self.with_instance(id, group, input());
            next = after(self, Some(group));
        }
    }

    /// Lets the protocol of a group work on a server that is up; it is set up there if it is new.
    pub(super) fn with_instance(&mut self, id: ServerId, group: GroupId, input: Input<'_>) {
        let effects = self.effects_of(id, group, input);
        self.carry_out(id, group, effects, None);
    }

    /// Lets it work in the same way, and returns what it asks for.
    pub(super) fn effects_of(&mut self, id: ServerId, group: GroupId, input: Input<'_>) -> Vec<InstanceEffect> {
        let now = self.now;
        let is_started = self.servers.instance(id, group).is_some_and(Instance::is_started);
        let mut started = if is_started { Vec::new() } else { self.effects_of_start(id, group) };
        self.servers.let_work(id, |server, effects| {
            effects.append(&mut started);
            let (is_up, local) = (server.is_up(), server.clock.reading(now));
            if let Some(instance) = server.instance_mut(group).filter(|_| is_up) {
                instance.handle(local, input, effects);
            }
        })
    }

    /// Does what a protocol asks for, and gives the memory of the list back. `asked` is the operation that a client has just
    /// asked for, and which sending of it that was.
    pub(super) fn carry_out(
        &mut self,
        id: ServerId,
        group: GroupId,
        mut effects: Vec<InstanceEffect>,
        asked: Option<(OperationId, u32)>,
    ) {
        let from = NodeId::Server(id);
        let mut wrote = false;
        for effect in effects.drain(..) {
            match effect {
                InstanceEffect::Send { to, message } => self.send(from, to.into(), Some(group), message.into()),
                InstanceEffect::Answer { client, operation, answer } => {
                    let sending = asked.filter(|(asked, _)| *asked == operation).map(|(_, sending)| sending);
                    self.send(from, client, Some(group), ClientMessage::Answer { operation, sending, answer }.into());
                }
                InstanceEffect::Report { to: Some(node), report } => {
                    self.send(from, node, Some(group), ControlMessage::Report(report).into());
                }
                InstanceEffect::Report { to: None, report } => {
                    self.report(from, Some(group), &ControlMessage::Report(report));
                }
                InstanceEffect::SetTimer { after, timer } => {
                    let Some(server) = self.servers.get(id) else { continue };
                    let incarnation = server.incarnation();
                    let at = self.now + server.clock.real(after);
                    self.queue.push(at, Due::Timer { server: id, incarnation, group, timer });
                }
                InstanceEffect::Note(note) => self.emit_note(id, group, note),
                InstanceEffect::Fact(fact) => self.emit_fact(id, group, fact),
                InstanceEffect::Written { size_bytes } => {
                    wrote = true;
                    self.servers.on_written(id, group, size_bytes);
                }
            }
        }
        self.servers.give_back(effects);
        if wrote {
            self.begin_sync(id);
        }
    }

    /// The coordinator says in which groups the server has a part: it drops what it keeps of others.
    pub(super) fn drop_other_groups(
        &mut self,
        id: ServerId,
        groups: &[GroupId],
        membership: u64,
        incarnation: Incarnation,
    ) {
        let Some(server) = self.servers.get_mut(id).filter(|server| server.is_up()) else { return };
        if server.incarnation() != incarnation {
            return;
        }
        let stays: BTreeSet<GroupId> = groups.iter().copied().collect();
        let catalogue = &self.catalogue;
        let is_dropped = |group: GroupId, instance: &Instance| {
            catalogue.protocol(group).is_none_or(ProtocolKind::is_managed)
                && !stays.contains(&group)
                && instance.heard_membership() <= membership
        };
        // What is being synced must not lose its place, so an instance with unsynced writes is dropped later.
        let dropped: Vec<GroupId> = server
            .instances()
            .filter(|(group, instance)| is_dropped(*group, instance) && !instance.has_unsynced())
            .filter(|_| !broken(Mutation::KeepForever))
            .map(|(group, _)| group)
            .collect();
        for group in dropped {
            if let Some(server) = self.servers.get_mut(id) {
                server.leave(group);
            }
            self.emit(EventKind::GroupDropped { server: id, group });
        }
    }
}

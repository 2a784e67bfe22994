//! Runs servers: starts, ticks, syncs, and the inputs and effects of their protocols.

use std::collections::BTreeSet;

use crate::event::EventKind;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{
    ClientMessage, ControlMessage, Incarnation, Input, Instance, InstanceEffect, ProtocolKind, ProtocolTimer, Startup,
};
use crate::sim::{GroupId, NodeId, OperationId, Purpose, ServerId, ZoneId};
use crate::world::assessment::Assessor;
use crate::world::engine::World;
use crate::world::state::due::Due;
use crate::world::state::server::Server;

impl World {
    /// Connects and starts a new server in `zone`; `id` is the next one.
    pub(crate) fn place_server(&mut self, id: ServerId, zone: ZoneId) {
        let stream = self.streams.stream(Purpose::DiskSync, (u64::from(id.0), 0));
        let server = Server::new(zone, self.cluster.settings.disk, stream);
        self.cluster.network.add(NodeId::Server(id), Some(zone));
        self.cluster.servers.add(id, server);
        self.start_server(id);
    }

    /// Starts a server from its disk.
    pub(super) fn start_server(&mut self, id: ServerId) {
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        let incarnation = server.start();
        let mut groups: Vec<GroupId> = server.instances().map(|(group, _)| group).collect();
        // With an empty disk it has no instance yet, and nobody else would start its timers.
        let starts_itself =
            |group: &GroupId| self.cluster.elects_leader(*group) || !self.cluster.catalogue.has_single_log(*group);
        let all = self.cluster.catalogue.groups().map(|(group, _)| group);
        groups.extend(all.filter(|group| self.cluster.catalogue.members(*group).contains(&id)).filter(starts_itself));
        for group in groups {
            self.start_instance(id, group);
        }
        self.send_heartbeat(id);
        self.set_tick(id, incarnation.start);
        self.start_hosted_nodes();
        self.start_balancers(id);
    }

    /// Starts a group's protocol on a server that is up, unless it runs already.
    fn start_instance(&mut self, id: ServerId, group: GroupId) {
        let effects = self.effects_of_start(id, group);
        self.apply_effects(id, group, effects, None);
    }

    fn effects_of_start(&mut self, id: ServerId, group: GroupId) -> Vec<InstanceEffect> {
        if !self.cluster.servers.is_up(id) {
            return Vec::new();
        }
        let Some(kind) = self.cluster.catalogue.protocol(group) else { return Vec::new() };
        let timing = self.cluster.settings.timing();
        let now = self.now;
        let streams = self.streams;
        let policy = &self.cluster.settings.policy;
        let catalogue = &self.cluster.catalogue;
        self.cluster.servers.step(id, |server, effects| {
            let incarnation = server.incarnation_in(group);
            let local = server.clock.reading(now);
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
        let Some(server) = self.cluster.servers.get(id) else { return };
        let after = server.clock.real(self.cluster.settings.policy.control.heartbeat_every);
        self.queue.push(self.now + after, Due::ServerTick { server: id, start });
    }

    fn send_heartbeat(&mut self, id: ServerId) {
        if self.cluster.settings.coordinators == 0 {
            return;
        }
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        let memberships = server.membership_sum();
        let clock = server.clock.reading(self.now);
        let message = ControlMessage::Heartbeat { incarnation: server.incarnation(), memberships, clock };
        self.report(NodeId::Server(id), None, &message);
    }

    /// The server, if it is still in this incarnation.
    pub(super) fn current(&mut self, id: ServerId, incarnation: Incarnation) -> Option<&mut Server> {
        self.cluster.servers.get_mut(id).filter(|server| server.incarnation() == incarnation)
    }

    pub(crate) fn on_server_tick(&mut self, id: ServerId, start: u32) {
        let Some(server) = self.cluster.servers.get_mut(id).filter(|server| server.incarnation().start == start) else {
            return;
        };
        if server.runs_or_defers(|| Due::ServerTick { server: id, start }) {
            self.send_heartbeat(id);
            self.tick_awake_groups(id);
            self.set_tick(id, start);
            self.continue_moves(id);
            self.backups.log_commits(Assessor::new(self.now, &self.cluster, &self.requests));
            self.finish_removals();
        }
    }

    pub(crate) fn on_timer(&mut self, id: ServerId, incarnation: Incarnation, group: GroupId, timer: ProtocolTimer) {
        let Some(server) = self.current(id, incarnation) else { return };
        if server.runs_or_defers(|| Due::Timer { server: id, incarnation, group, timer })
            && server.instance(group).is_some()
        {
            self.with_instance(id, group, Input::Timer(timer));
        }
    }

    /// Applies a policy change that was deferred while the server was paused.
    pub(crate) fn on_policy_changed(&mut self, id: ServerId, incarnation: Incarnation, group: GroupId) {
        let Some(server) = self.current(id, incarnation) else { return };
        if server.runs_or_defers(|| Due::PolicyChanged { server: id, incarnation, group })
            && server.instance(group).is_some()
        {
            self.with_instance(id, group, Input::PolicyChanged);
        }
    }

    /// Gives every protocol instance of a server the same input.
    pub(super) fn with_all_instances(&mut self, id: ServerId, input: impl Fn() -> Input<'static>) {
        let after = |world: &Self, group: Option<GroupId>| world.cluster.servers.get(id)?.group_after(group);
        let mut next = after(self, None);
        while let Some(group) = next {
            self.with_instance(id, group, input());
            next = after(self, Some(group));
        }
    }

    /// Gives an input to a group's instance on a running server, starting it if needed, and applies its effects.
    pub(super) fn with_instance(&mut self, id: ServerId, group: GroupId, input: Input<'_>) {
        let effects = self.effects_of(id, group, input);
        self.apply_effects(id, group, effects, None);
    }

    /// Like `with_instance`, but returns the effects.
    pub(super) fn effects_of(&mut self, id: ServerId, group: GroupId, input: Input<'_>) -> Vec<InstanceEffect> {
        self.wake_for_input(id, group, &input);
        let now = self.now;
        let is_started = self.cluster.servers.instance(id, group).is_some_and(Instance::is_started);
        let mut started = if is_started { Vec::new() } else { self.effects_of_start(id, group) };
        self.cluster.servers.step(id, |server, effects| {
            effects.append(&mut started);
            let is_up = server.is_up();
            let local = server.clock.reading(now);
            if let Some(instance) = server.instance_mut(group)
                && is_up
            {
                instance.handle(local, input, effects);
            }
        })
    }

    /// Applies a protocol's effects, and recycles the buffer. `asked` is the operation and the attempt of the client
    /// request being handled.
    pub(super) fn apply_effects(
        &mut self,
        id: ServerId,
        group: GroupId,
        mut effects: Vec<InstanceEffect>,
        asked: Option<(OperationId, u32)>,
    ) {
        self.wake_for_effects(group, &effects);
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
                    let Some(server) = self.cluster.servers.get(id) else { continue };
                    let incarnation = server.incarnation();
                    let at = self.now + server.clock.real(after);
                    self.queue.push(at, Due::Timer { server: id, incarnation, group, timer });
                }
                InstanceEffect::Note(note) => self.emit_note(id, group, note),
                InstanceEffect::Fact(fact) => self.emit_fact(id, group, fact),
                InstanceEffect::Written { size_bytes } => {
                    wrote = true;
                    self.cluster.servers.on_written(id, group, size_bytes);
                }
            }
        }
        self.cluster.servers.recycle(effects);
        if wrote {
            self.begin_sync(id);
        }
    }

    /// The coordinator has listed the server's groups, so it drops its data of all others.
    pub(super) fn drop_other_groups(
        &mut self,
        id: ServerId,
        groups: &[GroupId],
        membership: u64,
        incarnation: Incarnation,
    ) {
        let Some(server) = self.cluster.servers.get_mut(id).filter(|server| server.is_up()) else { return };
        if server.incarnation() != incarnation {
            return;
        }
        let stays: BTreeSet<GroupId> = groups.iter().copied().collect();
        let catalogue = &self.cluster.catalogue;
        let is_dropped = |group: GroupId, instance: &Instance| {
            catalogue.protocol(group).is_none_or(ProtocolKind::is_managed)
                && !stays.contains(&group)
                && instance.heard_membership() <= membership
        };
        // The sync queue still refers to an instance with unsynced writes, so that one is dropped later.
        let dropped: Vec<GroupId> = server
            .instances()
            .filter(|(group, instance)| is_dropped(*group, instance) && !instance.has_unsynced())
            .map(|(group, _)| group)
            .collect();
        for group in dropped {
            // The other copies may have been destroyed since the coordinator decided.
            if broken(Mutation::KeepForever) || self.planner().must_keep(id, group) {
                continue;
            }
            if let Some(server) = self.cluster.servers.get_mut(id) {
                server.leave(group);
            }
            self.emit(EventKind::GroupDropped { server: id, group });
        }
    }
}

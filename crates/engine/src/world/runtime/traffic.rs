//! Messages: how they are sent, arrive, wait for their server, and are handled.

use crate::event::{Cargo, EventKind, LossReason, MessageKind};
use crate::replication::coordinator::{CoordinatorEffect, CoordinatorOut};
use crate::replication::{
    Answer, ClientMessage, ControlMessage, Coordinator, Incarnation, Input, Instance, Packet, Payload as _,
    ProtocolKind, Request,
};
use crate::sim::{CoordinatorId, EventId, GroupId, MessageId, NodeId, ServerId, Span, Time};
use crate::world::engine::World;
use crate::world::state::due::Due;
use crate::world::state::envelope::{Delivery, Envelope};
use crate::world::status::ServerStatus;

impl World {
    pub(super) fn send(&mut self, from: NodeId, to: NodeId, group: Option<GroupId>, packet: Packet) {
        if let Packet::Client(message) = &packet {
            self.requests.on_sent(&self.cluster, self.now, from, to, message);
        }
        let cargo = packet.cargo(group);
        let cargo = self.labelled_ack(from, cargo).unwrap_or(cargo);
        let size_bytes = packet.size_bytes();
        if self.is_repair(to, group, &packet) {
            self.repair_bytes += size_bytes;
        }
        let sent_event = self.log.next_id();
        let envelope = Box::new(Envelope { packet, group, cargo, sent_event });
        if let NodeId::Server(server) = to
            && from == to
        {
            return self.send_to_itself(server, envelope);
        }
        let Some(sent) = self.cluster.network.send(self.now, (from, to), size_bytes, envelope) else { return };
        let message = sent.id;
        self.emit(EventKind::MessageSent { message, from, to, cargo });
        if let Some(reason) = self.cluster.network.intercept(self.now, (from, to), &sent) {
            self.emit_caused_by(sent_event, EventKind::MessageLost { message, from, to, cargo, reason });
        }
        if let Some((duplicate, arrives)) = sent.duplicate {
            self.emit_caused_by(sent_event, EventKind::MessageDuplicated { message: duplicate, from, to, cargo });
            self.queue.push(arrives, Due::Arrival(duplicate));
        }
        self.queue.push(sent.arrives, Due::Arrival(message));
    }

    /// An instance of a service or of its load balancer reaches its own server without the network. Nothing else is sent
    /// that way.
    fn send_to_itself(&mut self, server: ServerId, envelope: Box<Envelope>) {
        if let (Packet::Client(_) | Packet::Balancer(_), Some(running)) =
            (&envelope.packet, self.cluster.servers.get(server))
        {
            let delivery = Box::new(Delivery { from: server.into(), envelope, cause: self.log.cause() });
            self.queue.push(self.now, Due::Loopback { server, incarnation: running.incarnation(), delivery });
        }
    }

    pub(crate) fn on_loopback(&mut self, id: ServerId, incarnation: Incarnation, delivery: Delivery) {
        if self.current(id, incarnation).is_some_and(|server| server.receives()) {
            self.log.set_cause(delivery.cause);
            self.on_arrival_at_server(id, delivery);
        }
    }

    /// Whether a message restores data: by its kind, or because it brings updates to a server that is still joining.
    fn is_repair(&self, to: NodeId, group: Option<GroupId>, packet: &Packet) -> bool {
        let (Packet::Peer(message), NodeId::Server(to), Some(group)) = (packet, to, group) else { return false };
        let is_learner = || {
            let log = self.cluster.servers.instance(to, group).and_then(Instance::consensus_log);
            log.is_some_and(|log| {
                log.voters().iter().all(|voter| voter.server != to || !self.cluster.has_disk(group, *voter))
            })
        };
        let is_full = |servers| self.cluster.policy().is_in_sync_set_full(servers);
        let is_joining = || {
            self.cluster
                .membership(group)
                .map_or_else(is_learner, |named| named.joining.contains(&to) && !is_full(named.in_sync.len()))
        };
        message.is_repair() || (message.brings_data() && is_joining())
    }

    /// The cargo of an ack, with the file and version of the newest update that it covers. The message itself holds only
    /// a log index, so they come from the sender's log.
    fn labelled_ack(&self, from: NodeId, cargo: Cargo) -> Option<Cargo> {
        let (MessageKind::Ack, NodeId::Server(sender)) = (cargo.kind, from) else { return None };
        let (file, version) = self.cluster.servers.get(sender)?.instance(cargo.group?)?.written_at(cargo.count)?;
        Some(Cargo { file: Some(file), version: Some(version), ..cargo })
    }

    fn emit_caused_by(&mut self, event: EventId, kind: EventKind) {
        let cause = self.log.cause();
        self.log.set_cause(Some(event));
        self.emit(kind);
        self.log.set_cause(cause);
    }

    /// Sends a message to every node of the coordinator.
    pub(super) fn report(&mut self, from: NodeId, group: Option<GroupId>, message: &ControlMessage) {
        for number in 1..=self.cluster.settings.coordinators {
            self.send(from, NodeId::Coordinator(CoordinatorId(number)), group, message.clone().into());
        }
    }

    pub(crate) fn on_arrival(&mut self, id: MessageId) {
        let Some(flight) = self.cluster.network.arrive(id) else { return };
        let from = flight.from;
        let to = flight.to;
        let lost = flight.lost;
        let envelope = flight.message;
        let Envelope { group, cargo, sent_event, .. } = *envelope;
        self.log.set_cause(Some(sent_event));
        if lost.is_some() {
            // Its loss was already emitted, when it was sent or when the link was cut.
            return;
        }
        if !self.cluster.can_receive(to) {
            self.emit(EventKind::MessageLost { message: id, from, to, cargo, reason: LossReason::ReceiverDown });
            return;
        }
        let received = self.emit_as_cause(EventKind::MessageReceived { message: id, from, to, cargo });
        match to {
            NodeId::Server(server) => {
                let delivery = Delivery { from, envelope, cause: Some(received) };
                self.on_arrival_at_server(server, delivery);
            }
            NodeId::Coordinator(node) => self.with_coordinator(node, |coordinator, now, out| match envelope.packet {
                Packet::Control(message) => coordinator.on_message(now, from, group, message, out),
                Packet::Client(ClientMessage::WhoIsPrimary(asked)) => coordinator.on_question(from, asked, out),
                // Nobody sends these to a coordinator.
                Packet::Client(_) | Packet::Peer(_) | Packet::Balancer(_) => {}
            }),
            NodeId::Client(client) => match envelope.packet {
                Packet::Client(message) => {
                    self.with_client(client, |client, now, effects| client.on_message(now, from, message, effects));
                }
                Packet::Balancer(_) => self.on_announcement(to, from, group),
                // Nobody sends these to a client.
                Packet::Control(_) | Packet::Peer(_) => {}
            },
        }
    }

    /// Queues a message at a server, which handles it as soon as it is free.
    fn on_arrival_at_server(&mut self, id: ServerId, delivery: Delivery) {
        let now = self.now;
        let service_time = self.cluster.settings.service_time;
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        let incarnation = server.incarnation();
        if let Packet::Client(message) = &delivery.envelope.packet
            && let Some((operation, ..)) = message.request()
        {
            self.requests.on_received(operation, id, incarnation);
        }
        if server.status() == ServerStatus::Paused {
            server.runs_or_defers(|| Due::Served { server: id, incarnation, delivery: Box::new(delivery) });
            return;
        }
        let Envelope { group, packet, .. } = &*delivery.envelope;
        if let (Some(group), NodeId::Server(from), Packet::Peer(message)) = (*group, delivery.from, packet)
            && message.brings_data()
        {
            let effects = self.cluster.servers.step(id, |server, effects| {
                let local = server.clock.reading(now);
                if let Some(instance) = server.instance_mut(group) {
                    instance.handle(local, Input::Arrival { from, message }, effects);
                }
            });
            self.apply_effects(id, group, effects, None);
        }
        if service_time == Span::ZERO || !needs_service_time(packet) {
            self.handle(id, delivery);
            return;
        }
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        let done = server.reserve_service_time(now, service_time);
        self.queue.push(done, Due::Served { server: id, incarnation, delivery: Box::new(delivery) });
    }

    pub(crate) fn on_served(&mut self, id: ServerId, incarnation: Incarnation, delivery: Delivery) {
        let Some(server) = self.current(id, incarnation) else { return };
        if server.status() == ServerStatus::Paused {
            server.runs_or_defers(|| Due::Served { server: id, incarnation, delivery: Box::new(delivery) });
        } else if server.is_up() {
            self.log.set_cause(delivery.cause);
            self.handle(id, delivery);
        }
    }

    fn handle(&mut self, id: ServerId, delivery: Delivery) {
        let Delivery { from, envelope, .. } = delivery;
        match (envelope.group, &envelope.packet) {
            (None, Packet::Control(ControlMessage::Lease { clock })) => {
                self.with_all_instances(id, || Input::Lease(*clock));
            }
            (None, Packet::Control(ControlMessage::PartIn { groups, membership, incarnation })) => {
                self.drop_other_groups(id, groups, *membership, *incarnation);
            }
            (Some(group), Packet::Balancer(message)) => self.on_balancer_message(id, from, group, *message),
            (Some(group), Packet::Client(message @ ClientMessage::Answer { .. })) if self.queues_calls(group) => {
                self.relay_answer(id, from, group, message);
            }
            (Some(group), Packet::Client(message))
                if matches!(from, NodeId::Client(_)) && self.cluster.has_balancer(group) =>
            {
                self.forward_call(id, from, group, message);
            }
            (
                _,
                Packet::Client(
                    message @ (ClientMessage::Answer { .. }
                    | ClientMessage::PrimaryIs { .. }
                    | ClientMessage::UncheckedInstances { .. }),
                ),
            ) => {
                self.with_reader(id, |reader, now, effects| reader.on_message(now, from, message.clone(), effects));
            }
            (Some(group), Packet::Client(message)) if self.queues_calls(group) => {
                if let Some((operation, ..)) = message.request() {
                    self.on_call(id, from, group, operation);
                }
            }
            (Some(group), packet) => {
                let server = self.cluster.servers.get(id);
                if server.is_some_and(|server| server.has_no_room(group, packet)) && !self.redirects(id, group, packet)
                {
                    self.refuse_for_full_disk(id, from, group, packet);
                } else {
                    self.handle_in_group(id, from, group, envelope.packet);
                }
            }
            (None, _) => {}
        }
    }

    /// A server that doesn't lead sends a client on, whatever the state of its own disk.
    fn redirects(&self, id: ServerId, group: GroupId, packet: &Packet) -> bool {
        matches!(packet, Packet::Client(_))
            && self.cluster.description(group).has_leader()
            && !self.cluster.claims_to_lead(id, group)
    }

    /// The server's instance of the group handles a message.
    fn handle_in_group(&mut self, id: ServerId, from: NodeId, group: GroupId, packet: Packet) {
        let is_managed = self.cluster.catalogue.protocol(group).is_some_and(ProtocolKind::is_managed);
        if let Packet::Client(message) = &packet
            && let Some((operation, sending, Request::Change { file, change, .. })) = message.request()
            && (self.planner().refuses_change(id, group, change)
                || (is_managed && self.planner().has_restarted_elsewhere(*file, group, id)))
        {
            let answer = ClientMessage::Answer { operation, sending: Some(sending), answer: Answer::NotPrimary };
            return self.send(id.into(), from, Some(group), answer.into());
        }
        if let Packet::Client(message) = &packet
            && let Some((.., Request::Change { file, .. } | Request::Read { file, .. })) = message.request()
            && self.cluster.catalogue.protocol(group).is_some_and(ProtocolKind::needs_interpreter)
        {
            let name = self.cluster.catalogue.name_shared(*file);
            self.with_instance(id, group, Input::FileName(*file, &name));
        }
        match (packet, from) {
            (Packet::Client(ClientMessage::Request { operation, sending, request }), _) => {
                let effects = self.effects_of(id, group, Input::Client { from, operation, request });
                self.apply_effects(id, group, effects, Some((operation, sending)));
            }
            (Packet::Client(ClientMessage::CausalRequest { operation, sending, request, context }), _) => {
                let effects = self.effects_of(id, group, Input::CausalClient { from, operation, request, context });
                self.apply_effects(id, group, effects, Some((operation, sending)));
            }
            (Packet::Client(ClientMessage::RequestWith { operation, sending, request, context, options }), _) => {
                let input = Input::ClientWith { from, operation, request, context, options };
                let effects = self.effects_of(id, group, input);
                self.apply_effects(id, group, effects, Some((operation, sending)));
            }
            (Packet::Peer(message), NodeId::Server(from)) => {
                self.with_instance(id, group, Input::Message { from, message });
            }
            (Packet::Control(ControlMessage::Directive(directive)), _) if is_managed => {
                self.with_instance(id, group, Input::Directive { from, directive });
            }
            // Nobody sends these to a member of a group.
            (Packet::Client(_) | Packet::Peer(_) | Packet::Control(_) | Packet::Balancer(_), _) => {}
        }
    }

    fn refuse_for_full_disk(&mut self, id: ServerId, from: NodeId, group: GroupId, packet: &Packet) {
        let server = NodeId::Server(id);
        if let Packet::Client(message) = packet
            && let Some((operation, sending, _)) = message.request()
        {
            let answer = ClientMessage::Answer { operation, sending: Some(sending), answer: Answer::DiskFull };
            self.send(server, from, Some(group), answer.into());
        } else {
            let cargo = packet.cargo(Some(group));
            let reason = LossReason::DiskFull;
            self.emit(EventKind::MessageLost { message: MessageId(0), from, to: server, cargo, reason });
        }
    }

    /// Gives every coordinator node the same input.
    pub(crate) fn with_coordinators(&mut self, input: impl Fn(&mut Coordinator, Time, &mut CoordinatorOut)) {
        for node in self.cluster.coordinators.ids().collect::<Vec<_>>() {
            self.with_coordinator(node, &input);
        }
    }

    /// Gives a coordinator node an input, and applies its effects.
    pub(crate) fn with_coordinator(
        &mut self,
        id: CoordinatorId,
        input: impl FnOnce(&mut Coordinator, Time, &mut CoordinatorOut),
    ) {
        let now = self.now;
        let work = self.cluster.coordinators.step(id, |node, out| input(node, now, out));
        let Some((mut out, start)) = work else { return };
        for effect in out.effects.drain(..) {
            match effect {
                CoordinatorEffect::Send { to, group, message } => {
                    self.send(NodeId::Coordinator(id), to, group, message.into());
                }
                CoordinatorEffect::Answer { client, message } => {
                    self.send(NodeId::Coordinator(id), client, None, message.into());
                }
                CoordinatorEffect::SetTimer { after } => {
                    self.queue.push(self.now + after, Due::CoordinatorTimer { node: id, start });
                }
                CoordinatorEffect::Tell { group, note } => self.emit_coordinator_note(id, group, note),
            }
        }
        self.cluster.coordinators.recycle(out);
    }
}

/// Whether a server spends its service time on a message: requests, updates and full copies.
fn needs_service_time(packet: &Packet) -> bool {
    matches!(packet, Packet::Client(message) if message.request().is_some()) || packet.brings_data()
}

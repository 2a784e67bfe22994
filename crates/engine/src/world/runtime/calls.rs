//! Calls to a service: how they start, wait in an instance's queue, read the service's file, and are answered.
//!
//! An instance reads as a client on its own server does, so the server's links, pauses and crashes all apply.

use crate::client::{Client, ClientEffect, Outcome, ReadTarget, Refusal};
use crate::event::OperationKind;
use crate::replication::{Answer, ClientMessage, Incarnation, Request};
use crate::sim::{ClientId, FileId, GroupId, NodeId, OperationId, ServerId, Span, Time};
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::requests::CLIENT;
use crate::world::requests::operations::{Operation, Source};
use crate::world::state::call_queue::{Admission, CallQueue, HeldCall, QueueLimits};
use crate::world::state::due::Due;

/// The round trips that a call may need for its read and its answer, once it has left the queue.
const RESERVED_ROUND_TRIPS: u64 = 4;

/// One instance of a service.
#[derive(Clone, Copy)]
struct Place {
    service: FileId,
    server: ServerId,
}

impl World {
    pub(super) fn call(&mut self, client: ClientId, name: &str) -> Result<OperationId, CommandError> {
        let (service, group) = self.cluster.find_service(name)?;
        Ok(self.start_call(client, service, group, Source::Client))
    }

    pub(crate) fn on_traffic(&mut self, service: FileId) {
        let Some(state) = self.cluster.services.all.get_mut(&service) else { return };
        let group = state.group;
        if let Some(next) = state.take_call(self.now) {
            self.queue.push(next, Due::Traffic(service));
            self.start_call(CLIENT, service, group, Source::Traffic);
        }
    }

    pub(crate) fn start_call(
        &mut self,
        client: ClientId,
        service: FileId,
        group: GroupId,
        source: Source,
    ) -> OperationId {
        let target = self.cluster.member(group, ReadTarget::Primary);
        let call = self.new_operation(client.into(), OperationKind::Call, service, target);
        let call = self.begin(Operation { source, ..call });
        self.send_request(client, call, service, Request::Call, target);
        call
    }

    /// Limits each service's traffic to so many calls per second.
    pub(crate) fn throttle_traffic(&mut self, limit: u32) {
        for (service, state) in &mut self.cluster.services.all {
            if let Some(next) = state.throttle(limit, self.now) {
                self.queue.push(next, Due::Traffic(*service));
            }
        }
    }

    /// Stops the traffic, and drops every call and the reads for it.
    pub(crate) fn forget_calls(&mut self) {
        self.cluster.clients.forget_calls();
        self.cluster.services.stop_traffic();
        self.cluster.services.drop_calls();
        self.requests.forget_open_calls();
    }

    /// Whether the calls of a group come here. The protocol itself answers those of a service without any state.
    pub(super) fn queues_calls(&self, group: GroupId) -> bool {
        self.cluster.services.service_file(group).is_some()
            || self.cluster.fixed_servers(group).is_some_and(<[_]>::is_empty)
    }

    pub(super) fn on_call(&mut self, server: ServerId, client: NodeId, group: GroupId, operation: OperationId) {
        // The request carries its deadline, so an instance ignores a call whose client has given up.
        let Some(deadline) = self.deadline_of(operation).filter(|deadline| self.now <= *deadline) else { return };
        let call = HeldCall { operation, client, deadline, received: self.log.cause() };
        match self.admit(server, group, call) {
            Some((place, Admission::Begun)) => self.schedule_end_of_call(place),
            Some((_, Admission::Held)) => {}
            Some((_, Admission::Answer(answer))) => self.send_answer(server, group, call, answer),
            None => self.send_answer(server, group, call, Answer::NotPrimary),
        }
    }

    pub(super) fn deadline_of(&self, call: OperationId) -> Option<Time> {
        let call = self.requests.operations().get(call)?;
        Some(call.started + self.cluster.clients.get(call.client)?.settings().time_out)
    }

    /// None if the server has no active instance. One that has just become a standby still finishes its calls.
    fn admit(&mut self, server: ServerId, group: GroupId, call: HeldCall) -> Option<(Place, Admission)> {
        let service = self.cluster.services.service_file(group)?;
        let incarnation = self.cluster.servers.get(server)?.incarnation();
        let is_active = self.cluster.takes_calls(server, group);
        let timing = self.cluster.settings.timing();
        let state = self.cluster.services.all.get_mut(&service)?;
        if !is_active && !state.queues.get(&server).is_some_and(|queue| queue.knows(call.operation)) {
            return None;
        }
        let reserve = timing.round_trips(if state.reads.is_some() { RESERVED_ROUND_TRIPS } else { 1 });
        let reserve = reserve.min(call.deadline.since(self.now).divided_by(2));
        let limits = QueueLimits { service_time: state.service_time(), length: state.queue, reserve };
        let queue = state.queues.entry(server).or_insert_with(|| CallQueue::new(incarnation));
        debug_assert_eq!(queue.incarnation, incarnation, "a queue doesn't outlive its server's process");
        Some((Place { service, server }, queue.admit(self.now, call, limits)))
    }

    fn schedule_end_of_call(&mut self, place: Place) {
        let queue = self.queue_at(place);
        if queue.len() > 0 {
            let done_at = queue.done_at;
            let due = Due::CallServed { server: place.server, incarnation: queue.incarnation, service: place.service };
            debug_assert!(done_at >= self.now, "no call is done before it has begun");
            self.queue.push(done_at, due);
        }
    }

    pub(crate) fn on_call_served(&mut self, server: ServerId, incarnation: Incarnation, service: FileId) {
        let due = || Due::CallServed { server, incarnation, service };
        if !self.current(server, incarnation).is_some_and(|running| running.runs_or_defers(due)) {
            return;
        }
        let Some(state) = self.cluster.services.all.get_mut(&service) else { return };
        let service_time = state.service_time();
        let read = state.reads.map(|file| (file, state.read_from));
        let Some(call) = state.queues.get_mut(&server).and_then(|queue| queue.finish(self.now, service_time)) else {
            return;
        };
        let place = Place { service, server };
        self.schedule_end_of_call(place);
        self.log.set_cause(call.received);
        match read {
            Some((file, from)) => self.start_read(place, call, file, from),
            None => self.answer_call(place, call, Answer::Served),
        }
    }

    fn start_read(&mut self, place: Place, call: HeldCall, file: FileId, from: ReadTarget) {
        let server = place.server;
        let Some(&Operation { client, source, .. }) = self.requests.operations().get(call.operation) else { return };
        let target = self.cluster.target(file, from);
        let request = Request::Read { file, any_server: from != ReadTarget::Primary };
        let read = self.new_operation(client.into(), OperationKind::Read, file, target);
        let read = self.begin(Operation { source: source.read_source(), instance: Some(server), ..read });
        self.requests.prepare_request(&self.cluster, read, file, &request);
        self.requests.on_read_for_call(call.operation, read);
        self.queue_at(place).on_read_started(read, call);
        self.ensure_reader(server);
        let is_healthy = |other: &ServerId| {
            self.cluster.can_store(*other) && self.cluster.can_communicate(server.into(), (*other).into())
        };
        let reader = self.cluster.clients.reader(server);
        let recovered: Vec<ServerId> = reader.into_iter().flat_map(Client::failed_servers).filter(is_healthy).collect();
        // The read gives up in time to tell the caller why.
        let margin = self.cluster.settings.timing().round_trips(1) + reader.map_or(Span::ZERO, Client::tick);
        let left = call.deadline.max(self.now).since(self.now);
        let deadline = call.deadline - margin.min(left.divided_by(4));
        let group = self.assessor().group_of(file);
        let has_copy = self.cluster.copy_on_disk(server, group, file).is_some_and(|copy| copy.content.is_some());
        self.with_reader(server, |reader, now, effects| {
            for other in recovered {
                reader.on_recovered(other);
            }
            reader.set_local_copy(group, has_copy);
            reader.start_until(now..deadline, read, request, target, effects);
        });
    }

    fn ensure_reader(&mut self, id: ServerId) {
        if let Some(server) = self.cluster.servers.get(id).filter(|_| self.cluster.clients.reader(id).is_none()) {
            self.cluster.clients.add_reader(id, server.zone(), server.incarnation());
            self.update_client_neighbours();
        }
    }

    pub(super) fn with_reader(
        &mut self,
        server: ServerId,
        input: impl FnOnce(&mut Client, Time, &mut Vec<ClientEffect>),
    ) {
        let now = self.now;
        if let Some(effects) = self.cluster.clients.step_reader(server, |reader, effects| input(reader, now, effects)) {
            self.apply_client_effects(server.into(), effects);
        }
    }

    pub(crate) fn on_reader_timer(&mut self, server: ServerId, incarnation: Incarnation) {
        let due = || Due::ReaderTimer { server, incarnation };
        if self.current(server, incarnation).is_some_and(|running| running.runs_or_defers(due)) {
            self.with_reader(server, Client::on_timer);
        }
    }

    pub(super) fn on_read_ended(&mut self, server: ServerId, read: OperationId) {
        let waiting = self.cluster.services.all.iter_mut().find_map(|(service, state)| {
            let call = state.queues.get_mut(&server)?.on_read_ended(read)?;
            Some((*service, call))
        });
        let Some((service, call)) = waiting else { return };
        let answer = match self.outcome_of(read) {
            Some(Outcome::Found(Some(copy))) if copy.content.is_some() => {
                Answer::ServedWith { read, copy: copy.clone() }
            }
            _ => Answer::FileUnavailable { read },
        };
        self.answer_call(Place { service, server }, call, answer);
    }

    fn answer_call(&mut self, place: Place, call: HeldCall, answer: Answer) {
        debug_assert!(self.cluster.servers.is_up(place.server), "only a running instance answers");
        let now = self.now;
        self.queue_at(place).on_answered(now, call.operation, &answer);
        self.send_answer(place.server, self.assessor().group_of(place.service), call, answer);
    }

    fn queue_at(&mut self, Place { service, server }: Place) -> &mut CallQueue {
        self.cluster.services.queue_mut(service, server).expect("an instance with a call has a queue")
    }

    fn send_answer(&mut self, server: ServerId, group: GroupId, call: HeldCall, answer: Answer) {
        let message = ClientMessage::Answer { operation: call.operation, sending: None, answer };
        self.send(server.into(), call.client, Some(group), message.into());
    }

    /// A server that has stopped or restarted has lost its queues, its reads and the calls that it was forwarding.
    pub(super) fn drop_calls_of_stopped_servers(&mut self) {
        let servers = &self.cluster.servers;
        let runs = |id: ServerId, since: Incarnation| {
            servers.get(id).is_some_and(|server| server.receives() && server.incarnation() == since)
        };
        for state in self.cluster.services.all.values_mut() {
            state.queues.retain(|server, queue| runs(*server, queue.incarnation));
            state.balancers.retain(|server, balancer| runs(*server, balancer.incarnation));
        }
        self.cluster.services.given_up.retain(|server| servers.get(*server).is_some_and(|found| !found.receives()));
        let stopped: Vec<ServerId> = self
            .cluster
            .clients
            .readers()
            .filter(|(server, since)| !runs(*server, *since))
            .map(|(server, _)| server)
            .collect();
        for server in stopped {
            self.cluster.clients.remove_reader(server);
            let open = self
                .requests
                .operations()
                .iter()
                .filter(|(_, read)| read.instance == Some(server) && read.ended.is_none());
            for read in open.map(|(id, _)| id).collect::<Vec<_>>() {
                self.end_operation(read, Outcome::Refused(Refusal::InstanceStopped));
            }
        }
    }
}

//! Runs the load balancers: starts their instances, delivers their messages, and passes calls and answers through them.

use crate::client::Client;
use crate::event::EventKind;
use crate::replication::{Answer, BalancerMessage, ClientMessage, Incarnation, Packet};
use crate::sim::{FileId, GroupId, NodeId, OperationId, ServerId, Time};
use crate::world::command::error::CommandError;
use crate::world::engine::World;
use crate::world::state::balancer::{Balancer, BalancerConfig, BalancerEffect, IncomingCall};
use crate::world::state::due::Due;

impl World {
    pub(super) fn check_balancer_servers(&self, servers: &[ServerId]) -> Result<(), CommandError> {
        servers.iter().try_for_each(|server| {
            self.cluster.status(*server)?;
            if self.planner().is_staying(*server) { Ok(()) } else { Err(CommandError::AlreadyLeaving(*server)) }
        })
    }

    /// Starts and stops instances to match a balancer's new servers. If none of those that remain holds the address,
    /// the operator gives it to the first one that runs.
    pub(super) fn rearrange_balancer(&mut self, service: FileId) {
        let Some(state) = self.cluster.services.all.get_mut(&service) else { return };
        let group = state.group;
        let servers = state.balancer_servers.clone();
        state.balancers.retain(|server, _| servers.contains(server));
        for &server in &servers {
            if self.cluster.balancer(group, server).is_none() {
                self.start_balancer(service, server);
            }
        }
        let holder = self.cluster.address_holders(group).first().copied();
        let running = servers.iter().copied().find(|server| self.cluster.servers.is_up(*server));
        if let (None, Some(server)) = (holder, running) {
            self.with_balancer(service, server, |balancer, now, _, effects| balancer.take_address(now, effects));
        }
        self.cluster.clients.set_balancer(group, holder.or(running).or(servers.first().copied()));
    }

    pub(super) fn start_balancers(&mut self, server: ServerId) {
        for service in self.cluster.services.balanced_on(server).collect::<Vec<_>>() {
            self.start_balancer(service, server);
        }
    }

    fn start_balancer(&mut self, service: FileId, server: ServerId) {
        let Some(host) = self.cluster.servers.get(server).filter(|host| host.receives()) else { return };
        let incarnation = host.incarnation();
        let targets = self.cluster.instance_servers(self.assessor().group_of(service));
        let Some(state) = self.cluster.services.all.get_mut(&service) else { return };
        state.balancers.insert(server, Balancer::new(self.now, server, incarnation, targets));
        self.queue.push(self.now, Due::BalancerTick { server, incarnation, service });
    }

    pub(crate) fn on_balancer_tick(&mut self, server: ServerId, incarnation: Incarnation, service: FileId) {
        let due = || Due::BalancerTick { server, incarnation, service };
        if !self.current(server, incarnation).is_some_and(|host| host.runs_or_defers(due)) {
            return;
        }
        let mut next_tick = None;
        self.with_balancer(service, server, |balancer, now, config, effects| {
            if now >= balancer.next_tick {
                balancer.on_tick(now, config, effects);
                balancer.next_tick = now + config.interval;
                next_tick = Some(balancer.next_tick);
            }
        });
        if let Some(at) = next_tick {
            self.queue.push(at, due());
        }
    }

    pub(super) fn on_balancer_message(&mut self, id: ServerId, from: NodeId, group: GroupId, message: BalancerMessage) {
        let (NodeId::Server(sender), Some(service)) = (from, self.cluster.services.service_file(group)) else { return };
        if message == BalancerMessage::HealthCheck {
            let report = BalancerMessage::HealthReport { takes_calls: self.cluster.takes_calls(id, group) };
            return self.send(id.into(), from, Some(group), Packet::Balancer(report));
        }
        self.with_balancer(service, id, |balancer, now, config, effects| {
            balancer.on_message(now, sender, message, config, effects);
        });
    }

    /// A client follows the latest announcement, unless it is from a server that an operator has taken off the list.
    pub(super) fn on_announcement(&mut self, client: NodeId, from: NodeId, group: Option<GroupId>) {
        if let (NodeId::Client(client), NodeId::Server(server), Some(group)) = (client, from, group)
            && self.cluster.balancer_servers(group).contains(&server)
        {
            self.with_client(client, |client, _, _| client.set_balancer(group, Some(server)));
        }
    }

    fn with_balancer(
        &mut self,
        service: FileId,
        server: ServerId,
        input: impl FnOnce(&mut Balancer, Time, &BalancerConfig, &mut Vec<BalancerEffect>),
    ) {
        let Some(config) = self.cluster.balancer_config(service) else { return };
        let Some(balancer) = self.cluster.services.balancer_mut(service, server) else { return };
        let mut effects = Vec::new();
        input(balancer, self.now, &config, &mut effects);
        let group = Some(self.assessor().group_of(service));
        for effect in effects {
            match effect {
                BalancerEffect::Send { to, message } => {
                    self.send(server.into(), to.into(), group, Packet::Balancer(message));
                }
                BalancerEffect::Announce => {
                    for client in self.cluster.clients.iter().map(Client::id).collect::<Vec<_>>() {
                        let announcement = Packet::Balancer(BalancerMessage::Announcement);
                        self.send(server.into(), NodeId::Client(client), group, announcement);
                    }
                }
                BalancerEffect::TookAddress => {
                    self.emit(EventKind::AddressTaken { file: service, server });
                }
                BalancerEffect::Yielded { to } => {
                    self.emit(EventKind::AddressYielded { file: service, server, to });
                }
                BalancerEffect::TargetsChanged(targets) => {
                    self.emit(EventKind::TargetsChanged { file: service, server, targets });
                }
            }
        }
    }

    /// A visitor's call has reached a server of a service that has a load balancer.
    pub(super) fn forward_call(&mut self, server: ServerId, client: NodeId, group: GroupId, request: &ClientMessage) {
        let Some((operation, ..)) = request.request() else { return };
        let Some(service) = self.cluster.services.service_file(group) else { return };
        let Some(call) = self.incoming_call(service, operation, client) else { return };
        let balancer = self.cluster.services.balancer_mut(service, server);
        if let Some(target) = balancer.and_then(|balancer| balancer.forward(self.now, call)) {
            self.send(server.into(), target.into(), Some(group), request.clone().into());
        }
    }

    fn incoming_call(&self, service: FileId, operation: OperationId, client: NodeId) -> Option<IncomingCall> {
        let deadline = self.deadline_of(operation).filter(|deadline| self.now <= *deadline)?;
        let sender = self.cluster.clients.get(self.requests.operations().get(operation)?.client)?;
        // Two attempts can arrive closer together than they were sent.
        let attempt = sender.settings().attempt_time_out.divided_by(2);
        let patience = self.cluster.services.all.get(&service)?.queue_wait() + attempt;
        Some(IncomingCall { operation, client, deadline, patience })
    }

    /// An instance's answer has reached the server of the load balancer that forwarded the call.
    pub(super) fn relay_answer(&mut self, server: ServerId, from: NodeId, group: GroupId, message: &ClientMessage) {
        let (NodeId::Server(instance), ClientMessage::Answer { operation, answer, .. }) = (from, message) else {
            return;
        };
        let service = self.cluster.services.service_file(group);
        let Some(balancer) = service.and_then(|service| self.cluster.services.balancer_mut(service, server)) else {
            return;
        };
        let client = if *answer == Answer::NotPrimary {
            balancer.on_refusal(*operation)
        } else {
            balancer.on_answer(*operation)
        };
        if let Some(client) = client {
            let relayed = ClientMessage::Relayed { operation: *operation, instance, answer: answer.clone() };
            self.send(server.into(), client, Some(group), relayed.into());
        }
    }
}

//! Builds a world's [`View`].

use std::collections::BTreeSet;

use super::Viewer;
use super::types::{
    ClientView, CoordinatorNodeView, CoordinatorView, CopyView, Duty, GroupRoleView, GroupView, InstanceView, LinkView,
    MessageView, OperationView, OutcomeView, Role, ServerView, ServiceView, View, WaitingView,
};
use crate::client::Outcome;
use crate::event::{MAIN_GROUP, MessageKind};
use crate::replication::{
    ConsensusRole, Contract, Coordinator, Copy, Epoch, FileMap, GroupSpec, Held, Instance, Packet, Payload as _,
    Property, ProtocolKind,
};
use crate::sim::{Flight, GroupId, LinkQuality, NodeId, OperationId, ServerId};
use crate::world::requests::operations::{Operation, Source};
use crate::world::settings::ServiceSettings;
use crate::world::state::envelope::Envelope;
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

impl Viewer<'_> {
    pub fn view(&self) -> View {
        let group = self.representative_group();
        View {
            now: self.now,
            servers: self.cluster.servers.iter().map(|(id, server)| self.server_view(id, server, group)).collect(),
            coordinator: self.coordinator_view(group),
            clients: self
                .cluster
                .clients
                .iter()
                .map(|client| ClientView { id: client.id(), zone: client.settings().zone })
                .collect(),
            links: self.link_views(),
            client_cuts: self.client_cuts(),
            messages: self.messages(),
            operations: self
                .requests
                .operations()
                .iter()
                .filter(|(_, operation)| operation.source == Source::Client)
                .map(|(id, operation)| self.operation_view(id, operation))
                .collect(),
            services: self.service_views(),
            ledger: self.ledger.ledger(),
            policy: self.cluster.settings.policy,
            contracts: self.contracts_of_files(),
        }
    }

    pub fn messages(&self) -> Vec<MessageView> {
        self.cluster.network.flights().map(|flight| self.message_view(flight)).collect()
    }

    fn server_view(&self, id: ServerId, server: &Server, representative: GroupId) -> ServerView {
        let groups: Vec<GroupRoleView> =
            server.instances().filter_map(|(group, instance)| self.group_role(id, group, instance)).collect();
        let main = server.instance(representative);
        let shown = self.shown_instance(server);
        let main_role = groups.iter().find(|role| role.group == representative);
        let role = match main_role {
            _ if !server.receives() => Role::Down,
            Some(main) => main.role,
            None if self.cluster.description(MAIN_GROUP).has(Property::AnyMemberServes) => Role::Replica,
            None if representative != MAIN_GROUP && !groups.is_empty() => Role::Replica,
            None => Role::Joining,
        };
        let epoch_on_disk = main.map_or(Epoch(0), Instance::epoch_on_disk);
        ServerView {
            id,
            zone: server.zone(),
            tier: self.cluster.settings.tiers.server_tier(id),
            status: server.status(),
            role,
            station: shown.and_then(Instance::station),
            epoch: main_role.map_or(epoch_on_disk, |main| main.epoch),
            suspected: self.cluster.is_suspected(id),
            last_index: main.and_then(Instance::log_end).map_or(0, |end| end.index),
            copies: self.copy_views(server),
            waiting: server.instances().find_map(|(_, instance)| self.waiting_view(instance)),
            groups,
            disk: server.disk_condition(),
            clock_drift_ppm: server.clock.drift_ppm(),
            used_bytes: server.used_bytes(),
        }
    }

    pub fn server_lines(&self, server: ServerId) -> Vec<(&'static str, String)> {
        let shown = self.cluster.servers.get(server).and_then(|server| self.shown_instance(server));
        shown.map_or_default(Instance::lines)
    }

    /// The role that a server believes it has in a group. `None` while it is down.
    fn group_role(&self, id: ServerId, group: GroupId, instance: &Instance) -> Option<GroupRoleView> {
        let in_sync = match self.cluster.membership(group) {
            Some(membership) if self.cluster.settings.policy.control.is_in_sync_set_full(membership.in_sync.len()) => {
                membership.has(id)
            }
            Some(membership) => membership.in_sync.contains(&id),
            // Without a coordinator, the members' own state decides.
            None => instance.consensus_state().map_or_else(
                || self.cluster.catalogue.members(group).contains(&id),
                |state| state.role != ConsensusRole::Learner,
            ),
        };
        let rank = instance.rank()?;
        let role = match (rank.is_primary, in_sync) {
            (true, _) => Role::Primary,
            (false, true) => Role::Replica,
            (false, false) => Role::Joining,
        };
        Some(GroupRoleView { group, role, station: instance.station(), epoch: rank.epoch })
    }

    /// The instance of the only group whose files the server stores. If it stores none, and no other managed group has
    /// files, the instance of the group of all servers.
    fn shown_instance<'a>(&self, server: &'a Server) -> Option<&'a Instance> {
        let keeps_files = |instance: &Instance| instance.files().is_some_and(|files| !files.is_empty());
        let mut keeping = server.instances().filter(|(_, instance)| instance.rank().is_some() && keeps_files(instance));
        let is_elsewhere = |(group, spec): (GroupId, &GroupSpec)| {
            group != MAIN_GROUP && spec.protocol.keeps_files() && spec.protocol.is_managed()
        };
        match (keeping.next(), keeping.next()) {
            (Some((_, only)), None) => Some(only),
            (None, _) if !self.cluster.catalogue.groups().any(is_elsewhere) => server.instance(MAIN_GROUP),
            (None | Some(_), _) => None,
        }
    }

    fn copy_views(&self, server: &Server) -> Vec<CopyView> {
        let mut views = Vec::new();
        for (group, instance) in server.instances() {
            let is_primary = instance.rank().is_some_and(|rank| rank.is_primary);
            let is_in_chain = instance.station().is_some();
            for (file, copy) in instance.files().into_iter().flat_map(FileMap::iter) {
                let Some(content) = copy.content.clone() else { continue };
                let on_disk = instance.copy_on_disk(*file);
                views.push(CopyView {
                    file: *file,
                    name: self.cluster.file_name(*file).to_owned(),
                    version: copy.version,
                    health: match instance.held_on_disk(*file) {
                        held @ Held::Siblings([_, _, ..]) if !self.cluster.description(group).has(Property::Opaque) => {
                            self.ledger.assessor.share(*file, held).0
                        }
                        _ => self.requests.health(*file, Some(copy)),
                    },
                    on_disk: on_disk.is_some_and(|on_disk| on_disk.write == copy.write),
                    is_dirty: is_in_chain && instance.copy_shown(*file).is_none_or(|shown| shown.write != copy.write),
                    content,
                    group,
                    is_primary,
                });
            }
        }
        views.sort_by_key(|view| view.file);
        views
    }

    pub(super) fn waiting_view(&self, instance: &Instance) -> Option<WaitingView> {
        let waiting = instance.waiting()?;
        Some(WaitingView {
            queued: waiting.queued.len(),
            next_file: waiting.queued.first().map(|file| self.cluster.file_name(*file).to_owned()),
            acks: waiting.acks,
            acks_needed: waiting.acks_needed,
            missing: waiting.missing,
            window: waiting.window,
        })
    }

    fn coordinator_view(&self, representative: GroupId) -> CoordinatorView {
        let cluster = self.cluster;
        let groups: Vec<GroupView> = cluster.catalogue.groups().filter_map(|(id, _)| self.group_view(id)).collect();
        let main = groups.iter().find(|group| group.id == representative);
        CoordinatorView {
            epoch: main.map_or(Epoch(0), |main| main.epoch),
            primary: main.and_then(|main| main.primary),
            in_sync: main.map_or_default(|main| main.in_sync.clone()),
            suspects: cluster.coordinators.best_informed().into_iter().flat_map(Coordinator::suspects).collect(),
            electing: main.is_some_and(|main| main.electing),
            waits_for_operator: main.is_some_and(|main| main.waits_for_operator),
            nodes: cluster
                .coordinators
                .statuses()
                .map(|(id, is_up, leads)| CoordinatorNodeView {
                    id,
                    is_up,
                    leads,
                    server: cluster.settings.coordinator_host(id),
                })
                .collect(),
            groups,
        }
    }

    fn group_view(&self, id: GroupId) -> Option<GroupView> {
        let status = self.cluster.group_status(id)?;
        let electing = self.cluster.is_electing(id);
        Some(GroupView {
            id,
            epoch: status.epoch,
            primary: if electing { None } else { status.leader },
            in_sync: status.members,
            joining: status.joining,
            electing,
            waits_for_operator: self.cluster.waits_for_operator(id),
        })
    }

    fn service_views(&self) -> Vec<ServiceView> {
        let view = |service: &ServiceSettings| {
            let group = self.cluster.catalogue.find(&service.name).and_then(|file| self.cluster.catalogue.group(file));
            let servers = self.cluster.servers.iter();
            ServiceView {
                name: service.name.clone(),
                mode: service.protocol.title(),
                instances: servers.filter_map(|(id, server)| self.instance_view(group?, id, server)).collect(),
            }
        };
        self.cluster.settings.services.iter().map(view).collect()
    }

    fn instance_view(&self, group: GroupId, id: ServerId, server: &Server) -> Option<InstanceView> {
        let all_answer = self.cluster.catalogue.protocol(group).is_some_and(ProtocolKind::all_answer);
        let role = self.group_role(id, group, server.instance(group)?);
        let duty = match (server.status(), role.map(|role| role.role)) {
            (ServerStatus::Paused | ServerStatus::Crashed | ServerStatus::Killed, _) => Duty::Down,
            (ServerStatus::Up, Some(Role::Primary)) => Duty::Serves,
            (ServerStatus::Up, Some(Role::Replica)) if all_answer => Duty::Serves,
            (ServerStatus::Up, Some(Role::Replica)) => Duty::StandsBy,
            (ServerStatus::Up, Some(Role::Joining | Role::Down) | None) => Duty::Joins,
        };
        Some(InstanceView { server: id, duty, epoch: role.map_or(Epoch(0), |role| role.epoch) })
    }

    /// The links between servers and to the coordinator; those to clients are not shown.
    fn link_views(&self) -> Vec<LinkView> {
        let nodes: Vec<NodeId> =
            self.cluster.network.nodes().filter(|node| !matches!(node, NodeId::Client(_))).collect();
        let mut views = Vec::with_capacity(nodes.len() * nodes.len() / 2);
        for (index, first) in nodes.iter().enumerate() {
            for second in &nodes[index + 1..] {
                views.push(self.link_view(*first, *second));
            }
        }
        views
    }

    fn client_cuts(&self) -> Vec<LinkView> {
        let is_client = |node: &NodeId| matches!(node, NodeId::Client(_));
        let with_client = self.cluster.network.cuts().filter(|(from, to)| is_client(from) || is_client(to));
        let pairs: BTreeSet<(NodeId, NodeId)> = with_client.map(|(from, to)| (from.min(to), from.max(to))).collect();
        pairs.into_iter().map(|(first, second)| self.link_view(first, second)).collect()
    }

    fn link_view(&self, first: NodeId, second: NodeId) -> LinkView {
        let cuts = (self.cluster.network.is_cut(first, second), self.cluster.network.is_cut(second, first));
        let cut_from = match cuts {
            (true, false) => Some(first),
            (false, true) => Some(second),
            _ => None,
        };
        let there = self.cluster.network.quality(first, second);
        let back = self.cluster.network.quality(second, first);
        let quality = LinkQuality {
            loss_per_mille: there.loss_per_mille.max(back.loss_per_mille),
            duplicate_per_mille: there.duplicate_per_mille.max(back.duplicate_per_mille),
            reorder_per_mille: there.reorder_per_mille.max(back.reorder_per_mille),
            slow_factor: there.slow_factor.max(back.slow_factor),
        };
        let since = [self.cluster.network.cut_since(first, second), self.cluster.network.cut_since(second, first)];
        let cut_since = since.into_iter().flatten().min();
        LinkView { first, second, cut: cuts.0 || cuts.1, cut_from, cut_since, quality }
    }

    fn message_view(&self, flight: &Flight<Box<Envelope>>) -> MessageView {
        let cargo = flight.message.cargo;
        let receiver_is_down = !self.cluster.can_receive(flight.to);
        let own_label = if let Packet::Peer(message) = &flight.message.packet { message.label() } else { None };
        let label = match (cargo.kind, cargo.version) {
            (MessageKind::Update, Some(version)) if cargo.count > 1 => format!("{} up to {version}", cargo.count),
            (_, Some(version)) => version.to_string(),
            (_, None) => own_label.unwrap_or_default().to_owned(),
        };
        MessageView {
            id: flight.id,
            from: flight.from,
            to: flight.to,
            kind: cargo.kind,
            file: cargo.file,
            label,
            sent: flight.sent,
            arrives: flight.arrives,
            lost: flight.lost,
            doomed: flight.lost.is_some() || receiver_is_down,
        }
    }

    fn operation_view(&self, id: OperationId, operation: &Operation) -> OperationView {
        let (ended, outcome) = match &operation.ended {
            None => (None, OutcomeView::Pending),
            Some((at, outcome)) => {
                (Some(*at), outcome_view(outcome, operation.call.as_ref().and_then(|call| call.copy.as_ref())))
            }
        };
        OperationView {
            id,
            client: operation.client,
            kind: operation.kind,
            file: operation.file,
            name: self.cluster.catalogue.name_shared(operation.file),
            started: operation.started,
            ended,
            outcome,
            siblings: operation.siblings.clone(),
        }
    }

    /// The distinct contracts of the groups that store files.
    fn contracts_of_files(&self) -> Vec<Contract> {
        let mut found = Vec::new();
        for (group, _) in self.cluster.catalogue.groups().filter(|(_, spec)| spec.keeps_files()) {
            let contract = self.cluster.contract(group);
            if !found.contains(&contract) {
                found.push(contract);
            }
        }
        found
    }
}

/// `served` is the file that a service has returned.
fn outcome_view(outcome: &Outcome, served: Option<&Copy>) -> OutcomeView {
    match outcome {
        Outcome::Done(version) => OutcomeView::Ok { version: Some(*version), content: None },
        Outcome::Served => OutcomeView::Ok {
            version: served.map(|copy| copy.version),
            content: served.and_then(|copy| copy.content.clone()),
        },
        Outcome::Found(copy) => {
            let found = copy.as_ref().filter(|copy| copy.content.is_some());
            OutcomeView::Ok {
                version: found.map(|copy| copy.version),
                content: found.and_then(|copy| copy.content.clone()),
            }
        }
        Outcome::Refused(refusal) => OutcomeView::Refused(*refusal),
        Outcome::Unknown => OutcomeView::Unknown,
    }
}

//! Performs the membership's steps: places copies, announces members, and adds and removes servers.

use std::sync::Arc;

use crate::event::EventKind;
use crate::replication::{CopyCount, GroupPlacement, GroupSpec, Incarnation, Input, OperatorRequest, Voter};
use crate::sim::{FileId, GroupId, NodeId, ServerId, TierId, ZoneId};
use crate::world::command::error::CommandError;
use crate::world::command::{FirstCopies, Placement};
use crate::world::engine::World;
use crate::world::membership::copies::{Assignment, FirstAssignment};
use crate::world::membership::removal::RemovalStep;
use crate::world::membership::unmanaged::Roster;
use crate::world::state::due::Due;

impl World {
    pub(super) fn add_server(&mut self, zone: Option<ZoneId>, tier: Option<TierId>) -> Result<(), CommandError> {
        let server = self.cluster.servers.next_id().ok_or(CommandError::TooManyServers)?;
        let zone = zone.or_else(|| self.planner().emptiest_tier_zone(tier?));
        let zone = zone.unwrap_or_else(|| self.planner().emptiest_zone());
        if self.cluster.zones_without_power.contains(&zone) {
            return Err(CommandError::NoPower(zone));
        }
        self.emit_as_cause(EventKind::ServerAdded { server, zone });
        if let Some(tier) = tier {
            Arc::make_mut(&mut self.cluster.settings).tiers.join(tier, server);
            self.emit(EventKind::TierJoined { server, tier: self.cluster.settings.tiers.name(tier).to_owned() });
        }
        self.with_coordinators(|node, now, out| node.add_server(now, server, zone, out));
        self.place_server(server, zone);
        let losses = self.cluster.network.keep_isolated(self.now, server.into());
        self.emit_all(losses);
        self.update_client_neighbours();
        self.settle_all_members();
        Ok(())
    }

    pub(super) fn remove_server(&mut self, server: ServerId) -> Result<(), CommandError> {
        match self.planner().first_removal_step(server)? {
            RemovalStep::RemoveVotes => {
                self.announce_removal(server);
                self.membership.on_leaving(server);
                self.settle_all_members();
            }
            RemovalStep::Drain => {
                self.announce_removal(server);
                self.reassign_copies(Some(server));
                self.with_coordinators(|node, now, out| node.drain_server(now, server, out));
                // Another server may have left in between, while this one still counted as staying.
                self.reassign_copies(None);
            }
            RemovalStep::Decommission => self.decommission(server),
        }
        Ok(())
    }

    fn announce_removal(&mut self, server: ServerId) {
        self.membership.on_removal_announced(server);
        self.emit_as_cause(EventKind::ServerLeaves { server });
        if let Some(needed) = self.planner().members_lacking_without(server) {
            self.emit(EventKind::RemovalWaits { server, needed });
        }
        if let Some(service) = self.planner().service_that_needs(server) {
            self.emit(EventKind::RemovalWaitsForService { server, service });
        }
    }

    pub(super) fn finish_removals(&mut self) {
        while let Some(server) = self.planner().unneeded_server(&|file| self.backups.is_being_restored(file)) {
            self.decommission(server);
        }
        while let Some(server) = self.planner().server_without_votes() {
            if self.planner().step_without_votes(server) == RemovalStep::Drain {
                if !self.cluster.is_draining(server) {
                    self.with_coordinators(|node, now, out| node.drain_server(now, server, out));
                }
                return;
            }
            self.decommission(server);
        }
    }

    /// Removes a server that no group needs any more.
    pub(super) fn decommission(&mut self, server: ServerId) {
        debug_assert!(!self.assessor().has_last_copy(server), "a server is removed only when no file needs it");
        self.membership.on_removed(server);
        if !self.cluster.servers.remove(server) {
            return;
        }
        Arc::make_mut(&mut self.cluster.settings).tiers.leave(server);
        self.emit_as_cause(EventKind::ServerRemoved { server });
        self.on_disk_lost(server);
        self.drop_calls_of_stopped_servers();
        let lost = self.cluster.network.remove(NodeId::Server(server), self.now);
        self.emit_all(lost);
        self.update_client_neighbours();
        // A coordinator node that has restarted no longer knows which clients to tell of the new primary.
        let nodes = &self.cluster.coordinators;
        let is_subscribed = |client, group| {
            nodes.ids().filter_map(|id| nodes.get(id)).any(|node| node.has_subscriber(NodeId::Client(client), group))
        };
        self.cluster.clients.on_removed(server, is_subscribed);
        self.settle_all_members();
        self.with_coordinators(|node, now, out| node.remove_server(now, server, out));
    }

    /// Adds an adjustable file to the catalogue, with a new group.
    pub(super) fn add_adjustable_file(&mut self, name: &str, first: FirstCopies, mut spec: GroupSpec) -> FileId {
        let placement = Placement::Adjustable(first);
        let fewest = spec.fewest_members(&self.cluster.settings.policy);
        let FirstAssignment { copies, mut servers } = self.planner().first_assignment(name, first, fewest);
        spec.placement = GroupPlacement::Adjustable(servers.clone());
        let group = self.add_group(&spec);
        let file = self.cluster.catalogue.add_file(name, placement, group);
        self.planner().assert_assignment(group, copies, &servers);
        self.membership.on_assigned(file, copies);
        // A kill before the first adjustable file has planned no replacement.
        if self.cluster.catalogue.adjustable_files().len() == 1 {
            for killed in
                self.cluster.servers.ids().filter(|server| self.cluster.is_killed(*server)).collect::<Vec<_>>()
            {
                self.plan_replacement(killed);
            }
        }
        if copies != placement.copies() {
            servers.sort_unstable();
            self.emit(EventKind::CopiesPlaced { file, copies, servers });
        }
        file
    }

    pub(super) fn set_copies(
        &mut self,
        file: FileId,
        copies: CopyCount,
        named: Option<ServerId>,
    ) -> Result<(), CommandError> {
        let assignment = self.planner().change_of_copies(file, copies, named)?;
        self.membership.on_named(&self.cluster, file, named);
        self.assign(assignment);
        Ok(())
    }

    /// Adapts each adjustable file and each service to the present servers and policy. The server `leaving` is about to be drained.
    pub(super) fn reassign_copies(&mut self, leaving: Option<ServerId>) {
        let cause = self.log.cause();
        let mut loads = self.planner().loads();
        for file in self.cluster.catalogue.adjustable_files().collect::<Vec<_>>() {
            if let Some(assignment) = self.planner().reassignment(file, leaving, &mut loads) {
                self.assign(assignment);
                self.log.set_cause(cause);
            }
        }
        self.reassign_instances(leaving);
    }

    /// Replaces the killed servers of an adjustable file that is about to be written anew.
    pub(super) fn replace_all_killed(&mut self, file: FileId) {
        if let Some(next) = self.planner().assignment_after_loss(file)
            && self.cluster.catalogue.assigned(next.group) != Some(&next.servers)
        {
            self.assign(next);
        }
    }

    pub(super) fn assign(&mut self, Assignment { file, group, copies, servers }: Assignment) {
        let Some(protocol) = self.cluster.catalogue.protocol(group) else { return };
        self.planner().assert_assignment(group, copies, &servers);
        let tier = self.cluster.tier(group);
        let spec = GroupSpec { placement: GroupPlacement::Adjustable(servers.clone()), protocol, tier };
        self.membership.on_assigned(file, copies);
        self.cluster.catalogue.set_spec(group, spec.clone());
        let mut servers = servers;
        servers.sort_unstable();
        self.emit_as_cause(EventKind::CopiesPlaced { file, copies, servers });
        if protocol.is_managed() {
            self.with_coordinators(|node, now, out| node.change_group(now, group, spec.clone(), out));
        } else {
            self.settle_members(group);
            self.announce_members(group);
        }
    }

    /// A server has lost its disk. Unless it is restarted in time, spare servers will take over its shards and
    /// its copies of adjustable files.
    pub(super) fn plan_replacement(&mut self, id: ServerId) {
        let policy = &self.cluster.settings.policy;
        let mut protocols = self.cluster.settings.protocols.values().chain([&policy.files]);
        let has_shards = protocols.any(|protocol| protocol.description(policy).splits_files());
        if let Some(server) = self.cluster.servers.get(id)
            && (has_shards || self.cluster.catalogue.has_adjustable_files())
        {
            self.queue.push(
                self.now + policy.control.repair_after,
                Due::ReplaceKilled { server: id, incarnation: server.incarnation() },
            );
        }
    }

    pub(crate) fn replace_killed(&mut self, id: ServerId, incarnation: Incarnation) {
        if let Some(server) = self.current(id, incarnation) {
            server.give_up();
            self.settle_all_members();
        }
    }

    /// Records the first voters of a new group, and starts them.
    pub(crate) fn found_group(&mut self, group: GroupId) {
        if !self.cluster.elects_leader(group) {
            return;
        }
        let founder = |server: &ServerId| {
            Some(Voter { server: *server, disk: self.cluster.servers.get(*server)?.incarnation().disk })
        };
        let founders = self.cluster.catalogue.members(group).iter().filter_map(founder).collect();
        self.cluster.catalogue.set_founders(group, founders);
        let cause = self.log.cause();
        self.announce_members(group);
        self.log.set_cause(cause);
    }

    /// Recomputes the members of all unmanaged groups after servers were added or removed, and tells the members.
    pub(super) fn settle_all_members(&mut self) {
        self.reassign_copies(None);
        let may_change = |placement: &GroupPlacement| !matches!(placement, GroupPlacement::Fixed(_));
        let groups: Vec<GroupId> = self
            .cluster
            .catalogue
            .groups()
            .filter(|(_, spec)| !spec.protocol.is_managed() && may_change(&spec.placement))
            .map(|(group, _)| group)
            .collect();
        for group in groups {
            self.settle_members(group);
            let members = self.cluster.catalogue.members(group).to_vec();
            let takes_part = |world: &Self, id: ServerId| {
                world.cluster.servers.is_up(id) && world.cluster.servers.instance(id, group).is_some()
            };
            if self.cluster.elects_leader(group) || !self.cluster.catalogue.has_single_log(group) {
                self.announce_members(group);
                continue;
            }
            for server in members.iter().copied().filter(|id| takes_part(self, *id)).collect::<Vec<_>>() {
                self.with_instance(server, group, Input::Members(&members));
            }
        }
    }

    /// Publishes an unmanaged group's members, and tells the clients.
    pub(crate) fn settle_members(&mut self, group: GroupId) {
        let Some(Roster { members, fallbacks, contacts }) = self.planner().roster(group) else { return };
        if let Some(fallbacks) = fallbacks {
            self.cluster.catalogue.set_fallbacks(group, fallbacks);
        }
        match contacts {
            Some(contacts) => self.cluster.clients.change_members(group, &contacts),
            None => self.cluster.clients.set_members(group, &members),
        }
        self.cluster.catalogue.set_members(group, members);
    }

    pub(super) fn update_members(&mut self, group: GroupId) {
        let before = self.cluster.catalogue.members(group).to_vec();
        self.settle_members(group);
        if self.cluster.catalogue.members(group) != before {
            self.announce_members(group);
        }
    }

    /// Tells the wanted members, and the servers that are no longer wanted, who should be in the group.
    pub(crate) fn announce_members(&mut self, group: GroupId) {
        let members = self.cluster.catalogue.members(group).to_vec();
        for id in self.cluster.servers.ids().collect::<Vec<_>>() {
            if members.contains(&id) || self.cluster.servers.instance(id, group).is_some() {
                self.on_members_changed(id, group);
            }
        }
    }

    /// A paused server learns of the change when it resumes, and one that is down when it starts.
    pub(crate) fn on_members_changed(&mut self, id: ServerId, group: GroupId) {
        if self
            .cluster
            .servers
            .get_mut(id)
            .is_some_and(|server| server.runs_or_defers(|| Due::MembersChanged { server: id, group }))
        {
            let members = self.cluster.catalogue.members(group).to_vec();
            self.with_instance(id, group, Input::Members(&members));
            if self.cluster.catalogue.has_quorums(group) {
                let fallbacks = self.cluster.catalogue.fallbacks(group).to_vec();
                self.with_instance(id, group, Input::Fallbacks(&fallbacks));
            }
        }
    }

    /// Takes the next step in each group that this server leads. It has just sent its heartbeats.
    pub(super) fn continue_moves(&mut self, server: ServerId) {
        if !self.cluster.catalogue.has_electing_groups() {
            return;
        }
        for group in self.activity.awake() {
            let leads = self.cluster.elects_leader(group) && self.cluster.claims_to_lead(server, group);
            if !leads || self.cluster.elected_status(group).leader != Some(server) {
                continue;
            }
            if self.cluster.catalogue.is_adjustable(group) {
                self.continue_move(server, group);
            } else if self.planner().is_hidden_leader(server, group) {
                self.cluster.clients.redirect(group, server);
            }
            self.drop_former_voters(server, group);
        }
    }

    fn continue_move(&mut self, leader: ServerId, group: GroupId) {
        self.update_members(group);
        for server in self.planner().copies_to_verify(group) {
            self.with_instance(server, group, Input::Operator(OperatorRequest::VerifyCopies));
        }
        if let Some(successor) = self.planner().transfer_target(leader, group) {
            self.with_instance(leader, group, Input::Operator(OperatorRequest::TransferTo(successor)));
        }
        if self.planner().has_stranded_client(leader, group) {
            self.cluster.clients.redirect(group, leader);
        }
    }

    fn drop_former_voters(&mut self, leader: ServerId, group: GroupId) {
        for id in self.planner().former_voters(leader, group) {
            if self.cluster.has_entries(id, group) {
                self.emit(EventKind::GroupDropped { server: id, group });
            }
            if let Some(server) = self.cluster.servers.get_mut(id) {
                server.retire_voter(group);
            }
            // Without its copy, it gives up a place that it can't fill, or is free to take another server's.
            if self.planner().has_blocked_place(group) {
                self.reassign_copies(None);
            }
        }
    }

    /// A server that was killed while it was being drained has nothing left to hand over.
    pub(super) fn give_up_draining(&mut self, server: ServerId) {
        if self.cluster.is_draining(server) {
            self.membership.on_drained(server);
        }
    }
}

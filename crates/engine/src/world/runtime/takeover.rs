//! Performs the membership's takeovers, and an operator's interventions in elections.

use crate::event::{EventKind, MAIN_GROUP};
use crate::replication::{Input, Instance, OperatorRequest, majority};
use crate::sim::{CoordinatorId, FileId, GroupId, NodeId, ServerId};
use crate::world::command::Placement;
use crate::world::command::error::CommandError;
use crate::world::engine::World;

impl World {
    pub(super) fn promote(&mut self, server: ServerId) -> Result<(), CommandError> {
        self.cluster.check_up(server)?;
        let services = self.standby_groups(server);
        if self.cluster.elects_leader(MAIN_GROUP) {
            if !self.planner().possible_transfers(server).is_empty() {
                self.emit_as_cause(EventKind::TransferAsked { server });
                self.transfer_leadership(server);
            } else if services.is_empty() {
                return Err(CommandError::NoTransfer(server));
            }
            for group in services {
                self.log.set_cause(None);
                self.take_over(group, server, true);
            }
            return Ok(());
        }
        self.emit_as_cause(EventKind::PromotionAsked { server });
        let request = self.log.cause();
        self.transfer_leadership(server);
        self.promote_everywhere(MAIN_GROUP, server);
        for group in services {
            // That has already covered a service which was waiting for an operator.
            if self.cluster.only_candidate(group) != Some(server) {
                self.log.set_cause(request);
                self.with_coordinators(|node, now, out| node.promote_in(now, group, server, out));
            }
        }
        Ok(())
    }

    /// The active–standby services that a promotion of this server makes it take over.
    #[must_use]
    pub fn promotable_services(&self, server: ServerId) -> Vec<String> {
        let groups = self.standby_groups(server);
        let is_promotable =
            |name: &&str| self.cluster.find_service(name).is_ok_and(|(_, group)| groups.contains(&group));
        self.service_names().filter(is_promotable).map(str::to_owned).collect()
    }

    /// A standby that the coordinator can't reach would stall the election, and so stop a service that works.
    fn standby_groups(&self, server: ServerId) -> Vec<GroupId> {
        let cluster = &self.cluster;
        let reaches = |node: &CoordinatorId| cluster.can_communicate(server.into(), NodeId::Coordinator(*node));
        if cluster.coordinators.running().filter(reaches).count() < majority(cluster.coordinators.ids().count()) {
            return Vec::new();
        }
        let is_standby = |group: &GroupId| {
            !cluster.shares_load(*group)
                && cluster.instance_servers(*group).contains(&server)
                && cluster.membership(*group).is_some_and(|membership| {
                    membership.in_sync.contains(&server) && membership.primary != Some(server)
                })
        };
        let groups = cluster.settings.services.iter().filter_map(|service| cluster.find_service(&service.name).ok());
        groups.map(|(_, group)| group).filter(is_standby).collect()
    }

    fn transfer_leadership(&mut self, to: ServerId) {
        for (group, leader) in self.planner().possible_transfers(to) {
            self.with_instance(leader, group, Input::Operator(OperatorRequest::TransferTo(to)));
        }
    }

    /// Promotes a server in this group, and in the others that it can take over.
    fn promote_everywhere(&mut self, group: GroupId, server: ServerId) {
        let spared = self.planner().spared_groups(server);
        self.with_coordinators(|node, now, out| node.promote(now, group, server, &spared, out));
        for group in self.planner().rescued_groups(server, &spared) {
            self.with_coordinators(|node, now, out| node.promote_in(now, group, server, out));
        }
    }

    pub(super) fn force_configuration(&mut self, server: ServerId) -> Result<(), CommandError> {
        let groups = self.planner().groups_to_force(server)?;
        if groups.is_empty() {
            let command = format!("force a configuration on {server}");
            let reason = format!("{server} lacks the files that need it, and another server has them");
            self.emit(EventKind::CommandRefused { command, reason });
            return Ok(());
        }
        self.force_groups(server, groups);
        Ok(())
    }

    fn force_groups(&mut self, server: ServerId, groups: Vec<GroupId>) {
        let cause = self.log.cause();
        let request = self.cluster.forcings.next_request();
        for group in groups {
            self.log.set_cause(cause);
            self.emit_as_cause(EventKind::ConfigurationForced { server, group });
            self.with_instance(server, group, Input::Operator(request));
        }
    }

    pub(super) fn force_timeout(&mut self, server: ServerId) -> Result<(), CommandError> {
        let mut groups = self.cluster.catalogue.electing_groups();
        groups.retain(|group| {
            let state = self.cluster.servers.instance(server, *group).and_then(Instance::consensus_state);
            state.is_some_and(|state| state.timer.is_some())
        });
        if groups.is_empty() {
            return Err(CommandError::NoElectionTimer(server));
        }
        let cause = self.emit(EventKind::TimeoutForced { server });
        for group in groups {
            self.log.set_cause(Some(cause));
            self.with_instance(server, group, Input::Operator(OperatorRequest::TimeOut));
        }
        Ok(())
    }

    /// Moves a file to usable servers if no disk has anything of it, so that it can be written again.
    pub(super) fn restart_if_destroyed(&mut self, file: FileId) {
        // The request will be refused.
        if self.backups.is_being_restored(file) {
            return;
        }
        if let Some(group) = self.cluster.catalogue.group(file)
            && self.planner().needs_new_start(file, group)
            && let Some(server) = self.prepare_takeover(file, group)
        {
            self.recreate(file, group, server);
        } else if let Some(group) = self.cluster.catalogue.group(file)
            && self.requests.acknowledged(file).is_some()
            && self.cluster.is_destroyed(group)
        {
            self.replace_all_killed(file);
        }
        self.log.set_cause(None);
    }

    /// Moves an adjustable file off its killed servers. Returns the server that should lead it.
    pub(super) fn prepare_takeover(&mut self, file: FileId, group: GroupId) -> Option<ServerId> {
        self.replace_all_killed(file);
        if self.cluster.elects_leader(group) && self.cluster.catalogue.is_adjustable(group) {
            self.update_members(group);
        }
        self.planner().successor(file, group)
    }

    pub(super) fn recreate(&mut self, file: FileId, group: GroupId, server: ServerId) {
        debug_assert!(
            self.backups.is_being_restored(file) || self.planner().has_nothing_to_lose(file, group),
            "a takeover that may lose writes needs an operator's command"
        );
        if self.cluster.fixed_servers(group).is_some() {
            let spec = self.cluster.settings.group_of_file(self.cluster.file_name(file), Placement::OneServer(server));
            let group = self.cluster.catalogue.group_of_files(&spec).unwrap_or_else(|| self.add_group(&spec));
            self.cluster.catalogue.move_file(file, server, group);
            self.emit_as_cause(EventKind::FileRecreated { file, group, server });
            return;
        }
        self.emit_as_cause(EventKind::FileRecreated { file, group, server });
        if self.cluster.elects_leader(group) {
            let request = self.cluster.forcings.next_request();
            self.with_instance(server, group, Input::Operator(request));
        } else {
            self.with_coordinators(|node, now, out| node.recreate(now, group, server, out));
        }
        self.cluster.clients.redirect(group, server);
    }

    pub(super) fn take_over(&mut self, group: GroupId, server: ServerId, is_for_one_file: bool) {
        if self.cluster.elects_leader(group) {
            return self.force_groups(server, vec![group]);
        }
        self.emit_as_cause(EventKind::PromotionAsked { server });
        if is_for_one_file || self.cluster.catalogue.is_adjustable(group) {
            self.with_coordinators(|node, now, out| node.promote_in(now, group, server, out));
        } else {
            self.promote_everywhere(group, server);
        }
    }
}

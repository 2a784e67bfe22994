//! Moves an adjustable file whose group elects its own leader, as an operator would: new voters are added, then the
//! surplus ones are removed, and then their logs are deleted.

use crate::check::CopyHealth;
use crate::client::Client;
use crate::event::EventKind;
use crate::replication::{ConsensusRole, Copy, GroupPlacement, Input, Instance, OperatorRequest, Voter, majority};
use crate::sim::{GroupId, NodeId, ServerId};
use crate::world::engine::World;
use crate::world::state::server::Server;

impl World {
    /// Takes the next step in each group that this server leads. It has just sent its heartbeats.
    pub(super) fn continue_moves(&mut self, server: ServerId) {
        if self.cluster.catalogue.adjustable_files().is_empty() {
            return;
        }
        for group in self.activity.awake() {
            if !self.cluster.elects_leader(group) || self.cluster.elected_status(group).leader != Some(server) {
                continue;
            }
            if self.cluster.catalogue.is_adjustable(group) {
                self.update_members(group);
                self.repair_before_move(group);
                self.transfer_to_healthy_voter(server, group);
                self.redirect_stranded_clients(server, group);
            }
            self.drop_former_voters(server, group);
        }
    }

    pub(super) fn update_members(&mut self, group: GroupId) {
        let before = self.cluster.catalogue.members(group).to_vec();
        self.settle_members(group);
        if self.cluster.catalogue.members(group) != before {
            self.announce_members(group);
        }
    }

    /// Sets the members of an adjustable group. Its present voters stay until the wanted ones can do without them.
    pub(super) fn settle_voters(&mut self, group: GroupId, wanted: Vec<ServerId>) {
        if self.is_regaining_majority(group) {
            return;
        }
        let voters = self.cluster.elected_status(group).members;
        let surplus = voters.iter().filter(|voter| !wanted.contains(voter));
        // A destroyed disk never votes again, and would only raise the majority.
        let is_given_up = |id: ServerId| self.cluster.servers.get(id).is_some_and(Server::is_given_up);
        let mut all: Vec<ServerId> = wanted.iter().chain(surplus).copied().collect();
        if !all.iter().copied().all(is_given_up) {
            all.retain(|server| !is_given_up(*server));
        }
        // A server that can't store entries would only raise the majority too.
        let is_kept =
            |server: &ServerId| voters.contains(server) && self.cluster.catalogue.members(group).contains(server);
        let may_join = |server: &ServerId| is_kept(server) || !self.cluster.has_faulty_disk(*server);
        if !self.cluster.catalogue.founders(group).is_empty() && all.iter().any(may_join) {
            all.retain(may_join);
        }
        let is_ready =
            self.can_do_without_surplus(group, &wanted) && !self.may_hand_over_to_faulty_disk(group, &wanted);
        // A surplus voter may lead until the end.
        let contacts = self.contacts(group, &all);
        self.cluster.clients.change_members(group, &contacts);
        // A surplus voter that can't store entries leaves first, while the others still make a majority.
        let leaves_first = |server: &ServerId| !wanted.contains(server) && self.cluster.has_faulty_disk(*server);
        let has_faulty_surplus = voters.iter().any(leaves_first);
        if is_ready {
            all.retain(|server| !leaves_first(server));
        }
        self.cluster.catalogue.set_members(group, if is_ready && !has_faulty_surplus { wanted } else { all });
    }

    fn can_do_without_surplus(&self, group: GroupId, wanted: &[ServerId]) -> bool {
        let voters = self.cluster.elected_status(group).members;
        wanted.iter().all(|server| voters.contains(server))
            && !self.majority_needs_faulty_disk(wanted)
            && !self.are_all_corrupt(group, wanted)
    }

    /// A leader that is removed chooses its successor by the logs alone.
    fn may_hand_over_to_faulty_disk(&self, group: GroupId, wanted: &[ServerId]) -> bool {
        wanted.iter().any(|server| self.cluster.has_faulty_disk(*server))
            && self.cluster.elected_status(group).leader.is_none_or(|leader| !wanted.contains(&leader))
    }

    fn transfer_to_healthy_voter(&mut self, leader: ServerId, group: GroupId) {
        let Some(GroupPlacement::Adjustable(wanted)) = self.cluster.catalogue.spec(group).map(|spec| &spec.placement)
        else {
            return;
        };
        if !self.may_hand_over_to_faulty_disk(group, wanted) || !self.can_do_without_surplus(group, wanted) {
            return;
        }
        let can_lead = |server: &ServerId| {
            self.cluster.is_reachable(*server)
                && !self.cluster.has_faulty_disk(*server)
                && self.cluster.can_communicate(leader.into(), (*server).into())
                && self.cluster.can_commit(*server, group)
        };
        if let Some(successor) = wanted.iter().copied().find(can_lead) {
            self.with_instance(leader, group, Input::Operator(OperatorRequest::TransferTo(successor)));
        }
    }

    /// A server whose disk is full or stalled still answers, so the leader would count on it.
    fn majority_needs_faulty_disk(&self, voters: &[ServerId]) -> bool {
        let usable =
            voters.iter().filter(|voter| self.cluster.is_reachable(**voter) && !self.cluster.has_faulty_disk(**voter));
        voters.iter().any(|voter| self.cluster.has_faulty_disk(*voter)) && usable.count() < majority(voters.len())
    }

    /// The members that clients are told of. They must not look for a new file's leader on a server that doesn't answer.
    fn contacts(&self, group: GroupId, members: &[ServerId]) -> Vec<ServerId> {
        let is_new =
            self.cluster.catalogue.adjustable_file(group).is_none_or(|file| self.requests.acknowledged(file).is_none());
        let reachable: Vec<ServerId> =
            members.iter().copied().filter(|server| self.cluster.is_reachable(*server)).collect();
        if is_new && reachable.len() >= majority(members.len()) { reachable } else { members.to_vec() }
    }

    /// Whether the leader has just lost its majority, and the change that is under way gives it a new one.
    pub(super) fn is_regaining_majority(&self, group: GroupId) -> bool {
        let members = self.cluster.catalogue.members(group);
        let still_leads = |id: &ServerId| self.cluster.claims_to_lead(*id, group);
        let leader = self.cluster.elected_status(group).leader.or_else(|| members.iter().copied().find(still_leads));
        let Some(leader) = leader.filter(|leader| members.contains(leader)) else { return false };
        let is_reached =
            |id: &&ServerId| self.cluster.servers.is_up(**id) && !self.cluster.is_cut(leader.into(), (**id).into());
        !self.cluster.reaches_most_voters(leader, group)
            && members.iter().all(|id| self.cluster.servers.get(*id).is_some())
            && members.iter().filter(is_reached).count() >= majority(members.len())
    }

    /// A surplus voter may have the last good copy, so the servers that stay must repair theirs first.
    fn repair_before_move(&mut self, group: GroupId) {
        let Some(GroupPlacement::Adjustable(wanted)) = self.cluster.catalogue.spec(group).map(|spec| &spec.placement)
        else {
            return;
        };
        let is_moving = self
            .cluster
            .servers
            .ids()
            .any(|server| !wanted.contains(&server) && self.cluster.has_entries(server, group));
        if is_moving && self.are_all_corrupt(group, wanted) {
            for server in wanted.clone() {
                self.with_instance(server, group, Input::Operator(OperatorRequest::VerifyCopies));
            }
        }
    }

    /// Without this directory service, a client would learn of a dead server anew for each file, by a request that fails.
    fn redirect_stranded_clients(&mut self, leader: ServerId, group: GroupId) {
        let is_stranded = |client: &Client| {
            let answers = |server: ServerId| {
                self.cluster.servers.is_up(server)
                    && self.cluster.can_communicate(NodeId::Client(client.id()), server.into())
            };
            let may_ask = |server: &ServerId| match client.taken_for_primary(group) {
                Some(known) => known == *server,
                None => client.knows_member(group, *server),
            };
            answers(leader) && !self.cluster.servers.ids().filter(may_ask).all(answers)
        };
        if self.cluster.clients.iter().any(is_stranded) {
            self.cluster.clients.redirect(group, leader);
        }
    }

    /// Whether the file fails its checksum on each of these servers.
    fn are_all_corrupt(&self, group: GroupId, servers: &[ServerId]) -> bool {
        let Some(file) = self.cluster.catalogue.adjustable_file(group) else { return false };
        let is_corrupt =
            |server: &ServerId| self.cluster.copy_on_disk(*server, group, file).is_some_and(Copy::is_corrupt);
        self.cluster.policy().checksums && servers.iter().all(is_corrupt)
    }

    fn drop_former_voters(&mut self, leader: ServerId, group: GroupId) {
        let holders = self.cluster.servers.instances_of(group).map(|(server, _)| server);
        let former: Vec<ServerId> = holders
            .filter(|server| self.may_drop(*server, leader, group) || self.must_rejoin(*server, leader, group))
            .collect();
        for id in former {
            if self.cluster.has_entries(id, group) {
                self.emit(EventKind::GroupDropped { server: id, group });
            }
            if let Some(server) = self.cluster.servers.get_mut(id) {
                server.retire_voter(group);
            }
            // Without its copy, it gives up a place that it can't fill, or is free to take another server's.
            if self.has_blocked_place(group) {
                self.reassign_copies(None);
            }
        }
    }

    /// Whether a server that should have the file lacks it, and can't get it now.
    fn has_blocked_place(&self, group: GroupId) -> bool {
        let Some(GroupPlacement::Adjustable(wanted)) = self.cluster.catalogue.spec(group).map(|spec| &spec.placement)
        else {
            return false;
        };
        let servers = self.all_candidates(self.cluster.catalogue.adjustable_file(group));
        let mut blocked = servers.iter().filter(|server| server.has_disk() && !server.is_ready());
        blocked.any(|server| wanted.contains(&server.id) && !self.cluster.has_entries(server.id, group))
    }

    fn may_drop(&self, server: ServerId, leader: ServerId, group: GroupId) -> bool {
        let members = self.cluster.catalogue.members(group);
        !members.contains(&server) && (self.cluster.catalogue.is_adjustable(group) || self.disrupts(server, group))
            && self.cluster.servers.is_up(server)
            && self.cluster.can_communicate(leader.into(), server.into())
            && self.is_removal_final(server, leader, group)
            && !self.are_all_corrupt(group, members)
            && !self.cluster.servers.instance(server, group).is_some_and(Instance::has_unsynced)
            // A late reply could get the deleted log a vote again.
            && !self.has_messages_in_flight(server.into(), group)
    }

    /// After a forced configuration, an old voter can join only without its log. Wiping it would cost its other files too.
    fn must_rejoin(&self, server: ServerId, leader: ServerId, group: GroupId) -> bool {
        let Some(file) = self.cluster.catalogue.adjustable_file(group) else { return false };
        if self.cluster.cluster_of(server, group) >= self.cluster.cluster_of(leader, group)
            || !self.cluster.left_behind(group).contains(&server)
        {
            return false;
        }
        let quorum = self.cluster.supporters(server, group).1;
        let has_no_file =
            self.cluster.left_behind(group).iter().all(|old| self.cluster.copy_on_disk(*old, group, file).is_none());
        (self.cluster.left_behind(group).len() < quorum || has_no_file)
            && self.requests.health(file, self.cluster.copy_on_disk(leader, group, file)) == CopyHealth::Fresh
            && self.cluster.servers.is_up(server)
            && self.cluster.can_communicate(leader.into(), server.into())
            && !self.cluster.servers.instance(server, group).is_some_and(Instance::has_unsynced)
    }

    /// A leaving server may wait long for one file. If it missed its removal from another group, it would depose each
    /// leader of that group meanwhile (Ongaro 2014, §4.2.3).
    fn disrupts(&self, server: ServerId, group: GroupId) -> bool {
        let state = self.cluster.consensus_state(server, group);
        self.leaving.contains(&server) && state.is_some_and(|state| state.role == ConsensusRole::Candidate)
    }

    /// Whether no later leader can count on the server's log or on its vote.
    fn is_removal_final(&self, server: ServerId, leader: ServerId, group: GroupId) -> bool {
        let Some(log) = self.cluster.consensus_log(leader, group) else { return false };
        let Some(state) = self.cluster.consensus_state(leader, group) else { return false };
        // Where an empty disk counts as the same voter, a founder without its log would found the group again.
        log.voters().iter().all(|voter| voter.server != server && voter.disk != Voter::ANY_DISK)
            && log.term_at(state.commit_index) == Some(state.term)
            && self.cluster.has_committed_configuration(leader, group)
    }

    fn has_messages_in_flight(&self, node: NodeId, group: GroupId) -> bool {
        let mut flights = self.cluster.network.flights();
        flights.any(|flight| flight.message.group == Some(group) && [flight.from, flight.to].contains(&node))
    }
}

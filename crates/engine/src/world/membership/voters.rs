//! Moves an adjustable file whose group elects its own leader, as an operator would: new voters are added, then the
//! surplus ones are removed, and then their logs are deleted.

use super::Planner;
use super::unmanaged::Roster;
use super::voter_move::VoterMove;
use crate::check::CopyHealth;
use crate::client::Client;
use crate::replication::{ConsensusRole, Copy, Instance, Voter, majority};
use crate::sim::{GroupId, NodeId, ServerId};
use crate::world::state::server::Server;

impl Planner<'_> {
    pub(super) fn roster_of_voters(&self, group: GroupId, wanted: &[ServerId]) -> Option<Roster> {
        if self.is_regaining_majority(group) {
            return None;
        }
        let change = self.voter_move(group, wanted);
        // A surplus voter may lead until the end.
        let contacts = self.contacts(group, &change.involved());
        Some(Roster { members: change.members(), fallbacks: None, contacts: Some(contacts) })
    }

    fn voter_move<'a>(&'a self, group: GroupId, wanted: &'a [ServerId]) -> VoterMove<'a> {
        let status = self.cluster.elected_status(group);
        let servers = || wanted.iter().chain(&status.members).copied();
        VoterMove {
            wanted,
            announced: self.cluster.catalogue.members(group),
            leader: status.leader,
            is_new: self.cluster.catalogue.founders(group).is_empty(),
            given_up: servers().filter(|id| self.cluster.servers.get(*id).is_some_and(Server::is_given_up)).collect(),
            faulty: servers().filter(|id| self.cluster.has_faulty_disk(*id)).collect(),
            unreachable: servers().filter(|id| !self.cluster.is_reachable(*id)).collect(),
            is_corrupt: self.are_all_corrupt(group, wanted),
            voters: status.members,
        }
    }

    /// The healthy voter to which a leaving leader has to transfer its role now.
    pub fn transfer_target(&self, leader: ServerId, group: GroupId) -> Option<ServerId> {
        let wanted = self.cluster.catalogue.assigned(group).filter(|wanted| !wanted.contains(&leader))?;
        let can_lead = |server: &ServerId| {
            self.cluster.is_reachable(*server)
                && !self.cluster.has_faulty_disk(*server)
                && self.cluster.can_communicate(leader.into(), (*server).into())
                && self.cluster.can_commit(*server, group)
        };
        wanted.iter().copied().find(can_lead).filter(|_| self.voter_move(group, wanted).needs_transfer())
    }

    /// A surplus voter may have the last good copy, so these servers must repair theirs first.
    pub fn copies_to_verify(&self, group: GroupId) -> Vec<ServerId> {
        let wanted = self.cluster.catalogue.assigned(group).unwrap_or_default();
        let is_moving =
            self.cluster.servers.ids().any(|id| !wanted.contains(&id) && self.cluster.has_entries(id, group));
        if is_moving && self.are_all_corrupt(group, wanted) { wanted.to_vec() } else { Vec::new() }
    }

    /// The servers that may delete their logs now.
    pub fn former_voters(&self, leader: ServerId, group: GroupId) -> Vec<ServerId> {
        let holders = self.cluster.servers.instances_of(group).map(|(server, _)| server);
        holders.filter(|id| self.may_drop(*id, leader, group) || self.must_rejoin(*id, leader, group)).collect()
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

    /// Without this directory service, a client would learn of a dead server anew for each file, by a request that fails.
    pub fn has_stranded_client(&self, leader: ServerId, group: GroupId) -> bool {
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
        self.cluster.clients.iter().any(is_stranded)
    }

    /// Whether the file fails its checksum on each of these servers.
    fn are_all_corrupt(&self, group: GroupId, servers: &[ServerId]) -> bool {
        let Some(file) = self.cluster.catalogue.adjustable_file(group) else { return false };
        let is_corrupt =
            |server: &ServerId| self.cluster.copy_on_disk(*server, group, file).is_some_and(Copy::is_corrupt);
        self.cluster.policy().checksums && servers.iter().all(is_corrupt)
    }

    /// Whether a server that should have the file lacks it, and can't get it now.
    pub fn has_blocked_place(&self, group: GroupId) -> bool {
        let Some(wanted) = self.cluster.catalogue.assigned(group) else {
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
        let cluster = self.cluster;
        if cluster.cluster_of(server, group) >= cluster.cluster_of(leader, group)
            || !cluster.left_behind(group).contains(&server)
        {
            return false;
        }
        // A shared log waits for the operator's wipe, unless its leader has to leave.
        if !cluster.catalogue.is_adjustable(group) && cluster.catalogue.members(group).contains(&leader) {
            return false;
        }
        let old = cluster.left_behind(group);
        let files = || self.assessor.history.files().filter(|file| self.assessor.group_of(*file) == group);
        let has_no_file = files().all(|file| old.iter().all(|old| cluster.copy_on_disk(*old, group, file).is_none()));
        let is_fresh =
            |file, id| self.requests.health(file, cluster.copy_on_disk(id, group, file)) == CopyHealth::Fresh;
        (old.len() < cluster.supporters(server, group).1 || has_no_file)
            && files().all(|file| is_fresh(file, leader))
            && cluster.servers.is_up(server)
            && cluster.can_communicate(leader.into(), server.into())
            && !cluster.servers.instance(server, group).is_some_and(Instance::has_unsynced)
    }

    /// A leaving server may wait long for one file. If it missed its removal from another group, it would depose each
    /// leader of that group meanwhile (Ongaro 2014, §4.2.3).
    fn disrupts(&self, server: ServerId, group: GroupId) -> bool {
        let state = self.cluster.consensus_state(server, group);
        self.membership.leaving.contains(&server) && state.is_some_and(|state| state.role == ConsensusRole::Candidate)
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

    /// Whether a server leads a group whose clients can't find it. They know only the wanted members, and those of an
    /// older cluster never name it.
    pub fn is_hidden_leader(&self, server: ServerId, group: GroupId) -> bool {
        let cluster = self.cluster;

        let members = cluster.catalogue.members(group);
        let knows_leader = |id: &ServerId| {
            cluster.is_reachable(*id)
                && cluster.consensus_state(*id, group).is_some_and(|state| state.leader == Some(server))
        };
        if members.contains(&server) {
            cluster.forcings.any() && self.is_old_cluster_dead(group)
        } else {
            !members.iter().any(knows_leader)
        }
    }

    /// Whether a forced configuration has left voters behind, but too few to elect a leader.
    fn is_old_cluster_dead(&self, group: GroupId) -> bool {
        let old = self.cluster.left_behind(group);
        !old.is_empty() && old.iter().all(|server| old.len() < self.cluster.supporters(*server, group).1)
    }
}

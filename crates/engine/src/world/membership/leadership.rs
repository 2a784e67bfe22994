//! Gathers the facts about a file's leader and servers, from which its [progress](super::progress) follows.

use core::cell::LazyCell;
use core::cmp::Reverse;

use super::Planner;
use super::advice::{Advice, Blocker, Intervention, TakeoverRisk};
use super::choice::{Candidate, Standing};
use super::progress::{Leadership, Progress, Stall};
use crate::replication::{CopyCount, Failover, GroupPlacement, GroupStatus, Instance, Membership, Property};
use crate::sim::{CoordinatorId, FileId, GroupId, ServerId};

impl Planner<'_> {
    /// What the file waits for, unless another file has to be saved first.
    pub fn next_intervention(&self, file: FileId, has_unfinished_restore: bool) -> Option<Advice> {
        if self.cluster.catalogue.is_service(file) {
            return self.service_advice(file);
        }
        let mut own = self.own_advice(file)?;
        if let Intervention::RemoveKilled(server) = own.intervention
            && self
                .cluster
                .settings
                .services
                .iter()
                .any(|service| service.servers.contains(&server) && !self.is_placed(&service.name))
        {
            own.intervention = Intervention::RestartKilled(server);
        }
        // A server that comes back for one file may complete a takeover that erases another's write.
        let brings_back = matches!(
            own.intervention,
            Intervention::RestoreLinks
                | Intervention::Resume(_)
                | Intervention::Restart(_)
                | Intervention::RepairDisk(_)
        );
        let endangered = brings_back.then(|| self.endangered_by_takeover(has_unfinished_restore)).flatten();
        endangered.and_then(|other| self.own_advice(other)).or(Some(own))
    }

    /// Only a restore forces a configuration on a server that lacks the file.
    fn endangered_by_takeover(&self, has_unfinished_restore: bool) -> Option<FileId> {
        if !has_unfinished_restore
            && self.cluster.groups().into_iter().all(|group| self.cluster.only_candidate(group).is_none())
        {
            return None;
        }
        self.requests.history().files().find(|file| {
            let Some(group) = self.cluster.catalogue.group(*file) else { return false };
            let servers = || self.all_candidates(Some(*file));
            if self.cluster.only_candidate(group).is_some() {
                return self.endangered_holder(*file, group, &servers()).is_some();
            }
            has_unfinished_restore
                && self.cluster.has_older_cluster(group)
                && self.holder_left_behind(*file, group, &servers()).is_some()
        })
    }

    pub(super) fn own_advice(&self, file: FileId) -> Option<Advice> {
        let group = self.cluster.catalogue.group(file)?;
        if !self.cluster.description(group).has_leader() {
            // Only the user's own code knows what it needs.
            let is_known = !self.cluster.description(group).has(Property::Opaque);
            let Stall { blocker, intervention } =
                self.stall_of_peers(file, group).or_else(|| self.vacancy_on_ring(file, group)).filter(|_| is_known)?;
            return Some(self.advice_on(file, blocker, intervention));
        }
        let unformed = || GroupStatus::from(&Membership::default());
        let status = self.cluster.group_status(group).unwrap_or_else(unformed);
        let servers = self.servers_for_advice(file, group, &status);
        let leaving: Vec<ServerId> =
            self.cluster.servers.ids().filter(|server| !self.is_staying(*server)).chain(self.donor(file)).collect();
        let chosen = match &self.cluster.catalogue.spec(group)?.placement {
            GroupPlacement::Adjustable(servers) | GroupPlacement::Fixed(servers) => servers.clone(),
            GroupPlacement::Everyone => self.eligible_servers(self.cluster.tier(group)).collect(),
            GroupPlacement::Ring { .. } if status.quorum.is_some() => self.cluster.catalogue.members(group).to_vec(),
            GroupPlacement::Ring { .. } => status.servers().filter(|server| self.is_staying(*server)).collect(),
        };
        let progress = Progress {
            servers: &servers,
            leaving: &leaving,
            chosen: &chosen,
            members: &status.members,
            in_path: &self.servers_in_path(file, group, &status),
            count: match self.membership.wanted_copies(file) {
                Some(CopyCount::Exactly(count)) => Some(count.into()),
                Some(CopyCount::EveryServer) | None => None,
            },
            fewest: self.cluster.fewest_members(group),
            leadership: self.leadership(file, group, &status, &servers),
            coordinator_repair: self.coordinator_repair(group),
            is_only_in_log: self.cluster.is_appointed(group)
                && status.leader.is_some_and(|leader| self.assessor.has_only_in_log(leader, group, file))
                && self.assessor.fresh_copies(file) == 0,
        };
        let Stall { blocker, intervention } = progress
            .stall()
            .or_else(|| self.lack_of_room(group, &status))
            .or_else(|| self.vacancy_on_ring(file, group))?;
        let blocks_writes = self.cluster.reads_at_tail(group)
            && matches!(intervention, Intervention::RepairDisk(server) | Intervention::DropCopy(server, _) | Intervention::RemoveFull(server) if status.members.contains(&server));
        let is_outsider = |server| status.servers().all(|member| member != server);
        let promotes_outsider = matches!(intervention, Intervention::Promote(server, _) if is_outsider(server))
            && matches!(self.cluster.catalogue.spec(group)?.placement, GroupPlacement::Ring { .. });
        let advice = self.advice_on(file, blocker, intervention);
        let former_leader = status.leader.filter(|leader| self.takes_writes_unlisted(*leader, group));
        Some(Advice { blocks_writes, promotes_outsider, former_leader, ..advice })
    }

    fn takes_writes_unlisted(&self, leader: ServerId, group: GroupId) -> bool {
        let cluster = self.cluster;
        let instance = cluster.servers.instance(leader, group);
        cluster.is_appointed(group)
            && cluster.is_electing(group)
            && cluster.servers.is_up(leader)
            && cluster.has_client(leader)
            && cluster.claims_to_lead(leader, group)
            && !instance.is_some_and(Instance::has_stepped_down)
    }

    /// A chain takes in a new server before it can know that its disk is faulty, or that clients can't reach it.
    fn servers_in_path(&self, file: FileId, group: GroupId, status: &GroupStatus) -> Vec<ServerId> {
        let blocks_chain = |server: &ServerId| {
            self.cluster.reads_at_tail(group)
                && (self.cluster.has_faulty_disk(*server)
                    || (self.cluster.is_available(*server) && !self.cluster.has_client(*server)))
        };
        if self.needs_new_start(file, group) {
            let faulty = self.cluster.servers.ids().filter(blocks_chain);
            return faulty
                .filter(|server| self.assignment_after_loss(file).is_some_and(|next| next.servers.contains(server)))
                .collect();
        }
        status.members.iter().copied().chain(status.joining.iter().copied().filter(blocks_chain)).collect()
    }

    fn servers_for_advice(&self, file: FileId, group: GroupId, status: &GroupStatus) -> Vec<Candidate> {
        let mut servers = self.all_candidates(Some(file));
        // A group that has lost its data still takes writes.
        if status.leader.is_some_and(|leader| {
            !self.cluster.has_updates(leader, group) && self.cluster.is_working_primary(leader, group)
        }) {
            for server in servers.iter_mut().filter(|server| server.has_disk() && status.members.contains(&server.id)) {
                server.standing = Standing::InSync;
            }
        }
        servers
    }

    pub(super) fn missing_coordinator(&self, group: GroupId) -> Option<CoordinatorId> {
        if !self.cluster.is_appointed(group) || self.cluster.has_coordinator_majority() {
            return None;
        }
        let coordinators = &self.cluster.coordinators;
        let stopped = coordinators.ids().filter(|node| coordinators.status(*node) == Some(false));
        // A node without a disk doesn't start with its server.
        stopped.min_by_key(|node| coordinators.host_fault(*node))
    }

    /// What the coordinator needs before it can decide anything about a group.
    pub(super) fn coordinator_repair(&self, group: GroupId) -> Option<Intervention> {
        if self.cluster.is_appointed(group) && self.cluster.is_coordinator_split() {
            return Some(Intervention::RestoreLinks);
        }
        self.missing_coordinator(group).map(|node| self.node_repair(node))
    }

    fn leadership(&self, file: FileId, group: GroupId, status: &GroupStatus, servers: &[Candidate]) -> Leadership {
        let cluster = self.cluster;
        if self.needs_new_start(file, group) {
            return Leadership::Destroyed;
        }
        if let Some(holder) = self.endangered_holder(file, group, servers) {
            return Leadership::Endangered {
                holder,
                takeover: Intervention::Promote(holder, TakeoverRisk::Unconfirmed),
            };
        }
        if let Some(holder) = self.holder_left_behind(file, group, servers) {
            return Leadership::Endangered {
                holder,
                takeover: Intervention::ForceConfiguration(holder, TakeoverRisk::Unconfirmed),
            };
        }
        let is_ready = |id: &ServerId| servers.iter().any(|server| server.id == *id && server.is_ready());
        let ready_members = status.members.iter().filter(|member| is_ready(member)).count();
        let has_majority = status.quorum.is_none_or(|quorum| ready_members >= quorum);
        if let Some((leader, _)) = cluster.current_primary(group)
            && cluster.is_working_primary(leader, group)
        {
            // Nobody replaces a leader that only its clients can't use.
            let is_found =
                self.missing_coordinator(group).is_none() || self.assessor.is_asked_by_a_client(group, leader);
            let is_usable = is_ready(&leader)
                && has_majority
                && is_found
                && (status.quorum.is_none() || cluster.can_commit(leader, group));
            return if is_usable { Leadership::Working } else { Leadership::Stuck { takeover: None } };
        }
        let is_awaited = |id: &ServerId| cluster.servers.is_up(*id) && !is_ready(id);
        if let Some(candidate) = cluster.only_candidate(group).filter(is_awaited) {
            return Leadership::Awaiting(candidate);
        }
        let may_fail_over = match status.quorum {
            Some(_) => {
                // A candidate counts by its own configuration, which may be older than that of a server that is away.
                let ready =
                    cluster.servers.instances_of(group).filter(|(id, _)| is_ready(id) && status.members.contains(id));
                let candidate = ready.max_by_key(|(_, instance)| instance.log_end());
                has_majority && candidate.is_some_and(|(id, _)| cluster.can_commit(id, group))
            }
            None => self.may_appoint_leader(group, status, ready_members),
        };
        if may_fail_over {
            Leadership::FailingOver
        } else {
            Leadership::Stuck { takeover: self.takeover(file, group, status) }
        }
    }

    /// The best server with the last acknowledged write, if none of those that the coordinator waits for has it.
    fn endangered_holder(&self, file: FileId, group: GroupId, servers: &[Candidate]) -> Option<ServerId> {
        let membership = self.cluster.membership(group).filter(|_| self.cluster.current_primary(group).is_none())?;
        let only = self.cluster.only_candidate(group);
        let has_write = |server: &Candidate| {
            self.requests.has_acknowledged(file, self.cluster.copy_on_disk(server.id, group, file))
        };
        let is_awaited = |id: ServerId| only.map_or_else(|| membership.in_sync.contains(&id), |only| only == id);
        let mut awaited = servers.iter().filter(|server| server.has_disk() && is_awaited(server.id));
        let is_stuck = awaited.clone().any(|server| !server.is_ready());
        if !is_stuck || self.requests.acknowledged(file).is_none() || awaited.any(has_write) {
            return None;
        }
        servers.iter().filter(|server| has_write(server)).min_by_key(|server| server.condition).map(|server| server.id)
    }

    /// The best server with the last acknowledged write, if a forced configuration lacks it and has lost its majority.
    fn holder_left_behind(&self, file: FileId, group: GroupId, servers: &[Candidate]) -> Option<ServerId> {
        if !self.cluster.forcings.any() || self.requests.acknowledged(file).is_none() {
            return None;
        }
        self.cluster.votes(group).filter(|votes| votes.running < votes.quorum)?;
        let left_behind = self.cluster.left_behind(group);
        let holders = servers
            .iter()
            .filter(|server| self.requests.has_acknowledged(file, self.cluster.copy_on_disk(server.id, group, file)));
        let best = holders.clone().min_by_key(|server| server.condition)?;
        holders.map(|server| server.id).all(|id| left_behind.contains(&id)).then_some(best.id)
    }

    fn may_appoint_leader(&self, group: GroupId, status: &GroupStatus, ready_members: usize) -> bool {
        if self.cluster.waits_for_operator(group) {
            return false;
        }
        if self.cluster.is_electing(group) {
            return !self.cluster.is_election_stalled(group);
        }
        let is_starting = status.leader.is_some_and(|leader| self.cluster.is_reachable(leader));
        ready_members > 0 && (self.cluster.policy().failover == Failover::Automatic || is_starting)
    }

    /// The takeover by the running server with the newest log.
    fn takeover(&self, file: FileId, group: GroupId, status: &GroupStatus) -> Option<Intervention> {
        let is_member = |server: &ServerId| status.members.contains(server);
        let has_part = |server: &ServerId| self.cluster.has_updates(*server, group) || is_member(server);
        let running = self.cluster.servers.ids().filter(|server| self.cluster.servers.is_up(*server));
        let server = running
            .filter(has_part)
            .max_by_key(|server| (self.cluster.log_end(*server, group), is_member(server), Reverse(*server)));
        // If the group is gone, any usable server can start it again.
        let server =
            server.or_else(|| self.successor(file, group).filter(|_| self.cluster.fixed_servers(group).is_none()))?;
        let is_written = self.requests.acknowledged(file).is_some();
        let risk =
            if is_written && !self.requests.has_acknowledged(file, self.cluster.copy_in_memory(server, group, file)) {
                TakeoverRisk::Outdated
            } else if is_member(&server) && status.quorum.is_none() {
                TakeoverRisk::InSync
            } else {
                TakeoverRisk::Unconfirmed
            };
        let action =
            if self.cluster.elects_leader(group) { Intervention::ForceConfiguration } else { Intervention::Promote };
        Some(action(server, risk))
    }

    /// A file may outgrow the room that one of its servers has left.
    fn lack_of_room(&self, group: GroupId, status: &GroupStatus) -> Option<Stall> {
        let cluster = self.cluster;
        let held = |id| cluster.servers.instance(id, group).map_or(0, Instance::held_bytes);
        let leader = status.leader?;
        let size = LazyCell::new(|| held(leader));
        let lacks_room = |id: &ServerId| {
            let limited = cluster.servers.get(*id).filter(|server| server.is_up() && server.has_capacity_limit());
            limited.is_some_and(|server| held(*id) < *size && !server.has_room_for(*size - held(*id)))
        };
        let server = status.servers().filter(|id| self.is_staying(*id)).find(lacks_room)?;
        let intervention = match cluster.catalogue.assigned(group) {
            Some(servers) if !servers.contains(&server) => return None,
            Some(servers) if servers.len() > cluster.fewest_members(group) => {
                Intervention::DropCopy(server, u8::try_from(servers.len() - 1).ok()?)
            }
            _ => Intervention::RemoveFull(server),
        };
        Some(Stall { blocker: Blocker::BlockedReplica, intervention })
    }
}

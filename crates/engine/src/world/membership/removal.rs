//! Whether a server may be removed, and when it can go.

use super::Planner;
use crate::event::MAIN_GROUP;
use crate::replication::{Change, FileMap, GroupPlacement, GroupSpec, GroupStatus, Instance};
use crate::sim::{FileId, GroupId, ServerId, TierId, Time};
use crate::world::command::Placement;
use crate::world::command::error::CommandError;

/// So long after an instance's last call, no further one is on its way there, and no answer on its way back.
const QUIET_UNITS: u64 = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RemovalStep {
    /// Wait until every group has committed its removal. Even a server that is down keeps its vote until then.
    RemoveVotes,
    /// Wait until the coordinator has moved its files.
    Drain,
    Decommission,
}

impl Planner<'_> {
    pub fn first_removal_step(&self, server: ServerId) -> Result<RemovalStep, CommandError> {
        self.check_removal(server)?;
        if self.cluster.catalogue.has_electing_groups() {
            return Ok(RemovalStep::RemoveVotes);
        }
        let step = self.step_without_votes(server);
        if step == RemovalStep::Decommission && self.assessor.has_last_copy(server) {
            return Err(CommandError::OnlyInSync(server));
        }
        Ok(step)
    }

    pub fn step_without_votes(&self, server: ServerId) -> RemovalStep {
        let is_managed = self.cluster.settings.coordinators > 0 && self.cluster.settings.needs_coordinator();
        if is_managed && self.cluster.servers.is_up(server) { RemovalStep::Drain } else { RemovalStep::Decommission }
    }

    /// A leaving server whose removal every group has committed.
    pub fn server_without_votes(&self) -> Option<ServerId> {
        self.membership.leaving.iter().copied().find(|id| self.is_released(*id) && !self.assessor.has_last_copy(*id))
    }

    /// A leaving server that no file needs any more, whatever its groups still wait for.
    pub fn unneeded_server(&self, is_being_restored: &dyn Fn(FileId) -> bool) -> Option<ServerId> {
        self.held_by_unused_group(is_being_restored).or_else(|| self.drained_and_free())
    }

    fn drained_and_free(&self) -> Option<ServerId> {
        let cluster = self.cluster;
        // A killed instance hands nothing over, so it doesn't wait for its service's failover.
        let is_awaited =
            |id, group| !cluster.is_killed(id) || cluster.catalogue.spec(group).is_some_and(GroupSpec::keeps_files);
        let is_member = |id| {
            let has = |group| cluster.membership(group).is_some_and(|members| members.has(id));
            cluster.groups().into_iter().any(|group| has(group) && is_awaited(id, group))
        };
        let is_free = |id: &ServerId| !is_member(*id) && !self.must_stay(*id);
        self.membership.drained.iter().copied().find(is_free)
    }

    /// Whether a server that the coordinator has let go has a file's last copy, or calls that are still under way.
    pub fn must_stay(&self, server: ServerId) -> bool {
        self.assessor.has_last_copy(server) || self.has_recent_calls(server)
    }

    fn has_recent_calls(&self, server: ServerId) -> bool {
        let quiet = self.cluster.settings.timing().units(QUIET_UNITS);
        let since = Time::from_micros(self.assessor.now.as_micros().saturating_sub(quiet.as_micros()));
        let mut throttled = self.cluster.services.all.values().filter(|service| service.is_throttled);
        throttled.any(|service| self.cluster.takes_calls(server, service.group))
            || (self.cluster.servers.is_up(server) && self.cluster.services.has_calls_since(server, since))
    }

    /// A leaving server that no file needs, but that a group without data can't let go because other servers are away.
    fn held_by_unused_group(&self, is_being_restored: &dyn Fn(FileId) -> bool) -> Option<ServerId> {
        if !self.cluster.catalogue.has_adjustable_files() && !self.cluster.is_unused(MAIN_GROUP) {
            return None;
        }
        let mut leaving =
            self.membership.removals.iter().copied().filter(|server| !self.is_staying(*server)).peekable();
        leaving.peek()?;
        let main = self.cluster.group_status(MAIN_GROUP)?;
        let is_main_stuck = self.is_main_group_stuck(&main);
        let has_part = |server: ServerId, group: GroupId| {
            let Some(status) = self.cluster.group_status(group) else { return false };
            let is_settled = self.cluster.current_primary(group).is_some_and(|(leader, _)| match status.quorum {
                Some(_) => self.cluster.has_committed_configuration(leader, group),
                // A faulty disk may never finish erasing its part.
                None => self.cluster.has_faulty_disk(server) && !self.assessor.has_last_copy(server),
            });
            let may_be_elected = self.cluster.is_electing(group) && !self.cluster.is_election_stalled(group);
            may_be_elected
                || self.is_vote_awaited(server, group)
                || status.members.contains(&server)
                || (self.cluster.has_updates(server, group) && !is_settled)
        };
        let is_stuck = |group: GroupId| match self.cluster.catalogue.adjustable_file(group) {
            Some(file) => {
                self.cluster.is_destroyed(group)
                    && self.requests.files_under_way().all(|other| other != file)
                    && !is_being_restored(file)
            }
            None => group == MAIN_GROUP && self.cluster.is_unused(group) && is_main_stuck,
        };
        let (stuck, others): (Vec<GroupId>, Vec<GroupId>) =
            self.cluster.groups().into_iter().partition(|group| is_stuck(*group));
        leaving.find(|server| {
            !stuck.is_empty() && !others.iter().any(|group| has_part(*server, *group)) && !self.must_stay(*server)
        })
    }

    fn is_main_group_stuck(&self, main: &GroupStatus) -> bool {
        let is_reachable = |server: &ServerId| self.cluster.is_reachable(*server) && self.cluster.can_store(*server);
        let peers = |server: ServerId| {
            self.cluster.servers.ids().filter(move |other| *other != server && self.cluster.servers.is_up(*other))
        };
        let is_connected = |server: ServerId| {
            self.cluster.servers.is_up(server)
                && (self.cluster.has_client(server)
                    || peers(server).any(|other| !self.cluster.is_cut(server.into(), other.into())))
        };
        let has_cut_link = |server: ServerId| {
            is_connected(server)
                && peers(server).any(|other| is_connected(other) && self.cluster.is_cut(server.into(), other.into()))
        };

        self.cluster.servers.ids().any(|server| has_cut_link(server) || self.cluster.has_faulty_disk(server))
            || match main.quorum {
                Some(quorum) => {
                    let usable = main.members.iter().filter(|voter| is_reachable(voter) && self.is_staying(**voter));
                    let has_leader = main.leader.is_some_and(|leader| self.cluster.can_commit(leader, MAIN_GROUP));
                    usable.count() < quorum
                        || (!has_leader && !self.cluster.servers.ids().all(|server| is_reachable(&server)))
                }
                None => {
                    !self.staying_servers().all(|server| is_reachable(&server) && self.cluster.is_available(server))
                        || self.cluster.current_primary(MAIN_GROUP).is_none()
                }
            }
    }

    fn is_vote_awaited(&self, server: ServerId, group: GroupId) -> bool {
        self.cluster.elects_leader(group)
            && self.cluster.catalogue.members(group).contains(&server)
            && self.is_regaining_majority(group)
    }

    fn is_released(&self, server: ServerId) -> bool {
        self.cluster.catalogue.electing_groups().into_iter().all(|group| {
            let status = self.cluster.elected_status(group);
            let has_part = if self.cluster.catalogue.is_adjustable(group) {
                self.cluster.has_entries(server, group)
            } else {
                self.cluster.servers.instance(server, group).is_some()
            };
            let is_settled = |leader| self.cluster.has_committed_configuration(leader, group);
            let is_awaited = self.is_vote_awaited(server, group);
            !is_awaited && !status.members.contains(&server) && (!has_part || status.leader.is_some_and(is_settled))
        })
    }

    /// Whether a file that can't move is on a server's disk, or may get there before the server has left.
    fn single_copy_exists(&self, server: ServerId, group: GroupId, file: FileId) -> bool {
        let cluster = self.cluster;
        let takes_time =
            cluster.catalogue.has_electing_groups() || self.step_without_votes(server) == RemovalStep::Drain;
        let mut operations = self.requests.operations().iter();
        cluster.copy_on_disk(server, group, file).is_some_and(|copy| copy.content.is_some())
            || (takes_time
                && !cluster.is_killed(server)
                && operations.any(|(_, one)| one.file == file && one.ended.is_none() && one.content.is_some()))
    }

    /// Whether a server must not store a change of a file that can't move. That file must not get a second copy that
    /// nobody reads, or a copy on a server that could then never leave.
    pub fn refuses_change(&self, server: ServerId, group: GroupId, change: &Change) -> bool {
        let Some(servers) = self.cluster.fixed_servers(group) else { return false };
        !servers.contains(&server) || (*change != Change::Delete && !self.is_staying(server))
    }

    /// Whether another running server would get the group's files before this one leaves.
    fn can_move(&self, server: ServerId, group: GroupId) -> bool {
        let placement = self.cluster.catalogue.spec(group).map(|spec| &spec.placement);
        matches!(placement, Some(GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_)))
            && self
                .eligible_servers(self.cluster.tier(group))
                .any(|other| other != server && self.cluster.servers.is_up(other))
    }

    fn has_other_in_sync_up(&self, server: ServerId, group: GroupId) -> bool {
        let mut in_sync = self.cluster.membership(group).into_iter().flat_map(|membership| &membership.in_sync);
        in_sync.any(|other| *other != server && self.cluster.servers.is_up(*other))
    }

    fn is_ahead_of_other_in_sync(&self, server: ServerId, group: GroupId) -> bool {
        let Some(membership) = self.cluster.membership(group) else { return false };
        let instance = |id: &ServerId| self.cluster.servers.instance(*id, group);
        let on_disk = |id: &ServerId| instance(id)?.log_end_on_disk();
        let mut others = membership.in_sync.iter().filter(|other| **other != server);
        let own = instance(&server).and_then(Instance::log_end);
        membership.in_sync.contains(&server) && own.is_some() && !others.any(|other| on_disk(other) >= own)
    }

    /// How many servers a write needs, if the others are fewer than that.
    pub fn members_lacking_without(&self, server: ServerId) -> Option<usize> {
        let cluster = self.cluster;
        let lacking = |tier: Option<TierId>| {
            let groups = cluster.catalogue.groups().filter(|(_, spec)| spec.tier == tier);
            let needed = groups.map(|(group, _)| cluster.fewest_members(group)).max()?;
            let others = self.eligible_servers(tier).filter(|other| *other != server && cluster.is_available(*other));
            (needed > 1 && others.count() < needed && cluster.servers.is_up(server)).then_some(needed)
        };
        lacking(cluster.settings.tiers.server_tier(server)).or_else(|| lacking(None))
    }

    /// Checks that a server has no job that would be left without one. Only an operator can move these.
    pub(super) fn check_other_jobs(&self, server: ServerId) -> Result<(), CommandError> {
        let tiers = &self.cluster.settings.tiers;
        if let Some(tier) = tiers.server_tier(server)
            && self.eligible_servers(Some(tier)).eq([server])
        {
            return Err(CommandError::LastInTier { server, tier: tiers.name(tier).to_owned() });
        }
        if self.cluster.settings.hosted_coordinator(server).is_some() {
            return Err(CommandError::HostsCoordinator(server));
        }
        if let Some(service) = self.cluster.services.balanced_on(server).next() {
            return Err(CommandError::HostsBalancer { server, service: self.cluster.file_name(service).to_owned() });
        }
        Ok(())
    }

    pub(super) fn check_removal(&self, server: ServerId) -> Result<(), CommandError> {
        let cluster = self.cluster;
        cluster.status(server)?;
        if !self.is_staying(server) {
            return Err(CommandError::AlreadyLeaving(server));
        }
        if self.staying_servers().eq([server]) {
            return Err(CommandError::LastServer);
        }
        self.check_other_jobs(server)?;
        let only_here = cluster.catalogue.entries().find(|(file, entry)| {
            entry.placement == Some(Placement::OneServer(server)) && self.single_copy_exists(server, entry.group, *file)
        });
        if let Some((_, entry)) = only_here {
            return Err(CommandError::OnlyCopy { server, file: entry.name.to_string() });
        }
        let others = self.staying_servers().count() - 1;
        cluster.check_spread_under(&cluster.settings.policy, others)?;
        let others_in = |tier| self.eligible_servers(Some(tier)).filter(|other| *other != server).count();
        cluster.check_tier_sizes(&cluster.settings.policy, others_in)?;
        if let Some(file) = self.assessor.file_that_needs(server) {
            let is_only_member = cluster.catalogue.members(self.assessor.group_of(file)) == [server];
            let file = cluster.file_name(file).to_owned();
            return Err(if is_only_member {
                CommandError::OnlyCopy { server, file }
            } else {
                CommandError::StillNeeded { server, file }
            });
        }
        // A running server stays until the others have caught up, so updates in flight are no reason to refuse.
        let can_hand_over = |group| {
            cluster.servers.is_up(server) && (self.has_other_in_sync_up(server, group) || self.can_move(server, group))
        };
        if cluster
            .groups()
            .into_iter()
            .any(|group| !can_hand_over(group) && self.is_ahead_of_other_in_sync(server, group))
        {
            return Err(CommandError::OnlyInSync(server));
        }
        Ok(())
    }

    pub fn service_that_needs(&self, server: ServerId) -> Option<String> {
        let is_replacement =
            |other: &ServerId| *other != server && self.is_staying(*other) && self.cluster.is_available(*other);
        let mut services = self.cluster.settings.services.iter();
        let can_move = |name: &str| {
            let tier = self.cluster.find_service(name).ok().and_then(|(_, group)| self.cluster.tier(group));
            self.is_placed(name) && self.eligible_servers(tier).any(|other| is_replacement(&other))
        };
        let service = services.find(|one| {
            one.servers.contains(&server) && !one.servers.iter().any(is_replacement) && !can_move(&one.name)
        })?;
        self.cluster.servers.is_up(server).then(|| service.name.clone())
    }

    /// Whether the cluster chooses the servers of a service.
    pub(super) fn is_placed(&self, service: &str) -> bool {
        self.cluster.services.placed().any(|file| self.cluster.file_name(file) == service)
    }

    /// Whether a former member has the last copy of one of a group's files, and no primary has gone on without it.
    pub fn must_keep(&self, server: ServerId, group: GroupId) -> bool {
        let files = self.cluster.servers.instance(server, group).and_then(Instance::files);
        self.cluster.current_primary(group).is_none()
            && files.into_iter().flat_map(FileMap::iter).any(|(file, _)| self.assessor.needs_disk(*file, group, server))
    }
}

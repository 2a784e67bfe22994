//! How usable each server is for a file. The placement, the advice and a restore all start from this.

use core::cell::LazyCell;

use super::Planner;
use super::choice::{Candidate, Condition, Standing};
use crate::replication::GroupStatus;
use crate::sim::{FileId, GroupId, NodeId, ServerId};
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

impl Planner<'_> {
    /// Every server that may hold this file, as that sees it. Without a file, every server as a new one sees it.
    pub(super) fn all_candidates(&self, file: Option<FileId>) -> Vec<Candidate> {
        let cluster = self.cluster;
        let group = file.and_then(|file| cluster.catalogue.group(file));
        let status = group.and_then(|group| cluster.group_status(group));
        let leader = status.as_ref().and_then(|status| status.leader);
        let is_written = file.is_some_and(|file| self.requests.acknowledged(file).is_some());
        let has_stopped_copying = |id: ServerId| {
            let Some((file, group)) = file.zip(group).filter(|_| !cluster.can_store(id)) else { return false };
            let has_copy = |server: ServerId| cluster.copy_on_disk(server, group, file).is_some();
            let has_source = cluster.current_primary(group).is_some() || cluster.servers.ids().any(has_copy);
            cluster.catalogue.is_adjustable(group) && has_source && !has_copy(id)
        };
        let standing = |id: ServerId| {
            let has_updates = group.is_some_and(|group| cluster.has_updates(id, group));
            // The coordinator may not have noticed a lost disk yet.
            let is_empty = cluster.is_killed(id) || (is_written && !has_updates);
            match &status {
                _ if is_empty => Standing::Empty,
                _ if leader == Some(id) => Standing::Leader,
                Some(status) if status.members.contains(&id) => Standing::InSync,
                _ if has_updates && !has_stopped_copying(id) => Standing::Behind,
                _ => Standing::Empty,
            }
        };
        let size_bytes = LazyCell::new(|| {
            let instances = group.into_iter().flat_map(|group| cluster.servers.instances_of(group));
            instances.map(|(_, instance)| instance.held_bytes()).max().unwrap_or(0)
        });
        let lacks_room = |server: &Server| server.has_capacity_limit() && !server.has_room_for(*size_bytes);
        let is_unreachable =
            |id| !cluster.is_reachable(id) || group.is_some_and(|group| self.is_isolated(id, group, status.as_ref()));
        let candidate = |(id, server): (ServerId, &Server)| {
            let standing = standing(id);
            let condition = match server.status() {
                ServerStatus::Killed if server.is_given_up() => Condition::GivenUp,
                ServerStatus::Killed => Condition::Killed,
                ServerStatus::Crashed => Condition::Crashed,
                ServerStatus::Paused => Condition::Paused,
                ServerStatus::Up if is_unreachable(id) => Condition::Unreachable,
                ServerStatus::Up if !cluster.can_store(id) => Condition::DiskFaulty,
                ServerStatus::Up if standing == Standing::Empty && lacks_room(server) => Condition::NoRoom,
                ServerStatus::Up => Condition::Ready,
            };
            Candidate { id, zone: server.zone(), condition, standing, is_suspected: !cluster.is_available(id), load: 0 }
        };
        let servers = cluster.servers.iter().filter(|(id, _)| group.is_none_or(|group| cluster.may_hold(*id, group)));
        servers.map(candidate).collect()
    }

    /// Whether a server can't get a group's updates, or can't take part in choosing its leader.
    fn is_isolated(&self, server: ServerId, group: GroupId, status: Option<&GroupStatus>) -> bool {
        let reaches = |other: NodeId| other == server.into() || self.cluster.can_communicate(server.into(), other);
        let members = status.map_or(&[][..], |status| &status.members);
        // A new member of a chain copies from its tail.
        let tail = (!members.contains(&server)).then(|| self.cluster.reader(group)).flatten();
        let mut sources = status.and_then(|status| status.leader).into_iter().chain(tail);
        if sources.any(|source| self.cluster.is_reachable(source) && !reaches(source.into())) {
            return true;
        }
        let Some(quorum) = status.and_then(|status| status.quorum) else {
            return self.cluster.is_appointed(group)
                && self.cluster.has_coordinator_majority()
                && !self.cluster.coordinators.running().map(NodeId::Coordinator).any(reaches);
        };
        // A voter that is cut off itself says nothing about the others.
        let running = || members.iter().filter(|voter| self.cluster.is_reachable(**voter));
        running().filter(|voter| reaches((**voter).into())).count() < running().count().min(quorum)
    }
}

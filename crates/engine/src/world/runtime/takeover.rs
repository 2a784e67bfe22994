//! Does what an operator has to do before a file is written anew, if its group can't get a leader by itself.

use core::cmp::Reverse;
use std::collections::BTreeSet;

use crate::check::Oracle as _;
use crate::event::EventKind;
use crate::replication::Instance;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::engine::World;

impl World {
    /// Moves an adjustable file to running servers if no disk has anything of it, so that it can be written again.
    pub(super) fn restart_if_destroyed(&mut self, file: FileId) {
        let Some(group) = self.catalogue.group(file).filter(|group| self.catalogue.is_adjustable(*group)) else {
            return;
        };
        if self.servers.instances_of(group).any(|(server, _)| self.has_updates(server, group)) {
            return;
        }
        let is_stuck = if let Some(votes) = self.votes(group) {
            votes.left < votes.quorum
        } else {
            let is_gone = |server: &ServerId| self.is_killed(*server) || !self.has_known_disk(*server, group);
            self.membership(group).is_some_and(|membership| membership.in_sync.iter().all(is_gone))
        };
        if is_stuck && let Some(server) = self.successor(group) {
            self.take_over(group, server);
            self.clients.redirect(group, server);
        }
        self.log.set_cause(None);
    }

    /// The running server that loses the least as the group's leader. An adjustable file first leaves its killed servers.
    pub(super) fn successor(&mut self, group: GroupId) -> Option<ServerId> {
        let assigned = self.replace_all_killed(group).unwrap_or_default();
        if self.elects_leader(group) && self.catalogue.is_adjustable(group) {
            self.update_members(group);
        }
        let may_lead = |server: &ServerId| !self.elects_leader(group) || self.catalogue.members(group).contains(server);
        let rank = |server: &ServerId| {
            let log_end = self.servers.instance(*server, group).and_then(Instance::log_end);
            let is_member = self.membership(group).is_some_and(|membership| membership.has(*server));
            (self.is_reachable(*server), log_end, is_member, assigned.contains(server), Reverse(*server))
        };
        self.servers.ids().filter(|server| self.servers.is_up(*server)).filter(may_lead).max_by_key(rank)
    }

    /// The adjustable files that an operator's takeover by this server leaves alone. The command names no file, so it must
    /// not discard one file's writes while it is meant to rescue another, or replace a file by nothing.
    pub(super) fn spared_groups(&self, server: ServerId) -> BTreeSet<GroupId> {
        let mut behind = BTreeSet::new();
        let mut is_rescue = false;
        for file in self.catalogue.adjustable_files().keys().copied() {
            let Some(group) = self.catalogue.group(file) else { continue };
            let log_end = |id| self.servers.instance(id, group).and_then(Instance::log_end);
            let is_outdated = self.acknowledged(file).is_some()
                && !self.has_acknowledged(file, self.copy_in_memory(server, group, file));
            if is_outdated
                && self.servers.ids().any(|other| self.has_updates(other, group) && log_end(other) > log_end(server))
            {
                behind.insert(group);
            } else {
                is_rescue |=
                    !self.current_primary(group).is_some_and(|(leader, _)| self.is_working_primary(leader, group))
                        && self.has_updates(server, group);
            }
        }
        behind.retain(|group| is_rescue || !self.has_updates(server, *group));
        behind
    }

    pub(super) fn take_over(&mut self, group: GroupId, server: ServerId) {
        if self.elects_leader(group) {
            return self.force_groups(server, vec![group]);
        }
        self.emit_as_cause(EventKind::PromotionAsked { server });
        if self.catalogue.is_adjustable(group) {
            self.with_coordinators(|node, now, out| node.promote_in(now, group, server, out));
        } else {
            self.promote_everywhere(group, server);
        }
    }

    /// Promotes a server in this group, and in the others that it can take over.
    pub(super) fn promote_everywhere(&mut self, group: GroupId, server: ServerId) {
        let spared = self.spared_groups(server);
        self.with_coordinators(|node, now, out| node.promote(now, group, server, &spared, out));
    }
}

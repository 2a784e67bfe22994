//! The model for a file whose writes are in one log, or on one server.

use std::collections::BTreeSet;

use super::Assessor;
use super::evidence::{Deletion, FileEvidence, Holding, Reach, ServedBy, Share};
use super::reach::ReadPaths;
use super::verdict::{Assessment, Verdict};
use crate::check::{Claim, CopyHealth, Obstacle};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Copy, GroupPlacement, GroupStatus, Held, Instance, Roles, Version};
use crate::say;
use crate::sim::{Content, FileId, GroupId, ServerId};
use crate::world::command::Placement;
use crate::world::status::ServerStatus;

impl Assessor<'_> {
    pub(super) fn assess_single_log(
        &self,
        file: FileId,
        group: GroupId,
        instances: &[ServerId],
        paths: &ReadPaths,
        under_way: bool,
        lost_before: Vec<Version>,
    ) -> Assessment {
        let cluster = self.cluster;
        let roles = cluster.description(group).roles().unwrap_or(Roles::PRIMARY);
        let reach = self.reach(file, group, cluster.current_primary(group).map(|(id, _)| id), paths);
        let readers = if reach == Reach::Served { Vec::new() } else { self.member_readers(file, group, paths) };
        let mut evidence = FileEvidence { readers, lost_before, ..self.evidence(file, group, instances, under_way) };
        if evidence.deletion.is_none() && matches!(reach, Reach::Blocked(_)) {
            evidence.deletion = paths.former_readers().find_map(|reader| self.deletion(file, group, Some(reader), &[]));
        }
        let in_log = self.count_logs(file, group, &mut evidence);
        let (mut verdict, mut reason) = match &paths.votes {
            Some(votes) => evidence.assess_votes(roles, reach, *votes),
            None => evidence.assess_reach(roles, reach),
        };
        if verdict == Verdict::Safe && paths.lacks_spare_voter {
            (verdict, reason) = evidence.without_spare_voter();
        }
        // A leader's log decides what the group keeps, so restarting the servers that have the write won't bring it back.
        if let ServedBy::Primary(leader @ Some((_, CopyHealth::Stale | CopyHealth::Missing))) = evidence.served_by
            && verdict == Verdict::Unavailable
            && (cluster.is_appointed(group) || cluster.has_older_cluster(group))
        {
            (verdict, reason) = evidence.assess_leader(roles, leader);
        }
        // The old cluster may still answer reads when the forced one has stopped.
        if paths.votes.is_some()
            && reason.claims().any(|claim| *claim == Claim::CouldBlock)
            && cluster.has_older_cluster(group)
        {
            reason = say![evidence.intact(), ", but one more failure would leave the new cluster without a majority."];
        }
        let lacks = reason.claims().find(|claim| matches!(claim, Claim::Lacks(_))).cloned();
        if let Some(lacks) = lacks {
            let leader = say!["The ", roles.leader, " ", lacks];
            let holders = evidence.holders();
            if holders.iter().all(|holder| cluster.cluster_of(*holder, group) < cluster.current_cluster(group)) {
                let old = say!["It is only in the old cluster, on ", Claim::InOlderCluster(holders), "."];
                reason = say![leader, " does not have ", evidence.data(), ". ", old];
            }
        }
        if verdict == Verdict::Safe {
            let mut in_reach = evidence.running_holders().into_iter().filter(|server| paths.in_reach.contains(server));
            if let (Some(only), None) = (in_reach.next(), in_reach.next()) {
                verdict = Verdict::AtRisk;
                reason = say![evidence.intact(), ", but clients can reach only ", Claim::OnlyInReach(only), "."];
            }
        }
        if !in_log.is_empty() && matches!(verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable) {
            // An appointed primary rebuilds nothing for a read, so a failover would leave the file waiting for a new copy.
            if verdict == Verdict::Safe && cluster.is_appointed(group) {
                verdict = Verdict::AtRisk;
            }
            let (copies, are) = if in_log.len() == 1 { ("copy", "is") } else { ("copies", "are") };
            let corrupt = say!["The ", copies, " on ", Claim::InLog(in_log), " ", are, " corrupt"];
            let blocked = (verdict == Verdict::Unavailable).then_some(say![" No client can read it now."]);
            reason = say![corrupt, ", but ", evidence.data(), " can be rebuilt from the log.", blocked];
        }
        let diverged = evidence.servers(|holding| self.has_diverged(holding.server, group));
        if !diverged.is_empty() && matches!(verdict, Verdict::Safe | Verdict::AtRisk) {
            if evidence.running_holders().iter().filter(|holder| !diverged.contains(holder)).count() < 2 {
                verdict = Verdict::AtRisk;
            }
            let have = if diverged.len() == 1 {
                " has diverged, and no longer follows the "
            } else {
                " have diverged, and no longer follow the "
            };
            reason = say![reason, " ", Claim::Diverged(diverged), have, roles.leader, "."];
        }
        let is_served = !matches!(reach, Reach::Blocked(_)) || !evidence.readers.is_empty();
        let is_reachable = is_served && verdict != Verdict::Unavailable;
        let obstacle = match reach {
            Reach::Blocked(obstacle) if obstacle != Obstacle::NoServer && !is_reachable => Some(obstacle),
            _ => None,
        };
        Assessment { evidence, verdict, reason, is_reachable, obstacle }
    }

    pub fn has_diverged(&self, server: ServerId, group: GroupId) -> bool {
        self.cluster.policy().keep_diverged
            && self.cluster.servers.instance(server, group).is_some_and(Instance::has_diverged)
    }

    /// What the servers have of a file whose writes are in one log, or on one server.
    pub(super) fn evidence(
        &self,
        file: FileId,
        group: GroupId,
        instances: &[ServerId],
        under_way: bool,
    ) -> FileEvidence {
        let placement = self.cluster.catalogue.entry(file).and_then(|entry| entry.placement);
        let holding = |id: ServerId| {
            let server = self.cluster.servers.get(id)?;
            let held = server.instance(group).map_or(Held::Copy(None), |instance| instance.held_on_disk(file));
            let (health, share) = self.share(file, held);
            Some(Holding { server: id, is_up: server.is_up(), health, share })
        };
        let mut holdings: Vec<Holding> =
            self.relevant_servers(group, placement, instances).into_iter().filter_map(holding).collect();
        let is_paused =
            |id: &ServerId| self.cluster.servers.get(*id).is_some_and(|server| server.status() == ServerStatus::Paused);
        let paused = holdings.iter().map(|holding| holding.server).filter(is_paused).collect();
        let last = self.history.last_acknowledged(file);
        let primary = self.cluster.current_primary(group);
        let primary_id = primary.map(|(id, _)| id);
        self.count_memory(file, group, primary_id, &mut holdings);
        let held = primary.map(|(id, instance)| (id, instance.files().and_then(|files| files.get(&file))));
        let is_corrupt = |id: &ServerId| {
            let copy = self.cluster.servers.instance(*id, group).and_then(|instance| instance.files()?.get(&file));
            [copy, self.cluster.copy_shown(*id, group, file)]
                .into_iter()
                .flatten()
                .any(|copy| copy.content.as_ref().is_some_and(Content::is_corrupt))
        };
        let newest = held.and_then(|(_, copy)| copy).map(|copy| copy.version);
        let ahead = |id: &ServerId| {
            let version = self.cluster.servers.instance(*id, group)?.copy_on_disk(file)?.version;
            newest.is_some_and(|newest| version > newest).then_some((*id, version))
        };
        // Repairing a corrupt copy of an old version doesn't bring the acknowledged one back.
        let health = |copy: Option<&Copy>| match self.requests.health(file, copy) {
            CopyHealth::Corrupt if !self.requests.has_acknowledged(file, copy) => CopyHealth::Stale,
            health => health,
        };
        FileEvidence {
            ahead: if under_way { Vec::new() } else { instances.iter().filter_map(ahead).collect() },
            acknowledged: last.map(|last| last.revision.version),
            deletion: self.deletion(file, group, primary_id, &holdings),
            writes: self.history.frontier(file).len(),
            under_way,
            holdings,
            paused,
            served_by: match (placement, self.cluster.catalogue.protocol(group)) {
                (Some(Placement::OneServer(_)), _) => ServedBy::OnlyServer,
                (_, Some(kind)) if !self.cluster.description(group).has_leader() => {
                    ServedBy::Members { needed: kind.members_needed(&self.cluster.settings.policy) }
                }
                _ => ServedBy::Primary(held.map(|(id, copy)| (id, health(copy)))),
            },
            readers: Vec::new(),
            corrupt_reader: primary.map(|(id, instance)| instance.reader().unwrap_or(id)).filter(is_corrupt),
            lost_before: Vec::new(),
        }
    }

    /// Counts the copies in memory if no running server has the file on disk: a policy may acknowledge before a sync.
    fn count_memory(&self, file: FileId, group: GroupId, primary: Option<ServerId>, holdings: &mut [Holding]) {
        let is_on_disk = holdings.iter().any(|holding| holding.is_up && holding.share != Share::Nothing);
        if is_on_disk || self.cluster.membership(group).is_none() {
            return;
        }
        for holding in holdings.iter_mut().filter(|holding| holding.share == Share::Nothing) {
            let server = holding.server;
            let shown = if primary == Some(server) { self.usable_shown_copy(server, group, file) } else { None };
            let copies = [self.cluster.copy_in_memory(server, group, file), shown];
            if copies.into_iter().any(|copy| self.requests.health(file, copy) == CopyHealth::Fresh) {
                holding.share = Share::All;
            }
        }
    }

    /// The copy that a primary shows to reads. The head of a chain may show an intact copy of a write whose stored copy is
    /// corrupt. That is of no use unless the head serves reads, because repairs send the stored copy.
    fn usable_shown_copy(&self, primary: ServerId, group: GroupId, file: FileId) -> Option<&Copy> {
        let shown = self.cluster.copy_shown(primary, group, file)?;
        let is_latest =
            self.cluster.copy_in_memory(primary, group, file).is_some_and(|latest| latest.write == shown.write);
        let serves_reads = self.cluster.reader(group).is_none_or(|reader| reader == primary)
            || self.cluster.servers.instance(primary, group).is_some_and(Instance::answers_anyone);
        (serves_reads || !is_latest).then_some(shown)
    }

    /// Counts the corrupt copies that a log can repair, unless enough copies are intact. Returns their servers.
    fn count_logs(&self, file: FileId, group: GroupId, evidence: &mut FileEvidence) -> Vec<ServerId> {
        let is_intact = |holding: &&Holding| holding.is_up && holding.share != Share::Nothing;
        if evidence.holdings.iter().filter(is_intact).count() > 1 {
            return Vec::new();
        }
        let in_log = evidence.holdings.iter_mut().filter(|holding| self.has_only_in_log(holding.server, group, file));
        let count = |holding: &mut Holding| {
            holding.share = Share::All;
            holding.server
        };
        in_log.map(count).collect()
    }

    /// What is known of a file's deletion, if it was deleted.
    fn deletion(
        &self,
        file: FileId,
        group: GroupId,
        primary: Option<ServerId>,
        holdings: &[Holding],
    ) -> Option<Deletion> {
        let reader = match self.cluster.catalogue.entry(file).and_then(|entry| entry.placement) {
            Some(Placement::OneServer(only)) => Some(only),
            _ => primary.map(|id| self.cluster.servers.instance(id, group).and_then(Instance::reader).unwrap_or(id)),
        };
        let shown = reader.and_then(|id| self.cluster.copy_shown(id, group, file));
        let current = shown.filter(|copy| self.requests.has_acknowledged(file, Some(copy)));
        if !self.history.last_acknowledged(file).is_some_and(|last| last.deletes) {
            return current.is_some_and(|copy| copy.content.is_none()).then_some(Deletion::Untold);
        }
        let is_newer = |copy: &Copy| self.history.began_after_deletion(file, copy.revision());
        if current.or(shown.filter(|copy| is_newer(copy))).is_some_and(|copy| copy.content.is_some()) {
            return Some(Deletion::Rewritten);
        }
        // A deletion is not undone if all earlier versions are gone too.
        let undone = |server: ServerId, copy: Option<&Copy>| {
            let earlier = copy.filter(|copy| {
                copy.content.is_some() && !self.requests.has_acknowledged(file, Some(copy)) && !is_newer(copy)
            })?;
            Some(Deletion::Undone { server, version: earlier.version })
        };
        let on_disks =
            || holdings.iter().map(|holding| (holding.server, self.cluster.copy_on_disk(holding.server, group, file)));
        let undone = match primary {
            Some(primary) => undone(primary, self.cluster.copy_in_memory(primary, group, file)),
            None if on_disks().any(|(_, copy)| self.requests.has_acknowledged(file, copy)) => None,
            None => on_disks().find_map(|(server, copy)| undone(server, copy)),
        };
        if undone.is_some() && !broken(Mutation::LedgerIgnoresUndoneDeletions) {
            undone
        } else {
            Some(Deletion::Acknowledged)
        }
    }

    /// The servers that should have a copy of the files of this group, and those with an instance of it.
    fn relevant_servers(
        &self,
        group: GroupId,
        placement: Option<Placement>,
        instances: &[ServerId],
    ) -> BTreeSet<ServerId> {
        if let Some(Placement::OneServer(only)) = placement {
            return BTreeSet::from([only]);
        }
        let placed = self.cluster.catalogue.spec(group).map(|spec| &spec.placement);
        if placed == Some(&GroupPlacement::Everyone) {
            return self.cluster.servers.ids().filter(|server| self.cluster.may_hold(*server, group)).collect();
        }
        let status = self.cluster.group_status(group);
        status.iter().flat_map(GroupStatus::servers).chain(instances.iter().copied()).collect()
    }
}

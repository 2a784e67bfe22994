//! Judges the files of a world, each by the model of its group.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::Holding;
use super::reach::ReadPaths;
use super::rows::{Ledger, LedgerRow, Verdict};
use super::verdict::Assessment;
use crate::check::{Claim, CopyHealth, LostWrite, Statement};
use crate::event::MAIN_GROUP;
use crate::replication::Property;
use crate::say;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::engine::World;
use crate::world::placement::advice::Blocker;
use crate::world::state::ledger_model::LedgerModel;

impl World {
    /// The survival ledger of this moment.
    #[must_use]
    pub fn ledger(&self) -> Ledger {
        let mut instances: BTreeMap<GroupId, Vec<ServerId>> = BTreeMap::new();
        for (id, server) in self.cluster.servers.iter() {
            for (group, _) in server.instances() {
                instances.entry(group).or_default().push(id);
            }
        }
        let under_way: BTreeSet<FileId> = self.requests.files_under_way().collect();
        let mut paths: BTreeMap<GroupId, ReadPaths> = BTreeMap::new();
        let row = |file| {
            let group = self.group_of_row(file);
            let instances = instances.get(&group).map_or(&[][..], Vec::as_slice);
            let paths = paths.entry(group).or_insert_with(|| self.paths_of(group, instances));
            self.row(file, self.assess(file, instances, paths, under_way.contains(&file), &self.earlier_losses(file)))
        };
        Ledger { rows: self.requests.history().files().map(row).collect() }
    }

    /// The files that were ever written.
    pub fn files(&self) -> impl Iterator<Item = FileId> + '_ {
        self.requests.history().files()
    }

    /// One file's line in the ledger.
    #[must_use]
    pub fn ledger_row(&self, file: FileId) -> LedgerRow {
        self.row(file, self.assess_file(file, &self.earlier_losses(file)))
    }

    fn paths_of(&self, group: GroupId, instances: &[ServerId]) -> ReadPaths {
        self.read_paths(group, instances, self.cluster.current_primary(group).map(|(id, _)| id))
    }

    fn group_of_row(&self, file: FileId) -> GroupId {
        self.cluster.catalogue.group(file).unwrap_or(MAIN_GROUP)
    }

    /// The verdict on a file, and its reason with the claims that it makes.
    #[must_use]
    pub fn ledger_reason(&self, file: FileId) -> (Verdict, Statement) {
        let Assessment { verdict, reason, .. } = self.assess_file(file, &self.earlier_losses(file));
        (verdict, self.with_restorable(file, verdict, reason))
    }

    /// Whether the last acknowledged data is lost, ignoring earlier losses.
    pub(super) fn is_data_lost(&self, file: FileId) -> bool {
        self.assess_file(file, &[]).verdict == Verdict::LostAcknowledged
    }

    fn assess_file(&self, file: FileId, lost: &[LostWrite]) -> Assessment {
        let group = self.group_of_row(file);
        let instances: Vec<ServerId> = self.cluster.servers.instances_of(group).map(|(id, _)| id).collect();
        let paths = self.paths_of(group, &instances);
        self.assess(file, &instances, &paths, self.requests.files_under_way().any(|changed| changed == file), lost)
    }

    fn row(&self, file: FileId, assessment: Assessment) -> LedgerRow {
        let Assessment { evidence, verdict, reason, is_reachable, obstacle } = assessment;
        let lost = self.requests.history().losses(file);
        // Under last-writer-wins, the last acknowledged write may be one that was dropped.
        let outranked = lost.iter().filter(|lost| lost.outranked_by.is_some()).map(|lost| lost.version).max();
        let health = |holding: &Holding| match holding.health {
            CopyHealth::Fresh | CopyHealth::Stale if self.has_diverged(holding.server, self.group_of_row(file)) => {
                CopyHealth::Diverged
            }
            health => health,
        };
        let mut reason = self.with_restorable(file, verdict, reason).to_string();
        let is_stored = verdict != Verdict::Deleted
            && evidence.holdings.iter().any(|holding| holding.health != CopyHealth::Missing);
        let blocks_restore = || self.restorable(file).is_some() && self.restore_condition(file).is_some();
        if (self.is_adjustable(file) || blocks_restore())
            && let Some(advice) = self.advice(file)
            && (is_stored || advice.blocker != Blocker::MissingCopy)
        {
            reason = format!("{reason} {advice}");
        }
        LedgerRow {
            file,
            name: self.cluster.file_name(file).to_owned(),
            acknowledged: evidence.acknowledged.max(outranked),
            copies: evidence.holdings.iter().map(|holding| (holding.server, health(holding))).collect(),
            verdict,
            reason,
            is_reachable,
            obstacle,
            is_deletion: self.is_about_deletion(file),
        }
    }

    /// Whether the change that the ledger judges is a deletion.
    pub(crate) fn is_about_deletion(&self, file: FileId) -> bool {
        let last = || self.requests.history().last_acknowledged(file).is_some_and(|last| last.deletes);
        self.earlier_losses(file).first().map_or_else(last, |lost| lost.deletes)
    }

    /// Judges a file, given the servers with an instance of its group, whether a change of it is under way, and the earlier
    /// losses that count.
    pub(super) fn assess(
        &self,
        file: FileId,
        instances: &[ServerId],
        paths: &ReadPaths,
        under_way: bool,
        lost: &[LostWrite],
    ) -> Assessment {
        let assessment = self.assess_servers(file, instances, paths, under_way, lost);
        if let Some(first) = lost.first().filter(|lost| lost.by_restore) {
            let reason = say![
                Claim::Written(first.version),
                " was acknowledged, but a restore went back to a state without it."
            ];
            return self.with_pending_restore(file, self.group_of_row(file), lost, Assessment { reason, ..assessment });
        }
        let (verdict, reason) =
            self.with_unsynced(file, self.group_of_row(file), assessment.verdict, assessment.reason);
        let assessment = self.with_values(file, lost, Assessment { verdict, reason, ..assessment });
        let assessment = self.with_failover_risk(file, self.group_of_row(file), assessment);
        let assessment = self.with_newer_versions(file, self.group_of_row(file), assessment);
        let assessment = self.with_retries(file, assessment);
        let assessment = self.with_pending_restore(file, self.group_of_row(file), lost, assessment);
        let is_gone = assessment.reason.claims().any(|claim| *claim == Claim::Gone);
        let receivers = if is_gone {
            self.in_transit(file, self.group_of_row(file), self.requests.history().frontier(file))
        } else {
            Vec::new()
        };
        if receivers.is_empty() {
            return assessment;
        }
        if self.cluster.description(self.group_of_row(file)).has(Property::Opaque) {
            let place = say![" is only in the memory of ", Claim::InTransit(receivers), ", or on its way there."];
            return Assessment {
                verdict: Verdict::AtRisk,
                reason: say![assessment.evidence.data(), place],
                ..assessment
            };
        }
        let rest =
            say![", but data in memory or in flight may still restore that on ", Claim::InTransit(receivers), "."];
        let reason = say!["The disks no longer have all of ", assessment.evidence.data(), rest];
        Assessment { verdict: Verdict::Unavailable, reason, is_reachable: false, ..assessment }
    }

    /// Like `assess`, ignoring messages in flight.
    fn assess_servers(
        &self,
        file: FileId,
        instances: &[ServerId],
        paths: &ReadPaths,
        under_way: bool,
        lost: &[LostWrite],
    ) -> Assessment {
        let group = self.group_of_row(file);
        // The reason names only the first.
        let lost_before = lost.iter().take(1).map(|lost| lost.version).collect();
        match self.cluster.catalogue.ledger_model(group) {
            LedgerModel::SingleLog => self.assess_single_log(file, group, instances, paths, under_way, lost_before),
            LedgerModel::Quorums => self.assess_quorums(file, group, under_way, lost_before),
            LedgerModel::Sites => self.assess_sites(file, group, under_way, lost_before),
        }
    }

    /// Whether a server would answer a client's read of the group of all servers as its primary.
    #[must_use]
    pub fn answers_reads(&self, server: ServerId) -> bool {
        let Some(found) = self.cluster.servers.get(server).filter(|found| found.is_up()) else { return false };
        let now = found.clock.reading(self.now);
        found.instance(MAIN_GROUP).is_some_and(|instance| instance.answers_reads(now))
    }
}

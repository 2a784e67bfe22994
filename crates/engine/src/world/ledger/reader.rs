//! Puts together the row of each file.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use super::rows::{Ledger, LedgerRow};
use crate::check::{Claim, CopyHealth, LostWrite, Statement};
use crate::say;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::assessment::evidence::{FileEvidence, Holding};
use crate::world::assessment::reach::ReadPaths;
use crate::world::assessment::verdict::{Assessment, Verdict};
use crate::world::assessment::{Assessor, EarlierLosses};
use crate::world::backups::Backups;
use crate::world::backups::restore::first_restore_step;
use crate::world::membership::Planner;
use crate::world::membership::advice::{Advice, Blocker};

/// Reads the ledger from the parts of a world.
#[derive(Clone, Copy)]
pub(crate) struct LedgerReader<'a> {
    pub assessor: Assessor<'a>,
    pub planner: Planner<'a>,
    pub backups: &'a Backups,
}

/// Files of one group that have the same verdict and the same holders wait for the same thing.
type KnownAdvice = BTreeMap<(GroupId, Verdict, Vec<ServerId>), Option<Advice>>;

impl LedgerReader<'_> {
    pub fn ledger(&self) -> Ledger {
        let mut instances: BTreeMap<GroupId, Vec<ServerId>> = BTreeMap::new();
        for (id, server) in self.assessor.cluster.servers.iter() {
            for (group, _) in server.instances() {
                instances.entry(group).or_default().push(id);
            }
        }
        let under_way: BTreeSet<FileId> = self.assessor.requests.files_under_way().collect();
        let mut paths: BTreeMap<GroupId, ReadPaths> = BTreeMap::new();
        let mut known = KnownAdvice::new();
        let row = |file| {
            let group = self.assessor.group_of(file);
            let instances = instances.get(&group).map_or(&[][..], Vec::as_slice);
            let paths = paths.entry(group).or_insert_with(|| self.assessor.paths_of(group, instances));
            self.row(
                file,
                self.assessor.assess(file, instances, paths, under_way.contains(&file), &self.losses_to_assess(file)),
                &mut known,
            )
        };
        Ledger { rows: self.assessor.history.files().map(row).collect() }
    }

    pub fn ledger_row(&self, file: FileId) -> LedgerRow {
        self.row(file, self.assessor.assess_file(file, &self.losses_to_assess(file)), &mut KnownAdvice::new())
    }

    pub fn ledger_reason(&self, file: FileId) -> (Verdict, Statement) {
        let Assessment { verdict, reason, .. } = self.assessor.assess_file(file, &self.losses_to_assess(file));
        (verdict, self.with_restorable(file, verdict, reason))
    }

    fn row(&self, file: FileId, assessment: Assessment, known: &mut KnownAdvice) -> LedgerRow {
        let Assessment { evidence, verdict, reason, is_reachable, obstacle } = assessment;
        let lost = self.assessor.history.losses(file);
        // Under last-writer-wins, the last acknowledged write may be one that was dropped.
        let outranked = lost.iter().filter(|lost| lost.outranked_by.is_some()).map(|lost| lost.version).max();
        let health = |holding: &Holding| match holding.health {
            CopyHealth::Fresh | CopyHealth::Stale
                if self.assessor.has_diverged(holding.server, self.assessor.group_of(file)) =>
            {
                CopyHealth::Diverged
            }
            health => health,
        };
        let mut reason = self.with_restorable(file, verdict, reason).to_string();
        let is_stored = verdict != Verdict::Deleted
            && evidence.holdings.iter().any(|holding| holding.health != CopyHealth::Missing);
        if let Some(advice) = self.advice_in_row(file, verdict, &evidence, known)
            && (is_stored || advice.blocker != Blocker::MissingCopy)
        {
            reason = format!("{reason} {advice}");
        }
        LedgerRow {
            file,
            name: self.assessor.cluster.file_name(file).to_owned(),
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
    fn is_about_deletion(&self, file: FileId) -> bool {
        let last = || self.assessor.history.last_acknowledged(file).is_some_and(|last| last.deletes);
        self.earlier_losses(file).first().map_or_else(last, |lost| lost.deletes)
    }

    /// The acknowledged writes that were replaced by other writes, and that no retry has brought back.
    fn earlier_losses(&self, file: FileId) -> Cow<'_, [LostWrite]> {
        let mut losses = self
            .backups
            .losses_after_restores(self.assessor, file)
            .map_or(Cow::Borrowed(self.assessor.history.losses(file)), Cow::Owned);
        let kept: BTreeSet<_> = self.assessor.logged_again(file).iter().map(|write| write.write.operation).collect();
        if !kept.is_empty() {
            losses.to_mut().retain(|lost| !kept.contains(&lost.operation));
        }
        losses
    }

    pub fn lost_write(&self, file: FileId) -> Option<LostWrite> {
        let missing = || self.assessor.missing_writes(file).first().copied();
        match self.earlier_losses(file).first().copied() {
            // At sites, the dropped write may be all that is left.
            Some(lost)
                if lost.outranked_by.is_some()
                    && self
                        .assessor
                        .cluster
                        .catalogue
                        .group(file)
                        .is_some_and(|group| !self.assessor.cluster.catalogue.has_single_log(group)) =>
            {
                missing().or(Some(lost))
            }
            lost => lost.or_else(missing),
        }
    }

    pub fn lost_writes(&self, file: FileId) -> Vec<LostWrite> {
        let mut lost = self.earlier_losses(file).into_owned();
        for missing in self.assessor.missing_writes(file) {
            if lost.iter().all(|known| known.operation != missing.operation) {
                lost.push(missing);
            }
        }
        lost
    }

    pub fn risk(&self, file: FileId) -> Option<Statement> {
        let group = self.assessor.cluster.catalogue.group(file)?;
        let name = Statement::quote(self.assessor.cluster.file_name(file));
        let (Verdict::AtRisk, reason) = self.ledger_reason(file) else { return None };
        let needs = |server| self.assessor.needs_disk(file, group, server);
        let is_in_memory = reason.claims().any(|claim| matches!(claim, Claim::InMemory(_)));
        Some(if !is_in_memory && self.assessor.cluster.servers.instances_of(group).any(|(server, _)| needs(server)) {
            say![Claim::CouldLose, "One more failure could lose ", name, "."]
        } else if reason.claims().any(|claim| *claim == Claim::CouldBlock) {
            say![Claim::CouldBlock, "One more failure could make ", name, " unreadable."]
        } else {
            say![name, " is at risk."]
        })
    }

    fn losses_to_assess(&self, file: FileId) -> EarlierLosses<'_> {
        let writes = self.earlier_losses(file);
        EarlierLosses {
            may_grow: self.backups.may_discard_more(self.assessor, file, self.assessor.group_of(file), &writes),
            writes,
        }
    }

    pub fn with_restorable(&self, file: FileId, verdict: Verdict, reason: Statement) -> Statement {
        // If a deletion was undone, the trouble is that the content is back.
        if self.backups.is_empty() || (verdict == Verdict::LostAcknowledged && self.is_about_deletion(file)) {
            reason
        } else if self.backups.is_being_restored(file) {
            say![reason, " A restore is running."]
        } else if let Some(restorable) = self.backups.restorable(self.assessor, file) {
            let condition =
                first_restore_step(self.planner, file).condition.map(|condition| say![" once ", condition.clause()]);
            let condition =
                condition.or_else(|| self.backups.is_restoring().then(|| say![" once the running restore has ended"]));
            let lost =
                (verdict == Verdict::LostAcknowledged && condition.is_none()).then(|| self.lost_write(file)).flatten();
            let earlier = lost.and_then(|lost| self.backups.earlier_restorable(self.assessor, file, lost.operation));
            let earlier = earlier.map(|earlier| say![" ", earlier, ", the lost write."]);
            say![reason, earlier, " ", restorable, self.namesake_in_backup(file, verdict), condition, "."]
        } else {
            say![reason, Claim::NotRestorable, " No available backup has it."]
        }
    }

    /// Version numbers start again after a loss, so the backup's write may share one with the write that a reason names.
    fn namesake_in_backup(&self, file: FileId, verdict: Verdict) -> Option<&'static str> {
        let entry = self.backups.restorable_entry(self.assessor, file)?;
        let (version, operation) = if verdict == Verdict::LostAcknowledged {
            self.lost_write(file).map(|lost| (lost.version, lost.operation))?
        } else {
            self.assessor
                .history
                .last_acknowledged(file)
                .map(|last| (last.revision.version, last.revision.write.operation))?
        };
        if version != entry.version || self.backups.origin(file, operation) == entry.origin {
            return None;
        }
        Some(if entry.operation > operation {
            " (a later write with the same number)"
        } else {
            " (an earlier write with the same number)"
        })
    }

    pub fn advice(&self, file: FileId) -> Option<Advice> {
        self.planner.next_intervention(file, self.backups.has_unfinished_restore())
    }

    /// The advice looks at every server, which is too slow for each file of a large cluster.
    fn advice_in_row(
        &self,
        file: FileId,
        verdict: Verdict,
        evidence: &FileEvidence,
        known: &mut KnownAdvice,
    ) -> Option<Advice> {
        let cluster = self.assessor.cluster;
        let group = self.assessor.group_of(file);
        if cluster.catalogue.is_adjustable(group) {
            return self.advice(file);
        }
        let is_healthy = |holding: &Holding| {
            cluster.can_store(holding.server)
                && cluster.has_client(holding.server)
                && self.planner.is_staying(holding.server)
        };
        if verdict == Verdict::Safe
            && evidence.holdings.len() >= cluster.fewest_members(group)
            && evidence.holdings.iter().all(is_healthy)
            && cluster.network.cuts().next().is_none()
        {
            return None;
        }
        let key = (group, verdict, evidence.holders());
        let name = cluster.file_name(file);
        if let Some(advice) = known.get(&key) {
            return advice.clone().map(|advice| Advice { file: name.to_owned(), ..advice });
        }
        let advice = self.advice(file);
        if advice.as_ref().is_none_or(|advice| advice.file == name) {
            known.insert(key, advice.clone());
        }
        advice
    }
}

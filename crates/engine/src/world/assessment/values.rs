//! Whether the contents of a file are right: each acknowledged edit is in them once, and no deletion was ignored.

use super::Assessor;
use super::verdict::{Assessment, Verdict};
use crate::check::{Claim, LostWrite, Statement};
use crate::replication::{Copy, Held, Revision, Version};
use crate::say;
use crate::sim::{FileId, GroupId, OperationId};

impl LostWrite {
    /// The sentence about the edit or the repeated write that replaced it, if one did.
    #[must_use]
    pub fn replacement(self) -> Option<Statement> {
        let Self { version, overwritten_by, undone_by, .. } = self;
        let undone = " was acknowledged, but then a delayed request repeated an earlier write, which replaced it.";
        let update = overwritten_by.map(|by| say![Claim::LostUpdate { version, by }, "."]);
        update.or_else(|| undone_by.map(|_| say![Claim::Written(version), undone]))
    }
}

/// A current version that repeats an earlier write.
pub(super) struct Repetition {
    version: Version,
    /// The acknowledged write that it replaced.
    pub undone: Revision,
}

impl Assessor<'_> {
    pub fn applied_twice(&self, file: FileId) -> Option<OperationId> {
        if !self.requests.records_values(file) {
            return None;
        }
        let group = self.cluster.catalogue.group(file)?;
        let merged = self.cluster.servers.instances_of(group).find_map(|(_, site)| site.counted_twice(file));
        if self.cluster.edits_siblings(file) {
            return merged.or_else(|| {
                self.current_siblings(file, group)
                    .into_iter()
                    .find_map(|copy| self.requests.values().doubled_in_copy(copy))
            });
        }
        merged.or_else(|| {
            self.served_revisions(file, group).into_iter().find_map(|one| self.requests.values().doubled_in(one))
        })
    }

    /// The copies of the current revisions, and those that a site keeps beside all of them.
    fn current_siblings(&self, file: FileId, group: GroupId) -> Vec<&Copy> {
        let current = self.current_revisions(file);
        let mut siblings = Vec::new();
        for (_, site) in self.cluster.servers.instances_of(group) {
            let copies = site.held_on_disk(file).committed();
            let has_all = current.iter().all(|revision| copies.iter().any(|copy| copy.revision() == *revision));
            siblings.extend(copies.iter().filter(|copy| has_all || current.contains(&copy.revision())));
        }
        siblings
    }

    /// What the leader has of a file, or else the disks.
    fn served_revisions(&self, file: FileId, group: GroupId) -> Vec<Revision> {
        let cluster = self.cluster;
        match cluster.current_primary(group).and_then(|(leader, _)| cluster.copy_in_memory(leader, group, file)) {
            Some(copy) => vec![copy.revision()],
            None if cluster.description(group).has_leader() => self.history.frontier(file).to_vec(),
            None => self.current_revisions(file),
        }
    }

    pub fn undone_write(&self, file: FileId) -> Option<LostWrite> {
        let is_gone = |repetition: &Repetition| self.retry_holders(file, repetition.undone).is_empty();
        let Repetition { version, undone } = self.repetitions(file).into_iter().find(is_gone)?;
        Some(LostWrite { undone_by: Some(version), ..self.history.as_lost(file, undone) })
    }

    pub(super) fn repetitions(&self, file: FileId) -> Vec<Repetition> {
        let group = self.cluster.catalogue.group(file).filter(|_| self.history.has_repetition(file));
        let served = group.into_iter().flat_map(|group| self.served_revisions(file, group));
        served
            .filter_map(|one| Some(Repetition { version: one.version, undone: self.history.undone_by(file, one)? }))
            .collect()
    }

    pub fn has_wrong_contents(&self, file: FileId) -> bool {
        self.applied_twice(file).is_some() || self.history.overridden_deletion(file).is_some()
    }

    /// What the disks will have of a file once they have exchanged their copies.
    fn current_revisions(&self, file: FileId) -> Vec<Revision> {
        let instances =
            self.cluster.catalogue.group(file).into_iter().flat_map(|group| self.cluster.servers.instances_of(group));
        let stored = instances.flat_map(|(_, instance)| instance.held_on_disk(file).committed()).map(Copy::revision);
        let mut all: Vec<Revision> = Vec::new();
        for revision in stored.filter(|revision| !self.history.is_superseded(file, *revision)) {
            if !all.iter().any(|other| *other == revision || self.history.prevails(file, *other, revision)) {
                all.retain(|other| !self.history.prevails(file, revision, *other));
                all.push(revision);
            }
        }
        all
    }

    /// The acknowledged writes that an edit or a repeated write on the disks has replaced, acknowledged or not.
    pub(super) fn pending_lost_updates(&self, file: FileId) -> Vec<LostWrite> {
        if let Some(undone) = self.undone_write(file).filter(|_| !self.cluster.is_in_log(file)) {
            return vec![undone];
        }
        let Some(changes) = self.history.unaccounted(file).filter(|_| self.cluster.can_lose_updates(file)) else {
            return Vec::new();
        };
        let mut lost = self.requests.overwritten(self.cluster, file, changes, &self.current_revisions(file));
        lost.retain(|lost| self.requests.sibling_holders(self.cluster, file, *lost).is_empty());
        lost
    }

    /// Why the last acknowledged write is lost, if the disks have an earlier write with a later timestamp instead.
    fn outranked_on_disks(&self, file: FileId) -> Option<Statement> {
        let lost = self.history.last_acknowledged(file)?.revision;
        let outranks = |stored: &Revision| {
            stored.write.operation < lost.write.operation && self.history.outranks(file, *stored, lost)
        };
        let instances = self.cluster.servers.instances_of(self.cluster.catalogue.group(file)?);
        let mut stored =
            instances.flat_map(|(_, instance)| instance.held_on_disk(file).committed()).map(Copy::revision);
        let winner = stored.find(outranks)?.version;
        Some(say![Claim::Outranked { version: lost.version, winner }, ", although that write was sent earlier."])
    }

    fn has_two_results(&self, file: FileId) -> bool {
        if !self.requests.records_values(file) || self.cluster.data_type(file).is_some() {
            return false;
        }
        let group = self.cluster.catalogue.group(file);
        group.into_iter().flat_map(|group| self.cluster.servers.instances_of(group)).any(|(_, site)| {
            let Held::Siblings(copies) = site.held_on_disk(file) else { return false };
            copies.windows(2).any(|pair| pair[0].revision() == pair[1].revision() && !pair.iter().any(Copy::is_corrupt))
        })
    }

    /// Corrects a verdict that looked only at versions. `lost` are the earlier losses that count.
    pub(super) fn with_values(&self, file: FileId, lost: &[LostWrite], mut assessment: Assessment) -> Assessment {
        let pending =
            || if assessment.verdict.is_intact() { self.pending_lost_updates(file).first().copied() } else { None };
        if let Some(reason) = lost.first().copied().or_else(pending).and_then(LostWrite::replacement) {
            return Assessment { verdict: Verdict::LostAcknowledged, reason, ..assessment };
        }
        if assessment.verdict == Verdict::LostAcknowledged
            && lost.is_empty()
            && let Some(reason) = self.outranked_on_disks(file)
        {
            assessment.reason = reason;
        }
        if self.applied_twice(file).is_some() && assessment.verdict != Verdict::Deleted {
            assessment.verdict = assessment.verdict.max(Verdict::AtRisk);
            let twice = " An update was applied more than once.";
            assessment.reason = say![assessment.reason, Claim::AppliedTwice, twice];
        }
        // A log keeps both writes, so its promise holds. To the protocol, a retry without a key is a new write.
        if let Some(undone) = self.undone_write(file).and_then(LostWrite::replacement)
            && assessment.verdict.is_intact()
        {
            assessment.verdict = assessment.verdict.max(Verdict::AtRisk);
            assessment.reason = say![assessment.reason, " ", undone];
        }
        if assessment.verdict <= Verdict::AtRisk && self.has_two_results(file) {
            assessment.verdict = Verdict::AtRisk;
            assessment.reason = say![assessment.reason, " A retried edit has left two different values, as siblings."];
        }
        if let Some(deletion) = self.history.concurrent_deletion(file)
            && assessment.verdict <= Verdict::Unavailable
        {
            // If the write began last, clients see what one server would have done too.
            if self.history.overridden_deletion(file).is_some() {
                assessment.verdict = assessment.verdict.max(Verdict::AtRisk);
            }
            let kept = " was acknowledged, but a concurrent write keeps the file.";
            assessment.reason = say![assessment.reason, " The deletion ", Claim::Written(deletion), kept];
        }
        assessment
    }
}

//! The acknowledged writes that the last acknowledged version lacks, but that survive thanks to a retry.
//!
//! A new leader may log another attempt of a discarded write after that version. And an edit that is retried through
//! another site has two results, of which a later edit replaces only one.

use super::Assessor;
use super::verdict::{Assessment, Verdict};
use crate::check::Claim;
use crate::replication::{Copy, Revision, Version};
use crate::say;
use crate::sim::{FileId, ServerId};

struct Survivor {
    version: Version,
    /// The servers that have it on disk.
    holders: Vec<ServerId>,
}

impl Assessor<'_> {
    /// The copies from which a log can continue: the leader's, or without a leader any disk's.
    pub(super) fn continuing_copies(&self, file: FileId) -> Vec<&Copy> {
        let cluster = self.cluster;
        let Some(group) = cluster.catalogue.group(file) else { return Vec::new() };
        match cluster.current_primary(group) {
            Some((leader, _)) => cluster.copy_in_memory(leader, group, file).into_iter().collect(),
            None => {
                cluster.servers.instances_of(group).filter_map(|(_, instance)| instance.copy_on_disk(file)).collect()
            }
        }
    }

    /// The discarded writes that the continuing log has another attempt of.
    pub fn logged_again(&self, file: FileId) -> Vec<Revision> {
        if !self.history.has_discarded_attempt(file) {
            return Vec::new();
        }
        let by_copy = self.continuing_copies(file).into_iter().map(|copy| self.logged_again_in(file, copy));
        by_copy.max_by_key(Vec::len).unwrap_or_default()
    }

    fn logged_again_in(&self, file: FileId, copy: &Copy) -> Vec<Revision> {
        if self.requests.has_acknowledged(file, Some(copy)) {
            self.history.logged_again(file, copy.revision())
        } else {
            Vec::new()
        }
    }

    /// The running sites that have some attempt of a retried write. A repetition replaces only the attempts that it saw.
    pub(super) fn retry_holders(&self, file: FileId, write: Revision) -> Vec<ServerId> {
        if !self.requests.is_retried_sibling(self.cluster, file, write) {
            return Vec::new();
        }
        let mut holders = self.cluster.disks_with(file, |copy| copy.write.operation == write.write.operation);
        holders.retain(|server| self.cluster.servers.is_up(*server));
        holders
    }

    /// Whether a copy has an acknowledged write or a later one. Among siblings, any attempt of the write will do.
    pub(super) fn has_write(&self, file: FileId, copy: &Copy, write: Revision) -> bool {
        let has_attempt = |write: &Revision| self.history.has_attempt(file, copy.revision(), write.write.operation);
        // The write that replaced an attempt is in the frontier, and is judged there.
        let is_replaced = || {
            self.history.is_other_attempt_replaced(file, write) && self.history.frontier(file).iter().any(has_attempt)
        };
        self.history.descends_from(file, copy.revision(), write)
            || (self.requests.is_retried_sibling(self.cluster, file, write) && (has_attempt(&write) || is_replaced()))
    }

    fn survivors(&self, file: FileId) -> Vec<Survivor> {
        let in_log = |write: Revision| Survivor {
            version: write.version,
            holders: self.cluster.disks_with(file, |copy| self.logged_again_in(file, copy).contains(&write)),
        };
        let mut survivors: Vec<Survivor> = self.logged_again(file).into_iter().map(in_log).collect();
        let changes = self.history.unaccounted(file).into_iter().flatten();
        for change in
            changes.filter(|change| self.cluster.edits_siblings(file) && !self.history.frontier(file).contains(change))
        {
            let holders = self.requests.sibling_holders(self.cluster, file, self.history.as_lost(file, *change));
            survivors.push(Survivor { version: change.version, holders });
        }
        for undone in self.repetitions(file).into_iter().map(|repetition| repetition.undone) {
            let holders = self.retry_holders(file, undone);
            survivors.extend((!holders.is_empty()).then_some(Survivor { version: undone.version, holders }));
        }
        survivors
    }

    /// A file is not safe until such a write has reached the running servers that the verdict counts on.
    pub(super) fn with_retries(&self, file: FileId, mut assessment: Assessment) -> Assessment {
        if !matches!(assessment.verdict, Verdict::Safe | Verdict::AtRisk) {
            return assessment;
        }
        let is_spreading = |survivor: &Survivor| {
            assessment.evidence.running_holders().iter().any(|server| !survivor.holders.contains(server))
        };
        if let Some(Survivor { version, .. }) = self.survivors(file).into_iter().find(is_spreading) {
            let rest = " is missing from some of these copies.";
            assessment.verdict = Verdict::AtRisk;
            assessment.reason = say![
                assessment.reason,
                " After a retry, the write that was acknowledged as ",
                Claim::Written(version),
                rest
            ];
        }
        assessment
    }
}

//! The copies in which a write that was not acknowledged has replaced the acknowledged version.
//!
//! Such a copy counts as having the data, as does an earlier attempt of the acknowledged write. But a reason must not
//! say that either has the acknowledged version.

use std::collections::BTreeMap;

use super::Assessor;
use super::verdict::{Assessment, Verdict};
use crate::check::Claim;
use crate::replication::{Copy, Version};
use crate::say;
use crate::sim::{FileId, GroupId, ServerId};

impl Assessor<'_> {
    /// Corrects the reason of an intact file if some of the servers that it counts have a newer version instead.
    pub(super) fn with_newer_versions(&self, file: FileId, group: GroupId, mut assessment: Assessment) -> Assessment {
        if !matches!(assessment.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable) {
            return assessment;
        }
        if assessment.evidence.holders().into_iter().any(|server| self.has_earlier_attempt(server, group, file)) {
            assessment.reason.insert_after(&assessment.evidence.data(), " or an earlier attempt of that write");
        }
        let newer = self.newer_versions(file, group, &assessment);
        if newer.is_empty() {
            return assessment;
        }
        let evidence = &assessment.evidence;
        let or_newer = if evidence.writes > 1 { " or newer ones" } else { " or newer" };
        assessment.reason.insert_after(&evidence.data(), or_newer);
        // Every write is stored before it is acknowledged, so one that is still in progress is not worth a sentence.
        if evidence.under_way {
            return assessment;
        }
        for (version, servers) in newer {
            assessment.reason = say![assessment.reason, " ", Claim::Unacknowledged { servers, version }, "."];
        }
        assessment
    }

    /// Whether a disk has the acknowledged write under a lower version.
    fn has_earlier_attempt(&self, server: ServerId, group: GroupId, file: FileId) -> bool {
        let copy = self.cluster.copy_on_disk(server, group, file);
        let is_lower = |copy: &Copy| self.history.frontier(file).iter().all(|write| copy.version < write.version);
        let has_all = |copy: &Copy| self.history.frontier(file).iter().all(|write| self.has_write(file, copy, *write));
        (self.cluster.catalogue.has_single_log(group) || self.cluster.edits_siblings(file))
            && copy.is_some_and(|copy| is_lower(copy) && has_all(copy))
    }

    /// The holders whose disks have only newer versions, by version. Leaves out those that the reason names already.
    fn newer_versions(
        &self,
        file: FileId,
        group: GroupId,
        assessment: &Assessment,
    ) -> BTreeMap<Version, Vec<ServerId>> {
        let mut newer: BTreeMap<Version, Vec<ServerId>> = BTreeMap::new();
        let acknowledged = self.history.frontier(file);
        for server in assessment.evidence.holders() {
            let copies = self.cluster.held_on_disk(server, group, file).committed();
            if let Some(version) = copies.iter().map(|copy| copy.version).min()
                && acknowledged.iter().all(|write| write.version < version)
                && assessment.reason.claims().all(|claim| *claim != Claim::Has { server, version })
            {
                newer.entry(version).or_default().push(server);
            }
        }
        newer
    }
}

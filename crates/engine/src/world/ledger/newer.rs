//! The copies in which a write that was not acknowledged has replaced the acknowledged version.
//!
//! Such a copy counts as having the data, but a reason must not say that it has the older version.

use std::collections::BTreeMap;

use super::rows::Verdict;
use super::verdict::Assessment;
use crate::check::{Claim, Oracle as _};
use crate::replication::Version;
use crate::say;
use crate::sim::{FileId, GroupId, ServerId};
use crate::world::engine::World;

impl World {
    /// Corrects the reason of an intact file if some of the servers that it counts have a newer version instead.
    pub(super) fn with_newer_versions(&self, file: FileId, group: GroupId, mut assessment: Assessment) -> Assessment {
        if !matches!(assessment.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable) {
            return assessment;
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
            let copies = self.held_on_disk(server, group, file).committed();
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

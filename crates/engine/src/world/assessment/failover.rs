//! The failover rules under which one failure loses a file, although several servers have it.

use super::Assessor;
use super::verdict::{Assessment, Verdict};
use crate::check::{Claim, Statement};
use crate::replication::{AfterRestart, Successor};
use crate::say;
use crate::sim::{FileId, GroupId, ServerId};

impl Assessor<'_> {
    /// Corrects a verdict of *safe* if the next primary may lack the file.
    pub(super) fn with_failover_risk(&self, file: FileId, group: GroupId, assessment: Assessment) -> Assessment {
        if assessment.verdict == Verdict::Safe
            && let Some(risk) = self.failover_risk(file, group)
        {
            return Assessment { verdict: Verdict::AtRisk, reason: say![assessment.reason, " ", risk], ..assessment };
        }
        assessment
    }

    fn failover_risk(&self, file: FileId, group: GroupId) -> Option<Statement> {
        if !self.cluster.catalogue.protocol(group)?.has_failover_rules() {
            return None;
        }
        if self.cluster.policy().after_restart == AfterRestart::AlwaysResume {
            let (primary, _) = self.cluster.current_primary(group)?;
            let loss = " restarts with an empty disk, it remains the primary and the file is lost.";
            return Some(say!["If ", Claim::ResumesEmpty(primary), loss]);
        }
        if self.cluster.policy().successor != Successor::FirstInSync {
            return None;
        }
        let is_behind = |server: &ServerId| {
            self.cluster.servers.is_up(*server)
                && !self.requests.has_acknowledged(file, self.cluster.copy_in_memory(*server, group, file))
        };
        let behind = self.cluster.membership(group)?.in_sync.iter().copied().find(is_behind)?;
        Some(say![Claim::Lacks(behind), " lacks it, but counts as in sync and can be promoted."])
    }
}

//! The verdict on a file that each server serves by itself.

use super::ledger::{CopyHealth, FileEvidence, Holding, Verdict, is_whole};
use super::verdict::Judgement;
use super::{Claim, LostWrite, SiteDifference, Statement};
use crate::replication::{Description, Roles};
use crate::say;
use crate::sim::ServerId;

impl SiteDifference {
    /// The difference, as a sentence.
    #[must_use]
    pub fn statement(self) -> Statement {
        if self.has_same_updates {
            say![Claim::Differ(self), " have the same updates, but different contents."]
        } else {
            say![Claim::Differ(self), " differ for now."]
        }
    }
}

/// The evidence about such a file, in addition to its [`FileEvidence`].
pub(crate) struct SiteEvidence {
    pub description: Description,
    /// The running servers that some client can reach.
    pub reachable: Vec<ServerId>,
    pub difference: Option<SiteDifference>,
    pub first_loss: Option<LostWrite>,
    pub has_counted_twice: bool,
    pub serves_corrupt: bool,
}

impl SiteEvidence {
    pub fn assess(&self, file: &FileEvidence) -> Judgement {
        let (verdict, reason) = match (file.assess(Roles::PRIMARY), self.first_loss) {
            ((Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable, _), _) => self.assess_intact(file),
            ((Verdict::LostAcknowledged, _), Some(LostWrite { version, outranked_by: Some(winner), .. })) => {
                // The loss of the winner is the worse one.
                match (FileEvidence { lost_before: Vec::new(), ..file.clone() }).assess(Roles::PRIMARY) {
                    gone @ (Verdict::LostAcknowledged, _) => gone,
                    _ => (Verdict::LostAcknowledged, say![Claim::Outranked { version, winner }, "."]),
                }
            }
            (judgement, _) => judgement,
        };
        let has_diverged = self.difference.is_some_and(|difference| difference.has_same_updates);
        let is_wrong = has_diverged || self.has_counted_twice;
        let verdict = if is_wrong && verdict == Verdict::Safe { Verdict::AtRisk } else { verdict };
        let twice =
            self.has_counted_twice.then_some(" An update was applied more than once, so the contents may be wrong.");
        (verdict, say![reason, self.difference.map(|difference| say![" ", difference.statement()]), twice])
    }

    fn assess_intact(&self, file: &FileEvidence) -> Judgement {
        let has_all = |failed: Option<ServerId>| {
            let answers = |one: &&Holding| self.reachable.contains(&one.server) && Some(one.server) != failed;
            is_whole(file.holdings.iter().filter(answers), file.writes)
        };
        let place = say![file.data_is(), "on ", Claim::Holders(file.holders())];
        let but = |verdict, why: Statement| (verdict, say![place.clone(), ", but ", why, "."]);
        let corrupt = file.servers(|holding| holding.health == CopyHealth::Corrupt);
        if let Some(stopped) = file.assess_running() {
            stopped
        } else if !has_all(None) {
            but(Verdict::Unavailable, say!["no client can reach ", if file.writes > 1 { "all of them" } else { "it" }])
        } else if self.serves_corrupt && !corrupt.is_empty() {
            let corrupt = Claim::Copies { servers: corrupt, health: CopyHealth::Corrupt };
            but(Verdict::AtRisk, say!["without checksums a read may return the corrupt data on ", corrupt])
        } else if !self.reachable.iter().all(|failed| has_all(Some(*failed))) {
            let what = if file.writes > 1 { "one of them" } else { "it" };
            let is_needed =
                |one: &Holding| !is_whole(file.holdings.iter().filter(|other| other.server != one.server), file.writes);
            let risk = if file.holdings.iter().any(is_needed) {
                say![Claim::CouldLose, "the loss of one disk could lose ", what]
            } else {
                say![Claim::CouldBlock, "one more failure could take ", what, " out of reach"]
            };
            but(Verdict::AtRisk, risk)
        } else if self.description.runs_user_code() {
            (Verdict::Safe, say![place, Claim::SurvivesOneLoss, ". What a read returns depends on your code."])
        } else if corrupt.is_empty() {
            (Verdict::Safe, say![place, Claim::SurvivesOneFailure, "."])
        } else {
            let corrupt = Claim::Copies { servers: corrupt, health: CopyHealth::Corrupt };
            let rebuilt = say![". The corrupt data on ", corrupt, " can be rebuilt from the log."];
            (Verdict::Safe, say![place, Claim::SurvivesOneFailure, rebuilt])
        }
    }
}

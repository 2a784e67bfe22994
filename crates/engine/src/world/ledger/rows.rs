//! What the ledger says: a row for each file, and a headline for all of them.

use crate::check::{Claim, CopyHealth, Obstacle, Statement};
use crate::replication::Version;
use crate::say;
use crate::sim::{FileId, ServerId};
use crate::world::assessment::verdict::Verdict;

/// One file's line in the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LedgerRow {
    /// The file.
    pub file: FileId,
    /// Its name.
    pub name: String,
    /// The last acknowledged version.
    pub acknowledged: Option<Version>,
    /// The health of the copy on each server that has or should have one, ordered by ID.
    pub copies: Vec<(ServerId, CopyHealth)>,
    /// The verdict.
    pub verdict: Verdict,
    /// The verdict's reason. If the file waits for an operator, its [advice](crate::world::Advice) follows.
    pub reason: String,
    /// Whether some client's read gets an answer. A lost file can be reachable, and an intact one unreachable.
    pub is_reachable: bool,
    /// Why it is not reachable although the primary, or its only server, is running.
    pub obstacle: Option<Obstacle>,
    /// Whether the change that the verdict is about deleted the file: the lost one, or else the last acknowledged one.
    pub is_deletion: bool,
}

impl LedgerRow {
    /// The subject for a sentence about the verdict: the file's name, or "the deletion of" it.
    #[must_use]
    pub fn subject(&self) -> String {
        if self.is_deletion { format!("the deletion of {}", self.name) } else { self.name.clone() }
    }
}

/// The survival ledger of a world.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ledger {
    /// A row for each file, in the order in which they were first written.
    pub rows: Vec<LedgerRow>,
}

impl Ledger {
    /// The worst verdict on any acknowledged data, with a headline and a sentence of detail.
    #[must_use]
    pub fn headline(&self) -> (Verdict, String, String) {
        let (verdict, headline, detail) = self.headline_statements();
        (verdict, headline.to_string(), detail.to_string())
    }

    /// Like [`Self::headline`], with the [claims](Statement::claims_by_file) that it makes.
    #[must_use]
    pub fn headline_statements(&self) -> (Verdict, Statement, Statement) {
        let rows = |verdict: Verdict| self.rows.iter().filter(move |row| row.verdict == verdict);
        let any = |verdict: Verdict| rows(verdict).next().is_some();
        let all = |verdict: Verdict, claim: Claim| Statement::about(rows(verdict).map(|row| row.file), claim);
        let named =
            |verdict, claim| say![Statement::quote(self.subjects(verdict).join(", ")), all(verdict, claim), "."];
        let unavailable = || {
            let intact = all(Verdict::Unavailable, Claim::NotLost);
            say!["Intact, but unavailable: ", intact, named(Verdict::Unavailable, Claim::Unreadable)]
        };
        let none_lost = say!["No acknowledged data lost.", all(Verdict::Safe, Claim::NotLost)];
        if any(Verdict::LostAcknowledged) {
            let others = any(Verdict::Unavailable).then(|| say![" ", unavailable()]);
            let detail = say!["Lost: ", named(Verdict::LostAcknowledged, Claim::Lost), others];
            (Verdict::LostAcknowledged, say!["Acknowledged data was lost."], detail)
        } else if any(Verdict::Unavailable) {
            (Verdict::Unavailable, say!["Some data is unavailable."], unavailable())
        } else if any(Verdict::AtRisk) {
            (Verdict::AtRisk, none_lost, say!["At risk: ", named(Verdict::AtRisk, Claim::NotLost)])
        } else if any(Verdict::Safe) {
            let survives = "No acknowledged file depends on a single disk.";
            (Verdict::Safe, none_lost, say![survives, all(Verdict::Safe, Claim::SurvivesOneLoss)])
        } else if self.rows.is_empty() {
            (Verdict::Safe, say!["No files yet."], say!["Write one to see where its copies go."])
        } else {
            (Verdict::Safe, none_lost, say!["The cluster stores no acknowledged file."])
        }
    }

    /// A clause that explains why no invariant is violated although acknowledged data was lost. `None` if nothing was
    /// lost. It is true only while no invariant is violated.
    #[must_use]
    pub fn unpromised_loss(&self) -> Option<String> {
        let what = match self.subjects(Verdict::LostAcknowledged).as_slice() {
            [] => return None,
            [one] => format!("{one} survives"),
            several => format!("the {} lost files survive", several.len()),
        };
        Some(format!("this policy does not guarantee that {what}"))
    }

    fn subjects(&self, verdict: Verdict) -> Vec<String> {
        self.rows.iter().filter(|row| row.verdict == verdict).map(LedgerRow::subject).collect()
    }
}

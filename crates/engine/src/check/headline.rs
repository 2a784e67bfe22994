//! What the ledger says about all files together.

use super::{Claim, Ledger, LedgerRow, Statement, Verdict};
use crate::say;

impl Ledger {
    /// The worst verdict on any acknowledged data, with a headline and a sentence of detail.
    #[must_use]
    pub fn headline(&self) -> (Verdict, String, String) {
        let (verdict, headline, detail) = self.headline_statements();
        (verdict, headline.to_string(), detail.to_string())
    }

    /// The same, with the [claims](Statement::claims_by_file) that it makes.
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
            let survives = "Every acknowledged file can survive the loss of one more server.";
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
            [one] => one.clone(),
            several => format!("the {} lost files", several.len()),
        };
        Some(format!("this policy does not guarantee that {what} will survive these faults"))
    }

    fn subjects(&self, verdict: Verdict) -> Vec<String> {
        self.rows.iter().filter(|row| row.verdict == verdict).map(LedgerRow::subject).collect()
    }
}

//! What *why* says about a file or a service that has no problem to explain.

use replicarium_consistency::{Answer, Level};
use replicarium_engine::text::shortened;
use replicarium_engine::world::ledger::Verdict;

use super::troubles::{restorable_after_deletion, row_of};
use crate::session::Session;

const NOT_EXAMINED: &str = "Earlier failures and other faults were not examined.";

impl Session {
    /// The answer if [`Self::why`] finds nothing wrong with a file or a service. It says what puts it at risk, if
    /// anything does, and what was not examined.
    #[must_use]
    pub fn health_summary(&self, name: &str) -> String {
        if let Some(service) = self.service_row(name) {
            return format!("{} No call has failed, returned stale data or been slow.", service.reason);
        }
        let row = row_of(&self.world, name);
        let concern = row.as_ref().and_then(|row| match self.risk(row.file) {
            Some(risk) => Some(format!("{risk} {}", row.reason)),
            None => self.advice(row.file).map(|advice| advice.to_string()),
        });
        let name_shown = shortened(name);
        let answer = match concern {
            _ if let Some(row) = row.as_ref().filter(|row| row.verdict == Verdict::Deleted) => {
                let restorable = restorable_after_deletion(&self.world, row.file).unwrap_or_default();
                format!("Nothing is wrong with {name_shown} now. A client deleted it.{restorable}")
            }
            Some(concern) => format!("{concern} Nothing else is wrong with it now."),
            None => format!("Nothing is wrong with {name_shown} now."),
        };
        self.named(format!("{answer} {}", self.unexamined(Some(name))))
    }

    /// Like [`Self::health_summary`], if nothing is wrong with any file or service.
    #[must_use]
    pub fn overall_health_summary(&self) -> String {
        let (verdict, _, detail) = self.ledger().headline();
        let answer = if verdict == Verdict::AtRisk {
            format!("{detail} Nothing else is wrong with any file now.")
        } else {
            "Nothing is wrong with any file now.".to_owned()
        };
        let services = self.service_rows().into_iter().map(|service| service.reason);
        [answer].into_iter().chain(services).chain([self.unexamined(None)]).collect::<Vec<_>>().join(" ")
    }

    /// What "nothing is wrong" leaves open, for one file or for all.
    fn unexamined(&self, file: Option<&str>) -> String {
        let judged = self.consistency();
        let mut keys = judged.report.keys.iter().filter(|key| file.is_none_or(|file| key.key == file));
        if keys.any(|key| key.holds(Level::Linearizable) == Answer::Unknown) {
            format!("{NOT_EXAMINED} The judge reached its limit, so the history may not be linearizable.")
        } else {
            NOT_EXAMINED.to_owned()
        }
    }
}

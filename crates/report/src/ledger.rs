//! The survival ledger.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ledger::{Ledger, LedgerRow, Verdict};
use serde::Serialize;

use super::{Health, VerdictLabel};

/// The survival ledger of a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct LedgerReport {
    /// The worst state of any acknowledged data, as a headline.
    pub headline: String,
    /// The sentence below the headline.
    pub detail: String,
    /// A row for each file, in the order in which they were first written.
    pub rows: Vec<LedgerRowReport>,
}

/// One file's row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct LedgerRowReport {
    /// The name of the file.
    pub file: String,
    /// The verdict.
    pub verdict: VerdictLabel,
    /// The verdict's reason. If an adjustable file waits for an operator, the advice follows.
    pub reason: String,
    /// Whether none of the file's data is lost.
    pub intact: bool,
    /// Whether at least one client's read of the file gets an answer.
    pub reachable: bool,
    /// The last acknowledged version. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub acknowledged: Option<u64>,
    /// The copy on each server that has or should have one, ordered by server number.
    pub copies: Vec<CopyReport>,
}

/// The copy of a file on one server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CopyReport {
    /// The server.
    pub server: String,
    /// How the copy compares with the last acknowledged version.
    pub health: Health,
}

impl From<&Ledger> for LedgerReport {
    fn from(ledger: &Ledger) -> Self {
        let (_, headline, detail) = ledger.headline();
        Self { headline, detail, rows: ledger.rows.iter().map(LedgerRowReport::from).collect() }
    }
}

impl From<&LedgerRow> for LedgerRowReport {
    fn from(row: &LedgerRow) -> Self {
        let copy = |(server, health): &(ServerId, CopyHealth)| CopyReport {
            server: server.to_string(),
            health: Health::from(health),
        };
        Self {
            file: row.name.clone(),
            verdict: VerdictLabel::from(&row.verdict),
            reason: row.reason.clone(),
            intact: row.verdict.is_intact(),
            reachable: row.is_reachable,
            acknowledged: row.acknowledged.map(|version| version.0),
            copies: row.copies.iter().map(copy).collect(),
        }
    }
}

impl LedgerReport {
    /// How many files have this verdict.
    #[must_use]
    pub fn count(&self, verdict: Verdict) -> usize {
        self.rows.iter().filter(|row| row.verdict == VerdictLabel::from(&verdict)).count()
    }
}

//! Decides the exit code from `--fail-on`, `--max-loss` and `--max-outage`.

use anyhow::{Result, bail, ensure};
use replicarium_engine::sim::Span;
use replicarium_session::analysis::{DataLoss, DatabaseAnswer, DatabaseFailure, DatabaseRow};
use replicarium_systems::Reading;

use crate::ExitStatus;
use crate::host::Host;

pub(super) struct Check<'a> {
    /// The names of the failures that count. Empty for all.
    pub failures: &'a [String],
    pub max_loss: Option<Span>,
    pub max_outage: Option<Span>,
}

impl Check<'_> {
    /// Refuses a failure that the cluster can't have, since its check would always pass.
    pub fn validate(&self, answer: &DatabaseAnswer) -> Result<()> {
        for name in self.failures {
            let applies = answer.rows.iter().any(|row| row.failure.name() == name);
            ensure!(
                applies || !answer.is_writable,
                "--fail-on: {name} doesn't apply to this cluster; try primary-destroyed"
            );
        }
        Ok(())
    }

    /// Returns an error if the input allows neither a pass nor a failure.
    pub fn judge(&self, host: &dyn Host, answer: &DatabaseAnswer, reading: &Reading) -> Result<ExitStatus> {
        let rows = || answer.rows.iter().filter(|row| self.covers(row.failure));
        let failed: Vec<String> =
            rows().filter_map(|row| Some(format!("{} ({})", row.failure.name(), self.exceeded(row)?))).collect();
        let was_requested = !self.failures.is_empty() || self.max_loss.is_some() || self.max_outage.is_some();
        if was_requested && !failed.is_empty() {
            host.note(&format!("the check fails on {}", failed.join(", ")));
        }
        if !answer.is_writable || !failed.is_empty() {
            return Ok(ExitStatus::Failure);
        }
        let needs_failover = self.max_outage.is_some() && rows().any(|row| row.failure.takes_primary_machine());
        if let Some(gap) = reading.gaps.iter().find(|gap| needs_failover || !gap.affects_only_failover) {
            bail!("the check can't pass while input is unread, as in {}", gap.note);
        }
        if let Some(reason) = reading.unknown_lag {
            for row in rows() {
                let name = row.failure.name();
                ensure!(
                    !depends_on_lag(row, reading)?,
                    "--max-loss can't pass on {name}, because that loss grows with the replication lag. {reason}"
                );
            }
        }
        Ok(ExitStatus::Success)
    }

    fn covers(&self, failure: DatabaseFailure) -> bool {
        self.failures.is_empty() || self.failures.iter().any(|name| name == failure.name())
    }

    /// The limit that a failure exceeds, as a phrase.
    fn exceeded(&self, row: &DatabaseRow) -> Option<&'static str> {
        let exceeds = |bound: Option<Span>, limit| bound.is_none_or(|bound| bound > limit);
        let loses_too_much = exceeds(row.loss.bound(), self.max_loss.unwrap_or(Span::ZERO));
        let stops_too_long = self.max_outage.is_some_and(|limit| exceeds(row.outage.bound(), limit));
        match (loses_too_much, stops_too_long) {
            (true, true) => Some("loss and outage over the limit"),
            (true, false) => Some("loss over the limit"),
            (false, true) => Some("outage over the limit"),
            (false, false) => None,
        }
    }
}

/// Whether the data that survives may come from a replica that writes don't wait for.
fn depends_on_lag(row: &DatabaseRow, reading: &Reading) -> Result<bool> {
    let preset = reading.configuration.preset()?;
    if preset.servers.len() == 1 || matches!(row.loss, DataLoss::NotFound | DataLoss::SinceBackup(_)) {
        return Ok(false);
    }
    if matches!(row.failure, DatabaseFailure::ProcessCrash | DatabaseFailure::PowerCut) {
        // Every disk survives, so a replica's data counts only if it takes over.
        let has_leader = !preset.words.leader.is_empty();
        return Ok(has_leader && !preset.is_failover_manual && reading.is_asynchronous());
    }
    Ok(true)
}

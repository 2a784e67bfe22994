//! Decides the exit code from `--fail-on`, `--max-loss` and `--max-outage`.

use anyhow::{Result, bail, ensure};
use replicarium_engine::sim::Span;
use replicarium_session::analysis::{DatabaseAnswer, DatabaseFailure, DatabaseRow, Doubt};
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
        for row in rows() {
            let doubt = row.loss_doubt.or(self.max_outage.and(row.outage_doubt));
            let Some(doubt) = doubt else { continue };
            let gap = reading.gaps.iter().min_by_key(|gap| gap.affects_only_failover);
            if let Some(gap) = gap.filter(|_| doubt == Doubt::UnreadInput) {
                bail!("the check can't pass while input is unread. {}", gap.note);
            }
            bail!("the check can't pass on {}, because {}", row.failure.name(), doubt.reason());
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

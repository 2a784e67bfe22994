//! What clients read once a changed run has continued with its faults healed. A change that only postpones a trouble
//! past the end of the run shows here.
//!
//! What is checked then depends on the trouble:
//!
//! - After a loss, the file must still be there, no read may return corrupt data, and a deleted file must stay deleted.
//! - An unreadable file must be readable, unless it only waits for an operator.
//! - After a wrong value, every client must read the right one.

use replicarium_engine::sim::Time;

use super::Trouble;
use super::evidence::Goal;
use super::symptom::Symptom;
use super::troubles::anomaly::Anomaly;
use super::troubles::{probe, row_of};
use crate::analysis::experiment::Action;
use crate::analysis::experiment::recovery::repair_all;
use crate::analysis::experiment::settling::{STEPS_PER_SLICE, settling_limit, settling_time};
use crate::session::Session;

#[derive(Clone, Debug)]
pub(super) struct LongerRun {
    session: Session,
    until: Time,
}

impl LongerRun {
    /// None unless the trouble is a wrong value. A loss is one if the file is edited.
    pub fn new(session: &Session, goal: &Goal) -> Option<Self> {
        let row = row_of(&session.world, &goal.file)?;
        let is_about_values = match goal.trouble() {
            Trouble::Inconsistent | Trouble::AppliedTwice => true,
            Trouble::Stale => matches!(goal.symptom, Symptom::Read(_)),
            Trouble::Diverged => matches!(goal.symptom, Symptom::Divergence),
            Trouble::Lost => session.world.records_values(row.file),
            _ => false,
        };
        if !is_about_values || !goal.is_met(session, &row) {
            return None;
        }
        let mut session = probe::silenced(session);
        if let Action::Apply(commands, _) = repair_all(&session.world) {
            for command in commands {
                session.try_command(command);
            }
        }
        let until = session.now() + settling_time(&session.world).min(settling_limit(&session.world));
        Some(Self { session, until })
    }

    /// Does one small unit of work. Returns whether the clients get the right values, once that is known.
    pub fn step(&mut self, goal: &Goal) -> Option<bool> {
        let run = &mut self.session;
        if run.now() < self.until {
            run.run_until(self.until, STEPS_PER_SLICE, |_| false);
            return None;
        }
        // The change has made the cluster so slow that the trouble may still be ahead.
        if settling_time(&run.world) > settling_limit(&run.world).max(goal.settling) {
            return Some(false);
        }
        let read = probe::read(&goal.file);
        let reads: Vec<_> =
            probe::clients(run).into_iter().filter_map(|client| probe::by_client(run, client, &read)?.ok()).collect();
        if goal.trouble() == Trouble::Inconsistent {
            return Some(!Anomaly::is_proved(&run.consistency().report, &goal.file));
        }
        let Some(file) = row_of(&run.world, &goal.file).map(|row| row.file) else { return Some(false) };
        // No client can merge the results of two edits into the right value.
        let is_merged = |read| run.siblings(read).is_empty() || !run.world.records_values(file);
        let is_right = |read| run.missed_by(read).is_none() && is_merged(read);
        let is_wrong = run.world.applied_twice(file).is_some()
            || run.site_difference(file).is_some_and(|one| one.has_same_updates);
        Some(reads.into_iter().all(is_right) && !is_wrong)
    }
}

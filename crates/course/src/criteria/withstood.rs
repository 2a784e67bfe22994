//! The run that shows a passing design at its hardest test.

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_session::Session;

use crate::criteria::evidence;
use crate::criteria::key_moment::is_about_nines;
use crate::exercise::Exercise;
use crate::exercise::attempt::Attempt;
use crate::exercise::criterion::Criterion;
use crate::submission::Submission;

/// A failure that a design has survived in grading.
pub struct WithstoodFailure {
    /// The short name of the criterion that tests it.
    pub criterion: String,
    /// The run, at the moment of its result.
    pub session: Session,
    /// The time of the failure, counted from when the learner enters.
    pub from: Span,
    /// What is true at the end.
    pub sentence: String,
}

impl Exercise {
    /// One of the runs in which a submission that passes has met a failure: that of the criterion with the most points,
    /// preferably one that stops a server. `None` if no criterion has such a run.
    #[must_use]
    pub fn withstood_failure(&self, submission: &Submission) -> Option<WithstoodFailure> {
        let has_run = |one: &&Criterion| !one.already && (one.tolerance.is_some() || !one.expectations.is_empty());
        let stops_server = |one: &Criterion| {
            let is_stop = |command: &Command| matches!(command, Command::Kill { .. } | Command::Crash { .. });
            one.tolerance.is_some() || one.commands.iter().any(|timed| is_stop(&timed.command))
        };
        let criterion = self.criteria.iter().filter(has_run).max_by_key(|one| (stops_server(one), one.points))?;
        let scenario = self.varied(&[submission.overrides.as_slice(), &criterion.overrides].concat()).ok()?;
        let seed = *criterion.seeds(self.grading_seed(), &[]).first()?;
        let attempt = Attempt::run(&scenario, seed, &[submission.commands.as_slice(), &criterion.commands].concat());
        let (from, (session, sentence)) = if let Some(tolerance) = &criterion.tolerance {
            (tolerance.at, tolerance.withstood(&attempt.at(tolerance.at))?)
        } else {
            let last = criterion.expectations.iter().max_by_key(|expectation| expectation.at)?;
            let session = attempt.at(last.at);
            if is_about_nines(&last.condition) {
                (last.at, evidence::run_with_survived_disks(session)?)
            } else {
                let result = session.judge(core::slice::from_ref(last)).pop()?;
                (criterion.begins_at(), (session, result.measurement))
            }
        };
        Some(WithstoodFailure { criterion: criterion.id.clone(), session, from, sentence })
    }
}

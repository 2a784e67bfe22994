//! Judges the history once for all of a run's checks of consistency, where that is enough.
//!
//! Each guarantee is a safety property: if a history has it, so does every prefix of that history.

use std::borrow::Cow;
use std::cell::OnceCell;

use replicarium_consistency::{Answer, KeyReport, Level, Report};
use replicarium_engine::sim::Time;
use replicarium_scenario::{Condition, Expectation};

use super::Session;

/// The checks of consistency that a run has reached.
pub(super) struct ConsistencyChecks<'a> {
    run: &'a Session,
    /// The time of the last one.
    last_at: Option<Time>,
    last_report: OnceCell<Report>,
}

impl<'a> ConsistencyChecks<'a> {
    pub fn new(run: &'a Session, expectations: &[Expectation]) -> Self {
        let checks = expectations.iter().filter(|check| matches!(check.condition, Condition::Consistency { .. }));
        let last_at = checks.map(|check| run.start() + check.at).filter(|at| *at <= run.now()).max();
        Self { run, last_at, last_report: OnceCell::new() }
    }

    /// A report that decides the guarantee for a file, or for all. `session` is the run at the time of the check.
    pub fn report(&self, session: &Session, file: Option<&str>, level: Level) -> Cow<'_, Report> {
        if self.last_at == Some(session.now()) {
            return Cow::Borrowed(self.last_report.get_or_init(|| session.consistency().report));
        }
        // A file's first edit changes which of its earlier values count as equal, so no earlier history is a prefix.
        let world = self.run.world();
        if let Some(last_at) = self.last_at
            && !world.files().any(|file| world.records_values(file))
        {
            let last = self.last_report.get_or_init(|| self.report_at(last_at));
            if key_reports(last, file).all(|key| key.holds(level) == Answer::Yes) {
                return Cow::Borrowed(last);
            }
        }
        Cow::Owned(session.consistency().report)
    }

    fn report_at(&self, at: Time) -> Report {
        if at == self.run.now() {
            return self.run.consistency().report;
        }
        let mut past = self.run.clone();
        past.seek(at);
        past.consistency().report
    }
}

/// The report on one file, or those on all.
pub(super) fn key_reports<'a>(
    report: &'a Report,
    file: Option<&str>,
) -> impl DoubleEndedIterator<Item = &'a KeyReport> {
    report.keys.iter().filter(move |key| file.is_none_or(|file| key.key == file))
}

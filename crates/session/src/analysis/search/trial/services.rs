//! The verdict about a service at the end of a trial.

use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::ServiceVerdict;

use super::{SHORT_WAIT_UNITS, ScheduleRun};
use crate::analysis::search::origin::Origin;
use crate::analysis::search::settings::SearchGoal;
use crate::analysis::search::targets::Target;
use crate::session::Session;

/// A run as it would continue without its next repairs, in which its service is overloaded.
#[derive(Clone)]
pub(super) struct Overload {
    pub session: Session,
    /// How many commands led to it.
    pub decided: usize,
}

impl ScheduleRun {
    /// Looks for an overload before the faults are repaired. Returns whether that leaves nothing else to look for.
    pub(super) fn check_overload(&mut self, origin: &Origin, target: &Target) -> bool {
        if target.file.is_some() || !self.seeks(origin, SearchGoal::Overload) {
            return false;
        }
        if self.overload.is_none() {
            let decided = self.commands(origin).len();
            self.overload =
                self.continued_to_overload(origin, target).map(|session| Box::new(Overload { session, decided }));
        }
        self.overload.is_some() && self.seeks_only(origin, SearchGoal::Overload)
    }

    /// The run once a failover has had its time, if its service is overloaded then.
    fn continued_to_overload(&self, origin: &Origin, target: &Target) -> Option<Session> {
        let mut continued = self.session.clone();
        let short_wait = Span::from_micros(origin.unit.as_micros() * SHORT_WAIT_UNITS);
        continued.advance(continued.now() + origin.failover + short_wait);
        resume_traffic(&mut continued, origin);
        let trouble = continued.world.service_trouble(&target.name)?;
        (trouble.verdict == ServiceVerdict::Overloaded).then_some(continued)
    }

    /// One call that succeeds doesn't show that all do.
    pub(super) fn is_service_down(&self, origin: &Origin, target: &Target) -> bool {
        if target.file.is_some() || !self.seeks(origin, SearchGoal::Outage) {
            return false;
        }
        let mut now = self.session.clone();
        resume_traffic(&mut now, origin);
        now.world.service_trouble(&target.name).is_some_and(|trouble| trouble.verdict == ServiceVerdict::Down)
    }
}

fn resume_traffic(session: &mut Session, origin: &Origin) {
    for command in &origin.resumed_traffic {
        let resumed = session.apply(command.clone());
        debug_assert!(resumed.is_ok(), "no schedule removes a service");
    }
}

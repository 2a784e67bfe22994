//! The verdict about a service at the end of a trial.

use replicarium_engine::world::ledger::ServiceVerdict;

use super::{SHORT_WAIT_UNITS, ScheduleRun};
use crate::analysis::search::origin::{Origin, Target};
use crate::analysis::search::settings::SearchGoal;
use crate::session::Session;

impl ScheduleRun {
    /// The run once a failover has had its time, if its service is overloaded then.
    pub(super) fn continued_to_overload(&self, origin: &Origin, target: &Target) -> Option<Box<Session>> {
        if target.file.is_some() || !self.seeks(origin, SearchGoal::Overload) {
            return None;
        }
        let mut continued = self.session.clone();
        continued.advance(continued.now() + origin.failover + origin.unit.times(SHORT_WAIT_UNITS));
        resume_traffic(&mut continued, origin);
        let trouble = continued.world.service_trouble(&target.name)?;
        (trouble.verdict == ServiceVerdict::Overloaded).then(|| Box::new(continued))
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

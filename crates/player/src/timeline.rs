//! The part of a run that the timeline covers.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_session::Session;
use replicarium_table::time::{AFTER_ACTION, milliseconds};

/// The end moves away as events on the way there are found. A jump follows it so many times.
pub(crate) const JUMPS_LIMIT: usize = 100;

#[derive(Clone, Copy)]
pub(crate) struct Timeline<'a> {
    pub(crate) session: &'a Session,
    /// Where the run comes to rest, as far as is known.
    pub(crate) horizon: Time,
}

impl Timeline<'_> {
    pub(crate) fn is_at_end(self) -> bool {
        self.session.now() >= self.horizon || self.session.check_room().is_err()
    }

    /// The place of a time, from 0 to 1.
    pub(crate) fn share(self, at: Time) -> f64 {
        let start = self.session.start();
        (milliseconds(at.since(start)) / milliseconds(self.horizon.since(start)).max(0.001)).min(1.0)
    }

    /// The time at a place from 0 to 1.
    pub(crate) fn time_at(self, share: f64) -> Time {
        let start = self.session.start();
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is within the run")]
        let clock = (milliseconds(self.horizon.since(start)) * share.clamp(0.0, 1.0) * 1_000.0).round() as u64;
        start + Span::from_micros(clock)
    }

    /// The times of the planned faults and of the visitor's.
    pub(crate) fn faults(self) -> Vec<Time> {
        let plan = &self.session.scenario().plan;
        let start = self.session.start();
        let end = self.session.commands().iter().find(|timed| timed.command == Command::EndPlan);
        let planned = plan.iter().map(|timed| (start + timed.at.since(Time::ZERO), &timed.command));
        let planned = planned.filter(|(at, _)| end.is_none_or(|end| *at <= end.at));
        let given = self.session.commands().iter().map(|timed| (timed.at, &timed.command));
        planned.chain(given).filter(|(_, command)| command.is_fault()).map(|(at, _)| at).collect()
    }
}

/// The end of the scenario, or of what was recorded or done since.
pub(crate) fn planned_end(session: &Session) -> Time {
    let after_action = session.commands().last().map_or(Time::ZERO, |last| last.at + AFTER_ACTION);
    (session.start() + session.scenario().until).max(session.end()).max(after_action)
}

//! Finding the track and the outcome of a branch, a slice at a time.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::{Opened, Opening, OpeningError, Run, Session};

use crate::labels::Shared;
use crate::time::outcome::BranchOutcome;
use crate::time::throttle::Due;
use crate::time::timeline::{Timeline, Track};

/// How long a branch runs past its end, at least, so that a failover in progress can finish.
const SETTLE: Span = Span::from_millis(2_000);

/// The track and the outcome of a branch.
#[derive(Clone)]
pub(super) struct BranchSummary {
    /// The end time and command count of the run. The summary is stale if either changes.
    pub(super) end: Time,
    pub(super) commands: usize,
    pub(super) start: Time,
    pub(super) track: Shared<Track>,
    /// The outcome if the branch keeps running, which does not depend on when it was left.
    pub(super) outcome: BranchOutcome,
}

impl BranchSummary {
    /// The track of a session; its outcome is not known yet.
    pub(super) fn new(session: &Session, timeline: &Timeline) -> Self {
        Self {
            end: session.end(),
            commands: session.commands().len(),
            start: session.start(),
            track: timeline.track.clone(),
            outcome: BranchOutcome::Unknown,
        }
    }

    pub(super) fn is_of(&self, run: &Run) -> bool {
        self.end == run.end && self.commands == run.commands.len()
    }
}

/// The computation of a branch's summary.
pub(super) enum BranchScan {
    /// The branch is run to its end.
    Running(Box<Opening>),
    /// Its events are read for the marks on its track.
    Reading(Box<(Session, Timeline)>),
    /// It runs past its end, to find its outcome.
    Settling(Box<(Opening, BranchSummary)>),
}

impl BranchScan {
    /// Works while there is time; returns the summary once it is complete.
    pub(super) fn slice(self, mut has_time: impl FnMut() -> bool) -> Result<Progress, OpeningError> {
        let next = match self {
            Self::Running(mut opening) => match opening.go_on(has_time)? {
                Some(Opened { session, .. }) => {
                    let timeline = Timeline::new(&session);
                    Self::Reading(Box::new((session, timeline)))
                }
                None => Self::Running(opening),
            },
            Self::Reading(mut read) => {
                while read.1.is_behind(&read.0) {
                    if !has_time() {
                        return Ok(Progress::Pending(Self::Reading(read)));
                    }
                    let (session, timeline) = &mut *read;
                    timeline.refresh(session, Due::ALL);
                }
                let (session, timeline) = *read;
                let summary = BranchSummary::new(&session, &timeline);
                let horizon = (session.end() + SETTLE).since(session.start()).max(session.scenario().until);
                Self::Settling(Box::new((Opening::further(session, horizon), summary)))
            }
            Self::Settling(mut settling) => match settling.0.go_on(has_time)? {
                Some(Opened { session, .. }) => {
                    return Ok(Progress::Done(BranchSummary { outcome: BranchOutcome::now(&session), ..settling.1 }));
                }
                None => Self::Settling(settling),
            },
        };
        Ok(Progress::Pending(next))
    }
}

/// The state of a scan after a slice.
pub(super) enum Progress {
    Pending(BranchScan),
    Done(BranchSummary),
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ServerId;
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;
    use replicarium_session::Branches;

    use super::*;

    /// A run that was left after this many milliseconds.
    fn left_at(slug: &str, milliseconds: u64) -> Session {
        let mut session = Session::new(Scenario::by_slug(slug).expect("it is built in"), 61);
        session.advance(session.start() + Span::from_millis(milliseconds));
        session
    }

    fn outcome(session: Session) -> BranchOutcome {
        let runs = Branches::new(session, "left");
        let run = runs.run(runs.current()).expect("it is the current one");
        let mut scan = BranchScan::Running(Box::new(Opening::from_run(&run, Some(run.end))));
        loop {
            match scan.slice(|| true).expect("it can be run") {
                Progress::Pending(next) => scan = next,
                Progress::Done(summary) => {
                    assert!(summary.is_of(&run), "the track ends where the branch was left");
                    return summary.outcome;
                }
            }
        }
    }

    #[test]
    fn a_branch_left_during_a_failover_gets_the_outcome_of_the_failover() {
        let session = left_at("active-standby", 550);
        assert_eq!(BranchOutcome::now(&session), BranchOutcome::NotServed(1));
        assert_eq!(outcome(session), BranchOutcome::Served);
        let mut session = left_at("three-copies", 5_000);
        session.apply(Command::Crash { server: ServerId(1) }).unwrap();
        assert_eq!(outcome(session), BranchOutcome::OutOfReach(1), "only the file with one copy stays away");
    }

    #[test]
    fn a_branch_left_before_its_loss_is_not_called_safe() {
        assert_eq!(outcome(left_at("split-brain", 100)), outcome(left_at("split-brain", 4_000)));
        assert!(matches!(outcome(left_at("split-brain", 100)), BranchOutcome::Lost(_)));
    }
}

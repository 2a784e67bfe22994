//! The end of a trial: the final requests, and the judgement.

use replicarium_engine::client::{Outcome, Refusal};
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{OperationId, Time};
use replicarium_engine::world::ledger::Verdict;

use super::requests::{Request, Verb};
use super::{Phase, ReachedGoal, SHORT_WAIT_UNITS, ScheduleRun};
use crate::analysis::experiment::moment::WritePhase;
use crate::analysis::search::origin::Origin;
use crate::analysis::search::schedule::{ScheduleEnd, ScheduledWait, TargetFile};
use crate::analysis::search::settings::SearchGoal;
use crate::analysis::search::targets::{OTHER_FILE, Target};
use crate::analysis::why::troubles::anomaly::Anomaly;
use crate::session::JudgedHistory;

/// How many requests must fail, after the cluster has had time to recover, to show an outage.
const FAILED_PROBES: usize = 3;
/// How often that time is extended by a short wait while a failover or a repair is in progress.
const EXTENSIONS: usize = 70;

/// The state of the final check: a write and a read must succeed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Probe {
    /// When the cluster should have recovered.
    deadline: Time,
    extensions: usize,
    pending: Option<PendingProbe>,
    has_written: bool,
    failures: usize,
}

#[derive(Clone, Copy, Debug)]
struct PendingProbe {
    operation: OperationId,
    /// Whether it began after the deadline.
    is_late: bool,
}

impl ScheduleRun {
    pub(super) fn begin_ending(&mut self, origin: &Origin, target: &Target) {
        self.decided = self.commands(origin).len();
        self.file = TargetFile::Main;
        self.phase = match self.schedule.ending {
            ScheduleEnd::Watch(until) => Phase::Watching(until),
            ScheduleEnd::Probe => {
                if self.check_overload(origin, target) {
                    return self.end(origin, target, None);
                }
                self.repair_all();
                self.begin_wait(origin, target, ScheduledWait::Recovery);
                let deadline = self.session.now() + origin.settling;
                Phase::Probing(Probe {
                    deadline,
                    extensions: EXTENSIONS,
                    pending: None,
                    has_written: false,
                    failures: 0,
                })
            }
        };
    }

    pub(super) fn probe(&mut self, origin: &Origin, target: &Target, mut probe: Probe) {
        match self.unserved(origin) {
            Some(request) if self.is_open(request) => {
                return self.begin_wait(origin, target, ScheduledWait::For(WritePhase::Response));
            }
            Some(request) => return self.end(origin, target, Some(request)),
            None => {}
        }
        let now = self.session.now();
        let world = &self.session.world;
        match probe.pending.map(|pending| (pending, world.outcome_of(pending.operation))) {
            Some((_, None)) => self.begin_wait(origin, target, ScheduledWait::For(WritePhase::Response)),
            Some((PendingProbe { operation, is_late }, Some(outcome))) if is_outage(outcome) => {
                probe.pending = None;
                probe.failures += usize::from(is_late);
                if probe.failures == FAILED_PROBES {
                    return self.end(origin, target, Some(operation));
                }
                self.begin_wait(origin, target, ScheduledWait::Until(probe.deadline));
            }
            Some(_)
                if probe.has_written && now < probe.deadline + origin.settling && self.sites_differ(origin, target) =>
            {
                self.begin_wait(origin, target, ScheduledWait::Units(SHORT_WAIT_UNITS));
            }
            Some((PendingProbe { operation, is_late }, _)) if probe.has_written => {
                if !self.is_service_down(origin, target) {
                    return self.end(origin, target, None);
                }
                if is_late {
                    return self.end(origin, target, Some(operation));
                }
                probe.pending = None;
                self.begin_wait(origin, target, ScheduledWait::Until(probe.deadline));
            }
            Some(_) => {
                probe.pending = None;
                probe.has_written = true;
            }
            None if now >= probe.deadline
                && probe.extensions > 0
                && (world.is_failover_deferred() || world.is_repairing()) =>
            {
                probe.extensions -= 1;
                self.begin_wait(origin, target, ScheduledWait::Units(SHORT_WAIT_UNITS));
            }
            None => {
                let Some(operation) =
                    self.request(target, 0, None, if probe.has_written { Verb::Read } else { Verb::Write })
                else {
                    return self.end(origin, target, None);
                };
                probe.pending = Some(PendingProbe { operation, is_late: now >= probe.deadline });
            }
        }
        self.phase = Phase::Probing(probe);
    }

    /// While nothing has failed, the user's own code must serve every request. This is the first that it hasn't yet.
    fn unserved(&self, origin: &Origin) -> Option<OperationId> {
        let is_required = origin.has_only_loads && origin.goals.contains(&SearchGoal::Outage);
        if !is_required || self.faults > 0 || !origin.repairs.is_empty() {
            return None;
        }
        let is_served =
            |operation| matches!(self.session.world.outcome_of(operation), Some(Outcome::Done(_) | Outcome::Found(_)));
        let unpinned = self.requests.iter().filter(|request| request.pinned_server().is_none());
        unpinned.map(|request| request.operation).find(|operation| !is_served(*operation))
    }

    fn sites_differ(&self, origin: &Origin, target: &Target) -> bool {
        let is_wanted = origin.goals.contains(&SearchGoal::Divergence) && !target.is_inconsistent;
        is_wanted && target.file.is_some_and(|file| self.session.site_difference(file).is_some())
    }

    pub(super) fn end(&mut self, origin: &Origin, target: &Target, failed_probe: Option<OperationId>) {
        self.failure = self.judge(origin, target, failed_probe);
        if self.failure.is_none()
            && let Some(overload) = self.overload.take()
        {
            self.session = overload.session;
            self.decided = overload.decided;
            let goal = SearchGoal::Overload;
            self.failure = Some(ReachedGoal { goal, probe: None, is_allowed: true, file: TargetFile::Main });
        }
        self.phase = Phase::Ended;
    }

    pub(super) fn seeks(&self, origin: &Origin, goal: SearchGoal) -> bool {
        origin.goals.contains(&goal) && self.goal.is_none_or(|only| only == goal)
    }

    pub(super) fn seeks_only(&self, origin: &Origin, goal: SearchGoal) -> bool {
        self.goal == Some(goal) || origin.goals == [goal]
    }

    pub(super) fn judge(
        &self,
        origin: &Origin,
        target: &Target,
        failed_probe: Option<OperationId>,
    ) -> Option<ReachedGoal> {
        let session = &self.session;
        let other = target.other(&session.world);
        let failed = |has_failed: &dyn Fn(&Target) -> bool| {
            if has_failed(target) {
                return Some(TargetFile::Main);
            }
            other.as_ref().is_some_and(has_failed).then_some(TargetFile::Other)
        };
        let failed_file = |goal: SearchGoal| match goal {
            SearchGoal::LostWrite => failed(&|target| {
                target.file.is_some_and(|file| session.world.ledger_reason(file).0 == Verdict::LostAcknowledged)
            }),
            SearchGoal::Invariant => {
                (session.violations().len() > origin.session.violations().len()).then_some(TargetFile::Main)
            }
            SearchGoal::Linearizability => {
                let mut recorder = origin.history.clone();
                recorder.read(session, usize::MAX);
                let judged = JudgedHistory::new(recorder.finish(session, &|client| client.to_string()));
                failed(&|target| !target.is_inconsistent && Anomaly::is_proved(&judged.report, &target.name))
            }
            SearchGoal::Outage => {
                let request = self.requests.iter().find(|request| Some(request.operation) == failed_probe);
                request.map(Request::file)
            }
            SearchGoal::Divergence => {
                let has_settled = matches!(self.phase, Phase::Probing(_)) && failed_probe.is_none();
                (has_settled && self.sites_differ(origin, target)).then_some(TargetFile::Main)
            }
            // It is judged before the repairs.
            SearchGoal::Overload => None,
        };
        let mut goals = origin.goals.iter().copied().filter(|goal| self.seeks(origin, *goal));
        let (goal, file) = goals.find_map(|goal| Some((goal, failed_file(goal)?)))?;
        let name = if file == TargetFile::Other { OTHER_FILE } else { &target.name };
        // The user's own code is held to what clients saw.
        let is_allowed = goal == SearchGoal::Linearizability
            && !session.world.description(target.group).has(Property::Opaque)
            && !session.consistency_promise(name).is_linearizable;
        Some(ReachedGoal { goal, probe: failed_probe, is_allowed, file })
    }
}

/// An instance that refuses a call because of its load is still up.
fn is_outage(outcome: &Outcome) -> bool {
    matches!(outcome, Outcome::Refused(_) | Outcome::Unknown) && *outcome != Outcome::Refused(Refusal::Overloaded)
}

//! Finds the moments of a scenario's steps, and checks their conditions there.

use std::sync::Arc;

use replicarium_engine::notation::shown;
use replicarium_engine::sim::{NodeId, Span, Time};
use replicarium_engine::world::{Event, EventKind, MessageKind};
use replicarium_scenario::{Expectation, ScenarioError, StepEvent, StepMoment, StoryStep};

use super::events::{Place, Traits};
use super::{Fulfilment, Session, Stop};

/// The result of checking a step.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StepResult {
    /// The step's text, without emphasis.
    pub text: String,
    /// The number of the variation whose run it shows, if any.
    pub variation: Option<usize>,
    /// Its moment, measured from the start of that run, if the run has one that fits.
    pub at: Option<Span>,
    /// Whether it holds. The steps after one without a moment are open.
    pub fulfilment: Fulfilment,
    /// A sentence for each condition that does not hold, or one on why the step has no moment.
    pub problems: Vec<String>,
}

impl Session {
    /// The steps of the scenario's story. They describe the scenario as it is written, so a run with overrides, another
    /// seed or commands of its own has none.
    #[must_use]
    pub fn steps(&self) -> &[StoryStep] {
        if self.seed == self.scenario.seed && self.commands.is_empty() { &self.presentation().steps } else { &[] }
    }

    /// A new session at the start of the run that a step shows.
    ///
    /// # Errors
    /// If the step's variation is not valid.
    pub fn run_of_step(&self, step: &StoryStep) -> Result<Self, ScenarioError> {
        let scenario = match step.variation {
            Some(_) => Arc::new(self.scenario.varied(step.variation)?),
            None => Arc::clone(&self.scenario),
        };
        Ok(Self::new(&scenario, scenario.seed))
    }

    /// Checks [`Self::steps`] in runs of their own, so the result doesn't depend on the current time.
    #[must_use]
    pub fn check_steps(&self) -> Vec<StepResult> {
        let mut results = Vec::new();
        for steps in self.steps().chunk_by(|one, next| one.variation == next.variation) {
            let mut run = self.run_of_step(&steps[0]).map_err(|error| error.to_string());
            run.iter_mut().for_each(Self::stop_saving_worlds);
            let mut known = None;
            let mut is_lost = false;
            for step in steps {
                let (at, fulfilment, problems) = match &mut run {
                    _ if is_lost => (None, Fulfilment::Open, Vec::new()),
                    Err(error) => (None, Fulfilment::Failed, vec![error.clone()]),
                    Ok(run) => {
                        let reached = run.reach(step.moment, known.unwrap_or(run.opening_events));
                        known = Some(run.events().len());
                        let at = reached.is_ok().then(|| run.now().since(run.start));
                        let problems = reached.map_or_else(|problem| vec![problem], |()| run.false_conditions(step));
                        (at, if problems.is_empty() { Fulfilment::Met } else { Fulfilment::Failed }, problems)
                    }
                };
                is_lost = at.is_none();
                results.push(StepResult { text: step.text(), variation: step.variation, at, fulfilment, problems });
            }
        }
        results
    }

    /// Advances to a step's moment. The first `known` events belong to earlier steps.
    fn reach(&mut self, moment: StepMoment, known: usize) -> Result<(), String> {
        let previous = shown(self.now().since(self.start));
        let end = self.start + self.scenario.until;
        let at = match moment {
            StepMoment::Time(time) => self.start + time,
            StepMoment::Event { kind, node, after } => {
                let found = self.run_to_event(|event| matches(kind, node, event), known, end);
                let of = node.map_or_default(|node| format!(" of {}", self.names().label(node)));
                let missing = || format!("There is no \"{}\" event{of} from {previous} to the end.", kind.keyword());
                found.ok_or_else(missing)? + after
            }
        };
        if at < self.now() {
            return Err(format!("Its time is before the previous step, which is at {previous}."));
        }
        if at > end {
            return Err(format!("Its moment, {}, is after the end of the run.", shown(at.since(self.start))));
        }
        // In parts, so that a run stops soon after it has reached its size limit.
        loop {
            self.check_room().map_err(|full| format!("It can't be reached: {full}."))?;
            self.advance(at.min(self.now() + Span::from_millis(100)));
            if self.now() >= at {
                return Ok(());
            }
        }
    }

    fn run_to_event(&mut self, is_wanted: impl Fn(&Event) -> bool, mut known: usize, end: Time) -> Option<Time> {
        while !self.events().skip(known).iter().any(|event| is_wanted(&event)) {
            if self.now() >= end || self.check_room().is_err() {
                return None;
            }
            known = self.events().len();
            self.run_next_moment(end);
        }
        Some(self.now())
    }

    fn false_conditions(&self, step: &StoryStep) -> Vec<String> {
        let at = self.now().since(self.start);
        let expect = |condition| Expectation { at, because: String::new(), condition };
        let expectations: Vec<Expectation> = step.conditions.iter().cloned().map(expect).collect();
        let failed = self.judge(&expectations).into_iter().filter(|result| result.fulfilment == Fulfilment::Failed);
        failed.map(|result| result.sentence).collect()
    }
}

fn matches(kind: StepEvent, node: Option<NodeId>, event: &Event) -> bool {
    use EventKind as E;
    let is_of_kind = match kind {
        StepEvent::Request => matches!(event.kind, E::OperationStarted { .. }),
        StepEvent::Response => matches!(
            event.kind,
            E::OperationDone { .. }
                | E::OperationFound { .. }
                | E::OperationServed { .. }
                | E::OperationRefused { .. }
                | E::OperationUnknown { .. }
        ),
        StepEvent::WriteToDisk => matches!(event.kind, E::UpdateOnDisk { .. } | E::EntryOnDisk { .. }),
        StepEvent::Ack => matches!(&event.kind, E::MessageReceived { cargo, .. } if cargo.kind == MessageKind::Ack),
        StepEvent::Commit => {
            matches!(
                event.kind,
                E::UpdateAnswered { .. } | E::Committed { .. } | E::QuorumReached { is_write: true, .. }
            )
        }
        StepEvent::Fault => match event.kind {
            E::CopyRotted { .. } => true,
            // These only notice a fault.
            E::Suspected { .. } | E::RotFound { .. } => false,
            _ => Stop::Fault.is_at(event),
        },
        StepEvent::MessageLost => matches!(event.kind, E::MessageLost { .. }),
        StepEvent::Suspicion => matches!(event.kind, E::Suspected { .. }),
        StepEvent::Election => matches!(event.kind, E::ElectionStarted { .. } | E::BecameCandidate { .. }),
        StepEvent::NewLeader => matches!(event.kind, E::BecamePrimary { .. }),
        StepEvent::StepDown => matches!(event.kind, E::SteppedDown { .. }),
        StepEvent::Fencing => matches!(event.kind, E::Fenced { .. }),
        StepEvent::Truncation => matches!(event.kind, E::Truncated { .. }),
        StepEvent::InSyncChange => matches!(event.kind, E::InSyncChanged { .. }),
        StepEvent::CorruptionFound => matches!(event.kind, E::RotFound { .. }),
        StepEvent::Repair => Stop::Repair.is_at(event) || matches!(event.kind, E::RepairFinished { .. }),
    };
    is_of_kind && node.is_none_or(|node| subject(&event.kind) == Some(node))
}

/// The node that an event is about: the sender of an ack, or the server that the coordinator decides on.
fn subject(kind: &EventKind) -> Option<NodeId> {
    match kind {
        EventKind::MessageReceived { from: node, .. } | EventKind::MessageLost { to: node, .. } => Some(*node),
        EventKind::Suspected { server } | EventKind::RepairStarted { server, .. } => Some((*server).into()),
        kind => match Traits::from_kind(kind).place {
            Place::At(node) => Some(node),
            Place::Coordinator | Place::Nowhere => None,
        },
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ServerId;
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    fn session(steps: &str) -> Session {
        let text = format!(
            r#"version = 2
            until = "2 s"
            at = [{{ time = "0 s", write = {{ file = "a.txt", text = "a" }} }}, {{ time = "1 s", kill = "S1" }}]
            step = [{steps}]
            [[try]]
            title = "Kill S2 too"
            note = "n"
            answer = "a"
            at = [{{ time = "0.5 s", kill = "S2" }}]
            expect = [{{ primary = "S3" }}]"#
        );
        let scenario = Arc::new(Scenario::parse("story.toml", &text).unwrap());
        Session::new(&scenario, scenario.seed)
    }

    #[test]
    fn a_step_stops_at_the_next_event_of_its_kind() {
        let mut session = session(
            r#"{ text = "a", event = "request", expect = [{ server = "S1", file = "a.txt", version = 0 }] },
            { text = "b", event = "ack", node = "S3", expect = [{ server = "S3", file = "a.txt", version = 1 }] },
            { text = "c", event = "fault", node = "S1", after = "5 ms", expect = [{ server = "S1", status = "killed" }] },
            { text = "d", event = "new leader", expect = [{ epoch = 2 }] }"#,
        );
        let results = session.check_steps();
        assert!(results.iter().all(|result| result.fulfilment == Fulfilment::Met), "{results:?}");
        let start = session.start();
        session.advance(start + Span::from_millis(2_000));
        let first = |is_it: fn(&EventKind) -> bool| {
            session.events().iter().find(|event| event.at >= start && is_it(&event.kind)).unwrap().at
        };
        let ack = first(|kind| matches!(kind, EventKind::AckCounted { by: ServerId(3), .. }));
        let failover = first(|kind| matches!(kind, EventKind::BecamePrimary { .. }));
        let moments: Vec<Time> = results.iter().filter_map(|result| Some(start + result.at?)).collect();
        assert_eq!(moments, [start, ack, start + Span::from_millis(1_005), failover]);
        assert_eq!(session.check_steps(), results);
    }

    #[test]
    fn a_false_step_says_what_was_found() {
        let results = session(
            r#"{ text = "a", time = "1.5 s", expect = [{ server = "S1", status = "up" }, { server = "S2", log = [1] }] },
            { text = "b", event = "ack", node = "S1" }, { text = "c", time = "2 s" }"#,
        )
        .check_steps();
        let fulfilments: Vec<Fulfilment> = results.iter().map(|result| result.fulfilment).collect();
        assert_eq!(fulfilments, [Fulfilment::Failed, Fulfilment::Failed, Fulfilment::Open]);
        assert_eq!(results[0].problems[0], "At 1.5 s, S1 is killed. It should be up.");
        assert!(results[0].problems[1].contains("S2 is not in a group that elects its leader"));
        assert_eq!(results[1].problems, ["There is no \"ack\" event of S1 from 1.5 s to the end."]);
    }

    #[test]
    fn a_step_out_of_order_or_past_the_end_fails() {
        let early = session(r#"{ text = "a", event = "fault" }, { text = "b", time = "0.5 s" }"#).check_steps();
        assert_eq!(early[1].problems, ["Its time is before the previous step, which is at 1 s."]);
        let late = session(r#"{ text = "a", event = "fault", after = "2 s" }"#).check_steps();
        assert_eq!(late[0].problems, ["Its moment, 3 s, is after the end of the run."]);
    }

    #[test]
    fn a_step_of_a_variation_is_checked_in_that_run() {
        let results = session(
            r#"{ text = "a", time = "2 s", expect = [{ server = "S2", status = "up" }] },
            { text = "b", variation = 1, event = "fault", expect = [{ server = "S2", status = "killed" }] }"#,
        )
        .check_steps();
        assert_eq!((results[1].at, results[1].variation), (Some(Span::from_millis(500)), Some(1)));
        assert!(results.iter().all(|result| result.fulfilment == Fulfilment::Met), "{results:?}");
    }

    #[test]
    fn another_seed_or_a_command_sets_the_steps_aside() {
        let mut session = session(r#"{ text = "a", time = "0 s" }"#);
        assert_eq!(session.steps().len(), 1);
        assert_eq!(Session::new(session.scenario(), 7).check_steps(), []);
        session.apply(Command::Kill { server: ServerId(2) }).unwrap();
        assert_eq!(session.check_steps(), []);
    }
}

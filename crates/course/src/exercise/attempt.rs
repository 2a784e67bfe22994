//! The run of one attempt: a cluster, a seed, and commands at their times.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::{RunIsFull, Session};

/// The interval between checks of the run's size limit.
const SLICE: Span = Span::from_millis(200);

/// A finished run, with the commands that it rejected.
#[derive(Clone)]
pub struct Attempt {
    /// The run, at its end.
    pub session: Session,
    /// A sentence for each command that could not be applied.
    pub refused: Vec<String>,
    /// Those commands, at their times in the run. Without a fault, the run may accept them.
    pub(crate) refused_commands: Vec<TimedCommand>,
    /// The size limit that stopped the run early, if any.
    pub full: Option<RunIsFull>,
}

/// An attempt that is being run, a slice at a time. It can be dropped at any time.
pub struct Running {
    attempt: Attempt,
    until: Span,
    /// The remaining commands, as a stack: the next one is the last element.
    commands: Vec<TimedCommand>,
}

impl Running {
    /// Starts a scenario under this seed. The commands' times count from when the learner enters.
    #[must_use]
    pub fn new(scenario: &Arc<Scenario>, seed: u64, commands: &[TimedCommand]) -> Self {
        let attempt = Attempt {
            session: Session::new(scenario, seed),
            refused: Vec::new(),
            refused_commands: Vec::new(),
            full: None,
        };
        let until = scenario.until;
        let mut commands: Vec<TimedCommand> =
            commands.iter().filter(|timed| timed.at.since(Time::ZERO) <= until).cloned().collect();
        commands.sort_by_key(|timed| timed.at);
        commands.reverse();
        Self { attempt, until, commands }
    }

    /// Ends the run with its last command.
    pub(crate) fn until_last_command(self) -> Self {
        Self { until: self.commands.first().map_or(Span::ZERO, |timed| timed.at.since(Time::ZERO)), ..self }
    }

    /// Runs one slice. Returns whether there is more to do.
    pub fn step(&mut self) -> bool {
        let attempt = &mut self.attempt;
        let next = self.commands.last().map_or(self.until, |timed| timed.at.since(Time::ZERO));
        let now = attempt.session.now();
        let next = attempt.session.start() + next;
        if now < next {
            attempt.full = attempt.session.check_room().err();
            attempt.session.advance(next.min(now + SLICE));
            return attempt.full.is_none();
        }
        let Some(timed) = self.commands.pop() else { return false };
        if let Err(error) = attempt.session.apply(timed.command.clone()) {
            attempt.refused_commands.push(TimedCommand { at: now, command: timed.command });
            attempt.refused.push(format!("At {}: {error}.", timed.at));
        }
        true
    }

    /// The run so far.
    #[must_use]
    pub fn finish(self) -> Attempt {
        self.attempt
    }
}

impl Attempt {
    /// Runs a scenario to its end in one call. [`Running`] does the same incrementally.
    #[must_use]
    pub fn run(scenario: &Arc<Scenario>, seed: u64, commands: &[TimedCommand]) -> Self {
        let mut running = Running::new(scenario, seed, commands);
        while running.step() {}
        running.finish()
    }

    /// The run as it was at this time, counted from when the learner enters.
    #[must_use]
    pub fn at(&self, time: Span) -> Session {
        let mut session = self.session.clone();
        session.seek(session.start() + time);
        session
    }
}

//! A challenge's run, which moves from moment to moment and then waits. Nothing here depends on the browser.

use replicarium_course::Exercise;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Command, CommandError};
use replicarium_player::moments::{Moment, moments};
use replicarium_player::run::{Hidden, Run};
use replicarium_player::story::outcome;
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;
use replicarium_stage::scene::Detail;
use replicarium_table::caption::{Caption, Topic};

use crate::course::table_details;
use crate::policy::rows;

/// The narrator takes what happens in the first milliseconds for part of the set-up, and would not report it.
const FIRST_COMMAND_AT: Span = Span::from_millis(5);
/// While a student can act, a step lets no more than this time pass.
const STEP_LIMIT: Span = Span::from_millis(500);
/// The longest time that one wait for the cluster to settle may take.
const WAIT_LIMIT: Span = Span::from_millis(2_000);

/// Where the run goes next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Advance {
    Back,
    Next,
    /// To the next moment at which nothing has happened for a while.
    Settle,
}

/// A run, and the moment at which it stops.
pub(super) struct Playback {
    pub(super) run: Run,
    /// The moment at which the last advance stopped.
    moment: Option<Moment>,
    /// The time at which the last wait for the cluster to settle ended.
    settled: Option<Time>,
    /// The files of the scenario's workloads. Finding them parses its text.
    pub(super) workload_files: Vec<String>,
}

impl Playback {
    pub(super) fn new(exercise: &Exercise, session: Session) -> Self {
        let details = exercise.plan.details;
        let workload_files = session.scenario().workload_files.clone();
        let run = Run::without(session, Hidden { captions: true, ..Hidden::default() })
            .with_history(details.shows_history)
            .with_table(details.shows_table)
            .with_table_details(table_details(details))
            .without_anomalies(!exercise.questions.is_empty())
            .with_detail(detail(exercise));
        Self { run, moment: None, settled: None, workload_files }
    }

    pub(super) fn session(&self) -> &Session {
        self.run.session()
    }

    /// What has just happened, unless the narrator's caption says it.
    pub(super) fn sentence(&self) -> Option<&str> {
        self.moment.as_ref().filter(|moment| moment.at == self.session().now())?.sentence.as_deref()
    }

    /// What became of the student's last action, once the run has settled or the narrator has nothing newer to say.
    pub(super) fn outcome(&self) -> Option<Caption> {
        let is_due = self.settled == Some(self.session().now()) || self.run.caption().topic == Topic::Summary;
        if is_due && !self.run.is_moving() { outcome(self.session(), &self.session().view()) } else { None }
    }

    pub(super) fn seek(&mut self, to: Span) {
        self.run.seek(self.session().start() + to);
    }

    /// Plays the run from one time to another.
    pub(super) fn play(&mut self, from: Span, to: Span) {
        self.seek(from);
        self.run.hurry_to(self.session().start() + to);
    }

    /// Advances the run, but not past `limit`. If the student `can_act`, idle periods pass in several parts.
    pub(super) fn advance(&mut self, advance: Advance, limit: Span, can_act: bool) {
        self.run.arrive();
        let start = self.session().start();
        let now = self.session().now();
        let until = match advance {
            Advance::Back => now,
            Advance::Next if can_act => (now + STEP_LIMIT).min(start + limit),
            Advance::Settle => (now + WAIT_LIMIT).min(start + limit),
            Advance::Next => start + limit,
        };
        let mut all = moments(self.session(), until).into_iter();
        // A moment ends up to a millisecond after its events, which the stage may be showing already.
        let earlier = now - Span::from_millis(1);
        self.moment = match advance {
            Advance::Back => all.rfind(|moment| moment.at <= earlier),
            Advance::Next => all.find(|moment| moment.happened_at > now),
            Advance::Settle => all.find(|moment| moment.happened_at > now && moment.is_quiet),
        };
        let otherwise = if advance == Advance::Back { start } else { until.max(now) };
        let target = self.moment.as_ref().map_or(otherwise, |moment| moment.at);
        self.settled = (advance == Advance::Settle).then_some(target);
        self.run.hurry_to(target);
    }

    /// Gives a command. In the past, it replaces the later ones.
    pub(super) fn apply(&mut self, command: Command) -> Result<(), CommandError> {
        self.run.arrive();
        if self.run.clock() < FIRST_COMMAND_AT {
            self.seek(FIRST_COMMAND_AT);
        }
        self.moment = None;
        self.settled = None;
        self.run.apply(command)
    }

    /// Takes back the last command, and returns to its time.
    pub(super) fn undo(&mut self, exercise: &Exercise) {
        let mut session = self.session().clone();
        let mut commands = session.commands().to_vec();
        if let Some(last) = commands.pop() {
            session.retrace(&commands, last.at, last.at);
            *self = Self::new(exercise, session);
        }
    }

    /// The commands so far, on the challenge's clock.
    pub(super) fn given(&self) -> Vec<TimedCommand> {
        let session = self.session();
        let on_clock =
            |timed: &TimedCommand| TimedCommand { at: Time::ZERO + timed.at.since(session.start()), ..timed.clone() };
        session.commands().iter().take(session.given()).map(on_clock).collect()
    }
}

/// The parts of the stage that the student can change or strike.
fn detail(exercise: &Exercise) -> Detail {
    let allowed = &exercise.allowed;
    let is_zoned = |key: &str| allowed.settings.iter().any(|allowed| allowed == key);
    Detail {
        zones: is_zoned(rows::ZONES) || allowed.allows_command("zone_outage") || exercise.text.contains("(term:zone)"),
        coordinator: allowed.allows_command("crash_coordinator")
            || exercise.text.contains("(term:coordinator)")
            || (allowed.allows_command("partition") && exercise.scenario.settings.needs_coordinator()),
        is_full: false,
    }
}

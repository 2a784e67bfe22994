//! A session: a scenario, a seed and a command log. It is the only entry point to the engine for the page, the tests
//! and all other programs.

mod address;
mod anomaly;
mod branches;
mod command_log;
mod consistency_checks;
mod counting;
mod description;
pub(crate) mod events;
mod expectation_text;
mod expectations;
mod experiment;
mod history;
mod input;
mod interpreter_timeout;
mod link;
mod live_chaos;
mod modelled;
mod names;
mod observation;
mod observer;
mod opening;
pub(crate) mod patience;
mod plan;
mod promise;
mod read_sources;
mod readable;
mod recording;
mod retrace;
mod run;
mod run_limit;
mod saved;
mod step;
mod story;
pub(crate) mod stride;
mod values;
mod visit;
mod witness;
mod writes;

use std::sync::Arc;

pub use self::branches::{
    BRANCHES_LIMIT, Begun, Branch, BranchError, BranchId, Branches, Fork, StoredBranches, Turn, command_label,
};
pub use self::input::RunInput;
pub use address::SharedAddress;
pub use anomaly::Anomaly;
pub use events::{EventIter, EventList, Subject};
pub use expectation_text::rounded_time;
pub use expectations::{ExpectationResult, Fulfilment, load_judge};
pub use history::{HistoryRecorder, JudgedHistory};
pub use interpreter_timeout::InterpreterTimeouts;
pub use link::{LINK_LIMIT_CHARACTERS, LinkError, LinkSource, STAND_IN_ABOVE_BYTES, rewrite_link};
pub use live_chaos::ChaosTally;
pub(crate) use opening::Waits;
pub use opening::{Doing, HEADLESS_TITLE, Opened, Opening, OpeningError};
pub use promise::ConsistencyPromise;
pub use recording::{ENGINE_VERSION, is_this_engine};
use replicarium_engine::sim::{OperationId, Span, Time};
use replicarium_engine::world::{Command, CommandError, World, WorldSettings};
use replicarium_scenario::{Expectation, Presentation, Scenario, TimedCommand};
pub use run::{Run, StoredError};
pub use run_limit::{EVENTS_LIMIT, RunIsFull};
pub use step::Stop;
pub use story::StepResult;
pub use visit::Visit;
pub use witness::Witness;

use self::command_log::CommandLog;
use self::events::Events;
use self::live_chaos::LiveChaos;
use self::observer::Observer;
use self::plan::Refusal;
use self::recording::Recording;
use self::saved::{Saved, SavedWorlds};

/// The interval between checks of the run's size limit.
const LIMIT_CHECK_INTERVAL: Span = Span::from_millis(1_000);

/// Worlds are saved only at multiples of this interval.
const SAVE_INTERVAL: Span = Span::from_millis(20);

/// Commands with the same time are applied in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum CommandSource {
    Plan,
    Chaos,
    Person,
}

/// A run of a scenario with a seed, and the commands applied to it.
///
/// # Examples
///
/// Kill a server, and see what survives:
///
/// ```
/// # use replicarium_engine::sim::{ServerId, Span};
/// # use replicarium_engine::world::Command;
/// # use replicarium_scenario::Scenario;
/// # use replicarium_session::Session;
///
/// let scenario = Scenario::by_slug("three-copies").expect("it is built in");
/// let mut session = Session::new(&scenario, 61);
/// session.apply(Command::Kill { server: ServerId(1) })?;
/// session.advance(session.now() + Span::from_millis(1_000));
///
/// // The only copy of draft.txt was on that server.
/// let ledger = session.view().ledger;
/// let lost: Vec<_> = ledger.rows.iter().filter(|row| !row.verdict.is_intact()).collect();
/// assert_eq!(lost.len(), 1);
/// println!("{}", session.why("draft.txt")?.summary);
///
/// // A link replays the run, event for event.
/// assert_eq!(Session::from_link(&session.to_link())?.trace_hash(), session.trace_hash());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
pub struct Session {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) seed: u64,
    /// The scenario's planned commands, sorted by their absolute times.
    pub(crate) plan: Arc<[TimedCommand]>,
    /// The number of planned commands that have been applied or refused.
    pub(crate) planned: usize,
    /// The planned commands that were refused. Saved worlds share the list.
    refused: Arc<Vec<Refusal>>,
    /// Whether [`Command::EndPlan`] has been applied.
    has_plan_ended: bool,
    /// The random faults that the user started.
    live_chaos: LiveChaos,
    pub(crate) commands: CommandLog,
    /// The number of `commands` that have been applied.
    pub(crate) given: usize,
    pub(crate) world: World,
    observer: Observer,
    pub(crate) events: Events,
    saved: SavedWorlds,
    start: Time,
    /// How many events belong to the opening.
    opening_events: usize,
    end: Time,
    recording: Recording,
}

impl Session {
    /// Starts the session from a world in which the initial files have been written.
    fn enter(scenario: Arc<Scenario>, seed: u64, mut world: World, mut observer: Observer) -> Self {
        let mut events = Events::default();
        let opening_events = world.fresh_events().len();
        events.append(world.take_events());
        observer.on_taken();
        observer.start_measuring(&world);
        let start = world.now();
        world.flush_caches();
        world.begin_workloads();
        world.begin_backups();
        let mut plan: Vec<TimedCommand> = scenario.plan.clone();
        if let Some(chaos) = &scenario.chaos {
            plan.extend(chaos.schedule(&scenario.settings, &scenario.file_names(), seed));
        }
        for timed in &mut plan {
            timed.at = start + timed.at.since(Time::ZERO);
        }
        plan.sort_by_key(|timed| timed.at);
        let commands = CommandLog::new(&scenario, &[]);
        let mut session = Self {
            scenario,
            seed,
            plan: Arc::from(plan),
            planned: 0,
            refused: Arc::default(),
            has_plan_ended: false,
            live_chaos: LiveChaos::default(),
            commands,
            given: 0,
            world,
            observer,
            events,
            saved: SavedWorlds::new(),
            start,
            opening_events,
            end: start,
            recording: Recording::default(),
        };
        session.advance_without_saving(start);
        session.save();
        session
    }

    /// The scenario.
    #[must_use]
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    /// The text of a scenario file with this run's settings and seed. The recorded commands are not part of it.
    #[must_use]
    pub fn scenario_toml(&self) -> String {
        self.scenario.to_toml_with_seed(self.seed)
    }

    /// How the scenario is shown to a reader.
    #[must_use]
    pub fn presentation(&self) -> &Presentation {
        &self.scenario.presentation
    }

    /// The seed.
    #[must_use]
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// A one-line warning that the run may play differently than its author saw it: it was opened from a link or a
    /// saved run of another engine, or its scenario was written for an earlier one.
    #[must_use]
    pub fn engine_notice(&self) -> Option<String> {
        self.recording.notice().or_else(|| self.scenario.engine_notice())
    }

    /// The current time.
    #[must_use]
    pub fn now(&self) -> Time {
        self.world.now()
    }

    /// The time at which the learner enters.
    #[must_use]
    pub fn start(&self) -> Time {
        self.start
    }

    /// The furthest time that the run has reached.
    #[must_use]
    pub fn end(&self) -> Time {
        self.end
    }

    /// The number of planned commands that were refused. For example, a server that is down can't crash.
    #[must_use]
    pub fn refused(&self) -> usize {
        self.refused.len()
    }

    /// The recorded commands, including those after the current time.
    #[must_use]
    pub fn commands(&self) -> &[TimedCommand] {
        &self.commands
    }

    /// Applies a command now. In the past, this discards the recorded future. Returns the client operation that the
    /// command started, if any.
    ///
    /// # Errors
    ///
    /// If the command is invalid in the current state. Nothing changes in that case.
    pub fn apply(&mut self, command: Command) -> Result<Option<OperationId>, CommandError> {
        let now = self.now();
        // Run what is due at this time first, as a replay of the command will.
        self.observer.advance(&mut self.world, now);
        self.take_events();
        let live_chaos = self.live_chaos.before(&self.world, &command);
        let operation = self.world.apply(command.clone())?;
        self.live_chaos = live_chaos;
        self.on_command(&command);
        self.forget_commands_from(self.given);
        self.commands.push(TimedCommand { at: now, command });
        self.given = self.commands.len();
        self.end = now;
        self.saved.forget_from(now);
        self.events.forget_future();
        self.take_events();
        Ok(operation)
    }

    fn forget_commands_from(&mut self, index: usize) {
        if index < self.commands.len() {
            self.commands = CommandLog::new(&self.scenario, &self.commands[..index]);
        }
    }

    /// Applies all of these commands, or none if one is invalid. Returns the operation that the last one started.
    #[doc(hidden)]
    pub fn apply_all(&mut self, commands: Vec<Command>) -> Result<Option<OperationId>, CommandError> {
        if commands.len() > 1 {
            let mut trial = self.world.clone();
            for command in &commands {
                trial.advance(self.now());
                trial.apply(command.clone())?;
            }
        }
        commands.into_iter().try_fold(None, |_, command| self.apply(command))
    }

    /// Advances to `until`, replaying the recorded commands on the way. Stops early if the run reaches a size limit
    /// (see [`Self::check_room`]).
    pub fn advance(&mut self, until: Time) {
        while self.now() < until && self.check_room().is_ok() {
            // Check at fixed times, so that a replay reaches the limit at the same point.
            let next_check = next_multiple(self.start, self.now(), LIMIT_CHECK_INTERVAL);
            self.advance_and_save(until.min(next_check));
        }
        self.end = self.end.max(self.now());
    }

    /// Seeks to a time between start and end. The recorded future is kept.
    pub fn seek(&mut self, to: Time) {
        let to = self.restore_nearest(to);
        self.advance(to);
    }

    /// Saves no more worlds to seek from, except before the moments that the scenario's expectations check. A run that
    /// only moves forward then needs less memory. A seek gives the same result, but may replay the whole run.
    pub fn stop_saving_worlds(&mut self) {
        let before = |expectation: &Expectation| {
            next_multiple(self.start, self.start + expectation.at, SAVE_INTERVAL) - SAVE_INTERVAL
        };
        let times = self.scenario.expectations.iter().map(before).collect();
        self.saved.save_only_at(times);
    }

    /// If the run went past `end`, seeks back to it and discards the rest. Does nothing if there is a command after
    /// `end`.
    pub fn forget_after(&mut self, end: Time) {
        if end >= self.end || end < self.start || self.commands.last().is_some_and(|last| last.at > end) {
            return;
        }
        self.seek(end);
        self.end = end;
        self.saved.forget_from(end);
        self.events.forget_future();
    }

    /// Restores the last saved world up to `to` if that saves work. Returns `to`, clamped to the run's start and end.
    fn restore_nearest(&mut self, to: Time) -> Time {
        let to = to.max(self.start).min(self.end);
        let nearer = self.saved.last_until(to).is_some_and(|(at, _)| at > self.now());
        if to < self.now() || nearer {
            self.go_to_saved(to);
        }
        to
    }

    /// Restores the last saved world at or before `to`.
    fn go_to_saved(&mut self, to: Time) {
        let Some((_, saved)) = self.saved.last_until(to) else { return };
        self.world = saved.world.clone();
        self.observer = saved.observer.clone();
        self.events.go_to(saved.events);
        self.given = saved.commands;
        self.planned = saved.planned;
        self.refused = Arc::clone(&saved.refused);
        self.has_plan_ended = saved.has_plan_ended;
        self.live_chaos = saved.live_chaos.clone();
    }

    fn advance_without_saving(&mut self, until: Time) {
        while let Some((TimedCommand { at, command }, source)) = self.next_command(until) {
            self.observer.advance(&mut self.world, at);
            if source == CommandSource::Chaos {
                self.live_chaos.before_chaos_command(&self.world);
            }
            let live_chaos = self.live_chaos.before(&self.world, &command);
            let carried_out = self.world.apply(command.clone());
            if source != CommandSource::Chaos && carried_out.is_ok() {
                self.live_chaos = live_chaos;
            }
            if let (CommandSource::Plan, Err(reason)) = (source, &carried_out) {
                self.world.record_refusal(plan::text_of(&command), reason);
            }
            self.observer.observe(&self.world);
            match source {
                CommandSource::Plan => {
                    if carried_out == Err(CommandError::TooManyBytes) {
                        self.world.run_out_of_room();
                    }
                    if let Err(reason) = carried_out {
                        Arc::make_mut(&mut self.refused).push(Refusal { index: self.planned, reason });
                    }
                    self.planned += 1;
                }
                CommandSource::Chaos => self.live_chaos.after_chaos_command(carried_out.is_ok()),
                CommandSource::Person => {
                    debug_assert!(carried_out.is_ok(), "a recorded command succeeds on replay");
                    self.on_command(&command);
                    self.given += 1;
                }
            }
        }
        self.observer.advance(&mut self.world, until);
        self.take_events();
    }

    fn take_events(&mut self) {
        self.observer.observe(&self.world);
        self.events.append(self.world.take_events());
        self.observer.on_taken();
    }

    /// The next command due by `until`, and its source. Ties go to the plan, then to chaos.
    fn next_command(&self, until: Time) -> Option<(TimedCommand, CommandSource)> {
        let planned = self.plan.get(self.planned).filter(|timed| timed.at <= until && !self.has_plan_ended);
        let struck = self.live_chaos.next(until);
        let given = self.commands.get(self.given).filter(|timed| timed.at <= until);
        let all = [(planned, CommandSource::Plan), (struck, CommandSource::Chaos), (given, CommandSource::Person)];
        let due = all.into_iter().filter_map(|(timed, source)| Some((timed?, source)));
        due.min_by_key(|(timed, source)| (timed.at, *source)).map(|(timed, source)| (timed.clone(), source))
    }

    fn on_command(&mut self, command: &Command) {
        self.has_plan_ended |= matches!(command, Command::EndPlan);
        if matches!(command, Command::BeginChaos { .. } | Command::EndChaos) {
            let files = self.scenario.file_names();
            self.live_chaos.on_command(&self.world, self.seed, &files, command);
        }
    }

    /// Statistics of the random faults that the user started.
    #[must_use]
    pub fn chaos(&self) -> ChaosTally {
        self.live_chaos.tally(&self.world)
    }

    /// The cluster's current settings: the scenario's, plus any later changes.
    #[must_use]
    pub fn settings(&self) -> &WorldSettings {
        self.world.settings()
    }

    /// Advances, and saves the world whenever a save is due.
    fn advance_and_save(&mut self, until: Time) {
        if !self.saved.may_save_until(self.now(), until) {
            return self.advance_without_saving(until);
        }
        while self.now() < until {
            let next = next_multiple(self.start, self.now(), SAVE_INTERVAL);
            self.advance_without_saving(until.min(next));
            if self.now() == next && self.saved.is_due(next, self.events().len()) {
                self.save();
            }
        }
    }

    fn save(&mut self) {
        self.saved.add(self.now(), self.snapshot());
    }

    fn snapshot(&self) -> Saved {
        Saved {
            world: self.world.clone(),
            observer: self.observer.clone(),
            events: self.events().len(),
            commands: self.given,
            planned: self.planned,
            refused: Arc::clone(&self.refused),
            has_plan_ended: self.has_plan_ended,
            live_chaos: self.live_chaos.clone(),
        }
    }
}

/// The first time after `now` that is a multiple of `span` after `start`.
fn next_multiple(start: Time, now: Time, span: Span) -> Time {
    let passed = now.since(start).as_micros() / span.as_micros();
    start + Span::from_micros((passed + 1) * span.as_micros())
}

impl core::fmt::Debug for Session {
    /// Omits the world, which would fill pages.
    fn fmt(&self, formatter: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let mut shown = formatter.debug_struct("Session");
        shown.field("scenario", &self.scenario.slug()).field("seed", &self.seed);
        shown.field("now", &self.now()).field("commands", &self.commands.len()).finish_non_exhaustive()
    }
}

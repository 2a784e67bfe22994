//! A session: a scenario, a seed and a log of commands. It is the only door to the engine: the page, the
//! tests and every other program go through it.

mod branches;
mod description;
pub(crate) mod events;
mod expectation_text;
mod expectations;
mod experiment;
mod history;
mod link;
mod live_chaos;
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
pub(crate) mod stride;
mod visit;

use std::sync::Arc;

pub use branches::{
    BRANCHES_LIMIT, Begun, Branch, BranchError, BranchId, Branches, Fork, StoredBranches, Turn, command_label,
};
pub use events::{EventIter, EventList, Subject};
pub use expectations::{ExpectationResult, Fulfilment};
pub use history::{HistoryRecorder, JudgedHistory};
pub use link::{LINK_LIMIT_CHARACTERS, LinkError, STAND_IN_ABOVE_BYTES};
pub use live_chaos::ChaosTally;
pub use opening::{Doing, Opened, Opening, OpeningError};
pub use promise::ConsistencyPromise;
pub use recording::ENGINE_VERSION;
use replicarium_engine::check::{Ledger, Metrics, Violation};
use replicarium_engine::replication::Epoch;
use replicarium_engine::sim::{FileId, GroupId, OperationId, ServerId, Span, Time};
use replicarium_engine::sort;
use replicarium_engine::world::{
    Command, CommandError, ConsensusView, Event, EventKind, MAIN_GROUP, MessageView, View, World, WorldSettings,
};
use replicarium_scenario::{Expectation, Scenario, TimedCommand};
pub use run::{Run, StoredError};
pub use run_limit::{EVENTS_LIMIT, RunIsFull};
pub use step::Stop;
pub use visit::Visit;

use self::events::Events;
use self::live_chaos::LiveChaos;
use self::observer::Observer;
use self::recording::Recording;
use self::saved::{Saved, SavedWorlds};

/// How far apart the moments are at which it is looked whether a run is full.
const LOOK_EVERY: Span = Span::from_millis(1_000);

/// How far apart the moments are at which a world may be saved.
const SAVE_AT: Span = Span::from_millis(20);

/// Who gives a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum CommandSource {
    Plan,
    Chaos,
    Person,
}

/// A run of a scenario under a seed, with the commands that were given to it.
#[derive(Clone)]
pub struct Session {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) seed: u64,
    /// What the scenario has planned, in the order of its times, from when the world began.
    pub(crate) plan: Arc<[TimedCommand]>,
    /// How much of the plan is before now.
    pub(crate) planned: usize,
    /// How much of it could not be carried out as things stood.
    refused: usize,
    /// The random faults that a person let loose.
    live_chaos: LiveChaos,
    pub(crate) commands: Vec<TimedCommand>,
    /// How many of the commands are before now.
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
    /// The learner enters a world into which the opening files are written.
    fn enter(scenario: Arc<Scenario>, seed: u64, mut world: World, mut observer: Observer) -> Self {
        let mut events = Events::default();
        let opening_events = world.fresh_events().len();
        events.happen(world.take_events());
        observer.on_taken();
        observer.begin_to_measure(&world);
        let start = world.now();
        world.begin_workloads();
        let mut plan: Vec<TimedCommand> = scenario.plan.clone();
        if let Some(chaos) = &scenario.chaos {
            plan.extend(chaos.schedule(&scenario.settings, &scenario.file_names(), seed));
        }
        for timed in &mut plan {
            timed.at = start + timed.at.since(Time::ZERO);
        }
        sort::by_key(&mut plan, |timed| timed.at);
        let saved = SavedWorlds::for_cluster(scenario.settings.servers.len());
        let mut session = Self {
            scenario,
            seed,
            plan: Arc::from(plan),
            planned: 0,
            refused: 0,
            live_chaos: LiveChaos::default(),
            commands: Vec::new(),
            given: 0,
            world,
            observer,
            events,
            saved,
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

    /// The time now.
    #[must_use]
    pub fn now(&self) -> Time {
        self.world.now()
    }

    /// The time at which the learner enters.
    #[must_use]
    pub fn start(&self) -> Time {
        self.start
    }

    /// The furthest time that was reached.
    #[must_use]
    pub fn end(&self) -> Time {
        self.end
    }

    /// How many of the scenario's planned commands could not be carried out as things stood: a server that is
    /// down can't crash.
    #[must_use]
    pub fn refused(&self) -> usize {
        self.refused
    }

    /// The commands, those after now among them.
    #[must_use]
    pub fn commands(&self) -> &[TimedCommand] {
        &self.commands
    }

    /// Gives a command now. Given in the past, it replaces all that was to come. Returns the operation that a client began
    /// by it, if it asks a client for one.
    ///
    /// # Errors
    /// If the command can't be carried out as things stand; then nothing changes.
    pub fn apply(&mut self, command: Command) -> Result<Option<OperationId>, CommandError> {
        let now = self.now();
        // What is due at this very moment comes before, as it does when the command is repeated.
        self.observer.advance(&mut self.world, now);
        self.take_events();
        let live_chaos = self.live_chaos.before(&self.world, &command);
        let operation = self.world.apply(command.clone())?;
        self.live_chaos = live_chaos;
        self.on_command(&command);
        self.commands.truncate(self.given);
        self.commands.push(TimedCommand { at: now, command });
        self.given = self.commands.len();
        self.end = now;
        self.saved.forget_from(now);
        self.events.forget_future();
        self.take_events();
        Ok(operation)
    }

    /// Lets time pass to `until`, with the commands that were recorded for the time between; less far if the run
    /// becomes full, as [`Self::check_room`] tells.
    pub fn advance(&mut self, until: Time) {
        while self.now() < until && self.check_room().is_ok() {
            // Always at the same moments, so that a run that was full there at first is full there again.
            let next_look = next_multiple(self.start, self.now(), LOOK_EVERY);
            self.advance_and_save(until.min(next_look));
        }
        self.end = self.end.max(self.now());
    }

    /// Goes to a time between start and end; what is after it is kept.
    pub fn seek(&mut self, to: Time) {
        let to = self.approach(to);
        self.advance(to);
    }

    /// Saves no more worlds to seek from, except before the moments that the scenario's expectations check. A run that
    /// only moves forward then needs less memory. A seek gives the same result, but may replay the whole run.
    pub fn stop_saving_worlds(&mut self) {
        let before =
            |expectation: &Expectation| next_multiple(self.start, self.start + expectation.at, SAVE_AT) - SAVE_AT;
        let times = self.scenario.expectations.iter().map(before).collect();
        self.saved.save_only_at(times);
    }

    /// Goes back to `end`, if the run went further, and forgets what came after: as if it had never been run. A command
    /// that was given after it keeps the run as it is.
    pub fn forget_after(&mut self, end: Time) {
        if end >= self.end || end < self.start || self.commands.last().is_some_and(|last| last.at > end) {
            return;
        }
        self.seek(end);
        self.end = end;
        self.saved.forget_from(end);
        self.events.forget_future();
    }

    /// Goes to the last saved world before a time between start and end, if that is a short cut; tells the time.
    fn approach(&mut self, to: Time) -> Time {
        let to = to.max(self.start).min(self.end);
        let nearer = self.saved.last_until(to).is_some_and(|(at, _)| at > self.now());
        if to < self.now() || nearer {
            self.go_to_saved(to);
        }
        to
    }

    /// Goes to the last saved world that is not after `to`.
    fn go_to_saved(&mut self, to: Time) {
        let Some((_, saved)) = self.saved.last_until(to) else { return };
        self.world = saved.world.clone();
        self.observer = saved.observer.clone();
        self.events.go_to(saved.events);
        self.given = saved.commands;
        self.planned = saved.planned;
        self.refused = saved.refused;
        self.live_chaos = saved.live_chaos.clone();
    }

    /// A picture of this moment.
    #[must_use]
    pub fn view(&self) -> View {
        self.world.view()
    }

    /// The roles, votes, timers and logs of the first group that elects its own leader, if there is one.
    #[must_use]
    pub fn consensus_view(&self) -> Option<ConsensusView> {
        self.world.consensus_view()
    }

    /// All values that a read returned, if there were several.
    #[must_use]
    pub fn siblings(&self, operation: OperationId) -> Vec<replicarium_engine::replication::Copy> {
        self.world.siblings(operation).to_vec()
    }

    /// What the protocol of a server tells of it, as labels and values, for people.
    #[must_use]
    pub fn server_lines(&self, server: ServerId) -> Vec<(&'static str, String)> {
        self.world.server_lines(server)
    }

    /// The messages that are under way at this moment, which are a part of the picture.
    #[must_use]
    pub fn messages(&self) -> Vec<MessageView> {
        self.world.messages()
    }

    /// The survival ledger of this moment, which is a part of the picture.
    #[must_use]
    pub fn ledger(&self) -> Ledger {
        self.world.ledger()
    }

    /// What was measured from when the learner entered until now.
    #[must_use]
    pub fn metrics(&self) -> Metrics {
        self.observer.metrics(&self.world)
    }

    /// The invariants that did not hold up to now, first to last.
    #[must_use]
    pub fn violations(&self) -> &[Violation] {
        self.observer.checker.violations()
    }

    /// What is wrong if this is a moment at which faults have stopped and everything was healed for a while:
    /// replicas that differ, promised writes that are gone, and a ledger that calls safe what no client can read.
    #[must_use]
    pub fn check_settled(&self) -> Vec<Violation> {
        let mut violations = self.observer.checker.check_settled(&self.world, self.now());
        violations.extend(self.check_readable());
        violations
    }

    /// What the ledger says of acknowledged files at such a moment, and what a client finds that reads them in a copy of
    /// this world: what is called safe or at risk can be read, what is called deleted is gone, and nothing else that is
    /// not lost is said not to exist.
    ///
    /// It skips the files whose policy lets stale copies remain, since a read may meet only those.
    #[must_use]
    pub fn check_readable(&self) -> Vec<Violation> {
        readable::check_readable(self)
    }

    /// A copy of the world as it is now. Nothing that is done to it affects this session.
    #[must_use]
    pub fn copy_of_world(&self) -> World {
        self.world.clone()
    }

    /// All events up to now.
    #[must_use]
    pub fn events(&self) -> EventList<'_> {
        self.events.past()
    }

    /// The sentence of one of this session's events.
    #[must_use]
    pub fn sentence(&self, event: &Event) -> String {
        self.world.sentence(event)
    }

    /// Whether an event concerns nobody: who leads the group of all files, where there are services and no files.
    #[must_use]
    pub fn concerns_nobody(&self, event: &Event) -> bool {
        self.world.serves_only() && events::leads(&event.kind) == Some(MAIN_GROUP)
    }

    /// The name of a file or a service that one of this session's events tells of.
    #[must_use]
    pub fn file_name(&self, file: FileId) -> &str {
        self.world.file_name(file)
    }

    /// The BLAKE3 hash, in hex, of all events up to now in their postcard encoding: equal on every target
    /// for the same scenario, seed and commands.
    #[must_use]
    pub fn trace_hash(&self) -> String {
        let mut hasher = blake3::Hasher::new();
        for event in self.events() {
            // An event has nothing that postcard could fail to encode.
            let bytes = postcard::to_allocvec(&event).unwrap_or_default();
            debug_assert!(!bytes.is_empty(), "every event has an encoding");
            hasher.update(&bytes);
        }
        hasher.finalize().to_hex().to_string()
    }

    /// The group and epoch for which an event chooses a primary: the coordinator's decision, or the end of an election.
    pub(crate) fn appointment(&self, kind: &EventKind) -> Option<(GroupId, Epoch)> {
        match *kind {
            EventKind::Promoted { group, epoch, .. } => Some((group, epoch)),
            EventKind::BecamePrimary { group, epoch, .. } if !self.world.is_appointed(group) => Some((group, epoch)),
            _ => None,
        }
    }

    fn advance_without_saving(&mut self, until: Time) {
        while let Some((TimedCommand { at, command }, source)) = self.next_command(until) {
            self.observer.advance(&mut self.world, at);
            if source == CommandSource::Chaos {
                self.live_chaos.before_strike(&self.world);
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
                    self.planned += 1;
                    self.refused += usize::from(carried_out.is_err());
                }
                CommandSource::Chaos => self.live_chaos.on_strike(carried_out.is_ok()),
                CommandSource::Person => {
                    debug_assert!(carried_out.is_ok(), "what was carried out once is carried out again");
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
        self.events.happen(self.world.take_events());
        self.observer.on_taken();
    }

    /// The next command until then, and who gives it; at the same time the scenario comes first, then chaos.
    fn next_command(&self, until: Time) -> Option<(TimedCommand, CommandSource)> {
        let planned = self.plan.get(self.planned).filter(|timed| timed.at <= until);
        let struck = self.live_chaos.next(until);
        let given = self.commands.get(self.given).filter(|timed| timed.at <= until);
        let all = [(planned, CommandSource::Plan), (struck, CommandSource::Chaos), (given, CommandSource::Person)];
        let due = all.into_iter().filter_map(|(timed, source)| Some((timed?, source)));
        due.min_by_key(|(timed, source)| (timed.at, *source)).map(|(timed, source)| (timed.clone(), source))
    }

    fn on_command(&mut self, command: &Command) {
        if matches!(command, Command::BeginChaos { .. } | Command::EndChaos) {
            let files = self.scenario.file_names();
            self.live_chaos.on_command(&self.world, self.seed, &files, command);
        }
    }

    /// What the random faults that a person let loose have come to.
    #[must_use]
    pub fn chaos(&self) -> ChaosTally {
        self.live_chaos.tally(&self.world)
    }

    /// How the cluster is set up now: as the scenario says, and as it was changed since.
    #[must_use]
    pub fn settings(&self) -> &WorldSettings {
        self.world.settings()
    }

    /// Lets time pass, and saves the world here and there.
    fn advance_and_save(&mut self, until: Time) {
        while self.now() < until {
            let next = next_multiple(self.start, self.now(), SAVE_AT);
            self.advance_without_saving(until.min(next));
            if self.now() == next && self.saved.is_due(next, self.events().len()) {
                self.save();
            }
        }
    }

    fn save(&mut self) {
        self.saved.add(self.now(), self.to_save());
    }

    fn to_save(&self) -> Saved {
        Saved {
            world: self.world.clone(),
            observer: self.observer.clone(),
            events: self.events().len(),
            commands: self.given,
            planned: self.planned,
            refused: self.refused,
            live_chaos: self.live_chaos.clone(),
        }
    }
}

/// The next moment after `now` that is some multiple of `span` after `start`.
fn next_multiple(start: Time, now: Time, span: Span) -> Time {
    let passed = now.since(start).as_micros() / span.as_micros();
    start + Span::from_micros((passed + 1) * span.as_micros())
}

impl core::fmt::Debug for Session {
    /// What tells one session from another; its world would fill pages.
    fn fmt(&self, formatter: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        let mut shown = formatter.debug_struct("Session");
        shown.field("scenario", &self.scenario.slug()).field("seed", &self.seed);
        shown.field("now", &self.now()).field("commands", &self.commands.len()).finish_non_exhaustive()
    }
}

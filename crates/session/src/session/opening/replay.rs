//! The second phase of opening a run: replaying its commands.

use std::sync::Arc;
use std::vec::IntoIter;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::CommandError;
use replicarium_scenario::RUN_LIMIT;

use super::leg::IncrementalAdvance;
use super::waits::Waits;
use super::{Opened, OpeningError};
use crate::session::link::{PackedCommand, limit_exceeded, too_long};
use crate::session::recording::{RecordedBy, Recording};
use crate::session::{LinkError, Run, RunIsFull, Session, StoredError};

/// Where the commands come from, which determines how a refused command is handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CommandSource {
    /// A link whose run ends at this time. A refused command is an error.
    Link(Time),
    /// A stored run. A refused command is skipped.
    Stored,
    /// Another run, with times relative to its start. A refused command is skipped and counted.
    Other,
}

/// Where to seek after the commands.
#[derive(Clone, Debug)]
pub(super) enum Then {
    Stay,
    Beginning,
    /// Adopt this run's command log, and seek to this time or else to the start.
    Follow(Arc<Run>, Option<Time>),
}

/// What to replay.
#[derive(Clone, Debug)]
pub(super) struct Script {
    pub origin: CommandSource,
    pub commands: IntoIter<PackedCommand>,
    /// The time to advance to after the last command.
    pub until: Option<Time>,
    pub then: Then,
    pub engine: RecordedBy,
    pub saves_worlds: bool,
    pub waits: Waits,
}

impl Script {
    pub fn empty() -> Self {
        Self {
            origin: CommandSource::Other,
            commands: Vec::new().into_iter(),
            until: None,
            then: Then::Stay,
            engine: RecordedBy::ThisEngine,
            saves_worlds: true,
            waits: Waits::default(),
        }
    }

    /// Whether a recorded command that this engine refuses is skipped. Releases with the same engine version can
    /// differ in what they accept, and a user has no other copy of a stored run, so that one always opens.
    fn skips_refused(&self) -> bool {
        self.origin == CommandSource::Stored || self.engine != RecordedBy::ThisEngine
    }
}

/// Why a replay failed.
#[derive(Clone, Debug)]
pub(crate) struct ReplayFailure {
    /// The number of the failed command, starting at 1; none if the run could not reach its end.
    number: Option<usize>,
    reason: Reason,
}

#[derive(Clone, Debug)]
enum Reason {
    TooLong,
    Full(RunIsFull),
    Command(String),
}

impl From<ReplayFailure> for LinkError {
    fn from(failure: ReplayFailure) -> Self {
        match failure.reason {
            Reason::TooLong => too_long(),
            Reason::Full(full) => limit_exceeded(full),
            Reason::Command(reason) => Self::Command { number: failure.number.unwrap_or(0), reason },
        }
    }
}

impl From<ReplayFailure> for StoredError {
    fn from(failure: ReplayFailure) -> Self {
        let reason = match failure.reason {
            Reason::TooLong => too_long().to_string(),
            Reason::Full(full) => full.to_string(),
            Reason::Command(reason) => reason,
        };
        Self::Command { number: failure.number.unwrap_or(0), reason }
    }
}

/// Applies a script's commands to a session incrementally.
#[derive(Clone)]
pub(super) struct Replay {
    session: Session,
    script: Script,
    /// The advance in progress. `due` is the command to apply at its end.
    leg: Option<IncrementalAdvance>,
    due: Option<PackedCommand>,
    /// The number of commands taken from the script.
    taken: usize,
    /// Set during the final seek: the number of commands that must have been applied at its end.
    final_given: Option<usize>,
    is_over: bool,
    /// The target time.
    goal: Time,
    reached: Time,
    /// The numbers of applied, redundant and refused commands.
    tally: (usize, usize, usize),
}

impl Replay {
    pub fn new(mut session: Session, script: Script) -> Self {
        if script.origin != CommandSource::Other {
            session.recording = Recording { engine: script.engine.clone(), skipped: Vec::new() };
        }
        let to = match &script.then {
            Then::Stay | Then::Beginning => None,
            Then::Follow(_, to) => *to,
        };
        let last = script.commands.as_slice().last().map(|command| command.at);
        let at = |time: Time| {
            if script.origin == CommandSource::Other { session.start + time.since(Time::ZERO) } else { time }
        };
        let ends = [last.map(at), script.until.map(at), to];
        let goal = ends.into_iter().flatten().max().unwrap_or(session.start);
        Self {
            reached: session.start,
            session,
            script,
            leg: None,
            due: None,
            taken: 0,
            final_given: None,
            is_over: false,
            goal,
            tally: (0, 0, 0),
        }
    }

    pub fn is_over(&self) -> bool {
        self.is_over
    }

    /// The time reached and the target time, both relative to the start of the run.
    pub fn progress(&self) -> (Span, Span) {
        let goal = self.session.since_entry(self.goal);
        (self.session.since_entry(self.reached).min(goal), goal)
    }

    pub fn into_opened(self) -> Opened {
        let (given, needless, refused) = self.tally;
        Opened { session: self.session, given, needless, refused }
    }

    pub fn error(&self, failure: ReplayFailure) -> OpeningError {
        match self.script.origin {
            CommandSource::Link(_) => OpeningError::Link(failure.into()),
            CommandSource::Stored | CommandSource::Other => OpeningError::Stored(failure.into()),
        }
    }

    /// Does one small unit of work.
    pub fn step(&mut self) -> Result<(), ReplayFailure> {
        if let Some(leg) = &mut self.leg {
            if leg.step(&mut self.session) {
                self.leg = None;
            }
            self.reached = self.reached.max(self.session.now());
            return Ok(());
        }
        if let CommandSource::Link(until) = self.script.origin
            && until.since(self.session.start) > RUN_LIMIT
        {
            return Err(ReplayFailure { number: None, reason: Reason::TooLong });
        }
        if let Some(command) = self.due.take() {
            return self.give(command);
        }
        let next = self.script.commands.as_slice().first().map(|command| command.at).or(self.script.until);
        if next.is_some_and(|next| self.script.waits.step(&mut self.session, next)) {
            return Ok(());
        }
        if let Some(command) = self.script.commands.next() {
            self.taken += 1;
            // Another engine may have written the opening files sooner.
            if self.script.skips_refused() && command.at < self.session.start {
                self.skip();
                return Ok(());
            }
            self.leg = Some(IncrementalAdvance::to(self.time_of(command.at)?));
            self.due = Some(command);
            return Ok(());
        }
        if let Some(until) = self.script.until.take() {
            self.leg = Some(IncrementalAdvance::to(self.absolute(until)));
            return Ok(());
        }
        if let CommandSource::Link(until) = self.script.origin
            && self.session.now() < until
        {
            self.session.check_room().map_err(|full| ReplayFailure { number: None, reason: Reason::Full(full) })?;
        }
        self.end();
        Ok(())
    }

    /// A command's time in this run.
    fn time_of(&self, at: Time) -> Result<Time, ReplayFailure> {
        let is_late = match self.script.origin {
            CommandSource::Link(until) => at > until,
            CommandSource::Stored | CommandSource::Other => false,
        };
        let at = self.absolute(at);
        if self.script.origin != CommandSource::Other && (is_late || at < self.session.now()) {
            return Err(self.failure("its timestamp is out of order".to_owned()));
        }
        Ok(at)
    }

    fn absolute(&self, at: Time) -> Time {
        if self.script.origin == CommandSource::Other { self.session.start + self.script.waits.shifted(at) } else { at }
    }

    fn failure(&self, reason: String) -> ReplayFailure {
        ReplayFailure { number: Some(self.taken), reason: Reason::Command(reason) }
    }

    fn give(&mut self, command: PackedCommand) -> Result<(), ReplayFailure> {
        if self.script.origin == CommandSource::Other {
            let at = command.at;
            let carried_out = command.unpack().map(|command| {
                let result = self.session.apply(command.clone());
                self.script.waits.on_command(at, &command, result.as_ref().ok().copied().flatten());
                result
            });
            let (given, needless, refused) = &mut self.tally;
            *match carried_out {
                Ok(Ok(_)) => given,
                Ok(Err(CommandError::SamePolicy | CommandError::SameWorkload(_))) => needless,
                Ok(Err(_)) | Err(_) => refused,
            } += 1;
            return Ok(());
        }
        if self.script.origin == CommandSource::Stored && self.session.check_room().is_err() {
            self.skip();
            return Ok(());
        }
        let full = |full: RunIsFull| ReplayFailure { number: Some(self.taken), reason: Reason::Full(full) };
        self.session.check_room().map_err(full)?;
        let command = command.unpack().map_err(|reason| self.failure(reason))?;
        match self.session.apply(command) {
            Ok(_) => self.tally.0 += 1,
            Err(error) if !self.script.skips_refused() => return Err(self.failure(error.to_string())),
            Err(_) => self.skip(),
        }
        Ok(())
    }

    /// Skips the command that was taken last.
    fn skip(&mut self) {
        self.session.recording.skipped.push(self.taken - 1);
        self.tally.2 += 1;
    }

    /// Does the script's final seek, after all commands have been applied.
    fn end(&mut self) {
        if let Some(given) = self.final_given {
            self.session.seek_to_command(given);
            self.is_over = true;
            return;
        }
        match std::mem::replace(&mut self.script.then, Then::Stay) {
            Then::Stay => self.is_over = true,
            Then::Beginning => {
                self.session.seek(self.session.start);
                self.is_over = true;
            }
            Then::Follow(run, to) => {
                let session = &mut self.session;
                let run = run.as_replayed_in(session);
                let at = to.unwrap_or(session.start);
                session.replace_commands(&run.commands, at, run.end);
                self.leg = Some(IncrementalAdvance::to(session.restore_nearest(at)));
                self.final_given = Some(if to.is_some() { run.given() } else { 0 });
            }
        }
    }
}

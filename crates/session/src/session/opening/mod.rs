//! Opens a run by replaying it up to a target time, either all at once or incrementally.
//!
//! It advances in steps of a few dozen events and checks its budget between them. `Session::new`, `Session::from_link`
//! and `Run::open` run the same code to completion. It works on its own session, so it can be dropped at any time.

mod entry;
mod leg;
mod replay;
#[cfg(test)]
mod tests;
mod waits;

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Scenario, TimedCommand};

use self::entry::Entry;
use self::replay::{CommandSource, Replay, ReplayFailure, Script, Then};
pub use self::waits::HEADLESS_TITLE;
pub(crate) use self::waits::Waits;
use super::SharedAddress;
use super::link::{PackedCommand, UnpackedLink};
use super::{LinkError, Run, Session, StoredError};
use replicarium_engine::text::quoted;

/// A run that is being opened. Each [`Opening::go_on`] does a slice of the work, and it can be dropped at any time. The
/// resulting session does not depend on how the work was sliced.
#[derive(Clone)]
pub struct Opening {
    stage: OpeningStage,
    /// What to replay after the initial files are written.
    script: Script,
}

#[derive(Clone)]
enum OpeningStage {
    /// A page still downloads something that the run needs. There is no world yet, since creating it starts its servers.
    Awaiting {
        scenario: Arc<Scenario>,
        seed: u64,
    },
    Entering(Box<Entry>),
    Replaying(Box<Replay>),
    /// The session has been returned, or opening it failed.
    Over,
}

/// The result of opening a run.
#[derive(Debug)]
pub struct Opened {
    /// The session, at the target time.
    pub session: Session,
    /// The number of commands that were applied.
    pub given: usize,
    /// The number of commands that were skipped because they would have changed nothing.
    pub needless: usize,
    /// The number of commands that were skipped because they could not be applied.
    pub refused: usize,
}

/// Why a run can't be opened.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OpeningError {
    /// An error in a link.
    #[error(transparent)]
    Link(#[from] LinkError),
    /// An error in a stored run.
    #[error(transparent)]
    Stored(#[from] StoredError),
}

/// The current phase of an [`Opening`], and its progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Doing {
    /// Writing the initial files.
    Files {
        /// The number of writes submitted.
        done: usize,
        /// The number of initial files.
        total: usize,
    },
    /// Replaying the run.
    Replay {
        /// The time reached, relative to the start of the run.
        done: Span,
        /// The target time.
        total: Span,
    },
}

impl Opening {
    /// Opens a new run at its start.
    #[must_use]
    pub fn new(scenario: &Arc<Scenario>, seed: u64) -> Self {
        let stage = if scenario.settings.awaits_download() {
            OpeningStage::Awaiting { scenario: Arc::clone(scenario), seed }
        } else {
            OpeningStage::Entering(Box::new(Entry::new(scenario, seed)))
        };
        Self { stage, script: Script::empty() }
    }

    /// Opens the run of a link, at the time at which the link was made.
    ///
    /// # Errors
    ///
    /// If the link is damaged, refers to something unknown, or exceeds a limit.
    pub fn from_link(link: &str) -> Result<Self, LinkError> {
        let link = match SharedAddress::parse(link).ok_or(LinkError::Format)? {
            SharedAddress::Run(link) => link,
            SharedAddress::Example(slug) => {
                let scenario = Scenario::by_slug(slug).ok_or_else(|| LinkError::Scenario(quoted(slug)))?;
                return Ok(Self::new(scenario, scenario.seed));
            }
        };
        let UnpackedLink { scenario, seed, now, commands, engine } = UnpackedLink::read(link)?;
        let script = Script {
            origin: CommandSource::Link(now),
            commands: commands.into_iter(),
            until: Some(now),
            then: Then::Stay,
            engine,
            saves_worlds: true,
            waits: Waits::default(),
        };
        Ok(Self { script, ..Self::new(&scenario, seed) })
    }

    /// Opens a new run, applies the commands that are valid in it, and seeks back to the start. The commands' times are
    /// relative to the start of the run.
    #[must_use]
    pub fn like(scenario: &Arc<Scenario>, seed: u64, commands: Vec<TimedCommand>) -> Self {
        Self {
            script: Script { then: Then::Beginning, ..Script::new(commands, CommandSource::Other) },
            ..Self::new(scenario, seed)
        }
    }

    /// Like [`Self::like`], but advances to `until` after the start instead of seeking back.
    #[must_use]
    pub fn like_until(scenario: &Arc<Scenario>, seed: u64, commands: Vec<TimedCommand>, until: Span) -> Self {
        let script = Script { until: Some(Time::ZERO + until), ..Script::new(commands, CommandSource::Other) };
        Self { script, ..Self::new(scenario, seed) }
    }

    /// Makes the run an experiment, which never seeks and checks no invariants.
    #[must_use]
    pub(crate) fn for_experiment(mut self) -> Self {
        self.script.saves_worlds = false;
        self
    }

    /// Makes the commands wait for the answers that they followed in the original run.
    #[must_use]
    pub(crate) fn with_waits(mut self, waits: Waits) -> Self {
        self.script.waits = waits;
        self
    }

    /// Opens a recorded run, including its future, at its start or at the time `at`.
    #[must_use]
    pub fn from_run(run: &Arc<Run>, at: Option<Time>) -> Self {
        let commands = if run.is_validated() { Vec::new() } else { run.commands.clone() };
        let then = Then::Follow(Arc::clone(run), at);
        let script = Script { then, engine: run.engine.clone(), ..Script::new(commands, CommandSource::Stored) };
        Self { script, ..Self::new(&run.scenario, run.seed) }
    }

    /// Opens a run with the same scenario and seed as `session`, at the time where it was left. The common prefix is
    /// not replayed.
    #[must_use]
    pub(super) fn from_session(session: &Session, run: &Arc<Run>) -> Self {
        let script = Script { then: Then::Follow(Arc::clone(run), Some(run.now)), ..Script::empty() };
        Self { stage: OpeningStage::Replaying(Box::new(Replay::new(session.clone(), script))), script: Script::empty() }
    }

    /// Advances an open session to `clock` after its start, without adding commands.
    #[must_use]
    pub fn further(session: Session, clock: Span) -> Self {
        let script = Script { until: Some(Time::ZERO + clock), ..Script::empty() };
        Self { stage: OpeningStage::Replaying(Box::new(Replay::new(session, script))), script: Script::empty() }
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns the run once it is open, and none
    /// on all later calls.
    ///
    /// # Errors
    ///
    /// If a command of a link can't be applied, a link exceeds the limits of a run, or a stored run is damaged.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Result<Option<Opened>, OpeningError> {
        if self.awaits_download() {
            return Ok(None);
        }
        loop {
            match self.step() {
                Ok(None) if matches!(self.stage, OpeningStage::Over) => return Ok(None),
                Ok(None) => {}
                Ok(opened) => return Ok(opened),
                Err(failure) => {
                    let OpeningStage::Replaying(replay) = std::mem::replace(&mut self.stage, OpeningStage::Over) else {
                        return Ok(None);
                    };
                    return Err(replay.error(failure));
                }
            }
            if !has_time() {
                return Ok(None);
            }
        }
    }

    /// Whether it can't go on until a page has downloaded a protocol or the interpreter.
    #[must_use]
    pub fn awaits_download(&self) -> bool {
        matches!(&self.stage, OpeningStage::Awaiting { scenario, .. } if scenario.settings.awaits_download())
    }

    /// The current phase; none once the run is open.
    #[must_use]
    pub fn doing(&self) -> Option<Doing> {
        match &self.stage {
            OpeningStage::Awaiting { scenario, .. } => Some(Doing::Files { done: 0, total: scenario.files.len() }),
            OpeningStage::Entering(entry) => {
                let (done, total) = entry.progress();
                Some(Doing::Files { done, total })
            }
            OpeningStage::Replaying(replay) => {
                let (done, total) = replay.progress();
                Some(Doing::Replay { done, total })
            }
            OpeningStage::Over => None,
        }
    }

    /// Runs the opening to completion.
    pub(super) fn finish<E: From<ReplayFailure>>(mut self) -> Result<Opened, E> {
        loop {
            if let Some(opened) = self.step()? {
                return Ok(opened);
            }
        }
    }

    fn step(&mut self) -> Result<Option<Opened>, ReplayFailure> {
        match &mut self.stage {
            OpeningStage::Entering(entry) if !entry.is_over() => entry.step(),
            OpeningStage::Replaying(replay) if !replay.is_over() => replay.step()?,
            _ => match std::mem::replace(&mut self.stage, OpeningStage::Over) {
                OpeningStage::Awaiting { scenario, seed } => {
                    self.stage = OpeningStage::Entering(Box::new(Entry::new(&scenario, seed)));
                }
                OpeningStage::Entering(entry) => {
                    let script = std::mem::replace(&mut self.script, Script::empty());
                    let mut session = entry.enter();
                    if !script.saves_worlds {
                        session.become_experiment();
                    }
                    self.stage = OpeningStage::Replaying(Box::new(Replay::new(session, script)));
                }
                OpeningStage::Replaying(replay) => return Ok(Some(replay.into_opened())),
                OpeningStage::Over => {}
            },
        }
        Ok(None)
    }
}

impl Script {
    fn new(commands: Vec<TimedCommand>, origin: CommandSource) -> Self {
        let commands: Vec<PackedCommand> = commands.into_iter().map(PackedCommand::from).collect();
        Self { origin, commands: commands.into_iter(), ..Self::empty() }
    }
}

impl Session {
    /// Starts a run. The initial files are written and acknowledged when this returns, unless the writes fail or the
    /// run reaches a size limit (see [`Self::check_room`]). [`Opening`] does the same incrementally.
    #[must_use]
    pub fn new(scenario: &Arc<Scenario>, seed: u64) -> Self {
        let mut entry = Entry::new(scenario, seed);
        while !entry.is_over() {
            entry.step();
        }
        entry.enter()
    }

    /// Opens a link, or any address that *Share* makes. [`Opening`] does the same incrementally.
    ///
    /// # Errors
    ///
    /// If the link is damaged, refers to something unknown, exceeds a limit, or has a command that can't be applied. In
    /// a link from another engine, such a command is skipped instead: see [`Self::engine_notice`].
    pub fn from_link(link: &str) -> Result<Self, LinkError> {
        Opening::from_link(link)?.finish::<LinkError>().map(|opened| opened.session)
    }

    /// The commands applied so far, with times relative to the start of the run.
    #[must_use]
    pub fn commands_since_entry(&self) -> Vec<TimedCommand> {
        let since = |timed: &TimedCommand| TimedCommand {
            at: Time::ZERO + self.since_entry(timed.at),
            command: timed.command.clone(),
        };
        self.commands[..self.given].iter().map(since).collect()
    }
}

impl Run {
    /// Opens the run at its start, including its recorded future. [`Opening::from_run`] does the same incrementally.
    ///
    /// # Errors
    ///
    /// If it is a damaged stored run. A command that can't be applied is skipped: see [`Session::engine_notice`].
    pub fn open(&self) -> Result<Session, StoredError> {
        let run = Arc::new(self.clone());
        Opening::from_run(&run, None).finish::<StoredError>().map(|opened| opened.session)
    }
}

impl core::fmt::Debug for Opening {
    /// Omits the world, which would fill pages.
    fn fmt(&self, formatter: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        formatter.debug_struct("Opening").field("doing", &self.doing()).finish_non_exhaustive()
    }
}

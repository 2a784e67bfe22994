//! What a command runs: a scenario, with the seed, the commands and the length of its link if it came from one.

use std::sync::Arc;

use anyhow::Result;
use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Override, Scenario, TimedCommand};
use replicarium_session::Session;
use replicarium_session::SharedAddress;

use crate::advance::RunEnd;
use crate::host::Host;
use crate::orders::{self, Order};
use crate::value;

/// A scenario and how it runs unless options say otherwise.
#[derive(Clone)]
pub struct Input {
    pub scenario: Arc<Scenario>,
    pub engine_notice: Option<String>,
    /// Whether the command seeks in the run, so that snapshots are worth their memory.
    pub is_seekable: bool,
    link: Option<LinkRun>,
}

/// What a link adds to its scenario.
#[derive(Clone)]
struct LinkRun {
    seed: u64,
    /// When the link was made. All times are measured from when the initial files were written.
    moment: Span,
    commands: Vec<TimedCommand>,
}

/// A run of an input.
pub struct Ran {
    pub session: Session,
    pub end: RunEnd,
    /// For each command of the link that could not be carried out, a sentence that says why.
    pub skipped: Vec<String>,
}

impl Input {
    pub fn from_scenario(scenario: Arc<Scenario>) -> Self {
        Self { engine_notice: scenario.engine_notice(), scenario, is_seekable: false, link: None }
    }

    pub fn from_link(link: &str) -> Result<Self> {
        if let Some(SharedAddress::Example(slug)) = SharedAddress::parse(link)
            && let Some(scenario) = Scenario::by_slug(slug)
        {
            return Ok(Self::from_scenario(Arc::clone(scenario)));
        }
        let session = Session::from_link(link)?;
        let moment = session.now().since(session.start());
        Ok(Self {
            scenario: Arc::clone(session.scenario()),
            engine_notice: session.engine_notice(),
            is_seekable: false,
            link: Some(LinkRun { seed: session.seed(), moment, commands: session.commands_since_entry() }),
        })
    }

    /// A copy of the input with additional overrides.
    pub fn with(mut self, overrides: &[Override]) -> Result<Self> {
        if overrides.is_empty() {
            return Ok(self);
        }
        let all = [&self.scenario.overrides, overrides].concat();
        self.scenario = Arc::new(Scenario::parse_with(&self.scenario.file_name(), &self.scenario.source, &all)?);
        // A link's seed and moment take precedence over its scenario's, but not over these settings.
        let is_set = |key: &str| overrides.iter().any(|one| one.key == key);
        if let Some(link) = &mut self.link {
            if is_set("seed") {
                link.seed = self.scenario.seed;
            }
            if is_set("until") {
                link.moment = self.scenario.until;
            }
        }
        Ok(self)
    }

    pub fn seed(&self) -> u64 {
        self.link_seed().unwrap_or(self.scenario.seed)
    }

    pub fn link_seed(&self) -> Option<u64> {
        self.link.as_ref().map(|link| link.seed)
    }

    pub fn link_moment(&self) -> Option<Span> {
        self.link.as_ref().map(|link| link.moment)
    }

    /// How long it runs. A link that was made at the start only sets up a run, so it uses its scenario's length.
    pub fn length(&self) -> Span {
        self.link_moment().filter(|moment| *moment > Span::ZERO).unwrap_or(self.scenario.until)
    }

    pub fn commands(&self) -> &[TimedCommand] {
        self.link.as_ref().map_or(&[], |link| &link.commands)
    }

    /// Prints a note if a run of this length ends before some of the link's commands.
    pub fn note_late_commands(&self, host: &dyn Host, length: Span) {
        let late = self.commands().iter().filter(|timed| timed.at > Time::ZERO + length).count();
        if late > 0 {
            let end = value::shown(length);
            let all = self.commands().len();
            host.note(&format!("the run ends at {end}, so {late} of the link's {all} commands won't be applied"));
        }
    }

    /// Runs it without printing any notes.
    pub fn run_quietly(&self, host: &dyn Host, seed: u64, orders: &[Order], length: Span) -> Result<Ran> {
        let mut session = Session::new(&self.scenario, seed);
        if !self.is_seekable {
            session.stop_saving_worlds();
        }
        let mut skipped = Vec::new();
        let until = session.start() + length;
        let end = orders::run(host, &mut session, self.commands(), orders, until, &mut skipped)?;
        Ok(Ran { session, end, skipped })
    }

    /// Runs it, and prints a note for each of the link's commands that is skipped.
    pub fn run(&self, host: &dyn Host, seed: u64, orders: &[Order], length: Span) -> Result<Ran> {
        self.note_late_commands(host, length);
        let ran = self.run_quietly(host, seed, orders, length)?;
        for sentence in &ran.skipped {
            host.note(sentence);
        }
        Ok(ran)
    }
}

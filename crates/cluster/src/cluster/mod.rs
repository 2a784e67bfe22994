//! The cluster, its commands and its clock.

mod backups;
mod builder;
mod checks;
mod faults;
mod membership;
mod requests;
mod services;

use std::time::Duration;

pub use builder::Builder;
use replicarium_engine::sim::{ClientId, FileId, OperationId, Span, Time};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, CommandError, Placement, World};
use replicarium_scenario::{RUN_LIMIT, command_from_line, commands_from_text, shown_span};
use replicarium_session::Session;
use requests::OpenRequest;
pub use requests::Request;
pub use services::{Response, ServiceOptions};

use crate::error::{Error, ErrorKind};
use crate::replay::Replay;

/// The shortest interval between two checks of an awaited state.
const POLL_INTERVAL: Span = Span::from_millis(10);

/// A simulated cluster whose calls run virtual time until they have their answer.
///
/// A request waits for its client's timeout, which is 5 s unless a preset or a setting changes it. Other calls wait for
/// the [time limit](Builder::time_limit). A fault takes no time.
///
/// Any call fails with [`ErrorKind::Invalid`] if it names something unknown or is impossible now, and with
/// [`ErrorKind::Limit`] once the run is full.
#[derive(Debug)]
pub struct Cluster {
    session: Session,
    placement: Placement,
    time_limit: Span,
    site: String,
    open_requests: Vec<OpenRequest>,
}

impl Cluster {
    /// A primary–replica cluster with the servers S1, S2 and so on, in up to three zones.
    pub fn new(servers: usize) -> Result<Self, Error> {
        Self::builder().servers(servers).build()
    }

    /// Chooses the protocol, zones, settings, preset or seed of a new cluster.
    pub fn builder() -> Builder {
        Builder::default()
    }

    /// The run, with its events, metrics and analyses.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// The run, to command it directly. Wait for started requests before you move its time.
    pub fn session_mut(&mut self) -> &mut Session {
        &mut self.session
    }

    /// The address that replays the run so far in the playground.
    pub fn link(&self) -> Result<String, Error> {
        self.replay().address().map(str::to_owned).map_err(|cause| Error::new(ErrorKind::Limit, cause.to_string()))
    }

    /// The virtual time since the cluster was built.
    #[must_use]
    pub fn elapsed(&self) -> Duration {
        Duration::from_micros(self.session.now().since(self.session.start()).as_micros())
    }

    /// Lets up to an hour of virtual time pass.
    pub fn advance(&mut self, duration: Duration) -> Result<(), Error> {
        let span = span(duration, "the time to advance by").map_err(|error| self.with_replay(error))?;
        self.run_to(self.session.now() + span)
    }

    /// Applies a command as you would type it in the lab, such as `acks = 1`, or write it in a scenario's `[[at]]`. If
    /// it is a request, this waits for the answer.
    pub fn apply(&mut self, command: &str) -> Result<(), Error> {
        self.apply_commands(self.parse_line(command)?)
    }

    /// Like [`Self::apply`], for a command that the JavaScript interface has parsed.
    #[doc(hidden)]
    pub fn apply_commands(&mut self, commands: Vec<Command>) -> Result<(), Error> {
        if commands.iter().any(requests::is_request) {
            let request = self.start_request(commands, |_| Ok(()))?;
            return self.wait(&request);
        }
        self.execute(commands).map(drop)
    }

    fn parse_line(&self, line: &str) -> Result<Vec<Command>, Error> {
        let salt = self.session.commands().len() as u64;
        let typed = |_| command_from_line(line, salt, ClientId(1)).map(|command| vec![command]);
        let commands = self.session.names().resolving(|| commands_from_text(line, salt).or_else(typed));
        commands.map_err(|reason| self.error(ErrorKind::Invalid, reason))
    }

    /// Parses an `[[at]]` entry. The methods write their commands this way, so that the reader of scenarios resolves the
    /// names and checks the ranges.
    fn parse_entry(&self, entry: &str) -> Result<Vec<Command>, Error> {
        let commands = self.session.names().resolving(|| commands_from_text(entry, 0));
        commands.map_err(|reason| self.error(ErrorKind::Invalid, reason))
    }

    fn execute_entry(&mut self, entry: &str) -> Result<(), Error> {
        self.execute(self.parse_entry(entry)?).map(drop)
    }

    fn execute(&mut self, commands: Vec<Command>) -> Result<Option<OperationId>, Error> {
        self.check_room()?;
        self.session.apply_all(commands).map_err(|cause| self.refusal(&cause))
    }

    fn refusal(&self, cause: &CommandError) -> Error {
        let reason = self.session.named(cause.to_string());
        match cause {
            CommandError::NoSuchFile(_) | CommandError::NotInBackup(_) => self.error(ErrorKind::NotFound, reason),
            CommandError::NoBackups => self.error(
                ErrorKind::Invalid,
                r#"this cluster has no backups; build it with the setting backups = [{ name = "vault" }]"#,
            ),
            CommandError::BackupEmpty(_) => {
                self.error(ErrorKind::Invalid, format!("{reason}; it has no snapshot yet, or was destroyed"))
            }
            CommandError::StillNeeded { .. } => {
                self.error(ErrorKind::Invalid, format!("{reason}; settle waits for a rebuild"))
            }
            CommandError::TooManyBytes | CommandError::TooManyFiles => self.error(ErrorKind::Limit, reason),
            CommandError::TooManyAdjustableFiles => {
                self.error(ErrorKind::Limit, format!("{reason}; build it with adjustable set to false"))
            }
            _ => self.error(ErrorKind::Invalid, reason),
        }
    }

    fn find_file(&self, name: &str) -> Result<FileId, Error> {
        let world = self.session.world();
        let file = world.written_file(name);
        if file.is_none() && world.describe_service(name).is_some() {
            let reason = format!(
                "{name} is a service, and not a file; call it, or ask for its instances or its service verdict"
            );
            return Err(self.error(ErrorKind::NotFound, reason));
        }
        file.ok_or_else(|| self.refusal(&CommandError::NoSuchFile(name.to_owned())))
    }

    /// Runs until `lag` finds nothing left to do. `goal` is the subject of the error's sentence.
    fn run_until(&mut self, goal: &str, lag: impl Fn(&World) -> Option<String>) -> Result<(), Error> {
        let start = self.session.now();
        let deadline = start + self.time_limit;
        while let Some(lag) = lag(self.session.world()) {
            let now = self.session.now();
            if now >= deadline {
                let reason = format!("{goal} did not finish within {}: {lag}.", shown_span(self.time_limit));
                return Err(self.timeout(reason));
            }
            // A check looks at every file, so a long wait checks ever less often.
            let interval = Span::from_micros(now.since(start).as_micros() / 8).max(POLL_INTERVAL);
            self.run_to(deadline.min(now + interval))?;
        }
        Ok(())
    }

    /// The error also has the verdict on each service that is overloaded or down.
    fn timeout(&self, reason: String) -> Error {
        let troubled = self.session.service_rows().into_iter().filter(|row| row.verdict >= ServiceVerdict::Overloaded);
        let mut sentences = vec![self.session.named(reason)];
        sentences.extend(troubled.map(|row| row.reason));
        self.error(ErrorKind::TimedOut, sentences.join(" "))
    }

    fn run_to(&mut self, until: Time) -> Result<(), Error> {
        while self.session.now() < until {
            self.step(until)?;
        }
        Ok(())
    }

    /// While requests are open, this runs one moment only, so that each answer is judged when it arrives.
    fn step(&mut self, limit: Time) -> Result<(), Error> {
        let next = match self.session.world().next_at() {
            Some(next) if !self.open_requests.is_empty() => next.min(limit),
            _ => limit,
        };
        self.session.advance(next.max(self.session.now() + Span::from_micros(1)));
        self.collect_answers();
        self.check_room()
    }

    fn check_room(&self) -> Result<(), Error> {
        self.session.check_room().map_err(|cause| Error::new(ErrorKind::Limit, cause.to_string()))
    }

    fn replay(&self) -> Replay {
        Replay::new(&self.site, &self.session)
    }

    fn with_replay(&self, error: Error) -> Error {
        error.with_replay(self.replay())
    }

    fn error(&self, kind: ErrorKind, reason: impl Into<String>) -> Error {
        self.with_replay(Error::new(kind, reason))
    }
}

/// Prints the link after a failed `assert!`. Wasm aborts instead of unwinding, so this happens only natively.
impl Drop for Cluster {
    fn drop(&mut self) {
        if std::thread::panicking()
            && let Ok(link) = self.link()
        {
            eprintln!("Replay: {link}");
        }
    }
}

fn span(duration: Duration, what: &str) -> Result<Span, Error> {
    let span = u64::try_from(duration.as_micros()).ok().map(Span::from_micros);
    span.filter(|span| *span <= RUN_LIMIT)
        .ok_or_else(|| Error::new(ErrorKind::Invalid, format!("{what} must be at most an hour, not {duration:?}")))
}

fn toml_list(items: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| replicarium_scenario::toml_string(item.as_ref())).collect();
    format!("[{}]", items.join(", "))
}

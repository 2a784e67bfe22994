//! Writes, reads and deletions.

use std::string::FromUtf8Error;
use std::sync::{Arc, OnceLock};

use replicarium_engine::sim::{Content, Span, Time};
use replicarium_engine::world::{Command, EventKind, FileRequest, Placement, ReadFrom};
use replicarium_scenario::{TimedCommand, toml_string};

use super::Cluster;
use crate::error::{Error, ErrorKind};
use crate::outcome::{Operation, Reply};

/// The world remembers 200 finished operations, and all open requests may finish at the same moment.
const OPEN_REQUESTS_LIMIT: usize = 100;
const FORGOTTEN: &str = "the answer is gone, because a run keeps only its last 200; wait for a request before you \
                         advance the session itself, or reduce the workload";

type Answer = Result<Reply, Error>;
type Decode<T> = fn(Reply) -> Result<T, FromUtf8Error>;

/// A request that was started. [`Cluster::wait`] returns its answer.
#[derive(Debug)]
#[must_use = "its failure goes unnoticed unless you pass it to `Cluster::wait`"]
pub struct Request<T> {
    answer: Arc<OnceLock<Answer>>,
    decode: Decode<T>,
}

impl<T> Request<T> {
    /// Whether it has succeeded or failed already.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.answer.get().is_some()
    }
}

/// A request that has no answer yet.
#[derive(Debug)]
pub(super) struct OpenRequest {
    operation: Operation,
    answer: Arc<OnceLock<Answer>>,
    /// Its client has given up by then.
    deadline: Time,
    /// A command in the session's past discards this one, and its operation's ID is then used again.
    command: TimedCommand,
    command_index: usize,
}

pub(super) fn is_request(command: &Command) -> bool {
    matches!(
        *command.plain(),
        Command::Write { .. } | Command::Read { .. } | Command::Delete { .. } | Command::Call { .. }
    )
}

fn text(reply: Reply) -> Result<String, FromUtf8Error> {
    String::from_utf8(reply.bytes)
}

fn read_command(file: &str) -> Command {
    Command::Read { file: file.to_owned(), from: ReadFrom::Primary }
}

impl Cluster {
    /// Writes text or bytes, and waits for the acknowledgement.
    ///
    /// # Errors
    /// [`ErrorKind::Unavailable`] if the write had no effect, and [`ErrorKind::OutcomeUnknown`] if it may have.
    pub fn write(&mut self, file: &str, contents: impl AsRef<[u8]>) -> Result<(), Error> {
        let request = self.start_write(file, contents)?;
        self.wait(&request)
    }

    /// Reads a file as text.
    ///
    /// # Errors
    /// If the client gets no value, or a wrong one. The [`ErrorKind`] says which, and [`Error::values`] has what it got.
    pub fn read(&mut self, file: &str) -> Result<String, Error> {
        let request = self.start_read(file)?;
        self.wait(&request)
    }

    /// Like [`Self::read`], for any bytes.
    pub fn read_bytes(&mut self, file: &str) -> Result<Vec<u8>, Error> {
        let request = self.start_read_bytes(file)?;
        self.wait(&request)
    }

    /// Reads text from one server. Unlike [`Self::read`], it accepts a stale value.
    pub fn read_from(&mut self, server: &str, file: &str) -> Result<String, Error> {
        let request = self.start_read_from(server, file)?;
        self.wait(&request)
    }

    /// Deletes a file, and waits for the acknowledgement.
    pub fn delete(&mut self, file: &str) -> Result<(), Error> {
        let request = self.start_delete(file)?;
        self.wait(&request)
    }

    /// Starts a write. No time passes.
    pub fn start_write(&mut self, file: &str, contents: impl AsRef<[u8]>) -> Result<Request<()>, Error> {
        let content = Content::new(contents.as_ref());
        let write = Command::Write { file: file.to_owned(), content, placement: Placement::EveryServer };
        self.start_request(vec![write], |_| Ok(()))
    }

    /// Starts a read of text.
    pub fn start_read(&mut self, file: &str) -> Result<Request<String>, Error> {
        self.start_request(vec![read_command(file)], text)
    }

    /// Starts a read of text from one server.
    pub fn start_read_from(&mut self, server: &str, file: &str) -> Result<Request<String>, Error> {
        let entry = format!("read = {{ file = {}, from = {} }}", toml_string(file), toml_string(server));
        self.start_commands(self.parse_entry(&entry)?)
    }

    /// Starts a read of bytes.
    pub fn start_read_bytes(&mut self, file: &str) -> Result<Request<Vec<u8>>, Error> {
        self.start_request(vec![read_command(file)], |reply| Ok(reply.bytes))
    }

    /// Starts a deletion.
    pub fn start_delete(&mut self, file: &str) -> Result<Request<()>, Error> {
        self.start_request(vec![Command::Delete { file: file.to_owned() }], |_| Ok(()))
    }

    /// Starts any request that [`Self::apply`] takes, such as a read by another client. Its answer is the text that it
    /// read, which is empty for a write.
    pub fn start(&mut self, command: &str) -> Result<Request<String>, Error> {
        self.start_commands(self.parse_line(command)?)
    }

    /// Like [`Self::start`], for a command that the JavaScript interface has parsed.
    #[doc(hidden)]
    pub fn start_commands(&mut self, commands: Vec<Command>) -> Result<Request<String>, Error> {
        self.start_request(commands, text)
    }

    /// Runs until a started request has its answer, and returns that.
    pub fn wait<T>(&mut self, request: &Request<T>) -> Result<T, Error> {
        self.collect_answers();
        while let Some(open) = self.open_requests.iter().find(|open| Arc::ptr_eq(&open.answer, &request.answer)) {
            self.step(open.deadline)?;
        }
        let foreign = || self.error(ErrorKind::Invalid, "another cluster started this request; wait for it there");
        let reply = request.answer.get().ok_or_else(foreign)?.clone()?;
        (request.decode)(reply).map_err(|cause| {
            let error = self.error(ErrorKind::Invalid, "the file is not UTF-8 text; read it as bytes");
            error.with_values(vec![cause.into_bytes()])
        })
    }

    pub(super) fn start_request<T>(&mut self, commands: Vec<Command>, decode: Decode<T>) -> Result<Request<T>, Error> {
        const NO_REQUEST: &str = "only a client's request can be started; use apply for other commands";
        if !commands.iter().all(is_request) {
            return Err(self.error(ErrorKind::Invalid, NO_REQUEST));
        }
        if self.open_requests.len() >= OPEN_REQUESTS_LIMIT {
            let reason = format!("at most {OPEN_REQUESTS_LIMIT} requests can be open at once; wait for one first");
            return Err(self.error(ErrorKind::Limit, reason));
        }
        let commands: Vec<Command> = commands.into_iter().map(|command| self.with_default_placement(command)).collect();
        let is_via = commands.iter().any(|command| matches!(command, Command::ByClient { via: Some(_), .. }));
        let earlier_events = self.session.events().len();
        let started = self.execute(commands)?;
        let operation = self.session.events().skip(earlier_events).iter().find_map(|event| match event.kind {
            EventKind::OperationStarted { operation: id, kind, file, .. } if Some(id) == started => {
                Some(Operation { id, kind, file, is_via })
            }
            _ => None,
        });
        let operation = operation.ok_or_else(|| self.error(ErrorKind::Invalid, NO_REQUEST))?;
        let answer = Arc::default();
        let command_index = self.session.commands().len() - 1;
        self.open_requests.push(OpenRequest {
            operation,
            answer: Arc::clone(&answer),
            deadline: self.session.now() + self.longest_request(),
            command: self.session.commands()[command_index].clone(),
            command_index,
        });
        self.collect_answers();
        Ok(Request { answer, decode })
    }

    fn with_default_placement(&self, mut command: Command) -> Command {
        if let Command::Write { placement, .. }
        | Command::ByClient { request: FileRequest::Write { placement, .. }, .. }
        | Command::WithOptions { request: FileRequest::Write { placement, .. }, .. } = &mut command
            && *placement == Placement::EveryServer
        {
            *placement = self.placement;
        }
        command
    }

    /// An edit can be a read and then a write, and a client notices each timeout a little late.
    fn longest_request(&self) -> Span {
        let timeouts = self.session.settings().clients.iter().map(|client| client.time_out.as_micros());
        Span::from_micros(3 * timeouts.max().unwrap_or(0)) + Span::from_millis(1_000)
    }

    pub(super) fn collect_answers(&mut self) {
        for open in &self.open_requests {
            if let Some(answer) = self.answer_to(open) {
                open.answer.get_or_init(|| answer.map_err(|error| self.with_replay(error)));
            }
        }
        self.open_requests.retain(|open| open.answer.get().is_none());
    }

    fn answer_to(&self, open: &OpenRequest) -> Option<Answer> {
        let outcome = self.session.world().outcome_of(open.operation.id);
        if outcome.is_none() && self.session.now() < open.deadline {
            return None;
        }
        if self.session.commands().get(open.command_index) != Some(&open.command) {
            return Some(Err(Error::new(ErrorKind::Invalid, "a command in the session's past discarded this request")));
        }
        Some(match outcome {
            Some(outcome) => open.operation.result(&self.session, outcome),
            None => Err(Error::new(ErrorKind::Limit, FORGOTTEN)),
        })
    }
}

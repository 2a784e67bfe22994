//! Probes a settled world incrementally: a client tries to read and write, and each service gets its verdict.
//!
//! After a fault, a client with intact links reads the files, calls each service, and writes one file of each replica
//! group. In an empty cluster it writes a new file. If this client fails, the report says that the fault harms all
//! clients. A client that has not used a file yet must first ask the coordinator where it is, and that can fail too.
//!
//! A client with a cut link is tested separately, and its harm is reported under its name, as in `for C1`. So is a
//! client that uses its nearest server, as clients do with several primaries, or in zones without a leader. With
//! several primaries, clients write every file that they read.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::client::{ClientSettings, ReadTarget};
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{Content, FileId, GroupId, OperationId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, MAIN_GROUP, Placement, ReadFrom, World};

use super::clients::ProbeClient;
use super::probe::{Aftermath, ProbedFile, Subjects, losses};
use super::reason::{self, Reason};
use crate::analysis::experiment::settling::STEPS_PER_SLICE;
use crate::session::patience::{client_timeout, client_timeout_limit};

/// The number of concurrent reads.
const BATCH_SIZE: usize = 20;
/// How long to wait for answers beyond the client's timeout.
const GRACE: Span = Span::from_millis(200);
/// The number of attempts for a client that does not retry by itself.
const ATTEMPTS: usize = 3;
/// The number of attempts that must fit into a client's timeout for it to find the right server: one to the server it
/// knows, and one to each of three coordinator nodes.
const ROUNDS: u64 = 4;
/// The file to write if the world has none.
pub(super) const NEW_FILE: &str = "a new file";
const SITES_LACK_A_WRITE: &str = "an acknowledged write is on no site that clients can reach, so reads miss it";

/// The next batch of requests.
#[derive(Clone, Copy, Debug)]
enum NextRequests {
    /// The reads, starting at this index in `readable`.
    Read(usize),
    Write,
    Services,
    Nothing,
}

/// Finds out which files of a settled world are lost, and which files and services one client can't use.
#[derive(Clone, Debug)]
pub(crate) struct Examination {
    prober: ProbeClient,
    subjects: Arc<Subjects>,
    /// The files that are neither lost nor deleted.
    readable: Vec<ProbedFile>,
    /// The files of each [`ProbedFile::write_path`], of which one is written.
    groups: BTreeMap<(GroupId, Option<FileId>), Vec<ProbedFile>>,
    next: NextRequests,
    /// The batch in progress, and its kind.
    batch: Option<(NextRequests, Batch)>,
    outcome: Aftermath,
}

impl Examination {
    pub(crate) fn new(world: &World, subjects: &Arc<Subjects>, prober: ProbeClient) -> Self {
        let mut outcome = Aftermath { lost: losses(world), ..Aftermath::default() };
        // A site answers with what it has, so no read would fail. One that does fail replaces this reason.
        let is_out_of_reach = |subject: &&ProbedFile| {
            world.group_of(subject.file).is_some_and(|group| world.description(group).has(Property::AnswersLocally))
                && world.ledger_reason(subject.file).0 == Verdict::Unavailable
        };
        for subject in subjects.files.iter().filter(is_out_of_reach) {
            outcome.unreadable.insert(subject.name.clone(), Reason::by_faults(SITES_LACK_A_WRITE.to_owned()));
        }
        let is_left = |subject: &&ProbedFile| {
            !outcome.lost.contains_key(&subject.name) && world.ledger_reason(subject.file).0 != Verdict::Deleted
        };
        let readable = subjects.files.iter().filter(is_left).cloned().collect();
        let subjects = Arc::clone(subjects);
        Self { prober, subjects, readable, groups: BTreeMap::new(), next: NextRequests::Read(0), batch: None, outcome }
    }

    /// Does one small unit of work. Returns the result once everything has been tried.
    pub(crate) fn step(&mut self, world: &mut World) -> Option<Aftermath> {
        if let Some((what, batch)) = &mut self.batch {
            let what = *what;
            let failed = batch.step(world, &self.prober)?;
            self.batch = None;
            self.record_failures(world, what, failed);
            return None;
        }
        let what = self.next;
        let (requests, attempts) = match what {
            NextRequests::Read(from) if from < self.readable.len() => {
                let until = self.readable.len().min(from + BATCH_SIZE);
                self.next = NextRequests::Read(until);
                (self.reads(world, from..until), self.attempts_to_read(world))
            }
            // A write would bring back a lost file that a service reads.
            NextRequests::Read(_) => {
                self.next = NextRequests::Services;
                return None;
            }
            NextRequests::Write => {
                self.next = NextRequests::Nothing;
                (self.writes(world), ATTEMPTS)
            }
            NextRequests::Services => {
                self.next = NextRequests::Write;
                self.outcome.services = world.settled_service_troubles(self.prober.client);
                return None;
            }
            NextRequests::Nothing => return Some(std::mem::take(&mut self.outcome)),
        };
        self.batch = Some((what, Batch { requests, attempts, round: None, failed: Vec::new() }));
        None
    }

    fn reads(&self, world: &World, range: core::ops::Range<usize>) -> Vec<(String, Command)> {
        let from = match self.prober.settings(world).map(|client| client.read_from) {
            Some(ReadTarget::Any) => ReadFrom::Any,
            Some(ReadTarget::Nearest) => ReadFrom::Nearest,
            Some(ReadTarget::Primary) | None => ReadFrom::Primary,
        };
        let command = |subject: &ProbedFile| (subject.name.clone(), Command::Read { file: subject.name.clone(), from });
        self.readable[range].iter().map(command).collect()
    }

    /// The number of attempts for reads. A client retries them until it times out, so one is enough if its
    /// timeout is long enough. If it still gets no answer, it is stuck on a node that is gone.
    fn attempts_to_read(&self, world: &World) -> usize {
        let client: ClientSettings = self.prober.settings(world).cloned().unwrap_or_default();
        let needed_us = client.attempt_time_out.as_micros().saturating_mul(ROUNDS);
        if client.time_out.as_micros() >= needed_us { 1 } else { ATTEMPTS }
    }

    /// One write per path. If there are no files or services, it writes a new file.
    fn writes(&mut self, world: &World) -> Vec<(String, Command)> {
        for subject in &self.subjects.files {
            self.groups.entry(subject.write_path(world)).or_default().push(subject.clone());
        }
        if self.groups.is_empty() && self.subjects.services.is_empty() {
            self.groups.insert((MAIN_GROUP, None), Vec::new());
        }
        let write = |name: &str| {
            let content = Content::new(b"Can this be written?\n");
            Command::Write { file: name.to_owned(), content, placement: Placement::EveryServer }
        };
        self.groups.values().map(|files| (first(files).to_owned(), write(first(files)))).collect()
    }

    /// Records the failures of a batch.
    fn record_failures(&mut self, world: &World, what: NextRequests, failed: Vec<(String, Reason)>) {
        match what {
            NextRequests::Read(_) => {
                for (name, reason) in failed {
                    let file = self.readable.iter().find(|subject| subject.name == name);
                    let offline = file.and_then(|subject| reason::offline_reason(world, subject.file));
                    self.outcome.unreadable.insert(name, offline.map_or(reason, Reason::by_faults));
                }
            }
            NextRequests::Write => {
                let failed: BTreeMap<String, Reason> = failed.into_iter().collect();
                for files in self.groups.values() {
                    let Some(reason) = failed.get(first(files)) else { continue };
                    for subject in files {
                        // A server that answers by itself takes a write whatever it lacks.
                        let is_local = world.description(subject.write_path(world).0).has(Property::AnswersLocally);
                        let offline = if is_local { None } else { reason::offline_reason(world, subject.file) };
                        let offline = offline.or_else(|| reason::missing_quorum_reason(world, subject.file));
                        self.outcome
                            .unwritable
                            .insert(subject.name.clone(), offline.map_or_else(|| reason.clone(), Reason::by_faults));
                    }
                    if files.is_empty() {
                        self.outcome.unwritable.insert(NEW_FILE.to_owned(), reason.clone());
                    }
                }
            }
            NextRequests::Services | NextRequests::Nothing => {}
        }
    }
}

/// The name of the file that represents its group.
fn first(files: &[ProbedFile]) -> &str {
    files.first().map_or(NEW_FILE, |subject| &subject.name)
}

/// A batch of concurrent requests. Failed ones are retried.
#[derive(Clone, Debug)]
struct Batch {
    requests: Vec<(String, Command)>,
    /// The remaining attempts.
    attempts: usize,
    round: Option<Round>,
    /// The requests that failed in every round so far, each with its first reason.
    failed: Vec<(String, Reason)>,
}

/// One attempt at a batch that is still in progress.
#[derive(Clone, Debug)]
struct Round {
    open: BTreeMap<OperationId, String>,
    failed: Vec<(String, Reason)>,
    until: Time,
}

impl Batch {
    /// Does one small unit of work. When finished, returns the requests that failed in every round.
    fn step(&mut self, world: &mut World, prober: &ProbeClient) -> Option<Vec<(String, Reason)>> {
        let Some(round) = &mut self.round else {
            if self.attempts == 0 || self.requests.is_empty() {
                return Some(std::mem::take(&mut self.failed));
            }
            self.attempts -= 1;
            self.round = Some(Round::begin(world, &self.requests, prober));
            return None;
        };
        if round.step(world)
            && let Some(round) = self.round.take()
        {
            // Keep the first reason. Later failures follow from it, since the client forgets which server to ask.
            let first = |(name, reason): (String, Reason)| {
                self.failed.iter().find(|(other, _)| *other == name).cloned().unwrap_or((name, reason))
            };
            self.failed = round.end().into_iter().map(first).collect();
            self.requests.retain(|(name, _)| self.failed.iter().any(|(other, _)| other == name));
        }
        None
    }
}

impl Round {
    fn begin(world: &mut World, requests: &[(String, Command)], prober: &ProbeClient) -> Self {
        let mut open = BTreeMap::new();
        let mut failed = Vec::new();
        for (name, command) in requests {
            match world.apply_as(prober.client, command.clone()) {
                Ok(operation) => open.extend(operation.map(|operation| (operation, name.clone()))),
                Err(error) => failed.push((name.clone(), Reason::by_faults(error.to_string()))),
            }
        }
        world.drop_events();
        let grace = world.settings().timing().stretch(GRACE);
        let until = world.now() + client_timeout(prober.settings(world)).min(client_timeout_limit(world)) + grace;
        Self { open, failed, until }
    }

    /// Advances a little. Returns whether all requests have ended or timed out.
    fn step(&mut self, world: &mut World) -> bool {
        for _ in 0..STEPS_PER_SLICE {
            if world.now() >= self.until || self.open.is_empty() || world.next_at().is_none() {
                return true;
            }
            world.step();
            for event in world.take_events() {
                let Some((operation, failure)) = reason::ended_operation(world, &event.kind) else { continue };
                if let (Some(name), Some(failure)) = (self.open.remove(&operation), failure) {
                    self.failed.push((name, failure));
                }
            }
        }
        false
    }

    /// The failed requests, including those that are still pending.
    fn end(self) -> Vec<(String, Reason)> {
        let mut failed = self.failed;
        failed.extend(self.open.into_values().map(|name| (name, Reason::by_faults(reason::NO_ANSWER.to_owned()))));
        failed
    }
}

//! What a client finds in a settled world: it tries to read, to write and to call services, a little at a time.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::client::{ClientSettings, ReadTarget};
use replicarium_engine::sim::{Content, GroupId, OperationId, Span, Time};
use replicarium_engine::world::{Command, MAIN_GROUP, Placement, ReadFrom, World};

use super::asker::Asker;
use super::probe::{Aftermath, STEPS_AT_ONCE, Subject, Subjects, losses};
use super::reason;
use crate::session::patience::{patience, patience_limit};

/// How many reads are asked for at once.
const AT_ONCE: usize = 20;
/// How much longer than a client's patience its answers are waited for.
const GRACE: Span = Span::from_millis(200);
/// How often a client that got no answer tries again, unless it does so by itself.
const ATTEMPTS: usize = 3;
/// How often a client must have the time to ask for something again, so that it finds who serves it: it asks the server it
/// knows, and then each of three nodes of the coordinator.
const ROUNDS: u64 = 4;
/// The name of the file that is written where there is none to write.
const NEW_FILE: &str = "a new file";

/// What is asked for next.
#[derive(Clone, Copy, Debug)]
enum Next {
    /// The reads from this place on among the files that can be read.
    Read(usize),
    Write,
    Call,
    Nothing,
}

/// A settled world that is being judged: what of the subjects is lost, and what of the others one client can't read or
/// write, or gets no answer from.
#[derive(Clone, Debug)]
pub(crate) struct Examination {
    asker: Asker,
    subjects: Arc<Subjects>,
    /// The files that are not lost.
    readable: Vec<Subject>,
    /// The files of each group, of which one is written.
    groups: BTreeMap<GroupId, Vec<Subject>>,
    next: Next,
    /// What is being asked for, and what that was.
    asking: Option<(Next, Asking)>,
    outcome: Aftermath,
}

impl Examination {
    pub(crate) fn new(world: &World, subjects: &Arc<Subjects>, asker: Asker) -> Self {
        let outcome = Aftermath { lost: losses(world), ..Aftermath::default() };
        let is_left = |subject: &&Subject| !outcome.lost.contains_key(&subject.name);
        let readable = subjects.files.iter().filter(is_left).cloned().collect();
        let subjects = Arc::clone(subjects);
        Self { asker, subjects, readable, groups: BTreeMap::new(), next: Next::Read(0), asking: None, outcome }
    }

    /// Goes on by as little as can be done at once; what was found, once all was tried.
    pub(crate) fn step(&mut self, world: &mut World) -> Option<Aftermath> {
        if let Some((what, asking)) = &mut self.asking {
            let (what, failed) = (*what, asking.step(world, &self.asker)?);
            self.asking = None;
            self.take(world, what, failed);
            return None;
        }
        let what = self.next;
        let (asked, attempts) = match what {
            Next::Read(from) if from < self.readable.len() => {
                let until = self.readable.len().min(from + AT_ONCE);
                self.next = Next::Read(until);
                (self.reads(world, from..until), self.attempts_to_read(world))
            }
            Next::Read(_) => {
                self.next = Next::Write;
                return None;
            }
            Next::Write => {
                self.next = Next::Call;
                (self.writes(world), ATTEMPTS)
            }
            Next::Call => {
                self.next = Next::Nothing;
                let call = |name: &String| (name.clone(), Command::Call { service: name.clone() });
                (self.subjects.services.iter().map(call).collect(), self.attempts_to_read(world))
            }
            Next::Nothing => return Some(std::mem::take(&mut self.outcome)),
        };
        self.asking = Some((what, Asking { asked, attempts, round: None, failed: Vec::new() }));
        None
    }

    fn reads(&self, world: &World, range: core::ops::Range<usize>) -> Vec<(String, Command)> {
        let from = match self.asker.settings(world).map(|client| client.read_from) {
            Some(ReadTarget::Any) => ReadFrom::Any,
            Some(ReadTarget::Nearest) => ReadFrom::Nearest,
            Some(ReadTarget::Primary) | None => ReadFrom::Primary,
        };
        let command = |subject: &Subject| (subject.name.clone(), Command::Read { file: subject.name.clone(), from });
        self.readable[range].iter().map(command).collect()
    }

    /// How often reads and calls are asked for. A client repeats them until its time is out, so that once is enough where it
    /// has time to; if it gets no answer all the same, it stays with a node or a server that is gone.
    fn attempts_to_read(&self, world: &World) -> usize {
        let client: ClientSettings = self.asker.settings(world).cloned().unwrap_or_default();
        let needed_us = client.attempt_time_out.as_micros().saturating_mul(ROUNDS);
        if client.time_out.as_micros() >= needed_us { 1 } else { ATTEMPTS }
    }

    /// One write to each group: what holds for one of its files holds for all, since they share a primary. Where there is
    /// nothing at all to ask for, a new file is written.
    fn writes(&mut self, world: &World) -> Vec<(String, Command)> {
        for subject in &self.subjects.files {
            let group = world.group_of(subject.file).unwrap_or(MAIN_GROUP);
            self.groups.entry(group).or_default().push(subject.clone());
        }
        if self.groups.is_empty() && self.subjects.services.is_empty() {
            self.groups.insert(MAIN_GROUP, Vec::new());
        }
        let write = |name: &str| {
            let content = Content::new(b"Can this be written?\n");
            Command::Write { file: name.to_owned(), content, placement: Placement::EveryServer }
        };
        self.groups.values().map(|files| (first(files).to_owned(), write(first(files)))).collect()
    }

    /// Takes in what failed of that which was asked for.
    fn take(&mut self, world: &World, what: Next, failed: Vec<(String, String)>) {
        match what {
            Next::Read(_) => {
                for (name, reason) in failed {
                    let file = self.readable.iter().find(|subject| subject.name == name);
                    let offline = file.and_then(|subject| reason::of_offline_file(world, subject.file));
                    self.outcome.unreadable.insert(name, offline.unwrap_or(reason));
                }
            }
            Next::Write => {
                let failed: BTreeMap<String, String> = failed.into_iter().collect();
                for files in self.groups.values() {
                    let Some(reason) = failed.get(first(files)) else { continue };
                    for subject in files {
                        let offline = reason::of_offline_file(world, subject.file);
                        self.outcome.unwritable.insert(subject.name.clone(), offline.unwrap_or_else(|| reason.clone()));
                    }
                    self.outcome.unwritable.extend(files.is_empty().then(|| (NEW_FILE.to_owned(), reason.clone())));
                }
            }
            Next::Call => {
                for (name, reason) in failed {
                    let reason = reason::of_stopped_service(world, &name).unwrap_or(reason);
                    self.outcome.unserved.insert(name, reason);
                }
            }
            Next::Nothing => {}
        }
    }
}

/// The name of the file that is written for all of a group.
fn first(files: &[Subject]) -> &str {
    files.first().map_or(NEW_FILE, |subject| &subject.name)
}

/// Something that a client asks for all at once, and again for what failed.
#[derive(Clone, Debug)]
struct Asking {
    asked: Vec<(String, Command)>,
    /// How often it may still ask.
    attempts: usize,
    round: Option<Round>,
    /// What failed in every round so far, each with its first reason.
    failed: Vec<(String, String)>,
}

/// What was asked for once, and has not ended yet.
#[derive(Clone, Debug)]
struct Round {
    open: BTreeMap<OperationId, String>,
    failed: Vec<(String, String)>,
    until: Time,
}

impl Asking {
    /// Goes on by as little as can be done at once; what failed each time, once it is known.
    fn step(&mut self, world: &mut World, asker: &Asker) -> Option<Vec<(String, String)>> {
        let Some(round) = &mut self.round else {
            if self.attempts == 0 || self.asked.is_empty() {
                return Some(std::mem::take(&mut self.failed));
            }
            self.attempts -= 1;
            self.round = Some(Round::begin(world, &self.asked, asker));
            return None;
        };
        if round.step(world)
            && let Some(round) = self.round.take()
        {
            // The first failure is the cause of the later ones, after which the client has forgotten whom to ask.
            let first = |(name, reason): (String, String)| {
                self.failed.iter().find(|(other, _)| *other == name).cloned().unwrap_or((name, reason))
            };
            self.failed = round.end().into_iter().map(first).collect();
            self.asked.retain(|(name, _)| self.failed.iter().any(|(other, _)| other == name));
        }
        None
    }
}

impl Round {
    fn begin(world: &mut World, asked: &[(String, Command)], asker: &Asker) -> Self {
        let (mut open, mut failed) = (BTreeMap::new(), Vec::new());
        for (name, command) in asked {
            match world.apply_as(asker.client, command.clone()) {
                Ok(operation) => open.extend(operation.map(|operation| (operation, name.clone()))),
                Err(_) => failed.push((name.clone(), reason::NO_SUCH_FILE.to_owned())),
            }
        }
        world.drop_events();
        let grace = world.settings().timing().stretch(GRACE);
        let until = world.now() + patience(asker.settings(world)).min(patience_limit(world)) + grace;
        Self { open, failed, until }
    }

    /// Lets a little happen; whether all has ended, or is no longer waited for.
    fn step(&mut self, world: &mut World) -> bool {
        for _ in 0..STEPS_AT_ONCE {
            if world.now() >= self.until || self.open.is_empty() || world.next_at().is_none() {
                return true;
            }
            world.step();
            for event in world.take_events() {
                let Some((operation, failure)) = reason::of_ending(world, &event.kind) else { continue };
                if let (Some(name), Some(failure)) = (self.open.remove(&operation), failure) {
                    self.failed.push((name, failure));
                }
            }
        }
        false
    }

    /// What failed; what has not ended did.
    fn end(self) -> Vec<(String, String)> {
        let mut failed = self.failed;
        failed.extend(self.open.into_values().map(|name| (name, reason::NO_ANSWER.to_owned())));
        failed
    }
}

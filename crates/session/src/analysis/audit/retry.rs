//! A case in which one attempt of a write is delayed until after its retry, and the next write, were acknowledged.
//! Without an idempotency key, a server can't tell that attempt from a new write.

use std::ops::ControlFlow;

use replicarium_engine::sim::{ClientId, FileId, LinkQuality, NodeId, Span};
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom, World};

use super::fault::{DELAY_FACTOR, Fault, Topology, delaying};
use super::harmed::{Harmed, Harms};
use super::in_flight::WritesInFlight;
use super::reason::Reason;
use super::report::Harm;
use crate::analysis::experiment::settling::settling_limit;
use crate::analysis::experiment::{Action, Awaited, NOTES, Request, Trial, Write};
use crate::session::patience::client_timeout_limit;

const RETRIED: &str =
    "the client retries without an idempotency key, and the delayed attempt then overwrites its next write";

/// How much each round slows the client's links. The delay has to outlast two writes, whatever the links' latency is.
const SLOW_FACTORS: [u16; 4] = [DELAY_FACTOR, 40, 200, 1_000];
/// The most clients that are tried.
const CLIENTS_LIMIT: usize = 3;

/// A fault for each client that retries its writes without an idempotency key.
pub(super) fn faults(world: &World) -> Vec<Fault> {
    let clients = world.clients().zip(&world.settings().clients);
    let retrying = clients.filter(|(_, settings)| settings.attempts > 1 && !settings.with_key);
    retrying.take(CLIENTS_LIMIT).map(|(client, _)| Fault::DelayedRequest { client }).collect()
}

/// The limit of these cases, if a server could take some client's retry for a new write.
pub(super) fn limit(world: &World) -> Option<String> {
    let has_leader = world.settings().policy.description().has_leader();
    let can_repeat =
        world.settings().clients.iter().any(|client| client.attempts > 1 && !(client.with_key && has_leader));
    can_repeat.then(|| {
        format!(
            "The audit delays the requests of at most {CLIENTS_LIMIT} clients without an idempotency key, for a limited \
             time. It does not test other late retries."
        )
    })
}

#[derive(Clone, Debug)]
pub(super) struct RetryCase {
    trial: Trial,
    client: ClientId,
    attempt_timeout: Span,
    files: Vec<String>,
    round: usize,
    stage: Stage,
}

#[derive(Clone, Debug)]
enum Stage {
    Start,
    Writing,
    /// The delayed attempts arrive. These files had both their writes acknowledged, and were intact until then.
    Delivering(Vec<FileId>),
}

impl RetryCase {
    pub fn new(world: &World, client: ClientId, files: Vec<String>) -> Option<Self> {
        let (_, settings) = world.clients().zip(&world.settings().clients).find(|(id, _)| *id == client)?;
        let attempt_timeout = settings.attempt_time_out.min(client_timeout_limit(world));
        Some(Self {
            trial: Trial::new(world, Vec::new()),
            client,
            attempt_timeout,
            files,
            round: 0,
            stage: Stage::Start,
        })
    }

    /// Does one small unit of work. It breaks with the undone writes, and how to replay them.
    pub fn step(&mut self, topology: &Topology) -> ControlFlow<Option<(WritesInFlight, Harms)>> {
        if !self.trial.step() {
            return ControlFlow::Continue(());
        }
        self.stage = match &self.stage {
            Stage::Start => {
                let Some(factor) = SLOW_FACTORS.get(self.round) else { return ControlFlow::Break(None) };
                self.round += 1;
                self.write_twice(topology, *factor);
                Stage::Writing
            }
            Stage::Writing => {
                self.deliver_and_read();
                Stage::Delivering(self.intact_files())
            }
            Stage::Delivering(files) => {
                let world = &self.trial.world;
                let undone = files.iter().filter(|file| lacks_a_write(world, **file));
                let harm = |file: &FileId| {
                    (Harmed::new(Harm::LosesData, None, world.file_name(*file)), Reason::by_writes(RETRIED.to_owned()))
                };
                let harms: Harms = undone.map(harm).collect();
                if !harms.is_empty() {
                    return ControlFlow::Break(Some((WritesInFlight::after_fault(&self.trial), harms)));
                }
                Stage::Start
            }
        };
        ControlFlow::Continue(())
    }

    /// The links recover before the client retries, so only the first attempt of the first write is delayed.
    fn write_twice(&mut self, topology: &Topology, slow_factor: u16) {
        let client = self.client;
        let set_links = |quality| Action::Apply(topology.set_links_from(client, quality), String::new());
        let writes = |content: &'static [u8]| {
            let placement = Placement::EveryServer;
            self.files.iter().map(move |file| {
                Action::Write(Request { file: Some(file.clone()), placement, content, client, via: None })
            })
        };
        let responses = Action::Await(Awaited::Responses(self.files.len()), client_timeout_limit(&self.trial.world));
        let before_retry = Span::from_micros(self.attempt_timeout.as_micros() / 2);
        self.trial.then([set_links(delaying(slow_factor))]);
        self.trial.then(writes(NOTES[0]));
        self.trial.then([Action::Wait(before_retry), set_links(LinkQuality::default()), responses.clone()]);
        self.trial.then(writes(NOTES[1]));
        self.trial.then([responses]);
    }

    /// The reads show the result in a replay.
    fn deliver_and_read(&mut self) {
        let world = &self.trial.world;
        let requests = world.messages().into_iter().filter(|message| message.from == NodeId::Client(self.client));
        let last_arrival = requests.map(|message| message.arrives).fold(world.now(), Ord::max);
        let wait = last_arrival.since(world.now()).min(settling_limit(world));
        let read = |file: &String| {
            let request = FileRequest::Read { file: file.clone(), from: ReadFrom::Primary };
            Command::ByClient { client: self.client, via: None, request }
        };
        let reads = Action::Apply(self.files.iter().map(read).collect(), String::new());
        self.trial.then([Action::Wait(wait), Action::Settle, reads]);
    }

    /// The files that have lost nothing so far, and whose two writes of this round were both acknowledged.
    fn intact_files(&self) -> Vec<FileId> {
        let count = self.files.len();
        let writes = &self.trial.writes;
        let (first, second) = writes[writes.len() - 2 * count..].split_at(count);
        let acknowledged_file = |write: &Write| write.acknowledged.and(write.sent).map(|(_, file)| file);
        let files = first
            .iter()
            .zip(second)
            .filter_map(|(first, second)| acknowledged_file(first).and(acknowledged_file(second)));
        files.filter(|file| !lacks_a_write(&self.trial.world, *file)).collect()
    }
}

/// A log keeps an undone write, so the ledger doesn't call it lost. Clients can't read it either way.
fn lacks_a_write(world: &World, file: FileId) -> bool {
    world.undone_write(file).is_some() || world.lost_write(file).is_some()
}

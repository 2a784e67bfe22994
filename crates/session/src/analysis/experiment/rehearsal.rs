//! A load, and its run without any fault. The simulation is deterministic, so each trial meets the same moments.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{ClientId, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Placement, World};

use super::files::is_lost;
use super::trial::{Action, Awaited, Request, Trial, Write};
use crate::session::patience::{client_timeout, client_timeout_limit};

/// What experiments and searches write. All have the same size, so removing one write doesn't change the timing of the
/// others.
pub(crate) const NOTES: [&[u8; 11]; 8] = [
    b"Buy coffee\n",
    b"Call Maria\n",
    b"Pay Ann $5\n",
    b"Fix a lamp\n",
    b"Book a cab\n",
    b"Wash socks\n",
    b"Bake bread\n",
    b"Post a box\n",
];

/// Each file is written twice, because the first write may be on its way to the other servers when it is acknowledged,
/// while the second still waits behind it.
const CONTENTS: [&[u8]; 2] = [NOTES[0], NOTES[1]];

/// What the clients do until a failure strikes.
#[derive(Clone, Debug)]
pub(crate) struct Load {
    pub warm_up: Vec<Action>,
    /// The writes under test, which start together.
    pub writes: Vec<Request>,
    /// How long they may take.
    pub patience: Span,
    /// Whether the clients keep writing during the failure. Otherwise only a write that is acknowledged before every
    /// disk has it can show more than an idle cluster does.
    pub is_steady: bool,
}

impl Load {
    /// Two writes to each of these files.
    pub(crate) fn from_files(world: &World, files: &[String], client: ClientId) -> Self {
        let placement = Placement::EveryServer;
        let of_file = |file: &String| {
            CONTENTS.map(|content| Request { file: Some(file.clone()), placement, content, client, via: None })
        };
        let timeout = client_timeout(world.settings().clients.get(usize::from(client.0).wrapping_sub(1)));
        let writes = files.iter().flat_map(of_file).collect();
        let patience = timeout.min(client_timeout_limit(world));
        Self { warm_up: Vec::new(), writes, patience, is_steady: false }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Rehearsal {
    pub(super) load: Load,
    /// The run up to the writes under test.
    pub(super) start: Trial,
    /// The whole run, once the warm-up is over.
    run: Option<Trial>,
    /// For each write under test, the servers that should have it. None until the writes have ended.
    holders: Option<Vec<Vec<ServerId>>>,
}

impl Rehearsal {
    pub(crate) fn new(world: &World, load: Load) -> Self {
        Self { start: Trial::new(world, load.warm_up.clone()), load, run: None, holders: None }
    }

    /// Does one small unit of work, and returns whether the rehearsal is over.
    pub(crate) fn step(&mut self) -> bool {
        let first = self.start.writes.len();
        let Some(run) = &mut self.run else {
            if self.start.step() {
                let writes = self.load.writes.iter().cloned().map(Action::Write);
                let responses = Action::Await(Awaited::Responses(self.load.writes.len()), self.load.patience);
                self.run.insert(self.start.clone()).then(writes.chain([responses]));
            }
            return false;
        };
        let has_ended = run.step();
        if !has_ended || self.holders.is_some() {
            return has_ended && !self.restart_without_conflicts();
        }
        let holders = |write: &Write| {
            let copies = write.sent.into_iter().flat_map(|(_, file)| run.world.ledger_row(file).copies);
            copies.map(|(server, _)| server).collect()
        };
        self.holders = Some(run.writes[first..].iter().map(holders).collect());
        // A write may be lost even without a fault.
        let may_lose = !self.load.is_steady && self.writes().any(|(_, write, holders)| self.is_exposed(write, holders));
        if may_lose && let Some(run) = &mut self.run {
            run.then([Action::Settle]);
        }
        false
    }

    /// Under last writer wins, two concurrent writes lose one without any fault, which would hide what a fault loses.
    /// Such a file gets only its first write. Returns whether the rehearsal starts again.
    fn restart_without_conflicts(&mut self) -> bool {
        let is_conflict = |request: &&Request| {
            request.content == CONTENTS[1] && request.file.as_deref().is_some_and(|file| self.loses(file))
        };
        let writes: Vec<Request> = self.load.writes.iter().filter(|request| !is_conflict(request)).cloned().collect();
        let restarts = !self.load.is_steady && writes.len() < self.load.writes.len();
        if restarts {
            self.load.writes = writes;
            self.run = None;
            self.holders = None;
        }
        restarts
    }

    pub(crate) fn run(&self) -> &Trial {
        self.run.as_ref().unwrap_or(&self.start)
    }

    /// Each write under test, with its request and the servers that should have it.
    pub(crate) fn writes(&self) -> impl Iterator<Item = (&Request, &Write, &[ServerId])> {
        let writes = self.load.writes.iter().zip(self.run().writes.iter().skip(self.start.writes.len()));
        writes.zip(self.holders.iter().flatten()).map(|((request, write), holders)| (request, write, &holders[..]))
    }

    /// Whether a write was acknowledged before every disk had it for good.
    pub(super) fn is_exposed(&self, write: &Write, holders: &[ServerId]) -> bool {
        let is_synced = !self.start.world.policy().defers_syncs();
        write.answered.is_some() && !(is_synced && holders.iter().all(|holder| write.stored.contains(holder)))
    }

    /// Whether a file loses a write even without a fault.
    pub(crate) fn loses(&self, name: &str) -> bool {
        is_lost(&self.run().world, name)
    }

    /// Whether the last write of a file is out of reach even without a fault.
    pub(crate) fn leaves_unavailable(&self, name: &str) -> bool {
        let world = &self.run().world;
        world.files().any(|file| world.file_name(file) == name && world.ledger_reason(file).0 == Verdict::Unavailable)
    }
}

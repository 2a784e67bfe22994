//! The storage format of branches. Data that runs share is stored once.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_scenario::{Scenario, TimedCommand};
use serde::{Deserialize, Serialize};

use super::history::{Snapshot, UndoStep};
use super::{BRANCHES_LIMIT, Branch, BranchId, Fork};
use crate::session::link::PackedScenario;
use crate::session::recording::RecordedBy;
use crate::session::{Run, StoredError};

/// The version of the format.
const VERSION: u8 = 3;
/// Version 2 is the same, but lacks the trailing list of engines.
const VERSION_2: u8 = 2;

/// The branches and their undo history.
#[derive(Serialize, Deserialize)]
pub(super) struct Packed {
    version: u8,
    scenarios: Vec<PackedScenario>,
    runs: Vec<PackedRun>,
    present: PackedSnapshot,
    pub next: u32,
    done: Vec<PackedStep>,
    undone: Vec<PackedStep>,
    /// For each run, the engine that recorded it. A run keeps its engine until this one has replayed it.
    #[serde(skip_deserializing)]
    engines: Vec<Option<String>>,
}

#[derive(Serialize, Deserialize)]
struct PackedRun {
    /// An index into `scenarios`.
    scenario: u32,
    seed: u64,
    /// The length of the command prefix that it shares with the previous run.
    shared: u32,
    /// The commands after that prefix.
    commands: Vec<TimedCommand>,
    now: Time,
    given: u32,
    end: Time,
}

#[derive(Serialize, Deserialize)]
struct PackedSnapshot {
    list: Vec<PackedBranch>,
    current: BranchId,
}

#[derive(Serialize, Deserialize)]
struct PackedBranch {
    id: BranchId,
    name: String,
    fork: Fork,
    /// An index into `runs`.
    run: u32,
}

#[derive(Serialize, Deserialize)]
struct PackedStep {
    label: String,
    before: PackedSnapshot,
}

/// The current state, the next free branch ID, and the undo and redo stacks.
pub(super) struct Unpacked {
    pub present: Snapshot,
    pub next: u32,
    pub done: Vec<UndoStep>,
    pub undone: Vec<UndoStep>,
}

/// Collects the distinct scenarios and runs.
#[derive(Default)]
struct Packer {
    scenarios: Vec<Arc<Scenario>>,
    runs: Vec<Arc<Run>>,
}

impl Packer {
    fn snapshot(&mut self, snapshot: &Snapshot) -> PackedSnapshot {
        let list = snapshot.list.iter().map(|branch| PackedBranch {
            id: branch.id,
            name: branch.name.clone(),
            fork: branch.fork,
            run: intern(&mut self.runs, &branch.run),
        });
        PackedSnapshot { list: list.collect(), current: snapshot.current }
    }

    fn steps(&mut self, steps: &[UndoStep]) -> Vec<PackedStep> {
        let pack = |step: &UndoStep| PackedStep { label: step.label.clone(), before: self.snapshot(&step.before) };
        steps.iter().map(pack).collect()
    }

    fn runs(&mut self) -> Vec<PackedRun> {
        let mut before: &[TimedCommand] = &[];
        let mut packed = Vec::new();
        for run in &self.runs {
            let shared = before.iter().zip(&run.commands).take_while(|(one, other)| one == other).count();
            packed.push(PackedRun {
                scenario: intern(&mut self.scenarios, &run.scenario),
                seed: run.seed,
                shared: to_u32(shared),
                commands: run.commands[shared..].to_vec(),
                now: run.now,
                given: to_u32(run.given),
                end: run.end,
            });
            before = &run.commands;
        }
        packed
    }
}

/// Returns the index of a value in the list, appending it if it is missing.
fn intern<T: Eq>(list: &mut Vec<Arc<T>>, wanted: &Arc<T>) -> u32 {
    // Search from the end, since a recent entry is the likeliest match.
    let found = list.iter().rposition(|known| Arc::ptr_eq(known, wanted) || known == wanted);
    to_u32(found.unwrap_or_else(|| {
        list.push(Arc::clone(wanted));
        list.len() - 1
    }))
}

/// Saturates, which no real count does.
fn to_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

impl Packed {
    pub fn new(present: &Snapshot, next: u32, done: &[UndoStep], undone: &[UndoStep]) -> Self {
        let mut packer = Packer::default();
        let present = packer.snapshot(present);
        let done = packer.steps(done);
        let undone = packer.steps(undone);
        let runs = packer.runs();
        let scenarios = packer.scenarios.iter().map(|scenario| PackedScenario::from_scenario(scenario)).collect();
        let engines = packer.runs.iter().map(|run| run.engine.name().map(str::to_owned)).collect();
        Self { version: VERSION, scenarios, runs, present, next, done, undone, engines }
    }

    /// # Errors
    /// If the bytes are damaged or of an unknown version.
    pub fn decode(bytes: &[u8]) -> Result<Self, StoredError> {
        let (packed, rest): (Self, &[u8]) = postcard::take_from_bytes(bytes).map_err(|_| StoredError::Damaged)?;
        let engines: Vec<Option<String>> = match packed.version {
            VERSION => postcard::from_bytes(rest).map_err(|_| StoredError::Damaged)?,
            VERSION_2 => vec![None; packed.runs.len()],
            _ => return Err(StoredError::Damaged),
        };
        if engines.len() == packed.runs.len() { Ok(Self { engines, ..packed }) } else { Err(StoredError::Damaged) }
    }

    /// # Errors
    ///
    /// If the data is inconsistent or a scenario can't be parsed.
    pub fn unpack(self) -> Result<Unpacked, StoredError> {
        let scenarios: Vec<Arc<Scenario>> =
            self.scenarios.into_iter().map(PackedScenario::open).collect::<Result<_, _>>()?;
        let mut runs: Vec<Arc<Run>> = Vec::new();
        for (packed, engine) in self.runs.into_iter().zip(self.engines) {
            let before = runs.last().map_or(&[][..], |run| &run.commands);
            let mut commands = before.get(..packed.shared as usize).ok_or(StoredError::Damaged)?.to_vec();
            commands.extend(packed.commands);
            let given = packed.given as usize;
            if given > commands.len() || !commands.is_sorted_by_key(|timed| timed.at) {
                return Err(StoredError::Damaged);
            }
            runs.push(Arc::new(Run {
                scenario: Arc::clone(scenarios.get(packed.scenario as usize).ok_or(StoredError::Damaged)?),
                seed: packed.seed,
                commands,
                now: packed.now,
                given,
                end: packed.end,
                is_validated: false,
                engine: RecordedBy::from_name(engine),
            }));
        }
        let snapshot = |packed: PackedSnapshot| packed.unpack(&runs, self.next);
        let steps = |steps: Vec<PackedStep>| -> Result<Vec<UndoStep>, StoredError> {
            let unpack = |step: PackedStep| Ok(UndoStep { label: step.label, before: snapshot(step.before)? });
            steps.into_iter().map(unpack).collect()
        };
        Ok(Unpacked {
            present: snapshot(self.present)?,
            next: self.next,
            done: steps(self.done)?,
            undone: steps(self.undone)?,
        })
    }
}

impl PackedSnapshot {
    /// Checks that IDs are unique and below `next`, and that each parent precedes its children.
    fn unpack(self, runs: &[Arc<Run>], next: u32) -> Result<Snapshot, StoredError> {
        let mut list: Vec<Branch> = Vec::new();
        for packed in self.list {
            let is_known = |id: BranchId| list.iter().any(|branch| branch.id == id);
            let has_valid_parent = packed.fork.parent().is_none_or(is_known);
            if !has_valid_parent || is_known(packed.id) || packed.id.0 >= next {
                return Err(StoredError::Damaged);
            }
            let run = Arc::clone(runs.get(packed.run as usize).ok_or(StoredError::Damaged)?);
            list.push(Branch { id: packed.id, name: super::sanitize_name(&packed.name), fork: packed.fork, run });
        }
        let has_current = list.iter().any(|branch| branch.id == self.current);
        if has_current && list.len() <= BRANCHES_LIMIT {
            Ok(Snapshot { list, current: self.current })
        } else {
            Err(StoredError::Damaged)
        }
    }
}

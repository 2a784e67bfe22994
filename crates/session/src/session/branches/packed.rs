//! The bytes in which branches are stored: what their runs share is in them once.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_scenario::{Scenario, TimedCommand};
use serde::{Deserialize, Serialize};

use super::history::{Moment, Step};
use super::{BRANCHES_LIMIT, Branch, BranchId, Fork};
use crate::session::link::PackedScenario;
use crate::session::recording::RecordedBy;
use crate::session::{Run, StoredError};

/// The version of the format.
const VERSION: u8 = 3;
/// Version 2 has the same content, but without the engines of the runs at its end.
const VERSION_2: u8 = 2;

/// Branches, with what was done to them.
#[derive(Serialize, Deserialize)]
pub(super) struct Packed {
    version: u8,
    scenarios: Vec<PackedScenario>,
    runs: Vec<PackedRun>,
    present: PackedMoment,
    pub next: u32,
    done: Vec<PackedStep>,
    undone: Vec<PackedStep>,
    /// For each run, the engine that recorded it. A run keeps its engine until this one has replayed it.
    #[serde(skip_deserializing)]
    engines: Vec<Option<String>>,
}

#[derive(Serialize, Deserialize)]
struct PackedRun {
    /// Its place among the scenarios.
    scenario: u32,
    seed: u64,
    /// How many commands it has in common with the run before it.
    shared: u32,
    /// The others.
    commands: Vec<TimedCommand>,
    now: Time,
    given: u32,
    end: Time,
}

#[derive(Serialize, Deserialize)]
struct PackedMoment {
    list: Vec<PackedBranch>,
    current: BranchId,
}

#[derive(Serialize, Deserialize)]
struct PackedBranch {
    id: BranchId,
    name: String,
    fork: Fork,
    /// The place of its run among the runs.
    run: u32,
}

#[derive(Serialize, Deserialize)]
struct PackedStep {
    label: String,
    before: PackedMoment,
}

/// What is unpacked: all as it is, the first free id, and the steps to undo and to do again, last to first.
pub(super) struct Unpacked {
    pub present: Moment,
    pub next: u32,
    pub done: Vec<Step>,
    pub undone: Vec<Step>,
}

/// Gathers what is to be packed.
#[derive(Default)]
struct Packing {
    scenarios: Vec<Arc<Scenario>>,
    runs: Vec<Arc<Run>>,
}

impl Packing {
    fn moment(&mut self, moment: &Moment) -> PackedMoment {
        let list = moment.list.iter().map(|branch| PackedBranch {
            id: branch.id,
            name: branch.name.clone(),
            fork: branch.fork,
            run: place(&mut self.runs, &branch.run),
        });
        PackedMoment { list: list.collect(), current: moment.current }
    }

    fn steps(&mut self, steps: &[Step]) -> Vec<PackedStep> {
        let pack = |step: &Step| PackedStep { label: step.label.clone(), before: self.moment(&step.before) };
        steps.iter().map(pack).collect()
    }

    fn runs(&mut self) -> Vec<PackedRun> {
        let mut before: &[TimedCommand] = &[];
        let mut packed = Vec::new();
        for run in &self.runs {
            let shared = before.iter().zip(&run.commands).take_while(|(one, other)| one == other).count();
            packed.push(PackedRun {
                scenario: place(&mut self.scenarios, &run.scenario),
                seed: run.seed,
                shared: short(shared),
                commands: run.commands[shared..].to_vec(),
                now: run.now,
                given: short(run.given),
                end: run.end,
            });
            before = &run.commands;
        }
        packed
    }
}

/// The place of something in a list, to which it is added if it is not there.
fn place<T: Eq>(list: &mut Vec<Arc<T>>, wanted: &Arc<T>) -> u32 {
    // What was done last is like what was done before it.
    let found = list.iter().rposition(|known| Arc::ptr_eq(known, wanted) || known == wanted);
    short(found.unwrap_or_else(|| {
        list.push(Arc::clone(wanted));
        list.len() - 1
    }))
}

/// Nobody gives as many commands as this has numbers.
fn short(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

impl Packed {
    pub fn of(present: &Moment, next: u32, done: &[Step], undone: &[Step]) -> Self {
        let mut packing = Packing::default();
        let present = packing.moment(present);
        let (done, undone) = (packing.steps(done), packing.steps(undone));
        let runs = packing.runs();
        let scenarios = packing.scenarios.iter().map(|scenario| PackedScenario::of(scenario)).collect();
        let engines = packing.runs.iter().map(|run| run.engine.name().map(str::to_owned)).collect();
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
    /// If something does not fit together, or a scenario can't be read.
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
                is_sound: false,
                engine: RecordedBy::from_name(engine),
            }));
        }
        let moment = |packed: PackedMoment| packed.unpack(&runs, self.next);
        let steps = |steps: Vec<PackedStep>| -> Result<Vec<Step>, StoredError> {
            let unpack = |step: PackedStep| Ok(Step { label: step.label, before: moment(step.before)? });
            steps.into_iter().map(unpack).collect()
        };
        Ok(Unpacked {
            present: moment(self.present)?,
            next: self.next,
            done: steps(self.done)?,
            undone: steps(self.undone)?,
        })
    }
}

impl PackedMoment {
    /// Its branches, if each is there once, hangs on one that is older, and no new one will get an id that is in use.
    fn unpack(self, runs: &[Arc<Run>], next: u32) -> Result<Moment, StoredError> {
        let mut list: Vec<Branch> = Vec::new();
        for packed in self.list {
            let is_known = |id: BranchId| list.iter().any(|branch| branch.id == id);
            let hangs = packed.fork.parent().is_none_or(is_known);
            if !hangs || is_known(packed.id) || packed.id.0 >= next {
                return Err(StoredError::Damaged);
            }
            let run = Arc::clone(runs.get(packed.run as usize).ok_or(StoredError::Damaged)?);
            list.push(Branch { id: packed.id, name: super::clean(&packed.name), fork: packed.fork, run });
        }
        let has_current = list.iter().any(|branch| branch.id == self.current);
        if has_current && list.len() <= BRANCHES_LIMIT {
            Ok(Moment { list, current: self.current })
        } else {
            Err(StoredError::Damaged)
        }
    }
}

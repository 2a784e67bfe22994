//! The trials of one case with writes in flight: first as the replicas keep up, and then as they lag.

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::World;

use super::fault::Fault;
use super::harmed::Harms;
use super::in_flight::{LaggingWrites, Rehearsal, Schedule, Strike, WritesInFlight};
use super::trial::{InitialState, Trial, TrialStatus};

#[derive(Clone, Debug)]
enum Stage {
    Rehearsing(Box<Rehearsal>),
    Striking(WritesInFlight, Strike, Box<Trial>),
}

#[derive(Clone, Debug)]
pub(super) struct Strikes {
    faults: Vec<Fault>,
    /// The harms of the faults in an idle cluster.
    pub idle: Harms,
    stage: Option<Stage>,
    lags: std::vec::IntoIter<LaggingWrites>,
    /// The first trial that harmed a write.
    pub found: Option<(WritesInFlight, Harms)>,
}

impl Strikes {
    /// `schedule` is the rehearsal without lag. Pairs are many, so only single faults meet lagging replicas.
    pub fn new(world: &World, initial: &InitialState, schedule: &Schedule, faults: Vec<Fault>, idle: Harms) -> Self {
        let hit: Vec<ServerId> = if let [fault] = faults[..] { fault.servers(&initial.topology) } else { Vec::new() };
        let lags = schedule.lags(world, &hit, &idle).into_iter();
        let mut strikes = Self { faults, idle, stage: None, lags, found: None };
        strikes.stage = strikes.strike(world, initial, schedule);
        strikes
    }

    fn strike(&self, world: &World, initial: &InitialState, schedule: &Schedule) -> Option<Stage> {
        let strike = schedule.strike(&self.faults, &initial.topology, &self.idle)?;
        let replay = schedule.replay(&strike);
        let trial = Trial::with_writes(world, self.faults.clone(), replay.writes().iter().cloned(), strike.at);
        Some(Stage::Striking(replay, strike, Box::new(trial)))
    }

    /// Does one small unit of work, and returns whether the trials have ended.
    pub fn step(&mut self, world: &World, initial: &InitialState, second_after: Span) -> bool {
        match &mut self.stage {
            None => {
                let Some(writes) = self.lags.next() else { return true };
                self.stage = Some(Stage::Rehearsing(Box::new(Rehearsal::lagging(world, writes))));
            }
            Some(Stage::Rehearsing(rehearsal)) => {
                if let Some(schedule) = rehearsal.step() {
                    self.stage = self.strike(world, initial, &schedule);
                }
            }
            Some(Stage::Striking(replay, strike, trial)) => match trial.step(initial, second_after) {
                TrialStatus::Open => {}
                TrialStatus::Inapplicable => return true,
                TrialStatus::Harmed(all) => {
                    let harms = strike.harms(&all);
                    self.found = (!harms.is_empty()).then(|| (replay.clone(), harms));
                    self.stage = None;
                }
            },
        }
        self.found.is_some()
    }
}

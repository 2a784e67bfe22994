//! Shrinks a failing run: removes faults as long as the same check still fails.

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::Session;

use super::{Broken, Fault, run_until_broken};

/// The end of a run is rounded up to a multiple of this many microseconds.
const ROUND_END_TO: u64 = 10_000;
/// Fault times are rounded up to the first of these units, in microseconds, that keeps the failure.
const ROUND_FAULTS_TO: [u64; 3] = [100_000, 10_000, 1_000];

/// A failing run.
struct Run {
    scenario: Scenario,
    faults: Vec<TimedCommand>,
    fault: Fault,
}

/// Runs a scenario with these faults.
pub fn run(scenario: &Scenario, faults: &[TimedCommand]) -> (Session, Option<Fault>) {
    let mut plan: Vec<TimedCommand> = scenario.plan.iter().chain(faults).cloned().collect();
    plan.sort_by_key(|timed| timed.at);
    run_until_broken(Scenario { plan, ..scenario.clone() })
}

/// Removes everything that the failure doesn't need.
pub fn shrink(scenario: &Scenario, faults: Vec<TimedCommand>, fault: Fault) -> Broken {
    let mut run = Run { scenario: scenario.clone(), faults, fault };
    run.end_when_broken();
    let mut at_once = run.faults.len().max(1);
    loop {
        let mut from = 0;
        while from < run.faults.len() {
            let mut fewer = run.faults.clone();
            fewer.drain(from..(from + at_once).min(fewer.len()));
            if !run.try_instead(fewer) {
                from += at_once;
            }
        }
        if at_once == 1 {
            break;
        }
        at_once = at_once.div_ceil(2);
    }
    for unit in ROUND_FAULTS_TO {
        let rounded = |at: Time| Time::from_micros(at.as_micros().next_multiple_of(unit));
        if run.try_instead(run.faults.iter().map(|one| TimedCommand { at: rounded(one.at), ..one.clone() }).collect()) {
            break;
        }
    }
    Broken::new(run.scenario, &run.faults, run.fault)
}

impl Run {
    /// Switches to these faults if the same check fails with them, and returns whether it did.
    fn try_instead(&mut self, faults: Vec<TimedCommand>) -> bool {
        let found = run(&self.scenario, &faults).1.filter(|found| found.kind == self.fault.kind);
        let Some(found) = found else { return false };
        (self.faults, self.fault) = (faults, found);
        self.end_when_broken();
        true
    }

    /// Ends the run just after the violation, and drops all later commands.
    fn end_when_broken(&mut self) {
        if self.fault.is_at_end {
            return;
        }
        let until = (self.fault.after.as_micros() / ROUND_END_TO + 1) * ROUND_END_TO;
        self.scenario.until = Span::from_micros(until);
        self.scenario.expectations.clear();
        self.faults.append(&mut self.scenario.plan);
        self.faults.retain(|timed| timed.at <= Time::from_micros(until));
        self.faults.sort_by_key(|timed| timed.at);
    }
}

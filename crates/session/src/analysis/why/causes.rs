//! The search for the faults that caused a loss: the run is repeated without each of them.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::sim::{EventId, Time};
use replicarium_engine::world::World;
use replicarium_scenario::{Scenario, TimedCommand};

use super::attribution::Attribution;
use super::rerun::Rerun;
use super::targets::is_fault;
use super::{Explanation, WhyError};
use crate::analysis::Progress;
use crate::session::{EVENTS_LIMIT, Opening, Session};

/// How many events all reruns of one search may simulate: three times the longest run.
const DEFAULT_LIMIT: u64 = 3 * EVENTS_LIMIT as u64;
/// For how many events after the loss a rerun still follows the original run.
const EVENTS_AFTER_LOSS: usize = 20_000;
/// The most worlds that are saved for reruns to start from.
const CHECKPOINTS: usize = 16;

/// What [`Session::why`] does, a slice at a time. It can be dropped at any time.
#[derive(Clone, Debug)]
pub struct CauseSearch {
    explanation: Explanation,
    search: Option<Box<Search>>,
}

impl CauseSearch {
    /// Begins to explain what is wrong with a file now.
    ///
    /// # Errors
    /// If there is no such file, or nothing is wrong with it.
    pub fn new(session: &Session, file: &str) -> Result<Self, WhyError> {
        let explanation = session.explain_from_events(file)?;
        let search = explanation.trouble.is_loss().then(|| Box::new(Search::new(session, &explanation)));
        Ok(Self { explanation, search })
    }

    /// The same search, which stops once its reruns have simulated this many events. The default is six million.
    #[must_use]
    pub fn with_limit(mut self, events: u64) -> Self {
        if let Some(search) = &mut self.search {
            search.events_left = events;
        }
        self
    }

    /// Continues while there is time, by at least a little. Returns none once the search has ended.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        let search = self.search.as_mut()?;
        loop {
            if let Some(is_complete) = search.step(&self.explanation) {
                if let Some(explanation) = search.explain(&self.explanation.file, is_complete) {
                    self.explanation = explanation;
                }
                self.search = None;
                return None;
            }
            if !has_time() {
                return Some(Progress { done: search.tested(), total: search.fault_count() });
            }
        }
    }

    /// The explanation. Until the search has ended, it is only what the events of the run show, without `causes`.
    #[must_use]
    pub fn explanation(&self) -> &Explanation {
        &self.explanation
    }
}

/// What is known about the part of a fault in the loss.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Untested,
    Necessary,
    /// The loss happens without it, perhaps only because another fault has the same effect.
    Unnecessary,
    Contributing,
    Irrelevant,
}

#[derive(Clone, Copy, Debug)]
struct Fault {
    /// The index of its command.
    command: usize,
    event: EventId,
    role: Role,
}

/// What a rerun is to find out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Test {
    /// Whether the loss is reproduced with all faults, and which of them take effect.
    Baseline,
    /// Whether the loss needs the fault at this index.
    Without(usize),
    /// Whether the necessary faults cause the loss on their own.
    OnlyNecessary,
    /// Whether the loss needs the fault at this index once all irrelevant faults are left out too.
    AlsoWithout(usize),
}

#[derive(Clone, Debug)]
enum Stage {
    Opening(Box<Opening>),
    Testing(Test, Box<Rerun>),
}

#[derive(Clone, Debug)]
struct Search {
    session: Session,
    history: Vec<TimedCommand>,
    /// The time of the loss. Later faults are left out of all reruns, since they could cause another loss.
    horizon: Time,
    end: Time,
    stage: Stage,
    /// The world at the start of the run, before any command.
    initial: Option<World>,
    /// The baseline just before some of its faults, in order.
    checkpoints: Vec<Rerun>,
    /// How many fault commands there are until the horizon, refused ones included.
    fault_commands: usize,
    faults: Vec<Fault>,
    /// The indices of the fault commands that the baseline refused. They never happened, so no rerun gives them.
    refused: BTreeSet<usize>,
    has_tested_necessary: bool,
    events_left: u64,
}

impl Search {
    fn new(session: &Session, explanation: &Explanation) -> Self {
        let last = explanation.steps.last();
        let end = last.and_then(|step| session.events().after(step.event).get(EVENTS_AFTER_LOSS));
        let scenario = Scenario { plan: Vec::new(), chaos: None, ..Scenario::clone(session.scenario()) };
        Self {
            session: session.clone(),
            history: session.command_history(),
            horizon: last.map_or(session.now(), |step| step.at),
            end: end.map_or(session.now(), |event| event.at),
            stage: Stage::Opening(Box::new(Opening::new(&Arc::new(scenario), session.seed()))),
            initial: None,
            checkpoints: Vec::new(),
            fault_commands: 0,
            faults: Vec::new(),
            refused: BTreeSet::new(),
            has_tested_necessary: false,
            events_left: DEFAULT_LIMIT,
        }
    }

    fn fault_count(&self) -> usize {
        self.fault_commands - self.refused.len()
    }

    fn tested(&self) -> usize {
        self.faults.iter().filter(|fault| fault.role != Role::Untested).count()
    }

    /// Does a little of the work. Once the search has ended, returns whether it is complete.
    fn step(&mut self, explanation: &Explanation) -> Option<bool> {
        let (test, rerun) = match &mut self.stage {
            Stage::Testing(test, rerun) => (*test, rerun),
            Stage::Opening(opening) => {
                let Ok(opened) = opening.go_on(|| false) else { return Some(false) };
                self.initial = Some(opened?.session.world);
                self.begin_baseline();
                return None;
            }
        };
        if self.events_left == 0 {
            return Some(false);
        }
        let (command, before) = (rerun.next_index(), rerun.event_count());
        let records = test == Test::Baseline && rerun.due().is_some_and(|timed| is_fault(&timed.command));
        let seen = self.faults.len() + self.refused.len();
        if records && seen.is_multiple_of(self.fault_commands.div_ceil(CHECKPOINTS)) {
            self.checkpoints.push(Rerun::clone(rerun));
        }
        let outcome = rerun.step(&explanation.file, explanation.trouble);
        let events = rerun.event_count() - before;
        self.events_left = self.events_left.saturating_sub(events);
        if records && events == 0 {
            self.refused.insert(command);
        } else if records {
            self.faults.push(Fault { command, event: EventId(before + 1), role: Role::Untested });
        }
        let is_lost = outcome?;
        if test == Test::Baseline && !is_lost {
            return self.extend_to_now();
        }
        self.record(test, is_lost);
        let Some(test) = self.next_test(explanation) else { return Some(true) };
        let Some(rerun) = self.rerun_for(test) else { return Some(false) };
        self.stage = Stage::Testing(test, Box::new(rerun));
        None
    }

    fn begin_baseline(&mut self) {
        let Some(world) = self.initial.clone() else { return };
        let is_kept =
            |timed: &&TimedCommand| timed.at <= if is_fault(&timed.command) { self.horizon } else { self.end };
        let commands: Arc<[TimedCommand]> = self.history.iter().filter(is_kept).cloned().collect();
        self.fault_commands = commands.iter().filter(|timed| is_fault(&timed.command)).count();
        self.checkpoints.clear();
        self.faults.clear();
        self.refused.clear();
        self.stage = Stage::Testing(Test::Baseline, Box::new(Rerun::new(world, commands, self.end)));
    }

    /// The loss needs something that came after the last step of the explanation, so reruns follow the whole run.
    fn extend_to_now(&mut self) -> Option<bool> {
        let now = self.session.now();
        if self.horizon == now {
            return Some(false);
        }
        (self.horizon, self.end) = (now, now);
        self.begin_baseline();
        None
    }

    fn record(&mut self, test: Test, is_lost: bool) {
        match test {
            Test::Baseline => {}
            Test::Without(index) => self.faults[index].role = if is_lost { Role::Unnecessary } else { Role::Necessary },
            Test::AlsoWithout(index) => {
                self.faults[index].role = if is_lost { Role::Irrelevant } else { Role::Contributing };
            }
            Test::OnlyNecessary => {
                self.has_tested_necessary = true;
                for fault in self.faults.iter_mut().filter(|fault| is_lost && fault.role == Role::Unnecessary) {
                    fault.role = Role::Irrelevant;
                }
            }
        }
    }

    fn next_test(&self, explanation: &Explanation) -> Option<Test> {
        if let Some(index) = self.faults.iter().rposition(|fault| fault.role == Role::Untested) {
            return Some(Test::Without(index));
        }
        // Of two faults with the same effect, keep the one that the events point to, or else the earlier one.
        let is_step = |fault: &Fault| explanation.steps.iter().any(|step| step.event == fault.event);
        let undecided = self.faults.iter().enumerate().filter(|(_, fault)| fault.role == Role::Unnecessary);
        let (index, _) = undecided.max_by_key(|(index, fault)| (!is_step(fault), *index))?;
        Some(if self.has_tested_necessary { Test::AlsoWithout(index) } else { Test::OnlyNecessary })
    }

    fn rerun_for(&self, test: Test) -> Option<Rerun> {
        let is_omitted = |(index, fault): &(usize, &Fault)| match test {
            Test::Baseline => false,
            Test::Without(tested) => *index == tested,
            Test::OnlyNecessary => fault.role == Role::Unnecessary,
            Test::AlsoWithout(tested) => *index == tested || fault.role == Role::Irrelevant,
        };
        let mut omitted: BTreeSet<usize> =
            self.faults.iter().enumerate().filter(is_omitted).map(|(_, fault)| fault.command).collect();
        let first = *omitted.first()?;
        omitted.extend(&self.refused);
        Some(self.checkpoints.iter().rfind(|checkpoint| checkpoint.next_index() <= first)?.without(omitted))
    }

    fn explain(&self, file: &str, is_complete: bool) -> Option<Explanation> {
        let with = |role| self.faults.iter().filter(|fault| fault.role == role).map(|fault| fault.event).collect();
        let attribution = Attribution {
            necessary: with(Role::Necessary),
            contributing: with(Role::Contributing),
            irrelevant: with(Role::Irrelevant),
        };
        let explanation = self.session.explain(file, &attribution).ok()?;
        let causes = attribution.causes(self.fault_count(), self.tested(), is_complete);
        Some(Explanation { causes: Some(causes), ..explanation })
    }
}

//! The experiment behind every cause: repeats a run with some of its commands left out, and asks a judge each time.
//!
//! Every command that took effect is a candidate, whatever its kind.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_engine::sim::{EventId, Time};
use replicarium_engine::world::Event;
use replicarium_scenario::{Scenario, TimedCommand};

use super::EVENTS_BUDGET;
use super::minimal::{self, Candidates, Commands, Fate, Findings, Results};
use super::rerun::{Advance, Judge, Rerun};
use crate::analysis::Progress;
use crate::session::{Opening, Session};

/// The maximum number of checkpoints that reruns can start from.
const CHECKPOINTS_LIMIT: usize = 16;

/// A command of a run that the run's outcome depends on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The fault or the action.
    pub command: TimedCommand,
    /// Its first event in the run.
    pub event: EventId,
    /// Whether leaving out this command alone changes the outcome. Otherwise it is a fault that others could replace.
    pub is_necessary: bool,
}

/// How a search for causes ended.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum SearchEnd {
    Complete,
    #[default]
    AtLimit,
    /// The rerun with all commands did not have the outcome.
    NotReproduced,
}

#[derive(Clone, Debug)]
enum Stage {
    Opening(Box<Opening>),
    /// The rerun with all commands, which shows which of them take effect.
    Baseline(Box<Rerun>),
    Testing(Commands, Box<Rerun>),
}

#[derive(Clone, Debug)]
pub(super) struct Omissions {
    pub original: Session,
    /// When the judge is asked.
    pub end: Time,
    pub events_left: u64,
    commands: Arc<[TimedCommand]>,
    /// Faults among these events are preferred to equivalent ones.
    suspected: BTreeSet<EventId>,
    stage: Stage,
    /// The baseline just before some of its commands, in order.
    checkpoints: Vec<Rerun>,
    candidates: Candidates,
    /// The first event of each candidate in the original run.
    events: BTreeMap<usize, EventId>,
    /// The faults that the baseline refused. They never happened, so every rerun omits them. A refused action stays,
    /// because a fault may be the reason for its refusal.
    refused: Commands,
    results: Results,
    /// None until the baseline has shown the outcome.
    findings: Option<Findings>,
}

impl Omissions {
    pub fn new(original: &Session, end: Time, suspected: BTreeSet<EventId>) -> Self {
        let scenario = Scenario { plan: Vec::new(), chaos: None, ..Scenario::clone(original.scenario()) };
        Self {
            original: original.clone(),
            end,
            events_left: EVENTS_BUDGET,
            commands: original.command_history().into(),
            suspected,
            stage: Stage::Opening(Box::new(Opening::new(&Arc::new(scenario), original.seed()))),
            checkpoints: Vec::new(),
            candidates: Candidates::default(),
            events: BTreeMap::new(),
            refused: Commands::new(),
            results: Results::new(),
            findings: None,
        }
    }

    /// Each comes after the run's own commands of the same moment.
    pub fn add_commands(&mut self, more: &[TimedCommand]) {
        let mut commands = [&self.commands[..], more].concat();
        commands.sort_by_key(|timed| timed.at);
        self.commands = commands.into();
    }

    /// The commands that may be causes. A rerun gets to the later ones only if its judge needs more time.
    fn examined(&self) -> &[TimedCommand] {
        &self.commands[..self.commands.partition_point(|timed| timed.at <= self.end)]
    }

    pub fn has_later_commands(&self) -> bool {
        self.examined().len() < self.commands.len()
    }

    /// The number of faults that are known to be needed or not needed, out of all faults.
    pub fn progress(&self) -> Progress {
        let total = self.examined().iter().filter(|timed| timed.command.is_fault()).count() - self.refused.len();
        let done = self.findings.as_ref().map_or(0, |found| total - found.sufficient.len() + found.needed.len());
        Progress { done, total }
    }

    /// The necessary commands, and the fewest faults that are known to be enough, in the order of the run.
    pub fn causes(&self) -> Vec<Cause> {
        let Some(Findings { necessary, sufficient, .. }) = &self.findings else { return Vec::new() };
        let cause = |index: &usize| Cause {
            command: self.commands[*index].clone(),
            event: self.events[index],
            is_necessary: necessary.contains(index),
        };
        necessary.union(sufficient).map(cause).collect()
    }

    /// The faults without all of which the outcome still occurs.
    pub fn irrelevant_faults(&self) -> BTreeSet<EventId> {
        let is_irrelevant =
            |index: &&usize| self.findings.as_ref().is_some_and(|found| !found.sufficient.contains(index));
        self.candidates.faults.iter().filter(is_irrelevant).map(|index| self.events[index]).collect()
    }

    /// Does one small unit of work. Returns how the search ended, once it has.
    pub fn step(&mut self, judge: &dyn Judge) -> Option<SearchEnd> {
        let is_baseline = matches!(self.stage, Stage::Baseline(_));
        let examined = self.examined().len();
        let rerun = match &mut self.stage {
            Stage::Baseline(rerun) | Stage::Testing(_, rerun) => rerun,
            Stage::Opening(opening) => {
                let Ok(opened) = opening.go_on(|| false) else { return Some(SearchEnd::NotReproduced) };
                let mut session = opened?.session;
                if judge.needs_invariants() {
                    session.stop_saving_worlds();
                } else {
                    session.become_experiment();
                }
                let baseline = Rerun::new(session, Arc::clone(&self.commands), self.end);
                self.stage = Stage::Baseline(Box::new(baseline));
                return None;
            }
        };
        if self.events_left == 0 {
            return Some(SearchEnd::AtLimit);
        }
        let command = rerun.next_index();
        let interval = examined.div_ceil(CHECKPOINTS_LIMIT);
        if is_baseline && rerun.due().is_some() && command.is_multiple_of(interval) {
            self.checkpoints.push(Rerun::clone(rerun));
        }
        let before = rerun.event_count();
        let advance = rerun.step(judge);
        self.events_left = self.events_left.saturating_sub(rerun.event_count() - before);
        match advance {
            Advance::Applied(event) if is_baseline && command < examined => self.record(command, event.as_ref()),
            Advance::TimePassed | Advance::Applied(_) => {}
            Advance::Full => return Some(SearchEnd::AtLimit),
            Advance::Ended(fate) if is_baseline && fate != Fate::Recurs => return Some(SearchEnd::NotReproduced),
            Advance::Ended(fate) => return self.begin_next_rerun(fate),
        }
        None
    }

    fn record(&mut self, command: usize, event: Option<&Event>) {
        let is_fault = self.commands[command].command.is_fault();
        let Some(original) = event.and_then(|event| self.original_event(event)) else {
            self.refused.extend(is_fault.then_some(command));
            return;
        };
        self.events.insert(command, original);
        let Candidates { faults, actions, suspected } = &mut self.candidates;
        if is_fault { faults } else { actions }.push(command);
        suspected.extend(self.suspected.contains(&original).then_some(command));
    }

    /// The original run numbers its events differently, since it also records refused commands and chaos.
    fn original_event(&self, event: &Event) -> Option<EventId> {
        let events = self.original.events();
        let later = self.events.last_key_value().map_or(events, |(_, last)| events.after(*last));
        let at_that_time = later.skip(later.before_time(event.at).len()).iter();
        let same = at_that_time.take_while(|other| other.at == event.at).find(|other| other.kind == event.kind);
        same.map(|same| same.id)
    }

    fn begin_next_rerun(&mut self, fate: Fate) -> Option<SearchEnd> {
        if let Stage::Testing(omitted, _) = &self.stage {
            self.results.insert(omitted.clone(), fate);
        }
        let findings = self.findings.insert(minimal::search(&self.candidates, &self.results));
        let Some(omitted) = findings.next.clone() else { return Some(SearchEnd::Complete) };
        let precedes = |checkpoint: &&Rerun| omitted.iter().all(|command| checkpoint.next_index() <= *command);
        let checkpoint = self.checkpoints.iter().rfind(precedes).expect("the first command has a checkpoint");
        let rerun = checkpoint.without(&omitted | &self.refused);
        self.stage = Stage::Testing(omitted, Box::new(rerun));
        None
    }
}

//! Searches for the faults that caused a problem, by repeating the run with fewer and fewer of them.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::check::Claim;
use replicarium_engine::sim::{EventId, OperationId, Time};
use replicarium_engine::world::{Event, EventKind};
use replicarium_scenario::{Scenario, TimedCommand};

use super::attribution::{Attribution, SearchEnd};
use super::builder::Account;
use super::minimal::{self, Faults, Findings, Results};
use super::rerun::{Advance, Rerun};
use super::symptom::Symptom;
use super::targets::is_fault;
use super::{EVENTS_BUDGET, Explanation, WhyError, mechanism};
use crate::analysis::Progress;
use crate::session::{Opening, Session};

/// The number of events after a loss for which a rerun still follows the original run.
const EVENTS_AFTER_LOSS: usize = 20_000;
/// The maximum number of checkpoints that reruns can start from.
const CHECKPOINTS_LIMIT: usize = 16;

/// An incremental [`Session::why`]. It can be dropped at any time.
#[derive(Clone, Debug)]
pub struct CauseSearch {
    account: Account,
    search: Option<Box<Reruns>>,
}

impl CauseSearch {
    /// Starts to explain what is wrong with a file now.
    ///
    /// # Errors
    /// If there is no such file, or nothing is wrong with it.
    pub fn new(session: &Session, file: &str) -> Result<Self, WhyError> {
        Ok(Self::from_session(session, file, Symptom::for_file(session, file)?))
    }

    /// Starts to explain why an operation failed, or why a read was stale or corrupt.
    ///
    /// # Errors
    ///
    /// If there is no such operation, or it succeeded or is still pending.
    pub fn for_operation(session: &Session, operation: OperationId) -> Result<Self, WhyError> {
        let symptom = Symptom::for_operation(session, operation)?;
        let Some(ending) = symptom.ending() else { return Err(WhyError::NoSuchOperation(operation)) };
        let EventKind::OperationStarted { file, .. } = ending.started.kind else {
            return Err(WhyError::NoSuchOperation(operation));
        };
        Ok(Self::from_session(session, session.file_name(file), symptom))
    }

    fn from_session(session: &Session, file: &str, symptom: Symptom) -> Self {
        let account = mechanism::explain(session, file, &symptom, &Attribution::default());
        let search = Reruns::new(session, symptom, &account.explanation);
        Self { account, search: Some(Box::new(search)) }
    }

    /// Stops the search once its reruns have simulated this many events. The default is six million.
    #[must_use]
    pub fn with_limit(mut self, events: u64) -> Self {
        if let Some(search) = &mut self.search {
            search.events_left = events;
        }
        self
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns none once the search has ended.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        let search = self.search.as_mut()?;
        loop {
            if let Some(end) = search.step() {
                self.account = search.explain(end);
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
        &self.account.explanation
    }

    /// What the explanation says beyond the sentences of its events. For a failed operation, the claims are about the
    /// moment at which it ended.
    #[must_use]
    pub fn claims(&self) -> &[Claim] {
        &self.account.claims
    }

    pub(super) fn finish(mut self) -> Explanation {
        while self.go_on(|| true).is_some() {}
        self.account.explanation
    }
}

/// A fault that took effect.
#[derive(Clone, Copy, Debug)]
struct AppliedFault {
    /// The index of its command.
    command: usize,
    /// Its event in the original run.
    event: EventId,
}

#[derive(Clone, Debug)]
enum CauseStage {
    Opening(Box<Opening>),
    /// The rerun with all faults, which shows which of them take effect.
    Baseline(Box<Rerun>),
    Testing(Faults, Box<Rerun>),
}

#[derive(Clone, Debug)]
struct Reruns {
    session: Session,
    file: String,
    symptom: Symptom,
    /// The events of the mechanism. Faults among them are preferred to equivalent ones.
    steps: BTreeSet<EventId>,
    history: Vec<TimedCommand>,
    /// When the problem occurred. Reruns omit later faults, since those could cause it again.
    horizon: Time,
    end: Time,
    stage: CauseStage,
    /// The run at its start, before any command.
    initial: Option<Session>,
    /// The baseline just before some of its faults, in order.
    checkpoints: Vec<Rerun>,
    /// The number of fault commands up to the horizon, including refused ones.
    fault_commands: usize,
    faults: Vec<AppliedFault>,
    /// The indices of the fault commands that the baseline refused. They never happened, so every rerun omits them.
    refused: BTreeSet<usize>,
    results: Results,
    /// None until the baseline has shown the symptom.
    findings: Option<Findings>,
    events_left: u64,
}

impl Reruns {
    fn new(session: &Session, symptom: Symptom, explanation: &Explanation) -> Self {
        let now = session.now();
        let (horizon, end) = match (symptom.ending(), explanation.steps.last()) {
            (Some(ending), _) => (ending.ended.at, ending.ended.at),
            (None, Some(last)) if symptom.trouble().is_loss() => {
                (last.at, session.events().after(last.event).get(EVENTS_AFTER_LOSS).map_or(now, |event| event.at))
            }
            _ => (now, now),
        };
        let scenario = Scenario { plan: Vec::new(), chaos: None, ..Scenario::clone(session.scenario()) };
        Self {
            session: session.clone(),
            file: explanation.file.clone(),
            symptom,
            steps: explanation.steps.iter().map(|step| step.event).collect(),
            history: session.command_history(),
            horizon,
            end,
            stage: CauseStage::Opening(Box::new(Opening::new(&Arc::new(scenario), session.seed()).for_experiment())),
            initial: None,
            checkpoints: Vec::new(),
            fault_commands: 0,
            faults: Vec::new(),
            refused: BTreeSet::new(),
            results: Results::new(),
            findings: None,
            events_left: EVENTS_BUDGET,
        }
    }

    fn fault_count(&self) -> usize {
        self.fault_commands - self.refused.len()
    }

    fn tested(&self) -> usize {
        self.findings.as_ref().map_or(0, |found| self.faults.len() - found.sufficient.len() + found.needed.len())
    }

    /// Does one small unit of work. Returns how the search ended, once it has.
    fn step(&mut self) -> Option<SearchEnd> {
        let is_baseline = matches!(self.stage, CauseStage::Baseline(_));
        let rerun = match &mut self.stage {
            CauseStage::Baseline(rerun) | CauseStage::Testing(_, rerun) => rerun,
            CauseStage::Opening(opening) => {
                let Ok(opened) = opening.go_on(|| false) else { return Some(SearchEnd::NotReproduced) };
                self.initial = Some(opened?.session);
                self.begin_baseline();
                return None;
            }
        };
        if self.events_left == 0 {
            return Some(SearchEnd::AtLimit);
        }
        let command = rerun.next_index();
        let before = rerun.event_count();
        let records = is_baseline && rerun.due().is_some_and(|timed| is_fault(&timed.command));
        let seen = self.faults.len() + self.refused.len();
        if records && seen.is_multiple_of(self.fault_commands.div_ceil(CHECKPOINTS_LIMIT)) {
            self.checkpoints.push(Rerun::clone(rerun));
        }
        let advance = rerun.step(&self.symptom, &self.file);
        self.events_left = self.events_left.saturating_sub(rerun.event_count() - before);
        match advance {
            Advance::Applied(event) if records => self.record_fault(command, event.as_ref()),
            Advance::TimePassed | Advance::Applied(_) => {}
            Advance::Full => return Some(SearchEnd::AtLimit),
            Advance::Ended { has_symptom: false } if is_baseline => return self.extend_to_now(),
            Advance::Ended { has_symptom } => return self.take_result(has_symptom),
        }
        None
    }

    fn begin_baseline(&mut self) {
        let Some(session) = self.initial.clone() else { return };
        let is_kept =
            |timed: &&TimedCommand| timed.at <= if is_fault(&timed.command) { self.horizon } else { self.end };
        let commands: Arc<[TimedCommand]> = self.history.iter().filter(is_kept).cloned().collect();
        self.fault_commands = commands.iter().filter(|timed| is_fault(&timed.command)).count();
        self.checkpoints.clear();
        self.faults.clear();
        self.refused.clear();
        self.stage = CauseStage::Baseline(Box::new(Rerun::new(session, commands, self.end)));
    }

    /// The original run numbers its events differently, since it also records refused commands and chaos.
    fn record_fault(&mut self, command: usize, event: Option<&Event>) {
        let events = self.session.events();
        let later = self.faults.last().map_or(events, |last| events.after(last.event)).incidents();
        let original = event.and_then(|event| {
            let at_that_time = later[later.partition_point(|other| other.at < event.at)..].iter();
            at_that_time.take_while(|other| other.at == event.at).find(|other| other.kind == event.kind)
        });
        match original {
            Some(original) => self.faults.push(AppliedFault { command, event: original.id }),
            None => drop(self.refused.insert(command)),
        }
    }

    /// The trouble needs something that came after the last step of the explanation, so reruns follow the whole run.
    fn extend_to_now(&mut self) -> Option<SearchEnd> {
        let now = self.session.now();
        if self.horizon == now {
            return Some(SearchEnd::NotReproduced);
        }
        self.horizon = now;
        self.end = now;
        self.begin_baseline();
        None
    }

    /// Records how a rerun ended, and begins the next one.
    fn take_result(&mut self, has_symptom: bool) -> Option<SearchEnd> {
        if let CauseStage::Testing(faults, _) = &self.stage {
            self.results.insert(faults.clone(), has_symptom);
        }
        let faults = || self.faults.iter().enumerate();
        let suspected =
            faults().filter(|(_, fault)| self.steps.contains(&fault.event)).map(|(index, _)| index).collect();
        let findings = minimal::search(self.faults.len(), &suspected, &self.results);
        let next = findings.next.clone();
        self.findings = Some(findings);
        let Some(kept) = next else { return Some(SearchEnd::Complete) };
        let omitted: BTreeSet<usize> =
            faults().filter(|(index, _)| !kept.contains(index)).map(|(_, fault)| fault.command).collect();
        let first = omitted.first().copied().unwrap_or(0);
        let Some(checkpoint) = self.checkpoints.iter().rfind(|checkpoint| checkpoint.next_index() <= first) else {
            return Some(SearchEnd::NotReproduced);
        };
        self.stage = CauseStage::Testing(kept, Box::new(checkpoint.without(&omitted | &self.refused)));
        None
    }

    fn explain(&self, end: SearchEnd) -> Account {
        let events =
            |faults: &Faults| faults.iter().map(|index| self.faults[*index].event).collect::<BTreeSet<EventId>>();
        let mut attribution =
            Attribution { faults: self.fault_count(), tested: self.tested(), end, ..Attribution::default() };
        attribution.has_operator = self
            .history
            .iter()
            .any(|timed| timed.at <= self.horizon && is_fault(&timed.command) && !timed.command.is_fault());
        if let Some(findings) = &self.findings {
            attribution.sufficient = events(&findings.sufficient);
            attribution.replaceable = events(&findings.replaceable);
            attribution.irrelevant = &events(&(0..self.faults.len()).collect()) - &attribution.sufficient;
        }
        let mut account = mechanism::explain(&self.session, &self.file, &self.symptom, &attribution);
        let mut causes = attribution.causes(self.symptom.kind().noun());
        self.session.names().apply_to(&mut causes.sentence);
        account.explanation.causes = Some(causes);
        account
    }
}

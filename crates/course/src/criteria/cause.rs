//! Finds the cause of a criterion's result by experiment.
//!
//! A run that misses it is repeated without each of its commands, to find those that decide it. *Why* explains the file
//! or operation that was measured, and its headline is the cause if it rests on one of those commands. Otherwise the
//! measurement stays first, followed by what the run has recorded about it. No mark depends on any of this.

use std::iter::successors;
use std::sync::Arc;

use replicarium_engine::event::Importance;
use replicarium_engine::notation::shown;
use replicarium_engine::sim::{NodeId, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Command, Event, EventKind};
use replicarium_scenario::{Expectation, TimedCommand};
use replicarium_session::analysis::{self, CauseSearch, Explanation, OutcomeSearch};
use replicarium_session::{Fulfilment, Session, Witness, command_label};

use crate::criteria::finding::{Basis, Cause, Remark};
use crate::criteria::narration;
use crate::criteria::result::{CriterionResult, Outcome};
use crate::exercise::Kind;

/// Each search may simulate this many times the events of its run.
const RERUNS_LIMIT: u64 = 40;
/// The most commands that a sentence names.
const NAMED_LIMIT: usize = 3;
/// How far the chain of events that led to a witness is followed.
const CHAIN_LIMIT: usize = 16;

/// The search for the cause of one result, in progress.
pub(crate) struct Inquiry {
    result: CriterionResult,
    outcome: Outcome,
    /// The run at the moment of the measurement.
    measured: Session,
    witness: Option<Witness>,
    why: Option<CauseSearch>,
    experiment: Option<OutcomeSearch>,
    is_attack: bool,
    names_commands: bool,
}

impl Inquiry {
    pub fn new(result: CriterionResult, outcome: Outcome, kind: Kind, is_assessment: bool) -> Self {
        let (measured, witness, experiment) = match &outcome {
            Outcome::Loss { run, file } => (run.clone(), Some(Witness::File(*file)), None),
            Outcome::Expectations { run, refused, all, deciding } => {
                let measured = run_at(run, run.start() + all[*deciding].at);
                let witness = measured.witness(&all[*deciding].condition);
                (measured, witness, if result.is_met { None } else { experiment(run, refused, all) })
            }
        };
        let why = witness.as_ref().and_then(|witness| why(&measured, witness));
        let is_attack = kind == Kind::Break;
        // What spoils an attack is advice on how to improve it.
        let names_commands = !(result.is_secret || (is_assessment && is_attack));
        Self { result, outcome, measured, witness, why, experiment, is_attack, names_commands }
    }

    /// Does one slice of work. Returns whether there is more to do.
    pub fn step(&mut self) -> bool {
        can_rerun(&self.measured)
            && (self.why.as_mut().is_some_and(|why| why.go_on(|| false).is_some())
                || self.experiment.as_mut().is_some_and(|experiment| experiment.go_on(|| false).is_some()))
    }

    /// The result, with what is established about it.
    pub fn finish(mut self) -> CriterionResult {
        let causes = self.experiment.as_ref().and_then(OutcomeSearch::causes);
        let cause = causes.filter(|_| self.names_commands).and_then(|causes| self.cause(causes));
        // A search that has stopped at its limit has not tested its explanation.
        let why =
            self.why.as_ref().filter(|why| why.explanation().causes.as_ref().is_none_or(|causes| causes.is_complete));
        let is_cause = why.is_some_and(|why| self.is_explained_by(why.explanation(), causes.unwrap_or_default()));
        let finding = &mut self.result.finding;
        match why.map(account) {
            Some(account) if is_cause => finding.lead_with(account),
            Some(account) => finding.headline.push(account),
            None => finding.headline.extend(self.witness.iter().flat_map(|witness| record(&self.measured, witness))),
        }
        if let Some(cause) = cause {
            let is_detail = is_cause || cause == Cause::NoFault;
            let place = if is_detail { &mut finding.details } else { &mut finding.headline };
            place.push(Remark { sentence: sentence(&cause), basis: Basis::Reruns(cause) });
        }
        if let Outcome::Expectations { all, deciding, .. } = &self.outcome {
            narration::narrate(&mut self.result, Some(&all[*deciding]));
        }
        self.result
    }

    /// Whether *why* explains the result itself, and not only one of several troubles that would each cause it.
    fn is_explained_by(&self, explanation: &Explanation, causes: &[analysis::Cause]) -> bool {
        let is_step = |cause: &analysis::Cause| explanation.steps.iter().any(|step| step.event == cause.event);
        matches!(self.outcome, Outcome::Loss { .. }) || causes.iter().any(is_step)
    }

    /// Faults come before repairs and other actions. A request is never named, since nothing is measured without it.
    fn cause(&self, causes: &[analysis::Cause]) -> Option<Cause> {
        let start = self.measured.start();
        let commands = |accepts: &dyn Fn(&analysis::Cause) -> bool| -> Vec<TimedCommand> {
            let accepted = causes.iter().filter(|cause| accepts(cause)).map(|cause| &cause.command);
            accepted.map(|timed| TimedCommand { at: Time::ZERO + timed.at.since(start), ..timed.clone() }).collect()
        };
        let faults = commands(&|cause| cause.command.command.is_fault());
        let mut necessary = commands(&|cause| cause.is_necessary && cause.command.command.is_fault());
        if faults.is_empty() {
            necessary = commands(&|cause| cause.is_necessary && !is_request(&cause.command.command));
        }
        necessary.truncate(NAMED_LIMIT);
        if !necessary.is_empty() {
            return Some(Cause::Necessary(necessary));
        }
        if !faults.is_empty() {
            return (faults.len() <= NAMED_LIMIT).then_some(Cause::Sufficient(faults));
        }
        // An attack is expected to miss its goal without faults.
        let has_fault = self.measured.command_history().iter().any(|timed| timed.command.is_fault());
        (has_fault && !self.is_attack).then_some(Cause::NoFault)
    }
}

/// A learner's own code runs under a limit of real time, which reruns must not use up.
fn can_rerun(run: &Session) -> bool {
    !run.settings().needs_interpreter()
}

fn events_limit(run: &Session) -> u64 {
    RERUNS_LIMIT * run.events().len() as u64
}

fn run_at(run: &Session, at: Time) -> Session {
    let mut run = run.clone();
    if at < run.now() {
        run.seek(at);
    }
    run
}

/// The search for the commands that make a run miss these expectations.
fn experiment(run: &Session, refused: &[TimedCommand], expectations: &[Expectation]) -> Option<OutcomeSearch> {
    let run = run_at(run, run.start() + expectations.iter().map(|expectation| expectation.at).max()?);
    let expectations = expectations.to_vec();
    let is_missed =
        move |rerun: &Session| rerun.judge(&expectations).iter().any(|result| result.fulfilment != Fulfilment::Met);
    let search = || OutcomeSearch::new(&run, Arc::new(is_missed)).with_refused(refused).with_limit(events_limit(&run));
    can_rerun(&run).then(search)
}

/// The search of *why*, if something is wrong with the witness.
fn why(run: &Session, witness: &Witness) -> Option<CauseSearch> {
    let search = match witness {
        // A file that isn't lost may have a trouble that has nothing to do with the measurement.
        Witness::File(file) if run.ledger_reason(*file).0.is_intact() => return None,
        Witness::File(file) => CauseSearch::new(run, run.file_name(*file)),
        Witness::ServiceRow(name) => CauseSearch::new(run, name),
        // A session forgets old operations.
        Witness::Event(event) => CauseSearch::for_operation(&run_at(run, event.at), narration::ended_operation(event)?),
        Witness::Violation(_) => return None,
    };
    Some(search.ok()?.with_limit(events_limit(run)))
}

fn account(why: &CauseSearch) -> Remark {
    let basis = Basis::Why { explanation: Box::new(why.explanation().clone()), claims: why.claims().to_vec() };
    Remark { sentence: why.explanation().headline.clone(), basis }
}

/// What the run has recorded about a witness.
fn record(run: &Session, witness: &Witness) -> Vec<Remark> {
    match witness {
        Witness::File(file) => {
            let (_, reason) = run.ledger_reason(*file);
            let basis = Basis::Ledger { file: *file, claims: reason.claims().cloned().collect() };
            vec![Remark { sentence: format!("{}: {reason}", run.file_name(*file)), basis }]
        }
        Witness::ServiceRow(name) => Vec::from_iter(run.service_row(name).map(|row| Remark::check(row.reason))),
        Witness::Violation(violation) => vec![Remark::check(format!("{}.", violation.sentence))],
        Witness::Event(event) => {
            let remark = |event: &Event| Remark { sentence: run.sentence(event), basis: Basis::Event(event.id) };
            prelude(run, event).iter().chain([event]).map(remark).collect()
        }
    }
}

/// One event to show before this one: for a failover the last failure, and otherwise from the chain of events that the
/// engine has recorded, a failure or the last message that a server waited for.
fn prelude(run: &Session, event: &Event) -> Option<Event> {
    let is_failure = |event: &&Event| event.importance() == Importance::Fault;
    // No experiment names the fault that a learner's own code has ignored.
    let is_own_ack = !can_rerun(run) && matches!(event.kind, EventKind::OperationDone { .. });
    if event.importance() == Importance::Failover || is_own_ack {
        return run.events().before(event.id).incidents().iter().rfind(is_failure).cloned();
    }
    let earlier = |event: &Event| run.events().find(event.cause?);
    let is_within_request = |event: &Event| !matches!(event.kind, EventKind::OperationStarted { .. });
    let chain: Vec<Event> =
        successors(earlier(event), earlier).take(CHAIN_LIMIT).take_while(is_within_request).collect();
    let is_between_servers = |event: &&Event| {
        matches!(event.kind, EventKind::MessageReceived { from: NodeId::Server(_), to: NodeId::Server(_), .. })
    };
    chain.iter().find(is_failure).or_else(|| chain.iter().find(is_between_servers)).or(chain.first()).cloned()
}

fn is_request(command: &Command) -> bool {
    matches!(*command.plain(), Command::Write { .. } | Command::Read { .. } | Command::Call { .. })
}

/// A command as a sentence names it.
pub(crate) fn quoted_command(timed: &TimedCommand) -> String {
    let time = if timed.at == Time::ZERO { "the start".to_owned() } else { shown(timed.at.since(Time::ZERO)) };
    format!("“{}” at {time}", command_label(&timed.command))
}

fn sentence(cause: &Cause) -> String {
    let named = |commands: &[TimedCommand]| listed(&commands.iter().map(quoted_command).collect::<Vec<_>>());
    match cause {
        Cause::Necessary(commands) if commands.len() > 1 => {
            format!("A rerun meets this goal if it leaves out just one of {}.", named(commands))
        }
        Cause::Necessary(commands) => format!("A rerun without {} meets this goal.", named(commands)),
        Cause::Sufficient(faults) => format!("A rerun with no fault but {} still misses this goal.", named(faults)),
        Cause::NoFault => "A rerun without any fault still misses this goal.".to_owned(),
    }
}

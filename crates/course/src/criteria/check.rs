//! Checks whether an attempt meets a criterion, first by its search, and then one seed at a time.

use std::mem::discriminant;
use std::sync::Arc;

use replicarium_engine::notation::exact;
use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Condition, Counted, Expectation, Override, Scenario, TimedCommand};
use replicarium_session::analysis::{self, Audit, AuditFindings, Harm, HarmDone, Progress};
use replicarium_session::{ExpectationResult, Fulfilment, Session};

use crate::criteria::fault_search::FaultSearch;
use crate::criteria::finding::{Basis, Finding, Remark};
use crate::criteria::key_moment::is_about_nines;
use crate::criteria::result::{CriterionResult, Outcome};
use crate::criteria::tolerance::ToleranceCheck;
use crate::criteria::{cause, evidence, fault_times, narration};
use crate::error::ExerciseError;
use crate::exercise::attempt::{Attempt, Running};
use crate::exercise::criterion::{Audited, Criterion, KEPT, Seeds};
use crate::exercise::depth::Depth;
use crate::exercise::tolerance::Tolerance;
use crate::exercise::{Exercise, Kind};

/// The check of one criterion, in progress.
pub(crate) struct CriterionCheck {
    /// The criterion and the scenario for each of its moments.
    moments: Vec<(Criterion, Arc<Scenario>)>,
    /// The learner's commands.
    commands: Vec<TimedCommand>,
    tolerance: Option<Tolerance>,
    depth: Depth,
    /// Whether the cause is named for a success too.
    is_break: bool,
    hides_goal: bool,
    /// The search, until it has ended. It comes first, because its failing run is the shortest.
    search: Option<FaultSearch>,
    /// What the search tried, if it found no failure.
    search_summary: Finding,
    seeds: Vec<u64>,
    /// How many of the seeds are public. Feedback must not name the others.
    public_seeds: usize,
    /// How many cases were checked. A case is a moment under a seed.
    done: usize,
    stage: Option<Stage>,
    /// What held in the first case, or at the worst moment of a restore.
    observed: Vec<Remark>,
    /// The first run of an attack that has met the criterion.
    success: Option<Outcome>,
    /// The longest loss or restore so far, and the time of that case's first command.
    worst: Option<(Span, Span)>,
}

/// The current stage of a case.
enum Stage {
    Running(Box<Running>),
    ToleranceCheck(Box<ToleranceCheck>, Box<Attempt>),
    /// The audit, and the run that it injects faults into.
    Auditing(Box<Audit>, Box<Session>),
}

impl CriterionCheck {
    /// Starts checking an attempt.
    pub fn new(
        criterion: &Criterion,
        exercise: &Exercise,
        (overrides, commands): (&[Override], &[TimedCommand]),
        secret: &[u64],
        hides_goal: bool,
    ) -> Result<Self, ExerciseError> {
        let overrides = [overrides, &criterion.overrides].concat();
        let scenario = exercise.varied(&overrides)?;
        let seed = exercise.grading_seed();
        let search = criterion.search.clone().map(|settings| FaultSearch::new(&scenario, seed, commands, settings));
        let mut moments = vec![(criterion.clone(), Arc::clone(&scenario))];
        let longer = |delay| {
            let until = Override { key: "until".to_owned(), value: exact(scenario.until + delay) };
            exercise.varied(&[overrides.as_slice(), &[until]].concat())
        };
        let cycle = fault_times::cycle(&scenario);
        let mut delays = fault_times::even(cycle, criterion.moments);
        if criterion.worst_moment {
            delays = fault_times::with_critical(
                delays,
                criterion,
                &Attempt::run(&longer(cycle)?, seed, commands).session,
                cycle,
            );
        }
        for delay in delays {
            moments.push((criterion.delayed_to(criterion.begins_at() + delay), longer(delay)?));
        }
        Ok(Self {
            moments,
            commands: commands.to_vec(),
            tolerance: criterion.tolerance.clone(),
            depth: criterion.depth,
            is_break: exercise.kind == Kind::Break,
            hides_goal,
            search,
            search_summary: Finding::default(),
            seeds: criterion.seeds(seed, secret),
            public_seeds: criterion.seeds(seed, &[]).len(),
            done: 0,
            stage: None,
            observed: Vec::new(),
            success: None,
            worst: None,
        })
    }

    /// Runs one slice of a search, a run or an audit. Returns the result once it is known.
    pub fn step(&mut self) -> Option<CriterionResult> {
        if let Some(search) = self.search.take() {
            match search.step() {
                FaultSearch::Ended(result) if result.is_met => self.search_summary = result.finding,
                FaultSearch::Ended(missed) => return Some(missed),
                open => self.search = Some(open),
            }
            return None;
        }
        let Some(seed) = self.seeds.get(self.done / self.moments.len()).copied() else { return Some(self.met()) };
        let (criterion, scenario) = &self.moments[self.done % self.moments.len()];
        let begin = || Running::new(scenario, seed, &[self.commands.as_slice(), &criterion.commands].concat());
        let audit = |attempt: &Attempt| {
            let audited = criterion.audit.as_ref()?;
            let session = attempt.at(audited.at);
            Some(Stage::Auditing(Box::new(self.depth.audit(&session, audited.pairs)), Box::new(session)))
        };
        let (sentences, next) = match self.stage.take().unwrap_or_else(|| Stage::Running(Box::new(begin()))) {
            Stage::Running(mut running) => {
                if running.step() {
                    (Vec::new(), Some(Stage::Running(running)))
                } else {
                    let attempt = running.finish();
                    let sentences = match criterion.judge(&attempt, &self.commands, self.hides_goal) {
                        Ok(sentences) => sentences,
                        Err(missed) => return Some(self.name_case(missed, seed)),
                    };
                    if self.is_break && self.done == 0 {
                        self.success = criterion.main_expectation().map(|main| criterion.outcome(&attempt, main));
                    }
                    if self.moments.len() > 1
                        && let Some(span) = fault_times::measure(criterion, &attempt.session)
                        && self.worst.is_none_or(|(worst, _)| span > worst)
                    {
                        self.worst = Some((span, criterion.begins_at()));
                        self.observed.clone_from(&sentences);
                    }
                    let next = match &self.tolerance {
                        Some(tolerance) => {
                            let check = ToleranceCheck::new(tolerance, attempt.at(tolerance.at));
                            Some(Stage::ToleranceCheck(Box::new(check), Box::new(attempt)))
                        }
                        None => audit(&attempt),
                    };
                    (sentences, next)
                }
            }
            Stage::ToleranceCheck(mut check, attempt) => match check.step() {
                None => (Vec::new(), Some(Stage::ToleranceCheck(check, attempt))),
                Some(result) if result.is_met => (result.finding.remarks().cloned().collect(), audit(&attempt)),
                Some(missed) => return Some(self.name_case(missed, seed)),
            },
            Stage::Auditing(mut audit, session) => {
                let audited = criterion.audit.as_ref()?;
                if audit.go_on(|| false).is_some() {
                    (Vec::new(), Some(Stage::Auditing(audit, session)))
                } else {
                    let findings = audit.finish();
                    if let Some((finding, done)) = harm_found(&findings, &audited.harms, audited.own_links) {
                        let session = match audit.writes_in_flight(&finding) {
                            Some(writes) => evidence::run_with_lost_write(*session, &finding.faults, &writes),
                            None => evidence::run_with_harm(*session, &finding.faults, &done),
                        };
                        let missed = CriterionResult::missed_because(finding.sentence)
                            .with_outcome(Outcome::from_harm(&session, &done));
                        return Some(self.name_case(missed.in_run(session, audited.at), seed));
                    }
                    (vec![Remark::check(audited.all_clear(&findings))], None)
                }
            }
        };
        if self.done == 0 && self.worst.is_none() {
            self.observed.extend(sentences);
        }
        self.done += usize::from(next.is_none());
        self.stage = next;
        None
    }

    pub fn search_progress(&self) -> Option<(Progress, bool)> {
        self.search.as_ref()?.progress()
    }

    fn met(&mut self) -> CriterionResult {
        let (criterion, _) = &self.moments[0];
        let worst = self.worst.map(|(_, at)| Time::ZERO + at);
        let summary = match (self.seeds.len(), self.moments.len()) {
            (0, _) => return CriterionResult::missed_because("The criterion has no seed to check."),
            (1, 1) => None,
            (1, count) => {
                let which = worst.map_or_else(|| "first".to_owned(), |at| format!("worst, {at}"));
                Some((format!("It holds at all {count} moments tried."), format!("At the {which}:")))
            }
            (count, _) => {
                let which = if worst.is_some() { "worst" } else { "first" };
                Some((format!("The goal was met in all {count} random runs."), format!("Here is the {which}.")))
            }
        };
        let has_figure = criterion.expectations.iter().any(|expectation| is_measurement(&expectation.condition));
        let observed = std::mem::take(&mut self.observed);
        let remarks = match summary {
            None => observed,
            Some((all, which)) if has_figure => [vec![Remark::check(all), Remark::check(which)], observed].concat(),
            Some((all, _)) => vec![Remark::check(all)],
        };
        let finding = remarks.into_iter().chain(self.search_summary.remarks().cloned()).collect();
        CriterionResult::met(finding).with_outcome(self.success.take())
    }

    /// Says in which case a criterion was missed, if it has several.
    fn name_case(&self, mut missed: CriterionResult, seed: u64) -> CriterionResult {
        let details = &mut missed.finding.details;
        if self.moments.len() > 1 {
            let (criterion, _) = &self.moments[self.done % self.moments.len()];
            details.push(Remark::check(format!("The failure came at {}.", Time::ZERO + criterion.begins_at())));
        }
        missed.is_secret = self.done / self.moments.len() >= self.public_seeds;
        if missed.is_secret {
            details.push(Remark::check("This was a random run with a secret seed."));
        } else if self.seeds.len() > 1 {
            details.push(Remark::check(format!("This was the random run with seed {seed}.")));
        }
        missed
    }
}

/// Whether a condition compares a measured figure with a goal.
#[must_use]
pub fn is_measurement(condition: &Condition) -> bool {
    use Counted::{BackupBytes, DollarsPerTerabyte, SentBytes, Servers, StoredBytes};
    is_about_nines(condition)
        || matches!(
            condition,
            Condition::Latency { .. }
                | Condition::Availability { .. }
                | Condition::Recovery { .. }
                | Condition::Count {
                    counted: BackupBytes | DollarsPerTerabyte | SentBytes | Servers | StoredBytes,
                    ..
                }
        )
}

impl Criterion {
    /// Describes everything that holds in a run, or else the first thing that fails. `own` are the learner's commands.
    fn judge(&self, attempt: &Attempt, own: &[TimedCommand], hides_goal: bool) -> Result<Vec<Remark>, CriterionResult> {
        let session = &attempt.session;
        let in_run = |missed: CriterionResult| missed.in_run(session.clone(), self.begins_at());
        if let Some(full) = attempt.full {
            return Err(in_run(CriterionResult::missed_because(format!("The run stopped early: {full}."))));
        }
        if let Some(error) = narration::code_error(session) {
            let mut missed = in_run(CriterionResult::missed_because(&error.sentence));
            narration::narrate(&mut missed, None);
            return Err(missed);
        }
        let mut remarks = Vec::new();
        for (index, result) in session.judge(&self.expectations).into_iter().enumerate() {
            let expectation = &self.expectations[index];
            let is_met = result.fulfilment == Fulfilment::Met;
            let measured = measured(expectation, result, hides_goal);
            if !is_met {
                let mut finding: Finding = measured.collect();
                finding.headline.extend(late_fault(own, expectation));
                return Err(self.missed(attempt, index, finding));
            }
            remarks.extend(measured);
        }
        if self.invariants {
            if let Some(violation) = session.violations().first() {
                let sentence = format!("An invariant was broken: {}.", violation.sentence);
                return Err(in_run(CriterionResult::missed_because(sentence)));
            }
            remarks.push(Remark::check("Every invariant held."));
        }
        Ok(remarks)
    }

    /// The result for a run that has failed the expectation at this index.
    fn missed(&self, attempt: &Attempt, index: usize, mut finding: Finding) -> CriterionResult {
        let session = &attempt.session;
        match &self.expectations[index].condition {
            condition if is_about_nines(condition) => {
                let Some((loss, sentence)) = evidence::run_with_loss(session.clone()) else {
                    return CriterionResult::missed(finding);
                };
                finding.lead_with(Remark::check(sentence));
                CriterionResult::missed(finding).in_run(loss, session.now().since(session.start()))
            }
            // Watching a run would not explain a price.
            Condition::Count { counted: Counted::DollarsPerTerabyte, .. } => CriterionResult::missed(finding),
            _ => CriterionResult::missed(finding)
                .with_outcome(Some(self.outcome(attempt, index)))
                .in_run(session.clone(), self.begins_at()),
        }
    }

    fn outcome(&self, attempt: &Attempt, deciding: usize) -> Outcome {
        let refused = attempt.refused_commands.clone();
        Outcome::Expectations { run: attempt.session.clone(), refused, all: self.expectations.clone(), deciding }
    }

    /// The index of the last expectation of the same kind as the first, since those before it usually lead up to it.
    fn main_expectation(&self) -> Option<usize> {
        let kind = discriminant(&self.expectations.first()?.condition);
        self.expectations.iter().rposition(|expectation| discriminant(&expectation.condition) == kind)
    }

    /// The seeds under which it is checked: its own range and the secret seeds, or else the exercise's one seed.
    pub(crate) fn seeds(&self, single: u64, secret: &[u64]) -> Vec<u64> {
        let Some(Seeds { from, to }) = self.seeds else { return vec![single] };
        let mut seeds: Vec<u64> = (from..=to).collect();
        for seed in secret {
            if !seeds.contains(seed) {
                seeds.push(*seed);
            }
        }
        seeds
    }
}

/// What was measured, and the goal unless it `hides_goal`.
fn measured(
    expectation: &Expectation,
    result: ExpectationResult,
    hides_goal: bool,
) -> impl Iterator<Item = Remark> + use<> {
    // The number of servers that a design needs is the answer to its challenge.
    let is_answer = matches!(expectation.condition, Condition::Count { counted: Counted::Servers, .. });
    let goal = result.goal.filter(|_| !hides_goal && !is_answer).map(Remark::check);
    [Remark { sentence: result.measurement, basis: Basis::Measurement }].into_iter().chain(goal)
}

/// A remark on the learner's first fault, if that came only after an expectation was checked.
fn late_fault(own: &[TimedCommand], expectation: &Expectation) -> Option<Remark> {
    let first = own.iter().filter(|timed| timed.command.is_fault()).min_by_key(|timed| timed.at)?;
    let is_late = first.at > Time::ZERO + expectation.at;
    is_late.then(|| Remark::check(format!("That was before your first fault, {}.", cause::quoted_command(first))))
}

impl Audited {
    fn all_clear(&self, findings: &AuditFindings) -> String {
        let faults = if self.pairs { "No fault and no pair of faults" } else { "No single fault" };
        let harms: Vec<&str> = self.harms.iter().map(|harm| harm_phrase(*harm)).collect();
        findings.scope.all_clear(&format!("{faults} {}", harms.join(" or ")))
    }
}

/// The first of these harms that an audit found, with its finding. Cutting a client's own link counts only with
/// `own_links`, because it says nothing about the cluster.
fn harm_found(report: &AuditFindings, harms: &[Harm], own_links: bool) -> Option<(analysis::Finding, HarmDone)> {
    let is_relevant = |done: &HarmDone| harms.contains(&done.harm) && (own_links || done.client.is_none());
    if let Some(done) = report.already.iter().find(|done| is_relevant(done)) {
        let sentence = format!("Even without a fault, the cluster {}.", done.describe());
        return Some((analysis::Finding { faults: Vec::new(), harms: vec![done.clone()], sentence }, done.clone()));
    }
    report.findings.iter().find_map(|finding| {
        let done = finding.harms.iter().find(|done| is_relevant(done))?;
        Some((finding.clone(), done.clone()))
    })
}

/// For each keyword of `keeps`, the audit's finding that violates it, if any.
#[must_use]
pub fn kept(report: &AuditFindings) -> Vec<(&'static str, Option<String>)> {
    let found = |harm| harm_found(report, &[harm], false).map(|(finding, _)| finding.sentence);
    KEPT.iter().map(|(word, harm)| (*word, found(*harm))).collect()
}

fn harm_phrase(harm: Harm) -> &'static str {
    match harm {
        Harm::LosesData => "loses data",
        Harm::StopsReads => "stops reads",
        Harm::StopsWrites => "stops writes",
        Harm::StopsService => "stops a service",
        Harm::OverloadsService => "overloads a service",
    }
}

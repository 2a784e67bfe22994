//! Checks whether an attempt meets a criterion, first by its search, and then one seed at a time.

use std::mem::discriminant;
use std::sync::Arc;

use replicarium_engine::notation::exact;
use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Condition, Counted, Expectation, Override, Scenario, TimedCommand};
use replicarium_session::analysis::{Audit, AuditFindings, Finding, Harm, HarmDone, Progress};
use replicarium_session::{Fulfilment, Session};

use crate::criteria::fault_search::FaultSearch;
use crate::criteria::key_moment::{finding, is_about_nines};
use crate::criteria::result::{Counterexample, CriterionResult};
use crate::criteria::rubric::CriterionRules;
use crate::criteria::tolerance::{Tolerance, ToleranceCheck};
use crate::criteria::{cause, evidence, fault_times, narration};
use crate::error::ExerciseError;
use crate::exercise::attempt::{Attempt, Running};
use crate::exercise::criterion::{Audited, Criterion, KEPT, Seeds};
use crate::exercise::depth::Depth;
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
    search_summary: Option<String>,
    seeds: Vec<u64>,
    /// How many of the seeds are public. Feedback must not name the others.
    public_seeds: usize,
    /// How many cases were checked. A case is a moment under a seed.
    done: usize,
    stage: Option<Stage>,
    /// What held in the first case, or at the worst moment of a restore.
    observed: Vec<String>,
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
        rules: &CriterionRules,
        exercise: &Exercise,
        (overrides, commands): (&[Override], &[TimedCommand]),
        secret: &[u64],
        hides_goal: bool,
    ) -> Result<Self, ExerciseError> {
        let overrides = [overrides, &criterion.overrides].concat();
        let scenario = exercise.varied(&overrides)?;
        let seed = exercise.grading_seed();
        let search = rules.search.clone().map(|settings| FaultSearch::new(&scenario, seed, commands, settings));
        let mut moments = vec![(criterion.clone(), Arc::clone(&scenario))];
        let longer = |delay| {
            let until = Override { key: "until".to_owned(), value: exact(scenario.until + delay) };
            exercise.varied(&[overrides.as_slice(), &[until]].concat())
        };
        let cycle = fault_times::cycle(&scenario);
        let mut delays = fault_times::even(cycle, rules.moments.unwrap_or(1));
        if rules.worst_moment {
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
            tolerance: rules.tolerance.clone(),
            depth: rules.depth,
            is_break: exercise.kind == Kind::Break,
            hides_goal,
            search,
            search_summary: None,
            seeds: criterion.seeds(seed, secret),
            public_seeds: criterion.seeds(seed, &[]).len(),
            done: 0,
            stage: None,
            observed: Vec::new(),
            worst: None,
        })
    }

    /// Runs one slice of a search, a run or an audit. Returns the result once it is known.
    pub fn step(&mut self) -> Option<CriterionResult> {
        if let Some(search) = self.search.take() {
            match search.step() {
                FaultSearch::Ended(CriterionResult::Met(sentence)) => self.search_summary = Some(sentence),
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
                    let sentences = match criterion.judge(&attempt, self.is_break, self.hides_goal) {
                        Ok(sentences) => sentences,
                        Err(missed) => return Some(self.name_case(missed, seed)),
                    };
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
                Some(CriterionResult::Met(sentence)) => (vec![sentence], audit(&attempt)),
                Some(missed) => return Some(self.name_case(missed, seed)),
            },
            Stage::Auditing(mut audit, session) => {
                let audited = criterion.audit.as_ref()?;
                if audit.go_on(|| false).is_some() {
                    (Vec::new(), Some(Stage::Auditing(audit, session)))
                } else if let Some((finding, done)) = harm_found(&audit.finish(), &audited.harms, audited.own_links) {
                    let session = match audit.writes_in_flight(&finding) {
                        Some(writes) => evidence::run_with_lost_write(*session, &finding.faults, &writes),
                        None => evidence::run_with_harm(*session, &finding.faults, &done),
                    };
                    let found = cause::followed_by(cause::of_harm(&session, &done), &finding.sentence);
                    let run = Some(Box::new(Counterexample { session, from: audited.at }));
                    return Some(self.name_case(CriterionResult::Missed(found, run), seed));
                } else {
                    (vec![audited.sentence()], None)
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

    fn met(&self) -> CriterionResult {
        let (criterion, _) = &self.moments[0];
        let (all, first) = match (self.seeds.as_slice(), self.moments.len()) {
            ([], _) => return CriterionResult::Missed("The criterion has no seed to check.".to_owned(), None),
            ([_], 1) => (String::new(), String::new()),
            ([_], count) => {
                let which =
                    self.worst.map_or_else(|| "first".to_owned(), |(_, at)| format!("worst, {}", Time::ZERO + at));
                (format!("It holds at all {count} moments tried."), format!("At the {which}:"))
            }
            _ => {
                let which = if self.worst.is_some() { "Here is the worst." } else { "Here is the first." };
                (format!("The goal was met in all {} random runs.", self.seeds.len()), which.to_owned())
            }
        };
        let has_figure = criterion.expectations.iter().any(|expectation| is_measurement(&expectation.condition));
        let mut parts = vec![all.as_str()];
        if all.is_empty() || has_figure {
            parts.push(&first);
            parts.extend(self.observed.iter().map(String::as_str));
        }
        parts.extend(self.search_summary.as_deref());
        CriterionResult::Met(parts.join(" ").trim().to_owned())
    }

    /// Says in which case a criterion was missed, if it has several.
    fn name_case(&self, result: CriterionResult, seed: u64) -> CriterionResult {
        let CriterionResult::Missed(mut found, run) = result else { return result };
        if self.moments.len() > 1 {
            let (criterion, _) = &self.moments[self.done % self.moments.len()];
            found = format!("{found} The failure came at {}.", Time::ZERO + criterion.begins_at());
        }
        let found = match self.seeds.len() {
            0 | 1 => found,
            _ if self.done / self.moments.len() >= self.public_seeds => {
                format!("{found} This was a random run with a secret seed.")
            }
            _ => format!("{found} This was the random run with seed {seed}."),
        };
        CriterionResult::Missed(found, run)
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
    /// Describes everything that holds in a run, or else the first thing that fails, with its cause.
    fn judge(
        &self,
        attempt: &Attempt,
        explains_success: bool,
        hides_goal: bool,
    ) -> Result<Vec<String>, CriterionResult> {
        let session = &attempt.session;
        let run = || Some(Box::new(Counterexample { session: session.clone(), from: self.begins_at() }));
        if let Some(full) = attempt.full {
            return Err(CriterionResult::Missed(format!("The run stopped early: {full}."), run()));
        }
        if let Some(error) = narration::code_error(session) {
            return Err(narration::narrate(CriterionResult::Missed(error.sentence.clone(), run()), None));
        }
        let mut sentences: Vec<String> = Vec::new();
        for (expectation, result) in self.expectations.iter().zip(session.judge(&self.expectations)) {
            let found = finding(session, expectation, &result, hides_goal);
            if result.fulfilment != Fulfilment::Met {
                return Err(narration::narrate(missed(session, expectation, found, run()), Some(expectation)));
            }
            sentences.push(found);
        }
        if explains_success && let Some(main) = self.main_expectation() {
            sentences[0] = cause::explained(session, main, &sentences[0]);
        }
        if self.invariants {
            if let Some(violation) = session.violations().first() {
                return Err(CriterionResult::Missed(
                    format!("An invariant was broken: {}.", violation.sentence),
                    run(),
                ));
            }
            sentences.push("Every invariant held.".to_owned());
        }
        Ok(sentences)
    }

    /// The first expectation, or the last of its kind, since those before it usually lead up to that one.
    fn main_expectation(&self) -> Option<&Expectation> {
        let kind = discriminant(&self.expectations.first()?.condition);
        self.expectations.iter().rfind(|expectation| discriminant(&expectation.condition) == kind)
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

/// An expectation that failed, with its cause and the run that shows it.
fn missed(
    session: &Session,
    expectation: &Expectation,
    found: String,
    run: Option<Box<Counterexample>>,
) -> CriterionResult {
    if is_about_nines(&expectation.condition) {
        let from = session.now().since(session.start());
        return match evidence::run_with_loss(session.clone()) {
            Some((session, loss)) => {
                CriterionResult::Missed(format!("{loss} {found}"), Some(Box::new(Counterexample { session, from })))
            }
            None => CriterionResult::Missed(found, None),
        };
    }
    // Watching a run would not explain a price.
    let is_price = matches!(expectation.condition, Condition::Count { counted: Counted::DollarsPerTerabyte, .. });
    CriterionResult::Missed(cause::explained(session, expectation, &found), run.filter(|_| !is_price))
}

impl Audited {
    fn sentence(&self) -> String {
        let faults = if self.pairs { "No fault and no pair of faults" } else { "No single fault" };
        let harms: Vec<&str> = self.harms.iter().map(|harm| harm_phrase(*harm)).collect();
        format!("{faults} {}.", harms.join(" or "))
    }
}

/// The first of these harms that an audit found, with its finding. Cutting a client's own link counts only with
/// `own_links`, because it says nothing about the cluster.
fn harm_found(report: &AuditFindings, harms: &[Harm], own_links: bool) -> Option<(Finding, HarmDone)> {
    let is_relevant = |done: &HarmDone| harms.contains(&done.harm) && (own_links || done.client.is_none());
    if let Some(done) = report.already.iter().find(|done| is_relevant(done)) {
        let sentence = format!("Even without a fault, the cluster {}.", done.describe());
        return Some((Finding { faults: Vec::new(), harms: vec![done.clone()], sentence }, done.clone()));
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

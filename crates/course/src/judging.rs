//! Checks whether an attempt meets a criterion, first by its search, and then one seed at a time.

use std::sync::Arc;

use replicarium_engine::notation::exact;
use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Condition, Counted, Expectation, Override, Scenario, TimedCommand};
use replicarium_session::analysis::{Audit, AuditFindings, AuditSettings, Fault, Harm, HarmDone, Progress};
use replicarium_session::{Fulfilment, Session};

use super::criterion::{Audited, Criterion, KEPT, Seeds};
use super::decisive::is_about_nines;
use super::error::ExerciseError;
use super::judged::{Counterexample, Judged};
use super::rubric::CriterionRules;
use super::run::{Attempt, Running};
use super::searching::Searching;
use super::task::{Exercise, Kind};
use super::tolerance::{Tolerance, Tolerating};
use super::{cause, evidence, moments, telling};

/// The check of one criterion, in progress.
pub(super) struct Judging {
    /// The criterion and the scenario for each of its moments.
    moments: Vec<(Criterion, Arc<Scenario>)>,
    /// The learner's commands.
    commands: Vec<TimedCommand>,
    tolerance: Option<Tolerance>,
    /// Whether the cause is named for a success too.
    is_break: bool,
    /// The search, until it has ended. It comes first, because its failing run is the shortest.
    searching: Option<Searching>,
    /// What the search tried, if it found no failure.
    searched: Option<String>,
    seeds: Vec<u64>,
    /// How many of the seeds are public. Feedback must not name the others.
    public: usize,
    /// How many cases were judged. A case is a moment under a seed.
    done: usize,
    stage: Option<Stage>,
    /// What held in the first case, or at the worst moment of a restore.
    observed: Vec<String>,
    /// The longest loss or restore so far, and the time of that case's first command.
    worst: Option<(Span, Span)>,
}

/// How far a case has come.
enum Stage {
    Running(Box<Running>),
    Tolerating(Box<Tolerating>, Box<Attempt>),
    /// With the run that it injects faults into.
    Auditing(Box<Audit>, Box<Session>),
}

impl Judging {
    /// Starts checking an attempt.
    pub fn new(
        criterion: &Criterion,
        rules: &CriterionRules,
        exercise: &Exercise,
        (overrides, commands): (&[Override], &[TimedCommand]),
        secret: &[u64],
    ) -> Result<Self, ExerciseError> {
        let overrides = [overrides, &criterion.overrides].concat();
        let scenario = exercise.varied(&overrides)?;
        let seed = exercise.grading_seed();
        let searching = rules.search.clone().map(|settings| Searching::new(&scenario, seed, commands, settings));
        let mut moments = vec![(criterion.clone(), Arc::clone(&scenario))];
        let longer = |delay| {
            let until = Override { key: "until".to_owned(), value: exact(scenario.until + delay) };
            exercise.varied(&[overrides.as_slice(), &[until]].concat())
        };
        let cycle = moments::cycle(&scenario);
        let mut delays = moments::even(cycle, rules.moments.unwrap_or(1));
        if rules.worst_moment {
            delays = moments::with_critical(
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
            is_break: exercise.kind == Kind::Break,
            searching,
            searched: None,
            seeds: criterion.seeds(seed, secret),
            public: criterion.seeds(seed, &[]).len(),
            done: 0,
            stage: None,
            observed: Vec::new(),
            worst: None,
        })
    }

    /// Runs one slice of a search, a run or an audit. Returns the result once it is known.
    pub fn step(&mut self) -> Option<Judged> {
        if let Some(searching) = self.searching.take() {
            match searching.step() {
                Searching::Ended(Judged::Met(sentence)) => self.searched = Some(sentence),
                Searching::Ended(missed) => return Some(missed),
                open => self.searching = Some(open),
            }
            return None;
        }
        let Some(seed) = self.seeds.get(self.done / self.moments.len()).copied() else { return Some(self.met()) };
        let (criterion, scenario) = &self.moments[self.done % self.moments.len()];
        let begin = || Running::new(scenario, seed, &[self.commands.as_slice(), &criterion.commands].concat());
        let audit = |attempt: &Attempt| {
            let audited = criterion.audit.as_ref()?;
            let session = attempt.at(audited.at);
            Some(Stage::Auditing(Box::new(audited.begin(&session)), Box::new(session)))
        };
        let (sentences, next) = match self.stage.take().unwrap_or_else(|| Stage::Running(Box::new(begin()))) {
            Stage::Running(mut running) => {
                if running.step() {
                    (Vec::new(), Some(Stage::Running(running)))
                } else {
                    let attempt = running.finish();
                    let sentences = match criterion.judge(&attempt, self.is_break) {
                        Ok(sentences) => sentences,
                        Err(missed) => return Some(self.in_case(missed, seed)),
                    };
                    let measured = moments::measure(criterion, &attempt.session).filter(|_| self.moments.len() > 1);
                    if let Some(span) = measured.filter(|span| self.worst.is_none_or(|(worst, _)| *span > worst)) {
                        self.worst = Some((span, criterion.begins_at()));
                        self.observed.clone_from(&sentences);
                    }
                    let next = match &self.tolerance {
                        Some(tolerance) => {
                            let tolerating = Tolerating::new(tolerance, attempt.at(tolerance.at));
                            Some(Stage::Tolerating(Box::new(tolerating), Box::new(attempt)))
                        }
                        None => audit(&attempt),
                    };
                    (sentences, next)
                }
            }
            Stage::Tolerating(mut tolerating, attempt) => match tolerating.step() {
                None => (Vec::new(), Some(Stage::Tolerating(tolerating, attempt))),
                Some(Judged::Met(sentence)) => (vec![sentence], audit(&attempt)),
                Some(missed) => return Some(self.in_case(missed, seed)),
            },
            Stage::Auditing(mut audit, session) => {
                let audited = criterion.audit.as_ref()?;
                if audit.go_on(|| false).is_some() {
                    (Vec::new(), Some(Stage::Auditing(audit, session)))
                } else if let Some((found, faults, done)) =
                    harm_found(&audit.finish(), &audited.harms, audited.own_links)
                {
                    let run = Counterexample { session: evidence::of_harm(*session, &faults, &done), from: audited.at };
                    return Some(self.in_case(Judged::Missed(found, Some(Box::new(run))), seed));
                } else {
                    (vec![audited.sentence()], None)
                }
            }
        };
        self.observed.extend(sentences.into_iter().filter(|_| self.done == 0 && self.worst.is_none()));
        self.done += usize::from(next.is_none());
        self.stage = next;
        None
    }

    pub fn search_progress(&self) -> Option<(Progress, bool)> {
        self.searching.as_ref()?.progress()
    }

    fn met(&self) -> Judged {
        let (criterion, _) = &self.moments[0];
        let (all, first) = match (self.seeds.as_slice(), self.moments.len()) {
            ([], _) => return Judged::Missed("The criterion has no seed to check.".to_owned(), None),
            ([_], 1) => (String::new(), String::new()),
            ([_], count) => {
                let which =
                    self.worst.map_or_else(|| "first".to_owned(), |(_, at)| format!("worst, {}", Time::ZERO + at));
                (format!("It holds at all {count} moments tried."), format!("At the {which}:"))
            }
            ([first, ..], _) => {
                let which =
                    self.worst.map_or_else(|| format!("Under seed {first}:"), |_| "At the worst moment:".to_owned());
                (format!("The goal was met in all {} random runs.", self.seeds.len()), which)
            }
        };
        let has_figure = criterion.expectations.iter().any(|expectation| is_measurement(&expectation.condition));
        let mut parts = vec![all.as_str()];
        if all.is_empty() || has_figure {
            parts.push(&first);
            parts.extend(self.observed.iter().map(String::as_str));
        }
        parts.extend(self.searched.as_deref());
        Judged::Met(parts.join(" ").trim().to_owned())
    }

    /// Says in which case a criterion was missed, if it has several.
    fn in_case(&self, judged: Judged, seed: u64) -> Judged {
        let Judged::Missed(mut found, run) = judged else { return judged };
        if self.moments.len() > 1 {
            let (criterion, _) = &self.moments[self.done % self.moments.len()];
            found = format!("With the failure at {}: {found}", Time::ZERO + criterion.begins_at());
        }
        let found = match self.seeds.len() {
            0 | 1 => found,
            _ if self.done / self.moments.len() >= self.public => format!("Under a secret seed: {found}"),
            _ => format!("Under seed {seed}: {found}"),
        };
        Judged::Missed(found, run)
    }
}

/// Whether a condition compares a measured figure with a goal.
#[must_use]
pub fn is_measurement(condition: &Condition) -> bool {
    use Counted::{BackupBytes, DollarsPerTerabyte, SentBytes, StoredBytes};
    is_about_nines(condition)
        || matches!(
            condition,
            Condition::Latency { .. }
                | Condition::Availability { .. }
                | Condition::Recovery { .. }
                | Condition::Count { counted: BackupBytes | DollarsPerTerabyte | SentBytes | StoredBytes, .. }
        )
}

impl Criterion {
    /// Describes everything that holds in a run, or else the first thing that fails, with its cause.
    fn judge(&self, attempt: &Attempt, explains_success: bool) -> Result<Vec<String>, Judged> {
        let session = &attempt.session;
        let run = || Some(Box::new(Counterexample { session: session.clone(), from: self.begins_at() }));
        if let Some(full) = attempt.full {
            return Err(Judged::Missed(format!("The run stopped early: {full}."), run()));
        }
        if let Some(error) = telling::code_error(session) {
            return Err(telling::in_steps(Judged::Missed(error.sentence.clone(), run()), None));
        }
        let mut sentences: Vec<String> = Vec::new();
        for (expectation, result) in self.expectations.iter().zip(session.judge(&self.expectations)) {
            if result.fulfilment != Fulfilment::Met {
                return Err(telling::in_steps(missed(session, expectation, result.sentence, run()), Some(expectation)));
            }
            sentences.push(result.sentence);
        }
        if explains_success {
            sentences.extend(self.expectations.first().and_then(|first| cause::of(session, first)));
        }
        if self.invariants {
            if let Some(violation) = session.violations().first() {
                return Err(Judged::Missed(format!("An invariant was broken: {}.", violation.sentence), run()));
            }
            sentences.push("Every invariant held.".to_owned());
        }
        Ok(sentences)
    }

    /// The seeds under which it is judged: its own range and the secret seeds, or else the exercise's one seed.
    pub(super) fn seeds(&self, single: u64, secret: &[u64]) -> Vec<u64> {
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
fn missed(session: &Session, expectation: &Expectation, found: String, run: Option<Box<Counterexample>>) -> Judged {
    if is_about_nines(&expectation.condition) {
        let from = session.now().since(session.start());
        return match evidence::of_loss(session.clone()) {
            Some((session, loss)) => {
                Judged::Missed(format!("{found} {loss}"), Some(Box::new(Counterexample { session, from })))
            }
            None => Judged::Missed(found, None),
        };
    }
    match (&expectation.condition, cause::of(session, expectation)) {
        // No run shows a price.
        (Condition::Count { counted: Counted::DollarsPerTerabyte, .. }, _) => Judged::Missed(found, None),
        (_, Some(cause)) => Judged::Missed(format!("{found} {cause}"), run),
        (_, None) => Judged::Missed(found, run),
    }
}

impl Audited {
    fn begin(&self, session: &Session) -> Audit {
        Audit::idle_only(session, AuditSettings { pairs: self.pairs, ..AuditSettings::default() })
    }

    fn sentence(&self) -> String {
        let faults = if self.pairs { "No fault and no pair of faults" } else { "No single fault" };
        let harms: Vec<&str> = self.harms.iter().map(|harm| harm_phrase(*harm)).collect();
        format!("{faults} {}.", harms.join(" or "))
    }
}

/// Describes the first of these harms that an audit found, and returns the faults that cause it. Cutting a client's own
/// link counts only with `own_links`, because it says nothing about the cluster.
fn harm_found(report: &AuditFindings, harms: &[Harm], own_links: bool) -> Option<(String, Vec<Fault>, HarmDone)> {
    let is_relevant = |done: &HarmDone| harms.contains(&done.harm) && (own_links || done.client.is_none());
    if let Some(done) = report.already.iter().find(|done| is_relevant(done)) {
        return Some((format!("Even without a fault, the cluster {}.", done.describe()), Vec::new(), done.clone()));
    }
    report.findings.iter().find_map(|finding| {
        let done = finding.harms.iter().find(|done| is_relevant(done))?;
        Some((finding.sentence.clone(), finding.faults.clone(), done.clone()))
    })
}

/// For each keyword of `keeps`, the audit's finding that violates it, if any.
#[must_use]
pub fn kept(report: &AuditFindings) -> Vec<(&'static str, Option<String>)> {
    let found = |harm| harm_found(report, &[harm], false).map(|(sentence, ..)| sentence);
    KEPT.iter().map(|(word, harm)| (*word, found(*harm))).collect()
}

fn harm_phrase(harm: Harm) -> &'static str {
    match harm {
        Harm::LosesData => "loses data",
        Harm::StopsReads => "stops reads",
        Harm::StopsWrites => "stops writes",
        Harm::StopsService => "stops a service",
    }
}

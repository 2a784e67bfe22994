//! Background analysis of a draft, in slices: the facts of its run, the effect of single faults, lint, and the failing
//! attempts near its solution.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_course::{
    Attempt, Exercise, Fact, Grading, Lint, Linting, Right, Running, Secret, Submission, Trial, hold, kept, near,
};
use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Condition, Scenario, TimedCommand};
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditSettings, time_to_settle};

/// How far a run advances in one step.
const SLICE: Span = Span::from_millis(200);

/// The results of running a draft.
#[derive(Clone, Debug, Default)]
pub(super) struct Known {
    pub(super) facts: Vec<Fact>,
    /// The conditions that hold at the end of the run, but not once the cluster has had more time to settle.
    transient: Vec<Condition>,
    /// Whether each answer is correct, by question ID and answer ID.
    pub(super) right: BTreeMap<(String, String), bool>,
    /// The commands that were refused, and why the run stopped early if it did.
    pub(super) notes: Vec<String>,
}

impl Known {
    pub(super) fn is_transient(&self, fact: &Fact) -> bool {
        self.transient.contains(&fact.condition)
    }
}

/// For each audited property, a single fault that breaks it, if there is one.
pub(super) type AuditResults = Vec<(&'static str, Option<String>)>;

/// An attempt and the criteria that it fails.
pub(super) type Tried = (Trial, Vec<String>);

/// The result of a job.
pub(super) enum Found {
    Known(Known),
    AuditResults(AuditResults),
    Lint(Lint),
    Near(Vec<Tried>),
}

/// A job in progress. It can be dropped at any time.
pub(super) struct Work {
    job: Job,
    /// The progress as (done, total).
    pub(super) progress: Option<(usize, usize)>,
}

enum Job {
    Run(Box<Runs>),
    Settle(Box<Settling>),
    Audit { running: Option<Box<Running>>, audit: Option<Box<Audit>> },
    Lint(Option<Box<Linting>>),
    Near { exercise: Box<Exercise>, tries: Vec<Trial>, grading: Option<Box<Grading>>, found: Vec<Tried> },
}

/// The run with the solution, followed by the baseline run that it is compared with.
struct Runs {
    exercise: Exercise,
    running: Running,
    baseline: Option<Running>,
    done: Option<Attempt>,
}

impl Runs {
    fn step(&mut self) -> Option<Settling> {
        if self.running.step() {
            return None;
        }
        if let Some(next) = self.baseline.take() {
            self.done = Some(core::mem::replace(&mut self.running, next).finish());
            return None;
        }
        let done = self.done.take()?;
        let baseline = core::mem::replace(&mut self.running, with_nothing(&self.exercise)).finish();
        let known = known(&self.exercise, &done, &baseline);
        let until = done.session.now() + time_to_settle(done.session.world());
        Some(Settling { known, session: done.session, until })
    }
}

/// Continues the run beyond its end, to find the facts that don't last.
struct Settling {
    known: Known,
    session: Session,
    until: Time,
}

impl Settling {
    fn step(&mut self) -> Option<Known> {
        let session = &mut self.session;
        if session.now() < self.until && session.check_room().is_ok() {
            session.advance(self.until.min(session.now() + SLICE));
            return None;
        }
        let mut known = core::mem::take(&mut self.known);
        let true_facts = known.facts.iter().filter(|fact| fact.is_so);
        let conditions: Vec<Condition> = true_facts.map(|fact| fact.condition.clone()).collect();
        let lasting = hold(session, &conditions);
        let judged = conditions.into_iter().zip(lasting);
        known.transient = judged.filter(|(_, lasts)| !lasts).map(|(condition, _)| condition).collect();
        Some(known)
    }
}

impl Work {
    /// Finds the facts that hold at the end of the run.
    pub(super) fn run(exercise: Exercise) -> Self {
        let running = with_solution(&exercise);
        let baseline = Some(untouched(&exercise));
        Self::new(Job::Run(Box::new(Runs { exercise, running, baseline, done: None })))
    }

    /// Tries every single fault at the end of the run.
    pub(super) fn audit(exercise: &Exercise) -> Self {
        Self::new(Job::Audit { running: Some(Box::new(with_solution(exercise))), audit: None })
    }

    pub(super) fn lint(exercise: Exercise, is_known: &dyn Fn(&str) -> bool) -> Self {
        Self::new(Job::Lint(Some(Box::new(Linting::new(exercise, is_known)))))
    }

    /// Grades the given run, if any, and the attempts near the first solution.
    pub(super) fn near(exercise: Exercise, run: Option<Trial>) -> Self {
        let solution = exercise.solutions.first();
        let is_new = |run: &Trial| {
            solution.is_none_or(|known| (&known.overrides, &known.commands) != (&run.overrides, &run.commands))
        };
        let near = solution.map_or_default(|solution| near(&exercise, solution));
        let mut tries: Vec<Trial> = run.filter(is_new).into_iter().chain(near).collect();
        // Skip the attempts that the exercise doesn't allow.
        tries.retain(|one| {
            let scenario = exercise.varied(&one.overrides);
            scenario.is_ok_and(|scenario| {
                exercise.allowed.check(exercise.limits, &scenario, &one.overrides, &one.commands).is_ok()
            })
        });
        tries.reverse();
        Self::new(Job::Near { exercise: Box::new(exercise), tries, grading: None, found: Vec::new() })
    }

    pub(super) fn is_lint(&self) -> bool {
        matches!(self.job, Job::Lint(_))
    }

    fn new(job: Job) -> Self {
        Self { job, progress: None }
    }

    /// Does one step; returns the result once the job is done.
    pub(super) fn step(&mut self) -> Option<Found> {
        match &mut self.job {
            Job::Run(runs) => {
                self.job = Job::Settle(Box::new(runs.step()?));
                None
            }
            Job::Settle(settling) => settling.step().map(Found::Known),
            Job::Audit { running, audit } => {
                if let Some(one) = running {
                    if !one.step() {
                        let attempt = running.take()?.finish();
                        *audit = Some(Box::new(Audit::new(
                            &attempt.session,
                            AuditSettings { pairs: false, ..AuditSettings::default() },
                        )));
                    }
                    return None;
                }
                let audit = audit.as_mut()?;
                let progress = audit.go_on(|| false);
                self.progress = progress.map(|progress| (progress.done, progress.total));
                progress.is_none().then(|| Found::AuditResults(kept(&audit.finish())))
            }
            Job::Lint(linting) => match linting.as_mut()?.step() {
                Some(progress) => {
                    self.progress = Some((progress.done, progress.total));
                    None
                }
                None => Some(Found::Lint(linting.take()?.finish())),
            },
            Job::Near { exercise, tries, grading, found } => {
                let Some(one) = tries.last() else { return Some(Found::Near(core::mem::take(found))) };
                let begin = || {
                    Grading::new(exercise, &Submission::from_exercise(exercise, Some(one)), &Secret::default())
                        .ok()
                        .map(|grading| Box::new(grading.without_causes()))
                };
                let graded = match grading.take().or_else(begin) {
                    None => None,
                    Some(mut going) => match going.step() {
                        Ok(Some(_)) => {
                            *grading = Some(going);
                            return None;
                        }
                        Ok(None) => Some(going.finish()),
                        Err(_) => None,
                    },
                };
                let trial = tries.pop()?;
                let missed = graded.map(|grade| {
                    grade.criteria.into_iter().filter(|one| !one.passed).map(|one| one.id).collect::<Vec<_>>()
                });
                found.extend(missed.filter(|missed| !missed.is_empty()).map(|missed| (trial, missed)));
                None
            }
        }
    }
}

/// The examiner's commands, which run whatever the learner does. Those of the first criterion represent all criteria.
fn examined(exercise: &Exercise) -> Vec<TimedCommand> {
    exercise.criteria.first().map_or_default(|criterion| criterion.commands.clone())
}

fn with_solution(exercise: &Exercise) -> Running {
    let Some(solution) = exercise.solutions.first() else { return with_nothing(exercise) };
    let commands: Vec<TimedCommand> = solution.commands.iter().cloned().chain(examined(exercise)).collect();
    // Lint reports invalid overrides, so fall back to the unchanged scenario.
    let scenario = exercise.varied(&solution.overrides).unwrap_or_else(|_| exercise.scenario.clone());
    Running::new(&scenario, exercise.seed, &commands)
}

fn with_nothing(exercise: &Exercise) -> Running {
    Running::new(&exercise.scenario, exercise.seed, &examined(exercise))
}

/// The baseline run, without the solution. In an exercise with only questions, it omits the scenario's plan instead.
fn untouched(exercise: &Exercise) -> Running {
    if !exercise.kind.is_of_questions() {
        return with_nothing(exercise);
    }
    let mut scenario = Scenario::clone(&exercise.scenario);
    scenario.plan.clear();
    Running::new(&Arc::new(scenario), exercise.seed, &[])
}

fn known(exercise: &Exercise, done: &Attempt, baseline: &Attempt) -> Known {
    let mut right = BTreeMap::new();
    // Questions refer to the run as the exercise defines it.
    let own = if exercise.kind.is_of_questions() { done } else { baseline };
    for question in exercise.predict.iter().chain(exercise.asked()) {
        if let Ok(Right::Answers(are)) = question.right(exercise, own) {
            let answers = question.answers.iter().zip(are);
            right.extend(answers.map(|(answer, is_right)| ((question.id.clone(), answer.id.clone()), is_right)));
        }
    }
    let notes = done.refused.iter().cloned().chain(done.full.map(|full| format!("The run can’t continue: {full}.")));
    Known { facts: Fact::all(&done.session, &baseline.session), transient: Vec::new(), right, notes: notes.collect() }
}

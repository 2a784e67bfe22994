//! Finds mistakes in an exercise that parses: a question without a right answer, a solution that fails, a wrong attempt
//! that passes.
//!
//! The lint also grades up to 16 designs that differ from the solutions and wrong attempts by one step in one setting.
//! It reports any design that passes but loses data under 40 further seeds (three for an audit, or a criterion without
//! `seeds`).

pub(crate) mod allowed_names;
pub(crate) mod findings;
pub(crate) mod lesson;
pub(crate) mod links;
pub(crate) mod lucky_designs;

use std::collections::BTreeSet;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::quoted;
use replicarium_session::analysis::Progress;

use crate::authoring::designs::is_same;
use crate::error::ExerciseError;
use crate::exercise::attempt::Attempt;
use crate::exercise::question::{Question, Right};
use crate::exercise::variant::Choices;
use crate::exercise::{Exercise, Kind, Trial};
use crate::grading::grade::{CriterionGrade, Grade, Grading};
use crate::grading::secret::Secret;
use crate::limits::COMMANDS_LIMIT;
use crate::lint::findings::{Complaint, Findings};
use crate::questions::streak::VARIANTS_MIN;
use crate::submission::Submission;

/// The minimum number of variants in which questions are checked, since link and disk latencies vary with the seed.
const MIN_VARIANTS: usize = 6;
/// How many seeds are tried to cover every value that an exercise can draw.
const SEEDS_TRIED: u64 = 2_000;
/// The maximum number of further combinations of drawn values that are parsed.
const COMBINATIONS_LIMIT: usize = 200;
/// The minimum number of typical wrong attempts in a build or break challenge.
const MIN_WRONG_ATTEMPTS: usize = 2;

/// The result of linting an exercise.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Lint {
    /// The problems found.
    pub complaints: Vec<Complaint>,
    /// How many variants were checked.
    pub variants: u64,
    /// How many attempts were graded.
    pub graded: usize,
}

/// Lints an exercise. `is_known` says whether an exercise with a given short name exists, and is used to check links.
#[must_use]
pub fn lint(exercise: &Exercise, is_known: &dyn Fn(&str) -> bool) -> Lint {
    let mut linting = Linting::new(exercise.clone(), is_known);
    while linting.step().is_some() {}
    linting.finish()
}

/// A pending check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Task {
    /// Grades an attempt that does nothing.
    EmptyAttempt,
    /// A solution or a wrong attempt, by its index.
    Solution(usize),
    Wrong(usize),
    /// A neighbouring design, by its index.
    Neighbour(usize),
    /// A solution or a neighbouring design that passed, under more seeds.
    SolutionAgain(usize),
    NeighbourAgain(usize),
    /// The task of a lesson.
    Practice,
    /// The questions in the variant of a seed.
    Variant(u64),
    /// Whether the variant of a seed parses.
    Read(u64),
}

/// Lints an exercise incrementally. It can be dropped at any time.
pub struct Linting {
    exercise: Exercise,
    neighbours: Vec<Trial>,
    findings: Findings,
    /// How many variants were checked.
    variants: u64,
    graded: usize,
    /// A stack: the next task is the last element.
    tasks: Vec<Task>,
    total: usize,
    /// The attempt that is being graded.
    grading: Option<Grading>,
}

impl Linting {
    /// Starts linting. `is_known` says whether an exercise with a given short name exists.
    #[must_use]
    pub fn new(exercise: Exercise, is_known: &dyn Fn(&str) -> bool) -> Self {
        let mut findings = Findings::default();
        links::check(&exercise, is_known, &mut findings);
        allowed_names::check(&exercise, &mut findings);
        if exercise.stated_streak.is_some() && exercise.streak().is_none() {
            let message =
                format!("only a diagnose or order challenge with at least {VARIANTS_MIN} variants has a streak");
            findings.add("streak", message);
        }
        let mut tasks = Vec::new();
        if !exercise.criteria.is_empty() {
            tasks.push(Task::EmptyAttempt);
        }
        if !exercise.kind.is_of_questions() && !exercise.is_student_copy() {
            check_trials(&exercise, &mut findings);
            tasks.extend((0..exercise.solutions.len()).map(Task::Solution));
            tasks.extend((0..exercise.wrong.len()).map(Task::Wrong));
        }
        let neighbours = if exercise.kind == Kind::Build { lucky_designs::designs(&exercise) } else { Vec::new() };
        tasks.extend((0..neighbours.len()).map(Task::Neighbour));
        if exercise.kind == Kind::Build {
            tasks.extend((0..exercise.solutions.len()).map(Task::SolutionAgain));
        }
        if exercise.kind == Kind::Lesson {
            tasks.push(Task::Practice);
        }
        let checked_seeds = variants(&exercise);
        tasks.extend(combinations(&exercise, &checked_seeds).into_iter().map(Task::Read));
        tasks.extend(checked_seeds.into_iter().map(Task::Variant));
        tasks.reverse();
        Self { exercise, neighbours, findings, variants: 0, graded: 0, total: tasks.len(), tasks, grading: None }
    }

    /// Leaves out the search for designs that pass by luck, which takes most of a build challenge's time.
    #[must_use]
    pub fn without_neighbours(mut self) -> Self {
        self.tasks.retain(|task| !matches!(task, Task::Neighbour(_) | Task::SolutionAgain(_)));
        self.total = self.tasks.len();
        self
    }

    /// Does one slice of work and returns the progress, or `None` when finished.
    pub fn step(&mut self) -> Option<Progress> {
        let task = *self.tasks.last()?;
        let is_done = match task {
            Task::Variant(seed) => {
                self.variants += 1;
                match check_variant(&self.exercise, seed, &mut self.findings) {
                    Ok(graded) => self.graded += graded,
                    Err(error) => self.findings.add_under(seed, "draw", error.to_string()),
                }
                true
            }
            Task::Read(seed) => {
                if let Err(error) = self.exercise.drawn(seed) {
                    self.findings.add_under(seed, "draw", error.to_string());
                }
                true
            }
            Task::Practice => {
                if let Some(practice) = self.exercise.plan.practice.clone() {
                    lesson::check_practice(&practice, &mut self.findings);
                }
                true
            }
            _ => match self.grade(task) {
                Ok(None) => false,
                Ok(Some(grade)) => {
                    self.graded += 1;
                    self.judge(task, &grade);
                    if let (Task::Neighbour(index), true) = (task, grade.passed) {
                        self.tasks.insert(self.tasks.len() - 1, Task::NeighbourAgain(index));
                        self.total += 1;
                    }
                    true
                }
                // A neighbouring design may conflict with a criterion's settings.
                Err(_) if matches!(task, Task::Neighbour(_)) => true,
                Err(error) => {
                    self.findings.add(task.part(), error.to_string());
                    true
                }
            },
        };
        if is_done {
            self.tasks.pop();
            self.grading = None;
        }
        Some(Progress { done: self.total - self.tasks.len(), total: self.total })
    }

    /// The findings so far.
    #[must_use]
    pub fn finish(self) -> Lint {
        let complaints = self.findings.into_list(self.variants);
        Lint { complaints, variants: self.variants, graded: self.graded }
    }

    /// Does one slice of grading for a task. Returns the grade when finished.
    fn grade(&mut self, task: Task) -> Result<Option<Grade>, ExerciseError> {
        let mut grading = if let Some(grading) = self.grading.take() {
            grading
        } else {
            let exercise = match task {
                Task::SolutionAgain(_) => &lucky_designs::under_more_seeds(&self.exercise, true),
                Task::NeighbourAgain(_) => &lucky_designs::under_more_seeds(&self.exercise, false),
                _ => &self.exercise,
            };
            Grading::new(exercise, &Submission::from_exercise(exercise, self.trial(task)), &Secret::default())?
                .without_causes()
        };
        let needs_all = matches!(task, Task::EmptyAttempt | Task::Solution(_) | Task::Wrong(_));
        if grading.step()?.is_none() || (!needs_all && grading.first_missed().is_some()) {
            return Ok(Some(grading.finish()));
        }
        self.grading = Some(grading);
        Ok(None)
    }

    fn trial(&self, task: Task) -> Option<&Trial> {
        match task {
            Task::Solution(index) | Task::SolutionAgain(index) => self.exercise.solutions.get(index),
            Task::Neighbour(index) | Task::NeighbourAgain(index) => self.neighbours.get(index),
            Task::Wrong(index) => self.exercise.wrong.get(index),
            Task::EmptyAttempt | Task::Practice | Task::Variant(_) | Task::Read(_) => None,
        }
    }

    fn judge(&mut self, task: Task, grade: &Grade) {
        let settings = self
            .trial(task)
            .iter()
            .flat_map(|trial| &trial.overrides)
            .map(|one| format!("{} = {}", one.key, one.value))
            .collect::<Vec<_>>();
        let exercise = &self.exercise;
        let findings = &mut self.findings;
        match task {
            Task::SolutionAgain(_) | Task::NeighbourAgain(_) => {
                if let Some(missed) = grade.criteria.iter().find(|one| !one.passed) {
                    let message = format!(
                        "the design [{}] passes, but only by luck. {} Add a directed worst case, an audit or more seeds",
                        settings.join(", "),
                        missed.found
                    );
                    findings.add(format!("criterion {}", missed.id), message);
                }
            }
            Task::EmptyAttempt => check_criteria(exercise, grade, findings),
            Task::Solution(_) => {
                for missed in grade.criteria.iter().filter(|one| !one.passed) {
                    findings.add(task.part(), format!("it misses {}: {}", missed.id, reason(grade, missed)));
                }
                for note in &grade.notes {
                    findings.add(task.part(), note.clone());
                }
            }
            Task::Wrong(index) => {
                if let Some(trial) = exercise.wrong.get(index) {
                    check_missed(exercise, trial, grade, &task.part(), findings);
                }
            }
            Task::Neighbour(_) | Task::Practice | Task::Variant(_) | Task::Read(_) => {}
        }
    }
}

impl Task {
    /// The part of the exercise that the task checks.
    fn part(self) -> String {
        match self {
            Self::EmptyAttempt | Self::Neighbour(_) | Self::NeighbourAgain(_) => "criterion".to_owned(),
            Self::Practice => "task".to_owned(),
            Self::Solution(index) | Self::SolutionAgain(index) => format!("solution {}", index + 1),
            Self::Wrong(index) => format!("wrong {}", index + 1),
            Self::Variant(_) | Self::Read(_) => "draw".to_owned(),
        }
    }
}

/// Seeds that draw each value of the exercise at least once, its own seed first.
fn variants(exercise: &Exercise) -> Vec<u64> {
    let least = if exercise.kind.is_of_questions() { MIN_VARIANTS } else { 1 };
    let choices = Choices::new(&exercise.file, &exercise.source);
    let mut uncovered = choices.all();
    let mut seeds = Vec::new();
    for seed in core::iter::once(exercise.seed).chain((1..SEEDS_TRIED).filter(|seed| *seed != exercise.seed)) {
        let drawn = choices.drawn(exercise.variant(seed));
        let before = uncovered.len();
        uncovered.retain(|one| !drawn.contains(one));
        if uncovered.len() < before || seeds.len() < least {
            seeds.push(seed);
        }
        if uncovered.is_empty() && seeds.len() >= least {
            break;
        }
    }
    seeds
}

/// Seeds that draw combinations of values which `others` don't cover. Values that work alone may conflict.
fn combinations(exercise: &Exercise, others: &[u64]) -> Vec<u64> {
    let choices = Choices::new(&exercise.file, &exercise.source);
    let drawn = |seed: u64| choices.drawn(exercise.variant(seed));
    if drawn(exercise.seed).len() < 2 {
        return Vec::new();
    }
    let mut covered: BTreeSet<Vec<(&str, usize)>> = others.iter().map(|seed| drawn(*seed)).collect();
    (0..SEEDS_TRIED).filter(|seed| covered.insert(drawn(*seed))).take(COMBINATIONS_LIMIT).collect()
}

/// Finds criteria that hold without any work, or that are never missed. `empty_attempt` is the grade for doing nothing.
fn check_criteria(exercise: &Exercise, empty_attempt: &Grade, findings: &mut Findings) {
    if empty_attempt.criteria.iter().all(|one| one.passed) {
        findings.add("criterion", "all criteria hold when nothing is done");
    }
    for (criterion, untouched) in exercise.criteria.iter().zip(&empty_attempt.criteria) {
        let part = format!("criterion {}", criterion.id);
        let is_missed = exercise.wrong.iter().any(|trial| trial.misses.contains(&criterion.id));
        if untouched.passed && !is_missed && !exercise.is_student_copy() {
            findings.add(&part, "nothing shows that it can be missed; add a wrong try that misses it");
        }
        match (untouched.passed, criterion.already) {
            (true, false) => findings.add(
                part,
                "it holds when nothing is done, and gives points for that; with already = true it counts only together \
                 with the others",
            ),
            (false, true) => findings.add(part, "it does not hold when nothing is done, though already = true says so"),
            (true, true) | (false, false) => {}
        }
    }
}

/// Checks that there are enough solutions and wrong attempts, and that the solutions can be submitted, without
/// running them.
fn check_trials(exercise: &Exercise, findings: &mut Findings) {
    if exercise.solutions.is_empty() {
        findings.add("solution", "expected at least one solution that gets all points");
    }
    for (number, trial) in (1..).zip(&exercise.solutions) {
        let count = trial.commands.len();
        if count > COMMANDS_LIMIT {
            let message = format!("it has {count} commands, but a submission can have at most {COMMANDS_LIMIT}");
            findings.add(format!("solution {number}"), message);
        }
    }
    if let Some(explained) = &exercise.explained {
        let mut solutions = exercise.solutions.iter().filter_map(|trial| exercise.varied(&trial.overrides).ok());
        if !solutions.any(|solution| is_same(&solution, explained)) {
            findings.add("explained", "expected the settings of one of the solutions");
        }
    }
    if exercise.wrong.len() < MIN_WRONG_ATTEMPTS {
        findings
            .add("wrong", format!("expected at least {MIN_WRONG_ATTEMPTS} wrong tries that learners typically make"));
    }
    for (number, trial) in (1..).zip(&exercise.wrong) {
        if trial.belief.as_ref().is_none_or(|belief| belief.trim().is_empty()) {
            findings.add(format!("wrong[{number}].belief"), "expected the mistaken belief that leads to this attempt");
        }
    }
}

/// Why a criterion was missed.
fn reason(grade: &Grade, criterion: &CriterionGrade) -> String {
    grade.refusal.clone().unwrap_or_else(|| criterion.told())
}

/// Checks that a wrong attempt misses exactly the criteria that it lists.
fn check_missed(exercise: &Exercise, trial: &Trial, grade: &Grade, part: &str, findings: &mut Findings) {
    if grade.passed {
        findings.add(part, "it passes");
    }
    if trial.misses.is_empty() {
        findings.add(part, "expected the criteria that it misses, in `misses`");
    }
    let has_partial_check = |id: &str| exercise.criteria.iter().any(|one| one.id == id && one.has_partial_check());
    for one in &grade.criteria {
        match (one.passed, trial.misses.contains(&one.id)) {
            (true, true) => findings.add(part, format!("it meets {}, although `misses` lists it", one.id)),
            // In version 1, `misses` may list only what the partial checks found.
            (false, false) if exercise.version > 1 || !has_partial_check(&one.id) => {
                findings.add(part, format!("it misses {} too: {}", one.id, reason(grade, one)));
            }
            (true, false) | (false, _) => {}
        }
    }
    for missed in &trial.misses {
        if !grade.criteria.iter().any(|one| one.id == *missed) {
            findings.add(part, format!("there is no criterion {}", quoted(missed)));
        }
    }
}

/// Checks one variant: each question has one right answer, each answer has an explanation, each wrong answer has a
/// belief, and the right answers earn all points.
fn check_variant(exercise: &Exercise, seed: u64, findings: &mut Findings) -> Result<usize, ExerciseError> {
    let exercise = exercise.drawn(seed)?;
    let questions: Vec<&Question> = exercise.predict.iter().chain(exercise.asked()).collect();
    if questions.is_empty() {
        return Ok(0);
    }
    let own = Attempt::run(&exercise.scenario, seed, &[]);
    if let Some(full) = own.full {
        findings.add_under(seed, "scenario", full.to_string());
    }
    if exercise.kind == Kind::Lesson {
        lesson::check_pauses(&exercise.plan, &own, findings);
    }
    let mut solution = Submission::new(&exercise);
    for question in questions {
        let part = format!("question {}", question.id);
        let right = question.right(&exercise, &own)?;
        check_right(question, &right, &part, seed, findings);
        let ends = exercise.scenario.until;
        for answer in &question.answers {
            if let Some(see) = answer.see.filter(|see| *see == Span::ZERO || *see > ends) {
                let text = quoted(&answer.text);
                let see = Time::ZERO + see;
                let ends = Time::ZERO + ends;
                let message = format!("the answer {text} has `see` at {see}, outside the run, which ends at {ends}");
                findings.add_under(seed, &part, message);
            }
        }
        if let Some(answer) = question.solution(&right) {
            solution.answers.insert(question.id.clone(), answer);
        }
    }
    let graded = exercise.check_try(&solution)?;
    if exercise.kind.is_of_questions() && !graded.passed {
        findings.add_under(seed, "question", "the right answers don't give all points");
    }
    Ok(1)
}

fn check_right(question: &Question, right: &Right, part: &str, seed: u64, findings: &mut Findings) {
    match right {
        Right::MomentQuestion(None) => findings.add_under(seed, part, "there is no such moment in the run"),
        Right::MomentQuestion(Some(_)) => {}
        Right::Answers(right) => {
            match right.iter().filter(|is_right| **is_right).count() {
                1 => {}
                0 => findings.add_under(seed, part, "no answer is right"),
                count => findings.add_under(seed, part, format!("{count} answers are right")),
            }
            for (answer, is_right) in question.answers.iter().zip(right) {
                let text = quoted(&answer.text);
                if answer.because.is_empty() {
                    findings.add(part, format!("the answer {text} has no explanation"));
                }
                // An answer that is wrong in any variant needs these fields.
                match (answer.belief.is_some(), answer.see.is_some()) {
                    _ if *is_right => {}
                    (true, true) => {}
                    (false, _) => findings.add(part, format!("the answer {text} can be wrong, so it needs a `belief`")),
                    (true, false) => {
                        findings.add(
                            part,
                            format!(
                                "the answer {text} can be wrong, so it needs `see`, the moment that contradicts it"
                            ),
                        );
                    }
                }
            }
        }
    }
}

impl Exercise {
    /// Whether it is a challenge, which is any kind but a lesson.
    #[must_use]
    pub fn is_challenge(&self) -> bool {
        self.kind != Kind::Lesson
    }
}

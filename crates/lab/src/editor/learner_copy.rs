//! The learners' copy, which exists only after grading has shown that the teacher's solutions pass it, and that doing
//! nothing earns no points.

use std::fmt;

use replicarium_course::{
    Attempt, Exercise, ExerciseError, Grade, Grading, Kind, Right, Running, Secret, Submission, Trial,
};
use replicarium_engine::sim::Time;
use replicarium_engine::text::counted;

use super::draft::Draft;
use super::import::changes_design;

/// Each learner gets a variant of their own, so these are checked besides the teacher's.
const OTHER_SEEDS: [u64; 5] = [1, 2, 3, 4, 5];

#[derive(Debug)]
pub(super) struct LearnerCopy {
    file: String,
    text: String,
}

impl LearnerCopy {
    pub(super) fn file(&self) -> &str {
        &self.file
    }

    pub(super) fn text(&self) -> &str {
        &self.text
    }
}

/// Why learners can't get the exercise yet. Solutions are numbered from 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Refusal {
    Incomplete,
    NoSolution(Kind),
    EndsTooEarly {
        solution: usize,
        last_command: Time,
    },
    NotAllowed {
        solution: usize,
        reason: String,
    },
    /// A command of the solution is refused in a learner's own run.
    Impossible {
        solution: usize,
        reason: String,
    },
    Missed {
        solution: usize,
        criterion: String,
    },
    PointsForNothing {
        criterion: String,
        cause: FreePoints,
    },
    NoSingleAnswer {
        question: String,
        right: usize,
        seed: u64,
    },
    NotGraded(String),
}

/// Why doing nothing earns a criterion's points.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FreePoints {
    /// The criterion runs commands that should be the learner's.
    GraderActs,
    AllCriteriaHold,
    NotMarked,
    /// It holds only under this seed.
    Luck(u64),
}

impl From<ExerciseError> for Refusal {
    fn from(error: ExerciseError) -> Self {
        Self::NotGraded(error.to_string())
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self {
            Self::Incomplete => "The exercise isn’t complete yet. The check lists what is missing.".to_owned(),
            Self::NoSolution(Kind::Build) => {
                "The exercise has no solution that changes the design. In the lab, change \
                a setting or a file’s copies, cause the failure, and import that run."
                    .to_owned()
            }
            Self::NoSolution(_) => {
                "The exercise has no solution. In the lab, cause the failure yourself, and import that run.".to_owned()
            }
            Self::EndsTooEarly { solution, last_command } => format!(
                "Solution {solution} acts at {last_command}, when the learner’s run has already ended. Increase the duration."
            ),
            Self::NotAllowed { solution, reason } => format!(
                "Learners aren’t allowed to use solution {solution} ({reason}). Allow it under “What learners can do”."
            ),
            Self::Impossible { solution, reason } => format!(
                "Learners can’t repeat solution {solution}. {reason} Import a run without that action, or remove the solution."
            ),
            Self::Missed { solution, criterion } => format!(
                "Solution {solution} doesn’t meet “{criterion}”. Remove that criterion, or import a run that meets it."
            ),
            Self::PointsForNothing { criterion, cause } => {
                let cure = match cause {
                    FreePoints::GraderActs => {
                        "That criterion performs the learner’s action itself. Remove the action from it.".to_owned()
                    }
                    FreePoints::AllCriteriaHold => {
                        "Add a criterion from “True only because of your actions”.".to_owned()
                    }
                    FreePoints::NotMarked => "Tick the box in that criterion, or remove it.".to_owned(),
                    FreePoints::Luck(seed) => {
                        format!(
                            "That happens with seed {seed}. Replace it with a criterion that doesn’t depend on chance."
                        )
                    }
                };
                format!("A learner who does nothing would earn the points for “{criterion}”. {cure}")
            }
            Self::NoSingleAnswer { question, right, seed } => format!(
                "With seed {seed}, “{question}” has {}. Change the answers’ conditions so that exactly one is correct.",
                counted(*right as u64, "correct answer")
            ),
            Self::NotGraded(error) => format!("The exercise can’t be graded: {error}."),
        };
        formatter.write_str(&text)
    }
}

/// The check of a draft's copy, in slices. It can be dropped at any time.
pub(super) struct CopyCheck {
    /// The copy, as learners load it.
    exercise: Exercise,
    solutions: Vec<Trial>,
    /// A stack: the next task is the last element.
    tasks: Vec<Task>,
    stage: Option<Stage>,
}

#[derive(Clone, Copy)]
enum Task {
    /// Grades an empty submission in the variant of a seed.
    DoNothing(u64),
    /// Grades the solution with this index.
    Solve(usize),
    /// Works out the correct answers in the variant of a seed.
    Answer(u64),
}

enum Stage {
    Grading(Box<Grading>),
    Running(Box<Exercise>, Box<Running>),
}

impl CopyCheck {
    pub(super) fn new(draft: &Draft) -> Result<Self, Refusal> {
        let file = draft.copy_file();
        let full = Exercise::parse(&file, &draft.manuscript.text()).map_err(|_| Refusal::Incomplete)?;
        let exercise = Exercise::parse(&file, &full.student_copy()?)?;
        // A design is graded under one seed, so only drawn values make a difference there.
        let has_variants = exercise.kind != Kind::Build || exercise.another(0).is_some();
        let other_seeds = OTHER_SEEDS.into_iter().filter(|_| has_variants);
        let mut tasks = Vec::new();
        if !exercise.kind.is_of_questions() {
            check_solutions_are_allowed(&exercise, &full.solutions)?;
            tasks.push(Task::DoNothing(exercise.seed));
            tasks.extend((0..full.solutions.len()).map(Task::Solve));
            tasks.extend(other_seeds.clone().map(Task::DoNothing));
        }
        if exercise.asked().next().is_some() {
            tasks.push(Task::Answer(exercise.seed));
            tasks.extend(other_seeds.map(Task::Answer));
        }
        tasks.reverse();
        Ok(Self { exercise, solutions: full.solutions, tasks, stage: None })
    }

    /// Does one slice of work; returns the copy once it has passed.
    pub(super) fn step(&mut self) -> Result<Option<LearnerCopy>, Refusal> {
        let Some(&task) = self.tasks.last() else {
            return Ok(Some(LearnerCopy { file: self.exercise.file.clone(), text: self.exercise.source.to_string() }));
        };
        self.stage = match self.stage.take() {
            None => Some(self.begin(task)?),
            Some(Stage::Grading(mut grading)) => {
                if grading.step()?.is_some() {
                    Some(Stage::Grading(grading))
                } else {
                    self.check_grade(task, &grading.finish())?;
                    None
                }
            }
            Some(Stage::Running(variant, mut running)) => {
                if running.step() {
                    Some(Stage::Running(variant, running))
                } else {
                    check_answers(&variant, &running.finish())?;
                    None
                }
            }
        };
        if self.stage.is_none() {
            self.tasks.pop();
        }
        Ok(None)
    }

    fn begin(&self, task: Task) -> Result<Stage, ExerciseError> {
        let exercise = &self.exercise;
        let submission = match task {
            Task::DoNothing(seed) => Submission { seed, ..Submission::new(exercise) },
            Task::Solve(index) => Submission::from_exercise(exercise, self.solutions.get(index)),
            Task::Answer(seed) => {
                let variant = exercise.drawn(seed)?;
                let running = Running::new(&variant.scenario, seed, &[]);
                return Ok(Stage::Running(Box::new(variant), Box::new(running)));
            }
        };
        Ok(Stage::Grading(Box::new(Grading::new(exercise, &submission, &Secret::default())?)))
    }

    fn check_grade(&self, task: Task, grade: &Grade) -> Result<(), Refusal> {
        let criteria = &self.exercise.criteria;
        let mut results = criteria.iter().zip(&grade.criteria);
        if let Task::Solve(index) = task {
            let solution = index + 1;
            if let Some(reason) = grade.refusal.as_ref().or(grade.notes.first()) {
                return Err(Refusal::Impossible { solution, reason: reason.clone() });
            }
            let missed = results.find(|(_, result)| !result.passed);
            return missed.map_or(Ok(()), |(one, _)| Err(Refusal::Missed { solution, criterion: one.title.clone() }));
        }
        let are_all_met = results.clone().all(|(_, result)| result.passed);
        // A marked criterion earns its points only because of an unmarked one.
        let earned = results.filter(|(_, result)| result.score > 0).min_by_key(|(criterion, _)| criterion.already);
        let Some((criterion, _)) = earned else { return Ok(()) };
        let is_learners = |command| match self.exercise.kind {
            Kind::Build => changes_design(command),
            _ => self.solutions.iter().flat_map(|solution| &solution.commands).any(|own| own.command == *command),
        };
        let cause = if grade.seed != self.exercise.seed {
            FreePoints::Luck(grade.seed)
        } else if criterion.commands.iter().any(|timed| is_learners(&timed.command)) {
            FreePoints::GraderActs
        } else if are_all_met {
            FreePoints::AllCriteriaHold
        } else {
            FreePoints::NotMarked
        };
        Err(Refusal::PointsForNothing { criterion: criterion.title.clone(), cause })
    }
}

fn check_solutions_are_allowed(exercise: &Exercise, solutions: &[Trial]) -> Result<(), Refusal> {
    if solutions.iter().all(|trial| trial.overrides.is_empty() && trial.commands.is_empty()) {
        return Err(Refusal::NoSolution(exercise.kind));
    }
    for (solution, trial) in (1..).zip(solutions) {
        let scenario = exercise.varied(&trial.overrides)?;
        let last = trial.commands.iter().map(|timed| timed.at).max();
        // The grader accepts a command at the very end of the run, but the page doesn't.
        if let Some(last_command) = last.filter(|last| last.since(Time::ZERO) >= scenario.until) {
            return Err(Refusal::EndsTooEarly { solution, last_command });
        }
        exercise
            .check_attempt(&scenario, &trial.overrides, &trial.commands)
            .map_err(|refusal| Refusal::NotAllowed { solution, reason: refusal.0 })?;
    }
    Ok(())
}

fn check_answers(variant: &Exercise, run: &Attempt) -> Result<(), Refusal> {
    for question in variant.predict.iter().chain(variant.asked()) {
        let right = match question.right(variant, run)? {
            Right::Answers(answers) => answers.into_iter().filter(|is_right| *is_right).count(),
            Right::MomentQuestion(moment) => usize::from(moment.is_some()),
        };
        if right != 1 {
            return Err(Refusal::NoSingleAnswer { question: question.ask.clone(), right, seed: variant.seed });
        }
    }
    Ok(())
}

//! The state of the open exercise: its step, the student's answers, and the last grade.

use std::collections::BTreeMap;

use replicarium_consistency::picture::Picture;
use replicarium_course::progress::{Draft, Standing};
use replicarium_course::{
    Counterexample, Deciding, Exercise, Grade, Kind, Question, Right, Submission, is_test, name_of,
};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::{TimedCommand, shown_span};
use replicarium_session::Session;

pub(crate) use crate::act::course::Step;
use crate::course::counting::Counting;
use crate::course::{assignment, task_moves};
use crate::labels::Shared;

/// An event may occur slightly after the round time that a text gives, because messages on a link are a microsecond
/// apart.
pub(crate) const JUST_AFTER: Span = Span::from_micros(200);

/// The verdict on a locked-in answer.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct AnswerVerdict {
    pub(crate) is_right: bool,
    pub(crate) because: String,
    /// After a wrong answer, the right one and why it is right.
    pub(crate) correction: Option<(String, String)>,
    pub(crate) see: Option<Span>,
}

impl AnswerVerdict {
    fn new(question: &Question, right: &Right, answer: &str) -> Self {
        let (is_right, because) = question.judge(right, answer);
        let option = |id: &str| question.answers.iter().find(|one| one.id == id);
        let with_note = |id: &str, because: String| match option(id).and_then(|one| one.note.as_deref()) {
            Some(note) if because.is_empty() => note.to_owned(),
            _ => because,
        };
        let (moment, correction) = match right {
            Right::MomentQuestion(at) => (*at, at.map(|at| (shown_span(at), because.clone()))),
            Right::Answers(_) => {
                let correct = question.solution(right).and_then(|id| option(&id));
                (None, correct.map(|one| (one.text.clone(), with_note(&one.id, one.because.clone()))))
            }
        };
        Self {
            is_right,
            because: with_note(answer, because),
            correction: if is_right { None } else { correction },
            see: option(answer).and_then(|one| one.see).or(moment),
        }
    }
}

/// An exercise that is open.
#[derive(Clone)]
pub(crate) struct Opened {
    pub(crate) exercise: Shared<Exercise>,
    pub(crate) step: Step,
    /// The furthest step reached.
    pub(crate) reached: Step,
    /// The answers that are selected but not yet locked in.
    pub(crate) picked: BTreeMap<String, String>,
    /// The locked-in answers.
    pub(crate) answers: BTreeMap<String, String>,
    /// The verdicts on the locked-in answers that have been checked so far.
    pub(crate) verdicts: BTreeMap<String, AnswerVerdict>,
    pub(crate) hints: usize,
    /// The moves so far in a lesson's task. The lesson's view makes them, and reads them only to resume.
    pub(crate) task_moves: Vec<String>,
    /// The grading progress as (done, total), while grading runs.
    pub(crate) graded: Option<(usize, usize)>,
    pub(crate) grade: Option<Shared<Grade>>,
    /// A counterexample for each criterion that the last attempt failed in a run.
    pub(crate) counterexamples: Shared<BTreeMap<String, Counterexample>>,
    /// What counts for the student in this exercise.
    pub(crate) standing: Shared<Standing>,
    pub(crate) counting: Counting,
    /// The draft as this tab saved it last. Saving it again would overwrite the later work of another tab.
    pub(crate) saved_draft: Option<Draft>,
    /// How often the progress had been erased when the exercise was opened.
    pub(crate) generation: u32,
    /// The last submission.
    pub(crate) last_submission: Option<Shared<Submission>>,
    /// Whether a resumed attempt is being graded again, which doesn't count as a new try.
    pub(crate) is_regrade: bool,
    /// The submission file being reviewed. It is never saved as the learner's progress.
    pub(crate) submitted: Option<Shared<Submission>>,
    /// The history that a challenge shows in place of the stage.
    pub(crate) history: Option<Shared<Picture>>,
}

impl PartialEq for Opened {
    fn eq(&self, other: &Self) -> bool {
        self.exercise == other.exercise
            && (self.step, self.reached, self.hints, self.graded)
                == (other.step, other.reached, other.hints, other.graded)
            && self.standing == other.standing
            && self.counting == other.counting
            && self.picked == other.picked
            && self.answers == other.answers
            && self.task_moves == other.task_moves
            && self.verdicts == other.verdicts
            && self.grade == other.grade
            && self.submitted == other.submitted
    }
}

impl Opened {
    pub(crate) fn new(exercise: Exercise) -> Self {
        let step = if exercise.kind == Kind::Lesson { Step::Predict } else { Step::Work };
        Self {
            exercise: Shared::new(exercise),
            step,
            reached: step,
            picked: BTreeMap::new(),
            answers: BTreeMap::new(),
            verdicts: BTreeMap::new(),
            hints: 0,
            task_moves: Vec::new(),
            graded: None,
            grade: None,
            counterexamples: Shared::new(BTreeMap::new()),
            standing: Shared::new(Standing::default()),
            counting: Counting::default(),
            saved_draft: None,
            generation: 0,
            last_submission: None,
            is_regrade: false,
            submitted: None,
            history: None,
        }
    }

    /// Loads a submission for review.
    pub(crate) fn review(&mut self, submission: Submission) {
        for (question, answer) in &submission.answers {
            self.picked.insert(question.clone(), answer.clone());
            self.lock(question);
        }
        if !self.exercise.is_challenge() {
            self.step = Step::Why;
            self.reached = Step::Why;
        }
        self.submitted = Some(Shared::new(submission));
    }

    /// Takes in what counts for the student now.
    pub(crate) fn set_standing(&mut self, standing: Standing) {
        self.counting = if self.submitted.is_some() {
            Counting { needed: self.exercise.streak(), ..Counting::default() }
        } else {
            Counting::new(&standing, &self.exercise, &self.answered())
        };
        if *self.standing != standing {
            self.standing = Shared::new(standing);
        }
    }

    /// Resumes from a draft, unless the revision or the variant has changed.
    pub(crate) fn restore(&mut self, draft: &Draft) {
        if !self.is_continued_by(draft) {
            return;
        }
        self.hints = draft.hints;
        self.task_moves = task_moves::read(&draft.attempt);
        self.picked.clone_from(&draft.picked);
        for (question, answer) in &draft.answers {
            self.picked.insert(question.clone(), answer.clone());
            self.lock(question);
        }
        self.is_regrade = draft.graded;
        if (draft.step == Step::Work) == self.exercise.is_challenge() {
            self.step = draft.step;
        }
        // Go back to the first step with an unanswered question.
        let is_open = |question: &Question| !self.answers.contains_key(&question.id);
        if !self.exercise.is_challenge() {
            if self.exercise.predict.as_ref().is_some_and(is_open) {
                self.step = Step::Predict;
            } else if self.exercise.happened.iter().any(is_open) {
                self.step = self.step.min(Step::Happened);
            }
        }
        self.reached = self.step;
    }

    fn is_continued_by(&self, draft: &Draft) -> bool {
        draft.seed == self.exercise.seed && draft.fits(&self.exercise)
    }

    /// Whether the stored draft has an answer to this variant that is not locked in here.
    pub(crate) fn is_answered_in_another_tab(&self) -> bool {
        let is_new = |draft: &&Draft| self.saved_draft.as_ref().is_some_and(|saved| saved.answers != draft.answers);
        let draft = self.standing.draft().filter(is_new).filter(|draft| self.is_continued_by(draft));
        draft.is_some_and(|draft| draft.answers.iter().any(|(id, answer)| self.answers.get(id) != Some(answer)))
    }

    /// The work in progress, if it has changed since it was saved. Someone else's submission is never saved.
    pub(crate) fn unsaved_draft(&self, session: &Session) -> Option<Draft> {
        if self.submitted.is_some() {
            return None;
        }
        let attempt = if self.exercise.kind.is_of_questions() {
            task_moves::attempt(&self.exercise, &self.task_moves)
        } else {
            self.submission(session).text()
        };
        let mut draft = Draft::default();
        draft.seed = self.exercise.seed;
        draft.revision = Some(self.exercise.revision);
        draft.step = self.reached;
        draft.hints = self.hints;
        // A lesson explains its answers one by one instead.
        draft.graded =
            self.exercise.is_challenge() && (self.awaits_regrade() || self.is_unchanged_since_submission(session));
        draft.picked.clone_from(&self.picked);
        draft.picked.retain(|question, _| !self.answers.contains_key(question));
        draft.answers.clone_from(&self.answers);
        draft.attempt = attempt.unwrap_or_default();
        (self.saved_draft.as_ref() != Some(&draft)).then_some(draft)
    }

    /// Whether it was graded before, and the grader has not arrived since it was opened again.
    fn awaits_regrade(&self) -> bool {
        self.is_regrade && self.last_submission.is_none()
    }

    /// Whether the current step judges answers or takes a submission.
    pub(crate) fn needs_grader(&self) -> bool {
        !matches!(self.step, Step::Predict | Step::Observe)
    }

    /// The questions of the current step.
    pub(crate) fn asked(&self) -> Vec<&Question> {
        match self.step {
            Step::Predict => self.exercise.predict.iter().collect(),
            Step::Happened => self.exercise.happened.iter().collect(),
            Step::Work => self.exercise.questions.iter().collect(),
            Step::Observe | Step::Why | Step::Challenge => Vec::new(),
        }
    }

    /// The time at which a challenge pauses for its questions.
    pub(crate) fn asks_at(&self) -> Option<Span> {
        self.exercise.questions.iter().find_map(|question| question.at)
    }

    /// How far a challenge's run may go.
    pub(crate) fn bound(&self) -> Option<Span> {
        if self.exercise.kind.is_of_questions() {
            if self.shows_answers() { None } else { self.asks_at() }
        } else {
            // What happens later isn't graded.
            Some(self.exercise.scenario.until)
        }
    }

    /// The deadline for commands, if it is before the end of the run.
    pub(crate) fn last_command_at(&self) -> Option<Span> {
        self.exercise.limits.time.filter(|time| self.step == Step::Work && *time < self.exercise.scenario.until)
    }

    /// Explains why the run stops at its bound.
    pub(crate) fn pause_reason(&self) -> &'static str {
        if self.exercise.kind.is_of_questions() {
            if self.explains_answers() {
                "The run is paused here until you answer."
            } else {
                "An assessment doesn't show the rest of the run."
            }
        } else {
            "The run ends here. Submit your attempt, or rewind and try something else."
        }
    }

    /// Whether every question of the step was answered.
    pub(crate) fn is_answered(&self) -> bool {
        self.asked().iter().all(|question| self.answers.contains_key(&question.id))
    }

    /// Locks in the selected answer to a question; returns whether there was one.
    pub(crate) fn lock(&mut self, question: &str) -> bool {
        let is_asked = self.questions().any(|one| one.id == question);
        if !is_asked {
            return false;
        }
        let Some(answer) = self.picked.get(question).cloned() else { return false };
        self.answers.insert(question.to_owned(), answer);
        true
    }

    fn questions(&self) -> impl Iterator<Item = &Question> {
        self.exercise.predict.iter().chain(self.exercise.asked())
    }

    /// The display text of the locked-in answer.
    pub(crate) fn given(&self, question: &Question) -> Option<String> {
        let answer = self.answers.get(&question.id)?;
        let chosen = question.answers.iter().find(|one| one.id == *answer);
        Some(chosen.map_or_else(|| answer.clone(), |one| one.text.clone()))
    }

    /// Whether the page may show the part of the run that decides the answers.
    pub(crate) fn shows_answers(&self) -> bool {
        self.is_answered() && self.explains_answers()
    }

    /// A lesson consists of its explanations, so it keeps them in an assessment.
    pub(crate) fn explains_answers(&self) -> bool {
        self.exercise.kind == Kind::Lesson || !assignment::is_assessment()
    }

    /// Does one step of checking the locked-in answers; returns whether work may remain.
    pub(crate) fn decide(&mut self, deciding: &mut Deciding) -> bool {
        let exercise = self.exercise.clone();
        let mut questions = exercise.predict.iter().chain(exercise.asked());
        let open = questions.find_map(|question| {
            let answer = self.answers.get(&question.id)?;
            (!self.verdicts.contains_key(&question.id)).then_some((question, answer))
        });
        let Some((question, answer)) = open else { return false };
        let verdict = match deciding.step(&exercise, question) {
            Ok(None) => return true,
            Ok(Some(right)) if self.explains_answers() => AnswerVerdict::new(question, &right, answer),
            Ok(Some(right)) => {
                let is_right = AnswerVerdict::new(question, &right, answer).is_right;
                AnswerVerdict { is_right, because: String::new(), correction: None, see: None }
            }
            Err(error) => {
                let because = format!("This can't be checked: {error}.");
                AnswerVerdict { is_right: false, because, correction: None, see: None }
            }
        };
        self.verdicts.insert(question.id.clone(), verdict);
        true
    }

    /// The locked-in answers to the graded questions.
    pub(crate) fn answered(&self) -> Submission {
        let mut submission = Submission::new(&self.exercise);
        submission.answers.clone_from(&self.answers);
        submission.answers.retain(|id, _| self.exercise.asked().any(|question| question.id == *id));
        submission
    }

    /// The commands, settings and answers so far, ready for grading.
    pub(crate) fn submission(&self, session: &Session) -> Submission {
        let mut submission = self.answered();
        if !self.exercise.kind.is_of_questions() {
            let given = self.exercise.scenario.overrides.len();
            submission.overrides = session.scenario().overrides.iter().skip(given).cloned().collect();
            let start = session.start();
            submission.commands = session
                .commands()
                .iter()
                .filter(|timed| !self.is_design_test(&timed.command))
                .map(|timed| TimedCommand {
                    at: Time::ZERO + timed.at.since(start.min(timed.at)),
                    command: timed.command.clone(),
                })
                .collect();
        }
        submission
    }

    /// Whether the attempt is unchanged since it was submitted.
    pub(crate) fn is_unchanged_since_submission(&self, session: &Session) -> bool {
        let Some(last_submission) = &self.last_submission else { return false };
        let now = self.submission(session);
        (&now.answers, &now.overrides, &now.commands)
            == (&last_submission.answers, &last_submission.overrides, &last_submission.commands)
    }

    /// Whether a command only tests the student's own design. It is allowed, but is not part of the submission.
    pub(crate) fn is_design_test(&self, command: &Command) -> bool {
        self.exercise.kind == Kind::Build
            && is_test(command)
            && !self.exercise.allowed.allows_command(&name_of(command))
    }

    /// Why a command is locked; `None` if it is allowed.
    pub(crate) fn command_lock(&self, command: &Command) -> Option<String> {
        let name = name_of(command);
        if self.exercise.allowed.allows_command(&name) || self.is_design_test(command) {
            return None;
        }
        Some(self.lock_message(&format!("The {name} command")))
    }

    /// Why a setting is locked; `None` if it is allowed.
    pub(crate) fn setting_lock(&self, key: &str) -> Option<String> {
        (!self.exercise.allowed.allows_setting(key)).then(|| self.lock_message(&format!("The {key} setting")))
    }

    /// Why the run's explanations are locked; `None` once they are available.
    pub(crate) fn explanation_lock(&self) -> Option<String> {
        let is_open = !self.exercise.questions.is_empty() && !self.shows_answers();
        is_open.then(|| {
            let state = if self.explains_answers() { "unlock after you answer" } else { "are locked in an assessment" };
            format!("“Why?” and “Try to break it” {state}, because they would give the answer away.")
        })
    }

    /// Why the run can't leave the page, where it would play on beyond the question; `None` if it can.
    pub(crate) fn sharing_lock(&self) -> Option<String> {
        (!self.explains_answers() && !self.exercise.questions.is_empty()).then(|| {
            "Sharing and exporting are locked in an assessment, because they would give the answer away.".into()
        })
    }

    /// The message that `what` is locked, with the exercise's reason.
    pub(crate) fn lock_message(&self, what: &str) -> String {
        let because = self.exercise.allowed.because.trim();
        if because.is_empty() {
            format!("{what} is locked in this exercise. You only need to watch and answer.")
        } else {
            format!("{what} is locked in this exercise. {because}")
        }
    }
}

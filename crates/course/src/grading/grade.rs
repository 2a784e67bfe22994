//! Grades: a function of an exercise, a submission and a secret.

use replicarium_engine::notation::Names;
use replicarium_session::InterpreterTimeouts;
use replicarium_session::analysis::Progress;

use crate::criteria::cause::Inquiry;
use crate::criteria::check::CriterionCheck;
use crate::criteria::finding::{Finding, Remark};
use crate::criteria::narration;
use crate::criteria::result::{Counterexample, CriterionResult};
use crate::error::ExerciseError;
use crate::exercise::allowed::NotAllowed;
use crate::exercise::attempt::Attempt;
use crate::exercise::criterion::Criterion;
use crate::exercise::depth::Depth;
use crate::exercise::{Exercise, Kind};
use crate::grading::secret::Secret;
use crate::questions::answer_key::Deciding;
use crate::submission::Submission;

/// The result of grading a submission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grade {
    /// The short name of the exercise.
    pub exercise: String,
    /// Its title.
    pub title: String,
    /// The seed of the variant.
    pub seed: u64,
    /// The student's name, if the submission has one.
    pub name: Option<String>,
    /// The points earned.
    pub score: u32,
    /// The points available.
    pub maximum: u32,
    /// Whether all points were earned.
    pub passed: bool,
    /// Why the submission was not graded, if it does something that the exercise doesn't allow.
    pub refusal: Option<String>,
    /// Each criterion and question, in the order of the exercise.
    pub criteria: Vec<CriterionGrade>,
    /// Further remarks, as sentences.
    pub notes: Vec<String>,
}

/// The result for one criterion or question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CriterionGrade {
    /// Its short name.
    pub id: String,
    /// The requirement or the question.
    pub title: String,
    /// The points earned.
    pub score: u32,
    /// The points available.
    pub maximum: u32,
    /// Whether it is met.
    pub passed: bool,
    /// The author's advice, or the explanation of an answer. Empty if `found` says it all.
    pub feedback: String,
    /// What the check found. Empty if nothing was run.
    pub finding: Finding,
    /// The whole finding as one text.
    pub found: String,
}

impl CriterionGrade {
    fn from_criterion(criterion: &Criterion, passed: bool, advice: &str, finding: Finding) -> Self {
        graded((&criterion.id, &criterion.title, criterion.points), passed, advice.to_owned(), finding)
    }

    /// The feedback, followed by the observations.
    #[must_use]
    pub fn told(&self) -> String {
        [self.feedback.as_str(), &self.found].into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" ")
    }
}

impl Exercise {
    /// Checks one try in the variant of its own seed, without its streak and without secret seeds. A submission that
    /// was handed in gets its mark from [`grade`](crate::grade).
    ///
    /// # Errors
    /// As [`Grading::new`].
    pub fn check_try(&self, submission: &Submission) -> Result<Grade, ExerciseError> {
        Grading::new(self, submission, &Secret::default())?.complete()
    }
}

/// Grades a submission incrementally. It can be dropped at any time.
pub struct Grading {
    exercise: Exercise,
    submission: Submission,
    secret: Secret,
    names: Names,
    refusal: Option<NotAllowed>,
    /// Whether the learner's own code serves no write. Every run would then wait a minute for its initial files.
    is_stuck: bool,
    is_assessment: bool,
    notes: Vec<String>,
    graded: Vec<CriterionGrade>,
    check: Option<CriterionCheck>,
    seeks_causes: bool,
    /// The search for the cause of the current criterion's result.
    inquiry: Option<Inquiry>,
    /// The failing run of each missed criterion, by the criterion's short name.
    counterexamples: Vec<(String, Counterexample)>,
    answer_key: Deciding,
}

impl Grading {
    /// Starts grading. `exercise` may be in any variant.
    ///
    /// # Errors
    /// If the submission belongs to another exercise, or has invalid settings, or if its code runs out of real time.
    pub fn new(exercise: &Exercise, submission: &Submission, secret: &Secret) -> Result<Self, ExerciseError> {
        submission.check_belongs("the submission", exercise)?;
        let mut exercise = exercise.drawn(submission.seed)?;
        let mut notes = Vec::from_iter(submission.engine_notice());
        let overrides = &submission.overrides;
        let commands = &submission.commands;
        let scenario = exercise.varied(overrides)?;
        let mut is_stuck = false;
        let mut refusal = exercise.check_attempt(&scenario, overrides, commands).err();
        if refusal.is_none() && !exercise.criteria.is_empty() {
            let attempt = within_real_time(|| Attempt::run(&scenario, exercise.grading_seed(), commands))?;
            // Every criterion would only report the effects of this error.
            let error = narration::code_error(&attempt.session);
            refusal = error
                .map(|error| NotAllowed(format!("the code has an error. {}", error.sentence.trim_end_matches('.'))));
            is_stuck = narration::serves_no_write(&attempt.session);
            notes.extend(attempt.refused);
        }
        if exercise.version == 1 && submission.depth == Depth::Partial {
            exercise.criteria.iter_mut().for_each(Criterion::make_partial);
        }
        let submission = submission.clone();
        let secret = secret.clone();
        Ok(Self {
            names: exercise.scenario.names(),
            exercise,
            submission,
            secret,
            refusal,
            is_stuck,
            is_assessment: false,
            notes,
            graded: Vec::new(),
            check: None,
            seeks_causes: true,
            inquiry: None,
            counterexamples: Vec::new(),
            answer_key: Deciding::default(),
        })
    }

    /// In an assessment, a missed criterion says only what happened: it gives neither its goal nor advice. The
    /// answers to a challenge's questions are not explained.
    #[must_use]
    pub fn assessing(self, is_assessment: bool) -> Self {
        Self { is_assessment, ..self }
    }

    /// Gives the same marks sooner, with only the measurement for each criterion.
    #[must_use]
    pub fn without_causes(self) -> Self {
        Self { seeks_causes: false, ..self }
    }

    /// Does one slice of grading and returns the progress, or `None` when finished.
    ///
    /// # Errors
    /// If a criterion's settings conflict with the submission's, or if its code runs out of real time.
    pub fn step(&mut self) -> Result<Option<Progress>, ExerciseError> {
        let criteria = self.exercise.criteria.len();
        let done = self.graded.len();
        let total = criteria + self.exercise.asked().count();
        if done == total {
            return Ok(None);
        }
        if done < criteria {
            within_real_time(|| self.step_criterion(done))??;
        } else {
            self.answer(done - criteria)?;
        }
        Ok(Some(Progress { done: self.graded.len(), total }))
    }

    /// How many schedules the current criterion's search has tried, and whether one has failed.
    #[must_use]
    pub fn search_progress(&self) -> Option<(Progress, bool)> {
        self.check.as_ref()?.search_progress()
    }

    fn step_criterion(&mut self, index: usize) -> Result<(), ExerciseError> {
        let criterion = &self.exercise.criteria[index];
        // Neither attempt is run, so the criterion's advice doesn't apply.
        if self.refusal.is_some() || (self.is_stuck && self.first_missed().is_some()) {
            let reason = self.refusal.is_none().then(|| Remark::check("Not tried, because no write succeeds yet."));
            self.graded.push(CriterionGrade::from_criterion(criterion, false, "", reason.into_iter().collect()));
            return Ok(());
        }
        if let Some(inquiry) = &mut self.inquiry {
            if !inquiry.step()
                && let Some(inquiry) = self.inquiry.take()
            {
                self.record(index, inquiry.finish());
            }
            return Ok(());
        }
        let mut check = if let Some(check) = self.check.take() {
            check
        } else {
            let attempt = (self.submission.overrides.as_slice(), self.submission.commands.as_slice());
            CriterionCheck::new(criterion, &self.exercise, attempt, &self.secret.seeds, self.is_assessment)?
        };
        let Some(mut result) = check.step() else {
            self.check = Some(check);
            return Ok(());
        };
        match result.outcome.take().filter(|_| self.seeks_causes) {
            Some(outcome) => {
                self.inquiry = Some(Inquiry::new(result, *outcome, self.exercise.kind, self.is_assessment));
            }
            None => self.record(index, result),
        }
        Ok(())
    }

    fn record(&mut self, index: usize, CriterionResult { is_met, mut finding, counterexample, .. }: CriterionResult) {
        let criterion = &self.exercise.criteria[index];
        self.counterexamples.extend(counterexample.map(|run| (criterion.id.clone(), *run)));
        let rerun = criterion.changed_settings_in(&self.exercise.scenario);
        finding.details.extend(rerun.map(|settings| Remark::check(format!("This was a rerun with {settings}."))));
        finding.remarks_mut().for_each(|remark| self.names.apply_to(&mut remark.sentence));
        let advice = if is_met || self.is_assessment { "" } else { criterion.because.trim() };
        self.graded.push(CriterionGrade::from_criterion(criterion, is_met, advice, finding));
    }

    fn answer(&mut self, index: usize) -> Result<(), ExerciseError> {
        let Some(question) = self.exercise.asked().nth(index) else { return Ok(()) };
        let (is_right, feedback) = match self.submission.answers.get(&question.id) {
            None => (false, "This question was not answered.".to_owned()),
            Some(given) => match self.answer_key.step(&self.exercise, question)? {
                Some(right) if self.is_assessment && self.exercise.kind != Kind::Lesson => {
                    let (is_right, _) = question.judge(&right, given);
                    (is_right, if is_right { "" } else { "This answer is not correct." }.to_owned())
                }
                Some(right) => question.judge(&right, given),
                None => return Ok(()),
            },
        };
        let of = (question.id.as_str(), question.ask.as_str(), question.points);
        self.graded.push(graded(of, is_right, feedback, Finding::default()));
        Ok(())
    }

    /// Withholds the points for criteria that held from the start, unless the criteria that they count with are met.
    fn withhold_unearned_points(&mut self) {
        let criteria = &self.exercise.criteria;
        let met: Vec<&Criterion> =
            criteria.iter().zip(&self.graded).filter(|(_, graded)| graded.passed).map(|(one, _)| one).collect();
        let is_met = |id: &String| met.iter().any(|one| one.id == *id);
        let is_complete = self.graded.len() >= criteria.len();
        let are_others_met = is_complete && criteria.iter().all(|one| one.already || is_met(&one.id));
        for (criterion, graded) in criteria.iter().zip(&mut self.graded) {
            let partners = &criterion.counts_with;
            if !criterion.already || !graded.passed || are_others_met || partners.iter().any(is_met) {
                continue;
            }
            let missed = criteria.iter().find(|one| partners.is_empty() && !one.already && !is_met(&one.id));
            let condition = match missed {
                Some(missed) => format!("once you also meet “{}”", missed.title),
                None => criterion.condition_for_points(criteria),
            };
            graded.score = 0;
            graded.feedback = format!("This counts only {condition}.");
        }
    }

    /// Takes the failing run of each missed criterion, with the criterion's short name.
    pub fn take_counterexamples(&mut self) -> Vec<(String, Counterexample)> {
        core::mem::take(&mut self.counterexamples)
    }

    /// Whether the submission does something that the exercise doesn't allow.
    pub(crate) fn is_refused(&self) -> bool {
        self.refusal.is_some()
    }

    /// The first criterion that was missed so far.
    pub(crate) fn first_missed(&self) -> Option<&CriterionGrade> {
        self.graded.iter().find(|one| !one.passed)
    }

    /// The submission being graded.
    #[must_use]
    pub fn submission(&self) -> &Submission {
        &self.submission
    }

    /// Does all the remaining slices.
    ///
    /// # Errors
    /// As [`Self::step`].
    pub fn complete(mut self) -> Result<Grade, ExerciseError> {
        while self.step()?.is_some() {}
        Ok(self.finish())
    }

    /// The grade so far. Anything not yet graded earns no points.
    #[must_use]
    pub fn finish(mut self) -> Grade {
        self.withhold_unearned_points();
        let score = self.graded.iter().map(|one| one.score).sum();
        let maximum = self.exercise.maximum();
        Grade {
            exercise: self.exercise.id,
            title: self.exercise.title,
            seed: self.submission.seed,
            name: self.submission.name,
            score,
            maximum,
            passed: score == maximum,
            refusal: self.refusal.map(|refusal| format!("Nothing is graded: {refusal}.")),
            criteria: self.graded,
            notes: self.notes,
        }
    }
}

/// Discards the result of work during which the interpreter passed its limit of real time.
fn within_real_time<T>(work: impl FnOnce() -> T) -> Result<T, ExerciseError> {
    let timeouts = InterpreterTimeouts::watch();
    let result = work();
    if timeouts.have_occurred() { Err(ExerciseError::OutOfTime) } else { Ok(result) }
}

fn graded((id, title, points): (&str, &str, u32), passed: bool, feedback: String, finding: Finding) -> CriterionGrade {
    let found = finding.to_string();
    let score = if passed { points } else { 0 };
    CriterionGrade {
        id: id.to_owned(),
        title: title.to_owned(),
        score,
        maximum: points,
        passed,
        feedback,
        finding,
        found,
    }
}

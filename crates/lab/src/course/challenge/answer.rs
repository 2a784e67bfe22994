//! The run that is played after the answers to a challenge's questions.

use replicarium_course::{Attempt, PossibleAnswer, Question};
use replicarium_engine::sim::Span;
use replicarium_session::Session;

use crate::course::opened::{JUST_AFTER, Opened};

pub(super) struct AnswerRun {
    /// The run that a wrong answer supposes. `None` for the real run.
    pub(super) supposed: Option<Session>,
    pub(super) from: Span,
    pub(super) to: Span,
}

impl AnswerRun {
    /// The run that contradicts the first wrong answer, or else the real run until it has confirmed every answer.
    pub(super) fn for_result(opened: &Opened) -> Self {
        let questions = &opened.exercise.questions;
        let end = opened.exercise.scenario.until;
        let verdict = |question: &Question| opened.verdicts.get(&question.id);
        let see = |question: &Question| verdict(question).and_then(|verdict| verdict.see);
        if let Some(wrong) = questions.iter().find(|question| verdict(question).is_some_and(|one| !one.is_right)) {
            return Self::for_wrong_answer(opened, Some(wrong), see(wrong).unwrap_or(end));
        }
        let answers = questions.iter().filter_map(|question| given(opened, question));
        let checks = answers.flat_map(|answer| &answer.expectations).map(|expectation| expectation.at);
        Self::until(opened, None, checks.chain(questions.iter().filter_map(see)).max().unwrap_or(end))
    }

    /// The run that contradicts a wrong answer at this time.
    pub(super) fn for_wrong_answer(opened: &Opened, question: Option<&Question>, at: Span) -> Self {
        let exercise = &opened.exercise;
        // If only some answers change the run, the changes are the grader's means of testing them, and the question is
        // about the real run.
        let changes_run = |answer: &PossibleAnswer| !answer.overrides.is_empty() || !answer.commands.is_empty();
        let question = question.filter(|question| question.answers.iter().all(changes_run));
        let supposed = question.and_then(|question| given(opened, question)).and_then(|answer| {
            let scenario = exercise.varied(&answer.overrides).ok()?;
            Some(Attempt::run(&scenario, exercise.seed, &answer.commands).session)
        });
        Self::until(opened, supposed, at)
    }

    fn until(opened: &Opened, supposed: Option<Session>, at: Span) -> Self {
        let to = (at + JUST_AFTER).min(opened.exercise.scenario.until);
        let from = opened.asks_at().filter(|paused| *paused < to).unwrap_or(Span::ZERO);
        Self { supposed, from, to }
    }
}

fn given<'a>(opened: &Opened, question: &'a Question) -> Option<&'a PossibleAnswer> {
    question.answers.iter().find(|answer| Some(&answer.id) == opened.answers.get(&question.id))
}

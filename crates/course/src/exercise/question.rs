//! Questions about a run, whose right answers the engine finds.

use replicarium_engine::sim::Span;
use replicarium_scenario::{Expectation, Override, TimedCommand, exact_span, parse_span, shown_span};
use replicarium_session::Fulfilment;

use crate::exercise::attempt::Attempt;
use crate::exercise::variant;

/// A question, with answers to choose from or with a moment to find.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    /// Its short name in submissions.
    pub id: String,
    /// The question's text.
    pub ask: String,
    /// Where the run is paused for the question, counted from when the learner enters.
    pub at: Option<Span>,
    /// The points for the right answer.
    pub points: u32,
    /// The answers, in the order of the file. Empty if the question asks for a moment.
    pub answers: Vec<PossibleAnswer>,
    /// The moment to find, if the question asks for one.
    pub moment: Option<MomentQuestion>,
}

/// An answer to choose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PossibleAnswer {
    /// Its short name in submissions.
    pub id: String,
    /// The answer's text.
    pub text: String,
    /// An argument for this answer.
    pub note: Option<String>,
    /// The settings of the run that tests this answer.
    pub overrides: Vec<Override>,
    /// The commands of the run that tests this answer.
    pub commands: Vec<TimedCommand>,
    /// The expectations that are met if the answer is right.
    pub expectations: Vec<Expectation>,
    /// Why it is right or wrong.
    pub because: String,
    /// The belief behind it, if it is wrong.
    pub belief: Option<String>,
    /// The moment that decides it, counted from when the learner enters.
    pub see: Option<Span>,
}

/// A moment to find on the timeline.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MomentQuestion {
    /// The event to find.
    pub of: MomentOf,
    /// The affected file.
    pub file: String,
    /// How far off an answer may be.
    pub tolerance: Span,
    /// Why an answer before it is wrong.
    pub early: String,
    /// Why an answer after it is wrong.
    pub late: String,
}

/// An event that a question can ask for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MomentOf {
    /// The loss of an acknowledged write became unavoidable.
    LossCertain,
    /// The write was lost.
    LossCarriedOut,
}

impl MomentOf {
    /// The keywords in the file format.
    pub(crate) const WORDS: [(&'static str, Self); 2] =
        [("loss certain", Self::LossCertain), ("loss carried out", Self::LossCarriedOut)];
}

/// The right answer to a question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Right {
    /// Whether each answer is right, in the order of the file.
    Answers(Vec<bool>),
    /// The moment, counted from when the learner enters. `None` if it doesn't occur in this variant.
    MomentQuestion(Option<Span>),
}

impl Question {
    /// The indexes of the answers in display order, shuffled by the seed.
    #[must_use]
    pub fn order(&self, seed: u64) -> Vec<usize> {
        variant::order(seed, &self.id, self.answers.len())
    }

    /// Whether the given answer is right, and the feedback.
    #[must_use]
    pub fn judge(&self, right: &Right, given: &str) -> (bool, String) {
        match right {
            Right::Answers(right) => {
                let index = self.answers.iter().position(|answer| answer.id == given);
                match index.and_then(|index| Some((self.answers.get(index)?, *right.get(index)?))) {
                    Some((answer, is_right)) => (is_right, answer.because.clone()),
                    None => (
                        false,
                        format!(
                            "{} is not one of the answers to this question.",
                            replicarium_engine::text::quoted(given)
                        ),
                    ),
                }
            }
            Right::MomentQuestion(moment) => {
                let Some(found) = parse_span(given) else {
                    let message = "The answer must be a time, such as 521 ms.";
                    return (false, message.to_owned());
                };
                self.judge_moment(*moment, found)
            }
        }
    }

    fn judge_moment(&self, right: Option<Span>, given: Span) -> (bool, String) {
        let (Some(moment), Some(right)) = (&self.moment, right) else {
            return (false, "There is no such moment in this run.".to_owned());
        };
        let tolerance = moment.tolerance;
        if given + tolerance < right {
            (false, moment.early.clone())
        } else if given > right + tolerance {
            (false, moment.late.clone())
        } else {
            (true, format!("It happened at {}.", shown_span(right)))
        }
    }

    /// A right answer, as written in a submission.
    #[must_use]
    pub fn solution(&self, right: &Right) -> Option<String> {
        match right {
            Right::Answers(right) => {
                let index = right.iter().position(|is_right| *is_right)?;
                self.answers.get(index).map(|answer| answer.id.clone())
            }
            Right::MomentQuestion(moment) => moment.map(exact_span),
        }
    }
}

impl PossibleAnswer {
    /// Whether the answer's expectations are met in a run.
    pub(crate) fn holds(&self, attempt: &Attempt) -> bool {
        let results = attempt.session.judge(&self.expectations);
        results.iter().all(|result| result.fulfilment == Fulfilment::Met)
    }
}

impl MomentQuestion {
    pub(crate) fn found(&self, attempt: &Attempt) -> Option<Span> {
        let session = &attempt.session;
        let loss = session.losses().into_iter().find(|loss| session.file_name(loss.file) == self.file)?;
        let event = match self.of {
            MomentOf::LossCertain => loss.certain,
            MomentOf::LossCarriedOut => loss.carried_out,
        };
        let at = session.events().find(event)?.at;
        Some(at.since(session.start().min(at)))
    }
}

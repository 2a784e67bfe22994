//! The chance that blind guessing earns the points of an exercise with questions.

use std::collections::BTreeMap;

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::exercise::question::{Question, Right};
use crate::exercise::variant::Choices;
use crate::limits::ANSWERS_LIMIT;
use crate::questions::answer_key::Deciding;

/// How many tries a guesser is assumed to make. It is also the longest streak.
pub const GUESSES: u32 = 10;
/// Guessing must pass less often than this.
pub const GUESSING_LIMIT: f64 = 0.05;
/// How many variants are run to find the commonest answers.
const SAMPLE: usize = 48;
/// How many seeds they are chosen from.
const CANDIDATES: u64 = 500;

/// How well blind guessing does. Each chance is from 0 to 1.
#[derive(Clone, Debug, PartialEq)]
pub struct Guessing {
    /// The chance to get one variant right, with the commonest answers or at random, whichever is better.
    pub per_try: f64,
    /// How many variants in a row must be right. `None` if only the first try counts.
    pub streak: Option<u32>,
    /// The chance to pass within [`GUESSES`] tries.
    pub chance: f64,
    /// A longer streak that brings the chance below [`GUESSING_LIMIT`], if one is needed and exists.
    pub advised: Option<u32>,
}

/// A variant, and the right answer to each of its questions.
struct Solved {
    variant: Exercise,
    right: Vec<Right>,
}

impl Exercise {
    /// Measures how well blind guessing does. `None` unless the exercise is solved by answering questions.
    ///
    /// # Errors
    /// If a variant is invalid.
    pub fn guessing(&self) -> Result<Option<Guessing>, ExerciseError> {
        if !self.kind.is_of_questions() {
            return Ok(None);
        }
        let streak = self.streak();
        let mut per_try = uniform_chance(self);
        let Some(length) = streak else {
            return Ok(Some(Guessing { per_try, streak, chance: per_try, advised: None }));
        };
        let sample = self.balanced_seeds().into_iter().map(|seed| Solved::from_variant(self.drawn(seed)?));
        let sample = sample.collect::<Result<Vec<_>, _>>()?;
        for guess in &sample {
            // A variant may give an answer another text, or a text to another answer.
            for by_text in [false, true] {
                let hits = sample.iter().filter(|other| other.accepts(guess, by_text)).count();
                per_try = per_try.max(share(hits, sample.len()));
            }
        }
        let advised = Some(needed_streak(per_try));
        let advised = advised.filter(|advised| *advised > length && streak_chance(per_try, *advised) < GUESSING_LIMIT);
        Ok(Some(Guessing { per_try, streak, chance: streak_chance(per_try, length), advised }))
    }

    /// Seeds that draw each value, and each pair of values, about equally often. A random sample would have to be many
    /// times larger for the same accuracy.
    fn balanced_seeds(&self) -> Vec<u64> {
        let choices = Choices::new(&self.file, &self.source);
        let mut candidates: BTreeMap<u64, _> =
            (0..CANDIDATES).map(|seed| (seed, (choices.drawn(self.variant(seed)), 0))).collect();
        let mut seeds = Vec::new();
        while seeds.len() < SAMPLE {
            let least = candidates.iter().min_by_key(|(_, (_, overlap))| *overlap).map(|(seed, _)| *seed);
            let Some((seed, (chosen, _))) = least.and_then(|seed| candidates.remove_entry(&seed)) else { break };
            for (drawn, overlap) in candidates.values_mut() {
                let shared = drawn.iter().zip(&chosen).filter(|(one, other)| one == other).count();
                *overlap += shared * (shared + 7);
            }
            seeds.push(seed);
        }
        seeds
    }
}

impl Solved {
    fn from_variant(variant: Exercise) -> Result<Self, ExerciseError> {
        let mut answer_key = Deciding::default();
        let mut right = Vec::new();
        while let Some(question) = variant.asked().nth(right.len()) {
            right.extend(answer_key.step(&variant, question)?);
        }
        Ok(Self { variant, right })
    }

    fn questions(&self) -> impl Iterator<Item = (&Question, &Right)> {
        self.variant.asked().zip(&self.right)
    }

    /// Whether the right answers of another variant are right in this one too.
    fn accepts(&self, other: &Self, by_text: bool) -> bool {
        self.questions().zip(other.questions()).all(|((question, right), (theirs, their_right))| {
            let Some(id) = theirs.solution(their_right) else { return false };
            let text = theirs.answers.iter().find(|answer| by_text && answer.id == id).map(|answer| &answer.text);
            let same_text = question.answers.iter().find(|answer| Some(&answer.text) == text);
            question.judge(right, same_text.map_or(&id, |answer| &answer.id)).0
        })
    }
}

/// The chance that random answers get a variant right. Picking a moment counts as a choice among a dozen events.
pub(crate) fn uniform_chance(exercise: &Exercise) -> f64 {
    let options = |question: &Question| if question.moment.is_some() { ANSWERS_LIMIT } else { question.answers.len() };
    exercise.asked().map(|question| share(1, options(question))).product()
}

/// The shortest streak that guessing completes rarely enough, or else the longest one.
pub(crate) fn needed_streak(per_try: f64) -> u32 {
    (1..GUESSES).find(|length| streak_chance(per_try, *length) < GUESSING_LIMIT).unwrap_or(GUESSES)
}

/// The chance of `length` successes in a row within [`GUESSES`] tries.
fn streak_chance(per_try: f64, length: u32) -> f64 {
    // The chance of each incomplete length so far.
    let mut open = vec![0.0; length as usize];
    open[0] = 1.0;
    let mut complete = 0.0;
    for _ in 0..GUESSES {
        let missed = open.iter().sum::<f64>() * (1.0 - per_try);
        for chance in &mut open {
            *chance *= per_try;
        }
        complete += open.pop().unwrap_or_default();
        open.insert(0, missed);
    }
    complete
}

#[expect(clippy::cast_precision_loss, reason = "the counts are small")]
fn share(part: usize, whole: usize) -> f64 {
    part as f64 / whole.max(1) as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_chance_of_a_streak_matches_an_enumeration_of_all_outcomes() {
        for length in 1..=GUESSES {
            let has_streak = |bits: &u32| (0..GUESSES).any(|from| (bits >> from).trailing_ones() >= length);
            let chance =
                |bits: u32| (0..GUESSES).map(|bit| if (bits >> bit) & 1 == 1 { 0.3 } else { 0.7 }).product::<f64>();
            let expected: f64 = (0..1 << GUESSES).filter(has_streak).map(chance).sum();
            assert!((streak_chance(0.3, length) - expected).abs() < 1e-12, "{length}");
        }
        assert_eq!([2, 3, 4, 5, 12, 144].map(|options| needed_streak(share(1, options))), [6, 5, 4, 4, 3, 2]);
    }
}

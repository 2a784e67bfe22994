//! Streaks: a challenge with questions earns its points only with enough right variants in a row.
//!
//! The variants that count form a sequence, which follows from its first seed. Each counts once, so a student can
//! neither skip a variant nor return to one whose answers were shown. Any other try is practice.
//!
//! To keep successive variants from looking alike, the main variable of `[draw]`, the one with the most text, never
//! repeats its value from the last two variants. That needs a variable with at least five values.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use replicarium_engine::notation::Whole;
use replicarium_scenario::toml_string;
use serde::Deserialize;

use crate::exercise::variant::Choices;
use crate::exercise::{Exercise, Kind};
use crate::questions::guessing::{GUESSES, needed_streak, uniform_chance};

/// The fewest variants with which an exercise has a streak. It exceeds [`GUESSES`], the number of preceding variants
/// from which each one in a sequence differs.
pub(crate) const VARIANTS_MIN: usize = 20;

/// The number of preceding variants whose story a new variant must not repeat.
const STORIES_AVOIDED: usize = 2;

/// The answers to one variant, by question.
type Answers = BTreeMap<String, String>;

/// A student's latest tries that count. All but the last were right.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table of its fields")]
pub struct Streak {
    pub(crate) first_seed: u64,
    /// How many variants of the sequence came before these tries.
    pub(crate) start: Whole<u32, 0, 100_000>,
    pub(crate) answers: Vec<Answers>,
    /// The number of the last of these tries, among all tries including practice.
    #[serde(default)]
    pub(crate) tries: u32,
    /// Whether the last of these tries is known to be right. The grader ignores it.
    #[serde(default)]
    pub(crate) right: bool,
    /// Whether the sequence avoids the stories of the last variants. Those of earlier releases don't.
    #[serde(default)]
    pub(crate) varied: bool,
    /// In practice, the count that was left after the miss before these tries. It earns no points, and is never handed in.
    #[serde(default)]
    pub(crate) carried: u32,
}

impl Exercise {
    /// How many variants in a row must be right. `None` for a lesson, and for an exercise without questions or with
    /// too few variants.
    #[must_use]
    pub fn streak(&self) -> Option<u32> {
        let has_streak = matches!(self.kind, Kind::Diagnose | Kind::Order)
            && Choices::new(&self.file, &self.source).combinations() >= VARIANTS_MIN;
        has_streak.then(|| self.stated_streak.unwrap_or_else(|| needed_streak(uniform_chance(self))))
    }

    /// The seeds of the sequence that begins with `first`.
    pub(crate) fn sequence(&self, first: u64, is_varied: bool) -> impl Iterator<Item = u64> {
        let choices = Choices::new(&self.file, &self.source);
        let mut recent: Vec<Vec<usize>> = Vec::new();
        let later = (1_u64..).map(move |index| {
            let [a, b, c, d, ..] = *blake3::hash(&[first.to_le_bytes(), index.to_le_bytes()].concat()).as_bytes();
            u64::from(u32::from_le_bytes([a, b, c, d]))
        });
        let has_variants = choices.combinations() >= VARIANTS_MIN;
        let candidates = core::iter::once(first).chain(later.take_while(move |_| has_variants));
        candidates.filter(move |seed| {
            let drawn: Vec<usize> = choices.drawn(self.variant(*seed)).into_iter().map(|(_, index)| index).collect();
            let repeats =
                |story| recent.iter().rev().take(STORIES_AVOIDED).any(|last| last.get(story) == drawn.get(story));
            let repeats_story = is_varied && choices.story.is_some_and(repeats);
            let is_new = !recent.contains(&drawn) && !repeats_story;
            if is_new {
                recent.push(drawn);
                recent.drain(..recent.len().saturating_sub(GUESSES as usize));
            }
            is_new
        })
    }
}

impl Streak {
    /// No tries yet, in the sequence that begins with this seed. `is_revealed` skips that first variant.
    #[must_use]
    pub fn new(first_seed: u64, is_revealed: bool) -> Self {
        Self {
            first_seed,
            start: Whole(is_revealed.into()),
            answers: Vec::new(),
            tries: 0,
            right: false,
            varied: true,
            carried: 0,
        }
    }

    /// The seed with which its sequence begins.
    #[must_use]
    pub fn first_seed(&self) -> u64 {
        self.first_seed
    }

    /// How many variants in a row are right.
    #[must_use]
    pub fn length(&self) -> u32 {
        if self.right { self.answered() } else { 0 }
    }

    /// The count in practice, where a miss takes back only one right variant.
    #[must_use]
    pub fn practice_length(&self) -> u32 {
        let tries = self.carried.saturating_add(self.answered());
        // A missed try is not counted either.
        if self.right || self.answers.is_empty() { tries } else { tries.saturating_sub(2) }
    }

    /// The number of the last try that counted, or 0.
    #[must_use]
    pub fn tries(&self) -> u32 {
        self.tries
    }

    pub(crate) fn answered(&self) -> u32 {
        u32::try_from(self.answers.len()).unwrap_or(u32::MAX)
    }

    /// How many variants of the sequence have been used.
    pub(crate) fn used(&self) -> u32 {
        self.start.0.saturating_add(self.answered())
    }

    /// The answers to the variant at this place in the sequence, if it is one of these tries.
    pub(crate) fn answers_to(&self, place: u32) -> Option<&Answers> {
        self.answers.get(place.checked_sub(self.start.0)? as usize)
    }

    /// Whether it can have followed an earlier streak: it answers no variant differently that the earlier one has used.
    pub(crate) fn continues(&self, earlier: &Self) -> bool {
        self.first_seed == earlier.first_seed
            && self.used() >= earlier.used()
            && (self.start.0..earlier.used()).all(|place| self.answers_to(place) == earlier.answers_to(place))
    }

    /// An empty streak at the same place in the sequence, so that the answered variants never count again.
    pub(crate) fn without_answers(&self) -> Self {
        Self { start: Whole(self.used()), answers: Vec::new(), tries: 0, right: false, ..*self }
    }

    /// The seed of the variant that counts next, or `None` if no further try counts. `assigned` is the seed that an
    /// assignment gives the student, and replaces the first seed.
    #[must_use]
    pub fn next_seed(&self, exercise: &Exercise, assigned: Option<u64>) -> Option<u64> {
        let first = assigned.unwrap_or(self.first_seed);
        match exercise.streak() {
            None => (self.used() == 0).then_some(first),
            Some(needed) if first == self.first_seed && self.length() >= needed => None,
            Some(_) => exercise.sequence(first, self.varied).nth(self.used() as usize),
        }
    }

    /// Whether a try at the exercise's current variant would count. A student's very first try counts on any variant,
    /// unless one is assigned.
    #[must_use]
    pub fn counts(&self, exercise: &Exercise, assigned: Option<u64>) -> bool {
        (self.used() == 0 && assigned.is_none()) || self.next_seed(exercise, assigned) == Some(exercise.seed)
    }

    /// Records the try with this number, if it counts. It is a miss until [`Self::judge`] says otherwise, so leaving
    /// before the grade doesn't undo it.
    pub fn answer(&mut self, exercise: &Exercise, assigned: Option<u64>, answers: &Answers, number: u32) {
        if !self.counts(exercise, assigned) {
            return;
        }
        let first = if self.used() == 0 { exercise.seed } else { assigned.unwrap_or(self.first_seed) };
        if !self.right || first != self.first_seed {
            self.carried = self.practice_length();
            self.start = Whole(self.used());
            self.answers.clear();
        }
        self.answers.push(answers.clone());
        (self.first_seed, self.tries, self.right) = (first, number, false);
    }

    /// The streak as an inline TOML table.
    #[must_use]
    pub fn text(&self) -> String {
        let answers = self.answers.iter().map(answers_text).collect::<Vec<_>>().join(", ");
        let mut text = format!("{{ first_seed = {}, start = {}, answers = [{answers}]", self.first_seed, self.start.0);
        if self.varied {
            text += ", varied = true";
        }
        if self.carried > 0 {
            let _ = write!(text, ", carried = {}", self.carried);
        }
        if self.tries > 0 {
            let _ = write!(text, ", tries = {}, right = {}", self.tries, self.right);
        }
        text + " }"
    }
}

/// The answers to one variant as an inline TOML table.
pub(crate) fn answers_text(answers: &Answers) -> String {
    let entry = |(id, answer): (&String, &String)| format!("{} = {}", toml_string(id), toml_string(answer));
    format!("{{ {} }}", answers.iter().map(entry).collect::<Vec<_>>().join(", "))
}

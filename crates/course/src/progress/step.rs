//! How far a student has come in an exercise.

/// The student's step in an exercise.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Step {
    /// Predict what will happen.
    Predict,
    /// Watch the run.
    Observe,
    /// Answer the questions about it.
    Happened,
    /// Read the explanation.
    Why,
    /// Try the lesson's task.
    Challenge,
    /// The only step of a challenge.
    #[default]
    Work,
}

impl Step {
    const ALL: [Self; 6] = [Self::Predict, Self::Observe, Self::Happened, Self::Why, Self::Challenge, Self::Work];

    /// Its heading.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Predict => "Predict",
            Self::Observe => "Watch",
            Self::Happened | Self::Why => "Check",
            Self::Challenge => "Try it",
            Self::Work => "Challenge",
        }
    }

    /// Its number among the four steps that a lesson shows.
    #[must_use]
    pub fn number(self) -> usize {
        match self {
            Self::Predict | Self::Work => 1,
            Self::Observe => 2,
            Self::Happened | Self::Why => 3,
            Self::Challenge => 4,
        }
    }

    /// Its name in stored progress.
    #[must_use]
    pub fn word(self) -> &'static str {
        match self {
            Self::Predict => "predict",
            Self::Observe => "observe",
            Self::Happened => "happened",
            Self::Why => "why",
            Self::Challenge => "challenge",
            Self::Work => "work",
        }
    }

    /// Whether a lesson shows its explanation, which finishes it.
    #[must_use]
    pub fn is_explained(self) -> bool {
        matches!(self, Self::Why | Self::Challenge)
    }

    pub(super) fn from_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|step| step.word() == word)
    }
}

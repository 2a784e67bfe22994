//! A caption: a few sentences with their emphasis.

mod story_claim;
mod topic;

use replicarium_scenario::StoryStep;

pub use self::story_claim::StoryClaim;
pub use self::topic::Topic;

/// How a part of a caption is emphasized.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tone {
    /// Not at all.
    Plain,
    /// Emphasized, but neither good nor bad news.
    Strong,
    /// Good news.
    Good,
    /// Bad news.
    Bad,
}

/// What the caption says.
#[derive(Clone, Debug, Eq)]
pub struct Caption {
    /// What it is about.
    pub topic: Topic,
    /// Its text, in parts.
    pub parts: Vec<(Tone, String)>,
    pub claims: Vec<StoryClaim>,
}

/// Captions are equal if they read the same, so that a reader isn't given the same text twice.
impl PartialEq for Caption {
    fn eq(&self, other: &Self) -> bool {
        self.topic == other.topic && self.parts == other.parts
    }
}

impl Caption {
    /// A caption without emphasis.
    #[must_use]
    pub fn plain(topic: Topic, text: &str) -> Self {
        Self { topic, parts: vec![(Tone::Plain, text.to_owned())], claims: Vec::new() }
    }

    /// The text of a step of a story.
    pub fn of_step(step: &StoryStep) -> Self {
        let part = |(is_bold, text): &(bool, String)| (if *is_bold { Tone::Strong } else { Tone::Plain }, text.clone());
        Self { topic: Topic::Step, parts: step.parts.iter().map(part).collect(), claims: Vec::new() }
    }

    /// What it states about the run.
    #[must_use]
    pub fn claims(&self) -> &[StoryClaim] {
        &self.claims
    }

    /// Its text without the emphasis.
    #[must_use]
    pub fn text(&self) -> String {
        self.parts.iter().map(|(_, text)| text.as_str()).collect()
    }

    /// How long it takes to read, in milliseconds: a moment to notice it, then about 250 words a minute.
    pub fn reading_ms(&self) -> f64 {
        let characters = u32::try_from(self.text().chars().count()).unwrap_or(u32::MAX);
        (700.0 + 40.0 * f64::from(characters)).min(8_000.0)
    }

    /// Records a claim, and returns its part of the sentence.
    pub fn claim(&mut self, claim: StoryClaim) -> String {
        let text = claim.to_string();
        self.claims.push(claim);
        text
    }

    /// Starts a sentence.
    pub fn sentence(&mut self, tone: Tone, text: &str) -> &mut Self {
        if !self.parts.is_empty() {
            self.then(" ");
        }
        self.parts.push((tone, text.to_owned()));
        self
    }

    /// Adds a sentence without emphasis.
    pub fn say(&mut self, text: &str) -> &mut Self {
        self.sentence(Tone::Plain, text)
    }

    /// Continues a sentence.
    pub fn then(&mut self, text: &str) -> &mut Self {
        self.parts.push((Tone::Plain, text.to_owned()));
        self
    }
}

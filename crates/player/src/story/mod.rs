//! The caption: what is happening in a run, in a sentence or two.
//!
//! The narrator builds the caption from claims, and takes every statement about the present from the ledger, so the
//! caption stays true after any action or jump in time.
//!
//! The answer to a variation (`[[try]]`) is shown once all its expectations are met. It is also shown at the end of an
//! unchanged built-in run, whose expectations the tests check.

mod answers;
mod beat;
mod catch_ups;
mod claim;
mod commands;
mod consensus;
mod elections;
mod narrator;
mod outcome;
mod quorum_tracker;
mod quorums;
mod sentences;
mod services;
mod shards;
mod sites;
mod survival;
mod vocabulary;
mod words;
mod write_names;

use replicarium_scenario::StoryStep;

pub(crate) use beat::Beat;
pub use beat::Topic;
pub use claim::Claim;
pub(crate) use commands::takeover_time;
pub(crate) use narrator::{Narrator, QUIET};
pub use outcome::outcome;
pub(crate) use sentences::{caption, service_troubles};
pub(crate) use sites::has_siblings;
pub(crate) use survival::{better_backup, live_copies};
pub(crate) use words::{client_name, in_plain_words, list, short_name};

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
    claims: Vec<Claim>,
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
    pub(crate) fn of_step(step: &StoryStep) -> Self {
        let part = |(is_bold, text): &(bool, String)| (if *is_bold { Tone::Strong } else { Tone::Plain }, text.clone());
        Self { topic: Topic::Step, parts: step.parts.iter().map(part).collect(), claims: Vec::new() }
    }

    /// What it states about the run.
    #[must_use]
    pub fn claims(&self) -> &[Claim] {
        &self.claims
    }

    /// Its text without the emphasis.
    #[must_use]
    pub fn text(&self) -> String {
        self.parts.iter().map(|(_, text)| text.as_str()).collect()
    }

    /// How long it takes to read, in milliseconds: a moment to notice it, then about 250 words a minute.
    pub(crate) fn reading_ms(&self) -> f64 {
        let characters = u32::try_from(self.text().chars().count()).unwrap_or(u32::MAX);
        (700.0 + 40.0 * f64::from(characters)).min(8_000.0)
    }

    /// Records a claim, and returns its part of the sentence.
    fn claim(&mut self, claim: Claim) -> String {
        let text = claim.to_string();
        self.claims.push(claim);
        text
    }

    /// Starts a sentence.
    fn sentence(&mut self, tone: Tone, text: &str) -> &mut Self {
        if !self.parts.is_empty() {
            self.then(" ");
        }
        self.parts.push((tone, text.to_owned()));
        self
    }

    /// Adds a sentence without emphasis.
    fn say(&mut self, text: &str) -> &mut Self {
        self.sentence(Tone::Plain, text)
    }

    /// Continues a sentence.
    fn then(&mut self, text: &str) -> &mut Self {
        self.parts.push((Tone::Plain, text.to_owned()));
        self
    }
}

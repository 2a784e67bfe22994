//! What the visitor can do next. Whatever is broken comes first, with the action that helps and its risk.
//!
//! [`remedy`] says how to repair a cluster, for every view. Each view adds what to try with its own controls.

pub mod next;
mod parts;
pub mod remedy;
pub mod service;
mod situation;

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::Command;
use serde::{Deserialize, Serialize};

pub use self::situation::Situation;
use crate::claim::TableClaim;
use crate::redesign::Redesign;

/// A loss that the visitor takes back, to give the file a second copy and kill the same server again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rescue {
    pub file: String,
    pub server: ServerId,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Give(Command),
    /// Commands that help only together, as one action.
    GiveAll(Vec<Command>),
    Redesign(Redesign),
    Rescue(Rescue),
    /// Leaves a replay.
    BackToNow,
    /// Makes a backup, after asking if the old one has the last copy of a file.
    BackUp,
    /// Restores a file, after asking if that would undo writes.
    Restore(FileId),
}

/// A button beside the advice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Offer<S = Step> {
    pub label: String,
    pub step: S,
}

/// A view with further steps, such as those of a guide, has its own type `S` for them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice<S = Step> {
    /// What the caption shows.
    pub text: String,
    /// Its wordings, from the whole to the shortest.
    pub wordings: Vec<String>,
    /// What the text states about the files.
    pub claims: Vec<TableClaim>,
    pub offer: Option<Offer<S>>,
    /// Whether the advice repairs something that is broken.
    pub is_remedy: bool,
    /// Whether the moment for its offer would soon be over, so that the run should pause.
    pub is_fleeting: bool,
    /// The command whose control in the table gets a ring.
    pub meant: Option<Command>,
}

impl<S> Default for Advice<S> {
    fn default() -> Self {
        Self {
            text: String::new(),
            wordings: Vec::new(),
            claims: Vec::new(),
            offer: None,
            is_remedy: false,
            is_fleeting: false,
            meant: None,
        }
    }
}

impl<S: From<Step>> Advice<S> {
    /// The table's advice, for a view with further steps.
    pub fn from_table(advice: Advice) -> Self {
        advice.filter_map_step(|step| Some(step.into()))
    }

    /// Converts the offer's step. The offer is left out if there is no such step.
    pub fn filter_map_step<T>(self, convert: impl FnOnce(S) -> Option<T>) -> Advice<T> {
        let Self { text, wordings, claims, offer, is_remedy, is_fleeting, meant } = self;
        let offer = offer.and_then(|Offer { label, step }| Some(Offer { label, step: convert(step)? }));
        Advice { text, wordings, claims, offer, is_remedy, is_fleeting, meant }
    }

    pub fn hint(text: impl Into<String>) -> Self {
        Self::default().after(&text.into())
    }

    pub fn offer(text: impl Into<String>, label: impl Into<String>, command: Command) -> Self {
        Self::with_step(text, label, Step::Give(command.clone()).into()).pointing_at(command)
    }

    pub fn with_step(text: impl Into<String>, label: impl Into<String>, step: S) -> Self {
        Self { offer: Some(Offer { label: label.into(), step }), ..Self::hint(text) }
    }

    /// Begins the text with a claim.
    pub fn after_claim(mut self, claim: TableClaim) -> Self {
        self = self.after(&claim.sentence());
        self.claims.push(claim);
        self
    }

    /// Begins the text with a sentence, which is the first to be left out.
    pub fn after(mut self, sentence: &str) -> Self {
        if !sentence.is_empty() {
            if self.wordings.is_empty() {
                self.wordings.push(String::new());
            }
            let joined = format!("{sentence} {}", self.text);
            joined.trim().clone_into(&mut self.text);
            self.wordings.insert(0, self.text.clone());
        }
        self
    }

    /// Replaces the text with the first of these wordings. A risk is in all of them, so that it is never left out.
    pub fn worded(self, wordings: Vec<String>) -> Self {
        Self { text: wordings.first().cloned().unwrap_or_default(), wordings, ..self }
    }

    /// The text before it was shortened.
    pub fn whole_text(&self) -> &str {
        self.wordings.first().unwrap_or(&self.text)
    }

    /// Takes the first wording with at most so many characters, or else the shortest.
    pub fn shorten(&mut self, room: usize) {
        let fits = |text: &&String| text.chars().count() <= room;
        if !fits(&&self.text)
            && let Some(text) = self.wordings.iter().find(fits).or(self.wordings.last())
        {
            self.text.clone_from(text);
        }
    }

    pub fn pointing_at(self, command: Command) -> Self {
        Self { meant: Some(command), ..self }
    }
}

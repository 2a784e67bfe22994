//! What the visitor can do next. Whatever is broken comes first, with the action that helps and its risk.
//!
//! [`remedy`] says how to repair a cluster, for every view. Each view adds what to try with its own controls: [`table`]
//! in free play, [`stage`] in a story, and [`hint`] in the lab.

pub mod hint;
mod remedy;
pub(crate) mod service;
pub(crate) mod stage;
mod table;

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::Command;
use serde::{Deserialize, Serialize};

pub(crate) use self::table::Situation;
use crate::board::claim::Claim;

/// A loss that the visitor takes back, to give the file a second copy and kill the same server again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rescue {
    pub(crate) file: String,
    pub(crate) server: ServerId,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Give(Command),
    /// Commands that help only together, as one action.
    GiveAll(Vec<Command>),
    Rescue(Rescue),
    /// Takes back a kill, and stays at the guide's step.
    UndoKill,
    /// Leaves a replay.
    BackToNow,
    WriteTwice(String),
    /// Makes a backup, after asking if the old one has the last copy of a file.
    BackUp,
    /// Restores a file, after asking if that would undo writes.
    Restore(FileId),
    TryPairs,
    /// Searches for an attack with at most so many kills.
    Attack(usize),
    /// Applies the attack's fix, and repeats the attack.
    Fix,
    EndAttack,
    /// Sums up the guide.
    Recap,
}

/// A button beside the advice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Offer {
    pub(crate) label: String,
    pub(crate) step: Step,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Advice {
    pub(crate) text: String,
    /// What the text states about the files.
    pub(crate) claims: Vec<Claim>,
    pub(crate) offer: Option<Offer>,
    /// Whether the advice repairs something that is broken.
    pub(crate) is_remedy: bool,
    /// Whether the moment for its offer would soon be over, so that the run should pause.
    pub(crate) is_fleeting: bool,
    /// The command whose control in the table gets a ring.
    pub(crate) meant: Option<Command>,
}

impl Advice {
    pub(crate) fn hint(text: impl Into<String>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    pub(crate) fn offer(text: impl Into<String>, label: impl Into<String>, command: Command) -> Self {
        Self::with_step(text, label, Step::Give(command.clone())).pointing_at(command)
    }

    pub(crate) fn with_step(text: impl Into<String>, label: impl Into<String>, step: Step) -> Self {
        Self { offer: Some(Offer { label: label.into(), step }), ..Self::hint(text) }
    }

    /// Begins the text with a claim.
    pub(crate) fn after_claim(mut self, claim: Claim) -> Self {
        self = self.after(&claim.sentence());
        self.claims.push(claim);
        self
    }

    /// Begins the text with a sentence.
    pub(crate) fn after(self, sentence: &str) -> Self {
        Self { text: format!("{sentence} {}", self.text).trim().to_owned(), ..self }
    }

    pub(crate) fn pointing_at(self, command: Command) -> Self {
        Self { meant: Some(command), ..self }
    }
}

//! What the user's handlers did.

use serde::{Deserialize, Serialize};

use crate::replication::{Describe, FileNames, Importance, Topic};
use crate::sim::{GroupId, ServerId};

/// An event at a server that runs the user's code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the sentence of each fact says what its fields mean")]
pub enum Fact {
    Ran { handler: String, about: String, effects: String, is_notable: bool },
    Failed { handler: String, message: String },
}

impl Describe for Fact {
    fn sentence(&self, server: ServerId, _: GroupId, _: FileNames<'_, '_>) -> String {
        match self {
            Self::Ran { handler, about, effects, .. } => {
                let about = if about.is_empty() { String::new() } else { format!(" for {about}") };
                let effects = if effects.is_empty() { "changes nothing" } else { effects };
                format!("{server} runs {handler}{about}. It {effects}.")
            }
            Self::Failed { message, .. } => {
                let end = if message.ends_with(['.', '?']) { "" } else { "." };
                format!("The code fails on {server}: {message}{end} {server} ignores everything until it restarts.")
            }
        }
    }

    fn label(&self) -> String {
        match self {
            Self::Ran { handler, .. } => handler.clone(),
            Self::Failed { handler, .. } => format!("{handler} fails"),
        }
    }

    fn importance(&self) -> Importance {
        match self {
            Self::Ran { is_notable: false, .. } => Importance::Routine,
            Self::Ran { .. } => Importance::Notable,
            Self::Failed { .. } => Importance::Fault,
        }
    }

    fn topic(&self) -> Topic {
        if self.is_error() { Topic::Members } else { Topic::Traffic }
    }

    fn is_error(&self) -> bool {
        matches!(self, Self::Failed { .. })
    }
}

//! One branch: a name, where it began, and the run that it stands for.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use serde::{Deserialize, Serialize};

use crate::session::Run;

/// Tells branches apart; none is used twice among the runs of one person.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct BranchId(pub u32);

/// Where a branch began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fork {
    /// It is a beginning of its own.
    Root,
    /// Somebody acted in the past of another branch, at this moment.
    At {
        /// The other branch.
        branch: BranchId,
        /// The moment.
        at: Time,
    },
    /// It is the same story from its beginning, with another setting or seed.
    Anew {
        /// The branch that it is the same story as.
        branch: BranchId,
    },
}

impl Fork {
    /// The branch on which it hangs.
    #[must_use]
    pub fn parent(self) -> Option<BranchId> {
        match self {
            Self::Root => None,
            Self::At { branch, .. } | Self::Anew { branch } => Some(branch),
        }
    }

    /// Where a branch counts as begun that began on one that is gone: on what that one began on, or else on its heir, the
    /// first of those that began on it.
    pub(super) fn after_loss_of(self, gone: &Branch, heir: Option<BranchId>) -> Self {
        match (self, gone.fork, heir) {
            (Self::Root, _, _) | (_, Self::Root, None) => Self::Root,
            (Self::At { at, .. }, Self::Root, Some(branch)) => Self::At { branch, at },
            (Self::At { at, .. }, Self::At { branch, at: earlier }, _) => Self::At { branch, at: at.min(earlier) },
            (Self::Anew { .. }, Self::Root, Some(branch))
            | (Self::Anew { .. }, Self::At { branch, .. }, _)
            | (_, Self::Anew { branch }, _) => Self::Anew { branch },
        }
    }
}

/// A branch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Branch {
    /// Its id.
    pub id: BranchId,
    /// Its name: what was done when it began, or what somebody called it.
    pub name: String,
    /// Where it began.
    pub fork: Fork,
    /// What it stands for.
    pub run: Arc<Run>,
}

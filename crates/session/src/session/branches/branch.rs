//! A branch: its name, its fork point and its run.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use serde::{Deserialize, Serialize};

use crate::session::Run;

/// Identifies a branch. An ID is never reused within one set of branches.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct BranchId(pub u32);

/// Where a branch forked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fork {
    /// It has no parent.
    Root,
    /// It was created by an action in the past of another branch.
    At {
        /// The parent branch.
        branch: BranchId,
        /// The time of the action.
        at: Time,
    },
    /// It restarts the parent's scenario with another setting or seed.
    Anew {
        /// The parent branch.
        branch: BranchId,
    },
}

impl Fork {
    /// The parent branch, if there is one.
    #[must_use]
    pub fn parent(self) -> Option<BranchId> {
        match self {
            Self::Root => None,
            Self::At { branch, .. } | Self::Anew { branch } => Some(branch),
        }
    }

    /// The new fork point after the parent was deleted. The branch moves to its grandparent or, if there is none, to
    /// `successor`, the deleted branch's first child.
    pub(super) fn reparented(self, deleted: &Branch, successor: Option<BranchId>) -> Self {
        match (self, deleted.fork, successor) {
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
    /// Its ID.
    pub id: BranchId,
    /// Its name: the action that created it, unless it was renamed.
    pub name: String,
    /// Where it forked.
    pub fork: Fork,
    /// Its run.
    pub run: Arc<Run>,
}

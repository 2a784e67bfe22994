//! The value of a file that has concurrent writes. Reads, edits and backups all use this definition.
//!
//! A file's *heads* are the changes that no other change replaces.
//!
//! - A CRDT has one value: the result of its heads and of every update in their past ([`CrdtUpdate`]).
//! - In any other file, each head that is not a deletion is a value, called a *sibling*. Where only one fits, as in a
//!   read's result or in a backup, that is the [newest](Copy::precedence).
//!
//! No sibling disappears in silence. An edit replaces only the one that it changes, and those that a restore drops
//! count as lost.

use core::any::Any;
use core::fmt::Debug;
use core::panic::RefUnwindSafe;
use std::sync::Arc;

use super::{Copy, Revision};
use crate::sim::Content;

/// The order of a file's heads. A value outranks a deletion, and then the later revision wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Precedence {
    has_content: bool,
    revision: Revision,
}

impl Copy {
    /// The newest of several concurrent copies is the one with the highest precedence.
    pub(crate) fn precedence(&self) -> Precedence {
        Precedence { has_content: self.content.is_some(), revision: self.revision() }
    }

    /// The one of several concurrent copies that represents their file: the latest value, or else the latest deletion.
    pub fn newest<'a>(copies: impl IntoIterator<Item = &'a Self>) -> Option<&'a Self> {
        copies.into_iter().max_by_key(|copy| copy.precedence())
    }
}

/// An update of a CRDT together with its past, which can be merged outside any server.
pub trait CrdtUpdate: Debug + Send + Sync + RefUnwindSafe {
    /// Adds the updates that a state lacks. Without a state, it starts from an empty file.
    fn merged_into(&self, state: Option<&dyn CrdtState>) -> Arc<dyn CrdtState>;
}

/// The result of some updates of one file. Only its protocol knows the actual type.
pub trait CrdtState: Any + Debug + Send + Sync + RefUnwindSafe {
    /// What a server with exactly these updates would return to a reader.
    fn value(&self) -> Content;
}

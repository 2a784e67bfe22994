//! What a server has of a file.

use std::collections::BTreeSet;

use super::{Copy, Revision};

/// What a server has of a file on its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Held<'a> {
    /// A whole copy, or none.
    Copy(Option<&'a Copy>),
    /// Copies of concurrent writes.
    Siblings(&'a [Copy]),
    /// A part of a copy.
    Shard {
        /// The bytes of the part, with the revision of the whole.
        copy: &'a Copy,
        /// Which part it is.
        index: u8,
        /// How many different parts make the whole.
        needed: u8,
    },
    /// The same part of several versions, oldest first, of which only the first can be committed.
    Shards {
        /// The bytes of each, with the revision of the whole.
        copies: &'a [Copy],
        /// Whether the first is committed. Readers use a version once any server has committed it.
        is_committed: bool,
        /// Which part they are.
        index: u8,
        /// How many different parts of one version make the whole.
        needed: u8,
    },
}

impl<'a> Held<'a> {
    /// Every copy or shard.
    #[must_use]
    pub fn all(self) -> &'a [Copy] {
        match self {
            Self::Copy(copy) => copy.map_or(&[], core::slice::from_ref),
            Self::Shard { copy, .. } => core::slice::from_ref(copy),
            Self::Siblings(copies) | Self::Shards { copies, .. } => copies,
        }
    }

    /// The copies or shards that reads may return.
    #[must_use]
    pub fn committed(self) -> &'a [Copy] {
        match self {
            Self::Shards { copies, is_committed, .. } => &copies[..usize::from(is_committed).min(copies.len())],
            Self::Copy(_) | Self::Siblings(_) | Self::Shard { .. } => self.all(),
        }
    }

    /// Whether there is an intact copy or shard of this revision.
    #[must_use]
    pub fn has_intact(self, revision: Revision) -> bool {
        self.all().iter().any(|copy| copy.revision() == revision && !copy.is_corrupt())
    }

    /// Which part it is and how many are needed, if it is a part.
    #[must_use]
    pub const fn shard(self) -> Option<(u8, u8)> {
        match self {
            Self::Shard { index, needed, .. } | Self::Shards { index, needed, .. } => Some((index, needed)),
            Self::Copy(_) | Self::Siblings(_) => None,
        }
    }
}

/// How many different intact shards of one revision there are.
pub fn intact_shards<'a>(held: impl Iterator<Item = Held<'a>>, revision: Revision) -> usize {
    let intact = held.filter(|held| held.has_intact(revision));
    intact.filter_map(|held| Some(held.shard()?.0)).collect::<BTreeSet<u8>>().len()
}

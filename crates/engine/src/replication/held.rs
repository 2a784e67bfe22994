//! What a server has of a file.

use super::Copy;

/// What a server has of a file on its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Held<'a> {
    /// A copy that is enough by itself, or none.
    Copy(Option<&'a Copy>),
    /// Copies of writes that know nothing of each other.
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
}

//! What a protocol declares about its behaviour. Other layers ask for these, and never for a family of protocols.

/// One thing that holds for a protocol. Its [`Description`](super::Description) has any number of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Property {
    /// Every member takes writes and reads, and none leads.
    AnyMemberServes,
    /// A member has a write only once it is on its disk. What it holds in memory does not count.
    CountsOnlyDisks,
    /// A member acknowledges writes and answers reads without waiting for another, so each client uses its nearest.
    AnswersLocally,
    /// Members may differ for a while. They must agree once they have the same
    /// [updates](super::Stored::applied_updates), and that is checked.
    CanDiverge,
    /// The member that accepts a write decides which values it replaces. It gets edits too.
    ResolvesWrites,
    /// A member rebuilds a corrupt copy from its own log.
    RebuildsFromLog,
    /// The engine can't know what its messages and records mean, so it is judged only by what clients see.
    Opaque,
    /// A server applies an edit to the stored file, as [`Update::new`](super::Update::new) does. Without this, a client
    /// reads the file and writes the result.
    AppliesEdits,
}

/// A set of properties.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Properties(u16);

impl Properties {
    pub const NONE: Self = Self(0);

    pub const fn with(self, property: Property) -> Self {
        Self(self.0 | (1 << property as u16))
    }

    pub const fn has(self, property: Property) -> bool {
        self.0 & (1 << property as u16) != 0
    }
}

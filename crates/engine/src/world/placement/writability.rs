//! Whether a file's group can take a write, and what it lacks otherwise.

/// Why a group has no leader that is worth asking.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Vacancy {
    /// No server has anything of its file.
    Destroyed,
    /// Only a takeover gives it one.
    AwaitsOperator,
    /// The coordinator may still appoint one.
    AwaitsFailover,
    /// Enough voters still have their disks to elect one.
    AwaitsVoters,
}

/// What a write lacks, and the cluster can't provide by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteNeed {
    OnlyServer,
    Quorum,
    /// The intervention that the file's advice names.
    Operator,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Writability {
    /// None if the group has a leader, or needs none.
    pub vacancy: Option<Vacancy>,
    pub need: Option<WriteNeed>,
    /// Whether the servers that are ready could take writes after a takeover.
    pub takeover_suffices: bool,
}

//! Deliberate bugs. Each disables one rule of the protocols, so that a test can show that its checks notice.
//!
//! They exist only with the feature `mutations`. Without it [`broken`] is a constant `false`, and they are compiled
//! out. With it, each call is counted. The protocols call it last, only when the rule decides the outcome, so
//! `times_decided` shows how often a rule was needed.

/// A rule that can be disabled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mutation {
    /// A server accepts messages from the primary of an earlier epoch.
    SkipFencing,
    /// A replica acknowledges before the update is on its disk.
    AckBeforeDisk,
    /// A server promises an epoch before that is on its disk.
    PromiseBeforeDisk,
    /// The least up-to-date of those that promised is promoted.
    PromoteStale,
    /// Any server is promoted, in sync or not.
    PromoteOutsider,
    /// Stale entries beyond the end of the primary's log are not truncated.
    ForgetTruncation,
    /// A corrupt copy is served.
    ServeCorrupt,
    /// A server that should have a copy never gets one.
    LoseReplication,
    /// A server is admitted before it has all acknowledged updates.
    LetInEarly,
    /// More updates are in flight than the window allows.
    IgnoreWindow,
    /// A write is acknowledged to the client without waiting for acks.
    AnswerWithoutAcks,
    /// Servers whose disk was lost no longer count as holders in an election.
    ForgetForgetful,
    /// The coordinator does not notice that a server came back with a new disk.
    ForgetLostDisk,
    /// A decision of the coordinator is committed before a majority has it.
    DecideAlone,
    /// A new primary is appointed while the old one's read lease is still valid.
    IgnoreLease,
    /// A retried request is applied twice despite its idempotency key.
    RepeatTwice,
    /// A server never drops the data of groups that it has left.
    KeepForever,
    /// A member leaves before the remaining ones have caught up.
    TrimEarly,
    /// An election is abandoned when the coordinator's leader changes.
    ForgetElection,
    /// A corrupt copy is never repaired.
    SkipRepair,
    /// Acknowledgements from a new disk count before the coordinator knows of it.
    CountNewDisk,
    /// A removed server no longer counts as a holder in an election.
    ForgetDeparted,
    /// Updates are acknowledged without a leaving in-sync server, which could still be promoted.
    ForgetLeaving,
    /// A full copy is sent with the corrupt files in it.
    SendCorrupt,
    /// With manual failover the coordinator appoints another primary when the old one has restarted.
    ElectUnasked,
    /// Without fencing, the current primary accepts updates from one that it has replaced.
    FollowReplaced,
    /// The coordinator removes a server based on a report from an earlier membership.
    TakeOldLeave,
    /// The coordinator admits a server based on a report from an earlier membership.
    TakeOldCaughtUp,
    /// Acknowledgements that a replica sent before it restarted still count.
    CountOldAcks,
    /// Acknowledgements from a replica's old disk still count for its new one.
    KeepAcksOfLostDisk,
    /// A failover treats the longest log as the most up-to-date, regardless of its epoch.
    CompareIndexOnly,
    /// A new leader of the coordinator knows nothing of the read leases that an earlier one granted.
    ForgetLeases,
    /// A read lease is granted by a node of the coordinator that may have been replaced.
    LeaseUnconfirmed,
    /// A read lease is granted to a server that doesn't follow the last decision.
    LeaseOutdated,
    /// A read lease is granted to a primary that an uncommitted decision replaces.
    LeaseReplaced,
    /// A read lease counts from its arrival and not from the heartbeat that it confirms.
    LeaseFromArrival,
    /// A replica treats a full copy as synced as soon as it arrives.
    TakeCopyForSynced,
    /// A repeated request for an update in the log is answered at once, whether or not it has its acks.
    AnswerRepeatedEarly,
    /// A repeated request for an update that has left the log is answered at once, whether or not it has its acks.
    AnswerRememberedEarly,
    /// Servers that are still catching up count towards `min_in_sync`.
    CountJoining,
    /// A refused retry is reported as a failure, although the outcome of an earlier attempt is unknown.
    DenyEarlierTry,
    /// A primary that steps down reports updates in flight as failed.
    DenyUnderWay,
    /// A member of a chain answers a read of a file that is being written without asking the tail for the version.
    AnswerDirty,
    /// The ledger treats cut links as working.
    LedgerIgnoresCuts,
    /// The ledger calls a file deleted although its deletion was undone.
    LedgerIgnoresUndoneDeletions,
    /// Without a leader, a server acknowledges a copy or a shard before it is on its disk.
    StoreAckBeforeDisk,
    /// A write is acknowledged after one ack fewer than its quorum.
    ShortWriteQuorum,
    /// A read is answered after one reply fewer than its quorum.
    ShortReadQuorum,
    /// Of two concurrent writes, a replica keeps only the one that arrived last.
    DropSibling,
    /// A fallback server forgets a hint when it sends it, and not when it is acknowledged.
    DropHintEarly,
    /// Anti-entropy never compares the first child of a node of the Merkle tree.
    SkipMerkleChild,
    /// Shards of different versions are decoded together.
    MixVersions,
    /// A new shard replaces the old one before the write is committed.
    OverwriteInPlace,
    /// Half of the servers are enough to commit shards.
    CommitWithHalf,
    /// A server stores a shard although it has promised a later write.
    IgnorePromise,
    /// A read returns a version that too few servers have committed.
    SkipWriteBack,
    /// A retry of an update from an earlier epoch is acknowledged although a later epoch's log can still replace it.
    AnswerReplaceableRetry,
    /// The ledger takes the ack of a retry for the newest write with that version, whichever log the server has.
    LedgerGuessesRetriedWrite,
    /// A primary without any updates takes a write, although its lost file has started again on another server.
    WriteAfterNewStart,
    /// A site that keeps siblings lets a delayed request replace a later write of the same client.
    ReplaceLaterWrite,
}

#[cfg(feature = "mutations")]
const COUNT: usize = Mutation::OF_PRIMARIES.len() + Mutation::OF_LEDGER.len() + Mutation::OF_LEADERLESS.len();

impl Mutation {
    /// The rules of quorums and of erasure coding.
    pub const OF_LEADERLESS: &[Self] = &[
        Self::StoreAckBeforeDisk,
        Self::ShortWriteQuorum,
        Self::ShortReadQuorum,
        Self::DropSibling,
        Self::DropHintEarly,
        Self::SkipMerkleChild,
        Self::MixVersions,
        Self::OverwriteInPlace,
        Self::CommitWithHalf,
        Self::IgnorePromise,
        Self::SkipWriteBack,
    ];

    /// The rules of the ledger.
    pub const OF_LEDGER: &[Self] =
        &[Self::LedgerIgnoresCuts, Self::LedgerIgnoresUndoneDeletions, Self::LedgerGuessesRetriedWrite];

    /// The rules of the protocols with a primary, and of the coordinator.
    pub const OF_PRIMARIES: &[Self] = &[
        Self::SkipFencing,
        Self::AckBeforeDisk,
        Self::PromiseBeforeDisk,
        Self::PromoteStale,
        Self::PromoteOutsider,
        Self::ForgetTruncation,
        Self::ServeCorrupt,
        Self::LoseReplication,
        Self::LetInEarly,
        Self::IgnoreWindow,
        Self::AnswerWithoutAcks,
        Self::ForgetForgetful,
        Self::ForgetLostDisk,
        Self::DecideAlone,
        Self::IgnoreLease,
        Self::RepeatTwice,
        Self::KeepForever,
        Self::TrimEarly,
        Self::ForgetElection,
        Self::SkipRepair,
        Self::CountNewDisk,
        Self::ForgetDeparted,
        Self::ForgetLeaving,
        Self::SendCorrupt,
        Self::ElectUnasked,
        Self::FollowReplaced,
        Self::TakeOldLeave,
        Self::TakeOldCaughtUp,
        Self::CountOldAcks,
        Self::KeepAcksOfLostDisk,
        Self::CompareIndexOnly,
        Self::ForgetLeases,
        Self::LeaseUnconfirmed,
        Self::LeaseOutdated,
        Self::LeaseReplaced,
        Self::LeaseFromArrival,
        Self::TakeCopyForSynced,
        Self::AnswerRepeatedEarly,
        Self::AnswerRememberedEarly,
        Self::CountJoining,
        Self::DenyEarlierTry,
        Self::DenyUnderWay,
        Self::AnswerDirty,
        Self::AnswerReplaceableRetry,
        Self::WriteAfterNewStart,
        Self::ReplaceLaterWrite,
    ];
}

#[cfg(feature = "mutations")]
std::thread_local! {
    static CHOSEN: core::cell::Cell<Option<Mutation>> = const { core::cell::Cell::new(None) };
    static DECIDED: core::cell::RefCell<[u64; COUNT]> =
        const { core::cell::RefCell::new([0; COUNT]) };
}

/// Disables one rule for everything that runs on this thread. `None` restores all rules.
#[cfg(feature = "mutations")]
pub fn break_on_purpose(mutation: Option<Mutation>) {
    CHOSEN.set(mutation);
}

/// Whether this rule is disabled.
#[cfg(feature = "mutations")]
#[must_use]
pub fn broken(mutation: Mutation) -> bool {
    DECIDED.with_borrow_mut(|counts| counts[mutation as usize] += 1);
    CHOSEN.get() == Some(mutation)
}

/// How often this rule has decided an outcome on this thread, whether or not it was disabled.
#[cfg(feature = "mutations")]
#[must_use]
pub fn times_decided(mutation: Mutation) -> u64 {
    DECIDED.with_borrow(|counts| counts[mutation as usize])
}

/// Whether this rule is disabled, which it never is in this build.
#[cfg(not(feature = "mutations"))]
#[must_use]
pub const fn broken(_: Mutation) -> bool {
    false
}

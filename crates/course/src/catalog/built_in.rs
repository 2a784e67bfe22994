//! The exercises that come with the program.

/// Pairs each short name with the text of its file.
macro_rules! texts {
    ($($id:literal),+ $(,)?) => {
        [$(($id, include_str!(concat!(env!("EXERCISES"), "/", $id, ".toml")))),+]
    };
}

/// The built-in exercises: their short names and texts, lessons first, in the order of the course.
pub const BUILT_IN: &[(&str, &str)] = &texts![
    "one-copy",
    "redundancy",
    "single-points",
    "failover",
    "primary-and-replicas",
    "the-ack",
    "what-an-ack-means",
    "waiting-for-some",
    "chain-replication",
    "reads-from-replicas",
    "linearizability",
    "split-brain",
    "zones-fail-together",
    "rot-and-scrubbing",
    "replica-is-not-a-backup",
    "repair",
    "redundancy-for-speed",
    "under-chaos",
    "raft-elections",
    "raft-commit",
    "quorums",
    "conflicts",
    "crdts",
    "erasure-coding",
    "how-many-nines",
    "choose-a-protocol",
    "database-settings",
    "survive-any-server",
    "survive-any-zone",
    "within-a-budget",
    "through-the-storm",
    "a-quick-standby",
    "no-rotten-read",
    "plan-the-recovery",
    "size-the-quorums",
    "count-every-like",
    "archive-on-a-budget",
    "eight-nines",
    "lose-an-ok",
    "get-a-stale-read",
    "read-back-in-time",
    "two-primaries-one-cut",
    "serve-rot",
    "stop-all-writes",
    "lose-it-despite-three",
    "longest-log-wins",
    "miss-the-quorum",
    "two-disks-too-many",
    "which-event-doomed-it",
    "certain-from-when",
    "which-setting",
    "who-lied",
    "what-the-heal-undid",
    "where-it-rotted",
    "is-it-linearizable",
    "which-rule-is-missing",
    "what-next",
    "who-is-promoted",
    "what-is-cut-off",
    "which-read-first",
    "whose-ack-is-late",
    "how-long-it-waits",
    "after-the-heal",
    "who-wins-the-vote",
];

/// Earlier revisions, by their [names](crate::revision_name), so that submissions to them can still be graded.
pub const EARLIER_REVISIONS: &[(&str, &str)] = &texts![
    "revisions/1/archive-on-a-budget",
    "revisions/1/chain-replication",
    "revisions/1/choose-a-protocol",
    "revisions/1/get-a-stale-read",
    "revisions/1/how-long-it-waits",
    "revisions/1/is-it-linearizable",
    "revisions/1/linearizability",
    "revisions/1/longest-log-wins",
    "revisions/1/miss-the-quorum",
    "revisions/1/no-rotten-read",
    "revisions/1/plan-the-recovery",
    "revisions/1/quorums",
    "revisions/1/raft-commit",
    "revisions/1/raft-elections",
    "revisions/1/replica-is-not-a-backup",
    "revisions/1/size-the-quorums",
    "revisions/1/survive-any-server",
    "revisions/1/survive-any-zone",
    "revisions/1/through-the-storm",
    "revisions/1/two-disks-too-many",
    "revisions/1/which-rule-is-missing",
    "revisions/1/who-wins-the-vote",
    "revisions/1/within-a-budget",
    "revisions/2/archive-on-a-budget",
    "revisions/2/failover",
    "revisions/2/one-copy",
    "revisions/2/plan-the-recovery",
    "revisions/2/primary-and-replicas",
    "revisions/2/reads-from-replicas",
    "revisions/2/redundancy",
    "revisions/2/redundancy-for-speed",
    "revisions/2/repair",
    "revisions/2/replica-is-not-a-backup",
    "revisions/2/rot-and-scrubbing",
    "revisions/2/single-points",
    "revisions/2/size-the-quorums",
    "revisions/2/split-brain",
    "revisions/2/survive-any-server",
    "revisions/2/survive-any-zone",
    "revisions/2/the-ack",
    "revisions/2/under-chaos",
    "revisions/2/waiting-for-some",
    "revisions/2/what-an-ack-means",
    "revisions/2/within-a-budget",
    "revisions/2/zones-fail-together",
    "revisions/3/after-the-heal",
    "revisions/3/certain-from-when",
    "revisions/3/primary-and-replicas",
    "revisions/3/repair",
    "revisions/3/rot-and-scrubbing",
    "revisions/3/split-brain",
    "revisions/3/the-ack",
    "revisions/3/under-chaos",
    "revisions/3/waiting-for-some",
    "revisions/3/what-an-ack-means",
    "revisions/3/what-next",
    "revisions/3/which-event-doomed-it",
    "revisions/3/which-read-first",
    "revisions/3/which-setting",
    "revisions/3/who-is-promoted",
    "revisions/3/who-lied",
    "revisions/3/whose-ack-is-late",
    "revisions/3/zones-fail-together",
    "revisions/4/repair",
];

macro_rules! workshop {
    ($($id:literal),+) => {
        &[$(($id, include_str!(concat!(env!("EXERCISES"), "/workshop/", $id, ".toml")))),+]
    };
}

/// The exercises of the workshop, in which a student writes the protocol. Only a program with an interpreter reads them.
pub const WORKSHOP: &[(&str, &str)] = workshop![
    "survive-a-restart",
    "copy-to-a-backup",
    "survive-lost-messages",
    "fail-over",
    "quorum-register",
    "elect-a-leader",
    "own-protocol"
];

/// The text of a built-in exercise.
#[must_use]
pub fn text_of(id: &str) -> Option<&'static str> {
    BUILT_IN.iter().chain(WORKSHOP).find(|(known, _)| *known == id).map(|(_, text)| *text)
}

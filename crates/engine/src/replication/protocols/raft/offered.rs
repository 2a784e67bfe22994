//! How the editor presents Raft's settings.

use crate::replication::offered::{About, COUNTS, Choice, Offered, Values};

const TIMEOUTS: Values = &[
    ("50 ms", "50 ms"),
    ("100 ms", "100 ms"),
    ("150 ms", "150 ms"),
    ("155 ms", "155 ms"),
    ("200 ms", "200 ms"),
    ("300 ms", "300 ms"),
    ("500 ms", "500 ms"),
    ("1 s", "1 s"),
    ("2 s", "2 s"),
];
const READ_MODES: Values = &[("\"read index\"", "read index"), ("\"lease\"", "lease"), ("\"local\"", "local")];
const ENTRIES: Values =
    &[("4", "4 entries"), ("8", "8 entries"), ("32", "32 entries"), ("128", "128 entries"), ("1024", "1024 entries")];

/// A setting, with its label and the prefix for its value.
const fn setting(
    name: &'static str,
    about: About,
    [label, brief]: [&'static str; 2],
    choice: Choice,
    says: &'static str,
) -> Offered {
    Offered { brief, ..Offered::new(name, about, label, choice, says) }
}

pub(super) const OFFERED: &[Offered] = &[
    setting(
        "election_timeout_min",
        About::Failover,
        ["Shortest election timeout", "timeout from "],
        Choice::Ordered(TIMEOUTS),
        "How long a follower waits for the leader, at least. A short timeout detects a failure sooner, but a slow \
         heartbeat can start a needless election.",
    ),
    setting(
        "election_timeout_max",
        About::Failover,
        ["Longest election timeout", "timeout up to "],
        Choice::Ordered(TIMEOUTS),
        "Each timeout is drawn between the shortest and the longest. A narrow range causes split votes.",
    ),
    setting(
        "pre_vote",
        About::Failover,
        ["Pre-vote", "pre-vote "],
        Choice::Switch,
        "A server asks whether it could win before it starts a new term. This costs a round trip, but a server \
         that was cut off can't depose a working leader.",
    ),
    setting(
        "check_quorum",
        About::Failover,
        ["Check quorum", "check quorum "],
        Choice::Switch,
        "A leader that does not hear from a majority steps down, so that its clients look for the new one.",
    ),
    setting(
        "no_op_on_election",
        About::Failover,
        ["No-op on election", "no-op on election "],
        Choice::Switch,
        "A new leader commits an empty entry to learn which entries are committed. Without it, reads wait for the \
         next write.",
    ),
    setting(
        "quick_start",
        About::Failover,
        ["Quick start", "quick start "],
        Choice::Switch,
        "The first server of a new group starts an election at once. Otherwise all servers wait for their timers.",
    ),
    setting(
        "read_mode",
        About::Reads,
        ["Leader reads", "reads: "],
        Choice::Few(READ_MODES),
        "Read index confirms each read with a majority. A lease saves that round trip but trusts the clocks. Local \
         reads can be stale.",
    ),
    setting(
        "entries_per_append",
        About::Acknowledging,
        ["Entries per message", "entries per message: "],
        Choice::Ordered(COUNTS),
        "How many log entries one message carries at most. A follower catches up faster with more.",
    ),
    setting(
        "snapshot_after",
        About::Copies,
        ["Snapshot after", "snapshot after "],
        Choice::Ordered(ENTRIES),
        "How long the log grows before a snapshot replaces its older half. A follower that is further behind needs \
         the whole snapshot.",
    ),
    setting(
        "election_restriction",
        About::Failover,
        ["Election restriction", "election restriction "],
        Choice::Switch,
        "A server votes only for a candidate whose log is at least as up to date as its own. Without this rule, a \
         new leader can erase committed entries.",
    ),
    setting(
        "compare_last_term",
        About::Failover,
        ["Compare last terms", "compare last terms "],
        Choice::Switch,
        "The log with the later last term is the newer one. Without this rule the longest log wins, even if its \
         entries were never committed.",
    ),
    setting(
        "commit_own_term_only",
        About::Acknowledging,
        ["Commit own term only", "commit own term only "],
        Choice::Switch,
        "An entry from an earlier term can be overwritten even when a majority has it. The leader commits it only \
         together with an entry of its own term.",
    ),
    setting(
        "check_heartbeats",
        About::Acknowledging,
        ["Check heartbeats", "check heartbeats "],
        Choice::Switch,
        "Accepting a heartbeat tells the leader that the logs match. Without the check, the leader counts entries \
         that the follower does not have.",
    ),
    setting(
        "truncate_conflicts_only",
        About::Copies,
        ["Truncate conflicts only", "truncate conflicts only "],
        Choice::Switch,
        "A follower deletes entries only if they conflict with the leader's. Without this rule, a delayed message \
         removes entries that the follower has acknowledged.",
    ),
    setting(
        "ignore_stale_replies",
        About::Failover,
        ["Ignore stale replies", "ignore stale replies "],
        Choice::Switch,
        "Votes and acks from earlier terms are ignored. Without this rule, a delayed vote can elect a second \
         leader in the same term.",
    ),
    setting(
        "persist_votes",
        About::Disks,
        ["Persist votes", "persist votes "],
        Choice::Switch,
        "A vote is written to disk before it is sent. Without this rule, a server that restarts can vote twice in \
         one term.",
    ),
    setting(
        "new_disk_new_member",
        About::Disks,
        ["New disk, new member", "new disk, new member "],
        Choice::Switch,
        "A server that lost its disk rejoins as a learner. Without this rule it votes with an empty log, and can \
         elect a leader that lacks committed entries.",
    ),
    setting(
        "deduplicate_requests",
        About::Acknowledging,
        ["Deduplicate requests", "deduplicate requests "],
        Choice::Switch,
        "The leader recognizes a request that is already in its log. Without this rule, a retry applies the same \
         write twice.",
    ),
    setting(
        "reset_timer_on_grant_only",
        About::Failover,
        ["Reset timer on grant only", "reset timer on grant only "],
        Choice::Switch,
        "Refusing a vote does not reset the election timer. Without this rule, a candidate that can't win keeps \
         the others from starting an election.",
    ),
];

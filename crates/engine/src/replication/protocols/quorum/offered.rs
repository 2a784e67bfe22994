//! How the editor presents the settings of leaderless quorums.

use crate::replication::offered::{About, Choice, Offered, TIMES, Values};

const REPLICAS: Values = &[("1", "1"), ("2", "2"), ("3", "3"), ("4", "4"), ("5", "5")];
const CONFLICTS: Values = &[("\"version vectors\"", "version vectors"), ("\"last writer wins\"", "last writer wins")];
const WAITS: Values = &[("20 ms", "20 ms"), ("60 ms", "60 ms"), ("100 ms", "100 ms"), ("300 ms", "300 ms")];
const PERIODS: Values =
    &[("200 ms", "200 ms"), ("500 ms", "500 ms"), ("1 s", "1 s"), ("2 s", "2 s"), ("5 s", "5 s"), ("never", "never")];

pub(super) const OFFERED: &[Offered] = &[
    Offered::new(
        "replication_factor",
        About::Copies,
        "Replicas (N)",
        Choice::Ordered(REPLICAS),
        "How many servers of the ring keep each file. More copies survive more failures, and take more disk space.",
    )
    .with_brief("N "),
    Offered::new(
        "write_quorum",
        About::Acknowledging,
        "Write quorum (W)",
        Choice::Ordered(REPLICAS),
        "How many replicas must store a write. With a higher value, a write survives more lost disks, but tolerates fewer servers that are down.",
    )
    .with_brief("W "),
    Offered::new(
        "read_quorum",
        About::Reads,
        "Read quorum (R)",
        Choice::Ordered(REPLICAS),
        "How many replicas must reply to a read. With R + W > N, one of them has the last acknowledged write.",
    )
    .with_brief("R "),
    Offered::new(
        "conflicts",
        About::Acknowledging,
        "Concurrent writes",
        Choice::Few(CONFLICTS),
        "Version vectors keep all concurrent writes, and a client has to merge them. Last-writer-wins silently \
         drops all but one.",
    ),
    Offered::new(
        "read_repair",
        About::Reads,
        "Read repair",
        Choice::Switch,
        "A read updates the stale replicas that it meets, at the cost of some more writes.",
    )
    .with_brief("read repair "),
    Offered::new(
        "sloppy",
        About::Shortage,
        "Sloppy quorum",
        Choice::Switch,
        "Other servers stand in for silent replicas. More writes succeed, but a read quorum can miss them.",
    )
    .with_brief("sloppy quorum "),
    Offered::new(
        "fallback_after",
        About::Shortage,
        "Ask a fallback after",
        Choice::Ordered(WAITS),
        "How long a sloppy quorum waits for a replica. A short wait can mistake a slow replica for a failed one.",
    )
    .with_brief("fallback after "),
    Offered::new(
        "quorum_timeout",
        About::Shortage,
        "Quorum timeout",
        Choice::Ordered(TIMES),
        "How long a server waits for a quorum. After that, the outcome of a write is unknown.",
    )
    .with_brief("quorum timeout "),
    Offered::new(
        "handoff_every",
        About::Copies,
        "Hinted handoff every",
        Choice::Ordered(PERIODS),
        "How often a server tries to deliver the writes that another one missed.",
    )
    .with_brief("handoff every "),
    Offered::new(
        "anti_entropy_every",
        About::Copies,
        "Anti-entropy every",
        Choice::Ordered(PERIODS),
        "How often replicas compare Merkle trees. Without it, a copy that nobody reads can stay stale.",
    )
    .with_brief("anti-entropy every "),
    Offered::new(
        "tombstone_lifetime",
        About::Copies,
        "Tombstones expire after",
        Choice::Ordered(PERIODS),
        "Expiry frees disk space, but a replica that was away for longer brings deleted files back.",
    )
    .with_brief("tombstones expire "),
];

//! How the editor presents the settings of primary–replica groups.

use crate::replication::offered::{About, COUNTS, Choice, Offered, SHORT_TIMES, TIMES, UPDATES, Values};

const SERVERS: Values =
    &[("1", "never"), ("2", "2 in sync"), ("3", "3 in sync"), ("4", "4 in sync"), ("5", "5 in sync")];

pub(super) const OFFERED: &[Offered] = &[
    Offered {
        also: &["ack", "tell the client ok after"],
        ..Offered::new(
            "acks",
            About::Acknowledging,
            "Acks required",
            Choice::Few(&[("\"none\"", "none"), ("1", "1"), ("2", "2"), ("\"all\"", "all")]),
            "With more acks a failover loses less, but each write waits for the slowest of them.",
        )
    },
    Offered {
        also: &["ack means"],
        ..Offered::new(
            "ack_when",
            About::Acknowledging,
            "An ack means",
            Choice::Few(&[
                ("\"received\"", "received"),
                ("\"in memory\"", "memory"),
                ("\"on disk\"", "disk"),
                ("\"applied\"", "applied"),
            ]),
            "A replica receives an update, has it in memory, saves it to disk, and then applies it for readers. A later ack is safer but slower.",
        )
    },
    Offered::new(
        "window",
        About::Acknowledging,
        "Window",
        Choice::Ordered(UPDATES),
        "How many updates may be in flight at once. A larger window is faster, but more writes are in doubt if \
         the primary dies.",
    ),
    Offered {
        also: &["fence"],
        ..Offered::new(
            "fencing",
            About::Failover,
            "Fencing",
            Choice::Switch,
            "Servers reject updates from an older epoch, so a deposed primary can't overwrite their data. The \
             cost is an epoch number in each message.",
        )
    },
    Offered {
        also: &["when acks don't come"],
        ..Offered::new(
            "when_short",
            About::Shortage,
            "When acks are missing",
            Choice::Listed(&[
                ("\"wait\"", "wait"),
                ("{ time_out = \"500 ms\" }", "give up after 500 ms"),
                ("{ time_out = \"2 s\" }", "give up after 2 s"),
                ("{ go_async = \"500 ms\" }", "go async after 500 ms"),
                ("{ go_async = \"2 s\" }", "go async after 2 s"),
            ]),
            "Waiting loses nothing but blocks writes. Going asynchronous keeps accepting writes, but may leave only \
             one copy of each.",
        )
    },
    Offered {
        brief: "refuses ",
        ..Offered::new(
            "min_in_sync",
            About::Shortage,
            "Refuse writes below",
            Choice::Ordered(SERVERS),
            "How many servers must be in sync to accept a write. A higher minimum guarantees more copies, but it \
             takes fewer failures to stop all writes.",
        )
    },
    Offered {
        also: &["send an update again after"],
        ..Offered::new(
            "resend_after",
            About::Shortage,
            "Resend an update after",
            Choice::Ordered(TIMES),
            "A shorter timeout recovers faster from a lost message. If it is too short, slow messages are sent twice.",
        )
    },
    Offered {
        also: &["take a silent replica out after"],
        ..Offered::new(
            "drop_after",
            About::Shortage,
            "Drop a silent replica after",
            Choice::Ordered(TIMES),
            "With a shorter timeout, a dead replica blocks fewer writes. If it is too short, slow replicas are \
             dropped and have to rejoin.",
        )
    },
    Offered {
        also: &["updates that a log keeps"],
        ..Offered::new(
            "log_limit",
            About::Copies,
            "Updates kept in the log",
            Choice::Ordered(COUNTS),
            "A longer log lets a returning server catch up without a full copy.",
        )
    },
    Offered::new(
        "apply_time",
        About::Disks,
        "Applying an update takes",
        Choice::Ordered(SHORT_TIMES),
        "Until a replica has applied an update, reads from that replica return the previous version.",
    ),
];

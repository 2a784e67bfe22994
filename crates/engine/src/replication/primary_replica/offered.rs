//! The settings of primary–replica groups as an editor offers them.

use crate::replication::offered::{About, COUNTS, Choice, Offered, SHORT_TIMES, TIMES, UPDATES, Values};

const SERVERS: Values =
    &[("1", "never"), ("2", "2 in sync"), ("3", "3 in sync"), ("4", "4 in sync"), ("5", "5 in sync")];

pub(super) const OFFERED: &[Offered] = &[
    Offered {
        also: &["ack"],
        ..Offered::new(
            "acks",
            About::Acknowledging,
            "Tell the client ok after",
            Choice::Few(&[("\"none\"", "none"), ("1", "1"), ("2", "2"), ("\"all\"", "all")]),
            "More acks: less is lost in a failover, but each ok waits for the slowest of them.",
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
            "Later is safer and slower: an ack from memory is worth nothing after a power cut.",
        )
    },
    Offered::new(
        "window",
        About::Acknowledging,
        "Window",
        Choice::Ordered(UPDATES),
        "How many updates may be under way at once. More is faster; more is open when the primary dies.",
    ),
    Offered {
        also: &["fence"],
        ..Offered::new(
            "fencing",
            About::Failover,
            "Fencing",
            Choice::Switch,
            "A server refuses the updates of an older epoch, so that a deposed primary can do no harm. It costs a number in each message.",
        )
    },
    Offered::new(
        "when_short",
        About::Shortage,
        "When acks don't come",
        Choice::Listed(&[
            ("\"wait\"", "wait"),
            ("{ time_out = \"500 ms\" }", "give up after 500 ms"),
            ("{ time_out = \"2 s\" }", "give up after 2 s"),
            ("{ go_async = \"500 ms\" }", "go on alone after 500 ms"),
            ("{ go_async = \"2 s\" }", "go on alone after 2 s"),
        ]),
        "Waiting loses nothing, but blocks writes; going on alone takes writes, but keeps only one copy of them.",
    ),
    Offered {
        brief: "refuses ",
        ..Offered::new(
            "min_in_sync",
            About::Shortage,
            "Refuse writes below",
            Choice::Ordered(SERVERS),
            "How many servers must be in sync. More: more copies of each write, but fewer failures stop all writes.",
        )
    },
    Offered::new(
        "resend_after",
        About::Shortage,
        "Send an update again after",
        Choice::Ordered(TIMES),
        "Sooner: a lost message costs less time. Too soon: what is only slow is sent twice.",
    ),
    Offered::new(
        "drop_after",
        About::Shortage,
        "Take a silent replica out after",
        Choice::Ordered(TIMES),
        "Sooner: one dead replica holds up fewer writes. Too soon: a slow one has to be let in again.",
    ),
    Offered::new(
        "log_limit",
        About::Copies,
        "Updates that a log keeps",
        Choice::Ordered(COUNTS),
        "A longer log lets a server that was away catch up without a full copy.",
    ),
    Offered::new(
        "apply_time",
        About::Disks,
        "Applying an update takes",
        Choice::Ordered(SHORT_TIMES),
        "Until it is applied, clients that read from a replica see the version before it.",
    ),
];

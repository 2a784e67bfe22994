//! The settings of the clients and of the initial files.

use replicarium_engine::replication::offered::{COUNTS, SWITCH, TIMES};

use super::{Live, Row, Widget, row};

const RATES: &[(&str, &str)] = &[
    ("0", "none"),
    ("1", "1 per second"),
    ("2", "2 per second"),
    ("5", "5 per second"),
    ("10", "10 per second"),
    ("20", "20 per second"),
    ("50", "50 per second"),
    ("100", "100 per second"),
    ("200", "200 per second"),
];
pub(in crate::policy) const SIZES: &[(&str, &str)] = &[
    ("{ least = \"10 B\", most = \"100 B\" }", "10 to 100 B"),
    ("{ least = \"100 B\", most = \"1 kB\" }", "100 B to 1 kB"),
    ("{ least = \"1 kB\", most = \"10 kB\" }", "1 to 10 kB"),
    ("{ least = \"10 kB\", most = \"100 kB\" }", "10 to 100 kB"),
    ("{ least = \"100 kB\", most = \"1 MB\" }", "100 kB to 1 MB"),
];
const COPIES: &[(&str, &str)] =
    &[("\"every server\"", "one on every server"), ("1", "1"), ("2", "2"), ("3", "3"), ("4", "4"), ("5", "5")];
const SHARES: &[(&str, &str)] =
    &[("0", "0 %"), ("10", "10 %"), ("25", "25 %"), ("50", "50 %"), ("75", "75 %"), ("90", "90 %"), ("100", "100 %")];
/// The settings of each client. `#` stands for its number.
pub(in crate::policy) const CLIENT: &[Row] = &[
    row(
        "clients[#].workload.rate",
        "Operations",
        Widget::Steps,
        Live::Workload,
        RATES,
        "A heavier load fills the queues, which exposes bottlenecks.",
    ),
    row(
        "clients[#].workload.read_percent",
        "Share of reads",
        Widget::Steps,
        Live::Workload,
        SHARES,
        "A read changes nothing on disk, so it is usually cheaper than a write.",
    ),
    row(
        "clients[#].workload.files",
        "Number of files",
        Widget::Steps,
        Live::Beginning,
        COUNTS,
        "With few files, each gets many versions. With many, there is more to store and copy.",
    ),
    row(
        "clients[#].workload.size",
        "Write size",
        Widget::Steps,
        Live::Beginning,
        SIZES,
        "Large writes are limited by network and disk bandwidth. Small writes are limited by the round-trip time.",
    ),
    row(
        "clients[#].workload.arrivals",
        "Arrivals",
        Widget::Segments,
        Live::Beginning,
        &[("\"poisson\"", "random"), ("\"steady\"", "steady")],
        "Random arrivals are more realistic. Some requests arrive in bursts and have to queue.",
    ),
    row(
        "clients[#].read_from",
        "Read from",
        Widget::Segments,
        Live::Beginning,
        &[("\"primary\"", "primary"), ("\"nearest\"", "nearest"), ("\"any\"", "any")],
        "The primary has every acknowledged write. A replica may be closer, but it can be stale.",
    ),
    row(
        "clients[#].attempts",
        "Attempts per write",
        Widget::Steps,
        Live::Beginning,
        &[("1", "once"), ("2", "2 times"), ("3", "3 times"), ("5", "5 times")],
        "A retry recovers from a lost message, but without an idempotency key the write may be applied twice.",
    ),
    row(
        "clients[#].idempotency_key",
        "Idempotency key",
        Widget::Switch,
        Live::Beginning,
        SWITCH,
        "The key lets a server recognize a write that it has already applied. The server has to remember the keys.",
    ),
    row(
        "clients[#].copies",
        "Copies per file",
        Widget::List,
        Live::Beginning,
        COPIES,
        "More copies survive more failures, but every write has to reach all of them.",
    ),
    row(
        "clients[#].attempt_time_out",
        "Retry after",
        Widget::Steps,
        Live::Beginning,
        TIMES,
        "A quick retry recovers sooner from a lost request. If it is too quick, servers do the same work twice.",
    ),
    row(
        "clients[#].time_out",
        "Request timeout",
        Widget::Steps,
        Live::Beginning,
        TIMES,
        "With a longer timeout, the client learns the outcome more often but waits longer for it.",
    ),
];
/// The setting of each initial file. `#` stands for its number.
pub(in crate::policy) const FILE: Row = row(
    "files[#].copies",
    "",
    Widget::List,
    Live::Beginning,
    COPIES,
    "More copies survive more failures, but every write has to reach all of them.",
);

//! How the editor presents the settings of erasure coding.

use crate::replication::offered::{About, Choice, Offered, Values};

const DATA: Values =
    &[("1", "1"), ("2", "2"), ("3", "3"), ("4", "4"), ("5", "5"), ("6", "6"), ("7", "7"), ("8", "8"), ("10", "10")];
const PARITY: Values = &[("1", "1"), ("2", "2"), ("3", "3"), ("4", "4"), ("5", "5"), ("6", "6")];
const EXTRA: Values = &[("0", "0"), ("1", "1"), ("2", "2"), ("3", "3")];
const WAITS: Values = &[("20 ms", "20 ms"), ("60 ms", "60 ms"), ("100 ms", "100 ms"), ("300 ms", "300 ms")];
const TIMEOUTS: Values = &[("300 ms", "300 ms"), ("600 ms", "600 ms"), ("1 s", "1 s"), ("2 s", "2 s"), ("5 s", "5 s")];
const PERIODS: Values =
    &[("200 ms", "200 ms"), ("500 ms", "500 ms"), ("1 s", "1 s"), ("5 s", "5 s"), ("never", "never")];

pub(super) const OFFERED: &[Offered] = &[
    Offered::new(
        "data_shards",
        About::Copies,
        "Data shards (k)",
        Choice::Ordered(DATA),
        "How many pieces a file is cut into. More pieces save disk space, but each read and repair needs more servers.",
    )
    .with_brief("data shards "),
    Offered::new(
        "parity_shards",
        About::Copies,
        "Parity shards (m)",
        Choice::Ordered(PARITY),
        "How many shards can be lost. Each one takes another server, and as much space as a data shard.",
    )
    .with_brief("parity shards "),
    Offered::new(
        "extra_shards",
        About::Acknowledging,
        "Extra shards for a write",
        Choice::Ordered(EXTRA),
        "How many shards beyond k a write needs. With a higher value, a write survives more lost disks, but tolerates fewer servers that are down.",
    )
    .with_brief("extra shards "),
    Offered::new(
        "straggler_wait",
        About::Shortage,
        "Wait for stragglers",
        Choice::Ordered(WAITS),
        "How long an operation waits for slow servers. After that, a write goes without them and a read uses parity.",
    )
    .with_brief("straggler wait "),
    Offered::new(
        "request_timeout",
        About::Shortage,
        "Request timeout",
        Choice::Ordered(TIMEOUTS),
        "How long a server tries to finish a read or a write. Large files on slow links need longer.",
    )
    .with_brief("request timeout "),
    Offered::new(
        "rebuild_every",
        About::Copies,
        "Look for lost shards every",
        Choice::Ordered(PERIODS),
        "How often a server checks whether it lacks a shard. Rebuilding one reads k others.",
    )
    .with_brief("rebuild every "),
];

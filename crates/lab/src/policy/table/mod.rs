//! The settings as data: each has a scenario key, a kind of control, a label and a sentence about its trade-off.

pub(super) mod clients;

use replicarium_engine::replication::offered::{About, COUNTS, SHORT_TIMES, SWITCH, TIMES};

pub(super) use self::clients::{CLIENT, FILE};
use super::reading;

const HEARTBEAT_INTERVALS: &[(&str, &str)] = &[
    ("10 ms", "10 ms"),
    ("20 ms", "20 ms"),
    ("50 ms", "50 ms"),
    ("100 ms", "100 ms"),
    ("300 ms", "300 ms"),
    ("500 ms", "500 ms"),
    ("1 s", "1 s"),
    ("2 s", "2 s"),
    ("5 s", "5 s"),
];

/// How a setting is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Widget {
    /// A segmented control with a few values.
    Segments,
    /// On or off.
    Switch,
    /// A stepper through ordered values.
    Steps,
    /// A drop-down list.
    List,
    /// A text field.
    Text,
}

/// Whether and how a setting can be changed in a running cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Live {
    /// Through a policy change.
    Rule,
    /// Through a change to a client's background workload.
    Workload,
    /// Only by restarting the run.
    Beginning,
}

/// A setting of every scenario.
pub(crate) struct Row {
    /// The key, as [`Scenario::set`] takes it.
    pub(crate) key: &'static str,
    pub(crate) label: &'static str,
    /// A sentence about the trade-off.
    pub(crate) help: &'static str,
    pub(crate) widget: Widget,
    pub(crate) live: Live,
    /// The choices, each in scenario syntax and with a label.
    pub(crate) choices: &'static [(&'static str, &'static str)],
}

/// The prefixes of values in the summary of a collapsed section.
const BRIEFS: &[(&str, &str)] = &[
    ("cluster.zones", "zones "),
    ("cluster.coordinators", "coordinators: "),
    ("policy.checksums", "checksums "),
    ("policy.scrub_every", "scrubs "),
    ("policy.commit_before_change", "commit before change "),
    ("policy.disk_timeout", "disk timeout "),
    ("policy.blocking_read_repair", "blocking read repair "),
    ("policy.hint_lifetime", "hints expire "),
    ("network.between_zones", "between zones "),
    ("network.within_zone", "within a zone "),
];

/// A value's prefix in a summary. Empty if the value is clear on its own or never appears in one.
pub(super) fn brief(key: &str) -> &'static str {
    BRIEFS.iter().find(|(known, _)| *known == key).map_or("", |(_, brief)| brief)
}

/// A group of related settings.
pub(crate) struct Group {
    pub(crate) title: &'static str,
    /// Whether it starts expanded.
    pub(crate) is_open: bool,
    /// The category of protocol-specific settings that this group also shows.
    pub(crate) about: Option<About>,
    pub(crate) rows: &'static [Row],
}

pub(super) const fn row(
    key: &'static str,
    label: &'static str,
    widget: Widget,
    live: Live,
    choices: &'static [(&'static str, &'static str)],
    help: &'static str,
) -> Row {
    Row { key, label, help, widget, live, choices }
}

const LATENCIES: &[(&str, &str)] = &[
    ("\"1 ms\"", "1 ms"),
    ("\"4 ms\"", "4 ms"),
    ("\"14 ms\"", "14 ms"),
    ("\"40 ms\"", "40 ms"),
    ("\"80 ms\"", "80 ms"),
    ("\"150 ms\"", "150 ms"),
    ("\"400 ms\"", "400 ms"),
];
const BANDWIDTHS: &[(&str, &str)] = &[
    ("\"100 kB\"", "100 kB/s"),
    ("\"1 MB\"", "1 MB/s"),
    ("\"10 MB\"", "10 MB/s"),
    ("\"125 MB\"", "125 MB/s"),
    ("\"500 MB\"", "500 MB/s"),
    ("\"2 GB\"", "2 GB/s"),
];

/// The settings of all scenarios, in groups. The most important groups come first and start expanded.
pub(super) const GROUPS: &[Group] = &[
    Group { title: "Acknowledgements", is_open: true, about: Some(About::Acknowledging), rows: &[] },
    Group {
        title: "Failover",
        is_open: true,
        about: Some(About::Failover),
        rows: &[
            row(
                "policy.failover",
                "Failover mode",
                Widget::Segments,
                Live::Rule,
                &[("\"automatic\"", "automatic"), ("\"manual\"", "manual")],
                "The coordinator fails over in a fraction of a second, but it can mistake a slow server for a dead one.",
            ),
            row(
                "policy.detector",
                "Failure timeout",
                Widget::Steps,
                Live::Rule,
                TIMES,
                "A shorter timeout means less downtime. If it is too short, a slow link looks like a dead server.",
            ),
            row(
                "policy.heartbeat_every",
                "Heartbeat interval",
                Widget::Steps,
                Live::Beginning,
                HEARTBEAT_INTERVALS,
                "Frequent heartbeats detect failures sooner, but each one costs a message per server.",
            ),
            row(
                "policy.unclean_election",
                "Unclean election",
                Widget::Switch,
                Live::Rule,
                SWITCH,
                "If every in-sync disk is lost, any running server may be promoted. Service resumes sooner, but data can be lost.",
            ),
            row(
                "policy.disk_timeout",
                "Disk timeout",
                Widget::List,
                Live::Beginning,
                &[("never", "never"), ("200 ms", "200 ms"), ("500 ms", "500 ms"), ("1 s", "1 s"), ("5 s", "5 s")],
                "A leader whose disk stalls for this long steps down. Otherwise it keeps sending heartbeats and commits nothing.",
            ),
            row(
                "policy.commit_before_change",
                "Commit before change",
                Widget::Switch,
                Live::Beginning,
                SWITCH,
                "A new leader commits an entry of its own term before it changes the membership. Without this rule, two leaders can have majorities that don't overlap.",
            ),
        ],
    },
    Group { title: "Too few replicas", is_open: false, about: Some(About::Shortage), rows: &[] },
    Group {
        title: "Reads and leases",
        is_open: false,
        about: Some(About::Reads),
        rows: &[
            row(
                "policy.read_lease",
                "Read lease",
                Widget::List,
                Live::Beginning,
                &[
                    ("never", "no lease"),
                    ("100 ms", "100 ms"),
                    ("150 ms", "150 ms"),
                    ("300 ms", "300 ms"),
                    ("1 s", "1 s"),
                ],
                "The primary stops serving reads when its lease expires. Reads are never stale, but they can be unavailable for a while.",
            ),
            row(
                "policy.blocking_read_repair",
                "Blocking read repair",
                Widget::Switch,
                Live::Beginning,
                SWITCH,
                "A read is answered only after R replicas have its result on disk. Majority reads become monotonic, but slower.",
            ),
        ],
    },
    Group {
        title: "Copies and repair",
        is_open: false,
        about: Some(About::Copies),
        rows: &[
            row(
                "cluster.zones",
                "Zone of each server",
                Widget::Text,
                Live::Beginning,
                &[],
                "Servers in the same zone fail together. Servers in different zones have higher latency between them.",
            ),
            row(
                "cluster.coordinators",
                "Coordinators",
                Widget::Segments,
                Live::Beginning,
                &[("1", "1"), ("3", "3")],
                "Three coordinators survive the loss of one. With a single coordinator, there is no failover while it is down.",
            ),
            row(
                "policy.hint_lifetime",
                "Hints expire after",
                Widget::List,
                Live::Beginning,
                &[("never", "never"), ("1 s", "1 s"), ("2 s", "2 s"), ("5 s", "5 s"), ("10800 s", "3 h")],
                "Expiry frees disk space, but a replica that was away for longer stays stale until it is repaired.",
            ),
            row(
                "policy.repair_after",
                "Recreate copies after",
                Widget::Steps,
                Live::Rule,
                TIMES,
                "A short delay restores redundancy sooner. If it is too short, a simple restart moves all the data.",
            ),
            row(
                "policy.repairs_at_once",
                "Concurrent repairs",
                Widget::Steps,
                Live::Beginning,
                COUNTS,
                "More concurrent repairs restore redundancy sooner, but leave less network and disk bandwidth for clients.",
            ),
        ],
    },
    Group {
        title: "Disks",
        is_open: false,
        about: Some(About::Disks),
        rows: &[
            row(
                "policy.checksums",
                "Checksums",
                Widget::Switch,
                Live::Rule,
                SWITCH,
                "The server detects a corrupt copy when it is read and doesn't serve it. This costs one checksum per read.",
            ),
            row(
                "policy.scrub_every",
                "Scrub interval",
                Widget::List,
                Live::Rule,
                &[("never", "never"), ("50 ms", "50 ms"), ("200 ms", "200 ms"), ("1 s", "1 s"), ("5 s", "5 s")],
                "Scrubbing finds bit rot before anyone needs the copy. Each check costs a read.",
            ),
            row(
                "disk.sync_time",
                "Sync time",
                Widget::Steps,
                Live::Beginning,
                LATENCIES,
                "Every on-disk ack waits for a sync.",
            ),
            row(
                "disk.bandwidth_per_second",
                "Disk bandwidth",
                Widget::Steps,
                Live::Beginning,
                BANDWIDTHS,
                "A large file delays everything written after it.",
            ),
            row(
                "disk.capacity",
                "Disk capacity",
                Widget::Steps,
                Live::Beginning,
                CAPACITIES,
                "A server with a full disk can't acknowledge writes. A larger disk means paying for unused space.",
            ),
        ],
    },
    Group {
        title: "Network and servers",
        is_open: false,
        about: None,
        rows: &[
            row(
                "network.between_zones",
                "Latency between zones",
                Widget::Steps,
                Live::Beginning,
                LATENCIES,
                "An ack from another zone needs a round trip, which takes twice this long.",
            ),
            row(
                "network.within_zone",
                "Latency within a zone",
                Widget::Steps,
                Live::Beginning,
                LATENCIES,
                "Nearby servers respond sooner, but they also fail together.",
            ),
            row(
                "network.outside_zones",
                "Latency outside the zones",
                Widget::Steps,
                Live::Beginning,
                LATENCIES,
                "This applies to every node that is in no zone. Its messages take this long to reach any server.",
            ),
            row(
                "network.bandwidth_per_second",
                "Link bandwidth",
                Widget::Steps,
                Live::Beginning,
                BANDWIDTHS,
                "Lower bandwidth makes full copies take longer.",
            ),
            row(
                "cluster.service_time",
                "Service time per request",
                Widget::Steps,
                Live::Beginning,
                SHORT_TIMES,
                "Requests queue at a busy server. If they arrive faster than it can serve them, latency grows without limit.",
            ),
        ],
    },
];

/// Disk capacities. The last is more than a run can write.
pub(super) const CAPACITIES: &[(&str, &str)] = &[
    ("\"2 kB\"", "2 kB"),
    ("\"10 kB\"", "10 kB"),
    ("\"100 kB\"", "100 kB"),
    ("\"1 MB\"", "1 MB"),
    ("\"10 MB\"", "10 MB"),
    ("\"100 MB\"", "100 MB"),
    (reading::NO_LIMIT, "unlimited"),
];
/// The kinds of random fault that a scenario can configure, with their labels.
pub(super) const CHAOS: &[(&str, &str)] = &[
    ("crash", "Crashes"),
    ("kill", "Lost disks"),
    ("pause", "Pauses"),
    ("wipe", "Wiped disks"),
    ("removal", "Graceful removals"),
    ("cut", "Cut links"),
    ("one_way_cut", "One-way cuts"),
    ("loss", "Lossy links"),
    ("slow_link", "Slow links"),
    ("bad_link", "Bad links"),
    ("partition", "Partitions"),
    ("slow_disk", "Slow disks"),
    ("full_disk", "Full disks"),
    ("rot", "Bit rot"),
    ("clock_skew", "Clock skew"),
    ("zone_outage", "Zone outages"),
    ("coordinator_crash", "Coordinator crashes"),
];
pub(super) const PER_MINUTE: &[(&str, &str)] = &[
    ("0", "none"),
    ("1", "1 per minute"),
    ("2", "2 per minute"),
    ("5", "5 per minute"),
    ("10", "10 per minute"),
    ("20", "20 per minute"),
    ("40", "40 per minute"),
    ("60", "60 per minute"),
];

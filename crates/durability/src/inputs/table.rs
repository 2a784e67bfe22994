//! The table of inputs, which flags, forms, attributes and JavaScript share.

/// One input of the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Input {
    /// Its name, such as `failure_rate`.
    pub name: &'static str,
    /// Its label in a form.
    pub label: &'static str,
    /// What it means.
    pub about: &'static str,
    /// Its default, as text.
    pub default: &'static str,
    /// Typical values, the default among them.
    pub choices: &'static [&'static str],
    /// Where the default comes from. Without a source, it is an assumption.
    pub source: Option<&'static str>,
    /// The heading to list it under.
    pub section: &'static str,
    /// Whether a short form shows it.
    pub is_main: bool,
}

impl Input {
    /// Finds an input, whether it is spelled `failure_rate`, `failure-rate` or `failureRate`.
    #[must_use]
    pub fn find(name: &str) -> Option<&'static Self> {
        position(name).map(|index| &INPUTS[index])
    }
}

pub fn position(name: &str) -> Option<usize> {
    fn letters(name: &str) -> impl Iterator<Item = u8> {
        name.bytes().filter(|letter| !b"_-".contains(letter)).map(|letter| letter.to_ascii_lowercase())
    }
    INPUTS.iter().position(|input| letters(input.name).eq(letters(name)))
}

/// Every input, the main ones first.
pub const INPUTS: &[Input] = &[
    Input {
        name: "redundancy",
        label: "Redundancy",
        about: "Whole copies, or data + parity shards of an erasure code.",
        default: "3 copies",
        choices: &["1 copy", "2 copies", "3 copies", "4 copies", "4 + 2", "6 + 3", "10 + 4", "17 + 3"],
        source: None,
        section: "Design",
        is_main: true,
    },
    Input {
        name: "failure_rate",
        label: "Disks that fail in a year",
        about: "The annualized failure rate of one disk, or its MTBF, like \"2.5 million hours\".",
        default: "1.36 %",
        choices: &["0.5 %", "1.36 %", "5 %", "10 %"],
        source: Some("Backblaze Drive Stats for 2025"),
        section: "Failures",
        is_main: true,
    },
    Input {
        name: "repair",
        label: "A repair takes",
        about: "The time to rebuild a failed disk's data, once the failure is detected.",
        default: "1 day",
        choices: &["1 hour", "6 hours", "1 day", "1 week"],
        source: None,
        section: "Repair",
        is_main: true,
    },
    Input {
        name: "burst",
        label: "Burst: disks that fail together",
        about: "The share of all disks that a burst, such as a power outage, destroys at once, and how often.",
        default: "1 % once a year",
        choices: &["none", "0.5 % once a year", "1 % once a year", "5 % every 10 years"],
        source: None,
        section: "Failures",
        is_main: true,
    },
    Input {
        name: "disks",
        label: "Disks",
        about: "The number of disks in the cluster. Each is full, and has its own server.",
        default: "1000",
        choices: &["24", "100", "1000", "5000"],
        source: None,
        section: "Cluster",
        is_main: false,
    },
    Input {
        name: "zones",
        label: "Zones",
        about: "The number of zones or racks, which share the disks evenly.",
        default: "3",
        choices: &["1", "3", "9", "20"],
        source: None,
        section: "Cluster",
        is_main: false,
    },
    Input {
        name: "placement",
        label: "Placement",
        about: "How a file's disks are chosen: random, zone-aware, or copyset (few groups, also zone-aware).",
        default: "zone-aware",
        choices: &["random", "zone-aware", "copyset"],
        source: None,
        section: "Cluster",
        is_main: false,
    },
    Input {
        name: "groups_per_disk",
        label: "Groups per disk",
        about: "How many placement groups share a disk, with random or zone-aware placement.",
        default: "100",
        choices: &["1", "10", "100", "1000"],
        source: None,
        section: "Cluster",
        is_main: false,
    },
    Input {
        name: "scatter_width",
        label: "Scatter width",
        about: "How many other disks share data with a disk, with copyset placement.",
        default: "10",
        choices: &["2", "10", "50", "200"],
        source: None,
        section: "Cluster",
        is_main: false,
    },
    Input {
        name: "disk_size",
        label: "Disk size",
        about: "The data on one disk.",
        default: "16 TB",
        choices: &["4 TB", "16 TB", "24 TB"],
        source: None,
        section: "Cluster",
        is_main: false,
    },
    Input {
        name: "file_size",
        label: "File size",
        about: "The size of one file. A larger file is more likely to meet a latent error.",
        default: "4 MB",
        choices: &["4 kB", "4 MB", "1 GB"],
        source: None,
        section: "Cluster",
        is_main: false,
    },
    Input {
        name: "repair_bandwidth",
        label: "Repair bandwidth per disk",
        about: "What each disk can spare for a repair. If set, the repair time is computed from it.",
        default: "none",
        choices: &["none", "10 MB/s", "50 MB/s", "200 MB/s"],
        source: None,
        section: "Repair",
        is_main: false,
    },
    Input {
        name: "detection",
        label: "Detection delay",
        about: "The time from a disk's failure to the start of its repair.",
        default: "0 s",
        choices: &["0 s", "15 min", "1 hour", "1 day"],
        source: None,
        section: "Repair",
        is_main: false,
    },
    Input {
        name: "latent_errors",
        label: "Disks that get a bad sector in a year",
        about: "The yearly rate of latent sector errors on one disk, or read errors, like \"1 in 10^15 bits\".",
        default: "1.3 %",
        choices: &["none", "1.3 %", "10 %", "100 %"],
        source: None,
        section: "Failures",
        is_main: false,
    },
    Input {
        name: "scrub",
        label: "Scrub interval",
        about: "The time between scrubs, which find and repair latent errors. \"never\" counts as 5 years.",
        default: "14 days",
        choices: &["1 day", "14 days", "90 days", "never"],
        source: None,
        section: "Repair",
        is_main: false,
    },
    Input {
        name: "zone_losses",
        label: "A zone is destroyed",
        about: "How often each zone loses all its disks, as in a fire.",
        default: "never",
        choices: &["never", "every 10000 years", "every 1000 years", "every 100 years"],
        source: None,
        section: "Failures",
        is_main: false,
    },
    Input {
        name: "zone_outages",
        label: "A zone is unreachable",
        about: "How often each zone has an outage that destroys nothing.",
        default: "every 2 years",
        choices: &["never", "every 10 years", "every 2 years", "2 a year"],
        source: None,
        section: "Availability",
        is_main: false,
    },
    Input {
        name: "zone_outage_time",
        label: "A zone outage lasts",
        about: "The length of a zone's outage.",
        default: "4 hours",
        choices: &["30 min", "4 hours", "1 day"],
        source: None,
        section: "Availability",
        is_main: false,
    },
    Input {
        name: "server_outages",
        label: "A server is unreachable",
        about: "How often each server has an outage that destroys nothing, such as a reboot.",
        default: "4 a year",
        choices: &["never", "4 a year", "12 a year"],
        source: None,
        section: "Availability",
        is_main: false,
    },
    Input {
        name: "server_outage_time",
        label: "A server outage lasts",
        about: "The length of a server's outage.",
        default: "15 min",
        choices: &["1 min", "15 min", "4 hours"],
        source: None,
        section: "Availability",
        is_main: false,
    },
    Input {
        name: "failover",
        label: "A failover takes",
        about: "How long a file is unavailable when a server in use fails and another takes over.",
        default: "0 s",
        choices: &["0 s", "1 s", "30 s", "15 min"],
        source: None,
        section: "Availability",
        is_main: false,
    },
    Input {
        name: "services",
        label: "Services in front of the storage",
        about: "Services in series, each with instances in parallel, like \"web: 2 x 99.9 %, failover 30 s\".",
        default: "none",
        choices: &[
            "none",
            "web: 99.9 %",
            "web: 2 x 99.9 %, failover 30 s",
            "web: 2 x 99.9 %; db: 2 of 3 x 99.5 %, failover 10 s",
        ],
        source: None,
        section: "Availability",
        is_main: false,
    },
    Input {
        name: "storage_price",
        label: "Dollars per TB of disk a year",
        about: "The yearly price of one TB of raw disk space, in dollars.",
        default: "20",
        choices: &["10", "20", "100"],
        source: None,
        section: "Prices",
        is_main: false,
    },
    Input {
        name: "traffic_price",
        label: "Dollars per TB of repair traffic",
        about: "The price of reading one TB for a repair, in dollars.",
        default: "10",
        choices: &["0", "10", "20"],
        source: None,
        section: "Prices",
        is_main: false,
    },
    Input {
        name: "max_width",
        label: "Most shards for a goal",
        about: "The most copies or shards per file that the search for the cheapest design tries.",
        default: "20",
        choices: &["6", "9", "14", "20"],
        source: None,
        section: "Design",
        is_main: false,
    },
];

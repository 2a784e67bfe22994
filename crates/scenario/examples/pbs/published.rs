//! The set-ups and the results of Bailis et al., "Probabilistically Bounded Staleness for Practical Partial Quorums"
//! (VLDB 2012). Times are in milliseconds.

use replicarium_scenario::Scenario;

/// A set of latency distributions, with the paper's results for three replicas.
pub struct Profile {
    pub name: &'static str,
    source: &'static str,
    /// A key and a value that are set over the scenario.
    change: Option<(&'static str, &'static str)>,
    pub search: Search,
    /// The probability of a fresh read at t = 0, with R = W = 1.
    pub fresh_at_once: f64,
    pub rows: &'static [Row],
}

/// How the authors' program looks for t: it takes new samples at each multiple of a step.
#[derive(Clone, Copy)]
pub struct Search {
    pub step_us: u64,
    pub samples: u32,
}

/// The results for one pair of quorums.
pub struct Row {
    /// R and W.
    pub quorums: (u8, u8),
    /// The 99.9th percentiles of read and write latency.
    pub latencies: Option<(f64, f64)>,
    /// The time after a write at which 99.9 % of reads are fresh.
    pub t: f64,
}

impl Profile {
    pub fn scenario(&self, (read, write): (u8, u8)) -> Scenario {
        let read = read.to_string();
        let write = write.to_string();
        let quorums = [("protocol.read_quorum", read.as_str()), ("protocol.write_quorum", write.as_str())];
        let scenario = Scenario::parse(self.name, self.source);
        let changes = self.change.into_iter().chain(quorums);
        let changed = changes.fold(scenario, |scenario, (key, value)| scenario?.set(key, value));
        changed.unwrap_or_else(|error| panic!("{error}"))
    }
}

const fn row(quorums: (u8, u8), read: f64, write: f64, t: f64) -> Row {
    Row { quorums, latencies: Some((read, write)), t }
}

const YMMR: Profile = Profile {
    name: "YMMR",
    source: include_str!("scenarios/ymmr.toml"),
    change: None,
    search: Search { step_us: 1_000, samples: 50_000 },
    fresh_at_once: 0.893,
    rows: &[
        row((1, 1), 5.58, 10.83, 1364.0),
        row((1, 2), 5.61, 427.12, 1352.0),
        row((2, 1), 32.6, 10.73, 202.0),
        row((2, 2), 33.18, 428.11, 0.0),
        row((3, 1), 219.27, 10.79, 0.0),
        row((1, 3), 5.63, 1870.86, 0.0),
    ],
};

pub const PROFILES: [Profile; 7] = [
    Profile {
        name: "SSD",
        source: include_str!("scenarios/ssd.toml"),
        change: None,
        search: Search { step_us: 10, samples: 50_000 },
        fresh_at_once: 0.974,
        rows: &[
            row((1, 1), 0.66, 0.66, 1.85),
            row((1, 2), 0.66, 1.63, 1.79),
            row((2, 1), 1.63, 0.65, 0.0),
            row((2, 2), 1.62, 1.64, 0.0),
            row((3, 1), 4.14, 0.65, 0.0),
            row((1, 3), 0.65, 4.09, 0.0),
        ],
    },
    Profile {
        name: "DISK",
        source: include_str!("scenarios/disk.toml"),
        change: None,
        search: Search { step_us: 100, samples: 50_000 },
        fresh_at_once: 0.439,
        rows: &[
            row((1, 1), 0.66, 10.99, 45.5),
            row((1, 2), 0.65, 20.97, 43.3),
            row((2, 1), 1.63, 10.9, 13.6),
            row((2, 2), 1.64, 20.96, 0.0),
            row((3, 1), 4.12, 10.89, 0.0),
            row((1, 3), 0.65, 112.65, 0.0),
        ],
    },
    YMMR,
    Profile {
        name: "YMMR, α = 3.35",
        change: Some(("network.within_zone.updates.pareto.shape", "3.35")),
        rows: YMMR.rows.split_at(1).0,
        ..YMMR
    },
    Profile {
        name: "WAN",
        source: include_str!("scenarios/wan.toml"),
        change: None,
        search: Search { step_us: 100, samples: 50_000 },
        fresh_at_once: 0.33,
        rows: &[
            row((1, 1), 3.4, 55.12, 113.0),
            row((1, 2), 3.4, 167.64, 0.0),
            row((2, 1), 151.3, 56.36, 30.2),
            row((2, 2), 151.31, 167.72, 0.0),
            row((3, 1), 153.86, 55.19, 0.0),
            row((1, 3), 3.44, 241.55, 0.0),
        ],
    },
    Profile {
        name: "λ = 4",
        source: include_str!("scenarios/exponential.toml"),
        change: Some(("network.within_zone.updates.mean_above", "0.25 ms")),
        search: Search { step_us: 10, samples: 10_000 },
        fresh_at_once: 0.94,
        rows: &[Row { quorums: (1, 1), latencies: None, t: 1.0 }],
    },
    Profile {
        name: "λ = 0.1",
        source: include_str!("scenarios/exponential.toml"),
        change: None,
        search: Search { step_us: 1_000, samples: 10_000 },
        fresh_at_once: 0.41,
        rows: &[Row { quorums: (1, 1), latencies: None, t: 65.0 }],
    },
];

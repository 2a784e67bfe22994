//! The titles that the built-in scenarios' variations had in release fa610d4f. `--try` still takes them.

use replicarium::session::Scenario;

/// By scenario, in the order of its variations.
const ALIASES: &[(&str, &[&str])] = &[
    ("ack-all-window", &["Write four files at 0.3 s", "The same with a window of 1"]),
    ("ack-in-memory", &["Run it again with acks from the disk"]),
    ("ack-none", &["Write twice, and kill S1 after the ok", "The same, waiting for all replicas"]),
    ("ack-one", &["Cut S1–S3, then write", "The same, waiting for all replicas"]),
    ("active-standby", &["Suspect a server after half the time"]),
    ("add-server", &["Remove S6 again at 2 s"]),
    ("at-work", &["Kill S1 at 0.5 s", "The same, with draft.txt on every server"]),
    ("chain", &["Run it again with a primary and its replicas"]),
    ("disk-full", &["Make room on both at 2 s, then write"]),
    ("lone-coordinator", &["Run it again with three nodes"]),
    ("lossy-links", &["Run it again without resending"]),
    ("min-in-sync", &["Run it again with min_in_sync = 1"]),
    ("one-copy", &["Kill S1 at 0.5 s", "The same with three servers"]),
    ("paused-primary", &["Run it again with fencing off"]),
    ("ring-repair", &["Run it again without repair"]),
    ("rot-caught", &["Run it again without the read", "Run it again with checksums off"]),
    ("rot-unseen", &["Run it again with checksums on"]),
    ("scrub", &["Run it again without the scrub"]),
    ("semi-sync", &["Run it again, but let S1 wait"]),
    ("skewed-lease", &["Set the clock right"]),
    ("slow-disk", &["Run it again with acks = 1"]),
    ("split-brain", &["Run it again with fencing on", "Leave fencing off, and wait for all"]),
    ("stale-reads", &["Read at the primary"]),
    ("stormy-weather", &["Run it again with acks = none", "Another storm"]),
    ("three-copies", &["Kill S1 at 0.5 s", "The same, with draft.txt on every server"]),
    ("twice", &["Give the request a key"]),
    ("zone-outage-repair", &["Put all servers into zone B"]),
];

/// The earlier titles of a scenario's variations. A file that only shares a built-in scenario's name has none.
pub fn of(scenario: &Scenario) -> Vec<&'static str> {
    let is_built_in = Scenario::by_slug(scenario.slug()).is_some_and(|known| known.source == scenario.source);
    let aliases = ALIASES.iter().find(|(slug, _)| is_built_in && *slug == scenario.slug());
    aliases.map_or_else(Vec::new, |(_, titles)| titles.to_vec())
}

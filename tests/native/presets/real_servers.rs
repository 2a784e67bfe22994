//! Holds the presets to the outcomes that real servers gave.

use std::collections::BTreeMap;

use database_cases::{Case, Recording};
use replicarium_systems::System;

use super::simulated;

/// The cases that differ, each with exactly what differs. `docs/reference/validation.md` gives the reasons too.
const DIFFERENCES: &[(&str, &[&str])] = &[
    // A simulated client can't cancel its wait.
    (
        "postgresql/cancelled-wait",
        &[
            "cancel b: not simulated",
            "await b: failed, not acknowledged with a warning",
            "read n1: keys a, not keys a b",
        ],
    ),
    // The delay can't change during a run.
    (
        "postgresql/delayed-standby-keeps-deleted-row",
        &["set recovery_min_apply_delay on n3 to 1h: not simulated", "n3 keeps {}, not {a}"],
    ),
    (
        "postgresql/remote-apply-waits-for-replay",
        &[
            "set recovery_min_apply_delay on n2 to 0: not simulated",
            "await a: failed, not acknowledged",
            "write b on n1: waiting, not acknowledged",
            "read n2: no keys, not keys a b",
            "n1 keeps {}, not {a, b}",
            "n2 keeps {}, not {a, b}",
        ],
    ),
    // All simulated replicas have the same priority.
    (
        "redis/sentinel-priority-beats-offset",
        &[
            "wait until n2 is primary: never",
            "wait until n3 has c: never",
            "write c on n2: refused: read-only, not acknowledged",
            "n2 keeps {a, b}, not {a, c}",
            "n3 keeps {a, b}, not {a, c}",
        ],
    ),
];

/// The behaviours that surprise operators most. These must never be listed above.
const ESSENTIAL: [&str; 9] = [
    "postgresql/any-1-promote-stale",
    "postgresql/first-1-frozen-standby",
    "postgresql/any-1-promoted-without-standby",
    "postgresql/two-primaries",
    "postgresql/off-lost-in-crash",
    "postgresql/remote-write-survives-process-crash",
    "redis/wait-times-out",
    "redis/empty-primary-is-copied",
    "redis/sentinel-misses-quick-restart",
];

/// Every case, with what differs from its recording.
fn compared(seed: u64) -> BTreeMap<String, Vec<String>> {
    let mut all = BTreeMap::new();
    for recorded in database_cases::System::WITH_CASES {
        let system = System::from_name(recorded.name()).expect("the system has a preset");
        let recording = Recording::load(recorded).expect("the outcomes are valid");
        for (name, case) in Case::load(recorded).expect("the cases are valid") {
            let real = &recording.outcomes[&name];
            let (ours, mut differences) = simulated::run(system, &case, seed, "");
            assert_eq!(
                (&ours.checksum, ours.answers.len()),
                (&real.checksum, real.answers.len()),
                "record {name} again"
            );
            assert!(ours.survivors.keys().eq(real.survivors.keys()), "{name}");
            let answers = ours.answers.iter().zip(&real.answers).filter(|(ours, real)| ours != real);
            differences.extend(answers.map(|((step, ours), (_, real))| format!("{step}: {ours}, not {real}")));
            let survivors = ours.survivors.iter().zip(&real.survivors).filter(|(ours, real)| ours != real);
            differences.extend(
                survivors
                    .map(|((node, ours), (_, real))| format!("{node} keeps {ours:?}, not {real:?}").replace('"', "")),
            );
            all.insert(format!("{}/{name}", system.name()), differences);
        }
    }
    all
}

#[test]
fn the_comparison_notices_a_missing_rule() {
    use database_cases::System::{Postgresql, Redis};
    for (recorded, name, policy) in [
        (Postgresql, "two-primaries", "keep_old_primary = false"),
        (Postgresql, "first-1-killed-standby", "notice_disconnects = false"),
        (Postgresql, "any-1-promote-stale", "keep_diverged = false"),
        (Postgresql, "any-1-promoted-without-standby", "serve_unconfirmed = false"),
        (Postgresql, "off-lost-in-crash", "send_after_sync = false"),
        (Redis, "sentinel-quorum-not-reached", "suspicion_quorum = 0"),
        (Redis, "sentinel-quorum-above-majority", "suspicion_quorum = 2"),
        (Redis, "wait-times-out", "visible_before_ack = false"),
        (Redis, "sentinel-misses-quick-restart", "after_restart = 'elect'"),
    ] {
        let system = System::from_name(recorded.name()).unwrap();
        let (outcome, _) = simulated::run(system, &Case::load(recorded).unwrap()[name], 1, policy);
        assert_ne!(outcome, Recording::load(recorded).unwrap().outcomes[name], "{policy}");
    }
}

#[test]
fn the_presets_differ_from_real_servers_only_as_listed() {
    let owned = |(name, lines): &(&str, &[&str])| ((*name).to_owned(), lines.iter().map(ToString::to_string).collect());
    let listed: BTreeMap<String, Vec<String>> = DIFFERENCES.iter().map(owned).collect();
    let docs = include_str!("../../../docs/reference/validation.md");
    for seed in 1..=3 {
        let all = compared(seed);
        let mut found = all.clone();
        found.retain(|_, differences| !differences.is_empty());
        assert!(found == listed, "with seed {seed}, the differences are {found:#?}");
        assert!(ESSENTIAL.iter().all(|name| all[*name].is_empty()));
        assert!(docs.contains(&format!("{} of the {} cases", all.len() - found.len(), all.len())));
        for name in all.keys() {
            assert_eq!(docs.contains(&format!("`{name}`")), listed.contains_key(name), "{name} in the docs");
        }
    }
}

//! Clients add lines to shopping carts. With version vectors, no acknowledged line may ever be missing in the end.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::replication::{OperationOptions, QuorumSize};
use replicarium_engine::sim::{Stream, Time};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Command, EventKind, FileRequest};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{FILES, Success, check_seeds, draft, has_all_faults};
use crate::model::{Failure, failure};
use crate::options::pick;
use crate::pace::Pace;
use crate::scripted::{Run, Scripted};
use crate::seeds::passed;

pub const CARTS: Scripted = Scripted {
    name: "leaderless::quorum::carts",
    draft: |seed, pace, stream| draft(seed, sections(stream, pace, "version vectors", None), stream, 40, add_line),
    judge: no_acknowledged_line_is_lost,
};

pub const TIMESTAMPS: Scripted = Scripted {
    name: "leaderless::quorum::timestamps",
    draft: |seed, pace, stream| draft(seed, sections(stream, pace, "last writer wins", None), stream, 40, add_line),
    judge: dropped_writes_are_reported,
};

pub const DELETIONS: Scripted = Scripted {
    name: "leaderless::quorum::deletions",
    draft: |seed, pace, stream| {
        let conflicts = if seed % 4 < 2 { "version vectors" } else { "last writer wins" };
        let sections = sections(stream, pace, conflicts, (seed % 8 >= 4).then_some(400));
        draft(seed, sections, stream, 120, delete_or_add_line)
    },
    judge: |run| run.check_invariants(),
};

pub const REPAIRS: Scripted = Scripted {
    name: "leaderless::quorum::blocking_repairs_and_expiring_hints",
    draft: |seed, pace, stream| {
        let policy = format!("blocking_read_repair = true\nhint_lifetime = {}\nscrub_every", pace.time(700));
        let sections = sections(stream, pace, "version vectors", None).replacen("scrub_every", &policy, 1);
        draft(seed, sections, stream, 40, add_line)
    },
    judge: majority_reads_are_monotonic,
};

pub const LEVELS: Scripted = Scripted {
    name: "leaderless::quorum::levels",
    draft: |seed, pace, stream| {
        let mut draft = draft(seed, sections(stream, pace, "version vectors", None), stream, 40, add_line);
        for (_, command) in &mut draft.commands {
            let Command::ByClient { client, via, request } = command.clone() else { continue };
            let mut options = OperationOptions::default();
            let size = Some(pick(
                stream,
                &[QuorumSize::Count(1), QuorumSize::Count(2), QuorumSize::Majority, QuorumSize::All],
            ));
            match request {
                FileRequest::Read { .. } => options.read_quorum = size,
                _ => options.write_quorum = size,
            }
            *command = Command::WithOptions { client, via, request, options };
        }
        draft
    },
    judge: own_quorums_overlap,
};

fn sections(stream: &mut Stream, pace: Pace, conflicts: &str, tombstones_ms: Option<u64>) -> String {
    let (replicas, write, read) =
        pick(stream, &[(3, 2, 2), (3, 2, 2), (3, 1, 1), (3, 3, 1), (3, 1, 3), (2, 1, 2), (4, 2, 2), (5, 3, 3)]);
    let cluster = format!(
        r#"[cluster]
servers = {servers}
[protocol]
name = "quorum"
replication_factor = {replicas}
write_quorum = {write}
read_quorum = {read}
conflicts = "{conflicts}"
sloppy = {sloppy}
read_repair = {read_repair}
handoff_every = {handoff}
anti_entropy_every = {anti_entropy}
tombstone_lifetime = {tombstones}
fallback_after = {fallback}
quorum_timeout = {timeout}"#,
        sloppy = pick(stream, &[false, true]),
        anti_entropy = pace.period(pick(stream, &[Some(500), Some(500), Some(500), None])),
        servers = replicas + pick(stream, &[0, 1, 3]),
        read_repair = pick(stream, &[false, true]),
        handoff = pace.period(pick(stream, &[Some(100), Some(100), None])),
        tombstones = pace.period(tombstones_ms),
        fallback = pace.time(60),
        timeout = pace.time(500),
    );
    super::sections(&cluster, pick(stream, &[1, 3]), pace)
}

fn add_line(_: &mut Stream, file: String, step: u64) -> FileRequest {
    FileRequest::Merge { file, add: format!("item {step}") }
}

fn delete_or_add_line(stream: &mut Stream, file: String, step: u64) -> FileRequest {
    if stream.below(2) == 0 { FileRequest::Delete { file } } else { add_line(stream, file, step) }
}

/// A line that was acknowledged before `before` and is in none of these values.
fn missing_line<'a>(successes: &'a [Success], before: Time, values: &[Vec<u8>]) -> Option<&'a str> {
    let lines: BTreeSet<&[u8]> = values.iter().flat_map(|value| value.split(|byte| *byte == b'\n')).collect();
    successes.iter().filter(|one| one.ended < before).find_map(|one| match &one.request {
        FileRequest::Merge { add, .. } if !lines.contains(add.as_bytes()) => Some(add.as_str()),
        _ => None,
    })
}

fn no_acknowledged_line_is_lost(run: &mut Run) -> Result<(), Failure> {
    run.check_invariants()?;
    let settings = run.session.settings().policy.quorum;
    let keeps_disks = !has_all_faults(run.seed);
    let has_overlap = settings.read_quorum + settings.write_quorum > settings.replication_factor && !settings.sloppy;
    for file in FILES {
        let successes = run.successes(file);
        let is_read = |one: &&Success| matches!(one.request, FileRequest::Read { .. });
        for read in successes.iter().filter(is_read) {
            if has_overlap
                && keeps_disks
                && let Some(line) = missing_line(&successes, read.started, &read.values)
            {
                return failure("quorums-overlap", format!("the read of {file} at {} misses {line}", read.started));
            }
        }
        let is_lost = run.is_lost(file);
        if is_lost && keeps_disks {
            return failure("no-line-is-lost", format!("the ledger calls {file} lost, though no disk was"));
        }
        // Without handoffs a write stays on its fallback server. Once its replicas' disks are lost, the ledger must say so.
        let is_stranded = settings.sloppy
            && settings.handoff_every.is_none()
            && !keeps_disks
            && run.session.ledger().rows.iter().any(|row| row.name == file && !row.is_reachable);
        if settings.anti_entropy_every.is_some() && !is_lost && !is_stranded {
            let values = run.read(file);
            if let Some(line) = values.and_then(|values| missing_line(&successes, run.session.now(), &values)) {
                return failure(
                    "no-line-is-lost",
                    format!("{file} lacks {line} in the end, and the ledger doesn't say so"),
                );
            }
        }
    }
    Ok(())
}

/// A read returns every earlier write for which its own R and that write's W add up to more than N.
fn own_quorums_overlap(run: &mut Run) -> Result<(), Failure> {
    run.check_invariants()?;
    let settings = run.session.settings().policy.quorum;
    let copies = settings.replication_factor;
    let asked = run.session.commands().iter().filter_map(|timed| match timed.command {
        Command::WithOptions { options, .. } => options.read_quorum.or(options.write_quorum),
        _ => None,
    });
    let sizes: BTreeMap<_, _> = run.requests.iter().map(|(operation, _)| *operation).zip(asked).collect();
    let size = |one: &Success| match sizes[&one.operation] {
        QuorumSize::Count(count) => count,
        QuorumSize::Majority => copies / 2 + 1,
        QuorumSize::All => copies,
    };
    if !has_all_faults(run.seed) {
        for file in FILES {
            if run.is_lost(file) {
                return failure("no-line-is-lost", format!("the ledger calls {file} lost, though no disk was"));
            }
            let successes = run.successes(file);
            for read in
                successes.iter().filter(|one| !settings.sloppy && matches!(one.request, FileRequest::Read { .. }))
            {
                let mut overlapping = successes.chunks(1).filter(|write| size(&write[0]) + size(read) > copies);
                if let Some(line) = overlapping.find_map(|write| missing_line(write, read.started, &read.values)) {
                    return failure("quorums-overlap", format!("the read of {file} at {} misses {line}", read.started));
                }
            }
        }
    }
    Ok(())
}

fn majority_reads_are_monotonic(run: &mut Run) -> Result<(), Failure> {
    let settings = run.session.settings().policy.quorum;
    if settings.sloppy {
        // A write that only fallback servers have is lost when its hints expire.
        return run.check_invariants();
    }
    let is_promised = 2 * settings.read_quorum > settings.replication_factor && !has_all_faults(run.seed);
    if is_promised {
        for file in FILES {
            let mut reads = run.successes(file);
            reads.retain(|one| matches!(one.request, FileRequest::Read { .. }));
            let lines = |read: &Success| -> BTreeSet<Vec<u8>> {
                read.values
                    .iter()
                    .flat_map(|value| value.split(|byte| *byte == b'\n'))
                    .filter(|line| line.starts_with(b"item"))
                    .map(Vec::from)
                    .collect()
            };
            for later in &reads {
                if reads.iter().any(|earlier| earlier.ended < later.started && !lines(earlier).is_subset(&lines(later)))
                {
                    return failure(
                        "reads-are-monotonic",
                        format!("the read of {file} at {} goes back", later.started),
                    );
                }
            }
        }
    }
    no_acknowledged_line_is_lost(run)
}

/// Clocks differ, so any write may win. But if a later acknowledged write was dropped, the ledger must report it.
fn dropped_writes_are_reported(run: &mut Run) -> Result<(), Failure> {
    run.check_invariants()?;
    let has_anti_entropy = run.session.settings().policy.quorum.anti_entropy_every.is_some();
    if has_anti_entropy {
        for file in FILES {
            let Some(values) = run.read(file) else { continue };
            let version_of = |kind: &EventKind| match kind {
                EventKind::OperationDone { file: of, version, .. } if run.session.file_name(*of) == file => {
                    Some(*version)
                }
                _ => None,
            };
            let last_acknowledged = run.session.events().iter().filter_map(|event| version_of(&event.kind)).max();
            let found = run.session.events().iter().filter_map(|event| match event.kind {
                EventKind::OperationFound { version, .. } => Some(version),
                _ => None,
            });
            if values.len() > 1 || (found.last().flatten() < last_acknowledged && !run.is_lost(file)) {
                return failure("drops-are-reported", format!("{file} is older than {last_acknowledged:?}"));
            }
        }
    }
    Ok(())
}

#[wasm_bindgen_test(unsupported = test)]
fn carts() {
    check_seeds(CARTS, 120);
}

#[wasm_bindgen_test(unsupported = test)]
fn blocking_repairs_and_expiring_hints() {
    check_seeds(REPAIRS, 30);
}

#[wasm_bindgen_test(unsupported = test)]
fn levels() {
    check_seeds(LEVELS, 30);
}

#[wasm_bindgen_test(unsupported = test)]
fn timestamps() {
    check_seeds(TIMESTAMPS, 80);
}

#[wasm_bindgen_test(unsupported = test)]
fn deletions() {
    check_seeds(DELETIONS, 120);
}

fn row_after_deletions(seed: u64) -> LedgerRow {
    let ledger = passed(&DELETIONS.script(seed, Pace::DEFAULT)).ledger();
    ledger.rows.into_iter().find(|row| row.name == "a.txt").expect("it was written")
}

#[test]
fn a_value_resurrected_beside_another_deletions_tombstone_is_reported() {
    let reason = row_after_deletions(420).reason;
    assert!(reason.contains("undone"), "{reason}");
}

#[test]
fn an_unacknowledged_deletion_of_one_sibling_is_no_loss() {
    assert!(row_after_deletions(405).verdict.is_intact());
}

#[test]
fn a_deletion_with_expired_tombstones_holds_although_a_former_replica_has_the_value() {
    for seed in [2_863, 3_677] {
        passed(&DELETIONS.script(seed, Pace::DEFAULT));
    }
}

#[test]
fn a_new_sibling_does_not_count_as_the_repair_of_a_corrupt_one() {
    passed(&CARTS.script(1_723, Pace::DEFAULT));
}

//! Checks that files the ledger calls safe can really be read by a client through the protocol.

use std::collections::BTreeMap;

use replicarium_engine::check::{Invariant, Oracle as _, Violation};
use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Copy, ReadsAnywhere, Revision};
use replicarium_engine::sim::{FileId, OperationId, Time};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, ReadFrom, World};

use super::Session;
use super::patience::{client_timeout, client_timeout_limit};

/// The maximum number of attempts per read.
const ATTEMPTS: usize = 3;
/// The number of concurrent reads.
const BATCH_SIZE: usize = 20;

/// A file's ledger row and its acknowledged revisions. If there are several, a read may return any of them.
struct Claim {
    row: LedgerRow,
    acknowledged: Vec<Revision>,
}

/// The result of reading an acknowledged file.
enum ReadFinding {
    /// The acknowledged version or a descendant of it. For a deleted file, nothing.
    Current,
    /// There is no such file.
    Nothing,
    /// An earlier version, or one from a diverged history.
    Other,
    /// Corrupt bytes.
    Corrupt,
    /// No answer, or a refusal.
    NoAnswer,
}

/// Reads every acknowledged file that is not lost in a copy of the world, and reports those the ledger is wrong about.
/// Only meaningful once the cluster has been free of faults for a while.
pub(super) fn check_readable(session: &Session) -> Vec<Violation> {
    let mut world = session.world.clone();
    let at = world.now();
    let is_claimed = |row: &LedgerRow| {
        matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable | Verdict::Deleted)
    };
    // If stale copies or an old cluster can remain, a read may reach only those.
    let converges = |row: &LedgerRow| {
        world.group_of(row.file).is_none_or(|group| {
            world.promises(group).reads_anywhere != ReadsAnywhere::MayStayStale && !world.is_split(group)
        })
    };
    let rows = world.ledger().rows.into_iter().filter(is_claimed).filter(converges);
    let claim = |row: LedgerRow| Claim { acknowledged: world.frontier(row.file).to_vec(), row };
    let claims: Vec<Claim> = rows.map(claim).filter(|claim| !claim.acknowledged.is_empty()).collect();
    let mut violations = Vec::new();
    for batch in claims.chunks(BATCH_SIZE) {
        let mut asked: Vec<&Claim> = batch.iter().collect();
        let mut wrong = Vec::new();
        for _ in 0..ATTEMPTS {
            wrong = read(&mut world, &asked);
            asked = wrong.iter().map(|(claim, _)| *claim).collect();
            if asked.is_empty() {
                break;
            }
        }
        violations.extend(wrong.into_iter().filter_map(|(claim, finding)| violation(&claim.row, &finding, at)));
    }
    violations
}

fn violation(row: &LedgerRow, finding: &ReadFinding, at: Time) -> Option<Violation> {
    let is_safe = row.verdict == Verdict::Safe;
    let is_deleted = row.verdict == Verdict::Deleted;
    let name = &row.name;
    let version = row.acknowledged.map_or_default(|version| format!("{version} of "));
    let what = match finding {
        ReadFinding::Other if is_deleted => "a client that reads it gets an earlier version".to_owned(),
        ReadFinding::Nothing => "a client that reads it finds no such file".to_owned(),
        ReadFinding::Other if is_safe => "a client that reads it gets different data".to_owned(),
        ReadFinding::Corrupt if is_safe => "a client that reads it gets corrupt data".to_owned(),
        ReadFinding::NoAnswer if is_safe || row.verdict == Verdict::AtRisk => {
            "a client that reads it gets no response".to_owned()
        }
        ReadFinding::Current | ReadFinding::Other | ReadFinding::Corrupt | ReadFinding::NoAnswer => return None,
    };
    let sentence = format!("the ledger's entry for {version}{name} says \"{}\" However, {what}", row.reason);
    Some(Violation { invariant: Invariant::SafeCanBeRead, at, event: None, sentence })
}

/// Reads each file, and returns those for which the client does not get the acknowledged state.
fn read<'a>(world: &mut World, claims: &[&'a Claim]) -> Vec<(&'a Claim, ReadFinding)> {
    let mut open: BTreeMap<OperationId, &Claim> = BTreeMap::new();
    let mut wrong = Vec::new();
    for claim in claims {
        let command = Command::Read { file: claim.row.name.clone(), from: ReadFrom::Primary };
        match world.apply(command) {
            Ok(operation) => open.extend(operation.map(|operation| (operation, *claim))),
            Err(_) => wrong.push((*claim, ReadFinding::NoAnswer)),
        }
    }
    let until = world.now() + client_timeout(world.settings().clients.first()).min(client_timeout_limit(world));
    while !open.is_empty() && world.now() <= until && world.next_at().is_some() {
        world.step();
        world.drop_events();
        open.retain(|operation, claim| {
            let Some(outcome) = world.outcome_of(*operation) else { return true };
            match finding(world, *operation, outcome, claim) {
                ReadFinding::Current => {}
                other => wrong.push((*claim, other)),
            }
            false
        });
    }
    wrong.extend(open.into_values().map(|claim| (claim, ReadFinding::NoAnswer)));
    wrong
}

fn finding(world: &World, operation: OperationId, outcome: &Outcome, claim: &Claim) -> ReadFinding {
    let Outcome::Found(copy) = outcome else { return ReadFinding::NoAnswer };
    let Some((copy, content)) = copy.as_ref().and_then(|copy| Some((copy, copy.content.as_ref()?))) else {
        return if claim.row.verdict == Verdict::Deleted { ReadFinding::Current } else { ReadFinding::Nothing };
    };
    // A tombstone can be the successor of an acknowledged value. But a file that is called deleted must show no old
    // value.
    let tombstones = if claim.row.verdict == Verdict::Deleted { &[] } else { world.tombstones(operation) };
    let mut siblings = world.siblings(operation).iter().chain(tombstones);
    let is_current =
        |copy: &Copy| claim.acknowledged.iter().any(|one| world.descends_from(claim.row.file, copy.revision(), *one));
    if content.is_corrupt() {
        ReadFinding::Corrupt
    } else if is_current(copy) || siblings.any(is_current) || merged_with(world, claim.row.file, copy).any(is_current) {
        ReadFinding::Current
    } else {
        ReadFinding::Other
    }
}

/// The concurrent writes that the value of a CRDT includes. Its read names only the newest one.
fn merged_with<'a>(world: &'a World, file: FileId, read: &'a Copy) -> impl Iterator<Item = &'a Copy> {
    let group = world.group_of(file).filter(|group| world.description(*group).data_type().is_some());
    let disks = world.servers().filter_map(move |server| Some(world.held_on_disk(server, group?, file).all()));
    disks.filter(move |copies| copies.contains(read)).flatten()
}

//! The number of copies changes under random faults. In the end each file has as many as were last asked for.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::client::Outcome;
use replicarium_engine::sim::{Content, FileId, ServerId, Stream};
use replicarium_engine::world::{Command, CopyCount, EventKind, OperationKind, Placement};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::depth::count;
use super::model::{Failure, failure};
use super::options::{Family, pick};
use super::scripted::{Draft, Run, Scripted, none_of};
use super::seeds::{for_each_seed, run};
use super::{ack_levels, raft};

pub const RAFT: Scripted = Scripted {
    name: "copies::under_raft",
    draft: |seed, pace, stream| with_copies((raft::ALL_FAULTS.draft)(seed, pace, stream), stream),
    judge: judge_raft,
};

pub const FAILOVER_RULES: Scripted = Scripted {
    name: "copies::under_failover_rules",
    draft: |seed, pace, stream| with_copies((ack_levels::FAILOVER_RULES.draft)(seed, pace, stream), stream),
    judge: ack_levels::FAILOVER_RULES.judge,
};

/// Two of the files that the workloads use.
const FILES: [&str; 2] = ["w0001.txt", "w0002.txt"];
const PLACEMENT: Placement = Placement::EveryServer.adjustable();

/// A new number of copies. Half of these commands name a server, and the world refuses some of those.
pub fn draw(stream: &mut Stream, files: &[&str], servers: &[ServerId]) -> Command {
    let file = pick(stream, files).to_owned();
    let copies = match stream.below(8) {
        0 => CopyCount::EveryServer,
        _ => CopyCount::Exactly(pick(stream, &[1, 1, 2, 2, 3, 3, 4])),
    };
    let server = (stream.below(2) == 0).then(|| pick(stream, servers));
    Command::SetCopies { file, copies, server }
}

/// How many of so many servers should have a file, going by the accepted commands alone.
pub fn asked_for(session: &Session, name: &str, first: Placement, servers: usize) -> usize {
    let is_deleted = |at| {
        let mut changes = session.events().iter().filter(|event| event.at <= at).filter_map(|event| match event.kind {
            EventKind::OperationDone { file, kind, .. } if session.file_name(file) == name => Some((file, kind)),
            _ => None,
        });
        // Acks may arrive out of order, so the last one doesn't tell.
        changes.find(|(_, kind)| *kind == OperationKind::Delete).is_some_and(|(file, _)| {
            let mut past = session.clone();
            past.seek(at);
            past.world().acknowledged(file).is_some_and(|last| last.deletes)
        })
    };
    let last = session.commands().iter().rev().find_map(|timed| match &*timed.command.plain() {
        Command::SetCopies { file, copies, .. } if file == name => Some(*copies),
        Command::Write { file, placement, .. }
            if file == name && *placement != Placement::EveryServer && is_deleted(timed.at) =>
        {
            Some(placement.copies())
        }
        _ => None,
    });
    match last.unwrap_or(first.copies()) {
        CopyCount::EveryServer => servers,
        CopyCount::Exactly(count) => servers.min(count.into()),
    }
}

fn with_copies(mut draft: Draft, stream: &mut Stream) -> Draft {
    draft.sections.extend(FILES.map(|name| format!("\n[[files]]\nname = '{name}'\ntext = 'first'\nadjustable = true")));
    let mut at = 0;
    while at < 6_000 {
        draft.commands.push((at, draw(stream, &FILES, &[1, 2, 3, 4].map(ServerId))));
        at += pick(stream, &[10, 60, 200, 500, 1_000]);
    }
    draft
}

fn judge_raft(run: &mut Run) -> Result<(), Failure> {
    let rows = run.session.ledger().rows;
    for row in rows.iter().filter(|row| FILES.contains(&row.name.as_str())) {
        check_recovery(run, row.file, &row.name)?;
    }
    (raft::ALL_FAULTS.judge)(run)?;
    none_of(&run.session.check_readable())
}

fn check_recovery(run: &mut Run, file: FileId, name: &str) -> Result<(), Failure> {
    let group = run.session.describe(file).expect("the file exists").group;
    if run.session.copy_of_world().group_status(group).is_some_and(|status| status.has_lost_quorum()) {
        let loses_disk = |command: &Command| matches!(command, Command::Kill { .. } | Command::Wipe { .. });
        let has_cause = run.session.commands().iter().any(|timed| loses_disk(&timed.command));
        return if has_cause { Ok(()) } else { failure("majority-is-kept", format!("{name} lost it, but no disk")) };
    }
    let write = Command::Write { file: name.to_owned(), content: Content::new(b"last"), placement: PLACEMENT };
    let operation = run.session.apply(write).ok().flatten().expect("a write begins");
    run.wait(2_000);
    let world = run.session.copy_of_world();
    let outcome = world.outcome_of(operation);
    if !matches!(outcome, Some(Outcome::Done(_))) {
        return failure("comes-right-again", format!("the last write of {name} ended as {outcome:?}"));
    }
    let staying = world.servers().filter(|server| world.is_staying(*server)).count();
    let expected = asked_for(&run.session, name, PLACEMENT, staying);
    let found = world.servers().filter(|server| world.copy_on_disk(*server, group, file).is_some()).count();
    if found == expected {
        Ok(())
    } else {
        failure("copies-are-as-asked", format!("{name} has {found} copies and should have {expected}"))
    }
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn with_lost_disks() {
    for_each_seed(Family::CopiesDisks, count(30, 300));
}

#[wasm_bindgen_test(unsupported = test)]
fn with_any_fault() {
    for_each_seed(Family::CopiesAnything, count(30, 300));
}

#[wasm_bindgen_test(unsupported = test)]
fn in_chains() {
    for_each_seed(Family::CopiesChains, count(30, 300));
}

#[wasm_bindgen_test(unsupported = test)]
fn under_raft() {
    for_each_seed(RAFT, count(20, 150));
}

#[test]
fn a_server_that_cannot_leave_one_group_does_not_disrupt_another() {
    run(RAFT, 300);
}

#[wasm_bindgen_test(unsupported = test)]
fn under_failover_rules() {
    for_each_seed(FAILOVER_RULES, count(20, 150));
}

#[cfg(feature = "mutations")]
#[test]
fn dropping_a_copy_before_its_replacement_exists_is_caught() {
    use replicarium_engine::replication::mutation::Mutation;

    use super::mutations::violation;
    use super::options::Options;

    // Without a ring and without removals, only `SetCopies` makes a copy surplus.
    let is_suited = |run: &Options| run.placement == PLACEMENT && !run.targeted.membership;
    // The search starts at a seed that is known to show it.
    let mut runs = (275..1_000).map(|seed| Options::draw(Family::CopiesDisks, seed)).filter(is_suited);
    let caught = runs.find(|run| violation(run, Mutation::TrimEarly) == Some("acknowledged-is-kept"));
    let caught = caught.expect("some run loses a write");
    println!("seed {}", caught.seed);
    super::seeds::passed(&caught);
}

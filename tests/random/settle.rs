//! The second phase: all faults end, every server is restarted, and the cluster must recover.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::CopyHealth;
use replicarium_engine::client::Refusal;
use replicarium_engine::replication::primary_replica::Fact;
use replicarium_engine::replication::{Failover, ProtocolFact, ReadsAnywhere, Version};
use replicarium_engine::sim::{Content, DiskCondition, FileId, GroupId, ServerId, Span};
use replicarium_engine::world::{
    Command, CopyView, Event, EventKind, GroupView, MAIN_GROUP, OperationView, OutcomeView, Placement, ReadFrom,
    ServerStatus, ServerView, View,
};

use super::model::Failure;
use super::run::{FILES, Runner, not_recovered};
use super::{copies, majority};

/// How long the cluster has to recover, counted from its last progress on the backlog.
const PATIENCE: Span = Span::from_millis(40_000);
/// The limit for an overloaded cluster to clear its backlog. A slow chain with one update in flight needs a quarter of
/// a second for each of several thousand updates.
pub const BACKLOG_LIMIT: Span = Span::from_millis(1_500_000);
/// How long before the deadline the owner of corrupt files steps in, and then an operator.
const INTERVENTION_LEADS: [Span; 2] = [Span::from_millis(30_000), Span::from_millis(20_000)];
const POLL_EVERY: Span = Span::from_millis(200);
/// How long an operator waits for a promotion to take effect.
const PROMOTE_EVERY: Span = Span::from_millis(2_000);
/// How often a file is written while clients read it from any server, and the number of reads each time.
const ROUNDS: usize = 2;
const READS_IN_A_ROUND: usize = 24;

pub fn phase_two(runner: &mut Runner) -> Result<(), Failure> {
    majority::check_progress(runner)?;
    heal(runner, &BTreeSet::new())?;
    // Without fencing, two primaries may write to one log, and the result has no guarantees.
    if !runner.options.ack_terms().is_fenced {
        runner.wait(PATIENCE)?;
        return check_ledger(runner);
    }
    wait_until_settled(runner)?;
    // The last updates may be in memory everywhere, but not yet on every disk.
    let view = runner.wait(Span::from_millis(1_000))?;
    check_acknowledged_writes(runner, &view)?;
    wait_until_converged(runner)?;
    check_ledger(runner)?;
    runner.is_at_rest = true;
    for file in FILES[..3].iter().filter(|file| runner.registers.has(file)).collect::<Vec<_>>() {
        try_until_ok(runner, &Command::Read { file: (*file).to_owned(), from: ReadFrom::Primary })?;
    }
    new_writes_are_acknowledged(runner)?;
    check_reads_from_any_server(runner)?;
    wait_until_settled(runner)?;
    check_ledger(runner)
}

/// If applying is slow and has a backlog, an update may become visible long after it is in every log.
fn wait_until_converged(runner: &mut Runner) -> Result<(), Failure> {
    let deadline = runner.session.now() + runner.scaled(PATIENCE);
    while !runner.model.rotted
        && let Some(violation) = runner.session.check_settled().first()
    {
        if runner.session.now() >= deadline {
            return super::model::failure(violation.invariant.name(), violation.sentence.clone());
        }
        runner.wait(POLL_EVERY)?;
    }
    Ok(())
}

/// Under any policy, a client must be able to read every file that the ledger calls safe.
fn check_ledger(runner: &Runner) -> Result<(), Failure> {
    match runner.session.check_readable().first() {
        Some(violation) => super::model::failure(violation.invariant.name(), violation.sentence.clone()),
        None => Ok(()),
    }
}

/// Ends every fault except those of the servers in `except`. Commands for healthy servers are refused or do nothing.
pub fn heal(runner: &mut Runner, except: &BTreeSet<ServerId>) -> Result<(), Failure> {
    runner.give(Command::HealAll)?;
    let view = runner.session.view();
    let mut down = view.coordinator.nodes.iter().filter(|node| !node.is_up);
    if !except.is_empty() && view.coordinator.nodes.len() > 1 {
        // Two of three nodes are a majority, so one may stay down.
        down.next();
    }
    for node in down {
        runner.give(Command::RestartCoordinator { node: node.id })?;
    }
    for server in view.servers.iter().filter(|server| !except.contains(&server.id)) {
        let zone = server.zone;
        let server = server.id;
        runner.give(Command::SetDisk { server, condition: DiskCondition::default() })?;
        runner.give(Command::SkewClock { server, offset_us: 0, drift_ppm: 0 })?;
        runner.give(Command::Resume { server })?;
        let is_up = runner.give(Command::Restart { server })?;
        let is_down = |found: &ServerView| found.id == server && found.status != ServerStatus::Up;
        if !is_up && runner.session.view().servers.iter().any(is_down) {
            runner.give(Command::ZoneReturn { zone })?;
            runner.give(Command::Restart { server })?;
        }
    }
    Ok(())
}

fn wait_until_settled(runner: &mut Runner) -> Result<(), Failure> {
    let mut deadline = runner.session.now() + runner.scaled(PATIENCE);
    let mut done = 0;
    // The workloads end a while after the first phase.
    let quiet_at = runner.session.start() + runner.scaled(Span::from_millis(6_500));
    let mut promote_after = runner.session.now();
    let mut round = 0;
    let mut acted = 0;
    loop {
        let view = runner.wait(POLL_EVERY)?;
        let settled = is_settled(runner, &view);
        if settled.is_ok() && view.now >= quiet_at {
            return Ok(());
        }
        let done_now = progress_of(&view);
        if done_now > done && view.now < runner.session.start() + runner.scaled(BACKLOG_LIMIT) {
            done = done_now;
            deadline = view.now + runner.scaled(PATIENCE);
        }
        if view.now >= deadline {
            return settled;
        }
        if acted < INTERVENTION_LEADS.len() && view.now + runner.scaled(INTERVENTION_LEADS[acted]) > deadline {
            acted += 1;
            rewrite_corrupt_files(runner, &view)?;
            if acted == INTERVENTION_LEADS.len() {
                promote_intact_server(runner, &view)?;
            }
        }
        if runner.options.settings.policy.control.failover == Failover::Manual
            && view.now + runner.scaled(Span::from_millis(37_000)) > deadline
            && view.now >= promote_after
        {
            promote_after = view.now + runner.scaled(PROMOTE_EVERY);
            promote_in_leaderless_groups(runner, &view, round)?;
            round += 1;
        }
    }
}

/// With manual failover, promotes the best candidate of each group that has no primary. Each later round tries the next
/// best.
fn promote_in_leaderless_groups(runner: &mut Runner, view: &View, round: usize) -> Result<(), Failure> {
    let suspects = &view.coordinator.suspects;
    for group in &view.coordinator.groups {
        if group.primary.is_some_and(|primary| !suspects.contains(&primary)) {
            continue;
        }
        let has_part = |server: &&ServerView| server.groups.iter().any(|role| role.group == group.id);
        let mut candidates: Vec<&ServerView> =
            view.servers.iter().filter(|server| !suspects.contains(&server.id)).collect();
        let rank = |server: &&ServerView| {
            (group.in_sync.contains(&server.id), has_part(server), server.epoch, server.last_index)
        };
        candidates.sort_by_key(|server| core::cmp::Reverse(rank(server)));
        if let Some(best) = candidates.get(round % candidates.len().max(1)) {
            runner.give(Command::Promote { server: best.id })?;
        }
    }
    Ok(())
}

/// A number that grows as long as servers keep receiving updates.
///
/// It counts copies and not acknowledgements, because the clients may have given up long ago.
pub fn progress_of(view: &View) -> u64 {
    view.servers.iter().flat_map(|server| &server.copies).map(|copy| copy.version.0).sum()
}

/// The files with a corrupt copy that have no intact copy of the same version, or that have blocked a full copy.
fn beyond_repair(runner: &Runner, view: &View) -> BTreeSet<String> {
    let is_corrupt = |copy: &&CopyView| copy.health == CopyHealth::Corrupt;
    let copies = || view.servers.iter().flat_map(|server| &server.copies);
    let is_good = |copy: &CopyView, corrupt: &CopyView| {
        copy.file == corrupt.file && copy.version == corrupt.version && !is_corrupt(&copy)
    };
    let held_up: BTreeSet<FileId> = runner.session.events().iter().filter_map(|event| held_up_by(&event)).collect();
    let is_beyond =
        |corrupt: &&CopyView| held_up.contains(&corrupt.file) || !copies().any(|copy| is_good(copy, corrupt));
    copies().filter(is_corrupt).filter(is_beyond).map(|copy| copy.name.clone()).collect()
}

fn held_up_by(event: &Event) -> Option<FileId> {
    match event.kind {
        EventKind::Protocol { fact: ProtocolFact::PrimaryReplica(Fact::FullCopyHeldUp { file, .. }), .. } => Some(file),
        _ => None,
    }
}

/// Only its owner can repair a file that is corrupt everywhere. Until then, it may block full copies.
fn rewrite_corrupt_files(runner: &mut Runner, view: &View) -> Result<(), Failure> {
    for file in beyond_repair(runner, view) {
        let content = Content::new(format!("{file} anew").as_bytes());
        let placement = runner.options.placement;
        runner.give(Command::Write { file, content, placement })?;
    }
    Ok(())
}

/// If too few replicas are in sync for that write, an operator promotes a server with an intact older state. If there
/// is none, the operator wipes the servers that can't rejoin.
fn promote_intact_server(runner: &mut Runner, view: &View) -> Result<(), Failure> {
    let corrupt = beyond_repair(runner, view);
    let is_bad = |copy: &CopyView| copy.health == CopyHealth::Corrupt && corrupt.contains(&copy.name);
    let has_none = |server: &&ServerView| !server.copies.iter().any(is_bad);
    let sound = view.servers.iter().filter(|server| !corrupt.is_empty() && has_none(server));
    if let Some(best) = sound.max_by_key(|server| (server.epoch, server.last_index)) {
        runner.give(Command::Promote { server: best.id })?;
        return Ok(());
    }
    let joining = view.coordinator.groups.iter().flat_map(|group| &group.joining);
    // An in-sync replica that lags too far also needs a full copy.
    let lagging = view.servers.iter().filter_map(|server| server.waiting.as_ref()).flat_map(|waiting| &waiting.missing);
    let left_behind: BTreeSet<ServerId> = joining.chain(lagging).copied().collect();
    for server in view.servers.iter().filter(|server| left_behind.contains(&server.id) && !has_none(server)) {
        runner.give(Command::Wipe { server: server.id })?;
    }
    Ok(())
}

/// Checks that the cluster has fully recovered.
fn is_settled(runner: &Runner, view: &View) -> Result<(), Failure> {
    if let Some(server) = view.servers.iter().find(|server| server.status != ServerStatus::Up) {
        return not_recovered(format!("{} is not up", server.id));
    }
    if let Some(server) = view.servers.iter().find(|server| server.waiting.is_some()) {
        return not_recovered(format!("updates still wait at {}", server.id));
    }
    for group in &view.coordinator.groups {
        group_is_settled(runner, view, group)?;
    }
    for server in &view.servers {
        let left_over = |group: GroupId| {
            let known = view.coordinator.groups.iter().find(|known| known.id == group);
            known.is_none_or(|known| !known.in_sync.contains(&server.id))
        };
        if let Some(role) = server.groups.iter().find(|role| left_over(role.group)) {
            return not_recovered(format!(
                "{} still keeps what it has of {}, where it has no part",
                server.id, role.group
            ));
        }
    }
    copies_agree(runner, view)
}

fn group_is_settled(runner: &Runner, view: &View, group: &GroupView) -> Result<(), Failure> {
    let id = group.id;
    if group.electing || group.primary.is_none() {
        return not_recovered(format!("{id} has no primary"));
    }
    if !group.joining.is_empty() {
        return not_recovered(format!("{:?} still join {id}", group.joining));
    }
    let expected = expected_members(runner, view, id);
    if group.in_sync.len() != expected {
        return not_recovered(format!("{id} has {} servers in sync and should have {expected}", group.in_sync.len()));
    }
    Ok(())
}

fn expected_members(runner: &Runner, view: &View, group: GroupId) -> usize {
    let placement = runner.options.placement;
    if group == MAIN_GROUP {
        return view.servers.len();
    }
    if let Placement::Ring { factor } = placement {
        return usize::from(factor).min(view.servers.len());
    }
    let world = runner.session.copy_of_world();
    let file = runner.model.requested.iter().find(|file| world.group_of(**file) == Some(group));
    let name = world.file_name(*file.expect("a group is created by a write"));
    copies::asked_for(&runner.session, name, placement, view.servers.len())
}

type Copies = BTreeMap<FileId, BTreeMap<ServerId, (Version, Content, CopyHealth)>>;

/// Checks that every server of a file's group has the same copy.
fn copies_agree(runner: &Runner, view: &View) -> Result<(), Failure> {
    let mut files: Copies = BTreeMap::new();
    for server in &view.servers {
        for copy in &server.copies {
            let copies = files.entry(copy.file).or_default();
            copies.insert(server.id, (copy.version, copy.content.clone(), copy.health));
        }
    }
    let policy = &runner.options.settings.policy;
    for (file, copies) in &files {
        let Some(group) = runner.model.group_of(*file) else { continue };
        let Some(group) = view.coordinator.groups.iter().find(|known| known.id == group) else { continue };
        let sound = |(_, _, health): &&(Version, Content, CopyHealth)| *health != CopyHealth::Corrupt;
        let Some((version, content, _)) = copies.values().find(sound).or_else(|| copies.values().next()) else {
            continue;
        };
        let any_sound = copies.values().any(|copy| sound(&copy));
        for server in &group.in_sync {
            let Some((own_version, own_content, own_health)) = copies.get(server) else {
                return disagree(view, *file, &format!("{server} has no copy, others have {version}"));
            };
            if own_version != version {
                return disagree(view, *file, &format!("{server} has {own_version}, others have {version}"));
            }
            let is_corrupt = *own_health == CopyHealth::Corrupt;
            let must_be_repaired = policy.control.checksums && policy.control.scrub_every.is_some() && any_sound;
            if is_corrupt && must_be_repaired {
                return disagree(view, *file, &format!("the copy on {server} is still corrupt"));
            }
            if !is_corrupt && own_content != content && any_sound {
                return disagree(view, *file, &format!("{server} has other bytes of {version}"));
            }
        }
    }
    Ok(())
}

fn disagree(view: &View, file: FileId, what: &str) -> Result<(), Failure> {
    let row = view.ledger.rows.iter().find(|row| row.file == file);
    let name = row.map_or("a file", |row| &row.name);
    super::model::failure("replicas-converge", format!("{name}: {what}"))
}

fn check_acknowledged_writes(runner: &Runner, view: &View) -> Result<(), Failure> {
    for (file, version, deletes) in runner.model.required_writes() {
        let mut copies = view.servers.iter().flat_map(|server| &server.copies).filter(|copy| copy.file == file);
        let is_there = if deletes { true } else { copies.clone().any(|copy| copy.version >= version) };
        let was_deleted = copies.next().is_none() && runner.model.was_deleted_after(file, version);
        if !is_there && !was_deleted {
            return super::model::failure(
                "acknowledged-is-kept",
                format!("{file} is gone, and {version} was acknowledged"),
            );
        }
    }
    Ok(())
}

/// Checks that each group accepts a new write, and that a read returns it.
fn new_writes_are_acknowledged(runner: &mut Runner) -> Result<(), Failure> {
    let mut targets: BTreeMap<GroupId, String> = BTreeMap::new();
    let view = runner.session.view();
    for row in &view.ledger.rows {
        if let Some(group) = runner.model.group_of(row.file)
            && view.coordinator.groups.iter().any(|known| known.id == group)
        {
            targets.insert(group, row.name.clone());
        }
    }
    let mut names: Vec<String> = targets.into_values().collect();
    names.push("after all.txt".to_owned());
    for name in names {
        let content = Content::new(format!("after all: {name}").as_bytes());
        let written = content.clone();
        let placement = runner.options.placement;
        let write = Command::Write { file: name.clone(), content: written, placement };
        let outcome = try_until_ok(runner, &write)?;
        if is_disk_full_refusal(runner, outcome.as_ref()) {
            continue;
        }
        if !matches!(outcome, Some(OutcomeView::Ok { .. })) {
            return not_recovered(format!("a new write of {name} ends in {outcome:?}"));
        }
        let read = Command::Read { file: name.clone(), from: ReadFrom::Primary };
        match try_until_ok(runner, &read)? {
            Some(OutcomeView::Ok { content: Some(found), .. }) if found == content => {}
            other => return not_recovered(format!("{name} was written anew, and a read brings {other:?}")),
        }
    }
    Ok(())
}

/// If reads from any server must be current, makes clients read from any server during and right after a write.
fn check_reads_from_any_server(runner: &mut Runner) -> Result<(), Failure> {
    let promises = runner.options.settings.policy.promises();
    if promises.reads_anywhere != ReadsAnywhere::AsFromPrimary {
        return Ok(());
    }
    let file = FILES[0].to_owned();
    let placement = runner.options.placement;
    for round in 0..ROUNDS {
        let content = Content::new(format!("round {round}").as_bytes());
        runner.give(Command::Write { file: file.clone(), content, placement })?;
        for _ in 0..READS_IN_A_ROUND {
            runner.give(Command::Read { file: file.clone(), from: ReadFrom::Any })?;
            runner.wait(Span::from_millis(5))?;
        }
    }
    Ok(())
}

fn is_disk_full_refusal(runner: &Runner, outcome: Option<&OutcomeView>) -> bool {
    let small = runner.options.settings.disk.capacity_bytes.is_some();
    small && matches!(outcome, Some(OutcomeView::Refused(Refusal::DiskFull)))
}

/// The outcome of an operation, with up to three attempts.
pub fn try_until_ok(runner: &mut Runner, command: &Command) -> Result<Option<OutcomeView>, Failure> {
    let mut outcome = None;
    let mut last = None;
    for _ in 0..3 {
        if !runner.give(command.clone())? {
            return not_recovered(format!("{command:?} is refused")).map(|()| None);
        }
        let started = runner.started;
        let ended = |view: &View| {
            let found = view.operations.iter().find(|operation| Some(operation.id) == started);
            found.filter(|operation: &&OperationView| operation.ended.is_some()).map(|found| found.outcome.clone())
        };
        let deadline = runner.session.now() + runner.scaled(Span::from_millis(1_000));
        while outcome.is_none() && runner.session.now() < deadline {
            let view = runner.wait(Span::from_millis(50))?;
            outcome = ended(&view);
        }
        if matches!(outcome, Some(OutcomeView::Ok { .. })) {
            break;
        }
        last = outcome.take();
    }
    Ok(outcome.or(last))
}

//! What must hold once a story has settled, judged by real requests and by the disks. Killed servers stay dead.

use std::collections::BTreeSet;

use replicarium_engine::check::{Claim, CopyHealth, Oracle as _};
use replicarium_engine::sim::{OperationId, ZoneId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Blocker, CopyCount, Intervention};

use crate::action::{Action, OnFile};
use crate::model::{FileModel, value_of};
use crate::state::{Condition, Disk, Links, Process, ServerState};
use crate::story::{Probe, Story};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Violation {
    BrokenInvariant,
    WrongValue,
    WrongRestore,
    /// No kill, takeover or restore explains a loss.
    UnexplainedLoss,
    /// The ledger reports a loss, although a read returns that write.
    FalseLoss,
    /// The ledger calls a file unavailable, although a read succeeds.
    FalseOutage,
    /// Without the story's last action, the file would have been available.
    MaintenanceCausesOutage,
    TooFewCopies,
    TooManyCopies,
    SameZone,
    WaitsWithoutAdvice,
    LedgerIsSilent,
    AdviceRefused,
    AdviceInVain,
    /// The advice doesn't make the file available.
    NoRecovery,
    /// The advice loses a write that the ledger called intact.
    RecoveryLosesFile,
    SafeIsUnreadable,
    SafeIsLostByOneKill,
    SafeLacksSpareVoter,
    /// A restore doesn't bring back what the ledger has promised.
    RestoreFails,
}

pub type Checked<T = ()> = Result<T, Violation>;

pub fn require(holds: bool, violation: Violation) -> Checked {
    if holds { Ok(()) } else { Err(violation) }
}

pub fn check(story: &Story, file: &FileModel, probe: &Probe) -> Checked {
    check_value(story, file, probe)?;
    if probe.is_available && matches!(&probe.read, Ok(Some(copy)) if file.is_current(copy)) {
        check_copies(story, file)?;
        require(!file.had_free_choice || is_spread(story, file), Violation::SameZone)?;
    }
    check_recovery(story, file, probe)
}

/// A change of the copies or the servers must not make a file unavailable.
pub fn check_maintenance(before: &Story, after: &Story) -> Checked {
    let settled = after.settled();
    for file in &settled.files {
        let probe = settled.probe(file);
        if probe.is_available || !before.settled().probe(file).is_available {
            continue;
        }
        let needs_new_server = after.world.is_restoring() || settled.is_on_no_disk(file);
        let is_abandoned = needs_new_server && !conditions(&settled, file).any(Condition::can_take_copy);
        // No cluster can keep clients away from a server whose fault it can't see.
        let has_gray_failure = conditions(&settled, file).any(Condition::has_gray_failure);
        require(is_abandoned || has_gray_failure || was_being_freed(before, file), Violation::MaintenanceCausesOutage)?;
        check(&settled, file, &probe)?;
    }
    Ok(())
}

/// Whether a fault was holding the file up, and only a restore, a move or a new copy that the change can cancel would have ended that.
fn was_being_freed(story: &Story, file: &FileModel) -> bool {
    if story.world.is_restoring() {
        let mut servers = story.files.iter().flat_map(|one| conditions(story, one));
        return servers.any(|server| {
            server.is_member() && (server.process == Process::DiskFull || server.links == Links::CutOff)
        });
    }
    let is_joining = |server: Condition| server.is_assigned && server.is_usable() && !server.is_member();
    conditions(story, file).any(|server| server.is_member() && server.process == Process::DiskFull)
        && conditions(story, file).any(|server| server.is_surplus() || is_joining(server))
}

pub fn lost_writes(story: &Story, file: &FileModel) -> BTreeSet<OperationId> {
    story.world.lost_writes(file.id).iter().map(|lost| lost.operation).collect()
}

pub fn check_value(story: &Story, file: &FileModel, probe: &Probe) -> Checked {
    require(story.checker.violations().is_empty(), Violation::BrokenInvariant)?;
    require(!story.has_wrong_restore, Violation::WrongRestore)?;
    let lost = lost_writes(story, file);
    require(file.explains(&lost), Violation::UnexplainedLoss)?;
    let verdict = story.world.ledger_reason(file.id).0;
    let Ok(copy) = &probe.read else { return require(verdict != Verdict::Safe, Violation::SafeIsUnreadable) };
    require(verdict != Verdict::Unavailable || keeps_changing_leader(story, file), Violation::FalseOutage)?;
    if let Some(last) = file.acknowledged().filter(|last| lost.contains(&last.operation)) {
        return require(copy.as_ref().is_none_or(|copy| copy.write.operation != last.operation), Violation::FalseLoss);
    }
    let value = copy.as_ref().and_then(|copy| value_of(copy.content.as_ref()));
    require(file.possible().contains(&value), Violation::WrongValue)
}

/// Such a group never settles, and a client's retry can outlast the outage of the moment.
fn keeps_changing_leader(story: &Story, file: &FileModel) -> bool {
    let leader_term = |story: &Story| {
        let status = story.world.group_status(file.group(&story.world))?;
        status.leader.and(Some(status.epoch))
    };
    let moments = std::iter::successors(Some(story.clone()), |story| story.with(Action::Wait(100)));
    moments.take(30).filter_map(|story| leader_term(&story)).collect::<BTreeSet<_>>().len() > 2
}

fn conditions(story: &Story, file: &FileModel) -> impl Iterator<Item = Condition> + Clone + use<> {
    ServerState::all(story, file).into_iter().map(|server| server.condition)
}

fn check_copies(story: &Story, file: &FileModel) -> Checked {
    let servers = ServerState::all(story, file);
    let wanted = file.wanted_copies(&story.world);
    let is_named = |server: &ServerState| Some(server.id) == file.named;
    let copies = servers.iter().filter(|server| server.condition.has_copy()).count();
    let empty = || servers.iter().filter(|server| !server.condition.has_copy());
    // The cluster rightly avoids the server that the user has just taken the copy from.
    let mut allowed = empty().filter(|server| !is_named(server) || server.condition.is_assigned);
    // A server that is not in sync is never copied from, since it may lack a write.
    let is_source = |server: Condition| server.has_copy() && server.is_usable() && server.is_member();
    let has_source = servers.iter().any(|server| is_source(server.condition));
    // A chain takes in one server at a time.
    let is_stuck_joining = |server: &ServerState| server.condition.has_gray_failure() && !server.condition.is_member();
    let is_queued = story.start.protocol == "chain" && servers.iter().any(is_stuck_joining);
    let is_any_free = has_source && !is_queued && allowed.any(|server| server.condition.can_take_copy());
    // The cluster rightly waits for the server that the user asked for.
    let is_awaited =
        |server: &&ServerState| is_named(server) && server.condition.is_assigned && !server.condition.is_usable();
    require(copies + empty().filter(is_awaited).count() >= wanted || !is_any_free, Violation::TooFewCopies)?;
    // A surplus copy stays until its server can be told, and until those that should have the file are in sync.
    let is_blocked = |server: Condition| !server.is_usable() && (server.is_assigned || server.has_copy());
    require(copies <= wanted || servers.iter().any(|server| is_blocked(server.condition)), Violation::TooManyCopies)
}

/// A copy stays where it is, so the zones can only be checked from a state in which they were right.
pub fn has_free_choice(story: &Story, file: &FileModel) -> bool {
    let is_certain = |server: Condition| server.is_usable() || server.process == Process::Killed;
    conditions(story, file).all(is_certain) && is_complete(story, file) && is_spread(story, file)
}

fn is_spread(story: &Story, file: &FileModel) -> bool {
    let servers = ServerState::all(story, file);
    let usable = servers.iter().filter(|server| server.condition.can_take_copy());
    let holders = usable.clone().filter(|server| server.condition.disk == Disk::Current);
    let all_zones: BTreeSet<ZoneId> = usable.map(|server| server.zone).collect();
    let used_zones: BTreeSet<ZoneId> = holders.clone().map(|server| server.zone).collect();
    used_zones.len() == holders.count().min(all_zones.len())
}

/// Whether the file has its copies, and none is on a server that is leaving.
fn is_complete(story: &Story, file: &FileModel) -> bool {
    let servers = conditions(story, file);
    let wanted = match file.copies {
        CopyCount::Exactly(count) => count.into(),
        CopyCount::EveryServer => {
            servers.clone().filter(|one| one.process != Process::Killed && one.is_staying).count()
        }
    };
    let holders = servers.filter(|server| server.has_copy() || (file.is_excused() && server.disk != Disk::Empty));
    let is_surplus_left = holders.clone().filter(|server| server.is_usable()).count() > wanted;
    holders.count() >= wanted && !is_surplus_left
}

/// The write that no disk has, and that only an unread message may still bring back.
fn write_in_transit(story: &Story, file: &FileModel) -> Option<OperationId> {
    let (verdict, reason) = story.world.ledger_reason(file.id);
    let is_in_transit = reason.claims().any(|claim| matches!(claim, Claim::InTransit(_)));
    // A row that reports an earlier loss says nothing of messages, and promises nothing.
    let has_copy = story.world.ledger_row(file.id).copies.iter().any(|(_, health)| *health == CopyHealth::Fresh);
    let is_shown_as_lost = verdict == Verdict::LostAcknowledged && !has_copy;
    file.acknowledged().filter(|_| is_in_transit || is_shown_as_lost).map(|last| last.operation)
}

/// Follows the product's advice for a file until there is none. Returns whether there was any.
pub fn follow_advice(story: &mut Story, name: &str) -> Checked<bool> {
    let id = story.file(name).id;
    let mut followed = Vec::new();
    while let Some(advice) = story.world.advice(id) {
        let is_told = story.world.ledger_row(id).reason.contains(&advice.to_string());
        let is_gone = story.is_on_no_disk(story.file(name)) || story.file(name).possible().contains(&None);
        require(is_told || (is_gone && advice.blocker == Blocker::MissingCopy), Violation::LedgerIsSilent)?;
        // Each missing copy may need a server of its own.
        let wanted = story.file(name).wanted_copies(&story.world);
        let limit = if advice.intervention == Intervention::AddServer { wanted } else { 1 };
        let command = advice.command();
        require(followed.iter().filter(|earlier| **earlier == command).count() < limit, Violation::AdviceInVain)?;
        // A file whose last write is lost has no intact one.
        let is_intact = |file: &&FileModel| {
            file.acknowledged().is_none_or(|last| !lost_writes(story, file).contains(&last.operation))
        };
        // Nobody can take back a write that a restore has sent, but the ledger must warn of it.
        let is_promised = |file: &&FileModel| !story.world.ledger_row(file.id).reason.contains("unfinished restore");
        let intact: Vec<FileModel> = story.files.iter().filter(is_intact).filter(is_promised).cloned().collect();
        let all_lost = |story: &Story| intact.iter().flat_map(|file| lost_writes(story, file)).collect();
        let mut lost_before: BTreeSet<OperationId> = all_lost(story);
        lost_before.extend(story.files.iter().filter_map(|file| write_in_transit(story, file)));
        if story.start.is_traced {
            println!("advice: {advice}");
        }
        require(story.apply(command.clone()), Violation::AdviceRefused)?;
        followed.push(command);
        story.settle();
        require(lost_before.is_superset(&all_lost(story)), Violation::RecoveryLosesFile)?;
    }
    Ok(!followed.is_empty())
}

fn check_recovery(before: &Story, file: &FileModel, probe: &Probe) -> Checked {
    let name = file.name;
    let mut story = before.clone();
    let mut has_changed = follow_advice(&mut story, name)?;
    // A file that its leader has lost has no copies to complete until it is written again.
    let is_left_behind =
        || file.is_excused() && !is_complete(&story, story.file(name)) && matches!(story.read(file), Ok(None));
    if story.is_on_no_disk(file) || is_left_behind() {
        story = story.with(Action::File(OnFile::Write, name)).ok_or(Violation::NoRecovery)?.settled();
        require(!story.is_on_no_disk(file), Violation::NoRecovery)?;
        follow_advice(&mut story, name)?;
        has_changed = true;
    }
    let probe = if has_changed { story.probe(story.file(name)) } else { probe.clone() };
    require(probe.is_available, Violation::NoRecovery)?;
    check_value(&story, story.file(name), &probe)?;
    // Another file's advice may be what a leaving server waits for.
    if story.world.servers().any(|server| !story.world.is_staying(server)) {
        for other in before.files.iter().chain(&before.files) {
            follow_advice(&mut story, other.name)?;
        }
    }
    let has_none_leaving = story.world.servers().all(|server| story.world.is_staying(server));
    require(has_none_leaving && is_complete(&story, story.file(name)), Violation::WaitsWithoutAdvice)
}

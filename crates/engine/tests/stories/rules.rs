//! What must hold once a story has settled, judged by real requests and by the disks. Killed servers stay dead.

use std::collections::BTreeSet;

use replicarium_engine::sim::ZoneId;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{CopyCount, Intervention};

use crate::action::Action;
use crate::state::{Condition, Disk, Process, ServerState};
use crate::story::{Probe, Story};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Violation {
    WrongValue,
    /// The ledger reports a loss, although a disk has the file.
    FalseLoss,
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
    /// The advice loses a file that a disk had.
    RecoveryLosesFile,
}

pub fn check(story: &Story, probe: Probe) -> Result<(), Violation> {
    check_value(story, probe)?;
    if probe.is_available() {
        check_copies(story, probe)?;
        check_zones(story)?;
    }
    check_advice(story, probe)
}

/// Whether the user has left a restore without any server to write to.
pub fn is_restore_abandoned(story: &Story) -> bool {
    let is_usable = |server: &ServerState| is_reachable(server.condition) && server.condition.is_staying;
    story.world.is_restoring() && !ServerState::all(story).iter().any(is_usable)
}

fn require(holds: bool, violation: Violation) -> Result<(), Violation> {
    if holds { Ok(()) } else { Err(violation) }
}

fn check_value(story: &Story, probe: Probe) -> Result<(), Violation> {
    if story.is_lost() {
        if !story.is_on_disk() {
            return Ok(());
        }
        // The ledger remembers a loss after later writes, and a restore discards writes on purpose.
        require(story.was_destroyed || story.has_restored, Violation::FalseLoss)?;
    }
    require(probe.read.ok().is_none_or(|value| story.possible.contains(&value)), Violation::WrongValue)
}

fn is_reachable(server: Condition) -> bool {
    server.process == Process::Running && !server.is_cut_off
}

/// A server that is only away keeps its place, so its copy counts even if it has missed a write.
fn has_copy(server: Condition) -> bool {
    server.disk == Disk::Current || (server.disk == Disk::Outdated && !is_reachable(server))
}

fn check_copies(story: &Story, probe: Probe) -> Result<(), Violation> {
    if !matches!(probe.read, Ok(Some(_))) || !story.is_on_disk() {
        return Ok(());
    }
    let servers = || story.settled_servers.iter().map(|server| server.condition);
    let copies = servers().filter(|server| has_copy(*server)).count();
    // The cluster rightly avoids the server that the user has just taken the copy from.
    let allowed =
        story.settled_servers.iter().filter(|server| Some(server.id) != story.named || server.condition.is_assigned);
    let is_any_free = allowed
        .map(|server| server.condition)
        .any(|server| is_reachable(server) && server.is_staying && !has_copy(server));
    // The cluster rightly waits for the server that the user asked for.
    let is_awaited = |server: &ServerState| {
        Some(server.id) == story.named && server.condition.is_assigned && server.condition.is_cut_off
    };
    let awaited =
        story.settled_servers.iter().filter(|server| is_awaited(server) && !has_copy(server.condition)).count();
    require(copies + awaited >= story.wanted_copies() || !is_any_free, Violation::TooFewCopies)?;
    require(copies <= story.wanted_copies() || !servers().all(is_reachable), Violation::TooManyCopies)
}

/// A copy stays where it is, so the zones are only checked if every running server could always take one.
fn check_zones(story: &Story) -> Result<(), Violation> {
    let usable =
        story.settled_servers.iter().filter(|server| is_reachable(server.condition) && server.condition.is_staying);
    let holders = usable.clone().filter(|server| server.condition.disk == Disk::Current);
    let all_zones: BTreeSet<ZoneId> = usable.map(|server| server.zone).collect();
    let used_zones: BTreeSet<ZoneId> = holders.clone().map(|server| server.zone).collect();
    require(!story.had_free_choice || used_zones.len() == holders.count().min(all_zones.len()), Violation::SameZone)
}

/// Whether the file has its copies, and no server is still leaving.
fn is_complete(story: &Story) -> bool {
    let servers = || story.settled_servers.iter().map(|server| server.condition);
    let wanted = match story.copies {
        CopyCount::Exactly(count) => count.into(),
        CopyCount::EveryServer => servers().filter(|server| server.process != Process::Killed).count(),
    };
    let holders = || servers().filter(|server| has_copy(*server) || (story.is_lost() && server.disk != Disk::Empty));
    let is_surplus_left = holders().filter(|server| is_reachable(*server)).count() > wanted;
    servers().all(|server| server.is_staying) && holders().count() >= wanted && !is_surplus_left
}

/// Follows the product's advice until there is none.
fn check_advice(before: &Story, mut probe: Probe) -> Result<(), Violation> {
    let mut story = before.clone();
    let mut followed = Vec::new();
    while let Some(advice) = story.world.advice(story.file()) {
        let row = story.world.ledger_row(story.file());
        let is_told = row.reason.contains(&advice.to_string());
        require(is_told || story.is_lost() || row.verdict == Verdict::Deleted, Violation::LedgerIsSilent)?;
        // Each missing copy may need a server of its own.
        let limit = if advice.intervention == Intervention::AddServer { story.wanted_copies() } else { 1 };
        let command = advice.command();
        require(followed.iter().filter(|earlier| **earlier == command).count() < limit, Violation::AdviceInVain)?;
        require(story.world.apply(command.clone()).is_ok(), Violation::AdviceRefused)?;
        followed.push(command);
        story = story.settled();
    }
    let is_on_no_disk = |story: &Story| story.world.servers().all(|server| story.copy_on(server).is_none());
    let is_gone = is_on_no_disk(&story);
    if is_gone {
        story = story.with(Action::Write).ok_or(Violation::NoRecovery)?.settled();
    }
    if is_gone || !followed.is_empty() {
        probe = story.probe();
    }
    require(probe.is_available(), Violation::NoRecovery)?;
    require(before.is_lost() || !story.is_lost() || story.has_restored, Violation::RecoveryLosesFile)?;
    check_value(&story, probe)?;
    if is_gone && !is_on_no_disk(&story) {
        return check_advice(&story, probe);
    }
    require(is_complete(&story), Violation::WaitsWithoutAdvice)
}

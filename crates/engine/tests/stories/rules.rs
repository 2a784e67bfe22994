//! What must hold once a story has settled, judged by real requests and by the disks. Killed servers stay dead.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::world::Command;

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
    /// The manual's steps don't make the file available.
    NoRecovery,
    /// The manual's steps lose a file that a disk had.
    RecoveryLosesFile,
}

pub fn check(story: &Story, probe: Probe) -> Result<(), Violation> {
    check_value(story, probe)?;
    if probe.is_available() { check_copies(story, probe) } else { check_recovery(story) }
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
fn check_copies(story: &Story, probe: Probe) -> Result<(), Violation> {
    if !matches!(probe.read, Ok(Some(_))) || !story.is_on_disk() {
        return Ok(());
    }
    let servers = || story.settled_servers.iter().map(|server| server.condition);
    let has_copy =
        |server: &Condition| server.disk == Disk::Current || (server.disk == Disk::Outdated && !is_reachable(*server));
    let copies = servers().filter(has_copy).count();
    let is_any_free = servers().any(|server| is_reachable(server) && server.is_staying && !has_copy(&server));
    // The cluster rightly waits for the server that the user asked for.
    let is_awaited = |server: &ServerState| {
        Some(server.id) == story.named && server.condition.is_assigned && server.condition.is_cut_off
    };
    let awaited =
        story.settled_servers.iter().filter(|server| is_awaited(server) && !has_copy(&server.condition)).count();
    require(copies + awaited >= story.wanted_copies() || !is_any_free, Violation::TooFewCopies)?;
    require(copies <= story.wanted_copies() || !servers().all(is_reachable), Violation::TooManyCopies)
}

/// Follows "If a file stays unavailable" in `docs/copies.md`, and takes each step only once.
fn check_recovery(before: &Story) -> Result<(), Violation> {
    let mut story = with_servers_back(before);
    let mut probe = story.probe();
    if !probe.can_write {
        promote_newest_copy(&mut story)?;
        story = story.settled();
        probe = story.probe();
    }
    if !probe.is_available() && story.world.servers().all(|server| story.copy_on(server).is_none()) {
        story = story.with(Action::Write).ok_or(Violation::NoRecovery)?.settled();
        probe = story.probe();
    }
    require(probe.is_available(), Violation::NoRecovery)?;
    require(before.is_lost() || !story.is_lost() || story.has_restored, Violation::RecoveryLosesFile)?;
    check(&story, probe)
}

fn with_servers_back(story: &Story) -> Story {
    let servers = &story.settled_servers;
    let mut actions = vec![Action::Heal];
    let crashed = servers.iter().filter(|server| server.condition.process == Process::Crashed);
    actions.extend(crashed.map(|server| Action::Restart(server.id)));
    let is_gone = |server: &ServerState| server.condition.process == Process::Killed || !server.condition.is_staying;
    if servers.iter().all(is_gone) {
        actions.push(Action::Add);
    }
    actions.into_iter().fold(story.clone(), |story, action| story.with(action).unwrap_or(story)).settled()
}

fn promote_newest_copy(story: &mut Story) -> Result<(), Violation> {
    let holders = story.world.servers().filter(|server| story.copy_on(*server).is_some());
    let newest = holders.max_by_key(|server| story.world.last_on_disk(*server, story.group()));
    let server = newest.ok_or(Violation::NoRecovery)?;
    let is_elected = story.world.elects_leader(story.group());
    let command = if is_elected { Command::ForceConfiguration { server } } else { Command::Promote { server } };
    require(story.world.apply(command).is_ok(), Violation::NoRecovery)
}

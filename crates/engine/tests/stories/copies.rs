//! The further rules for a file whose number of copies can change.

use std::collections::BTreeSet;

use replicarium_engine::sim::ZoneId;
use replicarium_engine::world::CopyCount;

use crate::exemptions::{self, Exemption};
use crate::model::FileModel;
use crate::rules::{self, Checked, Violation, require};
use crate::state::{Condition, Disk, Process, ServerState};
use crate::story::Story;

pub fn check(story: &Story, file: &FileModel) -> Checked {
    check_copies(story, file)?;
    require(
        is_spread(story, file) || Exemption::LimitedChoiceOfZones.applies_if(!file.had_free_choice),
        Violation::SameZone,
    )
}

/// A change of the copies or the servers must not make a file unavailable.
pub fn check_maintenance(before: &Story, after: &Story) -> Checked {
    if !after.files.iter().any(FileModel::is_adjustable) {
        return Ok(());
    }
    let settled = after.settled();
    for file in &settled.files {
        let probe = settled.probe(file);
        if probe.is_available || !before.settled().probe(file).is_available {
            continue;
        }
        let needs_new_server = after.world.is_restoring() || settled.is_on_no_disk(file);
        let is_abandoned = needs_new_server && !conditions(&settled, file).any(Condition::can_take_copy);
        let is_exempt = Exemption::NoServerLeft.applies_if(is_abandoned)
            || exemptions::is_gray_outage(&settled, file)
            || (!before.is_settled() && exemptions::has_cancelled_rescue(&before.settled(), &settled, file));
        require(is_exempt, Violation::MaintenanceCausesOutage)?;
        rules::check(&settled, file, &probe)?;
    }
    Ok(())
}

/// A chain takes in one server at a time, so a new one with a gray failure holds up the others.
fn is_queued(story: &Story, file: &FileModel, copies: usize) -> bool {
    let mut stuck = exemptions::gray_servers(story, file);
    stuck.retain(|server| !server.condition.is_member());
    let after_repair = || conditions(&exemptions::repaired(story, &stuck), file).filter(|one| one.has_copy()).count();
    Exemption::QueuedInChain.applies_if(story.start.protocol == "chain" && !stuck.is_empty() && after_repair() > copies)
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
    let is_any_free = has_source && allowed.any(|server| server.condition.can_take_copy());
    // The cluster rightly waits for the server that the user asked for.
    let is_awaited =
        |server: &&ServerState| is_named(server) && server.condition.is_assigned && !server.condition.is_usable();
    require(
        copies + empty().filter(is_awaited).count() >= wanted || !is_any_free || is_queued(story, file, copies),
        Violation::TooFewCopies,
    )?;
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
pub fn is_complete(story: &Story, file: &FileModel) -> bool {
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

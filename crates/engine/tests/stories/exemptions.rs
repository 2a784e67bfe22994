//! The cases in which a rule gives way. Each shows its cause on a clone or on the disks, and is counted.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::ledger::Verdict;

use crate::action::{Action, OnServer};
use crate::model::FileModel;
use crate::state::{Disk, Links, Process, ServerState};
use crate::story::Story;
use crate::{rules, website};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exemption {
    NoServerLeft,
    GrayFailure,
    CancelledRescue,
    EndlessElections,
    QueuedInChain,
    LimitedChoiceOfZones,
    StaleRead,
    LostOverlap,
    WriteInTransit,
    LateRestore,
    RewriteAfterLoss,
    ReleasedCopy,
    LastInstance,
}

thread_local! {
    static USES: RefCell<BTreeMap<Exemption, usize>> = RefCell::default();
}

impl Exemption {
    /// Call it only once the rule has failed, so that the count means something.
    pub fn applies_if(self, has_cause: bool) -> bool {
        if has_cause {
            USES.with_borrow_mut(|uses| *uses.entry(self).or_default() += 1);
        }
        has_cause
    }

    pub fn take_uses() -> BTreeMap<Self, usize> {
        USES.take()
    }
}

/// The story after a repair of these servers' disks and links. The other servers that were cut off stay so.
pub fn repaired(story: &Story, servers: &[ServerState]) -> Story {
    let mut actions: Vec<Action> =
        servers.iter().map(|server| Action::Server(OnServer::RepairDisk, server.id)).collect();
    if servers.iter().any(|server| server.condition.links != Links::Whole) {
        let others = story.cut_off.iter().filter(|id| servers.iter().all(|server| server.id != **id));
        actions.push(Action::Heal);
        actions.extend(others.map(|id| Action::Server(OnServer::CutOff, *id)));
    }
    with_accepted(story, actions).settled()
}

/// Like [`repaired`], and these servers run again.
fn restarted(story: &Story, servers: &[ServerState]) -> Story {
    let start = |server: &ServerState| [OnServer::Restart, OnServer::Resume].map(|one| Action::Server(one, server.id));
    repaired(&with_accepted(story, servers.iter().flat_map(start)), servers)
}

fn with_accepted(story: &Story, actions: impl IntoIterator<Item = Action>) -> Story {
    actions.into_iter().fold(story.clone(), |story, action| story.with(action).unwrap_or(story))
}

pub fn gray_servers(story: &Story, file: &FileModel) -> Vec<ServerState> {
    ServerState::all(story, file).into_iter().filter(|server| server.condition.has_gray_failure()).collect()
}

fn cause_outage(story: &Story, file: &FileModel, servers: &[ServerState]) -> bool {
    !servers.is_empty() && repaired(story, servers).probe(file).is_available
}

/// No cluster can keep clients away from a server whose fault it can't see.
pub fn is_gray_outage(story: &Story, file: &FileModel) -> bool {
    Exemption::GrayFailure.applies_if(cause_outage(story, file, &gray_servers(story, file)))
}

/// Whether a read may miss an acknowledged write. A faulty holder of the file must always explain that.
pub fn may_miss_writes(story: &Story, file: &FileModel) -> bool {
    if file.may_read_stale(&story.world) {
        Exemption::StaleRead.applies_if(holders_cause_stale_read(story, file))
    } else {
        Exemption::LostOverlap.applies_if(has_lost_overlap(story, file) && holders_cause_stale_read(story, file))
    }
}

/// Whether a read is fresh once the file's faulty holders are repaired, and the ledger knows that.
fn holders_cause_stale_read(story: &Story, file: &FileModel) -> bool {
    let mut holders = ServerState::all(story, file);
    holders.retain(|server| server.condition.is_faulty_holder());
    if holders.is_empty() {
        return false;
    }
    let story = restarted(story, &holders);
    let file = story.file(file.name);
    story.world.ledger_reason(file.id).0 != Verdict::Unavailable
        && story.read(file).is_ok_and(|copy| file.is_fresh(&story.world, copy.as_ref()))
}

/// A lost disk or a change of the ring can leave a whole read quorum without the write, although R + W > N. The ledger
/// must then call the file unavailable. Shards get no such exemption.
fn has_lost_overlap(story: &Story, file: &FileModel) -> bool {
    let description = story.world.description(file.group(&story.world));
    let replaces_replica =
        |action: &Action| matches!(action, Action::Add | Action::Server(OnServer::Kill | OnServer::Remove, _));
    let lacks_write = |server: &ServerState| server.condition.is_assigned && server.condition.disk != Disk::Current;
    let lacking = ServerState::all(story, file).into_iter().filter(lacks_write).count();
    description.shards_needed().is_none()
        && description.quorums().is_some_and(|quorums| lacking >= quorums.read)
        && story.actions.iter().any(replaces_replica)
        && story.world.ledger_reason(file.id).0 == Verdict::Unavailable
}

/// Whether these leaving servers stay only because no other instance of their service is usable.
pub fn have_last_instances(story: &Story, leaving: &[ServerId]) -> bool {
    let is_needed = |server: &ServerId| has_last_listed_instance(story, *server);
    Exemption::LastInstance.applies_if(leaving.iter().all(is_needed) || wait_for_website(story, leaving))
}

fn has_last_listed_instance(story: &Story, id: ServerId) -> bool {
    story.files.iter().filter(|file| file.is_service()).any(|service| {
        let mut instances = ServerState::all(story, service);
        instances.retain(|server| server.condition.is_assigned);
        instances.iter().any(|server| server.id == id) && !instances.iter().any(|one| one.condition.can_take_copy())
    })
}

/// Whether the website runs only on leaving servers, and these go once its own servers are back.
fn wait_for_website(story: &Story, leaving: &[ServerId]) -> bool {
    let Some(website) = website::describe(story) else { return false };
    let mut hosts = ServerState::all(story, &story.files[0]);
    hosts.retain(|server| website.servers.contains(&server.id));
    website.active.iter().any(|server| leaving.contains(server))
        && !hosts.iter().any(|server| server.condition.is_usable())
        && rules::leaving_servers(&restarted(story, &hosts)).is_empty()
}

/// Whether a faulty member holds a file up, and would have lost its role without the last change.
pub fn has_cancelled_rescue(unchanged: &Story, changed: &Story, file: &FileModel) -> bool {
    let otherwise = ServerState::all(unchanged, file);
    let mut faulty = ServerState::all(changed, file);
    faulty.retain(|server| server.condition.process == Process::DiskFull || server.condition.links == Links::CutOff);
    let roles = |servers: &[ServerState]| -> Vec<_> {
        servers
            .iter()
            .filter(|server| server.condition.is_member())
            .map(|server| (server.id, server.condition.role))
            .collect()
    };
    let is_cancelled = roles(&otherwise) != roles(&ServerState::all(changed, file));
    Exemption::CancelledRescue.applies_if(is_cancelled && cause_outage(changed, file, &faulty))
}

/// A single cut link can make Raft's voters depose each other for good. A client's retry then outlasts each outage.
pub fn has_endless_elections(story: &Story, file: &FileModel) -> bool {
    let ends_with_repair = || !keeps_changing_leader(&repaired(story, &gray_servers(story, file)), file);
    Exemption::EndlessElections.applies_if(keeps_changing_leader(story, file) && ends_with_repair())
}

fn keeps_changing_leader(story: &Story, file: &FileModel) -> bool {
    let leader_term = |story: &Story| {
        let status = story.world.group_status(file.group(&story.world))?;
        status.leader.and(Some(status.epoch))
    };
    let moments = std::iter::successors(Some(story.clone()), |story| story.with(Action::Wait(100)));
    moments.take(30).filter_map(|story| leader_term(&story)).collect::<BTreeSet<_>>().len() > 2
}

//! When two stories count as equivalent: they differ only in the names of servers and zones, in timers and in version
//! numbers.

use std::collections::BTreeMap;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::GroupPlacement;
use replicarium_engine::sim::{ClientId, NodeId, ServerId, ZoneId};
use replicarium_engine::world::{CopyCount, MAIN_GROUP, ServerStatus};

use crate::action::Action;
use crate::story::{Story, value_of};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Disk {
    Empty,
    Outdated,
    Current,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Process {
    Running,
    Crashed,
    Killed,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Outsider,
    Joining,
    Member,
    Leader,
}

/// A server without its name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Condition {
    pub process: Process,
    pub disk: Disk,
    pub is_cut_off: bool,
    pub is_staying: bool,
    pub is_assigned: bool,
    role: Role,
    role_in_cluster: Role,
}

#[derive(Clone, Copy)]
pub struct ServerState {
    pub id: ServerId,
    pub zone: ZoneId,
    pub condition: Condition,
}

impl ServerState {
    pub fn all(story: &Story) -> Vec<Self> {
        let world = &story.world;
        let role = |group, id| match world.group_status(group) {
            Some(status) if status.leader == Some(id) => Role::Leader,
            Some(status) if status.members.contains(&id) => Role::Member,
            Some(status) if status.joining.contains(&id) => Role::Joining,
            _ => Role::Outsider,
        };
        let Some(GroupPlacement::Adjustable(assigned)) = world.group_spec(story.group()).map(|spec| &spec.placement)
        else {
            panic!("the file is adjustable");
        };
        let condition = |id, status| Condition {
            process: match status {
                ServerStatus::Crashed => Process::Crashed,
                ServerStatus::Killed => Process::Killed,
                _ => Process::Running,
            },
            disk: match story.copy_on(id) {
                None => Disk::Empty,
                Some(copy) if story.possible.contains(&value_of(copy)) => Disk::Current,
                Some(_) => Disk::Outdated,
            },
            is_cut_off: world.is_cut(id.into(), NodeId::Client(ClientId(1))),
            is_staying: world.is_staying(id),
            is_assigned: assigned.contains(&id),
            role: role(story.group(), id),
            role_in_cluster: role(MAIN_GROUP, id),
        };
        let servers = world.view().servers.into_iter();
        servers
            .map(|server| Self { id: server.id, zone: server.zone, condition: condition(server.id, server.status) })
            .collect()
    }
}

/// What has become of a server since the cluster last settled.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Transition {
    before: Option<Condition>,
    now: Option<Condition>,
    has_restarted: bool,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct State {
    zones: Vec<Vec<Transition>>,
    /// The actions under way that no server shows yet, or none if the cluster has settled.
    requests: Option<Vec<Action>>,
    /// None for every server.
    copies: Option<usize>,
    quorum: Option<usize>,
    may_be_deleted: bool,
    is_backed_up: bool,
    is_lost: bool,
}

impl State {
    pub fn of(story: &Story) -> Self {
        let mut zones: BTreeMap<ZoneId, BTreeMap<ServerId, Transition>> = BTreeMap::new();
        for server in &story.settled_servers {
            zones.entry(server.zone).or_default().entry(server.id).or_default().before = Some(server.condition);
        }
        for server in ServerState::all(story) {
            let transition = zones.entry(server.zone).or_default().entry(server.id).or_default();
            transition.now = Some(server.condition);
            transition.has_restarted = story.recent.contains(&Action::Restart(server.id));
        }
        let is_request =
            |action: &Action| matches!(action, Action::Write | Action::Delete | Action::BackUp | Action::Restore);
        Self {
            zones: sorted(zones.into_values().map(|servers| sorted(servers.into_values()))),
            requests: (!story.is_settled()).then(|| story.recent.iter().copied().filter(is_request).collect()),
            copies: (story.copies != CopyCount::EveryServer).then(|| story.wanted_copies()),
            quorum: story.world.group_status(story.group()).and_then(|status| status.quorum),
            may_be_deleted: story.possible.contains(&None),
            is_backed_up: story.possible.is_subset(&story.backed_up),
            is_lost: story.is_lost(),
        }
    }
}

fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort();
    items
}

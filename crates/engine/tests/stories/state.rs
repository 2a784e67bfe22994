//! When two stories count as equivalent: they differ only in the names of servers and zones, in timers and in version
//! numbers.

use std::collections::BTreeMap;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::GroupPlacement;
use replicarium_engine::sim::{ClientId, CoordinatorId, DiskCondition, NodeId, ServerId, ZoneId};
use replicarium_engine::world::{CopyCount, MAIN_GROUP, ServerStatus};

use crate::action::{Action, OnFile, OnServer};
use crate::model::FileModel;
use crate::rules;
use crate::story::Story;
use crate::website::{self, Instance};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Disk {
    Empty,
    Outdated,
    Current,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Process {
    Running,
    DiskFull,
    DiskStalled,
    Paused,
    Crashed,
    Killed,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    Outsider,
    Joining,
    Member,
    Leader,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Links {
    Whole,
    PartlyCut,
    CutOff,
}

/// A server without its name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Condition {
    pub process: Process,
    pub disk: Disk,
    pub links: Links,
    pub is_staying: bool,
    pub is_assigned: bool,
    pub role: Role,
    role_in_cluster: Role,
    instance: Instance,
}

impl Condition {
    pub fn is_usable(self) -> bool {
        self.process == Process::Running && self.links == Links::Whole
    }

    /// Whether it has a fault that its heartbeats don't reveal, and a part in the file.
    pub fn has_gray_failure(self) -> bool {
        let is_gray = self.process == Process::DiskStalled
            || (matches!(self.process, Process::Running | Process::DiskFull) && self.links == Links::PartlyCut);
        is_gray && self.role != Role::Outsider
    }

    /// Whether it has the file or should have it, and a fault that can be repaired.
    pub fn is_faulty_holder(self) -> bool {
        (self.is_assigned || self.disk != Disk::Empty) && !self.is_usable() && self.process != Process::Killed
    }

    pub fn is_member(self) -> bool {
        matches!(self.role, Role::Leader | Role::Member)
    }

    pub fn can_take_copy(self) -> bool {
        self.is_usable() && self.is_staying
    }

    /// A server that is only away keeps its place, so its copy counts even if it has missed a write.
    pub fn has_copy(self) -> bool {
        self.disk == Disk::Current || (self.disk == Disk::Outdated && !self.is_usable())
    }
}

#[derive(Clone, Copy)]
pub struct ServerState {
    pub id: ServerId,
    pub zone: ZoneId,
    pub condition: Condition,
}

impl ServerState {
    pub fn all(story: &Story, file: &FileModel) -> Vec<Self> {
        let world = &story.world;
        let group = file.group(world);
        let others = [NodeId::Client(ClientId(1)), NodeId::Coordinator(CoordinatorId(1))];
        let is_cut = |id: ServerId| others.iter().any(|other| world.is_cut(id.into(), *other));
        let cut_peers = |id: ServerId| world.servers().filter(move |other| world.is_cut(id.into(), (*other).into()));
        let is_isolated = |id: ServerId| story.cut_off.contains(&id);
        // A link to a server that is cut off is that server's trouble.
        let links = |id| match id {
            _ if is_isolated(id) => Links::CutOff,
            _ if is_cut(id) || !cut_peers(id).all(is_isolated) => Links::PartlyCut,
            _ => Links::Whole,
        };
        let role = |group, id| match world.group_status(group) {
            Some(status) if status.leader == Some(id) => Role::Leader,
            Some(status) if status.members.contains(&id) => Role::Member,
            Some(status) if status.joining.contains(&id) => Role::Joining,
            _ => Role::Outsider,
        };
        let assigned = match world.group_spec(group).map(|spec| &spec.placement) {
            Some(GroupPlacement::Adjustable(servers) | GroupPlacement::Fixed(servers)) => servers,
            _ => world.placed_members(group),
        };
        let website = website::describe(story);
        let condition = |id, status, disk: DiskCondition| Condition {
            process: match status {
                ServerStatus::Crashed => Process::Crashed,
                ServerStatus::Killed => Process::Killed,
                ServerStatus::Up if disk == DiskCondition::default() => Process::Running,
                ServerStatus::Up if disk.full => Process::DiskFull,
                ServerStatus::Up => Process::DiskStalled,
                ServerStatus::Paused => Process::Paused,
            },
            disk: match file.copy_on(world, id) {
                None => Disk::Empty,
                Some(copy) if file.is_current(copy) => Disk::Current,
                Some(_) => Disk::Outdated,
            },
            links: links(id),
            is_staying: world.is_staying(id),
            is_assigned: assigned.contains(&id),
            role: role(group, id),
            role_in_cluster: role(MAIN_GROUP, id),
            instance: website::instance_on(website.as_ref(), id),
        };
        let servers = world.view().servers.into_iter();
        servers
            .map(|server| Self {
                id: server.id,
                zone: server.zone,
                condition: condition(server.id, server.status, server.disk),
            })
            .collect()
    }
}

/// What has become of a server since the cluster last settled.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
struct Transition {
    before: Option<Condition>,
    now: Option<Condition>,
    has_restarted: bool,
    is_promoted: bool,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub struct State {
    zones: Vec<Vec<Transition>>,
    /// The actions under way that no server shows yet, or none if the cluster has settled.
    requests: Option<Vec<Action>>,
    /// None for every server.
    copies: Option<usize>,
    quorum: Option<usize>,
    /// The website's number of instances, and whether they share the load.
    website: Option<(Option<u8>, bool)>,
    may_be_deleted: bool,
    is_backed_up: bool,
    is_lost: bool,
    /// These keep a story that a rule exempts from displacing one that it doesn't, and a right one a wrong one.
    is_excused: bool,
    had_free_choice: bool,
    is_faulty: bool,
    /// This tells apart the elections that wait for different servers.
    advice: Option<String>,
}

impl State {
    pub fn from_story(story: &Story) -> Self {
        let mut zones: BTreeMap<ZoneId, BTreeMap<ServerId, Transition>> = BTreeMap::new();
        for server in &story.settled_servers {
            zones.entry(server.zone).or_default().entry(server.id).or_default().before = Some(server.condition);
        }
        let file = &story.files[0];
        let lost = rules::lost_writes(story, file);
        for server in ServerState::all(story, file) {
            let transition = zones.entry(server.zone).or_default().entry(server.id).or_default();
            transition.now = Some(server.condition);
            transition.has_restarted = story.recent().contains(&Action::Server(OnServer::Restart, server.id));
            transition.is_promoted = story.recent().contains(&Action::Server(OnServer::Promote, server.id));
        }
        let is_request = |action: &Action| {
            matches!(action, Action::File(OnFile::Write | OnFile::Delete, _) | Action::BackUp | Action::RestoreAll)
        };
        let advice = story.is_settled().then(|| story.world.advice(file.id)).flatten();
        Self {
            zones: sorted(zones.into_values().map(|servers| sorted(servers.into_values()))),
            requests: (!story.is_settled()).then(|| story.recent().iter().copied().filter(is_request).collect()),
            copies: (file.copies != CopyCount::EveryServer).then(|| file.wanted_copies(&story.world)),
            quorum: story.world.group_status(file.group(&story.world)).and_then(|status| status.quorum),
            website: website::describe(story).map(|website| (website.wanted, website.shares_load)),
            may_be_deleted: file.possible().contains(&None),
            is_backed_up: file.possible().is_subset(&file.backed_up),
            is_lost: !lost.is_empty(),
            is_excused: file.is_excused(),
            had_free_choice: file.had_free_choice,
            is_faulty: story.has_wrong_restore
                || !story.checker.violations().is_empty()
                || !lost.iter().all(|lost| file.explains(*lost)),
            advice: advice.map(|advice| advice.to_string().replace(char::is_numeric, "")),
        }
    }
}

fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.collect();
    items.sort();
    items
}

//! Why a file waits, and the operator's action that ends the wait.

use core::fmt;

use crate::replication::CopyCount;
use crate::sim::{CoordinatorId, DiskCondition, ServerId};
use crate::world::command::Command;
use crate::world::command::services::ServiceOption;

/// What a file lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Blocker {
    /// No server that clients can reach takes its writes.
    NoLeader,
    /// A write needs this many servers in sync, and there are fewer.
    TooFewInSync(usize),
    /// It has fewer copies than it should have.
    MissingCopy,
    /// This server should give up its copy, but the others are not all in sync.
    SurplusCopy(ServerId),
    /// One of its servers is running, but can't get or store updates.
    BlockedReplica,
    /// Its copies are corrupt, and only a log has it intact.
    OnlyInLog,
    /// A write needs this many of its servers, and reaches fewer.
    NoQuorum(usize),
    /// The servers that a read can reach are too few, or lack some of its acknowledged data.
    Unreadable,
    /// No instance of a service takes calls.
    NoInstance,
    /// A service gets more calls than its active instances can serve.
    Overloaded,
    /// A service depends on its only instance, or on the only copy of its file.
    NoRedundancy,
    /// A service has an active instance, but calls fail.
    FailingCalls,
}

impl Blocker {
    /// Whether requests may fail meanwhile. Otherwise only a change of the copies waits.
    #[must_use]
    pub fn stops_requests(self) -> bool {
        !matches!(self, Self::MissingCopy | Self::SurplusCopy(_) | Self::NoRedundancy)
    }
}

/// What may be lost if a server takes over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TakeoverRisk {
    /// It is in sync, and has every acknowledged write.
    InSync,
    /// It has every acknowledged write, but the cluster can't know that.
    Unconfirmed,
    /// It lacks an acknowledged write.
    Outdated,
}

/// An operator's action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub enum Intervention {
    RestartCoordinator(CoordinatorId),
    RestoreLinks,
    Resume(ServerId),
    Restart(ServerId),
    RepairDisk(ServerId),
    AddServer,
    RemoveKilled(ServerId),
    RaiseCopies(u8),
    Promote(ServerId, TakeoverRisk),
    ForceConfiguration(ServerId, TakeoverRisk),
    /// A server without room gives up its copy, which leaves so many.
    DropCopy(ServerId, u8),
    /// A server without room leaves, since the file's copies can't change.
    RemoveFull(ServerId),
    /// A killed server starts again with an empty disk. Its removal would cost a service an instance for good.
    RestartKilled(ServerId),
    /// Both have an instance of a service, and one is enough.
    RestartEither(ServerId, ServerId),
    RaiseInstances(u8),
    /// A service becomes active–active.
    ShareLoad,
    /// So many calls can wait at each instance of a service.
    RaiseQueue(u16),
    /// Each instance of a service can serve so many calls per second.
    RaiseCapacity(u32),
    /// A service gets so many calls per second.
    LowerTraffic(u32),
    /// A service's load balancer gets a standby on this server.
    AddStandbyBalancer(ServerId),
}

impl Intervention {
    /// What may be lost, as a sentence without its full stop, if this is a takeover.
    #[must_use]
    pub fn takeover_risk(self) -> Option<String> {
        match self {
            Self::Promote(server, risk) | Self::ForceConfiguration(server, risk) => Some(risk.sentence(server)),
            _ => None,
        }
    }
}

/// Why a file makes no progress by itself, and the least risky next step. It is displayed as two or three sentences.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Advice {
    /// The file's name.
    pub file: String,
    /// What it lacks.
    pub blocker: Blocker,
    /// What to do. Further steps may follow.
    pub intervention: Intervention,
    /// Whether no write can get past the blocked replica.
    pub(crate) blocks_writes: bool,
    /// Whether the server to promote has no part in the file's group, so that a promotion for all files would skip it.
    pub(crate) promotes_outsider: bool,
    /// A leader that the coordinator no longer names, but that still takes requests from the clients that know it.
    pub(crate) former_leader: Option<ServerId>,
    /// The name of the tier that a new server has to join.
    pub(crate) tier: Option<String>,
    /// The servers that a service's load balancer has before it gets a standby.
    pub(crate) balancer_servers: Vec<ServerId>,
}

impl Advice {
    pub(crate) fn new(file: &str, blocker: Blocker, intervention: Intervention) -> Self {
        let file = file.to_owned();
        Self {
            file,
            blocker,
            intervention,
            blocks_writes: false,
            promotes_outsider: false,
            former_leader: None,
            tier: None,
            balancer_servers: Vec::new(),
        }
    }

    /// The command that follows the advice.
    #[must_use]
    pub fn command(&self) -> Command {
        match self.intervention {
            Intervention::RestartCoordinator(node) => Command::RestartCoordinator { node },
            Intervention::RestoreLinks => Command::HealAll,
            Intervention::Resume(server) => Command::Resume { server },
            Intervention::Restart(server)
            | Intervention::RestartKilled(server)
            | Intervention::RestartEither(server, _) => Command::Restart { server },
            Intervention::RaiseInstances(instances) => {
                Command::SetInstances { service: self.file.clone(), instances, server: None }
            }
            Intervention::AddStandbyBalancer(server) => {
                self.set_option(ServiceOption::Balancer([&self.balancer_servers[..], &[server]].concat()))
            }
            Intervention::ShareLoad => self.set_option(ServiceOption::active_active()),
            Intervention::RaiseQueue(length) => self.set_option(ServiceOption::Queue(length)),
            Intervention::RaiseCapacity(rate) => self.set_option(ServiceOption::Capacity(Some(rate))),
            Intervention::LowerTraffic(calls_per_second) => {
                Command::SetTraffic { service: self.file.clone(), calls_per_second }
            }
            Intervention::RepairDisk(server) => Command::SetDisk { server, condition: DiskCondition::default() },
            Intervention::AddServer => match self.tier.clone() {
                Some(tier) => Command::AddServerToTier { tier, zone: None },
                None => Command::AddServer { zone: None },
            },
            Intervention::RemoveKilled(server) | Intervention::RemoveFull(server) => Command::RemoveServer { server },
            Intervention::DropCopy(server, left) => {
                Command::SetCopies { file: self.file.clone(), copies: CopyCount::Exactly(left), server: Some(server) }
            }
            Intervention::RaiseCopies(count) => {
                Command::SetCopies { file: self.file.clone(), copies: CopyCount::Exactly(count), server: None }
            }
            Intervention::Promote(server, _) | Intervention::ForceConfiguration(server, _) => {
                Command::TakeOver { file: self.file.clone(), server }
            }
        }
    }

    fn set_option(&self, option: ServiceOption) -> Command {
        Command::SetService { service: self.file.clone(), options: vec![option] }
    }

    /// The action, with the name of the file that gets more copies or another primary.
    pub(crate) fn instruction(&self) -> String {
        let for_one_file = || format!("{} for {} alone, with the command take_over", self.intervention, self.file);
        match self.intervention {
            Intervention::RaiseCopies(count) => format!("Keep {count} copies of {}", self.file),
            Intervention::ForceConfiguration(..) => for_one_file(),
            Intervention::Promote(..) if self.promotes_outsider => for_one_file(),
            other => format!("{other}{}", self.tier_phrase("to")),
        }
    }

    /// Words such as " to the tier db", if a new server has to join one.
    pub(crate) fn tier_phrase(&self, preposition: &str) -> String {
        self.tier.as_ref().map_or_default(|tier| format!(" {preposition} the tier {tier}"))
    }

    /// The action as an imperative, with the tier that a new server has to join.
    #[must_use]
    pub fn imperative(&self) -> String {
        format!("{}{}", self.intervention, self.tier_phrase("to"))
    }

    /// What the file waits for and what the action risks, without the action itself.
    #[must_use]
    pub fn reason(&self) -> String {
        let file = &self.file;
        let need = match self.blocker {
            Blocker::NoLeader if let Some(server) = self.former_leader => {
                format!("Unless their client already uses {server}, writes to {file} wait")
            }
            Blocker::NoLeader | Blocker::NoQuorum(1) => format!("Writes to {file} wait"),
            Blocker::NoQuorum(needed) => format!("Writes to {file} need {needed} servers, and wait"),
            Blocker::Unreadable => format!("Reads of {file} wait"),
            Blocker::TooFewInSync(needed) => format!("Writes to {file} need {needed} servers in sync, and wait"),
            Blocker::MissingCopy => format!("Another copy of {file} waits"),
            Blocker::SurplusCopy(server) => format!("The removal of {file} from {server} waits"),
            Blocker::BlockedReplica if self.blocks_writes => format!("Writes to {file} wait"),
            Blocker::BlockedReplica => format!("The replication of {file} waits"),
            Blocker::OnlyInLog => format!("The repair of {file} waits"),
            Blocker::NoInstance => format!("Calls to {file} wait"),
            Blocker::Overloaded => return format!("{file} has too little capacity."),
            Blocker::FailingCalls => return format!("Calls to {file} fail."),
            Blocker::NoRedundancy => return format!("{file} depends on one server."),
        };
        let awaited = match self.intervention {
            Intervention::RestartCoordinator(_) => "the coordinator".to_owned(),
            Intervention::RestoreLinks => "a server that is cut off".to_owned(),
            Intervention::Resume(server) => format!("{server}, which is paused"),
            Intervention::Restart(server) => format!("{server}, which has crashed"),
            Intervention::RepairDisk(server) => format!("the disk of {server}"),
            Intervention::DropCopy(server, _) | Intervention::RemoveFull(server) => {
                format!("{server}, whose other files leave no room for it")
            }
            Intervention::AddServer => format!("a free server{}", self.tier_phrase("in")),
            Intervention::RemoveKilled(server) | Intervention::RestartKilled(server) => {
                format!("{server}, which was killed")
            }
            Intervention::RestartEither(one, other) => format!("{one} or {other}"),
            Intervention::AddStandbyBalancer(_) => "another load balancer".to_owned(),
            Intervention::RaiseInstances(_) | Intervention::ShareLoad => "another instance".to_owned(),
            Intervention::RaiseQueue(_) | Intervention::RaiseCapacity(_) | Intervention::LowerTraffic(_) => {
                "spare capacity".to_owned()
            }
            Intervention::RaiseCopies(_) => "a new copy, which is made from the log".to_owned(),
            Intervention::Promote(server, risk) | Intervention::ForceConfiguration(server, risk) => {
                format!("an operator. {}", risk.sentence(server))
            }
        };
        format!("{need} for {awaited}.")
    }
}

impl TakeoverRisk {
    fn sentence(self, server: ServerId) -> String {
        match self {
            Self::InSync => format!("{server} is in sync, and can take over"),
            Self::Unconfirmed => format!("{server} has the latest version, but the cluster can't confirm that"),
            Self::Outdated => format!("{server} can take over, but it lacks the latest version"),
        }
    }
}

impl fmt::Display for Advice {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The command `force_configuration` is for all files, and can lose the others.
        let is_forced = matches!(self.intervention, Intervention::ForceConfiguration(..));
        let scope = if is_forced { " for this file alone, with the command take_over" } else { "" };
        write!(formatter, "{} {}{scope}.", self.reason(), self.imperative())
    }
}

/// An imperative, as on a button.
impl fmt::Display for Intervention {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::RestartCoordinator(CoordinatorId(1)) => write!(formatter, "Restart the coordinator"),
            Self::RestartCoordinator(CoordinatorId(node)) => write!(formatter, "Restart coordinator {node}"),
            Self::RestoreLinks => write!(formatter, "Restore the links"),
            Self::Resume(server) => write!(formatter, "Resume {server}"),
            Self::Restart(server) | Self::RestartKilled(server) => write!(formatter, "Restart {server}"),
            Self::RestartEither(one, other) => write!(formatter, "Restart {one} or {other}"),
            Self::RaiseInstances(count) => write!(formatter, "Raise the instances to {count}"),
            Self::ShareLoad => write!(formatter, "Share the load, with the mode active-active"),
            Self::AddStandbyBalancer(server) => write!(formatter, "Add a standby load balancer on {server}"),
            Self::RaiseQueue(length) => write!(formatter, "Raise the queue to {length}"),
            Self::RaiseCapacity(rate) => write!(formatter, "Raise the capacity to {rate} calls per second"),
            Self::LowerTraffic(rate) => write!(formatter, "Lower the traffic to {rate} calls per second"),
            Self::RepairDisk(server) => write!(formatter, "Repair the disk of {server}"),
            Self::AddServer => write!(formatter, "Add a server"),
            Self::DropCopy(server, _) => write!(formatter, "Drop the copy on {server}"),
            Self::RemoveKilled(server) | Self::RemoveFull(server) => write!(formatter, "Remove {server}"),
            Self::RaiseCopies(count) => write!(formatter, "Raise the copies to {count}"),
            Self::Promote(server, _) => write!(formatter, "Promote {server}"),
            Self::ForceConfiguration(server, _) => write!(formatter, "Force a configuration on {server}"),
        }
    }
}

//! One change of a design: what it does to a scenario, to a run's commands or to a running cluster, and its words.

mod backups;
pub(super) mod copies;
pub(super) mod services;
pub(super) mod sites;

use replicarium_engine::client::{ClientSettings, ReadTarget};
use replicarium_engine::replication::{ControlRemedy, CopyCount, OperationOptions, PolicyRemedy, Price, Standbys};
use replicarium_engine::sim::{NodeId, ServerId, ZoneId};
use replicarium_engine::text::{counted, listed, shortened};
use replicarium_engine::world::{Command, Event, EventKind, FileRequest, ReadFrom, ServerStatus, View};
use replicarium_scenario::Scenario;
use replicarium_systems::Safeguard;

pub use self::backups::BackupChange;
pub use self::services::ServiceChange;
pub use self::sites::SiteChange;
use super::offers::SettingValue;
use super::{ack_level, defaults};
use crate::analysis::trouble::Trouble;
use crate::session::Session;

/// More files than this are only counted.
const NAMES_LIMIT: usize = 2;

/// One change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RemedyChange {
    /// Change a rule of the policy.
    Rule(PolicyRemedy),
    /// Send all reads to the primary.
    ReadFromPrimary,
    /// Add copies of some files. The existing ones stay where they are.
    Copies {
        /// The names of the files.
        files: Vec<String>,
        /// How many copies each of them has afterwards.
        copies: u8,
    },
    /// Run the coordinator on three nodes.
    ThreeCoordinators,
    /// Add a server in a new zone.
    OneMoreServer,
    /// Set a protocol setting to another of its offered values.
    Setting(SettingValue),
    /// Raise the clients' timeouts to at least their defaults.
    DefaultTimeouts,
    /// Change a setting of the real database that the scenario names.
    System(Safeguard),
    /// Raise the ack levels of clients and operations to at least this one.
    AckLevel(OperationOptions),
    /// Count the acks of every replica, instead of those of the named standbys.
    AnyStandby,
    /// Change the backups.
    Backup(BackupChange),
    /// Send an idempotency key with every retry.
    IdempotencyKey,
    /// Give the rule of `[policy]` with this name its default again.
    DefaultRule(&'static str),
    /// Change the service with this name.
    ServiceDesign(String, ServiceChange),
    /// Add so many servers to a running cluster.
    AddServers(usize),
    /// Restart, resume or reconnect these servers of a running cluster.
    BringBack(Vec<ServerId>),
    /// Change a tier, a load balancer or the place of the coordinator.
    Site(SiteChange),
}

impl RemedyChange {
    /// The kind of cost, and how many disks or machines it takes.
    pub(super) fn price(&self) -> (Price, u8) {
        match self {
            Self::Rule(remedy) => (remedy.price(), 0),
            Self::ServiceDesign(_, change) => change.price(),
            Self::Site(change) => change.price(),
            Self::ReadFromPrimary => (Price::Load, 0),
            Self::IdempotencyKey | Self::BringBack(_) => (Price::NextToNothing, 0),
            Self::AnyStandby | Self::DefaultRule(_) => (Price::Trust, 0),
            Self::AckLevel(_) => (Price::Waiting, 0),
            Self::Backup(change) => (Price::Disks, u8::from(*change == BackupChange::Second)),
            Self::DefaultTimeouts | Self::System(_) => (Price::Waiting, 1),
            Self::Copies { copies, .. } => (Price::Disks, *copies),
            Self::OneMoreServer | Self::AddServers(_) => (Price::Machines, 1),
            Self::ThreeCoordinators => (Price::Machines, 2),
            Self::Setting(setting) if setting.weakens() => (Price::Machines, u8::MAX),
            Self::Setting(setting) if setting.is_default() => (Price::Refusals, 1),
            // The protocol doesn't recommend these, so their price is unknown.
            Self::Setting(_) => (Price::Machines, 3),
        }
    }

    /// Whether it has anything to do with this trouble. If not, it could only help by shifting the timing.
    pub(super) fn can_help(&self, trouble: Trouble, incidents: &[Event]) -> bool {
        let happened = |is_it: fn(&EventKind) -> bool| incidents.iter().any(|event| is_it(&event.kind));
        match self {
            Self::ThreeCoordinators => happened(|kind| matches!(kind, EventKind::CoordinatorCrashed { .. })),
            Self::Site(SiteChange::Coordinator(_)) => {
                trouble.is_about_availability()
                    && happened(|kind| {
                        matches!(kind, EventKind::CoordinatorCrashed { .. } | EventKind::Partitioned { .. })
                    })
            }
            Self::DefaultTimeouts | Self::AnyStandby => trouble == Trouble::Failed,
            Self::Backup(BackupChange::ArchiveLog) => {
                trouble.is_loss()
                    && happened(|kind| {
                        matches!(kind, EventKind::RestoreStarted { .. } | EventKind::FileRestoreStarted { .. })
                    })
            }
            Self::Backup(_) => trouble.is_loss() || trouble == Trouble::Unavailable,
            Self::ServiceDesign(_, ServiceChange::Queue(_)) => trouble == Trouble::Overloaded,
            Self::IdempotencyKey => matches!(trouble, Trouble::AppliedTwice | Trouble::Inconsistent),
            Self::Rule(PolicyRemedy::Control(ControlRemedy::Checksums | ControlRemedy::Scrub)) => {
                happened(|kind| matches!(kind, EventKind::CopyRotted { .. }))
            }
            Self::Rule(PolicyRemedy::Control(ControlRemedy::ReadLease)) | Self::ReadFromPrimary => !trouble.is_loss(),
            _ if self.weakens() => trouble.is_about_availability(),
            _ => true,
        }
    }

    /// Whether the protocol doesn't recommend it, so that it may help only by shifting the timing of one run.
    pub(crate) fn is_speculative(&self) -> bool {
        matches!(self, Self::Setting(_) | Self::DefaultRule(_))
            || matches!(self, Self::System(safeguard) if safeguard.is_alternative())
    }

    pub(crate) fn safeguard(&self) -> Option<Safeguard> {
        if let Self::System(safeguard) = self { Some(*safeguard) } else { None }
    }

    /// Whether it adds a server to the design, in a tier or in none.
    pub(super) fn adds_server(&self) -> bool {
        matches!(self, Self::OneMoreServer | Self::Site(SiteChange::OneMoreServer(_)))
    }

    /// How many copies it gives a file, if it changes that.
    pub(super) fn copies(&self, file: &str) -> Option<u8> {
        let Self::Copies { files, copies } = self else { return None };
        files.iter().any(|name| name == file).then_some(*copies)
    }

    /// Whether the design then promises less.
    pub(super) fn weakens(&self) -> bool {
        match self {
            Self::Setting(setting) => setting.weakens(),
            Self::System(safeguard) => safeguard.weakens(),
            _ => false,
        }
    }

    /// The name of the rule that it changes, if it changes one.
    pub(super) fn rule(&self) -> Option<&'static str> {
        match self {
            Self::Rule(remedy) => Some(remedy.name()),
            Self::Setting(setting) => Some(setting.name()),
            Self::DefaultRule(name) => Some(name),
            Self::AnyStandby => Some("standbys"),
            _ => None,
        }
    }

    pub(super) fn changes_same_setting(&self, other: &Self) -> bool {
        use core::mem::discriminant;
        match (self, other) {
            (Self::ServiceDesign(_, one), Self::ServiceDesign(_, other)) => discriminant(one) == discriminant(other),
            (Self::Site(one), Self::Site(other)) => discriminant(one) == discriminant(other),
            (Self::Backup(one), Self::Backup(other)) => discriminant(one) == discriminant(other),
            _ => discriminant(self) == discriminant(other) && self.rule() == other.rule(),
        }
    }

    /// Applies the change to a scenario, except for its plan.
    pub(super) fn apply(&self, scenario: &mut Scenario) {
        let settings = &mut scenario.settings;
        match self {
            Self::Rule(remedy) => remedy.apply(&mut settings.policy),
            Self::Setting(setting) => setting.apply(&mut settings.policy),
            Self::ReadFromPrimary => {
                settings.clients.iter_mut().for_each(|client| client.read_from = ReadTarget::Primary);
                services::read_from_primary(scenario);
            }
            Self::Copies { files, copies } => {
                for (.., placement) in scenario.files.iter_mut().filter(|(name, ..)| files.contains(name)) {
                    *placement = copies::raised_initial(*placement, *copies, settings);
                }
            }
            Self::ThreeCoordinators => settings.coordinators = 3,
            Self::IdempotencyKey => settings.clients.iter_mut().for_each(|client| client.with_key = true),
            // A safeguard may be valid only with another, so `system::changed` applies them together.
            Self::System(_) | Self::BringBack(_) => {}
            Self::ServiceDesign(service, change) => change.apply(scenario, service),
            Self::Backup(change) => change.apply(scenario),
            Self::Site(change) => change.apply(scenario),
            Self::AckLevel(least) => ack_level::raise_clients(&mut settings.policy, *least),
            Self::DefaultRule(name) => settings.policy.control = defaults::with_default(settings.policy.control, name),
            Self::AnyStandby => settings.policy.control.standbys = Standbys::default(),
            Self::DefaultTimeouts => settings.clients = settings.clients.iter().map(with_default_timeouts).collect(),
            Self::AddServers(count) => (0..*count).for_each(|_| Self::OneMoreServer.apply(scenario)),
            Self::OneMoreServer => {
                let used = |zone: &ZoneId| settings.servers.contains(zone);
                let zone = (0..26).map(ZoneId).find(|zone| !used(zone)).unwrap_or(ZoneId(0));
                settings.servers.push(zone);
            }
        }
    }

    /// The equivalent command in the changed run; none if it should be dropped.
    pub(super) fn translate(&self, mut command: Command) -> Option<Command> {
        match (self, &mut command) {
            (Self::Copies { files, copies }, _) => return Some(copies::translate(command, files, *copies)),
            (Self::ServiceDesign(service, change), about) if about.service() == Some(service) => {
                return Some(change.translate(command));
            }
            (Self::Site(change), _) => return change.translate(command),
            (Self::AckLevel(least), Command::WithOptions { options, .. }) => {
                *options = ack_level::raised(*options, *least);
            }
            (
                Self::Rule(PolicyRemedy::Control(ControlRemedy::AutomaticFailover)),
                Command::Promote { .. } | Command::TakeOver { .. },
            ) => return None,
            (Self::ReadFromPrimary, Command::Read { from, .. }) => *from = ReadFrom::Primary,
            (
                Self::ReadFromPrimary,
                Command::ByClient { via, request: FileRequest::Read { from, .. }, .. }
                | Command::WithOptions { via, request: FileRequest::Read { from, .. }, .. },
            ) => {
                *via = None;
                *from = ReadFrom::Primary;
            }
            (Self::ReadFromPrimary, _) => return Some(services::from_primary(command)),
            // The changed rule holds for the whole run, so drop the operator's changes to it.
            (_, Command::SetPolicy { changes }) if self.rule().is_some() => {
                changes.retain(|other| Some(other.name()) != self.rule());
                if changes.is_empty() {
                    return None;
                }
            }
            _ => {}
        }
        Some(command)
    }

    /// The commands that make it in a running cluster. None if it takes a new run.
    pub(super) fn commands(&self, session: &Session) -> Option<Vec<Command>> {
        Some(match self {
            Self::Rule(rule) => {
                let mut policy = session.settings().policy;
                rule.apply(&mut policy);
                vec![Command::SetPolicy { changes: vec![policy.change(rule.name())?] }]
            }
            Self::Copies { files, copies } => {
                let copies = CopyCount::Exactly(*copies);
                files.iter().map(|file| Command::SetCopies { file: file.clone(), copies, server: None }).collect()
            }
            Self::ServiceDesign(service, change) => vec![change.command(service.clone())],
            Self::Site(change) => change.commands(session)?,
            Self::AddServers(count) => vec![Command::AddServer { zone: None }; *count],
            Self::BringBack(servers) => {
                let view = session.view();
                let mut commands: Vec<Command> = servers.iter().filter_map(|server| revival(*server, &view)).collect();
                commands.sort_by_key(|command| *command == Command::HealAll);
                commands.dedup();
                commands
            }
            _ => return None,
        })
    }

    /// What it costs, in words. `leader` is the protocol's word for its primary.
    pub(super) fn cost(&self, leader: &str) -> String {
        let cost = match self {
            Self::Rule(remedy) => remedy.cost(),
            Self::Backup(change) => change.cost(),
            Self::ServiceDesign(_, change) => change.cost(),
            Self::Site(change) => change.cost(),
            Self::System(safeguard) if !safeguard.is_alternative() => safeguard.cost(),
            Self::AckLevel(_) => "slower operations, which fail while too few servers answer",
            Self::AnyStandby => "no control over which replicas have a write",
            Self::IdempotencyKey => "a record of recent requests on the servers",
            Self::ReadFromPrimary => {
                return format!("more load on the {leader} and higher latency for distant clients");
            }
            Self::Copies { .. } => "more disk space and more acks for each write",
            Self::ThreeCoordinators => "two more machines for the coordinator",
            Self::OneMoreServer => "one more machine",
            Self::AddServers(_) => "more machines",
            Self::BringBack(_) => "an operator's work",
            Self::DefaultTimeouts => "a longer wait before a client learns of a failure",
            Self::Setting(_) | Self::System(_) if self.weakens() => "a weaker guarantee",
            Self::Setting(_) | Self::System(_) | Self::DefaultRule(_) => "the setting's usual trade-off",
        };
        cost.to_owned()
    }

    /// The change as an imperative, starting in lower case.
    pub(super) fn clause(&self, leader: &str) -> String {
        match self {
            Self::Rule(remedy) => remedy.describe(),
            Self::Setting(setting) => setting.describe(),
            Self::System(safeguard) => describe_safeguard(*safeguard),
            Self::Backup(change) => change.clause(),
            Self::ServiceDesign(_, change) => change.clause(),
            Self::Site(change) => change.clause(),
            Self::ReadFromPrimary => format!("read from the {leader} only"),
            Self::Copies { files, copies } if files.len() > NAMES_LIMIT => {
                format!("keep {copies} copies of {}", counted(files.len() as u64, "file"))
            }
            Self::Copies { files, copies } => {
                format!(
                    "keep {copies} copies of {}",
                    listed(&files.iter().map(|file| shortened(file)).collect::<Vec<_>>())
                )
            }
            Self::ThreeCoordinators => "run the coordinator on three nodes".to_owned(),
            Self::OneMoreServer => "add one server in a new zone".to_owned(),
            Self::AddServers(1) => "add a server".to_owned(),
            Self::AddServers(count) => format!("add {count} servers"),
            Self::BringBack(servers) => format!("bring back {}", listed(servers)),
            Self::DefaultTimeouts => "raise the clients' timeouts to their defaults".to_owned(),
            Self::AckLevel(_) => "let no client or operation ask for a lower ack level than the protocol's".to_owned(),
            Self::DefaultRule(name) => format!("return policy.{name} to its default"),
            Self::AnyStandby => "remove the list of standbys, so that the ack of any replica counts".to_owned(),
            Self::IdempotencyKey => "retry every request with an idempotency key".to_owned(),
        }
    }
}

/// The command that brings a server back, unless it is in service.
pub(super) fn revival(server: ServerId, view: &View) -> Option<Command> {
    match view.servers.iter().find(|other| other.id == server)?.status {
        ServerStatus::Killed | ServerStatus::Crashed => Some(Command::Restart { server }),
        ServerStatus::Paused => Some(Command::Resume { server }),
        ServerStatus::Up => {
            let mut cuts = view.links.iter().filter(|link| link.cut && link.first == server.into());
            cuts.any(|link| matches!(link.second, NodeId::Coordinator(_))).then_some(Command::HealAll)
        }
    }
}

/// A comment in a configuration line becomes a parenthesis.
fn describe_safeguard(safeguard: Safeguard) -> String {
    let inline = |line: String| line.split_once("  # ").map(|(line, note)| format!("{line} ({note})")).unwrap_or(line);
    format!("use {}", safeguard.instructions().into_iter().map(inline).collect::<Vec<_>>().join(" with "))
}

/// A client's settings, with timeouts no shorter than the defaults.
fn with_default_timeouts(client: &ClientSettings) -> ClientSettings {
    let default = ClientSettings::default();
    ClientSettings {
        time_out: client.time_out.max(default.time_out),
        attempt_time_out: client.attempt_time_out.max(default.attempt_time_out),
        ..client.clone()
    }
}

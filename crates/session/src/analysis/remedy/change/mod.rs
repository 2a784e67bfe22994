//! Changes that may save a file, ordered by cost: policy rules, which know their own price, and other scenario
//! settings.

pub(super) mod services;

use replicarium_engine::client::{ClientSettings, ReadTarget};
use replicarium_engine::notation::exact;
use replicarium_engine::replication::{
    Acks, ControlRemedy, DataType, OperationOptions, Policy, PolicyChange, PolicyRemedy, Price, Property, Standbys,
};
use replicarium_engine::sim::ZoneId;
use replicarium_engine::world::{Command, Event, EventKind, FileRequest, ReadFrom};
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_systems::Safeguard;

use super::ack_level;
use super::backups::{LOG_ARCHIVE, log_archives, off_site};
use super::copies::{FileCopies, raised_count, raised_placement};
use super::defaults;
use super::offers::SettingValue;
use crate::analysis::trouble::Trouble;

/// The maximum number of pairs of changes to try.
const PAIRS_LIMIT: usize = 150;

/// One change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RemedyChange {
    /// Change a rule of the policy.
    Rule(PolicyRemedy),
    /// Send all reads to the primary.
    ReadFromPrimary,
    /// Change the number of copies of the file.
    Copies {
        /// The number of copies. If it equals the number of servers, every server has one.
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
    /// Ship the log to every backup, so that a restore loses less.
    ArchiveLog,
    /// Keep every backup outside the zones of the servers.
    OffSiteBackups,
    /// Send an idempotency key with every retry.
    IdempotencyKey,
    /// Give the rule of `[policy]` with this name its default again.
    DefaultRule(&'static str),
    /// Run more instances of the service.
    Instances {
        /// The number of instances.
        instances: u8,
    },
    /// Let all instances of the service take calls.
    ShareLoad,
    /// Let more calls wait at each instance of the service.
    Queue {
        /// How many can wait.
        length: u16,
    },
}

impl RemedyChange {
    /// The changes that would alter a run with this policy, cheapest first.
    pub(super) fn candidates(
        scenario: &Scenario,
        policy: &Policy,
        copies: FileCopies,
        edited_as: Option<DataType>,
    ) -> Vec<Self> {
        let settings = &scenario.settings;
        let servers = settings.servers.len();
        let has_standbys = policy.control.standbys != Standbys::default();
        // Named standbys need a number of acks.
        let fits = |remedy: &PolicyRemedy| {
            let mut changed = *policy;
            remedy.apply(&mut changed);
            !has_standbys || changed.promises().acks.by != Acks::All
        };
        let rules = policy.remedies(servers, copies.promoted_by_hand).into_iter().filter(fits).map(Self::Rule);
        let protocol = policy.description();
        let mut found: Vec<Self> =
            rules.chain((!protocol.has(Property::AnyMemberServes)).then_some(Self::ReadFromPrimary)).collect();
        if let Some(now) = copies.now.filter(|now| *now == 1 || !protocol.splits_files()) {
            // With one server a second copy takes a second server too, which is tried as a pair.
            let most = u8::try_from(servers.max(2)).unwrap_or(u8::MAX).min(now.saturating_add(3));
            found.extend(((now + 1)..=most).map(|copies| Self::Copies { copies }));
        }
        if settings.coordinators < 3 && settings.needs_coordinator() {
            found.push(Self::ThreeCoordinators);
        }
        found.extend([
            Self::OneMoreServer,
            Self::AckLevel(ack_level::default_ack_level(policy)),
            Self::ArchiveLog,
            Self::OffSiteBackups,
        ]);
        found.extend(
            settings
                .clients
                .iter()
                .any(|client| client.attempts > 1 && !client.with_key)
                .then_some(Self::IdempotencyKey),
        );
        // A real database has its own defaults.
        if scenario.system().is_none() {
            found.extend(defaults::changed_rules(policy.control).map(Self::DefaultRule));
        }
        found.extend(has_standbys.then_some(Self::AnyStandby));
        found.extend(
            settings
                .clients
                .iter()
                .any(|client| with_default_timeouts(client) != *client)
                .then_some(Self::DefaultTimeouts),
        );
        // No protocol replicates a file with one copy, so its settings can't matter.
        if copies.now != Some(1) {
            found.extend(
                SettingValue::all(policy, copies.now.map(usize::from), servers, edited_as)
                    .into_iter()
                    .map(Self::Setting),
            );
        }
        found.sort_by_key(|change| change.price());
        found
    }

    /// The kind of cost, and how many disks or machines it takes.
    pub(super) fn price(self) -> (Price, u8) {
        match self {
            Self::Rule(remedy) => (remedy.price(), 0),
            Self::ReadFromPrimary | Self::ShareLoad => (Price::Load, 0),
            Self::Instances { instances } => (Price::Disks, instances),
            Self::IdempotencyKey => (Price::NextToNothing, 0),
            Self::AnyStandby | Self::DefaultRule(_) => (Price::Trust, 0),
            Self::AckLevel(_) | Self::Queue { .. } => (Price::Waiting, 0),
            Self::ArchiveLog | Self::OffSiteBackups => (Price::Disks, 0),
            Self::DefaultTimeouts | Self::System(_) => (Price::Waiting, 1),
            Self::Copies { copies } => (Price::Disks, copies),
            Self::OneMoreServer => (Price::Machines, 1),
            Self::ThreeCoordinators => (Price::Machines, 2),
            Self::Setting(setting) if setting.weakens() => (Price::Machines, u8::MAX),
            Self::Setting(setting) if setting.is_default() => (Price::Refusals, 1),
            // The protocol doesn't recommend these, so their price is unknown.
            Self::Setting(_) => (Price::Machines, 3),
        }
    }

    /// Whether it has anything to do with this trouble. If not, it could only help by shifting the timing.
    pub(super) fn can_help(self, trouble: Trouble, incidents: &[Event]) -> bool {
        let happened = |is_it: fn(&EventKind) -> bool| incidents.iter().any(|event| is_it(&event.kind));
        match self {
            Self::ThreeCoordinators => happened(|kind| matches!(kind, EventKind::CoordinatorCrashed { .. })),
            Self::DefaultTimeouts | Self::AnyStandby => trouble == Trouble::Failed,
            Self::ArchiveLog => {
                trouble.is_loss()
                    && happened(|kind| {
                        matches!(kind, EventKind::RestoreStarted { .. } | EventKind::FileRestoreStarted { .. })
                    })
            }
            Self::OffSiteBackups => trouble.is_loss(),
            Self::Queue { .. } => trouble == Trouble::Overloaded,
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
    pub(crate) fn is_speculative(self) -> bool {
        matches!(self, Self::Setting(_) | Self::DefaultRule(_))
            || matches!(self, Self::System(safeguard) if safeguard.is_alternative())
    }

    pub(crate) fn safeguard(self) -> Option<Safeguard> {
        if let Self::System(safeguard) = self { Some(safeguard) } else { None }
    }

    /// Whether the design then promises less.
    pub(super) fn weakens(self) -> bool {
        match self {
            Self::Setting(setting) => setting.weakens(),
            Self::System(safeguard) => safeguard.weakens(),
            _ => false,
        }
    }

    /// The name of the rule that it changes, if it changes one.
    pub(super) fn rule(self) -> Option<&'static str> {
        match self {
            Self::Rule(remedy) => Some(remedy.name()),
            Self::Setting(setting) => Some(setting.name()),
            Self::DefaultRule(name) => Some(name),
            Self::AnyStandby => Some("standbys"),
            _ => None,
        }
    }

    /// Whether both change the same setting.
    fn changes_same_setting(self, other: Self) -> bool {
        match (self, other) {
            (Self::Rule(one), Self::Rule(other)) => one.name() == other.name(),
            (Self::DefaultRule(one), Self::DefaultRule(other)) => one == other,
            _ => core::mem::discriminant(&self) == core::mem::discriminant(&other),
        }
    }

    /// Applies the change to a scenario. `file` is the name of the file to save.
    pub(super) fn apply(self, scenario: &mut Scenario, file: &str) {
        let settings = &mut scenario.settings;
        match self {
            Self::Rule(remedy) => remedy.apply(&mut settings.policy),
            Self::Setting(setting) => setting.apply(&mut settings.policy),
            Self::ReadFromPrimary => {
                for client in &mut settings.clients {
                    client.read_from = ReadTarget::Primary;
                }
            }
            Self::Copies { copies } => {
                for (name, _, of) in &mut scenario.files {
                    if name == file {
                        *of = raised_placement(*of, copies, settings);
                    }
                }
            }
            Self::ThreeCoordinators => settings.coordinators = 3,
            Self::IdempotencyKey => settings.clients.iter_mut().for_each(|client| client.with_key = true),
            // One may be valid only with another, so `system::changed` applies them together.
            Self::System(_) => {}
            #[expect(clippy::match_same_arms, reason = "`services::apply` knows the service")]
            Self::Instances { .. } | Self::ShareLoad | Self::Queue { .. } => {}
            Self::AckLevel(least) => ack_level::raise_clients(&mut settings.policy, least),
            Self::DefaultRule(name) => settings.policy.control = defaults::with_default(settings.policy.control, name),
            Self::AnyStandby => settings.policy.control.standbys = Standbys::default(),
            Self::ArchiveLog | Self::OffSiteBackups => {
                let changes = if self == Self::ArchiveLog { log_archives(scenario) } else { off_site(scenario) };
                for change in changes {
                    change.apply(scenario);
                }
            }
            Self::DefaultTimeouts => settings.clients = settings.clients.iter().map(with_default_timeouts).collect(),
            Self::OneMoreServer => {
                let used = |zone: &ZoneId| settings.servers.contains(zone);
                let zone = (0..26).map(ZoneId).find(|zone| !used(zone)).unwrap_or(ZoneId(0));
                settings.servers.push(zone);
            }
        }
    }

    /// Whether the changed run can differ from the original. Reads that all go to the primary can't be moved there.
    pub(super) fn has_effect(self, scenario: &Scenario, commands: &[TimedCommand], file: &str) -> bool {
        let is_changed = |timed: &TimedCommand| {
            self.translate(timed.command.clone(), file, scenario).as_ref() != Some(&timed.command)
        };
        let changes_settings = match self {
            Self::ReadFromPrimary => {
                scenario.settings.clients.iter().any(|client| client.read_from != ReadTarget::Primary)
                    || !services::declared_to_read_replicas(scenario).is_empty()
            }
            Self::AckLevel(least) => {
                scenario.settings.policy.clients.iter().any(|(_, own)| ack_level::raised(own, least) != own)
            }
            Self::ArchiveLog => !log_archives(scenario).is_empty(),
            Self::OffSiteBackups => {
                scenario
                    .plan
                    .iter()
                    .chain(commands)
                    .any(|timed| matches!(timed.command, Command::Restore { .. } | Command::RestoreFile { .. }))
                    && !off_site(scenario).is_empty()
            }
            _ => true,
        };
        changes_settings || scenario.plan.iter().chain(commands).any(is_changed)
    }

    /// The equivalent command in the changed run; none if it should be dropped.
    pub(super) fn translate(self, command: Command, file: &str, scenario: &Scenario) -> Option<Command> {
        match (self, command) {
            (Self::AckLevel(least), Command::WithOptions { client, via, request, options }) => {
                Some(Command::WithOptions { client, via, request, options: ack_level::raised(options, least) })
            }
            (_, Command::WithOptions { client, via, request, options }) => {
                match self.translate(Command::ByClient { client, via, request }, file, scenario)? {
                    Command::ByClient { client, via, request } => {
                        Some(Command::WithOptions { client, via, request, options })
                    }
                    other => Some(other),
                }
            }
            (
                Self::Rule(PolicyRemedy::Control(ControlRemedy::AutomaticFailover)),
                Command::Promote { .. } | Command::TakeOver { .. },
            ) => None,
            (Self::ReadFromPrimary, Command::Read { file, .. }) => {
                Some(Command::Read { file, from: ReadFrom::Primary })
            }
            (Self::ReadFromPrimary, Command::ByClient { client, request: FileRequest::Read { file, .. }, .. }) => {
                Some(Command::ByClient {
                    client,
                    via: None,
                    request: FileRequest::Read { file, from: ReadFrom::Primary },
                })
            }
            (
                Self::Copies { copies },
                Command::ByClient { client, via, request: FileRequest::Write { file: name, content, placement } },
            ) if name == file && !scenario.files.iter().any(|(opening, ..)| opening == file) => {
                let placement = raised_placement(placement, copies, &scenario.settings);
                Some(Command::ByClient { client, via, request: FileRequest::Write { file: name, content, placement } })
            }
            // A write can choose the placement only of a file that doesn't exist yet.
            (Self::Copies { copies }, Command::Write { file: name, content, placement })
                if name == file && !scenario.files.iter().any(|(opening, ..)| opening == file) =>
            {
                Some(Command::Write {
                    file: name,
                    content,
                    placement: raised_placement(placement, copies, &scenario.settings),
                })
            }
            // The server that was to gain a copy may have one by now, and would lose it.
            (Self::Copies { copies }, Command::SetCopies { file: name, copies: old, .. }) if name == file => {
                Some(Command::SetCopies {
                    file: name,
                    copies: raised_count(old, copies, &scenario.settings),
                    server: None,
                })
            }
            // The changed rule holds for the whole run, so drop the operator's changes to it.
            (
                Self::Rule(_) | Self::Setting(_) | Self::AnyStandby | Self::DefaultRule(_),
                Command::SetPolicy { changes },
            ) => {
                let changes: Vec<PolicyChange> =
                    changes.into_iter().filter(|other| Some(other.name()) != self.rule()).collect();
                (!changes.is_empty()).then_some(Command::SetPolicy { changes })
            }
            (Self::ReadFromPrimary, command) => Some(services::from_primary(command)),
            (_, command) => Some(command),
        }
    }

    /// What it costs, in words.
    #[must_use]
    pub fn cost(self) -> &'static str {
        match self {
            Self::Rule(remedy) => remedy.cost(),
            Self::System(safeguard) if !safeguard.is_alternative() => safeguard.cost(),
            Self::AckLevel(_) => "slower operations, which fail while too few servers answer",
            Self::AnyStandby => "no control over which replicas have a write",
            Self::ArchiveLog => "storage for the log, and a slower restore",
            Self::OffSiteBackups => "storage in another place",
            Self::IdempotencyKey => "a record of recent requests on the servers",
            Self::ReadFromPrimary => "more load on the primary and higher latency for distant clients",
            Self::Copies { .. } => "more disk space and more acks for each write",
            Self::ThreeCoordinators => "two more machines for the coordinator",
            Self::OneMoreServer => "one more machine",
            Self::Instances { .. } => "more servers that run the service",
            Self::ShareLoad => "no idle standby, so a failure takes capacity away",
            Self::Queue { .. } => "longer waits while the service is busy",
            Self::DefaultTimeouts => "a longer wait before a client learns of a failure",
            Self::Setting(_) | Self::System(_) if self.weakens() => "a weaker guarantee",
            Self::Setting(_) | Self::System(_) | Self::DefaultRule(_) => "the setting's usual trade-off",
        }
    }

    /// The change as an imperative, starting in lower case.
    #[must_use]
    pub fn describe(self) -> String {
        match self {
            Self::Rule(remedy) => remedy.describe(),
            Self::System(safeguard) => describe_safeguard(safeguard),
            Self::ReadFromPrimary => "read from the primary only".to_owned(),
            Self::Copies { copies } => format!("keep {copies} copies of the file"),
            Self::Instances { instances } => format!("run {instances} instances of the service"),
            Self::ShareLoad => "let the instances share the load".to_owned(),
            Self::Queue { length } => format!("let {length} calls wait at each instance"),
            Self::ThreeCoordinators => "run the coordinator on three nodes".to_owned(),
            Self::OneMoreServer => "add one server in a new zone".to_owned(),
            Self::Setting(setting) => setting.describe(),
            Self::DefaultTimeouts => "raise the clients' timeouts to their defaults".to_owned(),
            Self::AckLevel(_) => "let no client or operation ask for a lower ack level than the protocol's".to_owned(),
            Self::DefaultRule(name) => format!("return policy.{name} to its default"),
            Self::AnyStandby => "remove the list of standbys, so that the ack of any replica counts".to_owned(),
            Self::ArchiveLog => format!("ship the log to the backups every {}", exact(LOG_ARCHIVE)),
            Self::OffSiteBackups => "keep the backups off-site".to_owned(),
            Self::IdempotencyKey => "retry every request with an idempotency key".to_owned(),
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

/// The single changes and the pairs of recommended ones, cheapest first. `singles` must be sorted by price.
pub(super) fn by_cost(singles: &[RemedyChange]) -> Vec<Vec<RemedyChange>> {
    let pairs = (0..singles.len()).flat_map(|second| (0..second).map(move |first| [singles[first], singles[second]]));
    let pairs = pairs
        .filter(|[first, second]| {
            !first.changes_same_setting(*second) && !first.is_speculative() && !second.is_speculative()
        })
        .take(PAIRS_LIMIT)
        .map(Vec::from);
    let mut sets: Vec<Vec<RemedyChange>> = singles.iter().map(|change| vec![*change]).chain(pairs).collect();
    sort_by_cost(&mut sets);
    sets
}

/// A pair costs slightly more than its more expensive change, so two settings are cheaper than a machine.
pub(super) fn sort_by_cost(sets: &mut [Vec<RemedyChange>]) {
    sets.sort_by_cached_key(|set| {
        let mut prices: Vec<_> = set.iter().map(|change| change.price()).collect();
        prices.sort_by(|one, other| other.cmp(one));
        prices
    });
}

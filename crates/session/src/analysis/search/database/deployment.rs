//! A configuration as a running cluster, from which every trial starts.

use std::sync::Arc;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::BackupSettings;
use replicarium_scenario::Scenario;
use replicarium_systems::{Configuration, Preset};

use crate::session::Session;

/// The file that stands for everything written before the run.
pub(super) const OLD_DATA: &str = "old orders";
/// Three such waits and a restore must fit into the hour that a run may last.
pub(super) const HOLD_LIMIT: Span = Span::from_millis(600_000);
const SHORTEST_HOLD: Span = Span::from_millis(10_000);

/// Why a configuration can't be simulated.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct DatabaseError(pub(super) String);

pub(super) struct Deployment {
    pub configuration: Configuration,
    pub preset: Preset,
    pub session: Session,
    /// The leader, or else the server that coordinates the write under test.
    pub primary: ServerId,
    pub replicas: Vec<ServerId>,
    pub backups: Vec<BackupSettings>,
}

impl Deployment {
    pub(super) fn new(configuration: &Configuration) -> Result<Self, DatabaseError> {
        let preset = configuration.preset().map_err(|error| DatabaseError(error.message))?;
        let system = configuration.system();
        let text = format!(
            "version = 2\ntitle = \"{} {}\"\n\n{}\n[[files]]\nname = \"{OLD_DATA}\"\ntext = \"Paid.\"\n",
            system.title(),
            system.version(),
            configuration.to_toml()
        );
        let scenario = Scenario::parse(&format!("{}.toml", system.name()), &text);
        let scenario = Arc::new(scenario.map_err(|error| DatabaseError(error.message))?);
        let mut session = Session::new(&scenario, scenario.seed);
        session.become_trial();
        session.become_experiment();
        let world = &session.world;
        let leader = world.group_named(OLD_DATA).and_then(|group| world.group_status(group)?.leader);
        let primary = leader.unwrap_or(ServerId(1));
        let replicas = world.servers().filter(|server| *server != primary).collect();
        Ok(Self {
            configuration: configuration.clone(),
            preset,
            session,
            primary,
            replicas,
            backups: scenario.backups.clone(),
        })
    }

    /// The cluster for a failure in which no machine stops, if it differs.
    pub(super) fn while_machines_run(&self) -> Option<Self> {
        let other = Self::new(&self.configuration.while_machines_run()?).ok()?;
        Some(Self { configuration: self.configuration.clone(), ..other })
    }

    /// How long a fault must last for every timeout of the system to expire.
    pub(super) fn reaction_time(&self) -> Span {
        Span::from_micros(self.preset.failover_micros.saturating_add(self.preset.longest_timer_micros))
    }

    /// How long a lasting fault lasts.
    pub(super) fn hold(&self) -> Span {
        Span::from_micros(self.reaction_time().as_micros().saturating_mul(2)).clamp(SHORTEST_HOLD, HOLD_LIMIT)
    }

    /// The shortest interval at which writes reach a backup.
    pub(super) fn backup_interval(&self) -> Option<Span> {
        let scheduled = self.backups.iter().filter(|backup| backup.delay.is_none());
        scheduled.flat_map(|backup| [backup.log_archive, backup.every]).flatten().min()
    }
}

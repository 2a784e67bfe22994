//! The changes of backups. Each is also an override, so that a link or a file of the changed scenario has it.

use replicarium_engine::notation::exact;
use replicarium_engine::sim::Span;
use replicarium_engine::world::{BackupAction, BackupPlace, BackupSettings, Command};
use replicarium_scenario::{Override, Scenario, toml_string, values};

const LOG_ARCHIVE: Span = Span::from_millis(100);
/// If one more snapshot is not enough, this many times as many are tried.
const SNAPSHOTS_FACTOR: usize = 7;

/// A change of the backups in a scenario's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackupChange {
    /// Keep at least so many snapshots.
    Snapshots(usize),
    /// Ship the log to every backup, so that a restore loses less.
    ArchiveLog,
    /// Keep every backup outside the zones of the servers.
    OffSite,
    /// Add an off-site backup with the schedule of the first, and a job of its own.
    Second,
}

impl BackupChange {
    /// The changes that would alter a restore in this design.
    pub(in crate::analysis::remedy) fn candidates<'a>(
        scenario: &Scenario,
        mut commands: impl Iterator<Item = &'a Command> + Clone,
    ) -> Vec<Self> {
        let is_restore = |command: &Command| matches!(command, Command::Restore { .. } | Command::RestoreFile { .. });
        let is_failure = |command: &Command| {
            matches!(command, Command::Backup { action: BackupAction::Break | BackupAction::Destroy, .. })
        };
        let fewest = written(scenario).iter().map(|backup| backup.keep).min();
        let Some(fewest) = fewest.filter(|_| commands.clone().any(is_restore)) else { return Vec::new() };
        let snapshots = [fewest + 1, fewest * SNAPSHOTS_FACTOR].map(Self::Snapshots);
        let second = commands.any(is_failure).then_some(Self::Second);
        snapshots.into_iter().chain([Self::ArchiveLog, Self::OffSite]).chain(second).collect()
    }

    pub(super) fn apply(self, scenario: &mut Scenario) {
        let count = written(scenario).len();
        if let (Self::Second, Some(first)) = (self, written(scenario).first()) {
            let mut names = (2..=scenario.backups.len() + 2).map(|number| format!("{}-{number}", first.name));
            let name = names.find(|name| scenario.backups.iter().all(|other| other.name != *name)).unwrap_or_default();
            let second = BackupSettings { name, place: BackupPlace::OffSite, ..first.clone() };
            scenario.overrides.push(Override { key: format!("backups[{}]", count + 1), value: table(&second) });
            scenario.backups.insert(count, second);
        }
        for (number, backup) in (1..).zip(&mut scenario.backups[..count]) {
            let takes_snapshots = backup.delay.is_none();
            let (field, value) = match self {
                Self::Snapshots(keep) if takes_snapshots && backup.keep < keep => {
                    backup.keep = keep;
                    (".keep", keep.to_string())
                }
                Self::ArchiveLog if takes_snapshots && backup.log_archive.is_none_or(|every| every > LOG_ARCHIVE) => {
                    backup.log_archive = Some(LOG_ARCHIVE);
                    (".log_archive", exact(LOG_ARCHIVE))
                }
                // An override can't remove a key, so this one has the whole table.
                Self::OffSite if backup.place != BackupPlace::OffSite => {
                    backup.place = BackupPlace::OffSite;
                    ("", table(backup))
                }
                _ => continue,
            };
            scenario.overrides.push(Override { key: format!("backups[{number}]{field}"), value });
        }
    }

    pub(super) fn clause(self) -> String {
        match self {
            Self::Snapshots(keep) => format!("keep {keep} snapshots in each backup"),
            Self::ArchiveLog => format!("ship the log to the backups every {}", exact(LOG_ARCHIVE)),
            Self::OffSite => "keep the backups off-site".to_owned(),
            Self::Second => "add a second, independent backup".to_owned(),
        }
    }

    pub(super) const fn cost(self) -> &'static str {
        match self {
            Self::Snapshots(_) => "storage for older snapshots",
            Self::ArchiveLog => "storage for the log, and a slower restore",
            Self::OffSite => "storage in another place",
            Self::Second => "another backup job and its storage",
        }
    }
}

/// The backups in the scenario's text. Those of a real database follow, and have settings of their own.
fn written(scenario: &Scenario) -> &[BackupSettings] {
    let named = scenario.named_settings();
    let is_written = |number: &usize| named.iter().any(|(key, _)| *key == format!("backups[{number}].name"));
    &scenario.backups[..(1..=scenario.backups.len()).take_while(is_written).count()]
}

fn table(backup: &BackupSettings) -> String {
    let usual = values::backup_values(&BackupSettings::new(&backup.name));
    let fields = values::backup_values(backup).into_iter().filter(|field| !usual.contains(field));
    let fields: Vec<String> = fields.map(|(key, value)| format!(", {key} = {value}")).collect();
    format!("{{ name = {}{} }}", toml_string(&backup.name), fields.concat())
}

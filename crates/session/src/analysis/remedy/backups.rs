//! The changes of backups. Each is also an override, so that a link or a file of the changed scenario has it.

use replicarium_engine::notation::exact;
use replicarium_engine::sim::Span;
use replicarium_engine::world::{BackupPlace, BackupSettings};
use replicarium_scenario::values;
use replicarium_scenario::{Override, Scenario, toml_string};

pub(super) const LOG_ARCHIVE: Span = Span::from_millis(100);

/// The backups in the scenario's text, with their numbers. Those of a real database follow, and have settings of their own.
fn written(scenario: &Scenario) -> Vec<(usize, BackupSettings)> {
    let named = scenario.named_settings();
    let is_written = |number: usize| named.iter().any(|(key, _)| *key == format!("backups[{number}].name"));
    (1..).zip(scenario.backups.clone()).filter(|(number, _)| is_written(*number)).collect()
}

/// A changed entry of `[[backups]]`.
pub(super) struct BackupChange {
    number: usize,
    changed: BackupSettings,
    setting: Override,
}

impl BackupChange {
    pub(super) fn apply(self, scenario: &mut Scenario) {
        scenario.backups[self.number - 1] = self.changed;
        scenario.overrides.push(self.setting);
    }
}

/// For the backups that get the log rarely or never.
pub(super) fn log_archives(scenario: &Scenario) -> Vec<BackupChange> {
    let is_behind =
        |backup: &BackupSettings| backup.delay.is_none() && backup.log_archive.is_none_or(|every| every > LOG_ARCHIVE);
    let behind = written(scenario).into_iter().filter(|(_, backup)| is_behind(backup));
    let change = |(number, mut changed): (usize, BackupSettings)| {
        changed.log_archive = Some(LOG_ARCHIVE);
        let setting = Override { key: format!("backups[{number}].log_archive"), value: exact(LOG_ARCHIVE) };
        BackupChange { number, changed, setting }
    };
    behind.map(change).collect()
}

/// For the backups that share a zone or a disk with the servers. An override can't remove a key, so it has the whole table.
pub(super) fn off_site(scenario: &Scenario) -> Vec<BackupChange> {
    let table = |backup: &BackupSettings| {
        let usual = values::backup_values(&BackupSettings::new(&backup.name));
        let mut fields = values::backup_values(backup);
        fields.retain(|field| !usual.contains(field) && !["zone", "server"].contains(&field.0));
        let fields: Vec<String> = fields.iter().map(|(key, value)| format!(", {key} = {value}")).collect();
        format!("{{ name = {}{} }}", toml_string(&backup.name), fields.concat())
    };
    let on_site = written(scenario).into_iter().filter(|(_, backup)| backup.place != BackupPlace::OffSite);
    let change = |(number, mut changed): (usize, BackupSettings)| {
        changed.place = BackupPlace::OffSite;
        let setting = Override { key: format!("backups[{number}]"), value: table(&changed) };
        BackupChange { number, changed, setting }
    };
    on_site.map(change).collect()
}

//! The visitor's backup: making it, and what a restore would change.

use std::sync::Arc;

use replicarium_engine::sim::FileId;
use replicarium_engine::world::{BackupAction, Command, EventKind, OperationKind, View};
use replicarium_scenario::{Override, Scenario};
use replicarium_session::{Opening, Session};
use replicarium_stage::words::short_name;

use crate::grid::Grid;
use crate::opening::{finish, refusal, with_settings};
use crate::origin::{BACKUP_NAME, is_before_backup};

/// Free play gets its backup when the visitor first asks for it. Until then, nothing may claim that a file has one.
pub fn setting() -> Override {
    Override {
        key: "backups".to_owned(),
        value: format!("[{{ name = \"{BACKUP_NAME}\", keep = 1, starts_empty = true }}]"),
    }
}

/// Whether a setting adds the visitor's backup. In the stored runs of earlier releases, that begins with a snapshot.
pub fn is_setting(one: &Override) -> bool {
    *one == setting() || (one.key == "backups" && one.value == format!("[{{ name = \"{BACKUP_NAME}\", keep = 1 }}]"))
}

/// The scenario as it was before the visitor's first backup.
pub fn removed_from(scenario: &Arc<Scenario>) -> Result<Arc<Scenario>, String> {
    let others: Vec<Override> = scenario.overrides.iter().filter(|one| !is_setting(one)).cloned().collect();
    if others.len() == scenario.overrides.len() {
        return Ok(Arc::clone(scenario));
    }
    Scenario::parse_with(&scenario.file_name(), &scenario.source, &others)
        .map(Arc::new)
        .map_err(|error| refusal(&error))
}

/// The command that updates the backup in the table.
#[must_use]
pub fn snapshot(session: &Session) -> Command {
    let backup =
        session.backups().into_iter().next().map_or_else(|| BACKUP_NAME.to_owned(), |backup| backup.settings.name);
    Command::Backup { backup, action: BackupAction::Snapshot }
}

/// Replays a run with the visitor's backup. None if the run already has a backup.
///
/// # Errors
/// A sentence, if the scenario can't have one.
pub fn opening(session: &Session) -> Result<Option<Opening>, String> {
    if !session.backups().is_empty() {
        return Ok(None);
    }
    let scenario = with_settings(session.scenario(), &[setting()]).map_err(|error| refusal(&error))?;
    let clock = session.now().since(session.start());
    Ok(Some(Opening::like_until(&Arc::new(scenario), session.seed(), session.commands_since_entry(), clock)))
}

/// The same run, with a backup that can take a snapshot now. None if it can't read enough files.
pub fn prepared(session: &Session) -> Result<Option<Session>, String> {
    let prepared = opening(session)?.map_or_else(|| Ok(session.clone()), finish)?;
    let mut trial = prepared.copy_of_world();
    trial.drop_events();
    trial.apply(snapshot(&prepared)).map_err(|error| refusal(&error))?;
    let is_taken = trial.fresh_events().iter().any(|event| matches!(event.kind, EventKind::BackupTaken { .. }));
    // In an older run, a skipped file would keep its copy from a snapshot that the visitor never made.
    let is_first = is_before_backup(session) && session.backups().iter().any(|backup| backup.point.is_some());
    let is_complete = trial.backups().iter().all(|backup| backup.missing.is_empty());
    Ok((is_taken && (is_complete || !is_first)).then_some(prepared))
}

/// The names of the deleted files whose last copy the next snapshot would replace.
pub fn dropped_by_snapshot(prepared: &Session, grid: &Grid) -> Vec<String> {
    let mut trial = prepared.copy_of_world();
    let kept = trial.apply(snapshot(prepared)).map_or_default(|_| trial.backups().remove(0).files);
    let dropped =
        grid.rows.iter().filter(|row| row.backup.is_some() && kept.iter().all(|(file, ..)| *file != row.file));
    dropped.map(|row| short_name(&row.name)).collect()
}

/// The names of the files that a restore would change.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RestorePreview {
    /// The backup in the table, if the run has others too.
    pub backup: Option<String>,
    /// The whole name of the one file that goes back to the backup. None if all do.
    pub only: Option<String>,
    /// These are deleted or lost.
    pub recovered: Vec<String>,
    /// These have been written since the backup.
    pub reverted: Vec<String>,
    /// These are not in the backup.
    pub removed: Vec<String>,
}

impl RestorePreview {
    pub fn new(view: &View, grid: &Grid, only: Option<FileId>) -> Self {
        let mut preview = Self::default();
        for row in grid.rows.iter().filter(|row| only.is_none_or(|file| file == row.file)) {
            preview.only = only.map(|_| row.name.clone());
            let name = short_name(&row.name);
            let is_being_written = view
                .operations
                .iter()
                .any(|one| one.file == row.file && one.kind == OperationKind::Write && one.ended.is_none());
            let differs_from = |kept| {
                if row.protocol.splits_files() {
                    row.is_backup_older
                } else {
                    row.contents().any(|content| content != kept)
                }
            };
            match &row.backup {
                Some(_) if !row.exists() => {
                    preview.reverted.extend(row.is_written_since_backup.then(|| name.clone()));
                    preview.recovered.push(name);
                }
                Some(kept) if is_being_written || differs_from(kept) => {
                    preview.reverted.push(name);
                }
                None if row.exists() && !grid.skipped_by_backup.contains(&row.file) => preview.removed.push(name),
                _ => {}
            }
        }
        preview
    }

    pub fn undoes_writes(&self) -> bool {
        !self.reverted.is_empty() || !self.removed.is_empty()
    }

    pub fn is_empty(&self) -> bool {
        self.recovered.is_empty() && !self.undoes_writes()
    }

    /// Whether the other files stay as they are.
    #[must_use]
    pub fn is_of_one_file(&self) -> bool {
        self.only.is_some()
    }

    /// The words on its button.
    #[must_use]
    pub fn label(&self) -> String {
        format!("Restore {}", self.only.as_deref().map_or_else(|| "all files".to_owned(), short_name))
    }

    /// The command that starts the restore.
    #[must_use]
    pub fn command(&self) -> Command {
        match self.only.clone() {
            Some(file) => Command::RestoreFile { file, backup: self.backup.clone(), to: None },
            None => Command::Restore { backup: self.backup.clone(), to: None },
        }
    }
}

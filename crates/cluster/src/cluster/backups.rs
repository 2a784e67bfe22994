//! Backups and restores, which wait for their result.

use replicarium_engine::sim::{FileId, OperationId};
use replicarium_engine::world::{BackupAction, Command, CommandError, EventKind, Recovery};

use super::Cluster;
use crate::error::{Error, ErrorKind};

impl Cluster {
    /// Takes a snapshot in each backup. The setting `backups` declares them, as in `[{ name = "vault" }]`.
    /// A file that can't be copied is an error, but the others are stored all the same.
    pub fn back_up(&mut self) -> Result<(), Error> {
        let names: Vec<String> = self.session.scenario().backups.iter().map(|backup| backup.name.clone()).collect();
        if names.is_empty() {
            return Err(self.refusal(&CommandError::NoBackups));
        }
        self.take_snapshots(names)
    }

    /// Like [`Self::back_up`], in one backup.
    pub fn back_up_to(&mut self, backup: &str) -> Result<(), Error> {
        self.take_snapshots(vec![backup.to_owned()])
    }

    /// Brings back the newest version of a file that a backup has, and waits until that is acknowledged. The other
    /// files stay as they are.
    pub fn restore(&mut self, file: &str) -> Result<(), Error> {
        self.restore_file(file, None)
    }

    /// Like [`Self::restore`], from one backup.
    pub fn restore_from(&mut self, backup: &str, file: &str) -> Result<(), Error> {
        self.restore_file(file, Some(backup.to_owned()))
    }

    fn take_snapshots(&mut self, names: Vec<String>) -> Result<(), Error> {
        let earlier = self.session.events().incidents().len();
        let snapshot = |backup| Command::Backup { backup, action: BackupAction::Snapshot };
        self.execute(names.into_iter().map(snapshot).collect())?;
        for event in self.session.events().incidents().iter().skip(earlier) {
            if let EventKind::BackupFailed { backup, .. } | EventKind::BackupIncomplete { backup, .. } = &event.kind {
                let failed = self.session.backups().into_iter().find(|view| view.settings.name == *backup);
                let reason = failed.and_then(|view| self.session.backup_failure(&view)).unwrap_or_default();
                return Err(self.error(ErrorKind::Unavailable, reason));
            }
        }
        Ok(())
    }

    fn restore_file(&mut self, file: &str, backup: Option<String>) -> Result<(), Error> {
        let id = self.find_file(file)?;
        let first = self.session.world().next_operation_id();
        self.execute(vec![Command::RestoreFile { file: file.to_owned(), backup, to: None }])?;
        self.run_until("The restore", |world| world.is_restoring().then(|| format!("{file} is not written yet")))?;
        let failed = self.session.recoveries().last().filter(|last| last.failure.is_some());
        failed.map_or(Ok(()), |failed| Err(self.restore_error(failed, id, first)))
    }

    fn restore_error(&self, failed: &Recovery, file: FileId, first: OperationId) -> Error {
        let world = self.session.world();
        let may_apply = world.may_still_be_restored(file, first);
        let warning = format!("Its write may still be applied, and would then replace {}.", world.file_name(file));
        let mut sentences = vec![failed.sentence()];
        sentences.extend(may_apply.then_some(warning));
        sentences.extend(world.advice(file).map(|advice| advice.to_string()));
        let kind = if may_apply { ErrorKind::OutcomeUnknown } else { ErrorKind::Unavailable };
        self.error(kind, self.session.named(sentences.join(" ")))
    }
}

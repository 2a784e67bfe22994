//! Backups and restores, which wait for their result.

use replicarium_engine::world::{BackupAction, Command, CommandError, EventKind};

use super::Cluster;
use crate::error::{Error, ErrorKind};

impl Cluster {
    /// Takes a snapshot in each backup. The setting `backups` declares them, as in `[{ name = "vault" }]`.
    pub fn back_up(&mut self) -> Result<(), Error> {
        let backups = self.session.backups();
        if backups.is_empty() {
            return Err(self.refusal(&CommandError::NoBackups));
        }
        let earlier = self.session.events().incidents().len();
        let names = backups.into_iter().map(|backup| backup.settings.name);
        self.execute(names.map(|backup| Command::Backup { backup, action: BackupAction::Snapshot }).collect())?;
        for event in self.session.events().incidents().iter().skip(earlier) {
            if let EventKind::BackupFailed { backup, reason } = &event.kind {
                let reason = format!("The backup {backup} stored nothing new, because {reason}.");
                return Err(self.error(ErrorKind::Unavailable, reason));
            }
        }
        Ok(())
    }

    /// Brings back the newest version of a file that a backup has, and waits until that is acknowledged. The other
    /// files stay as they are.
    pub fn restore(&mut self, file: &str) -> Result<(), Error> {
        let id = self.find_file(file)?;
        self.execute(vec![Command::RestoreFile { file: file.to_owned(), backup: None, to: None }])?;
        self.run_until("The restore", |world| world.is_restoring().then(|| format!("{file} is not written yet")))?;
        let Some(failed) = self.session.recoveries().last().filter(|last| last.failure.is_some()) else {
            return Ok(());
        };
        let advice = self.session.world().advice(id).map(|advice| format!(" {advice}")).unwrap_or_default();
        Err(self.error(ErrorKind::Unavailable, self.session.named(failed.sentence() + &advice)))
    }
}

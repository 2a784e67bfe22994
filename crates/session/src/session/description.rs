//! Descriptions of the world's protocols, files and failures.

use core::ops::Range;

use replicarium_engine::check::{Claim, Statement};
use replicarium_engine::replication::{Description, Version};
use replicarium_engine::sim::{FileId, OperationId, ServerId, Time};
use replicarium_engine::text::backup_noun;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    BackupFailure, BackupView, Command, EventKind, FileDescription, Recovery, SpreadView, WindowView,
};

use super::Session;

impl Session {
    /// The description of the default file protocol. For a file with its own protocol, see [`Self::describe`].
    #[must_use]
    pub fn description(&self) -> Description {
        self.settings().policy.description()
    }

    /// A text about this run, with the protocol's own words for a primary, a replica and an epoch.
    #[must_use]
    pub fn reword(&self, text: String) -> String {
        self.world.reword(text)
    }

    /// Which servers hold a file and how its protocol replicates it; none if there is no such file.
    #[must_use]
    pub fn describe(&self, file: FileId) -> Option<FileDescription> {
        self.world.describe(file)
    }

    /// How a file is spread over the servers; none if its protocol has a leader.
    #[must_use]
    pub fn spread(&self, file: FileId) -> Option<SpreadView> {
        self.world.spread(file)
    }

    /// What a server's own clock shows.
    #[must_use]
    pub fn clock(&self, server: ServerId) -> Option<Time> {
        self.world.clock(server)
    }

    /// A server's latest read lease by its own clock, even if that has expired.
    #[must_use]
    pub fn lease(&self, server: ServerId) -> Option<Range<Time>> {
        self.world.lease(server)
    }

    /// The window of a server that takes writes.
    #[must_use]
    pub fn window(&self, server: ServerId) -> Option<WindowView> {
        self.world.window(server)
    }

    /// The timestamp of a running server's copy, if timestamps decide between the writes of its file.
    #[must_use]
    pub fn timestamp(&self, server: ServerId, file: FileId, version: Version) -> Option<Time> {
        self.world.timestamp(server, file, version)
    }

    /// The version of a file that a running server shows its readers. It may hold a newer one.
    #[must_use]
    pub fn visible_version(&self, server: ServerId, file: FileId) -> Option<Version> {
        self.world.visible_version(server, file)
    }

    /// The ledger's verdict on a file, and its reason with the claims that it makes.
    #[must_use]
    pub fn ledger_reason(&self, file: FileId) -> (Verdict, Statement) {
        self.world.ledger_reason(file)
    }

    /// An operation whose change the current contents of a file include more than once.
    #[must_use]
    pub fn applied_twice(&self, file: FileId) -> Option<OperationId> {
        self.world.applied_twice(file)
    }

    /// Why the leader of a file can't serve it now, or why there is none, as a clause.
    #[must_use]
    pub fn outage(&self, file: FileId) -> Option<Statement> {
        self.world.outage(file)
    }

    /// What one more failure could do to a file that is at risk, as a sentence; none for any other file.
    #[must_use]
    pub fn risk(&self, file: FileId) -> Option<Statement> {
        self.world.risk(file)
    }

    /// The backups, and what each holds.
    #[must_use]
    pub fn backups(&self) -> Vec<BackupView> {
        self.world.backups()
    }

    /// Every restore so far, oldest first.
    #[must_use]
    pub fn recoveries(&self) -> &[Recovery] {
        self.world.recoveries()
    }

    /// Whether a restore is running.
    #[must_use]
    pub fn is_restoring(&self) -> bool {
        self.world.is_restoring()
    }

    /// What a failing backup's last job could not store, and what helps.
    #[doc(hidden)]
    #[must_use]
    pub fn backup_failure(&self, backup: &BackupView) -> Option<String> {
        let name = &backup.settings.name;
        let event = self.events().incidents().iter().rev().find(|event| match &event.kind {
            EventKind::BackupFailed { backup, .. }
            | EventKind::BackupIncomplete { backup, .. }
            | EventKind::BackupBroken { backup } => backup == name,
            _ => false,
        })?;
        let mut text = match event.kind {
            EventKind::BackupBroken { .. } => {
                format!("The {} stored nothing new, because {}.", backup_noun(name), BackupFailure::Broken)
            }
            _ => self.world.sentence(event),
        };
        if let Some(&file) = backup.missing.first() {
            let name = self.file_name(file);
            let cure = match (self.world.is_data_lost(file), self.advice(file)) {
                (true, advice) => {
                    let advice = advice.map_or_default(|advice| format!(" {advice}"));
                    let restore = if self.restorable(file).is_some() { "restore, " } else { "" };
                    format!(
                        "Acknowledged data of {name} is lost.{advice} The backup skips {name} until you {restore}rewrite or delete that file."
                    )
                }
                (false, Some(advice)) => advice.to_string(),
                (false, None) => format!("The next job copies {name} if it can reach that file's servers."),
            };
            text = format!("{text} {cure}");
        }
        Some(self.named(text))
    }

    /// The newest version of a file that an available backup holds, as a [`Claim::Restorable`].
    #[must_use]
    pub fn restorable(&self, file: FileId) -> Option<Claim> {
        self.world.restorable(file)
    }

    /// The restore that brings back the most recently deleted file, or else the newest state. None if no restore can start.
    #[must_use]
    pub fn suggested_restore(&self) -> Option<Command> {
        self.world.suggested_restore()
    }

    /// Whether a server is in the cluster, and is not being removed.
    #[must_use]
    pub fn is_staying(&self, server: ServerId) -> bool {
        self.world.is_staying(server)
    }

    /// With fewer copies than this, no write of a file would be acknowledged.
    #[must_use]
    pub fn fewest_copies(&self, file: FileId) -> usize {
        self.describe(file).map_or(1, |file| self.world.fewest_members(file.group))
    }

    /// The acknowledged version that a read missed, if it was stale.
    #[must_use]
    pub fn missed_by(&self, read: OperationId) -> Option<Version> {
        self.observer.meter.as_ref()?.missed_by(read)
    }

    /// Why an operation failed, as a clause about the time at which it ended; none if it did not fail or is not among
    /// the last 200 completed operations.
    #[must_use]
    pub fn failure(&self, operation: OperationId) -> Option<&Statement> {
        self.world.failure(operation)
    }
}

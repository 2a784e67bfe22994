//! What a press on *Back up* or *Restore* does, on the front page and in the lab.

use replicarium_engine::sim::FileId;
use replicarium_session::Session;

use crate::advice::{Advice, Situation};
pub use crate::backup::{RestorePreview, opening, snapshot};
use crate::backup::{dropped_by_snapshot, prepared};
use crate::grid::Grid;
use crate::origin::has_visitors_backup;

/// What the user asks of the backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackupTask {
    /// Makes a backup, after asking if the old one has the last copy of a file.
    BackUp,
    /// Makes a backup without asking.
    Replace,
    /// Restores one file or all, after asking if that would undo writes.
    Restore(Option<FileId>),
    /// Always asks first.
    PreviewRestore(Option<FileId>),
}

/// What the user has to confirm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BackupQuestion {
    /// A restore would change these files.
    Restore(RestorePreview),
    /// A new backup would drop these files, which no server has.
    Replace(Vec<String>),
}

/// What to do next.
pub enum BackupDecision {
    /// Opens a dialog.
    Ask(BackupQuestion),
    /// Takes a snapshot in this copy of the session, which has a backup.
    BackUp(Box<Session>),
    /// Starts a restore.
    Restore(RestorePreview),
}

/// Decides from the world as it is now.
///
/// # Errors
/// Why no backup can be made, and what would help.
pub fn decide(task: BackupTask, session: &Session) -> Result<BackupDecision, String> {
    let view = session.view();
    let grid = Grid::new(session, &view);
    let backups = session.backups();
    Ok(match task {
        // A scenario's own backup has its own rules for what it skips and keeps.
        BackupTask::BackUp | BackupTask::Replace if !backups.is_empty() && !has_visitors_backup(session) => {
            BackupDecision::BackUp(Box::new(session.clone()))
        }
        BackupTask::BackUp | BackupTask::Replace => {
            let prepared =
                prepared(session)?.ok_or_else(|| backup_refusal(&Situation::new(session, &view, &grid, true)))?;
            let dropped = dropped_by_snapshot(&prepared, &grid);
            if task == BackupTask::BackUp && !dropped.is_empty() {
                BackupDecision::Ask(BackupQuestion::Replace(dropped))
            } else {
                BackupDecision::BackUp(Box::new(prepared))
            }
        }
        BackupTask::Restore(only) | BackupTask::PreviewRestore(only) => {
            let mut preview = RestorePreview::new(&view, &grid, only);
            if backups.len() > 1 {
                preview.backup = backups.into_iter().find(|one| one.point.is_some()).map(|one| one.settings.name);
            }
            if task == BackupTask::Restore(only) && !preview.undoes_writes() {
                BackupDecision::Restore(preview)
            } else {
                BackupDecision::Ask(BackupQuestion::Restore(preview))
            }
        }
    })
}

fn backup_refusal(situation: &Situation<'_>) -> String {
    match situation.before_backup() {
        Some(Advice { text, offer: Some(offer), .. }) => format!("{text} {}, and then back up.", offer.label),
        _ => "The backup can't read the files. Try again when their servers are running and in sync.".to_owned(),
    }
}

//! What the visitor can ask for once its part has been downloaded. Each decision reads only the world.

use replicarium_engine::sim::FileId;
use replicarium_session::Session;
use replicarium_table::backup::RestorePreview;
use replicarium_table::backup_task;
use replicarium_table::backup_task::{BackupDecision, BackupQuestion, BackupTask};
use replicarium_table::redesign::Redesign;
use replicarium_table::trial::Trial;

use super::dialog::Sheet;
use crate::free_play::ack_trial::AckTrial;
use crate::free_play::guide::{acks, pairs};

#[derive(Clone, Debug)]
pub(crate) enum Task {
    /// Makes a backup, after asking if the old one has the last copy of a file.
    BackUp,
    ReplaceBackup,
    /// Restores one file or all, after asking if that would undo writes.
    Restore(Option<FileId>),
    PreviewRestore(Option<FileId>),
    TryPairs,
    Redesign(Redesign),
    CompareAcks,
}

pub(crate) enum Decision {
    Show(Sheet),
    PlayTrials(Vec<Trial>),
    PlayAcks(Box<AckTrial>),
    /// Takes a snapshot in this copy of the session.
    BackUp(Box<Session>),
    Restore(RestorePreview),
    /// Continues in this run, which has another design.
    ContinueIn(Box<Session>),
}

pub(crate) type Decide = fn(Task, &Session) -> Result<Decision, String>;

pub(crate) fn decide(task: Task, session: &Session) -> Result<Decision, String> {
    let task = match task {
        Task::TryPairs => return Ok(Decision::PlayTrials(pairs::try_all(session))),
        Task::CompareAcks => return Ok(Decision::PlayAcks(Box::new(acks::compare(session)?))),
        Task::Redesign(redesign) => return Ok(Decision::ContinueIn(Box::new(redesign.apply(session)?))),
        Task::BackUp => BackupTask::BackUp,
        Task::ReplaceBackup => BackupTask::Replace,
        Task::Restore(only) => BackupTask::Restore(only),
        Task::PreviewRestore(only) => BackupTask::PreviewRestore(only),
    };
    Ok(match backup_task::decide(task, session)? {
        BackupDecision::Ask(BackupQuestion::Restore(preview)) => Decision::Show(Sheet::Restore(preview)),
        BackupDecision::Ask(BackupQuestion::Replace(files)) => Decision::Show(Sheet::Replace(files)),
        BackupDecision::BackUp(prepared) => Decision::BackUp(prepared),
        BackupDecision::Restore(preview) => Decision::Restore(preview),
    })
}

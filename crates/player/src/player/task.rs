//! What the visitor can ask for once the guide's later steps have been downloaded. Each decision reads only the world.

use replicarium_engine::sim::FileId;
use replicarium_session::Session;

use super::dialog::Sheet;
use crate::advice::{Advice, Situation};
use crate::board::Board;
use crate::board::backup::{self, RestorePreview};
use crate::board::trial::Trial;
use crate::free_play::guide::{LaterSteps, later, pairs};

#[derive(Clone, Copy, Debug)]
pub(super) enum Task {
    /// Makes a backup, after asking if the old one has the last copy of a file.
    BackUp,
    ReplaceBackup,
    /// Restores one file or all, after asking if that would undo writes.
    Restore(Option<FileId>),
    PreviewRestore(Option<FileId>),
    TryPairs,
}

pub(super) enum Decision {
    Show(Sheet),
    PlayTrials(Vec<Trial>),
    /// Takes a snapshot in this copy of the session.
    BackUp(Box<Session>),
    Restore(RestorePreview),
}

#[derive(Clone, Copy)]
pub(crate) struct Tasks {
    pub(super) steps: LaterSteps,
    pub(super) decide: fn(Task, &Session) -> Result<Decision, String>,
}

pub(crate) const TASKS: Tasks = Tasks { steps: later::STEPS, decide };

fn decide(task: Task, session: &Session) -> Result<Decision, String> {
    let view = session.view();
    let board = Board::of(session, &view);
    let only = if let Task::Restore(file) | Task::PreviewRestore(file) = task { file } else { None };
    let preview = RestorePreview::of(&view, &board, only);
    Ok(match task {
        Task::BackUp | Task::ReplaceBackup => {
            let prepared = backup::prepared(session)?
                .ok_or_else(|| backup_refusal(&Situation::of(session, &view, &board, true)))?;
            let dropped = backup::dropped_by_snapshot(&prepared, &board);
            if matches!(task, Task::BackUp) && !dropped.is_empty() {
                Decision::Show(Sheet::Replace(dropped))
            } else {
                Decision::BackUp(Box::new(prepared))
            }
        }
        Task::Restore(_) if !preview.undoes_writes() => Decision::Restore(preview),
        Task::Restore(_) | Task::PreviewRestore(_) => Decision::Show(Sheet::Restore(preview)),
        Task::TryPairs => Decision::PlayTrials(pairs::try_all(session)),
    })
}

fn backup_refusal(now: &Situation<'_>) -> String {
    match now.before_backup() {
        Some(Advice { text, offer: Some(offer), .. }) => format!("{text} {}, and then back up.", offer.label),
        _ => "The backup can't read every file. Try again when their servers are running and in sync.".to_owned(),
    }
}

//! The ledger calls a write lost as soon as it is doomed. The stage waits until no server holds it.

use replicarium_engine::check::LostWrite;
use replicarium_engine::sim::{FileId, OperationId, ServerId};
use replicarium_session::Session;

use super::chip::Chip;
use crate::contents::change_label;

/// The number of a file's latest losses that are searched for on the servers.
const LOSSES_LIMIT: usize = 8;
const LOST_CHARACTERS: usize = 10;

/// Whether the last loss of a file is still to come.
#[must_use]
pub fn is_pending(session: &Session, file: FileId) -> bool {
    session.lost_writes(file).last().is_some_and(|lost| session.is_write_held(file, lost.operation))
}

/// "diverged" or "will be lost" for a doomed write that some server still holds.
pub(super) fn pending(session: &Session, file: FileId, write: OperationId) -> Option<&'static str> {
    let lost = session.lost_writes(file).into_iter().find(|lost| lost.operation == write)?;
    session.is_write_held(file, write).then(|| pending_word(session, &lost))
}

fn pending_word(session: &Session, lost: &LostWrite) -> &'static str {
    let is_replaced = lost.by_restore || lost.outranked_by.or(lost.overwritten_by).or(lost.undone_by).is_some();
    if session.description().has_leader() && !is_replaced { "diverged" } else { "will be lost" }
}

/// Marks a copy that is a doomed write, or else names the last write of its file that is gone.
pub(super) fn mark(chip: &mut Chip, server: ServerId, session: &Session) {
    let file = chip.file;
    let all = session.lost_writes(chip.file);
    let latest = &all[all.len().saturating_sub(LOSSES_LIMIT)..];
    if let Some(held) = latest.iter().find(|lost| session.holds_write(server, file, lost.operation)) {
        chip.anomaly = Some(pending_word(session, held).to_owned());
        chip.is_doomed = true;
    } else if let Some(lost) = latest.iter().rfind(|lost| !session.is_write_held(file, lost.operation)) {
        // The copy that won a conflict is not wrong itself.
        if lost.outranked_by.is_some()
            && let Some(text) = change_label(session, lost.operation, false, LOST_CHARACTERS)
        {
            chip.kind = "survivor";
            chip.remark = Some(if text.contains('…') { "a write lost".to_owned() } else { format!("{text} lost") });
            return;
        }
        chip.anomaly = Some(match change_label(session, lost.operation, false, LOST_CHARACTERS) {
            _ if lost.deletes => "deletion lost".to_owned(),
            // A text that is cut could be taken for the one that the copy has.
            Some(text) if !text.contains('…') => format!("{text} lost"),
            // After a failover, another write may have the same version.
            None if !chip.versions.contains(&lost.version.0) => format!("{} lost", lost.version),
            _ => "a write lost".to_owned(),
        });
    }
}

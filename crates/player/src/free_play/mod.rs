//! The front page's own run: a table of servers and files, a caption, and advice on what to do next.
//!
//! All three are computed from the present state and the visitor's commands, so they stay true after any undo or seek.

pub(crate) mod advice;
pub(crate) mod backup;
pub(crate) mod board;
pub(crate) mod caption;
pub(crate) mod column;
pub(crate) mod guide;
pub(crate) mod row;
#[cfg(test)]
mod tests;

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use replicarium_session::Session;

use crate::action::SERVERS_LIMIT;

/// The slug of the front page's scenario.
pub(crate) const SLUG: &str = "free-play";

/// Whether the table can show a run. A link from the lab may have another protocol, or more servers.
pub(crate) fn suits(session: &Session) -> bool {
    session.scenario().slug == SLUG
        && session.scenario().variation.is_none()
        && session.settings().policy.files == replicarium_engine::replication::Policy::default().files
        && session.view().servers.len() <= SERVERS_LIMIT
}

/// The visitor's commands until now.
pub(crate) fn given(session: &Session) -> impl DoubleEndedIterator<Item = &Command> {
    let commands = session.commands()[..session.given()].iter().map(|timed| &timed.command);
    commands.filter(|command| **command != Command::EndPlan)
}

const BACKUP_NAME: &str = "backup";

/// Whether the run's only backup is the one of free play, as it also is in a demo that was made there.
pub(crate) fn has_visitors_backup(session: &Session) -> bool {
    let scenario = session.scenario();
    let is_made_by_hand =
        scenario.slug == SLUG || scenario.plan.iter().any(|timed| matches!(timed.command, Command::Backup { .. }));
    is_made_by_hand
        && matches!(&session.backups()[..], [only] if only.settings.name == BACKUP_NAME && only.settings.keep == 1)
}

/// The engine's backups begin with a snapshot. The visitor's exists only once the visitor has made it.
pub(crate) fn is_before_backup(session: &Session) -> bool {
    has_visitors_backup(session) && session.backups().iter().all(|backup| backup.point == Some(Span::ZERO))
}

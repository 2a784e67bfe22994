//! The front page's caption and table, for the lab.

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use yew::prelude::*;

use super::board;
pub use super::board::{BackupRequest, DRAGGED_COPY};
use super::caption::parts;
use crate::advice::Step;
pub use crate::board::request::Request;
use crate::table::backup::BackupTask;
use crate::table::{Overview, Rescue};
use crate::view::verbatim::verbatim;

/// What the button beside the advice asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offered {
    /// Applies a command.
    Give(Command),
    /// Applies commands as one action.
    GiveAll(Vec<Command>),
    /// Makes or restores a backup.
    Backup(BackupTask),
    /// Undoes the kill that has lost a file.
    Rescue(Rescue),
    /// Leaves a replay.
    BackToNow,
}

/// Where the table's controls report to. A row is drawn again whenever `request` or `backup` is another callback.
#[derive(Debug)]
pub struct Handlers {
    /// The servers' and the files' buttons.
    pub request: Callback<Request>,
    /// The backup's column.
    pub backup: Callback<BackupRequest>,
    /// The button beside the advice.
    pub follow: Callback<Offered>,
    /// Whether an exercise forbids a command.
    pub is_locked: Callback<Command, bool>,
}

/// Draws the caption and the table. `root` gets the element that [`move_messages`] needs.
pub fn draw(overview: &Overview, root: &NodeRef, handlers: &Handlers) -> Html {
    let follow = handlers.follow.clone();
    let follow = Callback::from(move |step| match step {
        Step::Give(command) => follow.emit(Offered::Give(command)),
        Step::GiveAll(commands) => follow.emit(Offered::GiveAll(commands)),
        Step::BackUp => follow.emit(Offered::Backup(BackupTask::BackUp)),
        Step::Restore(file) => follow.emit(Offered::Backup(BackupTask::Restore(Some(file)))),
        Step::Rescue(rescue) => follow.emit(Offered::Rescue(rescue)),
        Step::BackToNow => follow.emit(Offered::BackToNow),
        // The other steps belong to the front page's guide.
        _ => {}
    });
    let controls = board::Controls {
        request: Some(&handlers.request),
        backup: Some(&handlers.backup),
        is_locked: Some(&handlers.is_locked),
        services: Some(board::SERVICE_VIEWS),
        adds_website: true,
        ..board::Controls::default()
    };
    let advice = &overview.table.advice;
    html! {
        <>
            <div class="table-caption">
                <p class="caption free-play">
                    <span data-testid="caption">{ parts(&overview.caption) }</span>
                    <strong data-testid="suggestion">{ verbatim(&advice.text) }</strong>
                    { " " }{ board::offer(advice, &follow) }
                </p>
            </div>
            { board::draw(&overview.table, root, controls) }
        </>
    }
}

/// Draws the table alone, without controls.
pub fn draw_read_only(overview: &Overview, root: &NodeRef) -> Html {
    board::draw(
        &overview.table,
        root,
        board::Controls { services: Some(board::SERVICE_VIEWS), ..board::Controls::default() },
    )
}

/// Moves the messages of a table that has been drawn to where they are at this time.
pub fn move_messages(overview: &Overview, root: &NodeRef, now: Time) {
    if let Some(root) = root.cast() {
        board::flights::move_all(&root, &overview.table, now);
    }
}

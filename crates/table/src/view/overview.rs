//! The front page's caption and table, for the lab.

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use yew::prelude::*;

use super::BackupRequest;
use super::caption::lines;
use super::verbatim::verbatim;
use crate::advice::{Rescue, Step};
use crate::backup_task::BackupTask;
use crate::grid::request::Request;
use crate::redesign::Redesign;
use crate::{Overview, view};

/// What the button beside the advice asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offered {
    /// Applies a command.
    Give(Command),
    /// Applies commands as one action.
    GiveAll(Vec<Command>),
    /// Repeats the run with another design.
    Redesign(Redesign),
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
    /// *Write a file*, unless no file may be written.
    pub write: Option<Callback<MouseEvent>>,
    /// Whether the cluster may get its first backup.
    pub adds_backup: bool,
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
        Step::Redesign(redesign) => follow.emit(Offered::Redesign(redesign)),
        Step::BackUp => follow.emit(Offered::Backup(BackupTask::BackUp)),
        Step::Restore(file) => follow.emit(Offered::Backup(BackupTask::Restore(Some(file)))),
        Step::Rescue(rescue) => follow.emit(Offered::Rescue(rescue)),
        Step::BackToNow => follow.emit(Offered::BackToNow),
    });
    let controls = view::Controls {
        request: Some(&handlers.request),
        backup: Some(&handlers.backup),
        is_locked: Some(&handlers.is_locked),
        services: Some(view::SERVICE_VIEWS),
        write: handlers.write.as_ref(),
        adds_backup: handlers.adds_backup,
        adds_website: true,
        redesigns: true,
        ..view::Controls::default()
    };
    let advice = &overview.table.advice;
    html! {
        <>
            <div class="table-caption">
                <p class="caption free-play">
                    <span data-testid="caption">{ lines(&overview.caption, verbatim) }</span>
                    { " " }
                    <strong data-testid="suggestion">{ verbatim(&advice.text) }</strong>
                    { " " }{ view::offer(advice, &follow) }
                </p>
            </div>
            { view::draw(&overview.table, root, controls) }
        </>
    }
}

/// Draws the table alone, without controls.
pub fn draw_read_only(overview: &Overview, root: &NodeRef) -> Html {
    view::draw(
        &overview.table,
        root,
        view::Controls { services: Some(view::SERVICE_VIEWS), ..view::Controls::default() },
    )
}

/// Moves the messages of a table that has been drawn to where they are at this time.
pub fn move_messages(overview: &Overview, root: &NodeRef, now: Time) {
    if let Some(root) = root.cast() {
        view::flights::move_all(&root, &overview.table, now);
    }
}
